#include "api/guards/request_bounds.h"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

#include "api/guards/grammar_size.h"
#include "api/guards/schema_size.h"

namespace murmur::openai {
namespace {

/// llama.cpp's parser overflows a stack of 8 MiB at a depth of some 15,000.
constexpr std::size_t kGrammarDepthMax = 100;
/// 60,000 rules that each begin with another one overflow it too. Each alternative is tried for
/// each token.
constexpr std::size_t kGrammarRulesMax = 2'000;
constexpr std::size_t kGrammarElementsMax = 200'000;

void refuse_more(const Field& field, std::size_t max, std::string_view of_what) {
  field.complain("must have at most " + std::to_string(max) + " " + std::string(of_what));
}

// The kinds of bounds. They do not check types: the engine does.

void at_most(const Field& field, std::size_t max) {
  if (field.if_number().value_or(0) > static_cast<double>(max)) {
    field.complain("must be at most " + std::to_string(max));
  }
}

void size(const Field& field, std::size_t max) {
  if (field.size() > max) { refuse_more(field, max, field.is_text() ? "bytes" : "entries"); }
}

void entries(const Field& field, std::size_t max) {
  if (!field.is_text()) { size(field, max); }
}

/// Limits the messages of a conversation; other lists with that name contain texts or tokens.
void turns(const Field& field, std::size_t max) {
  if (field.is_list() && field.first().is_object()) { size(field, max); }
}

/// Limits the depth of JSON within a text.
void json_depth(const Field& field, std::size_t max) {
  if (!field.is_text()) { return; }
  std::size_t depth = 0;
  bool in_string = false;
  const std::string_view text = *field.text();
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char byte = text[i];
    if (byte == '"') { in_string = !in_string; }
    if (in_string && byte == '\\') { ++i; }
    if (in_string) { continue; }
    if (byte == '[' || byte == '{') { ++depth; }
    if ((byte == ']' || byte == '}') && depth > 0) { --depth; }
    if (depth > max) { return refuse_more(field, max, "levels"); }
  }
}

void grammar(const Field& field, std::size_t max_bytes) {
  size(field, max_bytes);
  const std::string_view text = field.is_text() ? *field.text() : std::string_view();
  const GrammarSize size = grammar_size(text);
  if (text.starts_with("%llguidance")) {
    field.complain("must be GBNF: this engine does not support llguidance");
  }
  if (size.is_endless) { field.complain("has a repetition {m,n} with m > n"); }
  if (size.least_repetitions > kRepetitionsMax) {
    field.complain("has a repetition {m} or {m,n} with m > " + std::to_string(kRepetitionsMax));
  }
  if (size.depth > kGrammarDepthMax) { refuse_more(field, kGrammarDepthMax, "nested brackets"); }
  if (size.rules > kGrammarRulesMax) {
    refuse_more(field, kGrammarRulesMax, "rules, alternatives and brackets");
  }
  if (size.elements > kGrammarElementsMax) {
    refuse_more(field, kGrammarElementsMax, "characters, counting repetitions in full");
  }
}

void schema(const Field& field, std::size_t /*max*/) { check_schema(field, SchemaUse::Answer); }

void parameters(const Field& field, std::size_t /*max*/) { check_schema(field, SchemaUse::Tool); }

void internal(const Field& field, std::size_t /*max*/) {
  if (field.exists()) { field.complain("is internal to llama-server and cannot be set"); }
}

/// The bound of one field, and the place in llama.cpp that needs it.
struct Bound {
  std::string_view path;  ///< "[]": of each entry
  void (*check)(const Field& field, std::size_t max);
  std::size_t max;
  std::string_view payer;
};

constexpr std::size_t kMiB = 1U << 20U;
constexpr std::array kBounds{
    // Memory that is allocated and cleared for each job, whatever the context.
    Bound{"repeat_last_n", at_most, kPenaltyTokensMax, "llama_sampler_init_penalties"},
    Bound{"dry_penalty_last_n", at_most, kPenaltyTokensMax, "llama_sampler_init_dry"},
    // Stored for each token until the answer is complete.
    Bound{"n_probs", at_most, 100, "populate_token_probs"},
    Bound{"logprobs", at_most, 100, "populate_token_probs"},
    Bound{"top_logprobs", at_most, 100, "populate_token_probs"},
    // Searched for each generated token.
    Bound{"stop", entries, 100, "find_stopping_strings"},
    Bound{"samplers", size, 50, "common_sampler_init"},
    Bound{"logit_bias", entries, 10'000, "llama_sampler_logit_bias_apply"},
    // Each is searched in the whole vocabulary.
    Bound{"dry_sequence_breakers", entries, 20, "get_overlapping_token_sequences"},
    // Grammars: recursion and repetitions.
    Bound{"grammar", grammar, kMiB, "llama_grammar_parser"},
    Bound{"json_schema", schema, 0, "json_schema_to_grammar"},
    Bound{"response_format.schema", schema, 0, "json_schema_to_grammar"},
    Bound{"response_format.json_schema.schema", schema, 0, "json_schema_to_grammar"},
    Bound{"tools", entries, 500, "common_chat_templates_apply"},
    Bound{"tools[].function.parameters", parameters, 0, "common_chat_templates_apply"},
    Bound{"tools[].parameters", parameters, 0, "server_chat_convert_responses_to_chatcmpl"},
    Bound{"tools[].input_schema", parameters, 0, "server_chat_convert_anthropic_to_oai"},
    // One of llama.cpp's regular expressions recurses for each character.
    Bound{"tools[].function.name", size, 500, "common_grammar_builder"},
    Bound{"tools[].name", size, 500, "common_grammar_builder"},
    // A template's time grows with the square of the arguments.
    Bound{"messages", turns, 10'000, "common_chat_templates_apply"},
    Bound{"input", turns, 10'000, "common_chat_templates_apply"},
    Bound{"chat_template_kwargs", entries, 100, "common_chat_templates_apply"},
    // Copied level by level by recursive functions.
    Bound{"messages[].tool_calls[].function.arguments", json_depth, 64, "func_args_not_string"},
    Bound{"input[].arguments", json_depth, 64, "func_args_not_string"},
    // llama-server's chat routes set these internally. An unknown value ends the server.
    Bound{"grammar_triggers", internal, 0, "common_sampler_init"},
    Bound{"chat_parser", internal, 0, "common_peg_arena::load"},
    Bound{"chat_format", internal, 0, "common_chat_format_name"},
    Bound{"generation_prompt", internal, 0, "common_sampler_init"},
};

void check_at(const Field& from, std::string_view path, const Bound& bound) {
  if (path.empty()) { return bound.check(from, bound.max); }
  if (path.starts_with("[]")) {
    if (!from.is_list()) { return; }
    for (const Field& entry : from.items(from.size())) { check_at(entry, path.substr(2), bound); }
    return;
  }
  if (path.starts_with('.')) { path.remove_prefix(1); }
  const std::string_view name = path.substr(0, path.find_first_of(".["));
  if (from.is_object()) { check_at(from[name], path.substr(name.size()), bound); }
}

}  // namespace

void check_bounds(const Field& body) {
  for (const Bound& bound : kBounds) { check_at(body, bound.path, bound); }
}

}  // namespace murmur::openai
