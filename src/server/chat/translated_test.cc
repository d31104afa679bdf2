#include <array>
#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include "api/streams/sse.h"
#include "server/http/test_support.h"

// Runs that are requested and answered through APIs other than chat completions.
namespace murmur::http::testing {
namespace {

namespace json = boost::json;

struct Api {
  std::string path;
  std::string question;  ///< members of a body
  std::string last_event;
};
const Api kMessagesApi{"/v1/messages",
                       R"("max_tokens":9,"messages":[{"role":"user","content":"Hi"}])",
                       "message_stop"};
const Api kResponsesApi{"/v1/responses", R"("input":"Hi")", "response.completed"};

class TranslatedTest : public ServerTest {
 protected:
  Client ask(const Api& api, std::string_view model, const std::string& more = "") {
    Client client = connect();
    const std::string head = R"({"model":")" + std::string(model) + R"(",)";
    client.send(post_to(api.path, head + api.question + more + "}"));
    return client;
  }

  Client ask_run(const Api& api, const std::string& more = "") {
    const std::size_t before = service_.prompts;
    Client client = ask(api, "murmur", more);
    EXPECT_TRUE(eventually([&] { return service_.prompts == before + 1; }));
    return client;
  }
};

TEST_F(TranslatedTest, ARunIsRequestedAndAnsweredInEachApi) {
  serve();
  for (const Api& api : {kMessagesApi, kResponsesApi}) {
    Client client = ask_run(api, R"(,"temperature":0.5,"murmur":{"layers":2,"trace":true})");
    EXPECT_EQ(*service_.chat.prompt.conversation,
              (prompt::Conversation{{.role = prompt::Role::User, .content = "Hi"}}));
    EXPECT_EQ(service_.chat.sampling.temperature, 0.5);
    EXPECT_EQ(service_.asked_plan.layers, 2U);
    service_.sink->on_piece({.text = "Hel"});
    service_.sink->on_piece({.text = "lo"});
    moa::RunTrace trace;
    trace.path = moa::AnswerPath::Synthesis;
    service_.sink->on_end(prompt::GenerationEnd{.usage = {7, 2}}, &trace);
    const json::value answer = json_of(client.read_response());
    EXPECT_EQ(answer.at("model"), "murmur");
    EXPECT_EQ(answer.at("murmur").at("path"), "synthesis");
    EXPECT_EQ(answer.at("usage").at("output_tokens"), 2);
    const json::value& text = api.path == "/v1/messages"
                                  ? answer.at("content").at(0)
                                  : answer.at("output").at(0).at("content").at(0);
    EXPECT_EQ(text.at("text"), "Hello");
  }
}

TEST_F(TranslatedTest, AStreamHasNamedEventsAndNoDone) {
  serve();
  for (const Api& api : {kMessagesApi, kResponsesApi}) {
    Client client = ask_run(api, R"(,"stream":true)");
    EXPECT_TRUE(service_.asked_plan.streams);
    service_.sink->on_piece({.text = "Hello"});
    service_.sink->on_end(prompt::GenerationEnd{});
    const std::string body = client.read_response().body;
    const std::size_t last = body.rfind("event: ");
    EXPECT_TRUE(body.substr(last).starts_with("event: " + api.last_event + "\ndata: {")) << body;
    EXPECT_TRUE(body.ends_with("}\n\n"));
  }
}

TEST_F(TranslatedTest, AFailureHasTheFormOfItsApi) {
  serve();
  const Failure full{.kind = FailureKind::QueueFull, .message = "no place"};
  Client early = ask_run(kMessagesApi, R"(,"stream":true)");
  service_.sink->on_end(full);
  const Seen refused = early.read_response();
  EXPECT_EQ(refused.status, 429U);
  EXPECT_EQ(json_of(refused).at("error").at("type"), "rate_limit_error");

  for (const Api& api : {kMessagesApi, kResponsesApi}) {
    Client client = ask_run(api, R"(,"stream":true)");
    service_.sink->on_piece({.text = "Hel"});
    service_.sink->on_end(full);
    const std::string body = client.read_response().body;
    const std::size_t last = body.rfind("event: error\ndata: ");
    ASSERT_NE(last, body.npos) << body;
    const json::value error = json::parse(body.substr(last + 19));
    EXPECT_EQ(error.at("type"), "error");
    EXPECT_EQ(error.at("error").at("message"), "no place");
  }
  EXPECT_EQ(service_.prompts, 3U);
}

TEST_F(TranslatedTest, UnsupportedFieldsAreRefusedByTheirNameInThatApi) {
  serve();
  Client client = connect();
  client.send(post_to("/v1/responses",
                      R"({"model":"murmur","input":"x","previous_response_id":"resp_1"})"));
  const Seen refused = client.read_response();
  EXPECT_EQ(refused.status, 400U);
  EXPECT_EQ(json_of(refused).at("error").at("param"), "previous_response_id");
}

// llama-server itself would answer these with text.
TEST_F(TranslatedTest, ADemandedToolCallReachesTheLocalModelAsAChatCompletion) {
  serve();
  const std::string tool = R"("name":"add","type":)";
  for (const Api& api : {kMessagesApi, kResponsesApi}) {
    const bool is_anthropic = api.path == "/v1/messages";
    const std::string type = is_anthropic ? R"("custom")" : R"("function")";
    const std::string demand = is_anthropic ? R"({"type":"any"})" : R"("required")";
    const std::size_t before = service_.plains;
    Client client =
        ask(api, "tiny", ",\"tools\":[{" + tool + type + "}],\"tool_choice\":" + demand);
    ASSERT_TRUE(eventually([&] { return service_.plains == before + 1; }));
    EXPECT_EQ(service_.plain.request->path, "/v1/chat/completions");
    EXPECT_EQ(json::parse(service_.plain.request->body).at("tool_choice"), "required");
    prompt::Delta call;
    call.event = std::make_shared<const std::string>(
        R"({"choices":[{"delta":{"tool_calls":[{"index":0,"id":"c","function":)"
        R"({"name":"add","arguments":"{\"a\":4}"}}]}}]})");
    service_.sink->on_piece(call);
    service_.sink->on_end(prompt::GenerationEnd{});
    const json::value answer = json_of(client.read_response());
    const json::value& block = answer.at(is_anthropic ? "content" : "output").at(0);
    EXPECT_EQ(block.at("name"), "add");
    EXPECT_EQ(block.at("type"), is_anthropic ? "tool_use" : "function_call");
    EXPECT_EQ(answer.at("model"), "tiny");

    Client nothing = ask(api, "tiny", ",\"tools\":[],\"tool_choice\":" + demand);
    EXPECT_EQ(nothing.read_response().status, 400U);
  }
}

TEST_F(TranslatedTest, ADemandedCallOfAnUnknownModelIs404) {
  serve();
  Client client =
      ask(kMessagesApi, "claude", R"(,"tools":[{"name":"add"}],"tool_choice":{"type":"any"})");
  EXPECT_EQ(client.read_response().status, 404U);
  EXPECT_EQ(service_.plains, 0U);
}

TEST_F(TranslatedTest, AMessageInJsonReachesTheLocalModelAsAChatCompletion) {
  serve();
  Client client = ask(kMessagesApi, "tiny",
                      R"(,"output_config":{"format":{"type":"json_schema","schema":{}}})");
  ASSERT_TRUE(eventually([&] { return service_.plains == 1; }));
  EXPECT_EQ(service_.plain.request->path, "/v1/chat/completions");
  EXPECT_EQ(json::parse(service_.plain.request->body).at("response_format").at("type"),
            "json_schema");
  Client other = ask(kMessagesApi, "tiny", R"(,"output_config":{"effort":"high"})");
  ASSERT_TRUE(eventually([&] { return service_.plains == 2; }));
  EXPECT_EQ(service_.plain.request->path, "/v1/messages") << "llama-server answers it as well";
}

// llama-server itself would ignore these.
TEST_F(TranslatedTest, LimitsOnCallsAndThoughtsReachTheLocalModelAsAChatCompletion) {
  serve();
  for (const auto& [given, sent] :
       {std::pair{R"("tool_choice":{"type":"none"})", R"("tool_choice":"none")"},
        std::pair{R"("tool_choice":{"type":"auto","disable_parallel_tool_use":true})",
                  R"("parallel_tool_calls":false)"},
        std::pair{R"("output_config":{"effort":"low"})", R"("reasoning_effort":"low")"}}) {
    const std::size_t before = service_.plains;
    Client client = ask(kMessagesApi, "tiny", std::string(",") + given);
    ASSERT_TRUE(eventually([&] { return service_.plains == before + 1; }));
    EXPECT_NE(service_.plain.request->body.find(sent), std::string::npos) << given;
  }
}

TEST_F(TranslatedTest, TheClientLearnsOfAttachmentsThatWordsReplaced) {
  serve();
  const std::string later =
      R"json(]},{"role":"user","content":"(a picture that cannot be shown here)"}]})json";
  const std::string pdf = R"({"type":"document","source":{"type":"base64"}})";
  for (const auto& [path, model, part] :
       {std::array<std::string, 3>{"/v1/chat/completions", "murmur", R"({"type":"image_url"})"},
        {"/v1/messages", "murmur", pdf},
        {"/v1/messages", "tiny", pdf}}) {
    const std::size_t before = service_.prompts + service_.plains;
    std::string body = R"({"model":")" + model + R"(","messages":[{"role":"user","content":[)";
    Client client = connect();
    client.send(post_to(path, body.append(part).append(later)));
    ASSERT_TRUE(eventually([&] { return service_.prompts + service_.plains == before + 1; }));
    service_.sink->on_end(prompt::GenerationEnd{});
    EXPECT_EQ(client.read_response().headers.at("murmur-truncated"), "attachments=1") << path;
  }
}

TEST_F(TranslatedTest, APlanAnswersAMessageOfNoTokensAtOnce) {
  serve();
  Client client = connect();
  client.send(post_to("/v1/messages", R"({"model":"murmur","max_tokens":0,
                                          "messages":[{"role":"user","content":"Hi"}]})"));
  const json::value answer = json_of(client.read_response());
  EXPECT_EQ(answer.at("content"), json::array());
  EXPECT_EQ(answer.at("stop_reason"), "max_tokens");
  EXPECT_EQ(service_.prompts, 0U);
}

TEST_F(TranslatedTest, EveryResponseOfTheLocalModelIsAChatCompletion) {
  serve();
  const std::string format = R"(,"text":{"format":{"type":"json_object"}})";
  Client client = ask(kResponsesApi, "tiny", format);
  ASSERT_TRUE(eventually([&] { return service_.plains == 1; }));
  EXPECT_EQ(service_.plain.request->path, "/v1/chat/completions");
  EXPECT_EQ(json::parse(service_.plain.request->body).at("response_format").at("type"),
            "json_object");
  service_.sink->on_piece({.text = "Hel"});
  service_.sink->on_end(prompt::GenerationEnd{.finish = prompt::FinishReason::Length});
  const json::value answer = json_of(client.read_response());
  EXPECT_EQ(answer.at("status"), "incomplete");
  EXPECT_EQ(answer.at("output").at(0).at("type"), "message");
}

}  // namespace
}  // namespace murmur::http::testing
