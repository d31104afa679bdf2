#include "api/calls/mismatch.h"

#include <unicode/regex.h>

#include <algorithm>
#include <array>
#include <boost/json.hpp>
#include <cmath>
#include <exception>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <stdexcept>
#include <utility>
#include <valijson/adapters/boost_json_adapter.hpp>
#include <valijson/schema.hpp>
#include <valijson/schema_parser.hpp>
#include <valijson/validator.hpp>
#include <vector>

#include "api/calls/schema.h"
#include "api/json/json_reader.h"

// Valijson checks a value. It would follow a circle of references for ever, overflow the stack in
// std::regex, and deny that 19.99 is a multiple of 0.01, so those three keywords are ours.

namespace murmur::calls {
namespace {

namespace json = boost::json;
using Adapted = valijson::adapters::BoostJsonAdapter;
using Place = std::vector<std::string>;

constexpr std::array<std::string_view, 13> kLimits{
    "minimum",       "maximum",       "exclusiveMinimum", "exclusiveMaximum", "multipleOf",
    "minLength",     "maxLength",     "pattern",          "minItems",         "maxItems",
    "minProperties", "maxProperties", "uniqueItems"};
constexpr std::array<std::string_view, 6> kPaths{"properties", "items", "anyOf",
                                                 "allOf",      "$ref",  "$defs"};
/// A step is a reference, a pattern, or one of ICU's steps in a match: under a millisecond.
constexpr std::size_t kStepsMax = 2'000;

/// Moves our keywords into the member "own", as a text. Drops those that rest on std::regex or only
/// annotate.
void take_own_keywords(json::object& part) {
  if (part.erase("patternProperties") > 0) { part.erase("additionalProperties"); }
  for (const char* const it :
       {"format", "dependencies", "additionalItems", "own", "title", "description"}) {
    part.erase(it);
  }
  json::object own;
  for (const char* const keyword : {"$ref", "pattern", "multipleOf"}) {
    if (part.contains(keyword)) { own[keyword] = part.at(keyword); }
    part.erase(keyword);
  }
  if (!own.empty()) { part["own"] = json::serialize(own); }
}

/// A value may match several alternatives once keywords are dropped, and a grammar allows that too.
void allow_several_matches(json::object& part) {
  if (part.contains("oneOf")) { part["anyOf"] = json::value(part.at("oneOf")); }
  part.erase("oneOf");
}

/// Leaves only the `limits`, and the keywords that lead to them.
void keep_only(json::object& part, std::span<const std::string_view> limits) {
  for (auto* it = part.begin(); it != part.end();) {
    const std::string_view key = it->key();
    const bool stays = std::ranges::count(limits, key) + std::ranges::count(kPaths, key) > 0 ||
                       (key == "additionalProperties" && it->value().is_object());
    it = stays ? it + 1 : part.erase(it);
  }
}

/// Throws if a check has used up its steps. It runs on the thread that serves all clients.
void take_step(std::size_t& steps_left) {
  if (steps_left == 0) { throw std::length_error("the check takes too long"); }
  --steps_left;
}

bool matches(const std::string& text, const std::string& pattern, std::size_t& steps_left) {
  if (pattern.empty()) { return true; }
  take_step(steps_left);
  UErrorCode status = U_ZERO_ERROR;
  const icu::UnicodeString letters = icu::UnicodeString::fromUTF8(text);
  icu::RegexMatcher matcher(icu::UnicodeString::fromUTF8(pattern), letters, 0, status);
  if (U_FAILURE(status) != 0) { return true; }
  std::size_t* const counter = &steps_left;
  const auto goes_on = [](const void* given, std::int32_t /*steps*/) -> UBool {
    std::size_t& left = **static_cast<std::size_t* const*>(given);
    return static_cast<UBool>(left > 0 && --left > 0);
  };
  matcher.setMatchCallback(goes_on, static_cast<const void*>(&counter), status);
  const bool is_found = matcher.find(status) != 0;
  if (U_FAILURE(status) != 0) { throw std::length_error("the pattern takes too long"); }
  return is_found;
}

class OwnKeywords : public valijson::constraints::PolyConstraint {
 public:
  using Check = std::function<bool(const valijson::adapters::Adapter&, const Place&,
                                   valijson::ValidationResults*)>;
  explicit OwnKeywords(Check check) : check_(std::move(check)) {}

  bool validate(const valijson::adapters::Adapter& value, const Place& place,
                valijson::ValidationResults* results) const override {
    return check_(value, place, results);
  }

 private:
  Constraint* cloneInto(void* memory) const override { return new (memory) OwnKeywords(*this); }
  [[nodiscard]] std::size_t sizeOf() const override { return sizeof(*this); }

  Check check_;
};

/// Checks values against one schema. Throws if that is invalid or takes too long.
class Checker {
 public:
  Checker(json::object plain, std::size_t& steps_left)
      : root_(std::move(plain)),
        steps_left_(steps_left) {
    change_parts(root_, take_own_keywords);
  }

  /// Returns the path of the first value that does not fit, and what is wrong with it.
  std::optional<std::pair<std::string, std::string>> first_problem(const json::value& value) {
    valijson::ValidationResults results;
    if (fits(root_, Adapted(value), {}, &results)) { return std::nullopt; }
    valijson::ValidationResults::Error error;
    results.popError(error);
    std::string path;
    for (const std::string& it : error.context) {
      if (it.starts_with('[')) { path += "/" + it.substr(1, it.size() - 2); }
    }
    return std::pair{path.empty() ? "/" : path, error.description};
  }

 private:
  struct Builder : valijson::ConstraintBuilder {
    explicit Builder(Checker& checker) : owner(checker) {}
    [[nodiscard]] valijson::constraints::Constraint* make(
        const valijson::adapters::Adapter& keywords) const override {
      const json::object own = json::parse(keywords.getString()).as_object();
      return std::make_unique<OwnKeywords>(std::bind_front(&Checker::fits_own, &owner, own))
          .release();
    }
    Checker& owner;
  };

  bool fits(const json::object& part, const Adapted& value, const Place& place,
            valijson::ValidationResults* results) {
    const auto [known, is_new] = parsed_.try_emplace(&part);
    if (is_new) {
      valijson::SchemaParser parser;
      parser.addConstraintBuilder("own", std::make_unique<Builder>(*this).release());
      parser.populateSchema(Adapted(json::value(part)), known->second);
    }
    valijson::ValidationResults inner;
    if (valijson::Validator().validate(known->second, value, &inner)) { return true; }
    valijson::ValidationResults::Error error;
    if (inner.popError(error) && results != nullptr) {
      error.context.insert(error.context.begin(), place.begin(), place.end());
      results->pushError(error);
    }
    return false;
  }

  bool fits_own(const json::object& own, const valijson::adapters::Adapter& value,
                const Place& place, valijson::ValidationResults* results) {
    const double unit = number_at(own, "multipleOf");
    const bool is_broken =
        (value.isString() && !matches(value.getString(), text_at(own, "pattern"), steps_left_)) ||
        (value.isNumber() && unit > 0 &&
         std::abs(std::remainder(value.getNumber(), unit)) >
             (unit / 1e6) + (std::abs(value.getNumber()) / 1e15));
    if (is_broken && results != nullptr) { results->pushError(place, json::serialize(own)); }
    const json::object* const target = target_of(own, root_);
    const auto* const adapted = dynamic_cast<const Adapted*>(&value);
    if (is_broken || target == nullptr || adapted == nullptr) { return !is_broken; }
    take_step(steps_left_);
    if (++depth_ > kDepthMax / 4) { throw std::length_error("the references do not end"); }
    const bool does_fit = fits(*target, *adapted, place, results);
    --depth_;
    return does_fit;
  }

  json::object root_;
  std::size_t& steps_left_;
  std::map<const json::object*, valijson::Schema> parsed_;
  std::size_t depth_ = 0;
};

}  // namespace

std::optional<std::string> mismatch_of(std::string_view text, std::string_view schema,
                                       Rigour rigour) {
  std::optional<std::string> found;
  try {
    const json::parse_options options{.max_depth = kDepthMax};
    const json::value value = json::parse(text, {}, options);
    json::object plain = plain_schema(json::parse(schema, {}, options));
    change_parts(plain, allow_several_matches);
    std::size_t steps_left = kStepsMax;
    const auto problem_with = [&](std::span<const std::string_view> limits) {
      json::object rest = plain;
      change_parts(rest, [&](json::object& part) { keep_only(part, limits); });
      return Checker(std::move(rest), steps_left).first_problem(value);
    };
    const auto problem = rigour == Rigour::Whole ? Checker(plain, steps_left).first_problem(value)
                                                 : problem_with(kLimits);
    if (!problem) { return std::nullopt; }
    found = "at " + problem->first + " (" + problem->second + ")";
    for (const std::string_view& limit : kLimits) {  // Valijson names no keyword
      if (const auto it = problem_with({&limit, 1})) {
        return "at " + it->first + ", by \"" + std::string(limit) + "\" (" + it->second + ")";
      }
    }
    return found;
  } catch (const std::exception&) { return found; }
}

}  // namespace murmur::calls
