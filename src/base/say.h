#pragma once

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <iosfwd>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "base/wordings.h"

namespace murmur {

struct CodedSentence;  // say.h

/// English text for people. If say() made it, it also has a code and values, from which a client
/// can make it in another language. It cannot be edited, so the two always agree.
///
/// It reads like a string. A copy into a std::string, or a sum with one, is only the text.
class Sentence {
 public:
  Sentence() = default;
  // NOLINTBEGIN(google-explicit-constructor): any text is a sentence without a code
  Sentence(std::string text) : text_(std::move(text)) {}
  Sentence(const char* text) : text_(text) {}
  operator std::string() const { return text_; }  // a reference could outlive a temporary
  operator std::string_view() const { return text_; }
  // NOLINTEND(google-explicit-constructor)
  explicit Sentence(CodedSentence coded);

  [[nodiscard]] const std::string& text() const { return text_; }
  /// Returns null if it has no code.
  [[nodiscard]] const CodedSentence* coded() const { return coded_.get(); }

  [[nodiscard]] bool empty() const { return text_.empty(); }
  [[nodiscard]] std::size_t size() const { return text_.size(); }
  [[nodiscard]] std::size_t find(std::string_view part) const { return text_.find(part); }
  [[nodiscard]] std::size_t find(char part) const { return text_.find(part); }
  [[nodiscard]] bool starts_with(std::string_view part) const { return text_.starts_with(part); }
  [[nodiscard]] bool ends_with(std::string_view part) const { return text_.ends_with(part); }

  // These take a sentence and any text, in either order.
  template <std::convertible_to<std::string_view> Left, std::convertible_to<std::string_view> Right>
  friend bool operator==(const Left& left, const Right& right) {
    return std::string_view(left).compare(std::string_view(right)) == 0;
  }
  template <std::convertible_to<std::string_view> Left, std::convertible_to<std::string_view> Right>
  friend std::string operator+(const Left& left, const Right& right) {
    return std::string(left).append(right);
  }

 private:
  std::string text_;
  std::shared_ptr<const CodedSentence> coded_;
};

std::ostream& operator<<(std::ostream& out, const Sentence& sentence);

/// A count, a text, or a list of texts. A name is a Sentence without a code.
using SentenceValue = std::variant<std::uint64_t, Sentence, std::vector<Sentence>>;

struct CodedSentence {
  const Wording* wording;
  std::vector<SentenceValue> values;  ///< one for each of value_names(*wording)
};

/// Returns null if kWordings has no such code.
[[nodiscard]] constexpr const Wording* find_wording(std::string_view code) {
  for (const Wording& wording : kWordings) {
    if (wording.code == code) { return &wording; }
  }
  return nullptr;
}

/// Returns the names of a wording's values, in the order of its English text.
[[nodiscard]] std::vector<std::string_view> value_names(const Wording& wording);

/// A code of kWordings that takes so many values. Any other text does not compile.
template <std::size_t kValues>
struct SentenceCode {
  // NOLINTNEXTLINE(google-explicit-constructor): a call names the code by a literal
  consteval SentenceCode(const char* code) : wording(find_wording(code)) {
    const std::string_view english = wording->english;  // an error here: the code is unknown
    if (std::count(english.begin(), english.end(), '{') != std::ptrdiff_t{kValues}) {
      wrong_number_of_values();
    }
  }

  const Wording* wording;

 private:
  static void wrong_number_of_values() {}  // not constexpr, so a call does not compile
};

/// Converts an argument of say(). Requires that a number is not negative.
template <class Value>
[[nodiscard]] SentenceValue sentence_value(const Value& value) {
  if constexpr (std::integral<Value>) {
    return static_cast<std::uint64_t>(value);
  } else if constexpr (std::same_as<Value, Sentence> ||
                       std::same_as<Value, std::vector<Sentence>>) {
    return value;
  } else {
    return Sentence(std::string(value));
  }
}

/// Returns the sentence of kWordings with this code: `say("answers_agree", 3, 4)`. The values are
/// in the order of its English text. Pass text from others, such as an engine's, as a value.
template <class... Values>
[[nodiscard]] Sentence say(SentenceCode<sizeof...(Values)> code, const Values&... values) {
  return Sentence(CodedSentence{code.wording, {sentence_value(values)...}});
}

}  // namespace murmur
