#include "answers/document/collection.h"

#include <algorithm>
#include <set>

#include "answers/document/words.h"
#include "base/assert.h"

namespace murmur::document {
namespace {

/// Returns the index of the last of these ascending numbers that is at most `number`.
std::size_t last_within(const std::vector<std::uint32_t>& firsts, std::uint32_t number) {
  MURMUR_ASSERT(number < firsts.back());
  return static_cast<std::size_t>(std::ranges::upper_bound(firsts, number) - firsts.begin()) - 1;
}

}  // namespace

Collection::Collection(std::span<const Named> files) : files_(files) {
  for (const Named& file : files) {
    const Document& document = *file.document;
    first_passage_.push_back(passages() + static_cast<std::uint32_t>(document.passages.size()));
    first_part_.push_back(parts() + static_cast<std::uint32_t>(document.parts.size()));
    names_.push_back(files.size() > 1 ? terms_in(file.name) : std::vector<Term>());
    tokens_ += document.tokens;
  }
}

std::size_t Collection::file_of(std::uint32_t passage) const {
  return last_within(first_passage_, passage);
}

Range Collection::passages_of_file(std::size_t file) const {
  return {first_passage_[file], first_passage_[file + 1]};
}

bool Collection::is_named(std::size_t file, Term term) const {
  return std::ranges::count(names_[file], term) > 0;
}

const Source& Collection::source_of(std::uint32_t passage) const {
  return files_[file_of(passage)].document->source;
}

const Passage& Collection::at(std::uint32_t passage) const {
  const std::size_t file = file_of(passage);
  return files_[file].document->passages[passage - first_passage_[file]];
}

std::uint32_t Collection::part_of(std::uint32_t passage) const {
  return first_part_[file_of(passage)] + at(passage).part;
}

Range Collection::passages_of_part(std::uint32_t part) const {
  const std::size_t file = last_within(first_part_, part);
  const Part& own = files_[file].document->parts[part - first_part_[file]];
  return {first_passage_[file] + own.first, first_passage_[file] + own.end};
}

std::string_view Collection::text_of(Range passages) const {
  MURMUR_ASSERT(file_of(passages.first) == file_of(passages.end - 1));
  const Span span{at(passages.first).span.begin, at(passages.end - 1).span.end};
  return span.in(source_of(passages.first).text);
}

std::uint64_t Collection::tokens_of(Range passages) const {
  std::uint64_t tokens = 0;
  for (std::uint32_t i = passages.first; i < passages.end; ++i) { tokens += at(i).tokens; }
  return tokens;
}

std::size_t parts_in(const Collection& collection, std::span<const Range> passages) {
  std::set<std::uint32_t> parts;
  for (const Range range : passages) {
    for (std::uint32_t i = range.first; i < range.end; ++i) { parts.insert(collection.part_of(i)); }
  }
  return parts.size();
}

std::string_view heading_at(const Source& source, std::uint32_t byte) {
  const auto after = std::ranges::upper_bound(source.headings, byte, {}, [&](Span heading) {
    return line_start(source.text, heading.begin);
  });
  return after == source.headings.begin() ? std::string_view() : (after - 1)->in(source.text);
}

Place place_of(const Source& source, std::uint32_t byte) {
  const auto page = std::ranges::upper_bound(source.pages, byte) - source.pages.begin();
  const auto line =
      source.has_lines ? 1 + std::ranges::count(Span{0, byte}.in(source.text), '\n') : 0;
  return {static_cast<std::uint32_t>(page), static_cast<std::uint32_t>(line),
          heading_at(source, byte)};
}

}  // namespace murmur::document
