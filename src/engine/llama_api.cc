#include "engine/llama_api.h"

#include <algorithm>
#include <boost/json.hpp>
#include <utility>

#include "api/chat/chat_request.h"
#include "base/text.h"
#include "engine/reranker.h"

namespace murmur::engine {
namespace json = boost::json;
namespace {

/// Does an exchange that must return status 200.
boost::asio::awaitable<Result<std::string>> fetch_body(net::HttpClient& client,
                                                       net::HttpRequest request) {
  const std::string target = request.target;
  auto response = co_await client.fetch(std::move(request));
  if (!response) { co_return response.error(); }
  if (response->status != 200) {
    co_return Error{"the engine answered " + target + " with status " +
                    std::to_string(response->status) + ": " + response->body.substr(0, 300)};
  }
  co_return Result<std::string>(boost::system::in_place_value, std::move(response->body));
}

/// Returns null for a text that is not JSON.
json::value json_of(std::string_view text) {
  boost::system::error_code ignored;
  return json::parse(json::string_view(text.data(), text.size()), ignored);
}

net::HttpRequest post(std::string target, const json::value& body) {
  return {.method = "POST", .target = std::move(target), .body = json::serialize(body)};
}

const json::value* at(const json::value* value, const char* key) {
  const json::object* const object = value == nullptr ? nullptr : value->if_object();
  return object == nullptr ? nullptr : object->if_contains(key);
}

std::uint64_t number(const json::value* value) {
  boost::system::error_code error;
  const auto parsed = value == nullptr ? 0 : value->to_number<std::uint64_t>(error);
  return error ? 0 : parsed;
}

/// Returns a token's text, or its bytes if they are not a whole character.
std::string read_piece(const json::value& token) {
  const json::value* const piece = at(&token, "piece");
  if (piece == nullptr) { return {}; }
  if (piece->is_string()) { return {piece->get_string().begin(), piece->get_string().end()}; }
  std::string bytes;
  if (const json::array* const list = piece->if_array()) {
    for (const json::value& byte : *list) { bytes += static_cast<char>(number(&byte)); }
  }
  return bytes;
}

std::string rankable(std::string_view text) {
  constexpr std::size_t kBytesMax = 32 * std::size_t{kPairTokensMax};
  return std::string(utf8_prefix(to_valid_utf8(text.substr(0, kBytesMax + 4)), kBytesMax));
}

/// Shortens a text to embed, so that it surely fits the model. A character is a token at most.
std::string within_context(std::string_view text) {
  std::size_t end = 0;
  for (std::size_t count = 0; count < kPairTokensMax - 32; ++count) {
    end += first_code_point(text.substr(end)).size;
  }
  return std::string(text.substr(0, end));
}

}  // namespace

Result<EngineInfo> parse_info(std::string_view models_json, std::string_view props_json) {
  const json::value models = json_of(models_json);
  const json::value props = json_of(props_json);
  const json::value* const data = at(&models, "data");
  const json::array* const list = data == nullptr ? nullptr : data->if_array();
  if (list == nullptr || list->empty()) { return Error{"the engine lists no models"}; }
  EngineInfo info;
  if (const json::value* const id = at(&list->front(), "id"); id != nullptr && id->is_string()) {
    info.model = id->get_string().c_str();
  }
  info.parameters = number(at(at(&list->front(), "meta"), "n_params"));
  const auto context = number(at(at(&props, "default_generation_settings"), "n_ctx"));
  info.context_tokens = static_cast<std::uint32_t>(std::min<std::uint64_t>(context, UINT32_MAX));
  if (const json::value* const text = at(&props, "chat_template");
      text != nullptr && text->is_string()) {
    info.chat_template = text->get_string().c_str();
  }
  const json::value* const sees = at(at(&props, "modalities"), "vision");
  info.sees = sees != nullptr && *sees == true;
  const auto ability = [&](const char* name) -> std::optional<bool> {
    const json::value* const it = at(at(&props, "chat_template_caps"), name);
    return it != nullptr && it->is_bool() ? std::optional(it->get_bool()) : std::nullopt;
  };
  // A stock server has only the second of these, and none about thoughts.
  info.lacks_tools = !ability("takes_tools").value_or(ability("supports_tools").value_or(true));
  if (const std::optional<bool> thinks = ability("thinks")) {
    const bool switches = ability("switches_thinking") == true;
    info.thinking = {.switches = switches,
                     .bounds = *thinks,
                     .is_off_at_first = ability("thinks_unasked") == false,
                     .is_always_on = *thinks && !switches};
  }
  if (const json::value* const percent = at(&props, "gpu_percent")) {
    info.gpu_share = static_cast<double>(number(percent)) / 100;
  }
  info.props = props_json;
  if (info.model.empty() || info.context_tokens == 0) {
    return Error{"the engine does not report its model's name and context size"};
  }
  return info;
}

Result<std::vector<std::string>> parse_tokens(std::string_view text) {
  const json::value answer = json_of(text);
  const json::value* const tokens = at(&answer, "tokens");
  if (tokens == nullptr || !tokens->is_array()) { return Error{"the engine returned no tokens"}; }
  std::vector<std::string> pieces;
  pieces.reserve(tokens->get_array().size());
  for (const json::value& token : tokens->get_array()) { pieces.push_back(read_piece(token)); }
  return pieces;
}

Result<std::uint32_t> parse_busy_slots(std::string_view text) {
  const json::value slots = json_of(text);
  if (!slots.is_array()) { return Error{"the engine lists no slots"}; }
  const auto& list = slots.get_array();
  return static_cast<std::uint32_t>(std::count_if(list.begin(), list.end(), [](const auto& slot) {
    const json::value* const busy = at(&slot, "is_processing");
    return busy != nullptr && busy->is_bool() && busy->get_bool();
  }));
}

/// The results are sorted by their scores.
Result<std::vector<double>> parse_scores(std::string_view text, std::size_t count) {
  const json::value answer = json_of(text);
  const Error incomplete{"the engine did not score every text"};
  const json::value* const results = at(&answer, "results");
  if (results == nullptr || !results->is_array() || results->get_array().size() != count) {
    return incomplete;
  }
  std::vector<double> scores(count);
  for (const json::value& result : results->get_array()) {
    const std::uint64_t index = number(at(&result, "index"));
    const json::value* const score = at(&result, "relevance_score");
    if (index >= count || score == nullptr || !score->is_number()) { return incomplete; }
    scores[index] = score->to_number<double>();
  }
  return scores;
}

Result<std::vector<double>> parse_vectors(std::string_view text, std::size_t count) {
  const json::value answer = json_of(text);
  const Error incomplete{"the engine did not embed every text"};
  const json::value* const data = at(&answer, "data");
  if (data == nullptr || !data->is_array() || data->get_array().size() != count) {
    return incomplete;
  }
  std::vector<double> numbers;
  for (const json::value& entry : data->get_array()) {
    const json::value* const vector = at(&entry, "embedding");
    if (vector == nullptr || !vector->is_array()) { return incomplete; }
    for (const json::value& it : vector->get_array()) {
      numbers.push_back(it.is_number() ? it.to_number<double>() : 0);
    }
  }
  return numbers;
}

boost::asio::awaitable<bool> is_healthy(net::HttpClient& client) {
  net::HttpRequest request{.target = "/health"};
  const auto response = co_await client.fetch(std::move(request), 4096);
  co_return response.has_value() && response->status == 200;
}

boost::asio::awaitable<bool> passes_trial(net::HttpClient& client, bool chats) {
  // Rerankers take this route for embeddings, too.
  net::HttpRequest request{.method = "POST", .target = chats ? "/completion" : "/embedding"};
  request.body = chats ? R"({"prompt":"a","n_predict":1})" : R"({"content":"a"})";
  const auto response = co_await client.fetch(std::move(request));
  co_return response.has_value() && response->status != 500;
}

boost::asio::awaitable<Result<EngineInfo>> fetch_info(net::HttpClient& client) {
  net::HttpRequest models_request{.target = "/v1/models"};
  const auto models = co_await fetch_body(client, std::move(models_request));
  if (!models) { co_return models.error(); }
  net::HttpRequest props_request{.target = "/props"};
  const auto props = co_await fetch_body(client, std::move(props_request));
  if (!props) { co_return props.error(); }
  co_return parse_info(*models, *props);
}

boost::asio::awaitable<Result<std::vector<std::string>>> tokenize(net::HttpClient& client,
                                                                  std::string text) {
  const json::value body = {{"content", text}, {"with_pieces", true}};
  net::HttpRequest request = post("/tokenize", body);
  const auto answer = co_await fetch_body(client, std::move(request));
  if (!answer) { co_return answer.error(); }
  co_return parse_tokens(*answer);
}

boost::asio::awaitable<Result<std::uint32_t>> count_tokens(net::HttpClient& client,
                                                           std::string chat) {
  net::HttpRequest request{
      .method = "POST", .target = "/v1/chat/completions/input_tokens", .body = std::move(chat)};
  const auto answer = co_await fetch_body(client, std::move(request));
  if (!answer) { co_return answer.error(); }
  const json::value counted = json_of(*answer);
  const auto tokens = number(at(&counted, "input_tokens"));
  if (tokens == 0) { co_return Error{"the engine did not count the tokens"}; }
  co_return static_cast<std::uint32_t>(std::min<std::uint64_t>(tokens, UINT32_MAX));
}

boost::asio::awaitable<Result<std::uint32_t>> count_rendered(net::HttpClient& client,
                                                             std::string chat) {
  net::HttpRequest template_request{
      .method = "POST", .target = "/apply-template", .body = std::move(chat)};
  const auto rendered = co_await fetch_body(client, std::move(template_request));
  if (!rendered) { co_return rendered.error(); }
  const json::value prompt = json_of(*rendered);
  const json::value* const text = at(&prompt, "prompt");
  if (text == nullptr || !text->is_string()) {
    co_return Error{"the engine did not render the prompt"};
  }
  const json::value body = {{"content", *text}, {"add_special", true}};
  net::HttpRequest tokens_request = post("/tokenize", body);
  const auto answer = co_await fetch_body(client, std::move(tokens_request));
  if (!answer) { co_return answer.error(); }
  const auto tokens = parse_tokens(*answer);
  if (!tokens) { co_return tokens.error(); }
  co_return static_cast<std::uint32_t>(tokens->size());
}

openai::PlainRequest reranking_request(std::string_view query,
                                       const std::vector<std::string>& texts) {
  json::array documents;
  for (const std::string& text : texts) { documents.emplace_back(rankable(text)); }
  const json::value body = {{"query", rankable(query)},
                            {"documents", std::move(documents)},
                            {"cut_pairs_at", kPairTokensMax - 1}};  // see apps/engine/text_pairs.h
  return {json::serialize(body), openai::ApiFormat::Whole, "/v1/rerank"};
}

openai::PlainRequest embedding_request(const std::vector<std::string>& texts) {
  json::array input;
  for (const std::string& text : texts) { input.emplace_back(within_context(rankable(text))); }
  const json::value body = {{"input", std::move(input)}, {"encoding_format", "float"}};
  return {json::serialize(body), openai::ApiFormat::Whole, "/v1/embeddings"};
}

boost::asio::awaitable<Result<std::uint32_t>> count_busy_slots(net::HttpClient& client) {
  net::HttpRequest request{.target = "/slots"};
  const auto answer = co_await fetch_body(client, std::move(request));
  if (!answer) { co_return answer.error(); }
  co_return parse_busy_slots(*answer);
}

std::string every_kind_of_character() {
  std::string text = "plain text, a tab\tand lines\r\n";
  for (std::uint32_t code = 1; code < 0x80; ++code) { append_character(text, code); }
  for (std::uint32_t code = 0x80; code < 0x800; code += 31) { append_character(text, code); }
  for (std::uint32_t code = 0x800; code < 0xd800; code += 911) { append_character(text, code); }
  for (std::uint32_t code = 0xe000; code < 0x10000; code += 911) { append_character(text, code); }
  for (std::uint32_t code = 0x10000; code < 0x110000; code += 8191) {
    append_character(text, code);
  }
  return text;
}

}  // namespace murmur::engine
