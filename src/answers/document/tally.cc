#include "answers/document/tally.h"

#include <algorithm>
#include <span>

#include "answers/document/words.h"

namespace murmur::document {
namespace {

constexpr std::size_t kMentionsKept = 5;

}  // namespace

Mentions::Mentions(std::string_view phrase) {
  for (const Span word : atoms_in(phrase)) { words_.push_back(comparable(word.in(phrase))); }
}

void Mentions::add(const Collection& collection, std::uint32_t passage) {
  if (words_.empty()) { return; }
  // A phrase may go on in the next passage.
  const Span own = collection.at(passage).span;
  const bool is_last = passage + 1 == collection.passages_of_file(collection.file_of(passage)).end;
  const std::string_view text = collection.text_of({passage, passage + (is_last ? 1 : 2)});
  if (comparable(text).find(words_.front()) == std::string::npos) { return; }
  const std::vector<Span> words = atoms_in(text);
  const std::string& whole = collection.source_of(passage).text;
  for (std::size_t i = 0; i + words_.size() <= words.size(); ++i) {
    const std::size_t end = i + words_.size();
    const bool is_here =
        std::ranges::equal(words_, std::span(words).subspan(i, words_.size()), {}, {},
                           [&](Span word) { return comparable(word.in(text)); });
    if (!is_here || own.begin + words[i].begin >= own.end) { continue; }
    const Span span{own.begin + words[i].begin, own.begin + words[end - 1].end};
    ++count_;
    line_starts_ += span.begin == 0 || whole[span.begin - 1] == '\n' ? 1U : 0U;
    if (first_.size() < kMentionsKept) { first_.push_back({passage, span}); }
  }
}

void WordCounts::add(const Collection& collection, std::uint32_t passage) {
  const std::string text = comparable(collection.text_of(passage));
  for (const Span span : words_in(text)) {
    const std::string_view word = span.in(text);
    if (word.find_first_not_of("0123456789.,") != word.npos) { ++counts_[std::string(word)]; }
  }
}

std::vector<std::pair<std::string, std::uint64_t>> WordCounts::top(std::size_t count) const {
  std::vector<std::pair<std::string, std::uint64_t>> most;
  for (const auto& [word, times] : counts_) {
    const auto place = std::ranges::partition_point(
        most, [least = times](const auto& it) { return it.second >= least; });
    if (static_cast<std::size_t>(place - most.begin()) >= count) { continue; }
    most.emplace(place, word, times);
    most.resize(std::min(most.size(), count));
  }
  return most;
}

}  // namespace murmur::document
