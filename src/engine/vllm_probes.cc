#include "engine/vllm_probes.h"

#include <string>
#include <string_view>
#include <utility>

#include "api/json/json_reader.h"
#include "api/json/json_writer.h"

namespace murmur::engine {
namespace {

namespace asio = boost::asio;

constexpr std::string_view kGreeting = R"("messages":[{"role":"user","content":"Hi"}],)";
/// A black square of 64 by 64 points.
constexpr std::string_view kPicture =
    R"("messages":[{"role":"user","content":[{"type":"image_url","image_url":{"url":)"
    R"("data:image/png;base64,iVBORw0KGgoAAAANSUhEUgAAAEAAAABAAQAAAACCEkxzAAAAD0lEQVR42mNg)"
    R"(GAWjgHwAAAJAAAHgTR1EAAAAAElFTkSuQmCC"}}]}])";
constexpr std::string_view kTool =
    R"("max_tokens":1,"tools":[{"type":"function","function":{"name":"lamp"}}])";
constexpr std::string_view kBudget = R"("max_tokens":1,"thinking_token_budget":1)";

class Prober {
 public:
  Prober(net::HttpClient& client, const std::string& model)
      : client_(client),
        opening_(R"({"model":)" + openai::JsonWriter().value(model).take() + ",") {}

  /// Returns status 0 if there is no answer.
  asio::awaitable<net::HttpResponse> post(const char* path, std::string members) {
    net::HttpRequest request{.method = "POST", .target = path, .body = opening_ + members + "}"};
    auto response = co_await client_.fetch(std::move(request));
    co_return response ? *std::move(response) : net::HttpResponse();
  }

  asio::awaitable<bool> refuses(std::string_view members) {
    std::string all = std::string(kGreeting).append(members);
    const auto response = co_await post("/v1/chat/completions", std::move(all));
    co_return response.status == 400;
  }

  /// Returns the tokens of a greeting's prompt, joined, if the template gets these arguments.
  asio::awaitable<std::string> prompt_with(std::string_view arguments) {
    std::string members(kGreeting);
    members.append(R"("return_token_strs":true,"chat_template_kwargs":)").append(arguments);
    const auto response = co_await post("/tokenize", std::move(members));
    openai::JsonReader reader(response.body, {});
    std::string text;
    for (const openai::Field& token : reader.root().child("token_strs").entries()) {
      text += token.if_text().value_or("");
    }
    co_return text;
  }

 private:
  net::HttpClient& client_;
  std::string opening_;
};

/// Returns whether the prompt ends inside thoughts. A system text may only mention the tags.
bool opens_thoughts(std::string_view prompt) {
  const std::string_view answer = prompt.substr(prompt.rfind("Hi") + 1);
  return answer.contains("<think>") && !answer.contains("</think>");
}

}  // namespace

asio::awaitable<void> probe_vllm(net::HttpClient& client, RemoteServer& server) {
  ServerTraits& traits = server.traits;
  Prober prober(client, traits.fields.model);
  const auto picture = co_await prober.post("/tokenize", std::string(kPicture));
  server.info.sees = picture.status == 200;

  server.info.lacks_tools = co_await prober.refuses(kTool);
  traits.forces_calls = !server.info.lacks_tools;
  if (server.info.lacks_tools) {
    server.lacks.emplace_back(
        "vLLM takes no tools: start it with --enable-auto-tool-choice and --tool-call-parser");
  }

  const std::string usual = co_await prober.prompt_with("{}");
  const std::string on = co_await prober.prompt_with(R"({"enable_thinking":true})");
  const std::string off = co_await prober.prompt_with(R"({"enable_thinking":false})");
  traits.thinking.switches = !on.empty() && !off.empty() && on != off;
  traits.thinking.is_off_at_first = traits.thinking.switches && usual == off;
  traits.dialect.opens_thoughts = opens_thoughts(on);
  const bool thinks = traits.thinking.switches || traits.dialect.opens_thoughts;
  const bool lacks_parser = co_await prober.refuses(kBudget);
  traits.thinking.bounds = thinks && !lacks_parser;
  if (lacks_parser) { traits.dialect.loose_thoughts = traits.thinking; }
  if (thinks && lacks_parser) {
    server.lacks.emplace_back("vLLM cannot limit thoughts: start it with --reasoning-parser");
  }
}

}  // namespace murmur::engine
