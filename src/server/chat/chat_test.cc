#include "server/chat/chat.h"

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include "api/streams/sse.h"
#include "server/http/test_support.h"

// Chat completions: which part of the node they reach, and what the client gets.
namespace murmur::http::testing {
namespace {

namespace json = boost::json;

/// Returns the `data:` of a stream's events.
std::vector<std::string> events_of(const Seen& seen) {
  std::vector<std::string> events;
  openai::SseParser parser;
  EXPECT_TRUE(parser.feed(seen.body, [&](std::string_view data) { events.emplace_back(data); }));
  return events;
}

/// Returns the text that an ordinary client reads from a stream.
std::string text_of(const std::vector<std::string>& events) {
  std::string text;
  for (const std::string& event : events) {
    if (event == "[DONE]") { continue; }
    const auto chunk = openai::parse_chunk(event);
    EXPECT_TRUE(chunk) << event;
    if (chunk) { text += chunk->text; }
  }
  return text;
}

class ChatTest : public ServerTest {
 protected:
  /// Sends the request, and waits until the node has it.
  Client ask(const std::string& request) {
    Client client = connect();
    const std::size_t before = asked();
    client.send(request);
    EXPECT_TRUE(eventually([&] { return asked() == before + 1; }));
    return client;
  }
  Seen response_to(const std::string& request) {
    Client client = connect();
    client.send(request);
    return client.read_response();
  }
  json::value error_of(const Seen& seen) { return json::parse(seen.body).at("error"); }

 private:
  [[nodiscard]] std::size_t asked() const {
    return service_.prompts + service_.plains + service_.proposals;
  }
};

const prompt::GenerationEnd kAnswered{.model = "tiny",
                                      .finish = prompt::FinishReason::Length,
                                      .usage = {.prompt_tokens = 7, .completion_tokens = 2}};

// --- Runs.

TEST_F(ChatTest, ARunIsAnsweredInOnePiece) {
  serve();
  Client client = ask(post(chat("murmur", R"(,"temperature":0.5)")));
  EXPECT_EQ(service_.chat.prompt.conversation->at(0).content, "Why is the sky blue?");
  EXPECT_EQ(service_.chat.sampling.temperature, 0.5);
  service_.sink->on_piece({.text = "Scat"});
  service_.sink->on_piece({.text = "tering."});
  service_.sink->on_proposal_piece({1, 0, "n2", "nobody asked to see this"});
  service_.sink->on_end(kAnswered);
  const Seen seen = client.read_response();
  EXPECT_EQ(seen.status, 200U);
  const json::value body = json::parse(seen.body);
  EXPECT_EQ(body.at("object"), "chat.completion");
  EXPECT_EQ(body.at("model"), "murmur");
  EXPECT_EQ(body.at("choices").at(0).at("message").at("content"), "Scattering.");
  EXPECT_EQ(body.at("choices").at(0).at("finish_reason"), "length");
  EXPECT_EQ(body.at("usage").at("prompt_tokens"), 7);
  EXPECT_EQ(std::string(body.at("id").as_string()), "chatcmpl-" + seen.headers.at("x-request-id"));
  EXPECT_TRUE(service_.abandoned.empty());
}

TEST_F(ChatTest, ARunIsStreamed) {
  serve();
  Client client = ask(post(chat("murmur", R"(,"stream":true)")));
  service_.sink->on_piece({.text = "Scat"});
  service_.sink->on_piece({.tokens = 1});  // without text
  service_.sink->on_piece({.text = "tering."});
  service_.sink->on_end(kAnswered);
  const Seen seen = client.read_response();
  EXPECT_EQ(seen.status, 200U);
  EXPECT_EQ(seen.headers.at("content-type"), "text/event-stream");
  EXPECT_EQ(seen.headers.at("cache-control"), "no-store, no-transform");
  EXPECT_EQ(seen.headers.at("x-accel-buffering"), "no");  // otherwise nginx holds the stream back
  const auto events = events_of(seen);
  ASSERT_EQ(events.size(), 5U);  // role, two texts, finish, [DONE]
  EXPECT_EQ(json::parse(events[0]).at("choices").at(0).at("delta").at("role"), "assistant");
  EXPECT_EQ(text_of(events), "Scattering.");
  EXPECT_EQ(json::parse(events[3]).at("choices").at(0).at("finish_reason"), "length");
  EXPECT_EQ(events[4], "[DONE]");
}

TEST_F(ChatTest, PiecesArriveBeforeTheEnd) {
  serve();
  Client client = ask(post(chat("murmur", R"(,"stream":true)")));
  service_.sink->on_piece({.text = "Scat"});
  EXPECT_NE(client.read_until("Scat"), "");
  service_.sink->on_piece({.text = "tering."});
  EXPECT_NE(client.read_until("tering."), "");
}

TEST_F(ChatTest, UsageComesLastIfRequested) {
  serve();
  Client client =
      ask(post(chat("murmur", R"(,"stream":true,"stream_options":{"include_usage":true})")));
  service_.sink->on_end(kAnswered);
  const auto events = events_of(client.read_response());
  ASSERT_EQ(events.size(), 4U);
  const json::value usage = json::parse(events[2]);
  EXPECT_TRUE(usage.at("choices").as_array().empty());
  EXPECT_EQ(usage.at("usage").at("completion_tokens"), 2);
}

TEST_F(ChatTest, TheTraceComesInTheLastChunkAndProposalsAsTheyGrow) {
  serve();
  Client client = ask(post(chat("murmur", R"(,"stream":true,"murmur":{"trace":"stream"})")));
  EXPECT_EQ(service_.asked_plan.trace, moa::TraceLevel::Stream);
  service_.sink->on_proposal_piece({1, 2, "n2", "I think"});
  service_.sink->on_piece({.text = "Scattering."});
  moa::RunTrace trace;
  trace.reason = "because";
  service_.sink->on_end(kAnswered, &trace);
  const auto events = events_of(client.read_response());
  ASSERT_EQ(events.size(), 5U);
  const json::value proposal = json::parse(events[1]).at("murmur").at("proposal");
  EXPECT_EQ(proposal.at("node"), "n2");
  EXPECT_EQ(proposal.at("seat"), 2);
  EXPECT_EQ(proposal.at("text"), "I think");
  EXPECT_EQ(text_of(events), "Scattering.");  // ordinary clients ignore it
  EXPECT_EQ(json::parse(events[3]).at("murmur").at("reason"), "because");
}

TEST_F(ChatTest, TheMurmurObjectChangesTheDefaultPlan) {
  service_.plan.fan_out = 5;
  serve();
  Client client =
      ask(post(chat("murmur:moa", R"(,"murmur":{"layers":2,"deadline_ms":1500,"trace":true})")));
  EXPECT_EQ(service_.asked_plan.strategy, moa::Strategy::kMoa);
  EXPECT_EQ(service_.asked_plan.layers, 2U);
  EXPECT_EQ(service_.asked_plan.fan_out, 5U);
  EXPECT_EQ(service_.asked_plan.deadline, 1500ms);
  EXPECT_EQ(service_.asked_plan.trace, moa::TraceLevel::Final);
  Client other = ask(post(chat("murmur:auto", R"(,"murmur":{"fan_out":0})")));
  EXPECT_EQ(service_.asked_plan.strategy, moa::Strategy::kAuto);
  EXPECT_EQ(service_.asked_plan.layers, 1U);
  EXPECT_EQ(service_.asked_plan.fan_out, 0U);
}

TEST_F(ChatTest, TheMurmurObjectChoosesTheAggregatorAndTurnsReadingAheadOff) {
  serve();
  const Client client =
      ask(post(chat("murmur:moa", R"(,"murmur":{"aggregator":"strongest","read_ahead":false})")));
  EXPECT_EQ(service_.asked_plan.aggregator, moa::Aggregator::Strongest);
  EXPECT_FALSE(service_.asked_plan.read_ahead);
  const Client other = ask(post(chat("murmur:moa")));
  EXPECT_EQ(service_.asked_plan.aggregator, moa::Aggregator::Own);
  EXPECT_TRUE(service_.asked_plan.read_ahead);
}

TEST_F(ChatTest, AnOptionThatThePlanWouldIgnoreIsRefused) {
  serve();
  const Seen seen = response_to(post(chat("murmur", R"(,"murmur":{"aggregator":"strongest"})")));
  EXPECT_EQ(seen.status, 400U);
  EXPECT_NE(seen.body.find("murmur.aggregator: has no effect with the plan auto; leave it out, or "
                           "ask for the plan moa"),
            std::string::npos)
      << seen.body;
}

TEST_F(ChatTest, AnEndFromInsideTheSubmissionIsHandled) {
  service_.at_once = [](ReplySink& sink) {
    sink.on_piece({.text = "Blue."});
    sink.on_end(kAnswered);
  };
  serve();
  Client client = connect();
  for (const char* more : {"", R"(,"stream":true)", ""}) {
    client.send(post(chat("murmur", more)));
    const Seen seen = client.read_response();
    EXPECT_EQ(seen.status, 200U);
    EXPECT_NE(seen.body.find("Blue."), std::string::npos);
  }
  EXPECT_TRUE(service_.abandoned.empty());
}

// --- Plain requests.

constexpr std::string_view kEvent =
    R"({"choices":[{"delta":{"content":"Blue."},"index":0,"finish_reason":null}],"x":[1.50]})";
constexpr std::string_view kFinish =
    R"({"choices":[{"delta":{},"index":0,"finish_reason":"stop"}],"model":"tiny"})";
constexpr std::string_view kUsage =
    R"({"choices":[],"usage":{"prompt_tokens":7,"completion_tokens":2,"total_tokens":9}})";
constexpr std::string_view kProgress =
    R"({"choices":[{"delta":{"role":"assistant","content":null},"index":0}],"prompt_progress":{}})";

prompt::Delta engine_event(std::string_view event) {
  return {.event = std::make_shared<const std::string>(event)};
}

void play_engine(ReplySink& sink) {
  for (const auto event : {kProgress, kEvent, kFinish, kUsage}) {
    sink.on_piece(engine_event(event));
  }
  sink.on_end(kAnswered);
}

TEST_F(ChatTest, ThePlainBodyReachesTheNodeUnchanged) {
  service_.at_once = play_engine;
  serve();
  const std::string body = chat("tiny", R"(,  "grammar":"root ::= \"a\"", "tools":[])");
  EXPECT_EQ(response_to(post(body)).status, 200U);
  EXPECT_EQ(service_.plain.request->body, body);
  EXPECT_EQ(response_to(post(chat("local"))).status, 200U);
  EXPECT_EQ(service_.plains, 2U);
  EXPECT_EQ(service_.prompts, 0U);
}

TEST_F(ChatTest, TheEnginesEventsPassUnchangedExceptThoseOnlyTheNodeRequested) {
  service_.at_once = play_engine;
  serve();
  const auto events = events_of(response_to(post(chat("tiny", R"(,"stream":true)"))));
  EXPECT_EQ(events,
            (std::vector<std::string>{std::string(kEvent), std::string(kFinish), "[DONE]"}));
}

TEST_F(ChatTest, AClientGetsUsageAndProgressOnRequest) {
  service_.at_once = play_engine;
  serve();
  const auto events = events_of(response_to(post(
      chat("tiny",
           R"(,"stream":true,"return_progress":true,"stream_options":{"include_usage":true})"))));
  EXPECT_EQ(events,
            (std::vector<std::string>{std::string(kProgress), std::string(kEvent),
                                      std::string(kFinish), std::string(kUsage), "[DONE]"}));
}

TEST_F(ChatTest, APlainAnswerIsAssembledForAClientWithoutStream) {
  service_.at_once = play_engine;
  serve();
  const json::value body = json::parse(response_to(post(chat("tiny"))).body);
  EXPECT_EQ(body.at("object"), "chat.completion");
  EXPECT_EQ(body.at("choices").at(0).at("message").at("content"), "Blue.");
  EXPECT_EQ(body.at("usage").at("prompt_tokens"), 7);
}

TEST_F(ChatTest, AnEventWithLineBreaksStaysOneEvent) {
  service_.at_once = [](ReplySink& sink) {
    sink.on_piece(engine_event("{\"choices\":\n[{\"delta\":{\"content\":\"a\"}}]}"));
    sink.on_end(kAnswered);
  };
  serve();
  const auto events = events_of(response_to(post(chat("tiny", R"(,"stream":true)"))));
  ASSERT_EQ(events.size(), 2U);
  EXPECT_EQ(text_of(events), "a");
}

TEST_F(ChatTest, AnEventThatIsNotJsonIsAnEngineError) {
  service_.at_once = [](ReplySink& sink) {
    sink.on_piece(engine_event("not json"));
    sink.on_end(kAnswered);
  };
  serve();
  EXPECT_GE(response_to(post(chat("tiny"))).status, 500U);
}

TEST_F(ChatTest, AnHttp10ClientGetsItsStreamWithoutChunks) {
  service_.at_once = play_engine;
  serve();
  Client client = connect();
  const std::string body = chat("tiny", R"(,"stream":true)");
  client.send("POST /v1/chat/completions HTTP/1.0\r\nContent-Length: " +
              std::to_string(body.size()) + "\r\n\r\n" + body);
  EXPECT_EQ(client.read_until("\r\n\r\n").find("chunked"), std::string::npos);
  EXPECT_TRUE(client.read_until("data: [DONE]\n\n").starts_with("data: "));
  EXPECT_TRUE(client.sees_close());
}

// --- Proposals.

std::string proposal(std::string_view more = "") {
  return post(chat("murmur", R"(,"stream":true)"),
              std::string(kProposeHeaders) + std::string(more));
}

TEST_F(ChatTest, ARequestWithMurmurRunIsAProposalForAnyModel) {
  serve();
  Client client = ask(proposal());
  EXPECT_EQ(service_.prompts, 0U);
  EXPECT_EQ(service_.propose.run, RunId{0xab});
  EXPECT_EQ(service_.propose.layer, 2U);
  EXPECT_EQ(service_.propose.time_left, 60s);
  EXPECT_FALSE(service_.propose.live);
  EXPECT_EQ(service_.propose.prompt.conversation->size(), 1U);
}

TEST_F(ChatTest, ABadProposalHeaderIsNamedAndStartsNothing) {
  serve();
  const Seen seen = response_to(post(chat("murmur"), "Murmur-Run: zz\r\n"));
  EXPECT_EQ(seen.status, 400U);
  EXPECT_NE(seen.body.find("Murmur-Run"), std::string::npos);
  EXPECT_EQ(response_to(post(chat("murmur"), "Murmur-Run: \r\n")).status, 400U);
  EXPECT_EQ(service_.prompts + service_.proposals, 0U);
}

TEST_F(ChatTest, EveryAnswerToAPeerHasTheCurrentLoad) {
  serve();
  service_.current_load = {.waiting = 1};
  Client client = ask(proposal());
  service_.current_load = {.waiting = 2, .wait_estimate = 1200ms};
  service_.sink->on_end(prompt::GenerationEnd{});
  EXPECT_EQ(client.read_response().headers["murmur-load"], wire::to_header(service_.current_load));
  service_.at_once = [](ReplySink& sink) { sink.on_end(Failure{FailureKind::QueueFull, "full"}); };
  client.send(proposal());
  const Seen refusal = client.read_response();
  EXPECT_EQ(refusal.status, 429U);
  EXPECT_EQ(refusal.headers.at("murmur-load"), wire::to_header(service_.current_load));
}

TEST_F(ChatTest, AClientThatIsNotAPeerDoesNotGetTheLoad) {
  serve();
  Client client = ask(post(chat("murmur")));
  service_.sink->on_end(prompt::GenerationEnd{});
  EXPECT_FALSE(client.read_response().headers.contains("murmur-load"));
}

TEST_F(ChatTest, AProposalOf200TokensCausesLittleTraffic) {
  serve();
  Client client = ask(proposal());
  std::string text;
  for (int token = 0; token < 200; ++token) {
    service_.sink->on_piece({.text = "word ", .reasoning = "hm", .tokens = 1});
    text += "word ";
  }
  service_.sink->on_end(kAnswered);
  const Seen seen = client.read_response();
  EXPECT_EQ(text_of(events_of(seen)), text);
  EXPECT_LE(events_of(seen).size(), 4U);  // 512, 488, report, [DONE]
  EXPECT_LT(seen.bytes, 3000U);
  const auto report = openai::parse_chunk(events_of(seen).at(2));
  ASSERT_TRUE(report && report->report);
  EXPECT_EQ(report->report->usage.prompt_tokens, 7U);
}

TEST_F(ChatTest, AnOriginThatWatchesSeesTextBeforeTheSizeIsReached) {
  limits_.coalesce_time = 10ms;
  serve();
  Client client = ask(proposal("Murmur-Live: 1\r\n"));
  service_.sink->on_piece({.text = "Blue"});
  EXPECT_NE(client.read_until("Blue"), "");
  service_.sink->on_piece({.text = "green"});
  EXPECT_NE(client.read_until("green"), "");
}

TEST_F(ChatTest, OnlyAnAnswerHasThoughtsAndSignsOfWork) {
  serve();
  Client answer = ask(proposal("Murmur-Answer: 1\r\n"));
  service_.sink->on_piece({});  // it reads a long prompt
  EXPECT_NE(answer.read_until("\"delta\":{}"), "");
  service_.sink->on_piece({.reasoning = "hm", .tokens = 1});
  EXPECT_NE(answer.read_until("\"reasoning_content\":\"hm\""), "");

  Client other = ask(proposal());
  service_.sink->on_piece({.reasoning = "hm", .tokens = 1});
  service_.sink->on_piece({.text = "Blue."});
  service_.sink->on_end(kAnswered);
  EXPECT_EQ(other.read_response().body.find("hm"), std::string::npos);
}

TEST_F(ChatTest, AProposalWithoutAStreamIsAnsweredInOnePiece) {
  serve();
  Client client = ask(post(chat("local"), kProposeHeaders));
  service_.sink->on_piece({.text = "Blue."});
  service_.sink->on_end(kAnswered);
  EXPECT_NE(client.read_response().body.find("Blue."), std::string::npos);
}

// --- Failures.

TEST_F(ChatTest, ErrorsInBodiesAreLocated) {
  serve();
  EXPECT_EQ(response_to(post("{\"model\":")).status, 400U);
  EXPECT_EQ(response_to(post("")).status, 400U);
  EXPECT_EQ(response_to(post(chat("murmur", R"(,"temperature":"hot")"))).status, 400U);
  const Seen seen = response_to(post(chat("murmur", R"(,"murmur":{"layers":99})")));
  EXPECT_EQ(seen.status, 400U);
  EXPECT_EQ(error_of(seen).at("param"), "murmur.layers");
  EXPECT_EQ(response_to(post(chat("murmur", R"(,"murmur":{"proposals":["a"]})"))).status, 400U);
  EXPECT_EQ(service_.prompts, 0U);
}

TEST_F(ChatTest, ABrokenCharacterIsReplacedAndTheRequestAccepted) {
  serve();
  Client run =
      ask(post("{\"model\":\"murmur\",\"messages\":[{\"role\":\"user\",\"content\":\"a\xff\"}]}"));
  ASSERT_EQ(service_.prompts, 1U);
  EXPECT_EQ(service_.chat.prompt.conversation->at(0).content, "a\xef\xbf\xbd");
  Client plain = ask(post(R"({"model":"tiny","messages":[{"role":"user","content":"\ud83d"}]})"));
  ASSERT_EQ(service_.plains, 1U);
  EXPECT_EQ(service_.plain.request->body,
            R"({"model":"tiny","messages":[{"role":"user","content":"\ufffd"}]})");
}

TEST_F(ChatTest, AnUnknownModelIs404WithTheAvailableOnes) {
  serve();
  const Seen seen = response_to(post(chat("gpt-9")));
  EXPECT_EQ(seen.status, 404U);
  EXPECT_EQ(error_of(seen).at("code"), "model_not_found");
  EXPECT_EQ(error_of(seen).at("param"), "model");
  EXPECT_NE(seen.body.find("murmur:moa"), std::string::npos);
  EXPECT_NE(seen.body.find("tiny"), std::string::npos);
  EXPECT_EQ(response_to(post(chat("murmur:oracle"))).status, 404U);
}

TEST_F(ChatTest, AChatThatNamesNoModelUsesTheNodesPlan) {
  serve();
  for (const char* body : {R"({"messages":[{"role":"user","content":"Hi"}]})",
                           R"({"model":null,"messages":[{"role":"user","content":"Hi"}]})"}) {
    service_.prompts = 0;
    Client client = ask(post(body));
    EXPECT_EQ(service_.prompts, 1U) << body;
    service_.sink->on_end(kAnswered);
    EXPECT_EQ(json_of(client.read_response()).at("model"), "murmur");
  }
}

TEST_F(ChatTest, TheLocalModelRefusesTheConversationsThatAPlanRefuses) {
  serve();
  for (const char* model : {"local", "tiny", "murmur"}) {
    for (const char* messages :
         {"[]", "7", R"([{"role":"king","content":"Hi"}])", R"([{"role":"user"}])"}) {
      const std::string body =
          R"({"model":")" + std::string(model) + R"(","messages":)" + messages + "}";
      const Seen seen = response_to(post(body));
      EXPECT_EQ(seen.status, 400U) << body;
      EXPECT_NE(seen.body.find("messages"), std::string::npos) << seen.body;
    }
  }
  EXPECT_EQ(response_to(post_to("/v1/messages", R"({"messages":[]})")).status, 400U);
  EXPECT_EQ(service_.plains, 0U);
  Client picture = ask(
      post(R"({"model":"local","messages":[{"role":"user","content":[{"type":"image_url"}]}]})"));
  EXPECT_EQ(service_.plains, 1U);
}

TEST_F(ChatTest, AnUnknownModelIsReplacedByTheOwnersChoice) {
  config_.unknown_model = "local";
  serve();
  for (const char* body : {R"({"model":"gpt-9","messages":[{"role":"user","content":"Hi"}]})",
                           R"({"messages":[{"role":"user","content":"Hi"}]})"}) {
    service_.plains = 0;
    Client client = ask(post(body));
    EXPECT_EQ(service_.plains, 1U);
    EXPECT_EQ(service_.plain.request->body, body);  // unchanged
  }
  Client client = ask(post(chat("murmur:moa")));
  EXPECT_EQ(service_.prompts, 1U);
}

TEST_F(ChatTest, APlanThatReplacesAnUnknownModelAnswersUnderItsOwnName) {
  config_.unknown_model = "murmur:moa";
  serve();
  Client client = ask(post(chat("gpt-9")));
  EXPECT_EQ(service_.asked_plan.strategy, moa::Strategy::kMoa);
  service_.sink->on_end(kAnswered);
  EXPECT_EQ(json::parse(client.read_response().body).at("model"), "murmur:moa");
  Client local = ask(post(chat("tiny")));
  EXPECT_EQ(service_.plains, 1U);
}

TEST_F(ChatTest, AFullQueueIs429WithRetryAfterAlsoForAStream) {
  service_.at_once = [](ReplySink& sink) {
    sink.on_end(Failure{.kind = FailureKind::QueueFull, .message = "full", .retry_after = 1500ms});
  };
  serve();
  for (const char* more : {"", R"(,"stream":true)"}) {
    for (const char* model : {"murmur", "tiny"}) {
      const Seen seen = response_to(post(chat(model, more)));
      EXPECT_EQ(seen.status, 429U);
      EXPECT_EQ(seen.headers.at("retry-after"), "2");
      EXPECT_EQ(error_of(seen).at("code"), "queue_full");
    }
  }
  EXPECT_EQ(response_to(proposal()).status, 429U);
  EXPECT_TRUE(service_.abandoned.empty());
}

TEST_F(ChatTest, AContextThatIsTooSmallHasOpenAisCodeAndTheEnginesNumbers) {
  Failure failure{.kind = FailureKind::ContextExceeded, .message = "too long"};
  failure.said = std::make_shared<const openai::EngineReply>(openai::EngineReply{
      400, R"({"error":{"code":400,"type":"exceed_context_size_error","n_ctx":512}})"});
  service_.at_once = [&](ReplySink& sink) { sink.on_end(failure); };
  serve();
  const Seen seen = response_to(post(chat("tiny")));
  EXPECT_EQ(seen.status, 400U);
  EXPECT_EQ(error_of(seen), json::parse(R"({"code":"context_length_exceeded",
      "message":"This model's maximum context length is exceeded.",
      "type":"exceed_context_size_error","n_ctx":512})"));
  failure.said = std::make_shared<const openai::EngineReply>(
      openai::EngineReply{400, R"({"error":"too long"})"});
  EXPECT_EQ(error_of(response_to(post(chat("tiny")))).at("message"),
            "This model's maximum context length is exceeded. (too long)");
}

TEST_F(ChatTest, AFailureBeforeTheFirstPieceHasItsOwnStatusEvenIfItIsLate) {
  serve();
  Client client = ask(post(chat("murmur", R"(,"stream":true)")));
  service_.sink->on_end(Failure{.kind = FailureKind::Draining, .message = "stopping"});
  EXPECT_EQ(client.read_response().status, 503U);
}

TEST_F(ChatTest, AFailureAfterTheFirstPieceIsAnErrorEventWithoutDone) {
  serve();
  Client client = ask(post(chat("murmur", R"(,"stream":true)")));
  service_.sink->on_piece({.text = "Sca"});
  service_.sink->on_end(Failure{.kind = FailureKind::EngineFailed, .message = "the engine died"});
  const auto events = events_of(client.read_response());
  ASSERT_EQ(events.size(), 3U);
  EXPECT_EQ(json::parse(events[2]).at("error").at("message"), "the engine died");
  client.send(get("/health"));
  EXPECT_EQ(client.read_response().status, 200U);  // the connection is still in sync
}

TEST_F(ChatTest, ASilentStreamSendsSignsOfLifeAndThenAnErrorIsAnEvent) {
  limits_.sign_of_life = 10ms;
  serve();
  Client client = ask(post(chat("murmur", R"(,"stream":true)")));
  EXPECT_NE(client.read_until("text/event-stream"), "");
  // Each comment is a chunk of its own, without a blank line after it.
  EXPECT_NE(client.read_until("\r\n2\r\n:\n\r\n"), "");
  EXPECT_NE(client.read_until("2\r\n:\n\r\n"), "");
  service_.sink->on_end(Failure{.kind = FailureKind::NoProposals, .message = "nobody"});
  EXPECT_NE(client.read_until("\"error\""), "");
}

TEST_F(ChatTest, ASlowAnswerInOnePieceBeginsWithWhiteSpace) {
  limits_.whole_silence = 10ms;
  serve();
  Client client = ask(post(chat("murmur")));
  ASSERT_TRUE(eventually([&] { return client.has_received(); }));
  service_.sink->on_piece({.text = "Blue."});
  service_.sink->on_end(kAnswered);
  const Seen seen = client.read_response();
  EXPECT_EQ(seen.status, 200U);
  EXPECT_EQ(seen.headers.at("content-type"), "application/json");
  EXPECT_EQ(seen.headers.at("x-accel-buffering"), "no");
  EXPECT_EQ(seen.body.front(), ' ');
  EXPECT_EQ(json_of(seen).at("choices").at(0).at("message").at("content"), "Blue.");
  client.send(get("/health"));
  EXPECT_EQ(client.read_response().status, 200U);  // the connection is still in sync
}

TEST_F(ChatTest, AnAnswerInOnePieceThatFailsAfterTheWhiteSpaceHasItsErrorButNoEnd) {
  limits_.whole_silence = 10ms;
  serve();
  Client client = ask(post(chat("tiny")));
  ASSERT_TRUE(eventually([&] { return client.has_received(); }));
  service_.sink->on_end(Failure{.kind = FailureKind::EngineFailed, .message = "the engine died"});
  EXPECT_NE(client.read_until("\"engine_failed\"}}\r\n"), "");
  EXPECT_EQ(client.read_until("0\r\n\r\n"), "") << "so that clients raise an error";
  EXPECT_TRUE(client.sees_close());
}

TEST_F(ChatTest, ATruncatedPromptShowsInTheHeadAndInTheBody) {
  service_.current.context_tokens = 8;
  limits_.sign_of_life = 1ms;  // the head waits all the same
  serve();
  for (const char* stream : {"", R"(,"stream":true)"}) {
    service_.sink = nullptr;
    Client client = ask(post(chat("murmur", stream)));
    io_.run_for(20ms);
    service_.sink->on_piece({.truncated = {.messages = 4}});
    service_.sink->on_piece({.text = "Blue."});
    service_.sink->on_end(kAnswered);
    const Seen seen = client.read_response();
    EXPECT_EQ(seen.headers.at("murmur-truncated"), "messages=4");
    EXPECT_NE(seen.body.find(R"({"murmur_truncated":{"messages":4},)"), std::string::npos);
  }
}

TEST_F(ChatTest, ATruncationThatIsKnownOnlyAfterTheHeadShowsInTheStream) {
  limits_.sign_of_life = 10ms;
  serve();
  Client client = ask(post(chat("murmur", R"(,"stream":true)")));
  EXPECT_NE(client.read_until(":\n"), "");
  service_.sink->on_piece({.text = "Blue."});
  service_.sink->on_end(prompt::GenerationEnd{.truncated = {.messages = 2}});
  EXPECT_NE(client.read_until(R"("murmur_truncated":{"messages":2})"), "");
}

TEST_F(ChatTest, AClientThatHangsUpDuringTheWhiteSpaceAbandonsItsRequest) {
  limits_.whole_silence = 10ms;
  serve();
  Client client = ask(post(chat("murmur")));
  ASSERT_TRUE(eventually([&] { return client.has_received(); }));
  client.close();
  EXPECT_TRUE(eventually([&] { return !service_.abandoned.empty(); }));
}

TEST_F(ChatTest, TheRoleStillComesFirstAfterASignOfLife) {
  limits_.sign_of_life = 10ms;
  serve();
  Client client = ask(post(chat("murmur", R"(,"stream":true)")));
  EXPECT_NE(client.read_until(":\n"), "");
  service_.sink->on_piece({.text = "Blue."});
  EXPECT_NE(client.read_until("Blue.").find("\"role\":\"assistant\""), std::string::npos);
}

TEST_F(ChatTest, AnAnswerThatIsTooLongToAssembleIsAnError) {
  limits_.answer_bytes = 10;
  serve();
  Client client = ask(post(chat("murmur")));
  for (int i = 0; i < 5; ++i) { service_.sink->on_piece({.text = "word "}); }
  service_.sink->on_end(kAnswered);
  EXPECT_GE(client.read_response().status, 500U);
}

TEST(WholeReply, KnowsOfAFailureThatFollowsTheSuccessOfTheNode) {
  asio::io_context context;
  Outbox out(context.get_executor(), 0, [] {});
  const auto too_long = make_whole(out, {}, {.answer_bytes = 4});
  too_long->on_piece({.text = "Blue."});
  too_long->on_end(kAnswered);
  EXPECT_EQ(too_long->failure(), FailureKind::EngineFailed);

  Outbox other(context.get_executor(), 0, [] {});
  const auto garbled = make_plain_whole(other, openai::ApiFormat::Chat, "{}");
  garbled->on_piece({.event = std::make_shared<const std::string>("no chunk")});
  garbled->on_end(kAnswered);
  EXPECT_EQ(garbled->failure(), FailureKind::EngineFailed);
}

}  // namespace
}  // namespace murmur::http::testing
