#include "api/backends/field_rewrites.h"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/json/json_writer.h"

namespace murmur::openai {
namespace {

constexpr std::string_view kThinkingSwitch = "enable_thinking";

bool is_word(const Field& field, std::string_view word) {
  return field.is_text() && field.text() == word;
}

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

/// Returns those of the body's tools that `wanted` names, as JSON.
std::string tools_among(const Field& body, const std::vector<Field>& wanted) {
  const auto name_in = [](const Field& tool) {
    return tool.child("function").child("name").json();
  };
  JsonWriter out;
  out.begin_array();
  for (const Field& tool : body["tools"].items(body["tools"].size())) {
    if (std::ranges::find(wanted, name_in(tool), name_in) != wanted.end()) { out.raw(tool.json()); }
  }
  return out.end_array().take();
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
  if (is_word(effort, "minimal")) { return "low"; }
  if (is_word(effort, "xhigh") || is_word(effort, "max")) { return "high"; }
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

}  // namespace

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

MemberEdit drop_raw(const Field& body) {
  return body["raw"].exists() ? MemberEdit().remove("raw") : MemberEdit();
}

MemberEdit refuse_several_stops(const Field& body) {
  if (body["stop"].is_list() && body["stop"].size() > 1) {
    body["stop"].complain("must be one text: this node's engine would ignore the others");
  }
  return {};
}

MemberEdit ask_for_one_logprob(const Field& body) {
  const bool gets_none =
      truth_in(body["logprobs"]).value_or(false) && body["top_logprobs"].if_number() == 0.0;
  return gets_none ? MemberEdit().set("top_logprobs", "1") : MemberEdit();
}

MemberEdit penalty_as_repeat(const Field& body) {
  return renamed(body, "repetition_penalty", "repeat_penalty");
}

MemberEdit penalty_as_repetition(const Field& body) {
  return renamed(body, "repeat_penalty", "repetition_penalty");
}

MemberEdit drop_idle_window(const Field& body) {
  const auto is_set = [&](std::string_view name, double neutral) {
    return body[name].if_number().value_or(neutral) != neutral;
  };
  const bool is_used = is_set("repeat_penalty", 1) || is_set("repetition_penalty", 1) ||
                       is_set("presence_penalty", 0) || is_set("frequency_penalty", 0);
  const bool is_idle = body["repeat_last_n"].exists() && !is_used;
  return is_idle ? MemberEdit().remove("repeat_last_n") : MemberEdit();
}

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

MemberEdit any_json_as_schema(const Field& body) {
  if (!is_word(body["response_format"].child("type"), "json_object")) { return {}; }
  return MemberEdit().set("response_format", format_with_schema(R"({"type":"object"})"));
}

MemberEdit grammar_as_structured_outputs(const Field& body) {
  if (body["grammar"].size() == 0 || body["structured_outputs"].exists()) { return {}; }
  MemberEdit edit;
  edit.set("structured_outputs", R"({"grammar":)" + body["grammar"].json() + "}");
  return edit.remove("grammar");
}

MemberEdit narrow_tools(const Field& body) {
  const Field allowed = body["tool_choice"].child("allowed_tools");
  const Field wanted = allowed.child("tools");
  if (!wanted.is_list() || !body["tools"].is_list()) { return {}; }
  MemberEdit edit;
  edit.set("tools", tools_among(body, wanted.items(wanted.size())));
  return edit.set("tool_choice",
                  is_word(allowed.child("mode"), "required") ? R"("required")" : R"("auto")");
}

MemberEdit named_choice_as_required(const Field& body) {
  const Field choice = body["tool_choice"];
  if (!choice.child("function").exists() || !body["tools"].is_list()) { return {}; }
  return MemberEdit().set("tools", tools_among(body, {choice})).set("tool_choice", R"("required")");
}

MemberEdit drop_unwanted_tools(const Field& body) {
  const bool has_schema = body["response_format"].child("json_schema").exists();
  if (!is_word(body["tool_choice"], "none") || has_schema) { return {}; }
  return MemberEdit().remove("tools").remove("tool_choice");
}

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

}  // namespace murmur::openai
