#include "answers/language/document.h"

#include <algorithm>
#include <array>
#include <numeric>
#include <set>
#include <utility>

#include "answers/language/words.h"
#include "answers/prompt/token_estimate.h"
#include "base/csv.h"
#include "base/hash.h"
#include "base/result.h"
#include "base/text.h"

namespace murmur::document {
namespace {

/// A passage ends at the first sentence end after this many tokens, and at a paragraph's end after
/// a third of them.
constexpr std::size_t kPassageTokens = 90;
/// Longer sentences, such as lists without stops, are cut between words.
constexpr std::size_t kSentenceBytesMax = 600;
constexpr std::size_t kPartTokensMax = 400;
/// ICU gets a long text in blocks of this size, which bounds its memory.
constexpr std::size_t kBlockBytes = 256U << 10U;

/// Returns the length of the longest beginning of `text` that has at most `most` bytes and, if
/// possible, ends with a line or a word.
std::uint32_t length_within(std::string_view text, std::size_t most) {
  if (text.size() <= most) { return static_cast<std::uint32_t>(text.size()); }
  const std::string_view head = utf8_prefix(text, most);
  for (const char blank : {'\n', ' '}) {
    const std::size_t at = head.rfind(blank);
    if (at != std::string_view::npos && at > most / 2) { return static_cast<std::uint32_t>(at); }
  }
  return static_cast<std::uint32_t>(head.size());
}

/// Returns the places at which a passage must begin, and the end of the text.
std::vector<std::uint32_t> borders_of(const Source& source) {
  std::vector<std::uint32_t> borders = source.pages;
  for (const Span heading : source.headings) {
    borders.push_back(line_start(source.text, heading.begin));
  }
  borders.push_back(static_cast<std::uint32_t>(source.text.size()));
  std::ranges::sort(borders);
  return borders;
}

/// Cuts a stretch of text without borders into passages.
void add_passages(const Source& source, Span stretch, std::vector<Passage>& passages) {
  const std::string_view text = source.text;
  bool is_open = false;
  const auto add = [&](Span span) {
    const auto tokens = static_cast<std::uint32_t>(prompt::estimated_tokens(span.in(text)));
    if (is_open) {
      const Passage& last = passages.back();
      const bool ends_paragraph =
          Span{last.span.end, span.begin}.in(text).find("\n\n") != std::string_view::npos;
      is_open = last.tokens < (ends_paragraph ? kPassageTokens / 3 : kPassageTokens) &&
                span.end - last.span.begin <= 2 * kSentenceBytesMax;
    }
    if (!std::exchange(is_open, true)) { passages.push_back({span}); }
    passages.back().span.end = span.end;
    passages.back().tokens += tokens;
  };
  for (Span sentence : units_in(source, stretch)) {
    const bool is_row = table_at(source, sentence.begin) != nullptr;
    while (sentence.begin < sentence.end) {
      const std::uint32_t end =
          sentence.begin +
          length_within(sentence.in(text), is_row ? kRowBytesMax : kSentenceBytesMax);
      add({sentence.begin, end});
      sentence.begin = static_cast<std::uint32_t>(
          std::min<std::size_t>(text.find_first_not_of(" \n\t", end), sentence.end));
    }
  }
}

void add_parts(Document& document) {
  std::size_t tokens = kPartTokensMax;
  for (std::uint32_t i = 0; i < document.passages.size(); ++i) {
    Passage& passage = document.passages[i];
    if (document.parts.empty() || tokens + passage.tokens > kPartTokensMax) {
      document.parts.push_back({i, i});
      tokens = 0;
    }
    tokens += passage.tokens;
    document.tokens += passage.tokens;
    document.parts.back().end = i + 1;
    passage.part = static_cast<std::uint32_t>(document.parts.size() - 1);
  }
}

void cut(Document& document) {
  const std::string_view text = document.source.text;
  std::uint32_t at = 0;
  for (const std::uint32_t border : borders_of(document.source)) {
    while (at < border) {
      const std::uint32_t end = at + length_within(Span{at, border}.in(text), kBlockBytes);
      add_passages(document.source, {at, end}, document.passages);
      at = end;
    }
  }
  add_parts(document);
}

/// A radix sort keeps the order of the passages, and takes a fifth of the time of std::sort.
void sort_by_term(std::vector<Posting>& postings) {
  std::vector<Posting> sorted(postings.size());
  for (unsigned shift = 0; shift < 32; shift += 8) {
    std::array<std::size_t, 256> places{};
    const auto place = [&](Posting it) -> std::size_t& {
      return places.at((it.term >> shift) % 256);
    };
    for (const Posting it : postings) { ++place(it); }
    std::exclusive_scan(places.begin(), places.end(), places.begin(), std::size_t{0});
    for (const Posting it : postings) { sorted[place(it)++] = it; }
    postings.swap(sorted);
  }
}

void add_postings(Document& document) {
  std::vector<Posting>& postings = document.postings;
  std::array<std::size_t, 1024> recent{};  // for a term's last bits, the posting that was made last
  for (std::uint32_t i = 0; i < document.passages.size(); ++i) {
    const std::vector<Term> terms = terms_in(document.passages[i].span.in(document.source.text));
    document.passages[i].terms = static_cast<std::uint32_t>(terms.size());
    for (const Term term : terms) {
      std::size_t& last = recent.at(term % recent.size());
      const Posting once{term, i & Posting::kPassageMax};
      if (last < postings.size() && postings[last].order() == once.order() &&
          postings[last].times < Posting::kTimesMax) {
        ++postings[last].times;
      } else {
        last = postings.size();
        postings.push_back(once);
      }
    }
  }
  sort_by_term(postings);
}

}  // namespace

std::uint64_t counted_tokens(const Source& source) {
  std::uint64_t tokens = 0;
  std::uint32_t at = 0;
  for (const Table& table : source.tables) {
    tokens += prompt::estimated_tokens(
                  Span{std::exchange(at, table.rows.end), table.rows.begin}.in(source.text)) +
              (prompt::estimated_tokens(table.rows.in(source.text)) / 10);
  }
  return tokens + prompt::estimated_tokens(std::string_view(source.text).substr(at));
}

std::size_t parsed_bytes_max(const Source& source) {
  std::size_t bytes = 0;
  for (const Table& table : source.tables) { bytes += table.rows.end - table.rows.begin; }
  // With its text and its index, a large table then takes less than four times its file.
  return std::min(16 * bytes, std::max<std::size_t>(3 * bytes / 2, 4U << 20U));
}

std::uint32_t line_start(std::string_view text, std::uint32_t byte) {
  return static_cast<std::uint32_t>(text.substr(0, byte).rfind('\n') + 1);
}

Document index(Source source) {
  MURMUR_ASSERT(source.text.size() <= kTextBytesMax);
  Document document{.source = std::move(source)};
  const std::string_view text = document.source.text;
  TraceHash hash;
  hash.add(text);
  document.hash = hash.value();
  cut(document);
  add_postings(document);
  return document;
}

Document slice(const Document& document, Range passages) {
  const auto all = document.passages.begin();
  Document part{.source = document.source,
                .hash = document.hash + (std::uint64_t{passages.first} << 32U) + passages.end,
                .passages = {all + passages.first, all + passages.end}};
  add_parts(part);
  for (const Posting posting : document.postings) {
    if (posting.passage < passages.first || posting.passage >= passages.end) { continue; }
    part.postings.push_back(
        {posting.term, (posting.passage - passages.first) & Posting::kPassageMax, posting.times});
  }
  return part;
}

const Table* table_at(const Source& source, std::uint32_t byte) {
  const auto table = std::ranges::upper_bound(source.tables, byte, {},
                                              [](const Table& it) { return it.rows.end; });
  return table != source.tables.end() && table->rows.begin <= byte ? &*table : nullptr;
}

std::vector<std::string> cells_in(std::string_view row, std::uint32_t separator) {
  std::vector<std::string> cells;
  if (separator != '|') {
    cells = CsvReader(row, static_cast<char>(separator)).next_row().cells;
    for (std::string& cell : cells) { cell = std::string(trimmed(cell)); }
    return cells;
  }
  for (std::size_t at = 0; at <= row.size(); ++at) {
    std::string cell;
    for (; at < row.size() && row[at] != '|'; ++at) {
      at += row.substr(at).starts_with("\\|") ? 1U : 0U;
      cell += row[at];
    }
    cells.emplace_back(trimmed(cell));
  }
  return cells;
}

bool is_table_rule(std::string_view line) {
  return line.find('|') != line.npos && line.find('-') != line.npos &&
         line.find_first_not_of("|-:+ \t") == line.npos;
}

std::vector<Span> units_in(const Source& source, Span stretch) {
  std::vector<Span> units;
  const auto add_sentences = [&](Span prose) {
    if (trimmed(prose.in(source.text)).empty()) { return; }
    for (const Span sentence : sentences_in(prose.in(source.text))) {
      units.push_back({prose.begin + sentence.begin, prose.begin + sentence.end});
    }
  };
  auto row = std::ranges::upper_bound(source.rows, stretch.begin, {}, &Span::end);
  for (; row != source.rows.end() && row->begin < stretch.end; ++row) {
    const Span own{std::max(row->begin, stretch.begin), std::min(row->end, stretch.end)};
    add_sentences({stretch.begin, own.begin});
    units.push_back(own);
    stretch.begin = own.end;
  }
  add_sentences(stretch);
  return units;
}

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

std::uint32_t Collection::passage_at(std::size_t file, std::uint32_t byte) const {
  const std::vector<Passage>& all = files_[file].document->passages;
  const auto passage = std::ranges::upper_bound(all.begin(), all.end() - 1, byte, {},
                                                [](const Passage& it) { return it.span.end; });
  return first_passage_[file] + static_cast<std::uint32_t>(passage - all.begin());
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
  const Range own = files_[file].document->parts[part - first_part_[file]];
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

std::vector<Span> headings_at(const Source& source, std::uint32_t byte) {
  const auto after = std::ranges::upper_bound(source.headings, byte, {}, [&](Span heading) {
    return line_start(source.text, heading.begin);
  });
  std::vector<Span> path;
  unsigned below = UINT8_MAX + 1;
  for (auto i = static_cast<std::size_t>(after - source.headings.begin()); i > 0 && below > 1;) {
    const unsigned level = --i < source.levels.size() ? source.levels[i] : 1;
    if (level >= below) { continue; }
    path.insert(path.begin(), source.headings[i]);
    below = level;
  }
  return path;
}

Place place_of(const Source& source, std::uint32_t byte) {
  const auto page = std::ranges::upper_bound(source.pages, byte) - source.pages.begin();
  const auto line =
      source.has_lines ? 1 + std::ranges::count(Span{0, byte}.in(source.text), '\n') : 0;
  const std::vector<Span> headings = headings_at(source, byte);
  return {static_cast<std::uint32_t>(page), static_cast<std::uint32_t>(line),
          headings.empty() ? std::string_view() : headings.back().in(source.text)};
}

}  // namespace murmur::document
