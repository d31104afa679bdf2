#include "api/guards/grammar_size.h"

#include <algorithm>
#include <charconv>

namespace murmur::openai {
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
