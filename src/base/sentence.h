#pragma once

#include <concepts>
#include <cstddef>
#include <iosfwd>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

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

}  // namespace murmur
