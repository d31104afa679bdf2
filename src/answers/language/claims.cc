#include "answers/language/claims.h"

#include <unicode/uchar.h>

#include <algorithm>
#include <map>
#include <set>

#include "answers/language/language.h"
#include "answers/language/numbers.h"
#include "answers/language/sentences.h"
#include "answers/language/words.h"
#include "base/mime.h"
#include "base/text.h"

namespace murmur::document {
namespace {

constexpr std::string_view kNumerals = "0123456789";
constexpr std::size_t kClaimsMax = 40;
/// A sentence supports a claim if they share this much of the lighter one, by weight.
constexpr double kSharedMin = 0.3;
/// A further source must add this weight: that of two ordinary words.
constexpr double kFurtherWeight = 2;
/// The question's words count this much in the choice among sentences.
constexpr double kAskedWeight = 0.5;

/// Returns "1050.5" for "1,050.50" and "1.050,5". Three digits after a mark are thousands.
std::string value_of_figure(std::string_view figure) {
  const auto read = figure_preferring(figure, figure.find('.') == figure.npos ? '.' : ',');
  if (read) { return shortest_decimal(read->plain); }
  std::string parts;  // of a date or a version
  while (!figure.empty()) {
    parts.append(parts.empty() ? "" : ".") +=
        shortest_decimal(std::string(take_before(figure, ".")));
  }
  return parts;
}

Span span_of(std::string_view part, std::string_view text) {
  const auto begin = static_cast<std::uint32_t>(part.data() - text.data());
  return {begin, begin + static_cast<std::uint32_t>(part.size())};
}

/// Returns all values that a text's figures may have. A mark may also separate cells, or the parts
/// of a date, and a space may separate thousands.
std::set<std::string> values_in(std::string_view text) {
  std::set<std::string> values;
  for (const auto figure : figures_in(text, Spaces::Always)) {
    values.insert(value_of_figure(figure));
  }
  std::uint32_t last_end = 0;
  for (std::string_view figure : figures_in(text)) {
    const Span span = span_of(figure, text);
    const std::string_view gap = Span{last_end, span.begin}.in(text);
    last_end = span.end;
    values.insert(value_of_figure(figure));
    const bool is_among_cells =
        gap.ends_with(',') ||
        (text.substr(span.end).starts_with(',') && !text.substr(span.end).starts_with(", ")) ||
        gap == "-" || gap == ":";
    const bool has_comma = figure.find(',') != figure.npos;
    const bool may_be_cells = has_comma && (is_among_cells || figure.find_first_of(".,") > 3);
    if (!may_be_cells && figure_preferring(figure, '.')) { continue; }
    while (!figure.empty()) {
      values.insert(value_of_figure(take_before(figure, has_comma ? "," : ".")));
    }
  }
  return values;
}

/// Returns the text without what stands between backticks.
std::string without_code(std::string_view text) {
  std::string prose;
  bool is_code = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '`' && (i == 0 || text[i - 1] != '`')) { is_code = !is_code; }
    if (!is_code) { prose += text[i]; }
  }
  return prose;
}

using Content = std::map<Term, double>;

/// A short file cannot show which words are common. But in every language those are short.
Content content_of(std::string_view text) {
  Content content;
  for (const Span span : words_in(text)) {
    const std::string_view word = span.in(text);
    if (word.find_first_not_of("0123456789.,") == word.npos) { continue; }
    const bool is_code = word.find_first_of(kNumerals) != word.npos;
    const double weight = std::clamp((static_cast<double>(word.size()) - 2.5) / 2.5, 0.05, 1.0);
    for (const Term term : terms_in(word)) { content[term] = is_code ? 2 : weight; }
  }
  for (const std::string& value : values_in(text)) {
    for (const Term term : terms_in(value)) { content[term] = value.size() > 1 ? 3 : 0.5; }
  }
  return content;
}

double weight_shared(const Content& some, const Content& others) {
  double sum = 0;
  for (const auto& [term, weight] : some) { sum += others.contains(term) ? weight : 0; }
  return sum;
}

void take_away(Content& from, const Content& taken) {
  std::erase_if(from, [&](const auto& it) { return taken.contains(it.first); });
}

void add_once(std::vector<std::string>& all, std::string_view item) {
  if (std::ranges::count(all, item) == 0) { all.emplace_back(item); }
}

}  // namespace

std::vector<Quote> evidence_for(const Collection& collection, std::span<const Range> passages,
                                std::string_view question, std::string_view answer,
                                std::size_t count) {
  const Content asked = content_of(question);
  Content open = content_of(answer);
  take_away(open, asked);
  std::vector<Content> claims;
  for (const Span span : sentences_in(answer)) {
    if (claims.size() < kClaimsMax) { claims.push_back(content_of(span.in(answer))); }
  }
  // "Yes" claims what the question says.
  if (weight_shared(open, open) < 1) {
    claims.push_back(asked);
    open.insert(asked.begin(), asked.end());
  }
  std::vector<std::pair<Quote, Content>> candidates;
  for (const Range range : passages) {
    for (std::uint32_t i = range.first; i < range.end; ++i) {
      const Source& source = collection.source_of(i);
      for (const Span span : units_in(source, collection.at(i).span)) {
        Content said = content_of(span.in(source.text));
        const double own = std::max(weight_shared(said, said), kFurtherWeight / kSharedMin);
        const bool supports = std::ranges::any_of(claims, [&](const Content& claim) {
          const double shared = weight_shared(claim, said);
          return shared > kSharedMin * std::min(weight_shared(claim, claim), own);
        });
        if (supports) { candidates.emplace_back(Quote{i, span}, std::move(said)); }
      }
    }
  }
  std::vector<Quote> quotes;
  while (quotes.size() < count) {
    const double least = quotes.empty() ? kSharedMin : kFurtherWeight;
    std::erase_if(candidates,
                  [&](const auto& it) { return weight_shared(open, it.second) < least; });
    if (candidates.empty()) { break; }
    const auto best = std::ranges::max_element(candidates, {}, [&](const auto& it) {
      return weight_shared(open, it.second) + (kAskedWeight * weight_shared(asked, it.second));
    });
    quotes.push_back(best->first);
    take_away(open, best->second);
  }
  return quotes;
}

std::vector<std::string> numbers_missing(std::string_view answer, std::string_view known) {
  const std::set<std::string> values = values_in(comparable(known));
  const std::string prose = comparable(without_code(answer));
  std::vector<std::string> missing;
  for (const std::string_view figure : figures_in(prose)) {
    const Span span = span_of(figure, prose);
    const std::string_view before = Span{line_start(prose, span.begin), span.begin}.in(prose);
    const std::string_view after = std::string_view(prose).substr(span.end, 2);
    const bool numbers_item = figure.size() < 3 && before.find_first_not_of(" #*") == before.npos &&
                              (after == ". " || after == ") ");
    const std::string value = value_of_figure(figure);
    if (!numbers_item && value != "0" && !values.contains(value)) { add_once(missing, figure); }
  }
  return missing;
}

std::vector<std::string> names_missing(std::string_view answer, std::string_view known) {
  const Wording wording(known);
  const std::string plain = folded(comparable(known));
  const std::string prose = without_code(answer);
  // German gives every noun a capital.
  const std::size_t words_min = language_of(prose) == "deu" ? 2 : 1;
  std::vector<std::string> missing;
  for (const Span span : sentences_in(prose)) {
    const std::string_view sentence = span.in(prose);
    const std::vector<Span> words = words_in(sentence);
    const auto gap_before = [&](std::size_t i) {
      return Span{words[i - 1].end, words[i].begin}.in(sentence);
    };
    const auto has_capital = [&](std::size_t i) {
      const std::string_view word = words[i].in(sentence);
      return word.substr(0, word.find('\'')).size() > 3 &&
             u_isupper(static_cast<UChar32>(first_code_point(word).code)) != 0;
    };
    for (std::size_t first = 1, end = 2; first < words.size(); first = end++) {
      if (!has_capital(first)) { continue; }
      while (end < words.size() && has_capital(end) && gap_before(end) == " ") { ++end; }
      const std::string_view name = Span{words[first].begin, words[end - 1].end}.in(sentence);
      const bool is_quoted = !opening_mark_at_end(gap_before(first)).empty();
      const bool is_label = gap_before(first).find_first_of(":.|[\n") != sentence.npos ||
                            (end < words.size() && gap_before(end).find(':') != sentence.npos);
      const bool is_missing = is_quoted ? plain.find(comparable(name)) == plain.npos
                                        : end - first >= words_min && wording.share_of(name) < 1;
      if (is_missing && !is_label) { add_once(missing, name); }
    }
  }
  return missing;
}

}  // namespace murmur::document
