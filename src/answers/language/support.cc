#include "answers/language/support.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "answers/language/search.h"
#include "answers/language/words.h"

namespace murmur::document {
namespace {

/// The question's terms count this much beside the answer's. They decide between sentences that
/// have the same number or name.
constexpr double kQuestionShare = 0.4;
/// A further sentence is cited if it adds this share of what the first one held.
constexpr double kFurtherShare = 0.35;

std::set<Term> term_set(std::string_view text) {
  const std::vector<Term> terms = terms_in(text);
  return {terms.begin(), terms.end()};
}

struct Sentence {
  Quote quote;
  std::set<Term> terms;
};

std::vector<Sentence> sentences_of(const Collection& collection, std::span<const Range> passages) {
  std::vector<Sentence> sentences;
  for (const Range range : passages) {
    for (std::uint32_t i = range.first; i < range.end; ++i) {
      const Source& source = collection.source_of(i);
      for (const Span span : units_in(source, collection.at(i).span)) {
        sentences.push_back({{i, span}, term_set(span.in(source.text))});
      }
    }
  }
  return sentences;
}

using Weights = std::map<Term, double>;

Weights weights_of(const Collection& collection, std::string_view text) {
  Weights weights = Query().add(text).terms();
  for (auto& [term, weight] : weights) { weight = rarity(collection, term); }
  return weights;
}

double weight_in(const Sentence& sentence, const Weights& weights) {
  double sum = 0;
  for (const auto& [term, weight] : weights) { sum += sentence.terms.contains(term) ? weight : 0; }
  return sum;
}

}  // namespace

std::multiset<std::string> digit_runs_in(std::string_view text) {
  std::multiset<std::string> runs;
  while (text.find_first_of("123456789") != text.npos) {
    text.remove_prefix(text.find_first_of("123456789"));
    text.remove_prefix(runs.emplace(text.substr(0, text.find_first_not_of("0123456789")))->size());
  }
  return runs;
}

std::vector<Quote> support_for(const Collection& collection, std::span<const Range> passages,
                               std::string_view question, std::string_view answer,
                               std::size_t count) {
  const std::vector<Sentence> sentences = sentences_of(collection, passages);
  const Weights asked = weights_of(collection, question);
  Weights open = weights_of(collection, answer);
  // An answer may choose among the question's own words.
  Weights beyond = open;
  std::erase_if(beyond, [&](const auto& it) { return asked.contains(it.first); });
  if (!beyond.empty()) { open = std::move(beyond); }
  std::vector<Quote> quotes;
  double first_gain = 0;
  while (quotes.size() < count) {
    const bool has_gain = std::ranges::any_of(
        sentences, [&](const Sentence& sentence) { return weight_in(sentence, open) > 0; });
    const auto worth = [&](const Sentence& sentence) {
      const double gain = weight_in(sentence, open);
      return has_gain && gain == 0 ? 0 : gain + kQuestionShare * weight_in(sentence, asked);
    };
    const auto best = std::ranges::max_element(sentences, {}, worth);
    if (best == sentences.end() || worth(*best) == 0) { break; }
    const double gain = weight_in(*best, open);
    if (!quotes.empty() && gain <= kFurtherShare * first_gain) { break; }
    first_gain = quotes.empty() ? gain : first_gain;
    quotes.push_back(best->quote);
    std::erase_if(open, [&](const auto& it) { return best->terms.contains(it.first); });
  }
  return quotes;
}

Wording::Wording(std::string_view text, std::string_view given)
    : text_(term_set(text)),
      given_(term_set(given)) {}

std::string Wording::without_foreign_numbers(std::string_view claim) const {
  std::string kept;
  for (const Span span : sentences_in(claim)) {
    const std::string_view sentence = span.in(claim);
    const bool is_invented = std::ranges::any_of(atoms_in(sentence), [&](Span atom) {
      const std::string_view word = atom.in(sentence);
      return word.find_first_of("0123456789") != word.npos && share_of(word) < 1;
    });
    if (!is_invented) { kept.append(kept.empty() ? "" : " ").append(sentence); }
  }
  return kept;
}

double Wording::share_of(std::string_view claim) const {
  double all = 0;
  double found = 0;
  for (const Term term : term_set(claim)) {
    found += text_.contains(term) ? 1 : 0;
    all += text_.contains(term) || !given_.contains(term) ? 1 : 0;
  }
  return all > 0 ? found / all : 0;
}

}  // namespace murmur::document
