#include "answers/language/tally.h"

#include <unicode/uchar.h>

#include <algorithm>
#include <span>
#include <utility>

#include "answers/language/words.h"
#include "base/text.h"

namespace murmur::document {
namespace {

constexpr std::size_t kMentionsKept = 5;

/// Returns the signs between two words that are more than punctuation.
std::string signs_in(std::string_view gap) {
  std::string signs;
  while (!gap.empty()) {
    const auto [sign, size] = first_code_point(gap);
    const bool is_symbol = (U_GET_GC_MASK(static_cast<UChar32>(sign)) & U_GC_S_MASK) != 0;
    if (is_symbol || std::u32string_view(U"#%&@§").find(sign) != std::u32string_view::npos) {
      signs += gap.substr(0, size);
    }
    gap.remove_prefix(size);
  }
  return comparable(signs);
}

/// Returns the length of the signs that make another name of a word, as in "C++" and "F#".
std::size_t name_signs_after(std::string_view text, Span word) {
  const std::size_t end = std::min(text.find_first_not_of("+#", word.end), text.size());
  const bool is_sum = end < text.size() && end == word.end + 1 &&
                      u_isalnum(static_cast<UChar32>(first_code_point(text.substr(end)).code)) != 0;
  return is_sum ? 0 : end - word.end;
}

}  // namespace

Mentions::Mentions(std::string_view phrase) {
  std::uint32_t at = 0;
  for (const Span word : atoms_in(phrase)) {
    const std::string_view gap = Span{std::exchange(at, word.end), word.begin}.in(phrase);
    signs_.push_back(words_.empty() && gap == "-" ? "-" : signs_in(gap));
    words_.push_back(comparable(word.in(phrase)));
  }
  signs_.push_back(signs_in(phrase.substr(at)));
}

std::optional<Span> Mentions::match(std::string_view text, std::span<const Span> words) const {
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (comparable(words[i].in(text)) != words_[i]) { return std::nullopt; }
    if (i == 0) { continue; }
    if (signs_in(Span{words[i - 1].end, words[i].begin}.in(text)) != signs_[i]) {
      return std::nullopt;
    }
  }
  // One space may stand between a word and its sign, as in "5 %".
  std::string_view before = text.substr(0, words.front().begin);
  std::string_view after = text.substr(words.back().end);
  const std::string& first = signs_.front();
  const std::string& last = signs_.back();
  if (!first.empty() && first != "-" && before.ends_with(' ')) { before.remove_suffix(1); }
  if (!last.empty() && after.starts_with(' ')) { after.remove_prefix(1); }
  const bool is_longer = name_signs_after(text, words.back()) > last.size();
  if (!before.ends_with(first) || !after.starts_with(last) || is_longer) { return std::nullopt; }
  return Span{static_cast<std::uint32_t>(before.size() - first.size()),
              static_cast<std::uint32_t>(text.size() - after.size() + last.size())};
}

void Mentions::count_at(const Source& source, Quote quote) {
  const std::string_view before = std::string_view(source.text).substr(0, quote.span.begin);
  if (table_at(source, quote.span.begin) != nullptr) {
    const std::string_view cell = trimmed(before.substr(before.find_last_of("|\n") + 1));
    if (cell.starts_with(kDitto)) { return; }
  }
  ++count_;
  line_starts_ += before.empty() || before.ends_with('\n') ? 1U : 0U;
  if (first_.size() < kMentionsKept) { first_.push_back(quote); }
}

void Mentions::add(const Collection& collection, std::uint32_t passage) {
  const Span own = collection.at(passage).span;
  const Source& source = collection.source_of(passage);
  const auto count = [&](Span span) {
    count_at(source, {passage, {own.begin + span.begin, own.begin + span.end}});
  };
  if (words_.empty()) {  // only signs, such as "€"
    const std::string_view text = collection.text_of(passage);
    const std::string& sign = signs_.front();
    for (auto at = text.find(sign); at != text.npos && !sign.empty();
         at = text.find(sign, at + sign.size())) {
      count({static_cast<std::uint32_t>(at), static_cast<std::uint32_t>(at + sign.size())});
    }
    return;
  }
  // A phrase may go on in the next passage.
  const bool is_last = passage + 1 == collection.passages_of_file(collection.file_of(passage)).end;
  const std::string_view text = collection.text_of({passage, passage + (is_last ? 1 : 2)});
  if (comparable(text).find(words_.front()) == std::string::npos) { return; }
  const std::vector<Span> words = atoms_in(text);
  for (std::size_t i = 0; i + words_.size() <= words.size(); ++i) {
    if (own.begin + words[i].begin >= own.end) { break; }
    if (const auto span = match(text, std::span(words).subspan(i, words_.size()))) { count(*span); }
  }
}

void WordCounts::add(const Collection& collection, std::uint32_t passage) {
  const std::string text = comparable(collection.text_of(passage));
  for (const Span span : words_in(text)) {
    const std::string_view word = std::string_view(text).substr(
        span.begin, span.end - span.begin + name_signs_after(text, span));
    if (word.find_first_not_of("0123456789.,+#") != word.npos) { ++counts_[std::string(word)]; }
  }
}

std::vector<std::pair<std::string, std::uint64_t>> WordCounts::top(std::size_t count) const {
  std::vector<std::pair<std::string, std::uint64_t>> most(std::min(count, counts_.size()));
  const auto comes_first = [](const auto& a, const auto& b) {
    return a.second != b.second ? a.second > b.second : a.first < b.first;
  };
  std::partial_sort_copy(counts_.begin(), counts_.end(), most.begin(), most.end(), comes_first);
  return most;
}

}  // namespace murmur::document
