#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include "server/http/test_support.h"

// llama-server's other routes: generating ones go through the queue unchanged, the others go past
// it to the engine.
namespace murmur::http::testing {
namespace {

namespace json = boost::json;

prompt::Delta relayed_event(std::string json, std::string name = "") {
  prompt::Delta delta;
  delta.event = std::make_shared<const std::string>(std::move(json));
  delta.event_name = std::move(name);
  return delta;
}

class RelayTest : public ServerTest {
 protected:
  RelayTest() { limits_.sign_of_life = std::chrono::hours(1); }

  Client ask(std::string_view path, std::string_view body) {
    Client client = connect();
    client.send(post_to(path, body));
    EXPECT_TRUE(eventually([&] { return service_.plains == 1; }));
    return client;
  }
  Seen response_to(const std::string& request) {
    Client client = connect();
    client.send(request);
    return client.read_response();
  }
};

TEST_F(RelayTest, TheBodyReachesTheQueueUnchangedWithItsRoute) {
  serve();
  constexpr std::string_view kBody = R"({ "prompt" : "x", "seed":1.0 })";
  Client client = ask("/v1/completions", kBody);
  EXPECT_EQ(service_.plain.request->body, kBody);
  EXPECT_EQ(service_.plain.request->path, "/v1/completions");
  EXPECT_EQ(service_.plain.request->api_format, openai::ApiFormat::Text);
}

TEST_F(RelayTest, AListOfPromptsCountsAsThatManyInTheQueue) {
  serve();
  Client client = ask("/v1/completions", R"({"prompt":["a","b","c"],"n":2})");
  EXPECT_EQ(service_.plain.generations, 6U);
}

TEST_F(RelayTest, RequestsThatWouldCrashTheEngineAreRefusedOnEveryRoute) {
  serve();
  const std::string body = R"({"messages":[],"repeat_last_n":2147483647})";
  for (const char* path : {"/v1/chat/completions", "/v1/completions", "/completion", "/infill",
                           "/v1/responses", "/v1/messages", "/v1/embeddings", "/v1/rerank",
                           "/tokenize", "/apply-template", "/v1/messages/count_tokens"}) {
    const Seen seen = response_to(post_to(path, body));
    EXPECT_EQ(seen.status, 400U) << path;
    EXPECT_NE(seen.body.find("repeat_last_n: must be at most 1048576"), std::string::npos) << path;
  }
  EXPECT_EQ(service_.plains, 0U);
  EXPECT_FALSE(service_.querying);
}

TEST_F(RelayTest, NamedEventsKeepTheirNamesAndNoDoneFollows) {
  serve();
  Client client = ask("/v1/messages", R"({"stream":true})");
  service_.sink->on_piece(relayed_event(R"({"type":"message_start"})", "message_start"));
  service_.sink->on_piece(relayed_event(R"({"type":"message_stop"})", "message_stop"));
  service_.sink->on_end(prompt::GenerationEnd{});
  EXPECT_EQ(client.read_response().body,
            "event: message_start\ndata: {\"type\":\"message_start\"}\n\n"
            "event: message_stop\ndata: {\"type\":\"message_stop\"}\n\n");
}

TEST_F(RelayTest, AMessageWithoutItsFirstEventGetsOne) {
  serve();
  Client client = ask("/v1/messages", R"({"stream":true})");
  const char* const block = R"({"type":"content_block_start","index":0})";
  service_.sink->on_piece(relayed_event(block, "content_block_start"));
  service_.sink->on_end(prompt::GenerationEnd{});
  const std::string body = client.read_response().body;
  EXPECT_TRUE(body.starts_with("event: message_start\ndata: {\"type\":\"message_start\",")) << body;
}

TEST_F(RelayTest, OnlyOpenAisCompletionsEndWithDone) {
  serve();
  Client client = ask("/completions", R"({"prompt":"x","stream":true})");
  service_.sink->on_piece(relayed_event(R"({"content":"a","stop":true})"));
  service_.sink->on_end(prompt::GenerationEnd{});
  EXPECT_EQ(client.read_response().body, "data: {\"content\":\"a\",\"stop\":true}\n\n");
}

TEST_F(RelayTest, AnAnswerWithoutAStreamIsUnchanged) {
  serve();
  Client client = ask("/embedding", R"({"content":"x"})");
  service_.sink->on_piece(relayed_event("[ {\"embedding\":[0.10]} ]"));
  service_.sink->on_end(prompt::GenerationEnd{});
  EXPECT_EQ(client.read_response().body, "[ {\"embedding\":[0.10]} ]");
}

TEST_F(RelayTest, TheEnginesErrorComesBackWithItsStatusAndBody) {
  serve();
  for (const bool stream : {false, true}) {
    service_.plains = 0;
    Client client = ask("/v1/messages", stream ? R"({"stream":true})" : "{}");
    Failure failure{FailureKind::BadRequest, "no"};
    failure.said = std::make_shared<const openai::EngineReply>(
        openai::EngineReply{501, R"({"error":"mine"})"});
    service_.sink->on_end(failure);
    const Seen seen = client.read_response();
    EXPECT_EQ(seen.status, 501U);
    EXPECT_EQ(seen.body, R"({"error":"mine"})");
  }
}

TEST_F(RelayTest, AnErrorInsideAStreamIsAnEventOfItsFormat) {
  serve();
  Client client = ask("/v1/messages", R"({"stream":true})");
  service_.sink->on_piece(relayed_event(R"({"type":"message_start"})", "message_start"));
  service_.sink->on_end(Failure{FailureKind::EngineFailed, "it died"});
  const std::string body = client.read_response().body;
  EXPECT_NE(body.find("event: error\ndata: {\"type\":\"error\",\"error\":{\"type\":\"api_error\","
                      "\"message\":\"it died\"}}\n\n"),
            std::string::npos)
      << body;
}

TEST_F(RelayTest, TheNodesOwnErrorsHaveAnthropicsFormOnItsRoute) {
  serve();
  service_.at_once = [](ReplySink& sink) {
    sink.on_end(Failure{FailureKind::QueueFull, "the queue is full", std::chrono::seconds(3)});
  };
  const Seen full = response_to(post_to("/v1/messages", "{}"));
  EXPECT_EQ(full.status, 429U);
  EXPECT_EQ(full.headers.at("retry-after"), "3");
  const json::value body = json::parse(full.body);
  EXPECT_EQ(body.at("type"), "error");
  EXPECT_EQ(body.at("error").at("type"), "rate_limit_error");
  const Seen bad = response_to(post_to("/v1/messages", "{"));
  EXPECT_EQ(json::parse(bad.body).at("error").at("type"), "invalid_request_error");
  const Seen openai = response_to(post_to("/v1/completions", "{}"));
  EXPECT_EQ(json::parse(openai.body).at("error").at("code"), "queue_full");
}

TEST_F(RelayTest, APlanMakesNoEmbeddingsAndAnUnknownModelIsRefused) {
  serve();
  for (const std::string_view model : {"murmur", "murmur:moa", "gpt-4"}) {
    const Seen seen =
        response_to(post_to("/v1/embeddings", R"({"model":")" + std::string(model) + "\"}"));
    EXPECT_EQ(seen.status, 404U) << model;
    EXPECT_EQ(json::parse(seen.body).at("error").at("code"), "model_not_found");
  }
  EXPECT_EQ(service_.plains, 0U);
  Client client = ask("/v1/embeddings", R"({"model":"tiny"})");
}

TEST_F(RelayTest, WithAModelForUnknownNamesTheLocalOneAnswersHere) {
  config_.unknown_model = "murmur";
  serve();
  Client client = ask("/v1/embeddings", R"({"model":"gpt-4"})");
  EXPECT_EQ(response_to(post_to("/v1/embeddings", R"({"model":"murmur"})")).status, 404U);
}

TEST_F(RelayTest, AHangUpAbandonsTheRequest) {
  serve();
  { Client client = ask("/infill", R"({"input_prefix":"x"})"); }
  EXPECT_TRUE(eventually([&] { return service_.abandoned.size() == 1; }));
}

TEST_F(RelayTest, AQueryGoesPastTheQueueAndItsReplyIsTheEngines) {
  serve();
  Client client = connect();
  client.send(post_to("/tokenize", R"({"content":"x"})"));
  ASSERT_TRUE(eventually([&] { return service_.querying != nullptr; }));
  EXPECT_EQ(service_.queried_path, "/tokenize");
  EXPECT_EQ(*service_.queried_body, R"({"content":"x"})");
  EXPECT_EQ(service_.plains, 0U);
  service_.querying(openai::EngineReply{418, R"({"tokens":[1]})"});
  const Seen seen = client.read_response();
  EXPECT_EQ(seen.status, 418U);
  EXPECT_EQ(seen.body, R"({"tokens":[1]})");
}

TEST_F(RelayTest, AQueryThatOnlyReadsIsAGet) {
  serve();
  Client client = connect();
  client.send(get("/props"));
  ASSERT_TRUE(eventually([&] { return service_.querying != nullptr; }));
  EXPECT_EQ(service_.queried_body, nullptr);
  service_.querying(Failure{FailureKind::EngineUnavailable, "the engine is still loading"});
  const Seen seen = client.read_response();
  EXPECT_EQ(seen.status, 503U);
  EXPECT_EQ(json::parse(seen.body).at("error").at("code"), "engine_unavailable");
}

TEST_F(RelayTest, ARefusedRouteSaysWhy) {
  serve();
  for (const std::string_view path :
       {"/props", "/slots/0", "/models/load", "/lora-adapters", "/v1/audio/transcriptions"}) {
    const Seen seen = response_to(post_to(path, "{}"));
    EXPECT_EQ(seen.status, 403U) << path;
    EXPECT_EQ(json::parse(seen.body).at("error").at("code"), "not_offered") << path;
  }
}

TEST_F(RelayTest, AModelIsFoundByItsPercentEncodedName) {
  serve();
  for (const std::string_view name : {"tiny", "local", "murmur", "murmur%3Amoa", "murmur:moa"}) {
    EXPECT_EQ(response_to(get("/v1/models/" + std::string(name))).status, 200U) << name;
  }
  EXPECT_EQ(response_to(get("/v1/models/gpt-4")).status, 404U);
  EXPECT_EQ(response_to(get("/models")).body, response_to(get("/v1/models")).body);
}

TEST_F(RelayTest, MetricsAreTextForPrometheus) {
  serve();
  const Seen seen = response_to(get("/metrics"));
  EXPECT_EQ(seen.headers.at("content-type"), "text/plain; version=0.0.4; charset=utf-8");
  EXPECT_EQ(seen.body, "# nothing\n");
}

}  // namespace
}  // namespace murmur::http::testing
