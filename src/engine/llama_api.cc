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

boost::asio::awaitable<Result<std::string>> get_body(net::HttpClient& client, const char* target) {
  return fetch_body(client, {.target = target});
}

boost::asio::awaitable<Result<std::string>> post_body(net::HttpClient& client, const char* target,
                                                      std::string body) {
  return fetch_body(client, {.method = "POST", .target = target, .body = std::move(body)});
}

/// Returns null for a text that is not JSON.
json::value json_of(std::string_view text) {
  boost::system::error_code ignored;
  return json::parse(json::string_view(text.data(), text.size()), ignored);
}

/// Returns an object's member; null if there is none.
const json::value& at(const json::value& from, const char* key) {
  static const json::value kNone;
  const json::value* const member = from.is_object() ? from.get_object().if_contains(key) : nullptr;
  return member != nullptr ? *member : kNone;
}

std::uint64_t number(const json::value& value) {
  boost::system::error_code error;
  const auto parsed = value.to_number<std::uint64_t>(error);
  return error ? 0 : parsed;
}

/// Returns a token's text, or its bytes if they are not a whole character.
std::string read_piece(const json::value& token) {
  const json::value& piece = at(token, "piece");
  if (piece.is_string()) { return {piece.get_string().begin(), piece.get_string().end()}; }
  std::string bytes;
  if (const json::array* const list = piece.if_array()) {
    for (const json::value& byte : *list) { bytes += static_cast<char>(number(byte)); }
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
  const json::array* const list = at(models, "data").if_array();
  if (list == nullptr || list->empty()) { return Error{"the engine lists no models"}; }
  EngineInfo info;
  if (const auto* const id = at(list->front(), "id").if_string()) { info.model = id->c_str(); }
  info.parameters = number(at(at(list->front(), "meta"), "n_params"));
  const auto context = number(at(at(props, "default_generation_settings"), "n_ctx"));
  info.context_tokens = static_cast<std::uint32_t>(std::min<std::uint64_t>(context, UINT32_MAX));
  if (const auto* const text = at(props, "chat_template").if_string()) {
    info.chat_template = text->c_str();
  }
  info.sees = at(at(props, "modalities"), "vision") == true;
  const auto ability = [&](const char* name) -> std::optional<bool> {
    const bool* const it = at(at(props, "chat_template_caps"), name).if_bool();
    return it != nullptr ? std::optional(*it) : std::nullopt;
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
  if (const json::value& percent = at(props, "gpu_percent"); !percent.is_null()) {
    info.gpu_share = static_cast<double>(number(percent)) / 100;
  }
  info.has_foreign_cache = at(props, "has_store") != true;
  info.props = props_json;
  if (info.model.empty() || info.context_tokens == 0) {
    return Error{"the engine does not report its model's name and context size"};
  }
  return info;
}

Result<std::vector<std::string>> parse_tokens(std::string_view text) {
  const json::value answer = json_of(text);
  const json::array* const tokens = at(answer, "tokens").if_array();
  if (tokens == nullptr) { return Error{"the engine returned no tokens"}; }
  std::vector<std::string> pieces;
  pieces.reserve(tokens->size());
  for (const json::value& token : *tokens) { pieces.push_back(read_piece(token)); }
  return pieces;
}

Result<std::uint32_t> parse_busy_slots(std::string_view text) {
  const json::value slots = json_of(text);
  if (!slots.is_array()) { return Error{"the engine lists no slots"}; }
  const auto is_busy = [](const json::value& slot) { return at(slot, "is_processing") == true; };
  return static_cast<std::uint32_t>(std::ranges::count_if(slots.get_array(), is_busy));
}

/// The results are sorted by their scores.
Result<std::vector<double>> parse_scores(std::string_view text, std::size_t count) {
  const json::value answer = json_of(text);
  const Error incomplete{"the engine did not score every text"};
  const json::array* const results = at(answer, "results").if_array();
  if (results == nullptr || results->size() != count) { return incomplete; }
  std::vector<double> scores(count);
  for (const json::value& result : *results) {
    const std::uint64_t index = number(at(result, "index"));
    const json::value& score = at(result, "relevance_score");
    if (index >= count || !score.is_number()) { return incomplete; }
    scores[index] = score.to_number<double>();
  }
  return scores;
}

Result<std::vector<double>> parse_vectors(std::string_view text, std::size_t count) {
  const json::value answer = json_of(text);
  const Error incomplete{"the engine did not embed every text"};
  const json::array* const data = at(answer, "data").if_array();
  if (data == nullptr || data->size() != count) { return incomplete; }
  std::vector<double> numbers;
  for (const json::value& entry : *data) {
    const json::array* const vector = at(entry, "embedding").if_array();
    if (vector == nullptr) { return incomplete; }
    for (const json::value& it : *vector) {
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
  const auto models = co_await get_body(client, "/v1/models");
  if (!models) { co_return models.error(); }
  const auto props = co_await get_body(client, "/props");
  if (!props) { co_return props.error(); }
  co_return parse_info(*models, *props);
}

boost::asio::awaitable<Result<std::vector<std::string>>> tokenize(net::HttpClient& client,
                                                                  std::string text) {
  const json::value body = {{"content", text}, {"with_pieces", true}};
  const auto answer = co_await post_body(client, "/tokenize", json::serialize(body));
  if (!answer) { co_return answer.error(); }
  co_return parse_tokens(*answer);
}

boost::asio::awaitable<Result<std::uint32_t>> count_tokens(net::HttpClient& client,
                                                           std::string chat) {
  const auto answer =
      co_await post_body(client, "/v1/chat/completions/input_tokens", std::move(chat));
  if (!answer) { co_return answer.error(); }
  const auto tokens = number(at(json_of(*answer), "input_tokens"));
  if (tokens == 0) { co_return Error{"the engine did not count the tokens"}; }
  co_return static_cast<std::uint32_t>(std::min<std::uint64_t>(tokens, UINT32_MAX));
}

boost::asio::awaitable<Result<std::uint32_t>> count_rendered(net::HttpClient& client,
                                                             std::string chat) {
  const auto rendered = co_await post_body(client, "/apply-template", std::move(chat));
  if (!rendered) { co_return rendered.error(); }
  const json::value prompt = json_of(*rendered);
  const json::value& text = at(prompt, "prompt");
  if (!text.is_string()) { co_return Error{"the engine did not render the prompt"}; }
  const json::value body = {{"content", text}, {"add_special", true}};
  const auto answer = co_await post_body(client, "/tokenize", json::serialize(body));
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
  const auto answer = co_await get_body(client, "/slots");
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
