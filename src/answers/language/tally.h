#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "answers/language/document.h"
#include "answers/language/support.h"

// Counts that need no model. Each takes one passage at a time, so that its caller can pause.
namespace murmur::document {

/// The places where a phrase stands as whole words, in any case, and with its signs: "C++" is not
/// "C", nor "$5" "5".
class Mentions {
 public:
  explicit Mentions(std::string_view phrase);
  void add(const Collection& collection, std::uint32_t passage);

  [[nodiscard]] std::uint64_t count() const { return count_; }
  /// Returns how many of them begin a line, as a speaker's name does in a transcript.
  [[nodiscard]] std::uint64_t line_starts() const { return line_starts_; }
  [[nodiscard]] const std::vector<Quote>& first() const { return first_; }

 private:
  [[nodiscard]] std::optional<Span> match(std::string_view text, std::span<const Span> words) const;
  void count_at(const Source& source, Quote quote);

  std::vector<std::string> words_;
  std::vector<std::string> signs_;  // before each word, and after the last
  std::uint64_t count_ = 0;
  std::uint64_t line_starts_ = 0;
  std::vector<Quote> first_;  // a few
};

/// How often each word occurs, in any case. Numbers are no words.
class WordCounts {
 public:
  void add(const Collection& collection, std::uint32_t passage);
  /// Returns the most frequent words and their counts; equal ones in the order of their bytes.
  [[nodiscard]] std::vector<std::pair<std::string, std::uint64_t>> top(std::size_t count) const;

 private:
  std::map<std::string, std::uint64_t> counts_;
};

}  // namespace murmur::document
