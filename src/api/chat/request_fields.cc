#include "api/chat/request_fields.h"

#include <algorithm>
#include <array>
#include <limits>

#include "api/calls/request.h"
#include "node/wire/headers.h"

namespace murmur::openai {
namespace {

constexpr std::size_t kMessagesMax = 10'000;
constexpr std::size_t kPartsMax = 1'000;
constexpr std::uint32_t kAnswerTokensMax = std::numeric_limits<std::int32_t>::max();
constexpr std::uint64_t kTopLogprobsMax = 20;
/// Limits all further fields for samplers and templates together, because every peer gets a copy.
constexpr std::size_t kPassedOnBytesMax = 64U << 10U;

/// Fields of llama.cpp's and vLLM's samplers that OpenAI does not have.
constexpr std::array<std::string_view, 30> kSamplerFields{"frequency_penalty",
                                                          "presence_penalty",
                                                          "repeat_penalty",
                                                          "repetition_penalty",
                                                          "repeat_last_n",
                                                          "top_k",
                                                          "min_p",
                                                          "typical_p",
                                                          "top_n_sigma",
                                                          "xtc_probability",
                                                          "xtc_threshold",
                                                          "dynatemp_range",
                                                          "dynatemp_exponent",
                                                          "mirostat",
                                                          "mirostat_tau",
                                                          "mirostat_eta",
                                                          "adaptive_target",
                                                          "adaptive_decay",
                                                          "dry_multiplier",
                                                          "dry_base",
                                                          "dry_allowed_length",
                                                          "dry_penalty_last_n",
                                                          "dry_sequence_breakers",
                                                          "samplers",
                                                          "min_keep",
                                                          "min_tokens",
                                                          "ignore_eos",
                                                          "logit_bias",
                                                          "t_max_predict_ms",
                                                          "length_penalty"};
/// Fields that control a model's reasoning, and others that its template reads.
constexpr std::array<std::string_view, 10> kTemplateFields{"reasoning",
                                                           "reasoning_effort",
                                                           "reasoning_budget_tokens",
                                                           "thinking_budget_tokens",
                                                           "reasoning_budget_message",
                                                           "enable_thinking",
                                                           "thinking",
                                                           "think",
                                                           "verbosity",
                                                           "chat_template_kwargs"};

constexpr std::string_view kNoMessages = "must be a list of at least one message";

/// The content that a message may have. The newest user message must be text only, because the
/// answer would ignore anything else. In other messages a few words replace what is not text.
enum class Content { TextOnly, Any };

/// Reads a message of a peer's request, whose texts are lines of one text.
void read_with_pictures(const Field& parts, prompt::Message& message) {
  for (const Field& part : parts.items((2 * prompt::kPicturesMax) + 1)) {
    const Field url = part["image_url"]["url"];
    if (!url.exists()) {
      message.content.append(message.content.empty() ? "" : "\n");
      message.content += part["text"].text().value_or("");
      continue;
    }
    if (message.pictures.size() == prompt::kPicturesMax) { url.complain("is a picture too many"); }
    message.picture_places.push_back(message.content.size());
    if (!message.pictures.emplace_back(url.text().value_or("")).starts_with("data:")) {
      url.complain("must be a data URL");
    }
  }
}

std::string part_text(const Field& part, Content allowed) {
  if (part["type"].text() == "refusal") { return std::string(part["refusal"].text().value_or("")); }
  const bool is_text = part["type"].text() == "text";
  if (!is_text && allowed == Content::Any) {
    return std::string(words_for_attachment(part["type"].text().value_or("")));
  }
  if (!is_text) { part["type"].complain(kOnlyText); }
  if (!part["text"].exists()) { part["text"].complain("must be text"); }
  return std::string(part["text"].text().value_or(""));
}

std::string join_parts(const Field& parts, Content allowed) {
  std::string text;
  for (const Field& part : parts.items(kPartsMax)) {
    // Each on its own line, as llama-server joins them for templates without parts.
    if (!text.empty()) { text += '\n'; }
    text += part_text(part, allowed);
  }
  return text;
}

std::string read_content(const Field& message, prompt::Role role, Content allowed) {
  const Field content = message["content"];
  if (content.is_list()) { return join_parts(content, allowed); }
  if (content.is_text()) { return std::string(*content.text()); }
  if (!content.exists() && message["refusal"].is_text()) {
    return std::string(*message["refusal"].text());
  }
  // Null is the result of a tool that returns nothing. An assistant that called a tool may omit it.
  const std::vector<std::string_view> keys = message.keys();
  const bool is_there = std::find(keys.begin(), keys.end(), "content") != keys.end();
  if (content.exists() || (!is_there && role != prompt::Role::Assistant)) {
    content.complain("must be text or a list of text parts");
  }
  return "";
}

/// Appends a member as JSON.
void add_member(std::string_view name, const Field& value, std::string& members) {
  if (!members.empty()) { members += ','; }
  members.append("\"").append(name).append("\":").append(value.json());
}

/// Appends the members of `body` whose names are in `names`.
template <class Names>
void add_fields(const Field& body, const Names& names, std::string& members) {
  for (const std::string_view name : names) {
    if (body[name].exists()) { add_member(name, body[name], members); }
  }
}
using Names = std::initializer_list<std::string_view>;

/// Returns the message's tool calls, and for a tool's message the id of its call. Within the open
/// turn, a model also needs the thoughts that led to its calls.
std::string read_message_fields(const Field& message, bool is_in_open_turn) {
  std::string members;
  if (is_in_open_turn) { add_fields(message, Names{"reasoning_content"}, members); }
  add_fields(message, Names{"tool_calls", "tool_call_id", "name"}, members);
  return members;
}

std::optional<prompt::Role> read_role(const Field& message) {
  const Field name = message["role"];
  const auto role = name.is_text() ? prompt::role_from(*name.text()) : std::nullopt;
  if (!role) { name.complain("must be one of system, developer, user, assistant, tool"); }
  return role;
}

/// Returns nothing if there is no limit, which llama.cpp's clients write as -1.
std::optional<std::uint32_t> read_limit(const Field& tokens) {
  if (tokens.if_number().value_or(0) < 0) { return std::nullopt; }
  return tokens.count(1, kAnswerTokensMax);
}

std::optional<std::uint32_t> read_max_tokens(const Field& body) {
  const auto older = read_limit(body["max_tokens"]);
  const auto newer = read_limit(body["max_completion_tokens"]);
  const auto llamas = read_limit(body["n_predict"]);
  return newer ? newer : (older ? older : llamas);
}

std::optional<double> read_top_p(const Field& field) {
  // 0 leaves only the likeliest token. So does this value, which vLLM accepts too.
  constexpr double kTopPMin = 1e-6;
  const std::optional<double> top_p = field.number(0, 1);
  return top_p == 0.0 ? kTopPMin : top_p;
}

std::vector<std::string> read_stop(const Field& stop) {
  std::vector<std::string> texts;
  const std::vector<Field> fields = stop.is_text() ? std::vector{stop} : stop.items(kStopsMax);
  for (const Field& field : fields) {
    const std::string_view text = field.text().value_or("");
    if (!text.empty()) { texts.emplace_back(text); }  // an empty one has no effect
  }
  return texts;
}

/// Token numbers differ between models. llama.cpp also accepts texts.
void refuse_token_numbers(const Field& bias) {
  constexpr std::string_view kWhy =
      "uses token numbers, which differ from model to model; give the tokens' texts instead: "
      R"([["text", -1]], or ask "local")";
  if (bias.is_object()) {
    for (const std::string_view key : bias.keys()) {
      if (key.find_first_not_of("0123456789") == std::string_view::npos) { bias.complain(kWhy); }
    }
  }
  for (const Field& entry : bias.entries()) {
    if (entry.first().if_number()) { bias.complain(kWhy); }
  }
}

moa::TraceLevel read_trace(const Field& trace) {
  if (!trace.exists()) { return moa::TraceLevel::Off; }
  if (!trace.is_text()) {
    return trace.boolean().value_or(false) ? moa::TraceLevel::Final : moa::TraceLevel::Off;
  }
  if (trace.text() != "stream") { trace.complain(R"(must be true, false or "stream")"); }
  return moa::TraceLevel::Stream;
}

prompt::ProposalsPtr read_proposals(const Field& proposals) {
  prompt::Proposals texts;
  for (const Field& proposal : proposals.items(kFanOutMax + 1)) {
    if (!proposal.is_text()) { proposal.complain("must be text"); }
    texts.emplace_back(proposal.text().value_or(""));
  }
  if (texts.empty()) { return nullptr; }
  return std::make_shared<const prompt::Proposals>(std::move(texts));
}

/// Reads the name of one of an enumeration's values; `rule` is the complaint about other texts.
template <class Value>
std::optional<Value> read_named(const Field& field,
                                std::optional<Value> (*value_from)(std::string_view),
                                std::string_view rule) {
  const auto name = field.text();
  if (!name) { return std::nullopt; }
  const auto known = value_from(*name);
  if (!known) { field.complain(rule); }
  return known;
}

/// Returns whether the field has the second of its two values.
bool is_other_value(const Field& field, std::string_view usual, std::string_view other) {
  const std::string_view value = field.text().value_or(usual);
  if (value != usual && value != other) {
    field.complain("must be " + std::string(usual) + " or " + std::string(other));
  }
  return value == other;
}

void refuse_unknown_options(const Field& murmur) {
  constexpr std::string_view kKnown =
      "layers, fan_out, choice, samples, aggregator, deadline_ms, wait_for_all, read_ahead, trace, "
      "sources, long_input, supervisor, kind, proposals,";
  for (const std::string_view key : murmur.keys()) {
    const std::string item = std::string(key) + ",";
    const std::size_t at = kKnown.find(item);
    if (at != 0 && (at == kKnown.npos || kKnown[at - 1] != ' ')) {
      murmur[key].complain("is not supported; use one of " +
                           std::string(kKnown.substr(0, kKnown.size() - 1)));
    }
  }
}

/// Refuses the fields for which OpenAI's servers do more than run a model that writes text.
void refuse_services(const Field& body) {
  for (const std::string_view name : {"audio", "web_search_options", "moderation"}) {
    if (body[name].exists()) {
      body[name].complain("is not supported: the models of a node only write text; leave it out");
    }
  }
  for (const Field& kind : body["modalities"].items(kPartsMax)) {
    if (kind.text() != "text") { kind.complain("must be text"); }
  }
}

}  // namespace

std::string_view words_for_attachment(std::string_view type) {
  return type.find("image") == type.npos ? "(an attachment that cannot be shown here)"
                                         : "(a picture that cannot be shown here)";
}

std::size_t count_attachment_words(std::string_view text) {
  std::size_t count = 0;
  for (const std::string_view words : {words_for_attachment("image"), words_for_attachment("")}) {
    for (auto at = text.find(words); at != text.npos; at = text.find(words, at + 1)) { ++count; }
  }
  return count;
}

void check_conversation(const Field& messages) {
  const std::vector<Field> items = messages.items(kMessagesMax);
  for (const Field& message : items) {
    // The role of a function's result in OpenAI's older form; the model's template decides on it.
    const bool is_result = message["role"].if_text() == "function";
    const auto role = is_result ? prompt::Role::Tool : read_role(message);
    (void)read_content(message, role.value_or(prompt::Role::User), Content::Any);
  }
  if (items.empty()) { messages.complain(kNoMessages); }
}

prompt::ConversationPtr read_conversation(const Field& messages, bool takes_pictures) {
  prompt::Conversation conversation;
  const std::vector<Field> items = messages.items(kMessagesMax);
  std::size_t newest = items.size();  // index of the newest user message
  for (const Field& message : items) {
    const auto role = read_role(message);
    if (role == prompt::Role::User) { newest = conversation.size(); }
    conversation.push_back({.role = role.value_or(prompt::Role::User), .content = {}});
  }
  for (std::size_t i = 0; i < items.size(); ++i) {
    const Content allowed = i == newest ? Content::TextOnly : Content::Any;
    const Field content = items[i]["content"];
    const auto is_picture = [](const Field& it) { return it.child("image_url").exists(); };
    if (takes_pictures && std::ranges::any_of(content.entries(), is_picture)) {
      read_with_pictures(content, conversation[i]);
    } else {
      conversation[i].content = read_content(items[i], conversation[i].role, allowed);
    }
    conversation[i].fields = read_message_fields(items[i], i > newest);
  }
  if (conversation.empty()) { messages.complain(kNoMessages); }
  return std::make_shared<const prompt::Conversation>(std::move(conversation));
}

prompt::Sampling read_sampling(const Field& body) {
  prompt::Sampling sampling{.max_tokens = read_max_tokens(body),
                            .temperature = body["temperature"].number(0, 2),
                            .top_p = read_top_p(body["top_p"]),
                            .seed = body["seed"].seed(),
                            .stop = read_stop(body["stop"])};
  sampling.truncates = body["truncation"].text() == "auto";
  sampling.is_default_temperature = body[kDefaultTemperatureField].boolean().value_or(false);
  refuse_token_numbers(body["logit_bias"]);
  add_fields(body, kSamplerFields, sampling.sampler_fields);
  add_fields(body, kTemplateFields, sampling.template_fields);
  if (sampling.sampler_fields.size() + sampling.template_fields.size() > kPassedOnBytesMax) {
    body.complain("must have at most " + std::to_string(kPassedOnBytesMax) +
                  " bytes in the fields for samplers and templates, such as logit_bias and "
                  "chat_template_kwargs");
  }
  return sampling;
}

RunOptions read_run_options(const Field& murmur) {
  refuse_unknown_options(murmur);
  RunOptions options;
  options.layers = murmur["layers"].count(0, wire::kLayersMax);
  options.fan_out = murmur["fan_out"].count(0, kFanOutMax);
  options.choice =
      read_named(murmur["choice"], moa::peer_choice_from, "must be uniform, capacity or distinct");
  options.samples = murmur["samples"].count(1, moa::kSamplesMax);
  options.aggregator =
      read_named(murmur["aggregator"], moa::aggregator_from, "must be own or strongest");
  options.kind =
      read_named(murmur["kind"], moa::wanted_from, "must be number, fact, choice or open");
  options.read_ahead = murmur["read_ahead"].boolean();
  if (const auto deadline = murmur["deadline_ms"].whole_number(1, wire::kTimeLeftMax / 1ms)) {
    options.deadline = std::chrono::milliseconds(*deadline);
  }
  options.wait_for_all = murmur["wait_for_all"].boolean().value_or(false);
  options.trace = read_trace(murmur["trace"]);
  options.appends_sources = !is_other_value(murmur["sources"], "text", "apart");
  (void)is_other_value(murmur["long_input"], "read", "refuse");  // for reads_long_input()
  options.supervisor = murmur["supervisor"].text().value_or("");
  options.proposals = read_proposals(murmur["proposals"]);
  return options;
}

prompt::AnswerFormPtr read_form(const Field& body) {
  if (body["functions"].exists()) {
    body["functions"].complain("is OpenAI's older form, which is not supported; send tools");
  }
  refuse_services(body);
  prompt::AnswerForm form;
  form.choices = body["n"].count(1, prompt::kChoicesMax).value_or(1);
  if (body["tools"].first().exists()) {  // also if none may be called, for the cache
    add_fields(body, Names{"tools", "tool_choice", "parallel_tool_calls"}, form.fields);
    form.offers_tools = calls::offers_tools(body);
  }
  const Field format = body["response_format"];
  if (format.exists() && format["type"].text() != "text") {
    add_fields(body, Names{"response_format"}, form.fields);
  }
  add_fields(body, Names{"grammar", "json_schema"}, form.fields);
  if (body["logprobs"].boolean().value_or(false)) {
    (void)body["top_logprobs"].whole_number(0, kTopLogprobsMax);
    add_fields(body, Names{"logprobs", "top_logprobs"}, form.fields);
  }
  if (form.fields.empty() && form.choices == 1) { return nullptr; }
  return std::make_shared<const prompt::AnswerForm>(std::move(form));
}

}  // namespace murmur::openai
