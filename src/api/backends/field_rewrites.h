#pragma once

#include "api/json/json_reader.h"
#include "api/json/member_edit.h"

// Each function gives one demand of a chat completion the form that some servers read.
// server_dialect.cc says which server needs which.
namespace murmur::openai {

/// Returns the changes to a body; none if it does not make this demand. Leaves a field of the wrong
/// type to the server.
using Rewrite = MemberEdit (*)(const Field& body);

/// Turns `n_predict` and `max_completion_tokens` into `max_tokens`. Removes a negative limit, and
/// raises 0 to 1: to Ollama 0 means no limit.
[[nodiscard]] MemberEdit limit_as_max_tokens(const Field& body);
/// Removes `raw`, for a server that never puts the prompt of a completion into a template.
[[nodiscard]] MemberEdit drop_raw(const Field& body);
/// Reports a problem for more than one text in `stop`.
[[nodiscard]] MemberEdit refuse_several_stops(const Field& body);
/// Raises `top_logprobs` from 0 to 1. With 0, llama-server returns no log-probabilities at all.
[[nodiscard]] MemberEdit ask_for_one_logprob(const Field& body);

// Repetitions.

[[nodiscard]] MemberEdit penalty_as_repeat(const Field& body);
[[nodiscard]] MemberEdit penalty_as_repetition(const Field& body);
/// Removes `repeat_last_n` if no penalty uses it.
[[nodiscard]] MemberEdit drop_idle_window(const Field& body);

// The form of the answer.

/// Turns llama-server's ways to give a schema into OpenAI's `response_format`, with a name.
[[nodiscard]] MemberEdit schema_as_format(const Field& body);
/// Turns the `response_format` `json_object` into the schema of any object.
[[nodiscard]] MemberEdit any_json_as_schema(const Field& body);
[[nodiscard]] MemberEdit grammar_as_structured_outputs(const Field& body);

// Tools.

/// Turns a `tool_choice` of `allowed_tools` into its mode, and offers only those tools.
[[nodiscard]] MemberEdit narrow_tools(const Field& body);
/// Turns a `tool_choice` that names a function into "required", and offers only that function.
[[nodiscard]] MemberEdit named_choice_as_required(const Field& body);
/// Offers no tools if `tool_choice` is "none". They stay if the answer has a schema: it may be that
/// of a call (forced_call.h).
[[nodiscard]] MemberEdit drop_unwanted_tools(const Field& body);

// Thinking, which clients switch with `think`, `thinking`, `enable_thinking`, `reasoning`,
// `reasoning_effort`, an argument of the template, or a budget of tokens.

/// Gives the template the argument `enable_thinking`, and the server `reasoning_effort`.
[[nodiscard]] MemberEdit thinking_as_argument(const Field& body);
/// Leaves only `reasoning_effort`: none, low, medium or high. A budget becomes the nearest level.
[[nodiscard]] MemberEdit thinking_as_effort(const Field& body);
[[nodiscard]] MemberEdit budget_as_token_budget(const Field& body);
[[nodiscard]] MemberEdit drop_thinking(const Field& body);

}  // namespace murmur::openai
