#include "engine/control_names.h"

#include <algorithm>
#include <array>
#include <boost/json.hpp>

#include "api/json/exact_json.h"
#include "engine/gguf_check.h"

namespace murmur::engine {
namespace {

constexpr std::string_view kZeroWidthSpace = "\xe2\x80\x8b";
constexpr std::string_view kReplacementCharacter = "\xef\xbf\xbd";

std::size_t first_character_bytes(std::string_view text) {
  std::size_t bytes = 1;
  while (bytes < text.size() && (static_cast<unsigned char>(text[bytes]) & 0xc0U) == 0x80U) {
    ++bytes;
  }
  return bytes;
}

/// Breaks up the names in JSON values, and notes whether there were any.
class NameBreaker {
 public:
  explicit NameBreaker(const ControlNames& names) : names_(names) {}

  [[nodiscard]] static openai::ExactJson parse(std::string_view text) {
    return openai::parse_exactly(text, kDepthMax);
  }

  /// Visits the member `key` of some object.
  // NOLINTNEXTLINE(misc-no-recursion): at most twice kDepthMax deep
  void visit(boost::json::value& value, std::string_view key, bool is_followed) {
    if (value.is_string() && !openai::kept_number(value)) {
      if (key == "arguments" && !is_in_arguments_) { visit_arguments(value); }
      const boost::json::string& text = value.get_string();
      value = broken_up({text.data(), text.size()}, is_followed);
    } else if (boost::json::array* const list = value.if_array()) {
      // Some templates join the parts of a message without a gap.
      const bool has_parts = key == "content" || key == "system";
      for (boost::json::value& item : *list) {
        visit(item, "", is_followed || (has_parts && &item != &list->back()));
      }
    } else if (boost::json::object* const object = value.if_object()) {
      boost::json::object changed;
      for (auto& member : *object) {
        const std::string name = broken_up({member.key().data(), member.key().size()}, false);
        visit(member.value(), name, is_followed && (name == "text" || name == "content"));
        changed[name] = std::move(member.value());
      }
      *object = std::move(changed);
    }
  }

  [[nodiscard]] bool has_found() const { return found_ > 0; }
  [[nodiscard]] bool is_too_deep() const { return is_too_deep_; }

 private:
  static constexpr std::size_t kDepthMax = 128;

  std::string broken_up(std::string_view text, bool is_followed) {
    std::string out = names_.broken_up(text, is_followed);
    if (out != text) { ++found_; }
    return out;
  }

  /// The arguments of a call are JSON in a text. The server decodes their escapes for the template.
  // NOLINTNEXTLINE(misc-no-recursion): once
  void visit_arguments(boost::json::value& text) {
    auto [arguments, error, parsed_bytes] = parse(text.get_string());
    is_too_deep_ = is_too_deep_ || error == boost::json::error::too_deep;
    if (error) { return; }
    const std::size_t before = found_;
    is_in_arguments_ = true;
    visit(arguments, "", false);
    is_in_arguments_ = false;
    if (found_ > before) { text = openai::write_exactly(arguments); }
  }

  const ControlNames& names_;
  std::size_t found_ = 0;
  bool is_in_arguments_ = false;
  bool is_too_deep_ = false;
};

/// Returns whether llama.cpp may make a control token of a text, whatever type the file gives it:
/// it does so with those that it knows as the end of a turn, or as a mark for filling a gap.
bool looks_like_control(std::string_view text) {
  constexpr std::array<std::string_view, 7> kOthers{
      "<end_of_turn>", "<start_of_turn>", "<EOT>", "<end_of_utterance>",
      "<turn|>",       "<eos>",           "</s>"};
  const bool has_bars = (text.starts_with("<|") && text.ends_with("|>")) ||
                        (text.starts_with("<｜") && text.ends_with("｜>"));
  return (has_bars && text.size() > 4) || std::ranges::find(kOthers, text) != kOthers.end();
}

/// Reads the tokens and their types from the metadata of a GGUF file.
class VocabularyReader {
 public:
  VocabularyReader(std::istream& in, std::uint64_t size) : reader_(in, size) {}

  Result<std::vector<std::string>> control_names() {
    reader_.skip(16);  // the magic, the version and the number of tensors
    const auto entries = reader_.number<std::uint64_t>();
    for (std::uint64_t i = 0; i < entries && !reader_.failed(); ++i) { read_entry(); }
    if (reader_.failed()) { return Error{"its vocabulary cannot be read"}; }
    std::vector<std::string> names;
    for (std::size_t i = 0; i < tokens_.size(); ++i) {
      if ((i < is_control_.size() && is_control_[i]) || looks_like_control(tokens_[i])) {
        names.push_back(std::move(tokens_[i]));
      }
    }
    return names;
  }

 private:
  // Types of values, and of tokens.
  static constexpr std::uint32_t kInt32 = 5;
  static constexpr std::uint32_t kText = 8;
  static constexpr std::uint32_t kList = 9;
  static constexpr std::uint32_t kUnknownToken = 2;
  static constexpr std::uint32_t kControlToken = 3;
  /// A longer name is broken up wherever its beginning stands.
  static constexpr std::size_t kNameBytesMax = 128;

  void read_entry() {
    const std::string key = reader_.string(kNameBytesMax);
    auto type = reader_.number<std::uint32_t>();
    std::uint64_t count = 1;
    if (type == kList) {
      type = reader_.number<std::uint32_t>();
      count = reader_.number<std::uint64_t>();
    }
    const bool has_tokens = key == "tokenizer.ggml.tokens";
    const bool has_types = key == "tokenizer.ggml.token_type" && type == kInt32;
    if (type != kText && !has_types) { return reader_.skip(count * gguf_value_bytes(type)); }
    for (std::uint64_t i = 0; i < count && !reader_.failed(); ++i) {
      if (has_types) {
        const auto kind = reader_.number<std::uint32_t>();
        is_control_.push_back(kind == kUnknownToken || kind == kControlToken);
      } else if (has_tokens) {
        tokens_.push_back(reader_.string(kNameBytesMax));
      } else {
        reader_.skip(reader_.number<std::uint64_t>());
      }
    }
  }

  GgufReader reader_;
  std::vector<std::string> tokens_;
  std::vector<bool> is_control_;
};

}  // namespace

ControlNames::ControlNames(const std::vector<std::string>& names) {
  for (const std::string& name : names) {
    std::uint32_t prefix = 0;
    for (const char byte : name) {
      if (after(prefix, byte) == 0) {
        prefixes_[prefix].longer.emplace_back(byte, static_cast<std::uint32_t>(prefixes_.size()));
        prefixes_.emplace_back();
      }
      prefix = after(prefix, byte);
    }
    prefixes_[prefix].is_name = true;
  }
}

std::uint32_t ControlNames::after(std::uint32_t prefix, char byte) const {
  for (const auto& [next_byte, longer] : prefixes_[prefix].longer) {
    if (next_byte == byte) { return longer; }
  }
  return 0;
}

std::size_t ControlNames::name_bytes(std::string_view text, bool may_go_on) const {
  std::uint32_t prefix = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    prefix = after(prefix, text[i]);
    if (prefix == 0) { return 0; }
    if (prefixes_[prefix].is_name) { return i + 1; }
  }
  return may_go_on && !text.empty() ? text.size() + 1 : 0;
}

std::string ControlNames::broken_up(std::string_view text, bool is_followed) const {
  // A template may trim a text before it appends the next one.
  const std::string_view trimmed = text.substr(0, text.find_last_not_of(" \t\r\n") + 1);
  std::string out;
  out.reserve(text.size());
  for (std::size_t at = 0; at < text.size();) {
    const std::string_view rest = text.substr(at);
    const std::size_t character = first_character_bytes(rest);
    std::size_t name = name_bytes(rest, is_followed);
    if (name == 0 && is_followed && at < trimmed.size()) {
      name = name_bytes(trimmed.substr(at), true);
    }
    out += name > 0 && name <= character ? kReplacementCharacter : rest.substr(0, character);
    if (name > character) { out += kZeroWidthSpace; }
    at += character;
  }
  return out;
}

Result<std::string> ControlNames::broken_up_request(std::string body) const {
  auto [request, error, parsed_bytes] = NameBreaker::parse(body);
  if (error || !request.is_object()) { return Error{"the request is not a JSON object"}; }
  NameBreaker breaker(*this);
  for (const char* const key : {"messages", "system"}) {
    if (auto* const value = request.get_object().if_contains(key)) {
      breaker.visit(*value, key, false);
    }
  }
  if (breaker.is_too_deep()) {
    return Error{"messages: the arguments of a tool call are nested too deeply"};
  }
  if (breaker.has_found()) { body = openai::write_exactly(request); }
  return Result<std::string>(boost::system::in_place_value, std::move(body));
}

Result<std::vector<std::string>> read_control_names(std::istream& in, std::uint64_t size) {
  return VocabularyReader(in, size).control_names();
}

}  // namespace murmur::engine
