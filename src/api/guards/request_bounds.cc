#include "api/guards/request_bounds.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <initializer_list>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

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
  const std::string_view text = field.if_text().value_or("");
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
    // Its members would replace the checked ones.
    Bound{"extra_params", internal, 0, "server_chat_convert_anthropic_to_oai"},
};

void check_at(const Field& from, std::string_view path, const Bound& bound) {
  if (path.empty()) { return bound.check(from, bound.max); }
  if (path.starts_with("[]")) {
    for (const Field& entry : from.entries()) { check_at(entry, path.substr(2), bound); }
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

namespace {

/// With this size, the largest body that a node accepts by default fits into its empty queue.
constexpr std::size_t kTextBytesPerGeneration = 64U << 10U;
constexpr std::size_t kTextsPerGeneration = 64;

/// A list that contains numbers is one prompt, as tokens.
std::size_t prompts_in(const Field& prompt) {
  if (!prompt.is_list()) { return 1; }
  const auto entries = prompt.items(prompt.size());
  const bool is_one = std::any_of(entries.begin(), entries.end(),
                                  [](const Field& entry) { return entry.if_number().has_value(); });
  return is_one ? 1 : entries.size();
}

std::size_t texts_in(const Field& body) {
  std::size_t most = 1;
  for (const std::string_view name : {"input", "content", "documents", "texts"}) {
    const Field texts = body[name];
    if (texts.is_list() && texts.size() == 0) { texts.complain("must have at least one text"); }
    most = std::max(most, prompts_in(texts));
  }
  return most;
}

std::size_t answers_in(const Field& body) {
  constexpr double kMost = 1'000'000;  // more than any queue holds
  const double asked =
      std::max(body["n"].if_number().value_or(1), body["n_cmpl"].if_number().value_or(1));
  return static_cast<std::size_t>(std::clamp(asked, 1., kMost));
}

std::size_t quotient_up(std::size_t amount, std::size_t unit) { return (amount + unit - 1) / unit; }

}  // namespace

std::size_t count_generations(const Field& body, ApiFormat api_format, std::size_t body_bytes) {
  if (!body.is_object()) { return 1; }
  if (api_format == ApiFormat::Whole) {
    return std::max({quotient_up(body_bytes, kTextBytesPerGeneration),
                     quotient_up(texts_in(body), kTextsPerGeneration), std::size_t{1}});
  }
  const bool takes_list = api_format == ApiFormat::Text || api_format == ApiFormat::Native;
  const std::size_t prompts = takes_list ? prompts_in(body["prompt"]) : 1;
  return std::max<std::size_t>(1, prompts) * answers_in(body);
}

namespace {

/// Levels of JSON, including those behind every `$ref`: llama.cpp may recurse through all of them,
/// and overflows a stack of 8 MiB at 9,500.
constexpr std::size_t kLevelsMax = 1'500;
/// Values in the schema; those below a list of types count once for each type.
constexpr std::uint64_t kSchemaPartsMax = 20'000;
/// The sum of all minItems, maxItems, minLength and maxLength: each becomes that many rules.
constexpr std::uint64_t kSchemaRepetitionsMax = 100'000;
/// llama.cpp's time grows with the third power of the number of optional ones.
constexpr std::size_t kPropertiesMax = 250;
/// One of llama.cpp's regular expressions recurses for each character of a name.
constexpr std::size_t kPropertyBytesMax = 500;
/// For each generated token, llama.cpp goes through all values that may begin with it.
constexpr std::size_t kEnumMax = 1'000;
constexpr std::size_t kPatternBytesMax = 2'000;
/// Paths through unions and `$ref`s to a value that is neither: llama.cpp tries them all.
constexpr std::uint64_t kWaysMax = 1'000;
constexpr std::size_t kUnionDepthMax = 100;
/// llama.cpp treats a larger number as no bound, or refuses it.
constexpr double kSchemaCountMax = 2'000;

constexpr std::array<std::string_view, 3> kUnions{"anyOf", "oneOf", "allOf"};
/// llama.cpp never ends if the first of a pair is above the second.
constexpr std::array<std::pair<std::string_view, std::string_view>, 2> kCounts{
    {{"minItems", "maxItems"}, {"minLength", "maxLength"}}};

std::uint64_t repetitions(const Field& count) {
  return static_cast<std::uint64_t>(std::clamp(count.if_number().value_or(0), 0., kSchemaCountMax));
}

class SchemaWalk {
 public:
  SchemaWalk(const Field& root, SchemaUse use) : root_(root), use_(use) {}

  void check() {
    add_levels(root_);
    while (!refs_.empty() && !refused_) {
      const Field target = std::move(refs_.back());
      refs_.pop_back();
      add_levels(target);
    }
  }

 private:
  void refuse(const Field& where, const std::string& why) {
    where.complain(why);
    refused_ = true;
  }
  void refuse_more(const Field& where, std::size_t max, const std::string& than) {
    refuse(where, "must have at most " + std::to_string(max) + " " + than);
  }

  void add_levels(const Field& schema) {
    levels_ += visit(schema, 1);
    if (levels_ > kLevelsMax && !refused_) {
      refuse_more(root_, kLevelsMax, "levels, including those behind each $ref");
    }
  }

  /// Returns the depth. `copies` is how often llama.cpp builds this part: once for each type in a
  /// list of types.
  std::size_t visit(const Field& value, std::uint64_t copies) {
    parts_ += copies;
    if (parts_ > kSchemaPartsMax && !refused_) {
      refuse_more(root_, kSchemaPartsMax,
                  "values, counting those below a list of types once for each type");
    }
    std::size_t depth = 0;
    if (value.is_object()) {
      copies *= std::max<std::size_t>(1, value["type"].is_list() ? value["type"].size() : 1);
      check_object(value, copies);
      for (const std::string_view name : value.keys()) {
        if (refused_) { break; }
        if (name.size() > kPropertyBytesMax) {
          refuse_more(value, kPropertyBytesMax, "bytes in a name");
        }
        depth = std::max(depth, visit(value[name], copies));
      }
    } else if (value.is_list() && !refused_) {
      for (const Field& entry : value.items(value.size())) {
        if (!refused_) { depth = std::max(depth, visit(entry, copies)); }
      }
    }
    return depth + 1;
  }

  void check_object(const Field& schema, std::uint64_t copies) {
    for (const auto& [least, most] : kCounts) {
      repetitions_ += copies * (repetitions(schema[least]) + repetitions(schema[most]));
      if (schema[least].if_number().value_or(0) > schema[most].if_number().value_or(HUGE_VAL)) {
        refuse(schema[least], "must not be above " + std::string(most));
      }
      if (schema[least].if_number().value_or(0) > kSchemaCountMax) {
        refuse(schema[least], "must be at most " + std::to_string(repetitions(schema[least])));
      }
      if (use_ == SchemaUse::Answer &&
          schema[most].if_number().value_or(0) > static_cast<double>(kSchemaRepetitionsMax)) {
        refuse(schema[most], "must be at most " + std::to_string(kSchemaRepetitionsMax));
      }
    }
    // llama.cpp answers with 500.
    if (schema["minimum"].if_number().value_or(-HUGE_VAL) >
        schema["maximum"].if_number().value_or(HUGE_VAL)) {
      refuse(schema["minimum"], "must not be above maximum");
    }
    if (repetitions_ > kSchemaRepetitionsMax) {
      refuse(
          root_,
          "repeats too much: minItems, maxItems, minLength and maxLength must add up to at most " +
              std::to_string(kSchemaRepetitionsMax));
    }
    const Field pattern = schema["pattern"];
    if (pattern.is_text() && pattern.size() > kPatternBytesMax) {
      refuse_more(pattern, kPatternBytesMax, "bytes");
    }
    if (schema["properties"].size() > kPropertiesMax) {
      refuse_more(schema["properties"], kPropertiesMax, "members");
    }
    if (schema["enum"].size() > kEnumMax) { refuse_more(schema["enum"], kEnumMax, "entries"); }
    (void)ways(schema, 1);
  }

  /// Returns the schema that "#/$defs/name" refers to.
  [[nodiscard]] Field target_of(std::string_view ref) const {
    Field at = root_;
    while (const std::size_t slash = ref.find('/') + 1) {
      ref.remove_prefix(slash);
      at = at.child(ref.substr(0, ref.find('/')));
    }
    return at;
  }

  /// Returns the number of paths from here to a value that is neither a union nor a `$ref`.
  std::uint64_t ways(const Field& schema, std::size_t depth) {
    if (depth > kUnionDepthMax) { refuse(schema, "contains too many nested unions"); }
    if (refused_ || !schema.is_object()) { return 1; }
    if (schema["$ref"].is_text()) { return ways_behind(schema["$ref"], depth); }
    std::uint64_t sum = 0;
    for (const std::string_view name : kUnions) {
      for (const Field& part : schema[name].entries()) { sum += ways(part, depth + 1); }
    }
    if (sum > kWaysMax) { refuse(schema, "contains too many nested unions"); }
    return std::max<std::uint64_t>(1, sum);
  }

  std::uint64_t ways_behind(const Field& ref, std::size_t depth) {
    constexpr std::uint64_t kUnderWay = 0;
    if (ref.size() > kPropertyBytesMax) { refuse_more(ref, kPropertyBytesMax, "bytes"); }
    const auto [known, is_new] = ways_.emplace(*ref.text(), kUnderWay);
    if (!is_new) {
      if (known->second == kUnderWay) { refuse(ref, "refers to itself"); }
      return known->second;
    }
    const Field target = target_of(*ref.text());
    refs_.push_back(target);
    const std::uint64_t found = ways(target, depth + 1);
    known->second = found;
    return found;
  }

  const Field root_;
  const SchemaUse use_;
  std::size_t levels_ = 0;
  std::uint64_t parts_ = 0;
  std::uint64_t repetitions_ = 0;
  std::map<std::string, std::uint64_t, std::less<>> ways_;  // by `$ref`
  std::vector<Field> refs_;                                 // still to be visited
  bool refused_ = false;
};

}  // namespace

void check_schema(const Field& schema, SchemaUse use) {
  if (schema.is_object()) { SchemaWalk(schema, use).check(); }
}

namespace {

class Scanner {
 public:
  explicit Scanner(std::string_view text) : text_(text) {}

  GrammarSize scan() {
    while (at_ < text_.size()) { step(); }
    return size_;
  }

 private:
  void step() {
    switch (const char byte = text_[at_++]) {
      case '#': at_ = std::min(text_.find('\n', at_), text_.size()); break;
      case '"': add_item(quoted_length('"'), false); break;
      case '[': add_item(quoted_length(']'), false); break;
      case '(':
        ++size_.rules;
        size_.depth = std::max(size_.depth, ++open_);
        break;
      case ')':
        if (open_ > 0) { --open_; }
        add_item(1, true);
        break;
      case '|': ++size_.rules; break;
      case ':': size_.rules += text_.substr(at_, 2) == ":=" ? 1 : 0; break;
      case '?':
      case '*':
      case '+': repeat(1); break;
      case '{': repeat(repetitions()); break;
      case ' ':
      case '\t':
      case '\r':
      case '\n': break;  // a repetition may follow after it
      default: add_item(1, byte != '.'); break;
    }
  }

  /// If the item may be empty, each optional repetition adds a level to llama.cpp's recursion.
  void add_item(std::uint64_t elements, bool may_be_empty) {
    item_ = elements;
    item_may_be_empty_ = may_be_empty;
    size_.elements += elements;
  }

  void repeat(std::uint64_t times) {
    size_.elements += item_ * times;
    size_.rules += item_may_be_empty_ ? times : 1;
  }

  /// Returns the length up to the closing quote or bracket, which a backslash escapes.
  std::uint64_t quoted_length(char closing) {
    const std::size_t start = at_;
    while (at_ < text_.size() && text_[at_] != closing) { at_ += text_[at_] == '\\' ? 2 : 1; }
    at_ = std::min(at_, text_.size());
    const std::size_t length = at_ - start;
    if (at_ < text_.size()) { ++at_; }
    return length;
  }

  /// Returns the larger number of "{m,n}".
  std::uint64_t repetitions() {
    std::uint64_t most = 0;
    bool is_least = true;
    while (at_ < text_.size() && text_[at_] != '}') {
      std::uint64_t number = 0;
      const char* const begin = text_.data() + at_;
      const auto [end, ec] = std::from_chars(begin, text_.data() + text_.size(), number);
      if (ec == std::errc::result_out_of_range) { number = UINT64_MAX; }
      is_least = is_least && *begin != ',';
      if (is_least) { size_.least_repetitions = std::max(size_.least_repetitions, number); }
      number = std::min(number, kRepetitionsMax);
      size_.is_endless = size_.is_endless || (end != begin && number < most);
      most = std::max(most, number);
      at_ += std::max<std::size_t>(1, static_cast<std::size_t>(end - begin));
    }
    return std::max<std::uint64_t>(1, most);
  }

  std::string_view text_;
  std::size_t at_ = 0;
  std::uint64_t open_ = 0;
  std::uint64_t item_ = 0;  // of the last item, to which a repetition applies
  bool item_may_be_empty_ = false;
  GrammarSize size_;
};

}  // namespace

GrammarSize grammar_size(std::string_view text) { return Scanner(text).scan(); }

}  // namespace murmur::openai
