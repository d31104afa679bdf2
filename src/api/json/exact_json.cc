#include "api/json/exact_json.h"

#include <array>
#include <boost/json/basic_parser_impl.hpp>
#include <boost/json/value_stack.hpp>
#include <cstdint>

#include "api/json/json_writer.h"

namespace murmur::openai {
namespace {

namespace json = boost::json;

constexpr std::string_view kNumberMark = "\xff";  // no part of UTF-8

/// Builds values as Boost's own handler does, except for numbers.
class ExactHandler {
 public:
  using Error = boost::system::error_code;
  using Text = json::string_view;
  // NOLINTBEGIN(readability-identifier-naming): Boost's names
  static constexpr std::size_t max_object_size = json::object::max_size();
  static constexpr std::size_t max_array_size = json::array::max_size();
  static constexpr std::size_t max_key_size = json::string::max_size();
  static constexpr std::size_t max_string_size = json::string::max_size();
  // NOLINTEND(readability-identifier-naming)

  explicit ExactHandler(json::value_stack* stack) : stack_(stack) {}

  static bool on_document_begin(Error&) { return true; }
  static bool on_document_end(Error&) { return true; }
  static bool on_object_begin(Error&) { return true; }
  static bool on_array_begin(Error&) { return true; }
  static bool on_comment_part(Text, Error&) { return true; }
  static bool on_comment(Text, Error&) { return true; }
  bool on_object_end(std::size_t size, Error&) { return stack_->push_object(size), true; }
  bool on_array_end(std::size_t size, Error&) { return stack_->push_array(size), true; }
  bool on_key_part(Text part, std::size_t, Error&) { return stack_->push_chars(part), true; }
  bool on_key(Text rest, std::size_t, Error&) { return stack_->push_key(rest), true; }
  bool on_string_part(Text part, std::size_t, Error&) { return stack_->push_chars(part), true; }
  bool on_string(Text rest, std::size_t, Error&) { return stack_->push_string(rest), true; }
  bool on_bool(bool truth, Error&) { return stack_->push_bool(truth), true; }
  bool on_null(Error&) { return stack_->push_null(), true; }
  // The text comes in one piece, so only a number at its very end has parts.
  bool on_number_part(Text part, Error&) { return begun_.append(part), true; }
  bool on_uint64(std::uint64_t whole, Text, Error&) { return stack_->push_uint64(whole), true; }
  bool on_int64(std::int64_t whole, Text rest, Error& error) {
    return rest == "-0" ? on_double(0, rest, error) : (stack_->push_int64(whole), true);
  }
  bool on_double(double, Text rest, Error&) {
    stack_->push_chars(begun_);
    return stack_->push_string(rest), true;
  }

 private:
  json::value_stack* stack_;
  std::string begun_{kNumberMark};
};

// NOLINTNEXTLINE(misc-no-recursion): the parser has limited the depth
JsonWriter& write_value(JsonWriter& out, const json::value& value) {
  if (const auto number = kept_number(value)) { return out.raw(*number); }
  switch (value.kind()) {
    case json::kind::null: break;
    case json::kind::bool_: return out.value(value.get_bool());
    case json::kind::int64: return out.value(value.get_int64());
    case json::kind::uint64: return out.value(value.get_uint64());
    case json::kind::double_: return out.value(value.get_double());
    case json::kind::string: return out.value(std::string_view(value.get_string()));
    case json::kind::array:
      out.begin_array();
      for (const json::value& entry : value.get_array()) { write_value(out, entry); }
      return out.end_array();
    case json::kind::object:
      out.begin_object();
      for (const auto& it : value.get_object()) { write_value(out.key(it.key()), it.value()); }
      return out.end_object();
  }
  return out.null();
}

}  // namespace

ExactJson parse_exactly(std::string_view text, std::size_t depth_max,
                        const json::storage_ptr& memory) {
  json::parse_options options;
  options.max_depth = static_cast<decltype(options.max_depth)>(depth_max);
  std::array<unsigned char, 4096> scratch{};  // enough for a chunk, which then needs no allocation
  json::value_stack stack({}, scratch.data(), scratch.size());
  stack.reset(memory);
  json::basic_parser<ExactHandler> parser(options, &stack);
  boost::system::error_code error;
  const std::size_t parsed = parser.write_some(false, text.data(), text.size(), error);
  if (!error && parsed < text.size()) { error = json::error::extra_data; }
  return {error ? json::value() : stack.release(), error, parsed};
}

std::optional<std::string_view> kept_number(const json::value& value) {
  const std::string_view text = value.is_string() ? value.get_string() : std::string_view();
  // A caller that took it for a text may have added to it.
  const bool is_kept =
      text.starts_with(kNumberMark) && text.find_first_not_of("0123456789+-.eE", 1) == text.npos;
  return is_kept ? std::optional(text.substr(1)) : std::nullopt;
}

std::string write_exactly(const json::value& value) {
  JsonWriter out;
  return write_value(out, value).take();
}

}  // namespace murmur::openai
