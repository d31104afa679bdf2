#include "api/backends/server_dialect.h"

#include <algorithm>
#include <array>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "api/calls/request.h"
#include "api/chat/chat_translation.h"
#include "api/json/json_reader.h"
#include "api/json/json_writer.h"

namespace murmur::openai {
namespace {

// Each Rewrite gives one demand of a chat completion the form that some servers read. The dialects
// below say which server needs which.

/// Returns the changes to a body; none if it does not make this demand. Leaves a field of the wrong
/// type to the server.
using Rewrite = MemberEdit (*)(const Field& body);

constexpr std::string_view kThinkingSwitch = "enable_thinking";

/// Returns the first of these members that exists, or else the last.
Field first_given(const Field& body, std::initializer_list<std::string_view> names) {
  const auto* const found = std::find_if(
      names.begin(), names.end() - 1, [&](std::string_view name) { return body[name].exists(); });
  return body[*found];
}

/// The name `to` has priority if the body has both.
MemberEdit renamed(const Field& body, std::string_view from, std::string_view to) {
  MemberEdit edit;
  if (!body[from].exists()) { return edit; }
  if (!body[to].exists()) { edit.set(to, body[from].json()); }
  return edit.remove(from);
}

std::string format_with_schema(const std::string& schema) {
  return R"({"type":"json_schema","json_schema":{"name":"answer","schema":)" + schema + "}}";
}

std::optional<bool> truth_in(const Field& field) {
  const std::string json = field.json();
  return json == "true" || json == "false" ? std::optional(json == "true") : std::nullopt;
}

/// Returns whether a field other than the template's argument switches thinking on or off.
std::optional<bool> switched_beside_template(const Field& body) {
  const Field type = body["thinking"].child("type");
  if (type.is_text()) { return type.text() != "disabled"; }
  return truth_in(first_given(body, {kThinkingSwitch, "think", "thinking"}));
}

/// Returns the level of effort, if the body has one.
Field effort_in(const Field& body) {
  if (body["reasoning_effort"].exists()) { return body["reasoning_effort"]; }
  return body["think"].is_text() ? body["think"] : body["reasoning"].child("effort");
}

Field budget_in(const Field& body) {
  const Field given = first_given(body, {"reasoning_budget_tokens", "thinking_budget_tokens"});
  return given.exists() ? given : body["thinking"].child("budget_tokens");
}

/// Returns one of the four levels that Ollama and LM Studio have; empty for the model's default.
std::string_view level_of_thinking(const Field& body) {
  constexpr double kLowTokensMax = 2'048;
  constexpr double kMediumTokensMax = 8'192;
  const auto argument = truth_in(body["chat_template_kwargs"].child(kThinkingSwitch));
  const double budget = budget_in(body).if_number().value_or(-1);
  if (!argument.value_or(switched_beside_template(body).value_or(true)) || budget == 0) {
    return "none";
  }
  const Field given = effort_in(body);
  const Field effort =
      given.exists() ? given : body["chat_template_kwargs"].child("reasoning_effort");
  if (effort.if_text() == "minimal") { return "low"; }
  if (effort.if_text() == "xhigh" || effort.if_text() == "max") { return "high"; }
  if (effort.is_text()) { return *effort.text(); }
  if (budget < 0) { return ""; }
  if (budget <= kLowTokensMax) { return "low"; }
  return budget <= kMediumTokensMax ? "medium" : "high";
}

/// Removes everything about thinking except `reasoning_effort`.
MemberEdit without_thinking_switches(const Field& body) {
  MemberEdit edit;
  for (const std::string_view name : {"enable_thinking", "think", "thinking", "reasoning",
                                      "reasoning_budget_tokens", "thinking_budget_tokens"}) {
    if (body[name].exists()) { edit.remove(name); }
  }
  const Field arguments = body["chat_template_kwargs"];
  if (arguments.is_object()) {
    MemberEdit inner;
    inner.remove(kThinkingSwitch).remove("reasoning_effort");
    edit.set("chat_template_kwargs", inner.apply(arguments.json()));
  }
  return edit;
}

/// Turns `n_predict` and `max_completion_tokens` into `max_tokens`. Removes a negative limit, and
/// raises 0 to 1: to Ollama 0 means no limit.
MemberEdit limit_as_max_tokens(const Field& body) {
  const Field limit = first_given(body, {"n_predict", "max_completion_tokens", "max_tokens"});
  const std::optional<double> tokens = limit.if_number();
  MemberEdit edit;
  const bool has_other_name = body["n_predict"].exists() || body["max_completion_tokens"].exists();
  if (!tokens || (*tokens > 0 && !has_other_name)) { return edit; }
  edit.remove("n_predict").remove("max_completion_tokens");
  if (*tokens < 0) { return edit.remove("max_tokens"); }
  return edit.set("max_tokens", *tokens == 0 ? "1" : limit.json());
}

/// Removes `raw`, for a server that never puts the prompt of a completion into a template.
MemberEdit drop_raw(const Field& body) {
  return body["raw"].exists() ? MemberEdit().remove("raw") : MemberEdit();
}

/// Reports a problem for more than one text in `stop`.
MemberEdit refuse_several_stops(const Field& body) {
  if (body["stop"].is_list() && body["stop"].size() > 1) {
    body["stop"].complain("must be one text: this node's engine would ignore the others");
  }
  return {};
}

/// Raises `top_logprobs` from 0 to 1. With 0, llama-server returns no log-probabilities at all.
MemberEdit ask_for_one_logprob(const Field& body) {
  const bool gets_none =
      truth_in(body["logprobs"]).value_or(false) && body["top_logprobs"].if_number() == 0.0;
  return gets_none ? MemberEdit().set("top_logprobs", "1") : MemberEdit();
}

// Repetitions.

MemberEdit penalty_as_repeat(const Field& body) {
  return renamed(body, "repetition_penalty", "repeat_penalty");
}

MemberEdit penalty_as_repetition(const Field& body) {
  return renamed(body, "repeat_penalty", "repetition_penalty");
}

/// Removes `repeat_last_n` if no penalty uses it.
MemberEdit drop_idle_window(const Field& body) {
  const auto is_set = [&](std::string_view name, double neutral) {
    return body[name].if_number().value_or(neutral) != neutral;
  };
  const bool is_used = is_set("repeat_penalty", 1) || is_set("repetition_penalty", 1) ||
                       is_set("presence_penalty", 0) || is_set("frequency_penalty", 0);
  const bool is_idle = body["repeat_last_n"].exists() && !is_used;
  return is_idle ? MemberEdit().remove("repeat_last_n") : MemberEdit();
}

// The form of the answer.

/// Turns llama-server's ways to give a schema into OpenAI's `response_format`, with a name.
MemberEdit schema_as_format(const Field& body) {
  const Field format = body["response_format"];
  const Field wrapper = format.child("json_schema");
  if (wrapper.exists() && wrapper.child("name").exists()) { return {}; }
  for (const Field& schema :
       {wrapper.child("schema"), format.child("schema"), body["json_schema"]}) {
    if (!schema.is_object()) { continue; }
    MemberEdit edit;
    return edit.set("response_format", format_with_schema(schema.json())).remove("json_schema");
  }
  return {};
}

/// Turns the `response_format` `json_object` into the schema of any object.
MemberEdit any_json_as_schema(const Field& body) {
  if (body["response_format"].child("type").if_text() != "json_object") { return {}; }
  return MemberEdit().set("response_format", format_with_schema(R"({"type":"object"})"));
}

MemberEdit grammar_as_structured_outputs(const Field& body) {
  if (body["grammar"].size() == 0 || body["structured_outputs"].exists()) { return {}; }
  MemberEdit edit;
  edit.set("structured_outputs", R"({"grammar":)" + body["grammar"].json() + "}");
  return edit.remove("grammar");
}

// Tools.

/// Offers only the tools that `tool_choice` allows, and leaves of it only whether it demands a
/// call.
MemberEdit only_allowed_tools(const Field& body) {
  JsonWriter tools;
  tools.begin_array();
  for (const Field& it : calls::allowed_tools(body)) { tools.raw(it.json()); }
  MemberEdit edit;
  edit.set("tools", tools.end_array().take());
  return edit.set("tool_choice", calls::offers_tools(body) ? R"("auto")" : R"("required")");
}

MemberEdit narrow_tools(const Field& body) {
  const bool narrows = body["tool_choice"].child("allowed_tools").child("tools").is_list();
  return narrows && body["tools"].is_list() ? only_allowed_tools(body) : MemberEdit();
}

MemberEdit named_choice_as_required(const Field& body) {
  const bool names = body["tool_choice"].child("function").exists();
  return names && body["tools"].is_list() ? only_allowed_tools(body) : MemberEdit();
}

/// Marks the tools of a demanded call as strict, unless they say otherwise. Without that, vLLM
/// lets the model write any arguments.
MemberEdit demanded_tools_as_strict(const Field& body) {
  const Field choice = body["tool_choice"];
  const bool demands = choice.if_text() == "required" || choice.child("function").exists();
  if (!demands || !body["tools"].is_list()) { return {}; }
  JsonWriter tools;
  tools.begin_array();
  for (const Field& tool : body["tools"].entries()) {
    const Field function = tool.child("function");
    MemberEdit edit;
    if (function.is_object() && !function["strict"].exists()) {
      edit.set("function", MemberEdit().set("strict", "true").apply(function.json()));
    }
    tools.raw(edit.empty() ? tool.json() : edit.apply(tool.json()));
  }
  return MemberEdit().set("tools", tools.end_array().take());
}

/// Offers no tools if `tool_choice` is "none". They stay if the answer has a schema: it may be that
/// of a call (calls/forced_call.h).
MemberEdit drop_unwanted_tools(const Field& body) {
  const bool has_schema = body["response_format"].child("json_schema").exists();
  if (body["tool_choice"].if_text() != "none" || has_schema) { return {}; }
  return MemberEdit().remove("tools").remove("tool_choice");
}

// Thinking, which clients switch with `think`, `thinking`, `enable_thinking`, `reasoning`,
// `reasoning_effort`, an argument of the template, or a budget of tokens.

/// Gives the template the argument `enable_thinking`, and the server `reasoning_effort`.
MemberEdit thinking_as_argument(const Field& body) {
  MemberEdit edit;
  const Field arguments = body["chat_template_kwargs"];
  const std::optional<bool> thinks = switched_beside_template(body);
  if (thinks && !arguments.child(kThinkingSwitch).exists()) {
    MemberEdit inner;
    inner.set(kThinkingSwitch, *thinks ? "true" : "false");
    edit.set("chat_template_kwargs", inner.apply(arguments.is_object() ? arguments.json() : "{}"));
  }
  if (effort_in(body).is_text() && !body["reasoning_effort"].exists()) {
    edit.set("reasoning_effort", effort_in(body).json());
  }
  const bool has_own_budget =
      first_given(body, {"reasoning_budget_tokens", "thinking_budget_tokens"}).exists();
  if (budget_in(body).exists() && !has_own_budget) {
    edit.set("thinking_budget_tokens", budget_in(body).json());
  }
  return edit;
}

/// Leaves only `reasoning_effort`: none, low, medium or high. A budget becomes the nearest level.
MemberEdit thinking_as_effort(const Field& body) {
  MemberEdit edit = without_thinking_switches(body);
  const std::string_view level = level_of_thinking(body);
  if (!level.empty()) { edit.set("reasoning_effort", JsonWriter().value(level).take()); }
  return edit;
}

MemberEdit budget_as_token_budget(const Field& body) {
  const Field budget = budget_in(body);
  if (budget.if_number().value_or(-1) < 0 || body["thinking_token_budget"].exists()) { return {}; }
  return MemberEdit().set("thinking_token_budget", budget.json());
}

MemberEdit drop_thinking(const Field& body) {
  MemberEdit edit = without_thinking_switches(body);
  if (body["reasoning_effort"].exists()) { edit.remove("reasoning_effort"); }
  return edit;
}

/// A field that changes an answer. A field that only tunes another one, such as `mirostat_tau`, is
/// not listed: the other one is refused.
struct Effective {
  std::string_view name;
  std::string_view neutral;  ///< the values that ask for nothing: JSON, separated by spaces
};

constexpr std::array kEffective{
    Effective{"frequency_penalty", "0"},
    Effective{"presence_penalty", "0"},
    Effective{"repeat_penalty", "1"},
    Effective{"repetition_penalty", "1"},
    Effective{"repeat_last_n", ""},
    Effective{"top_k", "0 -1"},
    Effective{"min_p", "0"},
    Effective{"typical_p", "1"},
    Effective{"top_n_sigma", "0 -1"},
    Effective{"xtc_probability", "0"},
    Effective{"dynatemp_range", "0"},
    Effective{"mirostat", "0"},
    Effective{"adaptive_target", "-1"},
    Effective{"dry_multiplier", "0"},
    Effective{"samplers", "[]"},
    Effective{"min_tokens", "0"},
    Effective{"ignore_eos", "false"},
    Effective{"logit_bias", "{} []"},
    Effective{"t_max_predict_ms", "0 -1"},
    Effective{"lora", "[]"},
    Effective{"seed", "-1"},
    Effective{"n", "1"},
    Effective{"echo", "false"},
    Effective{"suffix", R"("")"},
    Effective{"raw", "false"},
    Effective{"logprobs", "false 0"},
    Effective{"grammar", R"("")"},
    Effective{"json_schema", ""},
    Effective{"response_format", R"({"type":"text"})"},
    Effective{"structured_outputs", "{}"},
    Effective{"tools", "[]"},
    Effective{"functions", "[]"},
    Effective{"chat_template_kwargs", "{}"},
    Effective{"reasoning_effort", ""},
    Effective{"audio", ""},
    Effective{"modalities", R"([] ["text"])"},
    Effective{"web_search_options", ""},
    Effective{"moderation", ""},
};

/// Describes one kind of server. The lists name fields of kEffective, separated by spaces.
struct DialectRules {
  ServerKind kind;
  std::string_view name;
  std::span<const Rewrite> rewrites;  ///< in this order, before the fields are checked
  std::string_view reads;
  std::string_view reads_in_chats;
  std::string_view reads_in_texts;  ///< at /v1/completions
};

constexpr std::array<Rewrite, 5> kLlamaRewrites{drop_raw, penalty_as_repeat, narrow_tools,
                                                thinking_as_argument, ask_for_one_logprob};
constexpr std::array<Rewrite, 7> kOllamaRewrites{
    limit_as_max_tokens, penalty_as_repeat,   drop_idle_window,  schema_as_format,
    narrow_tools,        drop_unwanted_tools, thinking_as_effort};
constexpr std::array<Rewrite, 9> kVllmRewrites{
    drop_raw,         limit_as_max_tokens,      penalty_as_repetition,
    drop_idle_window, schema_as_format,         grammar_as_structured_outputs,
    narrow_tools,     demanded_tools_as_strict, thinking_as_argument};
constexpr std::array<Rewrite, 9> kLmStudioRewrites{
    drop_raw,         limit_as_max_tokens,      penalty_as_repeat,
    drop_idle_window, schema_as_format,         any_json_as_schema,
    narrow_tools,     named_choice_as_required, thinking_as_effort};
constexpr std::array<Rewrite, 6> kMiiRewrites{drop_raw,           limit_as_max_tokens,
                                              drop_idle_window,   drop_unwanted_tools,
                                              thinking_as_effort, refuse_several_stops};
constexpr std::array<Rewrite, 1> kUnknownRewrites{drop_raw};

// Sources: llama.cpp's tools/server/server-schema.cpp; Ollama's openai/openai.go; vLLM's
// ChatCompletionRequest; LM Studio's "Chat Completions"; MII's openai_api_server.py. LM Studio does
// not list `min_p`, `logprobs` and `reasoning_effort`, and its source is closed, so it gets them.
constexpr std::array kDialectRules{
    DialectRules{ServerKind::Llama, "llama-server", kLlamaRewrites,
                 "frequency_penalty presence_penalty repeat_penalty repeat_last_n top_k min_p "
                 "typical_p top_n_sigma xtc_probability dynatemp_range mirostat adaptive_target "
                 "dry_multiplier samplers ignore_eos logit_bias t_max_predict_ms lora seed n "
                 "logprobs grammar json_schema chat_template_kwargs reasoning_effort",
                 "response_format tools", ""},
    DialectRules{ServerKind::Ollama, "Ollama", kOllamaRewrites,
                 "frequency_penalty presence_penalty repeat_penalty repeat_last_n top_k min_p "
                 "typical_p seed logprobs response_format reasoning_effort",
                 "tools", "suffix raw"},
    DialectRules{ServerKind::Vllm, "vLLM", kVllmRewrites,
                 "frequency_penalty presence_penalty repetition_penalty top_k min_p min_tokens "
                 "ignore_eos logit_bias seed n echo logprobs response_format structured_outputs "
                 "chat_template_kwargs reasoning_effort",
                 "tools", ""},
    DialectRules{ServerKind::LmStudio, "LM Studio", kLmStudioRewrites,
                 "frequency_penalty presence_penalty repeat_penalty top_k min_p logit_bias seed "
                 "logprobs",
                 "response_format tools reasoning_effort", ""},
    DialectRules{ServerKind::Mii, "DeepSpeed-MII", kMiiRewrites, "top_k min_tokens n", "", ""},
    DialectRules{ServerKind::Unknown, "", kUnknownRewrites, "", "", ""},
};

const DialectRules& rules_of(ServerKind kind) {
  return *std::ranges::find(kDialectRules, kind, &DialectRules::kind);
}

bool is_listed(std::string_view word, std::string_view list) {
  return (" " + std::string(list) + " ").find(" " + std::string(word) + " ") != std::string::npos;
}

void refuse_unread(const Field& body, ApiFormat api_format, const DialectRules& rules) {
  const auto reads_here =
      api_format == ApiFormat::Chat ? rules.reads_in_chats : rules.reads_in_texts;
  for (const auto& [name, neutral] : kEffective) {
    if (is_listed(name, rules.reads) || is_listed(name, reads_here)) { continue; }
    const std::optional<double> number = body[name].if_number();  // 1.0 is as neutral as 1
    const std::string given = number ? JsonWriter().value(*number).take() : body[name].json();
    if (!body[name].exists() || is_listed(given, neutral)) { continue; }
    body[name].complain("is not supported by this node's engine (" + std::string(rules.name) +
                        "), which would ignore it; leave it out");
  }
}

/// Holds a body and its parsed form, which is renewed only after a change.
class RewrittenBody {
 public:
  explicit RewrittenBody(std::string json) : json_(std::move(json)) { parse(); }

  void apply(Rewrite rewrite) {
    if (problem()) { return; }
    const MemberEdit edit = rewrite(root());
    if (edit.empty() || problem()) { return; }
    json_ = edit.apply(json_);
    parse();
  }
  [[nodiscard]] Field root() { return reader_->root(); }
  [[nodiscard]] const std::optional<JsonProblem>& problem() const { return reader_->problem(); }
  [[nodiscard]] std::string take() { return std::move(json_); }

 private:
  void parse() { reader_.emplace(json_, kTranslationLimits); }

  std::string json_;
  std::optional<JsonReader> reader_;
};

}  // namespace

Result<std::string, Failure> in_dialect(std::string body, ApiFormat api_format,
                                        const ServerDialect& dialect) {
  if (api_format != ApiFormat::Chat && api_format != ApiFormat::Text) { return body; }
  const DialectRules& rules = rules_of(dialect.kind);
  RewrittenBody rewritten(std::move(body));
  if (!dialect.may_think) { rewritten.apply(drop_thinking); }
  for (const Rewrite rewrite : rules.rewrites) { rewritten.apply(rewrite); }
  if (dialect.kind == ServerKind::Vllm && !dialect.loose_thoughts) {
    rewritten.apply(budget_as_token_budget);
  }
  if (dialect.kind != ServerKind::Unknown) { refuse_unread(rewritten.root(), api_format, rules); }
  if (const auto& problem = rewritten.problem()) {
    return Failure{FailureKind::BadRequest, problem->message};
  }
  return rewritten.take();
}

ThinkingControl thinking_control_of(std::string_view chat_template) {
  const auto has = [&](std::string_view word) {
    return chat_template.find(word) != chat_template.npos;
  };
  return {.switches = has(kThinkingSwitch), .bounds = has("think") || has("THINK")};
}

namespace {

/// Returns the most tokens for thoughts, if they and the answer have `room`. A budget that the
/// request has `given` leaves at least a quarter, and any other one half, up to 1,024 tokens.
double thought_budget(double room, std::optional<double> given) {
  constexpr double kAnswerTokens = 1024;
  return given ? std::min(*given, room - std::min(room, kAnswerTokens) / 4)
               : room - std::min(room / 2, kAnswerTokens);
}

/// Returns the most thoughts that suit the request's effort. Most templates ignore that field.
double thoughts_for_effort(const Field& body, ThinkingControl control, bool has_limit) {
  const std::string_view level = level_of_thinking(body);
  if (level == "none" && !control.switches) { return 128; }
  if (level == "low") { return effort_in(body).if_text() == "minimal" ? 128 : 512; }
  if (level == "medium") { return 1536; }
  return level.empty() && !has_limit ? 3072 : UINT32_MAX;
}

void switch_thinking_off(const Field& body, MemberEdit& edit) {
  edit.set(kThinkingSwitch, "false");
  const Field arguments = body["chat_template_kwargs"];
  if (!arguments.child(kThinkingSwitch).exists() && !asks_for_thoughts(body)) { return; }
  // The template's own argument overrules all other fields.
  edit.set("chat_template_kwargs", MemberEdit()
                                       .set(kThinkingSwitch, "false")
                                       .apply(arguments.is_object() ? arguments.json() : "{}"));
}

}  // namespace

bool asks_for_thoughts(const Field& body) {
  const std::string_view level = level_of_thinking(body);
  return level != "none" &&
         (!level.empty() || switched_beside_template(body) ||
          body["chat_template_kwargs"].child(kThinkingSwitch).exists() || budget_in(body).exists());
}

std::string with_usual_effort(const std::string& body) {
  JsonReader reader(body, kTranslationLimits);
  if (!effort_in(reader.root()).is_text()) { return body; }
  const std::string_view level = level_of_thinking(reader.root());
  const bool is_low = level == "none" || level == "low";
  return MemberEdit().set("reasoning_effort", is_low ? R"("low")" : R"("medium")").apply(body);
}

bool would_think(std::string_view body, ThinkingControl control, bool thinks_unasked) {
  if (!control.switches && !control.is_always_on) { return control.bounds; }
  JsonReader reader(body, kTranslationLimits);
  const Field root = reader.root();
  // A grammar binds the first token already, so the answer would end up in the thoughts.
  if (root["grammar"].size() > 0 || level_of_thinking(root) == "none") { return false; }
  return (thinks_unasked && !control.is_off_at_first) || asks_for_thoughts(root);
}

std::string with_own_sampling(std::string body, const ModelHabits& habits, bool is_default,
                              bool thinks) {
  std::string_view sampling = habits.sampling;
  if (thinks && !habits.thinking_sampling.empty()) { sampling = habits.thinking_sampling; }
  if (thinks && is_default && sampling.empty()) { sampling = R"({"temperature":0.6})"; }
  if (sampling.empty()) { return body; }
  JsonReader reader(body, kTranslationLimits);
  const Field given = reader.root()["temperature"];
  const bool stays = given.exists() && (!is_default || (given.if_number() == 0.0 && !thinks));
  if (stays || reader.problem()) { return body; }
  JsonReader own(sampling, {});
  MemberEdit edit;
  edit.remove("temperature");
  const auto has = [&](std::initializer_list<std::string_view> names) {
    return std::ranges::any_of(names, [&](auto name) { return reader.root()[name].exists(); });
  };
  for (const std::string_view name : own.root().keys()) {
    // Calls and code must repeat their words, and Qwen's card has no penalty for code.
    const bool is_set = has({name}) || (name == "repeat_penalty" && has({"repetition_penalty"})) ||
                        (name == "answer_penalty" && (has({"presence_penalty", "repeat_last_n"}) ||
                                                      reader.root()["tools"].size() > 0));
    if (name == "temperature" || !is_set) { edit.set(name, own.root()[name].json()); }
  }
  // Makers mean vLLM's sampler, which has no min_p, and applies the temperature before top_p.
  if (own.root()["top_p"].exists() && !has({"top_p", "min_p", "samplers"})) {
    edit.set("min_p", "0");
    edit.set("samplers",
             R"(["penalties","dry","top_n_sigma","top_k","temperature","typ_p","top_p","xtc"])");
  }
  return edit.apply(body);
}

std::string with_thinking_settled(std::string body, ThinkingControl control, bool thinks,
                                  std::size_t free_tokens) {
  if (!control.switches && !control.bounds) { return body; }
  JsonReader reader(body, kTranslationLimits);
  const Field root = reader.root();
  if (!root.is_object()) { return body; }
  auto room = static_cast<double>(free_tokens);
  const Field limit = first_given(root, {"n_predict", "max_completion_tokens", "max_tokens"});
  if (limit.if_number() > 0) { room = std::min(room, *limit.if_number()); }
  constexpr double kClosingTokens = 20;  // the sentence below, and the end of the thoughts
  room = std::max(room - kClosingTokens, 0.0);
  MemberEdit edit;
  // The engine gives a model that always thinks its lowest level for "off".
  if ((control.switches || control.is_always_on) &&
      (!thinks || (control.bounds && room < kClosingTokens))) {
    switch_thinking_off(root, edit);
  } else if (control.is_off_at_first) {
    edit.set(kThinkingSwitch, "true");
  }
  if (control.bounds) {
    std::optional<double> given = budget_in(root).if_number();
    if (given < 0) { given.reset(); }
    // A template switches thinking off by writing empty thoughts, which llama.cpp counts too. If
    // they used up the budget, the sentence below would become the answer.
    constexpr double kEmptyThoughtTokens = 8;
    const double wanted = given.value_or(thoughts_for_effort(root, control, limit.if_number() > 0));
    const auto budget = static_cast<std::uint64_t>(
        std::max(std::min(wanted, thought_budget(room, given)), kEmptyThoughtTokens));
    edit.set("reasoning_budget_tokens", std::to_string(budget));
    // After thoughts that end in the middle of a sentence, SmolLM3 begins a new turn of the user.
    if (!root["reasoning_budget_message"].exists()) {
      edit.set("reasoning_budget_message",
               R"("\nI have no more time to think, so I answer now.\n")");
    }
  }
  // The server names what is wrong with a body.
  return edit.empty() || reader.problem() ? body : edit.apply(body);
}

namespace {

/// Prepares for the thoughts of a server that sends them as text.
void expect_loose_thoughts(const std::string& body, const ServerDialect& dialect,
                           ChunkMender& mender) {
  JsonReader reader(body, kTranslationLimits);
  const Field root = reader.root();
  // A form binds the first token already, and a begun answer gets no opening tag.
  const bool has_no_thoughts =
      root["structured_outputs"].exists() || root["continue_final_message"].json() == "true" ||
      root["response_format"].child("type").if_text().value_or("text") != "text";
  if (has_no_thoughts || root["n"].if_number() > 1) { return; }
  const ThinkingControl control = dialect.loose_thoughts.value_or(ThinkingControl());
  mender.part_thoughts(dialect.opens_thoughts &&
                       (!control.switches || would_think(body, control, true)));
}

}  // namespace

Result<PlainRequest, Failure> ServerAdapter::adapt(PlainRequest request,
                                                   const ServerDialect& dialect,
                                                   const Stamp& stamp) {
  *this = {};
  if (request.needs_thoughts && !dialect.may_think) {
    return Failure{FailureKind::BadRequest,
                   "think: this model does not support thinking; leave the field out"};
  }
  const ApiFormat format = request.api_format;
  auto body = in_dialect(std::move(request.body), format, dialect);
  if (!body) { return body.error(); }
  const bool is_completion = format == ApiFormat::Chat || format == ApiFormat::Text;
  if (dialect.kind == ServerKind::Ollama && is_completion) {
    body = to_ollama_body(*body, format);
    if (!body) { return body.error(); }
    request.path = ollama_route(format);
    ollama_.emplace(format, stamp.id, stamp.now_s);
  } else if (dialect.kind != ServerKind::Llama && is_completion) {
    mender_.emplace();
    if (dialect.loose_thoughts && format == ApiFormat::Chat) {
      expect_loose_thoughts(*body, dialect, *mender_);
    }
  }
  request.body = *std::move(body);
  if (request.keep_alive && request.path.starts_with("/api/")) {
    const std::string seconds = JsonWriter().value(to_seconds(*request.keep_alive)).take();
    request.body = MemberEdit().set("keep_alive", seconds).apply(request.body);
  }
  return request;
}

std::vector<std::string> ServerAdapter::events_of(std::string_view event) {
  if (ollama_) { return ollama_->of(event); }
  return {mender_ ? mender_->mended(event) : std::string(event)};
}

std::string ServerAdapter::refusal_of(std::string body, unsigned status) const {
  return ollama_ ? from_ollama_error(std::move(body), status) : body;
}

}  // namespace murmur::openai
