#include "api/guards/schema_size.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace murmur::openai {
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
      const Field parts = schema[name];
      if (!parts.is_list()) { continue; }
      for (const Field& part : parts.items(parts.size())) { sum += ways(part, depth + 1); }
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

}  // namespace murmur::openai
