// RemoteEngine with servers that imitate documented quirks of real ones.
#include "engine/remote_engine.h"

#include <gtest/gtest.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <chrono>
#include <optional>

#include "engine/fake_server.h"
#include "engine/recording_sink.h"

namespace murmur::engine {
namespace {

namespace asio = boost::asio;
using testing::events;
using testing::FakeReply;
using testing::FakeRequest;
using testing::FakeServer;
using testing::ok;
using testing::reply;

constexpr JobId kFirst{1};
constexpr JobId kSecond{2};
constexpr auto kEnginePatience = std::chrono::seconds(20);  // only a failing test waits that long

constexpr const char* kHello = R"({"choices":[{"index":0,"delta":{"content":"Hello"}}]})";
constexpr const char* kThere =
    R"({"choices":[{"index":0,"delta":{"content":" there"},"finish_reason":"stop"}]})";
constexpr const char* kUsageEvent =
    R"({"choices":[],"usage":{"prompt_tokens":12,"completion_tokens":2,"total_tokens":14}})";

FakeReply models(const std::string& id, const std::string& owner, const std::string& more = "") {
  return ok(R"({"object":"list","data":[{"id":")" + id + R"(","object":"model","owned_by":")" +
            owner + "\"" + more + "}]}");
}

/// Answers with two tokens, and with usage on request.
FakeReply answer(const FakeRequest& request) {
  if (!request.says("include_usage")) { return events({kHello, kThere, "[DONE]"}); }
  return events({kHello, kThere, kUsageEvent, "[DONE]"});
}

FakeReply some_server(const FakeRequest& request) {
  if (request.is("GET /v1/models ")) { return models("llama3.2:latest", "library"); }
  if (!request.is("POST /v1/chat/completions ")) {
    return reply("404 Not Found", "404 page not found", "text/plain");
  }
  if (!request.says(R"("model":"llama3.2:latest")")) {
    return reply("404 Not Found", R"({"error":{"message":"model \"local\" not found, try pulling )"
                                  R"(it first","type":"api_error","param":null,"code":null}})");
  }
  return answer(request);
}

FakeServer::Handler ollama(const std::string& version) {
  return [version](const FakeRequest& request) {
    if (request.is("GET /api/version ")) { return ok(R"({"version":")" + version + "\"}"); }
    if (!request.is("GET /api/ps ")) { return some_server(request); }
    return ok(R"({"models":[{"name":"llama3.2:latest","context_length":8192}]})");
  };
}

/// Refuses unknown fields, like pydantic with extra fields forbidden.
FakeReply vllm(const FakeRequest& request) {
  if (request.is("GET /v1/models ")) {
    return models("Qwen/Qwen2.5-3B", "vllm", R"(,"max_model_len":2048)");
  }
  if (request.is("GET /health ")) { return ok(""); }
  if (request.is("POST /tokenize ")) {
    return ok(R"({"count":)" + std::to_string(request.body.size() / 4) + R"(,"tokens":[1,2]})");
  }
  if (request.says("return_progress")) {
    return reply("400 Bad Request",
                 R"({"object":"error","message":"[{'type': 'extra_forbidden', 'loc': ('body', )"
                 R"('return_progress')}]","type":"BadRequestError","param":null,"code":400})");
  }
  if (request.is("POST /v1/chat/completions ")) { return answer(request); }
  return reply("404 Not Found", R"({"detail":"Not Found"})");
}

/// Answers unknown paths with status 200.
FakeReply lm_studio(const FakeRequest& request) {
  if (request.is("GET /v1/models ")) { return models("qwen2.5-3b-instruct", "organization_owner"); }
  if (request.is("GET /api/v0/models ")) {
    return ok(R"({"data":[{"id":"qwen2.5-3b-instruct","type":"llm","state":"loaded",)"
              R"("max_context_length":32768,"loaded_context_length":6144}]})");
  }
  if (request.is("POST /v1/chat/completions ")) { return answer(request); }
  return ok(R"({"error":"Unexpected endpoint or method."})");
}

/// Sends no usage in streams, and formats errors like FastAPI.
FakeReply mii(const FakeRequest& request) {
  if (request.head.find("Authorization: Bearer sk-right\r\n") == std::string::npos) {
    return reply("401 Unauthorized",
                 R"({"detail":{"error":{"message":"","code":"invalid_api_key"}}})");
  }
  if (request.is("GET /v1/models ")) { return models("mistral", "deepspeed-mii"); }
  if (request.is("GET /health ")) { return ok(R"({"status":"ok"})"); }
  if (request.is("POST /v1/chat/completions ")) { return events({kHello, kThere, "[DONE]"}); }
  return reply("404 Not Found", R"({"detail":"Not Found"})");
}

template <class T>
asio::awaitable<void> store(asio::awaitable<T> task, std::optional<T>& into) {
  into = co_await std::move(task);
}

class RemoteEngineTest : public ::testing::Test {
 protected:
  ~RemoteEngineTest() override {
    if (engine_) { stop(); }
  }

  void stop() {
    bool stopped = false;
    asio::co_spawn(io_, engine_->stop(), [&](const std::exception_ptr&) { stopped = true; });
    run_until([&] { return stopped; });
  }

  void serve(FakeServer::Handler handler) { server_.emplace(io_, std::move(handler)); }

  /// Returns why the engine is not ready; empty if it is.
  std::string launch(RemoteOptions options = {}, const std::string& key = "") {
    RemoteConfig config;
    config.url =
        *net::parse_server_url("http://127.0.0.1:" + std::to_string(server_ ? server_->port() : 9));
    options.has_key = !key.empty();
    config.options = std::move(options);
    config.key = key;
    if (!server_) { config.starting_max = Duration::zero(); }
    config.silence_max = silence_max_;
    config.look_every = std::chrono::milliseconds(50);
    engine_.emplace(io_.get_executor(), std::move(config), sink_,
                    [this](const std::string& line) { log_ += line + "\n"; });
    std::optional<Result<EngineInfo>> info;
    asio::co_spawn(io_, store(engine_->launch(), info), [](const std::exception_ptr& escaped) {
      if (escaped) { std::rethrow_exception(escaped); }
    });
    run_until([&] { return info.has_value(); });
    return !info ? "never" : *info ? "" : info->error().message;
  }

  void run_until(const std::function<bool()>& is_true) {
    const auto give_up_at = std::chrono::steady_clock::now() + kEnginePatience;
    while (!is_true() && std::chrono::steady_clock::now() < give_up_at) {
      io_.restart();
      io_.run_one_for(std::chrono::milliseconds(100));
    }
    EXPECT_TRUE(is_true());
  }

  RecordingSink::JobRecord& run(JobId job, std::shared_ptr<const prompt::Generation> generation) {
    engine_->start(job, std::move(generation));
    run_until([&] { return sink_.jobs[job].ended(); });
    return sink_.jobs[job];
  }

  [[nodiscard]] bool logged(const std::string& words) const {
    return log_.find(words) != std::string::npos;
  }

  asio::io_context io_;
  RecordingSink sink_;
  std::optional<FakeServer> server_;
  std::optional<RemoteEngine> engine_;
  std::string log_;
  Duration silence_max_ = RemoteConfig().silence_max;
};

TEST_F(RemoteEngineTest, RecognisesOllamaAndUsesItsModelName) {
  serve(ollama("0.24.0"));
  ASSERT_EQ(launch({.model = "llama3.2"}), "");
  ASSERT_EQ(sink_.ready.size(), 1U);
  EXPECT_EQ(sink_.ready[0].model, "llama3.2:latest");
  EXPECT_EQ(sink_.ready[0].context_tokens, 8192U);
  EXPECT_TRUE(logged("is Ollama"));
  EXPECT_TRUE(logged("Ollama cannot count tokens"));
}

TEST_F(RemoteEngineTest, RefusesAnOllamaThatWouldCutPromptsSilently) {
  serve(ollama("0.12.9"));
  EXPECT_TRUE(launch().contains("update it to 0.13"));
}

TEST_F(RemoteEngineTest, SendsVllmNoUnsupportedFieldsAndCountsWithIt) {
  serve(vllm);
  ASSERT_EQ(launch(), "");
  EXPECT_EQ(sink_.ready[0].context_tokens, 2048U);
  EXPECT_TRUE(logged("is vLLM"));
  EXPECT_FALSE(logged("estimate"));
  const std::string own = R"({"model":"local","return_progress":true,"messages":[]})";
  ASSERT_NE(run(kFirst, plain(own)).done(), nullptr);

  auto proposals = std::make_shared<prompt::Proposals>();
  proposals->push_back(std::string(20'000, 'a'));
  proposals->push_back("short");
  const auto& job = run(kSecond, chat("Which?", {.max_tokens = 100}, proposals));
  ASSERT_NE(job.done(), nullptr) << job.failure()->message;
  EXPECT_TRUE(job.done()->prompt_cut);
  EXPECT_LT(server_->last("POST /v1/chat/completions ")->body.size(), 2048U * 4);
  EXPECT_TRUE(server_->last("POST /v1/chat/completions ")->says("short"));
}

/// A vLLM with its default flags and a template like Qwen3.5's. Its answer ends with `reason`.
FakeServer::Handler thinking_vllm(const std::string& reason) {
  return [reason](const FakeRequest& request) {
    const bool is_off = request.says(R"("enable_thinking":false)");
    if (request.says("image_url") || request.says(R"("tools")") ||
        request.says("thinking_token_budget")) {
      return reply("400 Bad Request", R"({"error":{"message":"a flag is missing","code":400}})");
    }
    if (request.says("return_token_strs")) {
      return ok(is_off ? R"({"token_strs":["Hi","<think>","</think>"]})"
                       : R"({"token_strs":["Hi","<think>"]})");
    }
    if (!request.is("POST /v1/chat/completions ")) { return vllm(request); }
    const std::string text = is_off ? "Hello" : "Hm.</think> Hello";
    return events({R"({"choices":[{"index":0,"delta":{"content":")" + text + R"("}}]})",
                   R"({"choices":[{"index":0,"delta":{},"finish_reason":")" + reason + R"("}]})",
                   "[DONE]"});
  };
}

TEST_F(RemoteEngineTest, LearnsWhatVllmsFlagsAndTemplateAllow) {
  serve(thinking_vllm("stop"));
  ASSERT_EQ(launch(), "");
  EXPECT_TRUE(sink_.ready[0].lacks_tools);
  EXPECT_FALSE(sink_.ready[0].sees);
  EXPECT_TRUE(logged("--reasoning-parser"));
  EXPECT_EQ(run(kFirst, chat("Why?")).text(), "Hello");
  EXPECT_TRUE(server_->last("POST /v1/chat/completions ")->says(R"("enable_thinking":false)"));
  const prompt::Sampling asked{.template_fields = R"("thinking_budget_tokens":100)"};
  EXPECT_EQ(run(kSecond, chat("Why?", asked)).text(), "Hello");
  EXPECT_FALSE(server_->last("POST /v1/chat/completions ")->says(R"("enable_thinking":false)"));
}

TEST_F(RemoteEngineTest, FailsAnAnswerThatTheServerHasAborted) {
  serve(thinking_vllm("abort"));
  ASSERT_EQ(launch(), "");
  EXPECT_NE(run(kFirst, chat("Why?")).failure(), nullptr);
  EXPECT_NE(run(kSecond, plain(R"({"model":"local","messages":[]})")).failure(), nullptr);
}

TEST_F(RemoteEngineTest, CountsAnAnswerAsCutIfItsReasonIsUnknown) {
  serve(thinking_vllm("repetition"));
  ASSERT_EQ(launch(), "");
  const auto* const end = run(kFirst, chat("Why?")).done();
  ASSERT_NE(end, nullptr);
  EXPECT_EQ(end->finish, prompt::FinishReason::Length);
}

TEST_F(RemoteEngineTest, IsNotMisledByLmStudiosStatus200ForEveryPath) {
  serve(lm_studio);
  ASSERT_EQ(launch(), "");
  EXPECT_TRUE(logged("is LM Studio"));
  EXPECT_EQ(sink_.ready[0].context_tokens, 6144U);
  EXPECT_EQ(run(kFirst, chat("Hi")).text(), "Hello there");

  // An unknown path is an error too.
  const openai::PlainRequest native{R"({"prompt":"x"})", openai::ApiFormat::Native, "/completion"};
  const auto& job =
      run(kSecond, std::make_shared<const prompt::Generation>(openai::wrapped(native)));
  ASSERT_NE(job.failure(), nullptr);
  EXPECT_NE(job.failure()->message.find("Unexpected endpoint"), std::string::npos);
}

TEST_F(RemoteEngineTest, CountsTokensItselfBecauseMiiReportsNoUsage) {
  serve(mii);
  ASSERT_EQ(launch({}, "sk-right"), "");
  EXPECT_TRUE(logged("is DeepSpeed-MII"));
  const auto& job = run(kFirst, chat("Hi"));
  ASSERT_NE(job.done(), nullptr);
  EXPECT_EQ(job.done()->usage.completion_tokens, 2U);
  EXPECT_TRUE(logged("reports no usage"));
  EXPECT_FALSE(logged("sk-right"));
}

TEST_F(RemoteEngineTest, SaysThatTheKeyIsWrongOrMissing) {
  serve(mii);
  const std::string wrong = launch({}, "sk-wrong");
  EXPECT_NE(wrong.find("rejects the key"), std::string::npos) << wrong;
  EXPECT_EQ(wrong.find("sk-wrong"), std::string::npos);
  EXPECT_NE(launch().find("requires a key"), std::string::npos);
  EXPECT_TRUE(sink_.ready.empty());
}

TEST_F(RemoteEngineTest, ListsTheAvailableModels) {
  serve(some_server);
  const std::string wrong = launch({.model = "gpt-5"});
  EXPECT_NE(wrong.find("does not serve gpt-5; it serves llama3.2:latest"), std::string::npos)
      << wrong;
}

TEST_F(RemoteEngineTest, SaysThatNoServerIsThere) {
  const std::string nobody = launch();
  EXPECT_NE(nobody.find("http://127.0.0.1:9: cannot connect"), std::string::npos) << nobody;
  EXPECT_EQ(nobody.find("http://127.0.0.1:9", 1), std::string::npos) << "said once";
  EXPECT_TRUE(engine_->lacks_server());
}

TEST_F(RemoteEngineTest, WaitsForAServerThatIsStarting) {
  serve([asked = 0](const FakeRequest& request) mutable {
    return asked++ == 0 ? FakeReply{"no HTTP yet\r\n\r\n"} : vllm(request);
  });
  EXPECT_EQ(launch(), "");
}

TEST_F(RemoteEngineTest, WaitsForAServerThatIsLoading) {
  serve([asked = 0](const FakeRequest& request) mutable {
    if (asked++ == 0) {
      return reply("503 Service Unavailable", R"({"error":{"message":"Loading model"}})");
    }
    return vllm(request);
  });
  EXPECT_EQ(launch(), "");
  EXPECT_TRUE(logged("still loading"));
}

TEST_F(RemoteEngineTest, DropsAFieldAfterItsRefusal) {
  serve([](const FakeRequest& request) {
    if (request.says("stream_options")) {
      return reply("422 Unprocessable Entity",
                   R"({"detail":[{"loc":["body","stream_options"],"msg":"extra fields"}]})");
    }
    return lm_studio(request);
  });
  ASSERT_EQ(launch(), "");
  EXPECT_EQ(run(kFirst, chat("Hi")).text(), "Hello there");
  const std::size_t so_far = server_->requests().size();
  EXPECT_EQ(run(kSecond, chat("Hi")).text(), "Hello there");
  EXPECT_TRUE(logged("rejects stream_options"));
  for (std::size_t i = so_far; i < server_->requests().size(); ++i) {
    EXPECT_FALSE(server_->requests()[i].says("stream_options"));
  }
}

TEST_F(RemoteEngineTest, AsksAgainWithAUsualEffortIfTheTemplateRefusesOne) {
  serve([](const FakeRequest& request) {
    if (request.says(R"("reasoning_effort":"high")") || request.says("Never")) {
      return reply("400 Bad Request", R"({"error":"Unexpected reasoning effort"})");
    }
    return lm_studio(request);
  });
  ASSERT_EQ(launch(), "");
  const std::string start = R"({"reasoning_effort":"high","messages":[{"role":"user","content":")";
  EXPECT_EQ(run(kFirst, plain(start + R"(Hi"}]})")).text(), "Hello there");
  EXPECT_TRUE(server_->requests().back().says(R"("reasoning_effort":"medium")"));
  EXPECT_NE(run(kSecond, plain(start + R"(Never"}]})")).failure(), nullptr);
}

TEST_F(RemoteEngineTest, AFieldThatAnErrorOnlyQuotesIsNotDropped) {
  serve([](const FakeRequest& request) {
    if (request.says("What are")) {
      return reply("400 Bad Request", R"({"error":"cannot read: What are stream_options?"})");
    }
    return lm_studio(request);
  });
  ASSERT_EQ(launch(), "");
  EXPECT_NE(run(kFirst, chat("What are stream_options?")).failure(), nullptr);
  EXPECT_FALSE(logged("rejects"));
  run(kSecond, chat("Hi"));
  EXPECT_TRUE(server_->requests().back().says("stream_options"));
}

TEST_F(RemoteEngineTest, ChangesAConversationThatTheServersTemplateRefuses) {
  serve([](const FakeRequest& request) {
    if (request.says("refuse me")) { return reply("400 Bad Request", R"({"error":"never"})"); }
    if (request.says(R"("role":"system")") || request.says(R"("a"},{"role":"user")")) {
      return reply("400 Bad Request", R"({"error":"roles must alternate"})");
    }
    return some_server(request);
  });
  ASSERT_EQ(launch(), "");
  const std::string odd =
      R"([{"role":"system","content":"s"},{"role":"user","content":"a"},{"role":"user","content":")";
  EXPECT_EQ(run(kFirst, plain(R"({"messages":)" + odd + R"(b"}]})")).text(), "Hello there");
  EXPECT_TRUE(server_->requests().back().says(R"([{"role":"user","content":"s\n\na\n\nb"}])"));
  const auto& refused = run(kSecond, plain(R"({"messages":)" + odd + R"(refuse me"}]})"));
  ASSERT_NE(refused.failure(), nullptr);
  EXPECT_EQ(refused.failure()->message, "never");
}

TEST_F(RemoteEngineTest, CutsProposalsAgainIfTheEstimateWasTooLow) {
  serve([](const FakeRequest& request) {
    if (request.is("POST /v1/chat/completions ") && request.body.size() > 10'000) {
      return reply("400 Bad Request",
                   R"({"error":{"message":"This model's maximum context length is 4096 tokens"}})");
    }
    return lm_studio(request);
  });
  ASSERT_EQ(launch(), "");
  auto proposals = std::make_shared<prompt::Proposals>(2, std::string(50'000, 'a'));
  const auto& job = run(kFirst, chat("Which?", {}, proposals));
  ASSERT_NE(job.done(), nullptr) << job.failure()->message;
  EXPECT_TRUE(job.done()->prompt_cut);

  const auto& question = run(kSecond, chat(std::string(50'000, 'a')));  // without proposals to cut
  ASSERT_NE(question.failure(), nullptr);
  EXPECT_EQ(question.failure()->kind, FailureKind::ContextExceeded);
}

TEST_F(RemoteEngineTest, PassesOnARefusalUnchanged) {
  serve([](const FakeRequest& request) {
    if (request.says("nonsense")) {
      return reply("400 Bad Request", R"({"error":"bad nonsense"})");
    }
    return some_server(request);
  });
  ASSERT_EQ(launch(), "");
  const auto& job = run(kFirst, plain(R"({"nonsense":1})"));
  ASSERT_NE(job.failure(), nullptr);
  EXPECT_EQ(job.failure()->kind, FailureKind::BadRequest);
  EXPECT_EQ(job.failure()->message, "bad nonsense");
  ASSERT_NE(job.failure()->said, nullptr);
  EXPECT_EQ(job.failure()->said->status, 400U);
}

TEST_F(RemoteEngineTest, AnErrorThatIsNotJsonIsNotPassedOnAsJson) {
  serve([](const FakeRequest& request) {
    if (!request.says("nonsense")) { return some_server(request); }
    return reply("400 Bad Request", R"({"error": it broke)");
  });
  ASSERT_EQ(launch(), "");
  const auto& job = run(kFirst, plain(R"({"nonsense":1})"));
  ASSERT_NE(job.failure(), nullptr);
  EXPECT_EQ(job.failure()->kind, FailureKind::BadRequest);
  EXPECT_EQ(job.failure()->said, nullptr);
}

TEST_F(RemoteEngineTest, CancelsByClosingTheConnection) {
  serve([](const FakeRequest& request) {
    if (!request.is("POST /v1/chat/")) { return some_server(request); }
    FakeReply begun = events({kHello});
    begun.bytes.resize(begun.bytes.size() - 5);  // without its end
    begun.hangs = true;
    return begun;
  });
  ASSERT_EQ(launch(), "");
  engine_->start(kFirst, chat("Hi"));
  run_until([&] { return !sink_.jobs[kFirst].deltas.empty(); });
  engine_->cancel(kFirst);
  run_until([&] { return sink_.jobs[kFirst].ended() && server_->hang_ups() > 0; });
  EXPECT_EQ(sink_.jobs[kFirst].failure()->kind, FailureKind::Cancelled);
  EXPECT_TRUE(sink_.lost.empty());
}

TEST_F(RemoteEngineTest, AServerMayBeSilentMuchLongerBeforeItsTextThanWithinIt) {
  serve([](const FakeRequest& request) {
    if (!request.is("POST /v1/chat/")) { return some_server(request); }
    constexpr const char* kRole = R"({"choices":[{"index":0,"delta":{"role":"assistant"}}]})";
    FakeReply begun = events({request.says("Write") ? kHello : kRole});
    begun.bytes.resize(begun.bytes.size() - 5);  // without its end
    begun.hangs = true;
    return begun;
  });
  silence_max_ = 300ms;
  ASSERT_EQ(launch(), "");
  const auto began = std::chrono::steady_clock::now();
  engine_->start(kFirst, chat("Read"));
  ASSERT_NE(run(kSecond, chat("Write")).failure(), nullptr);
  EXPECT_FALSE(sink_.jobs[kFirst].ended());
  run_until([&] { return sink_.jobs[kFirst].ended(); });
  EXPECT_GE(std::chrono::steady_clock::now() - began, 12 * silence_max_);
  EXPECT_EQ(sink_.jobs[kFirst].failure()->kind, FailureKind::EngineFailed);
}

TEST_F(RemoteEngineTest, OllamaGetsOnlyTheSamplingThatAClientHasChosen) {
  serve(ollama("0.24.0"));
  ASSERT_EQ(launch(), "");
  for (const bool is_default : {true, false}) {
    auto generation = std::make_shared<prompt::Generation>(*chat("Hi"));
    prompt::Sampling& sampling = std::get<prompt::ChatGeneration>(*generation).sampling;
    sampling.temperature = 0.7;
    sampling.is_default_temperature = is_default;
    run(is_default ? kFirst : kSecond, generation);
    EXPECT_EQ(server_->last("POST /api/chat ")->says("temperature"), !is_default);
    EXPECT_FALSE(server_->last("POST /api/chat ")->says("top_p"));
  }
}

/// Lists its slots once, when the node discovers it, and answers no later query.
FakeServer::Handler llama_that_falls_silent() {
  return [slots_asked = 0](const FakeRequest& request) mutable {
    if (request.is("GET /v1/models ")) { return models("tiny", "llamacpp"); }
    if (request.is("GET /props ")) {
      return ok(R"({"default_generation_settings":{"n_ctx":512},"total_slots":1})");
    }
    if (request.is("GET /health ")) { return ok("{}"); }
    if (request.is("GET /slots ") && slots_asked++ == 0) { return ok("[]"); }
    if (request.is("GET ")) { return FakeReply{.hangs = true}; }
    if (!request.is("POST /v1/chat/completions ")) { return reply("404 Not Found", "{}"); }
    FakeReply begun = events({kHello});
    begun.bytes.resize(begun.bytes.size() - 5);  // without its end
    begun.hangs = true;
    return begun;
  };
}

TEST_F(RemoteEngineTest, ACancelledJobDoesNotWaitForASilentServer) {
  serve(llama_that_falls_silent());
  ASSERT_EQ(launch(), "");
  engine_->start(kFirst, plain("{}"));
  run_until([&] { return !sink_.jobs[kFirst].deltas.empty(); });
  engine_->cancel(kFirst);
  run_until([&] { return sink_.jobs[kFirst].ended(); });
  EXPECT_EQ(sink_.jobs[kFirst].failure()->kind, FailureKind::Cancelled);
}

TEST_F(RemoteEngineTest, StopsDespitePendingAnswers) {
  serve(llama_that_falls_silent());
  ASSERT_EQ(launch(), "");
  engine_->start(kFirst, plain("{}"));
  run_until([&] { return !sink_.jobs[kFirst].deltas.empty(); });
  engine_->cancel(kFirst);
  std::optional<std::variant<openai::EngineReply, Failure>> answered;
  engine_->query({.path = "/metrics"}, [&](auto said) { answered = std::move(said); });
  run_until([&] {  // the query for the cancelled job's slots, and the test's own one
    return server_->last("GET /metrics ") != nullptr && server_->hang_ups() > 0;
  });
  stop();
  EXPECT_TRUE(sink_.jobs[kFirst].ended());
  EXPECT_TRUE(answered.has_value());
}

TEST_F(RemoteEngineTest, ReportsALostServerAndFindsItAgain) {
  serve([](const FakeRequest& request) {
    FakeReply said = some_server(request);
    if (request.says("hang")) { said = {"HTTP/1.1 200 OK\r\n", true}; }
    return said;
  });
  ASSERT_EQ(launch(), "");
  engine_->start(kFirst, chat("hang"));
  run_until([&] { return server_->last("POST /v1/chat/completions ") != nullptr; });
  server_->die();
  run_until([&] { return sink_.jobs[kFirst].ended(); });
  ASSERT_NE(sink_.jobs[kFirst].failure(), nullptr);
  EXPECT_EQ(sink_.jobs[kFirst].failure()->kind, FailureKind::EngineFailed);
  // The loss comes first, or the node would give the next job to a dead engine. The second loss
  // says that the server is not back, and ends the waiting job.
  EXPECT_EQ(sink_.history, (std::vector<std::string>{"ready", "lost", "lost", "ended 1"}));

  server_->come_back();
  run_until([&] { return sink_.ready.size() == 2; });
  EXPECT_EQ(run(kSecond, chat("Hi")).text(), "Hello there");
}

TEST_F(RemoteEngineTest, AJobWithoutOutputStartsOverWhenTheServerIsBack) {
  bool hangs = true;
  serve([&hangs](const FakeRequest& request) {
    FakeReply said = some_server(request);
    if (request.is("POST /v1/chat/") && hangs) { said = {"HTTP/1.1 200 OK\r\n", true}; }
    return said;
  });
  ASSERT_EQ(launch(), "");
  engine_->start(kFirst, chat("Hi"));
  run_until([&] { return server_->last("POST /v1/chat/completions ") != nullptr; });
  server_->die();
  run_until([&] { return sink_.lost.size() == 1; });
  hangs = false;
  server_->come_back();
  run_until([&] { return sink_.jobs[kFirst].ended(); });
  EXPECT_EQ(sink_.jobs[kFirst].text(), "Hello there");
}

TEST_F(RemoteEngineTest, AJobThatWaitsForItsServerCanBeCancelled) {
  serve([](const FakeRequest& request) {
    FakeReply said = some_server(request);
    if (request.is("POST /v1/chat/")) { said = {"HTTP/1.1 200 OK\r\n", true}; }
    return said;
  });
  ASSERT_EQ(launch(), "");
  engine_->start(kFirst, chat("Hi"));
  run_until([&] { return server_->last("POST /v1/chat/completions ") != nullptr; });
  server_->die();
  run_until([&] { return sink_.lost.size() == 1; });
  engine_->cancel(kFirst);
  run_until([&] { return sink_.jobs[kFirst].ended(); });
  EXPECT_EQ(sink_.jobs[kFirst].failure()->kind, FailureKind::Cancelled);
}

TEST_F(RemoteEngineTest, AnswersQueriesOrSaysThatTheServerLacksThePath) {
  serve(ollama("0.24.0"));
  ASSERT_EQ(launch(), "");
  std::optional<std::variant<openai::EngineReply, Failure>> version;
  std::optional<std::variant<openai::EngineReply, Failure>> props;
  engine_->query({.path = "/api/version"}, [&](auto said) { version = std::move(said); });
  engine_->query({.path = "/props"}, [&](auto said) { props = std::move(said); });
  run_until([&] { return version && props; });
  EXPECT_EQ(std::get<openai::EngineReply>(*version).status, 200U);
  EXPECT_NE(std::get<Failure>(*props).message.find("Ollama"), std::string::npos);
}

}  // namespace
}  // namespace murmur::engine
