#include "cli/options/strict_toml.h"

#include <algorithm>
#include <utility>

#include "base/encoding.h"
#include "base/key_spelling.h"

namespace murmur::cli {
namespace {

constexpr std::string_view kTomlPunctuation = " \t\r\n#=,[]{}\"'";

bool is_forbidden_in_toml(char byte) {
  const bool is_space = byte == '\t' || byte == '\n' || byte == '\r';
  return !is_space && (static_cast<unsigned char>(byte) < ' ' || byte == '\x7f');
}

/// Returns the length of the string that begins `text`, or 0 if it is not closed.
std::size_t toml_string_length(std::string_view text) {
  const char quote = text.front();
  const bool is_multi_line = text.starts_with(std::string(3, quote));
  const std::string mark(is_multi_line ? 3 : 1, quote);
  for (std::size_t at = mark.size(); at < text.size(); ++at) {
    if (text[at] == '\n' && !is_multi_line) { break; }
    if (text[at] == '\\' && quote == '"') {
      ++at;
    } else if (text.substr(at).starts_with(mark)) {
      return is_multi_line ? std::min(text.find_first_not_of(quote, at), text.size()) : at + 1;
    }
  }
  return 0;
}

/// Returns a string, given with its quotes, as one whose control characters are escaped.
std::string with_toml_escapes(std::string_view string) {
  if (std::ranges::none_of(string, is_forbidden_in_toml)) { return std::string(string); }
  const bool is_literal = string.starts_with('\'') && !string.starts_with("'''");
  std::string escaped;
  for (const char byte : string) {
    if (is_forbidden_in_toml(byte)) {
      escaped += "\\u00" + to_hex({&byte, 1});
      continue;
    }
    if (is_literal && (byte == '"' || byte == '\\')) { escaped += '\\'; }
    escaped += is_literal && byte == '\'' ? '"' : byte;
  }
  return escaped;
}

bool looks_like_number(std::string_view word) {
  return word.find_first_of("0123456789") != std::string_view::npos &&
         word.find_first_not_of("0123456789+-._eE") == std::string_view::npos;
}

class TomlRewriter {
 public:
  explicit TomlRewriter(std::string_view text) : rest_(text) {}

  Result<std::string> rewrite() {
    while (!rest_.empty()) {
      if (const Result<void> taken = take_token(); !taken) {
        const auto line = std::ranges::count(strict_, '\n') + 1;
        return Error{"line " + std::to_string(line) + ": " + taken.error().message};
      }
    }
    return {boost::system::in_place_value, std::move(strict_)};
  }

 private:
  std::string_view take(std::size_t bytes) {
    const std::string_view token = rest_.substr(0, bytes);
    rest_.remove_prefix(token.size());
    return token;
  }

  Result<void> take_token() {
    const char first = rest_.front();
    if (first == '#') {
      take(rest_.find('\n'));
    } else if (first == '"' || first == '\'') {
      const std::size_t length = toml_string_length(rest_);
      if (length == 0) { return Error{"the text's closing quote is missing"}; }
      strict_ += with_toml_escapes(take(length));
    } else if (kTomlPunctuation.find(first) != std::string_view::npos) {
      return add_punctuation(take(1).front());
    } else {
      return add_word(take(rest_.find_first_of(kTomlPunctuation)));
    }
    return {};
  }

  Result<void> add_punctuation(char mark) {
    if (mark == '{' || (mark == '[' && !is_in_value_)) { return no_tables(); }
    if (mark == '[' && is_in_list_) { return Error{"a list must not contain a list"}; }
    if (mark == '[' || mark == ']') { is_in_list_ = mark == '['; }
    if (mark == '=') { is_in_value_ = true; }
    if (mark == '\n') { is_in_value_ = is_in_list_; }
    strict_ += mark;
    return {};
  }

  Result<void> add_word(std::string_view word) {
    if (word.find("\u00A0") != std::string_view::npos) {
      return Error{"there is a no-break space outside quotes; type an ordinary space instead"};
    }
    if (!is_in_value_) {
      if (word.find('.') != std::string_view::npos) { return no_tables(); }
      strict_ += word;
    } else if (looks_like_number(word)) {
      std::string digits(word);
      std::erase(digits, '_');
      strict_ += '"' + digits + '"';
    } else if (is_same_key(word, "true") || is_same_key(word, "false")) {
      strict_ += is_same_key(word, "true") ? "true" : "false";
    } else {
      return Error{"write text in quotes: \"" + std::string(word) + "\""};
    }
    return {};
  }

  static Error no_tables() { return Error{"tables are not supported; write KEY = VALUE"}; }

  std::string_view rest_;
  std::string strict_;
  bool is_in_value_ = false;
  bool is_in_list_ = false;
};

}  // namespace

Result<std::string> to_strict_toml(std::string_view text) { return TomlRewriter(text).rewrite(); }

}  // namespace murmur::cli
