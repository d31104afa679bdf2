#include "api/json/json_reader.h"

#include <array>
#include <boost/json/array.hpp>
#include <boost/json/monotonic_resource.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>
#include <cmath>
#include <utility>

#include "api/json/exact_json.h"
#include "base/numbers.h"
#include "base/text.h"

namespace murmur::openai {
namespace {

namespace json = boost::json;

// Enough for a chunk's values, so that parsing one needs no allocation.
constexpr std::size_t kSmallBytes = 4096;

/// Counts an upper bound for valid JSON: each value, except the first of a list or an object,
/// follows a comma, a colon or an opening bracket. Stops early above `max`.
bool has_more_values_than(std::size_t max, std::string_view text) {
  std::size_t count = 1;
  bool in_string = false;
  for (std::size_t i = 0; i < text.size() && count <= max; ++i) {
    const char byte = text[i];
    if (byte == '"') {
      in_string = !in_string;
    } else if (in_string) {
      if (byte == '\\') { ++i; }
    } else if (byte == ',' || byte == '[' || byte == '{') {
      ++count;
    }
  }
  return count > max;
}

std::string explain(const json::error_code& ec, std::string_view text, std::size_t at,
                    std::size_t depth_max) {
  // The parser would only report a syntax error.
  if (!is_valid_utf8(text)) { return "is not valid UTF-8"; }
  if (ec == json::error::too_deep) {
    return "must not be nested deeper than " + std::to_string(depth_max) + " levels";
  }
  return "is not valid JSON: " + ec.message() + " at byte " + std::to_string(at);
}

bool has_nul(const json::string_view text) { return text.find('\0') != json::string_view::npos; }

/// Returns the path of the first string with NUL in or below `value`, which is at `path`.
std::optional<std::string> find_nul(const json::value& value, const std::string& path) {
  if (const auto* text = value.if_string()) {
    return has_nul(*text) ? std::optional(path) : std::nullopt;
  }
  if (const auto* list = value.if_array()) {
    for (std::size_t i = 0; i < list->size(); ++i) {
      auto found = find_nul((*list)[i], path + '[' + std::to_string(i) + ']');
      if (found) { return found; }
    }
  }
  if (const auto* object = value.if_object()) {
    for (const auto& member : *object) {
      if (has_nul(member.key())) { return path; }
      std::string below = path.empty() ? "" : path + '.';
      below.append(member.key().data(), member.key().size());
      auto found = find_nul(member.value(), below);
      if (found) { return found; }
    }
  }
  return std::nullopt;
}

}  // namespace

struct JsonReader::Document {
  std::array<unsigned char, kSmallBytes> memory;
  json::monotonic_resource resource{memory.data(), memory.size()};
  json::value root = json::value(json::storage_ptr(&resource));
};

JsonReader::JsonReader(std::string_view text, const Limits& limits)
    : document_(std::make_unique<Document>()) {
  const Field whole = root();
  if (text.size() > limits.values && has_more_values_than(limits.values, text)) {
    whole.complain("must not hold more than " + std::to_string(limits.values) + " values");
    return;
  }
  auto [value, error, parsed] = parse_exactly(text, limits.depth, &document_->resource);
  if (error) {
    whole.complain(explain(error, text, parsed, limits.depth));
    return;
  }
  if (!value.is_object()) {
    whole.complain("must be a JSON object");
    return;
  }
  document_->root = std::move(value);  // same memory resource, so no copy
}

JsonReader::~JsonReader() = default;

Field JsonReader::root() { return {&document_->root, "", problem_}; }

void JsonReader::refuse_nul() {
  const std::optional<std::string> path = find_nul(document_->root, "");
  if (path) { Field(nullptr, *path, problem_).complain("must not hold NUL"); }
}

Members members_of(const Field& object) {
  Members members;
  for (const std::string_view key : object.keys()) {
    members.emplace_back(key, object[key].json());
  }
  return members;
}

}  // namespace murmur::openai

namespace murmur {

std::optional<boost::json::object> parse_object(std::string_view text) {
  boost::system::error_code error;
  boost::json::value parsed = boost::json::parse(text, error);
  if (error || !parsed.is_object()) { return std::nullopt; }
  return std::move(parsed.get_object());
}

const boost::json::object& object_at(const boost::json::object& from, std::string_view key) {
  static const boost::json::object kNone;
  const boost::json::value* value = from.if_contains(key);
  return value != nullptr && value->is_object() ? value->get_object() : kNone;
}

std::string text_at(const boost::json::object& from, std::string_view key) {
  const boost::json::value* value = from.if_contains(key);
  const boost::json::string* text = value == nullptr ? nullptr : value->if_string();
  return text == nullptr ? std::string() : std::string(text->data(), text->size());
}

std::uint64_t count_at(const boost::json::object& from, std::string_view key) {
  const boost::json::value* value = from.if_contains(key);
  if (value == nullptr || !value->is_number()) { return 0; }
  boost::system::error_code not_a_count;  // negative, a fraction, too large
  const auto count = value->to_number<std::uint64_t>(not_a_count);
  return not_a_count ? 0 : count;
}

double number_at(const boost::json::object& from, std::string_view key) {
  const boost::json::value* value = from.if_contains(key);
  if (value == nullptr || !value->is_number()) { return 0; }
  boost::system::error_code ignored;
  return value->to_number<double>(ignored);
}

bool flag_at(const boost::json::object& from, std::string_view key) {
  const boost::json::value* value = from.if_contains(key);
  return value != nullptr && value->is_bool() && value->get_bool();
}

}  // namespace murmur

namespace murmur::openai {
namespace {

namespace json = boost::json;

constexpr std::size_t kPathBytesMax = 200;  // a path may contain a client's names

/// Writes a number as people do: 0.5, 2.
std::string plain(double number) {
  std::string text = std::to_string(number);
  text.erase(text.find_last_not_of('0') + 1);
  if (text.ends_with('.')) { text.pop_back(); }
  return text;
}

std::optional<double> as_real(const json::value& value) {
  if (const auto text = kept_number(value)) {
    if (const auto number = as_number<double>(*text)) { return number; }
    return json::parse(*text).to_number<double>();  // beyond a double's range: infinite or 0
  }
  return value.is_number() ? std::optional(value.to_number<double>()) : std::nullopt;
}

/// Accepts 5, and also 5.0 and 5e0, which some JSON writers produce.
std::optional<std::uint64_t> as_whole(const json::value& value) {
  if (const auto* number = value.if_uint64()) { return *number; }
  if (const auto* number = value.if_int64()) {
    if (*number >= 0) { return static_cast<std::uint64_t>(*number); }
    return std::nullopt;
  }
  constexpr double kExactMax = 9007199254740992.0;  // 2^53
  const std::optional<double> number = as_real(value);
  if (!number || !(*number >= 0 && *number <= kExactMax)) { return std::nullopt; }
  if (std::trunc(*number) != *number) { return std::nullopt; }
  return static_cast<std::uint64_t>(*number);
}

}  // namespace

Field::Field(const json::value* value, std::string path, std::optional<JsonProblem>& problem)
    : value_(value != nullptr && value->is_null() ? nullptr : value),
      path_(std::move(path)),
      problem_(&problem) {}

bool Field::exists() const { return value_ != nullptr; }
bool Field::is_text() const { return exists() && value_->is_string() && !kept_number(*value_); }
bool Field::is_list() const { return exists() && value_->is_array(); }
bool Field::is_object() const { return exists() && value_->is_object(); }

std::size_t Field::size() const {
  if (is_text()) { return value_->get_string().size(); }
  if (is_list()) { return value_->get_array().size(); }
  return is_object() ? value_->get_object().size() : 0;
}

std::optional<double> Field::if_number() const {
  return exists() ? as_real(*value_) : std::nullopt;
}

std::optional<std::string_view> Field::if_text() const { return is_text() ? text() : std::nullopt; }

std::vector<Field> Field::entries() const {
  return is_list() ? items(size()) : std::vector<Field>();
}

Field Field::child(std::string_view name) const {
  if (!is_list()) { return is_object() ? (*this)[name] : Field(nullptr, path_, *problem_); }
  const auto index = as_number<std::size_t>(name);
  return index && *index < size() ? item(*index) : Field(nullptr, path_, *problem_);
}

Field Field::operator[](std::string_view key) const {
  std::string path = path_;
  if (!path.empty()) { path += '.'; }
  path += key;
  const json::value* member = nullptr;
  if (exists()) {
    const json::object* object = value_->if_object();
    if (object == nullptr) {
      complain("must be an object");
    } else {
      member = object->if_contains(key);
    }
  }
  return {member, std::move(path), *problem_};
}

std::optional<std::string_view> Field::text() const {
  if (!exists()) { return std::nullopt; }
  if (is_text()) { return std::string_view(value_->get_string()); }
  complain("must be text");
  return std::nullopt;
}

std::optional<bool> Field::boolean() const {
  if (!exists()) { return std::nullopt; }
  if (const bool* truth = value_->if_bool()) { return *truth; }
  complain("must be true or false");
  return std::nullopt;
}

std::optional<double> Field::number(double min, double max) const {
  if (!exists()) { return std::nullopt; }
  const std::optional<double> number = as_real(*value_);
  if (number && *number >= min && *number <= max) { return number; }
  complain("must be a number from " + plain(min) + " to " + plain(max));
  return std::nullopt;
}

std::optional<std::uint64_t> Field::whole_number(std::uint64_t min, std::uint64_t max) const {
  if (!exists()) { return std::nullopt; }
  const std::optional<std::uint64_t> number = as_whole(*value_);
  if (number && *number >= min && *number <= max) { return number; }
  complain("must be a whole number from " + std::to_string(min) + " to " + std::to_string(max));
  return std::nullopt;
}

std::optional<std::uint32_t> Field::count(std::uint32_t min, std::uint32_t max) const {
  const std::optional<std::uint64_t> number = whole_number(min, max);
  return number ? std::optional(static_cast<std::uint32_t>(*number)) : std::nullopt;
}

std::optional<std::uint32_t> Field::seed() const {
  if (!exists()) { return std::nullopt; }
  if (const auto* number = value_->if_int64()) { return static_cast<std::uint32_t>(*number); }
  if (const auto whole = as_whole(*value_)) { return static_cast<std::uint32_t>(*whole); }
  complain("must be an integer of at most 64 bits");
  return std::nullopt;
}

std::vector<Field> Field::items(std::size_t count_max) const {
  std::vector<Field> fields;
  if (!exists()) { return fields; }
  const json::array* list = value_->if_array();
  if (list == nullptr) {
    complain("must be a list");
  } else if (list->size() > count_max) {
    complain("must have at most " + std::to_string(count_max) + " entries");
  } else {
    for (std::size_t i = 0; i < list->size(); ++i) { fields.push_back(item(i)); }
  }
  return fields;
}

Field Field::first() const {
  if (!exists()) { return {nullptr, path_, *problem_}; }
  const json::array* list = value_->if_array();
  if (list == nullptr) { complain("must be a list"); }
  if (list == nullptr || list->empty()) { return {nullptr, path_, *problem_}; }
  return item(0);
}

std::string Field::json() const { return exists() ? write_exactly(*value_) : "null"; }

std::vector<std::string_view> Field::keys() const {
  std::vector<std::string_view> names;
  if (!exists()) { return names; }
  const json::object* object = value_->if_object();
  if (object == nullptr) {
    complain("must be an object");
    return names;
  }
  for (const auto& member : *object) {
    names.emplace_back(member.key().data(), member.key().size());
  }
  return names;
}

void Field::complain(std::string_view message) const {
  if (problem_->has_value()) { return; }
  const std::string path(utf8_prefix(path_, kPathBytesMax));
  std::string full = path.empty() ? "the body" : path + ":";
  full += ' ';
  full += message;
  *problem_ = JsonProblem{.path = path, .message = std::move(full)};
}

Field Field::item(std::size_t index) const {
  return {&value_->get_array()[index], path_ + '[' + std::to_string(index) + ']', *problem_};
}

}  // namespace murmur::openai
