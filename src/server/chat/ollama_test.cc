#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include "server/http/test_support.h"

// Ollama's API, as its clients see it.
namespace murmur::http::testing {
namespace {

namespace json = boost::json;

class OllamaTest : public ServerTest {
 protected:
  Seen answer_to(const std::string& request) {
    Client client = connect();
    client.send(request);
    return client.read_response();
  }
  static std::string chat_with(std::string_view model, std::string_view more = "") {
    return post_to("/api/chat", R"({"model":")" + std::string(model) +
                                    R"(","messages":[{"role":"user","content":"Hi"}])" +
                                    std::string(more) + "}");
  }
};

TEST_F(OllamaTest, APlanAnswersInLinesOfJson) {
  serve();
  Client client = connect();
  client.send(chat_with("murmur:latest"));
  ASSERT_TRUE(eventually([&] { return service_.prompts == 1; }));
  EXPECT_TRUE(service_.asked_plan.streams);
  service_.sink->on_piece({.text = "Hel"});
  service_.sink->on_piece({.text = "lo"});
  service_.sink->on_end(prompt::GenerationEnd{.usage = {7, 2}});
  const Seen seen = client.read_response();
  EXPECT_EQ(seen.headers.at("content-type"), "application/x-ndjson");
  std::string text;
  std::string_view rest = seen.body;
  json::value last;
  while (!rest.empty()) {
    const std::size_t end = rest.find('\n');
    ASSERT_NE(end, rest.npos) << seen.body;
    last = json::parse(std::string(rest.substr(0, end)));
    text += last.at("message").at("content").as_string();
    rest.remove_prefix(end + 1);
  }
  EXPECT_EQ(text, "Hello");
  EXPECT_EQ(last.at("done"), true);
  EXPECT_EQ(last.at("eval_count"), 2);
}

TEST_F(OllamaTest, TheLocalModelGetsAChatCompletion) {
  serve();
  Client client = connect();
  client.send(chat_with("tiny:latest", R"(,"stream":false,"options":{"top_k":3})"));
  ASSERT_TRUE(eventually([&] { return service_.plains == 1; }));
  EXPECT_EQ(service_.plain.request->path, "/v1/chat/completions");
  EXPECT_EQ(json::parse(service_.plain.request->body).at("top_k"), 3);
  service_.sink->on_piece({.text = "Hello"});
  service_.sink->on_end(prompt::GenerationEnd{.finish = prompt::FinishReason::Length});
  const json::value answer = json_of(client.read_response());
  EXPECT_EQ(answer.at("message").at("content"), "Hello");
  EXPECT_EQ(answer.at("done_reason"), "length");
}

TEST_F(OllamaTest, ARawPromptIsATextCompletion) {
  serve();
  Client client = connect();
  client.send(post_to("/api/generate", R"({"model":"local","prompt":"4 +","raw":true})"));
  ASSERT_TRUE(eventually([&] { return service_.plains == 1; }));
  EXPECT_EQ(service_.plain.request->path, "/v1/completions");
  EXPECT_EQ(service_.plain.request->api_format, openai::ApiFormat::Text);
  EXPECT_EQ(json::parse(service_.plain.request->body).at("prompt"), "4 +");
}

TEST_F(OllamaTest, EmbeddingsComeFromTheLocalModel) {
  serve();
  Client client = connect();
  client.send(post_to("/api/embed", R"({"model":"tiny","input":["a","b"]})"));
  ASSERT_TRUE(eventually([&] { return service_.plains == 1; }));
  EXPECT_EQ(service_.plain.request->path, "/v1/embeddings");
  prompt::Delta whole;
  whole.event = std::make_shared<const std::string>(R"({"data":[{"embedding":[1,2]}]})");
  service_.sink->on_piece(whole);
  service_.sink->on_end(prompt::GenerationEnd{});
  EXPECT_EQ(json_of(client.read_response()).at("embeddings"), json::parse("[[1,2]]"));
}

TEST_F(OllamaTest, SpacesShowThatAStreamIsAlive) {
  limits_.sign_of_life = 10ms;
  serve();
  Client client = connect();
  client.send(chat_with("murmur"));
  EXPECT_NE(client.read_until("\r\n1\r\n \r\n"), "");
}

TEST_F(OllamaTest, AnErrorIsAText) {
  serve();
  const Seen unknown = answer_to(chat_with("llama3.2"));
  EXPECT_EQ(unknown.status, 404U);
  EXPECT_TRUE(json_of(unknown).at("error").is_string());
  EXPECT_EQ(answer_to(get("/api/nothing")).status, 404U);
  Client client = connect();
  client.send(chat_with("murmur"));
  ASSERT_TRUE(eventually([&] { return service_.prompts == 1; }));
  service_.sink->on_piece({.text = "Hel"});
  service_.sink->on_end(Failure{FailureKind::EngineFailed, "it died"});
  const std::string body = client.read_response().body;
  const std::size_t last = body.rfind('\n', body.size() - 2);
  EXPECT_EQ(json::parse(body.substr(last + 1)).at("error"), "it died");
}

TEST_F(OllamaTest, ARequestWithoutAQuestionIsAnsweredAtOnce) {
  serve();
  const Seen loaded = answer_to(post_to("/api/generate", R"({"model":"murmur"})"));
  EXPECT_EQ(json_of(loaded).at("done_reason"), "load");
  EXPECT_EQ(service_.prompts + service_.plains, 0U);
}

TEST_F(OllamaTest, NoTextsHaveNoEmbeddings) {
  serve();
  const Seen seen = answer_to(post_to("/api/embed", R"({"model":"tiny","input":[]})"));
  EXPECT_EQ(json_of(seen), json::parse(R"({"model":"tiny","embeddings":[]})"));
}

TEST_F(OllamaTest, OllamasOwnClientFindsAModelThatItCanChatWith) {
  serve();
  const Seen shown = answer_to(post_to("/api/show", R"({"model":"","name":"local"})"));
  EXPECT_EQ(json_of(shown).at("capabilities"), json::parse(R"(["completion","tools"])"));
}

TEST_F(OllamaTest, CapitalsInAModelsNameDoNotCount) {
  serve();
  EXPECT_EQ(answer_to(post_to("/api/show", R"({"model":"Murmur:MoA"})")).status, 200U);
  EXPECT_EQ(json_of(answer_to(get("/v1/models/TINY"))).at("id"), "tiny");
  Client client = connect();
  client.send(chat_with("Tiny:LATEST"));
  EXPECT_TRUE(eventually([&] { return service_.plains == 1; }));
}

TEST_F(OllamaTest, TheModelsAreThePlansAndTheLocalOne) {
  service_.current.parameters = 1'540'000'000;
  service_.current.context_tokens = 4096;
  serve();
  std::vector<std::string> names;
  const json::value tags = json_of(answer_to(get("/api/tags")));
  for (const json::value& model : tags.at("models").as_array()) {
    names.emplace_back(model.at("model").as_string());
    EXPECT_EQ(model.at("digest").as_string().size(), 64U);
  }
  EXPECT_EQ(names.front(), "murmur:latest");
  EXPECT_EQ(names.back(), "tiny:latest");
  const json::value running = json_of(answer_to(get("/api/ps")));
  EXPECT_EQ(running.at("models").as_array().size(), 1U);
  EXPECT_EQ(running.at("models").at(0).at("name"), "tiny:latest");

  const json::value shown = json_of(answer_to(post_to("/api/show", R"({"model":"tiny"})")));
  EXPECT_EQ(shown.at("details").at("parameter_size"), "1.5B");
  EXPECT_EQ(shown.at("model_info").at("murmur.context_length"), 4096);
  EXPECT_EQ(shown.at("capabilities").at(1), "tools");
  EXPECT_EQ(shown.at("parameters"), "num_ctx 4096");
  EXPECT_EQ(shown.at("template"), "") << "it cannot fill gaps";
  EXPECT_EQ(answer_to(post_to("/api/show", R"({"name":"murmur:moa"})")).status, 200U);
  EXPECT_EQ(answer_to(post_to("/api/show", R"({"model":"llama3.2"})")).status, 404U);
  EXPECT_EQ(json_of(answer_to(post_to("/api/pull", R"({"model":"tiny"})"))).at("status"),
            "success");
  EXPECT_EQ(answer_to(post_to("/api/pull", R"({"model":"llama3.2"})")).status, 404U);
  EXPECT_TRUE(json_of(answer_to(get("/api/version"))).at("version").is_string());
}

}  // namespace
}  // namespace murmur::http::testing
