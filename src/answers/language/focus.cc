#include "answers/language/focus.h"

#include <algorithm>
#include <array>
#include <memory>
#include <optional>
#include <span>
#include <utility>

#include "answers/language/sentences.h"
#include "answers/language/words.h"
#include "base/mime.h"
#include "base/numbers.h"
#include "base/text.h"

namespace murmur::document {
namespace {

/// The words by which people name a place, in their comparable() forms and between spaces.
struct PlaceWords {
  std::string_view before;  // its number
  std::string_view after;
};
constexpr PlaceWords kPageWords{
    "page pages p p. pp pp. slide slides seite seiten folie folien página páginas pagina pagine "
    "diapositive diapositiva bladzijde sida strona stronie strana straně sayfa halaman trang "
    "страница странице страницы страницу стр стр. слайд слайде сторінка сторінці σελίδα صفحة "
    "الصفحة पृष्ठ หน้า",
    "页 頁 ページ 페이지 쪽"};
constexpr PlaceWords kSectionWords{
    "section sections chapter chapters clause article appendix heading sheet tab § kapitel "
    "abschnitt artikel überschrift blatt tabellenblatt chapitre feuille capítulo sección hoja "
    "capitolo sezione foglio hoofdstuk rozdział rozdziale глава главе раздел разделе статья лист "
    "工作表",
    "章 节 節 条 條 장 절"};
/// After a number, these give a length, unless 第 comes before it.
constexpr std::string_view kLengthWords =
    "页 頁 章 节 節 条 條 ページにまとめ ページで要約 ページ以内 페이지로 쪽으로";
constexpr std::string_view kRangeWords = "- – ~ to through bis à a al до по 到 至 から";
constexpr std::string_view kListWords = ", and und et y e en i и & 、 和 与 與 と";

constexpr std::size_t kPlacesMax = 8;

/// Returns whether a byte begins a letter of a script with spaces between its words.
bool is_word_byte(char byte) {
  return (byte >= 'a' && byte <= 'z') || (static_cast<unsigned char>(byte) & 0xE0U) == 0xC0U;
}

/// Removes one of the words, and the spaces before it, from the start of `rest`.
bool take_word(std::string_view& rest, std::string_view words) {
  const std::string_view text = rest.substr(std::min(rest.find_first_not_of(' '), rest.size()));
  while (!words.empty()) {
    const std::string_view word = take_before(words, " ");
    const bool goes_on =
        text.size() > word.size() && is_word_byte(word[0]) && is_word_byte(text[word.size()]);
    if (!text.starts_with(word) || goes_on) { continue; }
    rest = text.substr(word.size());
    return true;
  }
  return false;
}

bool ends_with_word(std::string_view text, std::string_view words, std::string_view fillers) {
  text = text.substr(0, text.find_last_not_of(fillers) + 1);
  while (!words.empty()) {
    const std::string word = comparable(take_before(words, " "));
    if (!text.ends_with(word)) { continue; }
    const std::size_t at = text.size() - word.size();
    if (at == 0 || !is_word_byte(word[0]) || !is_word_byte(text[at - 1])) { return true; }
  }
  return false;
}

/// Removes a number such as "17", "4.2" or "十七" from the start of `rest`, and returns it in
/// digits.
std::string take_number(std::string_view& rest) {
  constexpr std::u32string_view kDigits = U"十一二三四五六七八九";
  std::string_view text = rest.substr(std::min(rest.find_first_not_of(' '), rest.size()));
  std::string_view digits = text.substr(0, text.find_first_not_of("0123456789."));
  digits = digits.starts_with('.') ? "" : digits.substr(0, digits.find_last_not_of('.') + 1);
  text.remove_prefix(digits.size());
  std::size_t value = 0;
  while (digits.empty() && value < 100) {
    const auto [sign, size] = first_code_point(text);
    const std::size_t digit = kDigits.find(sign);
    if (digit == kDigits.npos) { break; }
    value = digit == 0 ? 10 * std::max<std::size_t>(value, 1) : value + digit;
    text.remove_prefix(size);
  }
  if (!digits.empty() || value > 0) { rest = text; }
  return value > 0 ? std::to_string(value) : std::string(digits);
}

struct NumberRange {
  std::string first;
  std::string last;
};
/// Numbers that a question gives with a word for a place, as in "pages 3 to 5 and 9".
struct NamedNumbers {
  std::vector<NumberRange> ranges;
  Span span;
};

std::vector<NamedNumbers> numbers_named(std::string_view question, const PlaceWords& words) {
  std::vector<NamedNumbers> all;
  for (std::string_view rest = question; !rest.empty() && all.size() < kPlacesMax;) {
    const std::string_view before = question.substr(0, question.size() - rest.size());
    const std::string first = take_number(rest);
    if (first.empty()) {
      rest.remove_prefix(first_code_point(rest).size);
      continue;
    }
    std::vector<NumberRange> ranges{{first, first}};
    for (std::string_view more = rest; ranges.size() < kPlacesMax; rest = more) {
      const bool is_range = take_word(more, kRangeWords);
      const std::string next = is_range || take_word(more, kListWords) ? take_number(more) : "";
      if (next.empty()) { break; }
      if (is_range) {
        ranges.back().last = next;
      } else {
        ranges.push_back({next, next});
      }
    }
    std::string_view after = rest;
    const bool has_word_after = !take_word(after, kLengthWords) || trimmed(before).ends_with("第");
    after = rest;
    // "P1600" is a code, unlike "p. 16" and "page16".
    const bool is_code = question[before.size()] != ' ' && ends_with_word(before, "p pp", "");
    if ((ends_with_word(before, words.before, " #") && !is_code) ||
        (has_word_after && take_word(after, words.after))) {
      all.push_back({std::move(ranges),
                     {static_cast<std::uint32_t>(before.size()),
                      static_cast<std::uint32_t>(question.size() - rest.size())}});
    }
  }
  return all;
}

/// A stretch of one file, and its name for people.
struct Stretch {
  std::size_t file = 0;
  Span span;
  Sentence name;
};

void add_pages(const Source& source, std::size_t file, const NumberRange& range,
               std::vector<Stretch>& stretches) {
  const auto first = number_or<std::size_t>(range.first, 0);
  const std::size_t last = std::min(number_or<std::size_t>(range.last, 0), source.pages.size());
  if (first == 0 || first > last) { return; }
  const auto end = static_cast<std::uint32_t>(last < source.pages.size() ? source.pages[last]
                                                                         : source.text.size());
  stretches.push_back({file,
                       {source.pages[first - 1], end},
                       first == last ? say("place_page", first) : say("place_pages", first, last)});
}

/// Returns the number of a heading such as "4.2 Rent", "Chapter 4" or "第四章"; empty if it has
/// none.
std::string number_of_heading(std::string_view heading) {
  if (!take_word(heading, kSectionWords.before)) { take_word(heading, "第"); }
  return take_number(heading);
}

bool is_in(const std::string& number, const NumberRange& range) {
  if (number == range.first || number == range.last) { return true; }
  const auto whole = as_number<unsigned>(number);
  return whole && *whole > number_or(range.first, 0U) && *whole < number_or(range.last, 0U);
}

bool is_named_by_title(std::string_view question, std::string_view title) {
  title.remove_prefix(std::min(title.find_first_not_of("0123456789. "), title.size()));
  const std::size_t at = title.size() < 2 ? question.npos : question.find(title);
  if (at == question.npos) { return false; }
  std::string_view after = question.substr(at + title.size());
  const bool is_whole = after.empty() || !is_word_byte(after[0]) || !is_word_byte(title.back());
  if (!is_whole || (at > 0 && is_word_byte(question[at - 1]) && is_word_byte(title[0]))) {
    return false;
  }
  after.remove_prefix(std::min(after.find_first_not_of(" \"'"), after.size()));
  std::string_view before = question.substr(0, at);
  before.remove_suffix(opening_mark_at_end(before).size());
  return ends_with_word(before, kSectionWords.before, " \"'") ||
         take_word(after, "section chapter sheet tab");
}

void add_sections(const Source& source, std::size_t file, std::string_view question,
                  std::span<const NamedNumbers> numbers, std::vector<Stretch>& stretches) {
  const auto level = [&](std::size_t i) { return i < source.levels.size() ? source.levels[i] : 1; };
  for (std::size_t i = 0; i < source.headings.size() && stretches.size() <= kPlacesMax; ++i) {
    const std::string_view heading = source.headings[i].in(source.text);
    const std::string title = comparable(heading);
    const std::string number = number_of_heading(title);
    const auto has_number = [&](const NamedNumbers& named) {
      return std::ranges::any_of(named.ranges, [&](const auto& it) { return is_in(number, it); });
    };
    if (!std::ranges::any_of(numbers, has_number) && !is_named_by_title(question, title)) {
      continue;
    }
    const std::uint32_t begin = line_start(source.text, source.headings[i].begin);
    const auto own_level = level(i);
    while (i + 1 < source.headings.size() && level(i + 1) > own_level) { ++i; }
    const bool is_last = i + 1 == source.headings.size();
    const std::uint32_t end = is_last ? static_cast<std::uint32_t>(source.text.size())
                                      : line_start(source.text, source.headings[i + 1].begin);
    // A heading with nothing below it is rather a line of a table of contents.
    if (trimmed(Span{source.headings[i].end, end}.in(source.text)).empty() &&
        level(i) == own_level) {
      continue;
    }
    stretches.push_back({file, {begin, end}, "“" + std::string(heading) + "”"});
  }
}

/// Keeps the files whose whole names are in the question, if there are some.
void keep_named_files(std::string_view question, Focus& focus, std::vector<Sentence>& places) {
  std::vector<Named> named;
  for (const Named& file : focus.files) {
    const std::string name = comparable(file.name.substr(file.name.rfind('/') + 1));
    const std::size_t at = name.find('.') == name.npos ? name.npos : question.find(name);
    if (at != name.npos && (at == 0 || !is_word_byte(question[at - 1]))) { named.push_back(file); }
  }
  if (named.empty() || named.size() == focus.files.size()) { return; }
  focus.files = std::move(named);
  for (const Named& file : focus.files) { places.emplace_back(file.name); }
}

/// Returns each stretch that has text as a document.
std::vector<Named> slices_of(const std::vector<Named>& files,
                             const std::vector<Stretch>& stretches) {
  std::vector<Named> slices;
  for (const Stretch& stretch : stretches) {
    const Document& whole = *files[stretch.file].document;
    const auto passage_at = [&](std::uint32_t byte) {
      const auto at = std::ranges::lower_bound(whole.passages, byte, {},
                                               [](const Passage& it) { return it.span.begin; });
      return static_cast<std::uint32_t>(at - whole.passages.begin());
    };
    const Range passages{passage_at(stretch.span.begin), passage_at(stretch.span.end)};
    if (passages.first == passages.end) { continue; }
    slices.push_back({files[stretch.file].name,
                      std::make_shared<const Document>(slice(whole, passages)), false,
                      stretch.name});
    if (const auto& all = files[stretch.file].closeness;
        all && all->size() == whole.passages.size()) {
      slices.back().closeness = std::make_shared<const std::vector<float>>(
          all->begin() + passages.first, all->begin() + passages.end);
    }
  }
  return slices;
}

}  // namespace

Focus focus_on(std::vector<Named> files, std::string_view question) {
  constexpr std::size_t kQuestionBytesMax = 2000;
  const std::string plain = comparable(utf8_prefix(question, kQuestionBytesMax));
  Focus focus{std::move(files), {}};
  std::vector<Sentence> places;
  keep_named_files(plain, focus, places);
  const std::vector<NamedNumbers> pages = numbers_named(plain, kPageWords);
  const std::vector<NamedNumbers> sections = numbers_named(plain, kSectionWords);
  std::vector<Stretch> stretches;
  for (std::size_t file = 0; file < focus.files.size(); ++file) {
    const Source& source = focus.files[file].document->source;
    for (const NamedNumbers& named : pages) {
      for (const NumberRange& range : named.ranges) { add_pages(source, file, range, stretches); }
    }
    if (pages.empty()) { add_sections(source, file, plain, sections, stretches); }
  }
  if (stretches.size() > kPlacesMax) { stretches.clear(); }  // that names no place in particular
  if (std::vector<Named> slices = slices_of(focus.files, stretches); !slices.empty()) {
    focus.files = std::move(slices);
    for (const Named& it : focus.files) {
      if (std::ranges::count(places, it.place) == 0) { places.push_back(it.place); }
    }
  } else if (!pages.empty()) {
    focus.notes.push_back(say("no_such_page", pages[0].ranges[0].first));
  }
  if (!places.empty()) { focus.notes.push_back(say("only_place_read", places)); }
  return focus;
}

std::string without_places(std::string_view question) {
  std::string plain = comparable(question);
  for (const PlaceWords& words : {kPageWords, kSectionWords}) {
    for (const NamedNumbers& named : numbers_named(plain, words)) {
      const std::size_t size = named.span.end - named.span.begin;
      plain.replace(named.span.begin, size, size, ' ');
    }
  }
  return plain;
}

std::uint64_t pages_in(const Collection& collection) {
  constexpr std::uint64_t kPageTokens = 500;
  std::uint64_t pages = 0;
  for (const Named& file : collection.files()) {
    const Document& it = *file.document;
    const auto page_of = [&](const Passage& passage) {
      return std::ranges::upper_bound(it.source.pages, passage.span.begin);
    };
    pages += it.source.pages.empty() ? (it.tokens + kPageTokens - 1) / kPageTokens
                                     : static_cast<std::uint64_t>(page_of(it.passages.back()) -
                                                                  page_of(it.passages.front())) +
                                           1;
  }
  return pages;
}

}  // namespace murmur::document
