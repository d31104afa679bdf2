#include "answers/language/search.h"

#include <algorithm>
#include <cmath>

#include <functional>
#include <iterator>
#include <utility>

#include "answers/language/words.h"
#include "base/result.h"
#include "base/text.h"

namespace murmur::document {
namespace {

/// The passage with the closest meaning counts this much beside the best one by its words.
constexpr double kMeaningWeight = 0.8;
/// The few words that two languages share say little.
constexpr double kForeignWordsWeight = 0.3;
/// So many passages at most stand out by their meaning.
constexpr std::size_t kClosePassages = 40;

// BM25's k1 and b. Passages are of similar length, so length counts less than usual.
constexpr double kSaturation = 1.2;
constexpr double kLengthEffect = 0.5;
/// A term in a neighbour of the same paragraph counts this much: "she" stands for its name.
constexpr double kNeighbourShare = 0.3;
/// Texts begin with their main facts. The first passage counts twice, and the effect ends here.
constexpr double kOpeningPassages = 24;
/// A longer text is searched by its first so many different terms.
constexpr std::size_t kQueryTermsMax = 400;

/// A passage gets this share of the score of a chosen one that names it, or shares a rare word.
constexpr double kNamedLink = 0.5;
constexpr double kRareLink = 0.1;
constexpr std::size_t kNamingPassages = 3;    // only the best ones name others
constexpr std::size_t kNamePassagesMax = 24;  // a word in more passages links nothing
constexpr std::size_t kRarePassagesMax = 2;
constexpr std::size_t kTitleTerms = 6;
constexpr std::size_t kTitleBytes = 80;
constexpr double kTitleNamed = 0.8;  // the share of a title that must stand in the naming passage
/// A passage with less than this share of the best score would only distract.
constexpr double kWorthReading = 0.08;
constexpr std::size_t kCompleteTermsMin = 4;  // fewer stand together by chance

/// Calls `take(passage, times)` for each passage that has the term, in order. A file's name counts
/// as a part of each of its passages.
template <class Take>
void each_passage_with(const Collection& collection, Term term, const Take& take,
                       const std::function<bool()>& is_enough = nullptr) {
  for (std::size_t file = 0; file < collection.files().size() && !(is_enough && is_enough());
       ++file) {
    const std::vector<Posting>& postings = collection.files()[file].document->postings;
    const Range all = collection.passages_of_file(file);
    auto next = std::ranges::lower_bound(postings, term, {}, &Posting::term);
    const auto take_next = [&](std::uint32_t passage, double in_name) {
      double times = in_name;
      for (; next != postings.end() && next->term == term && next->passage == passage; ++next) {
        times += next->times;
      }
      take(all.first + passage, times);
    };
    if (collection.is_named(file, term)) {
      for (std::uint32_t i = 0; i < all.end - all.first; ++i) { take_next(i, 1); }
    }
    while (next != postings.end() && next->term == term) { take_next(next->passage, 0); }
  }
}

double rarity_of(const Collection& collection, std::size_t passages) {
  const auto with = static_cast<double>(passages);
  return std::log1p((collection.passages() - with + 0.5) / (with + 0.5));
}

bool begins_paragraph(const Collection& collection, std::uint32_t passage) {
  if (passage == collection.passages_of_file(collection.file_of(passage)).first) { return true; }
  const Span gap{collection.at(passage - 1).span.end, collection.at(passage).span.begin};
  return gap.in(collection.source_of(passage).text).find("\n\n") != std::string_view::npos;
}

std::vector<double> bm25(const Collection& collection, const Query& query) {
  const std::uint32_t size = collection.passages();
  std::vector<double> lengths(size);
  std::vector<bool> continues(size + 1);
  double usual = 1;
  for (std::uint32_t i = 0; i < size; ++i) {
    lengths[i] = collection.at(i).terms;
    usual += lengths[i] / size;
    continues[i] = !begins_paragraph(collection, i);
  }
  std::vector<double> scores(size);
  std::vector<double> times(size);
  for (const auto& [term, weight] : query.terms()) {
    std::size_t with = 0;
    each_passage_with(collection, term, [&](std::uint32_t passage, double own) {
      ++with;
      times[passage] += own;
      if (continues[passage]) { times[passage - 1] += kNeighbourShare; }
      if (continues[passage + 1]) { times[passage + 1] += kNeighbourShare; }
    });
    const double worth = weight * rarity_of(collection, with);
    for (std::uint32_t i = 0; with > 0 && i < size; ++i) {
      const double here = std::exchange(times[i], 0);
      const double length = 1 - kLengthEffect + kLengthEffect * lengths[i] / usual;
      scores[i] += worth * here / (here + kSaturation * length);
    }
  }
  return scores;
}

/// Returns for each passage how far its meaning stands out: 1 for the closest, 0 for the usual one
/// and for one without a vector. Empty if there are no vectors.
std::vector<double> meaning_scores(const Collection& collection) {
  std::vector<double> scores(collection.passages(), NAN);
  std::vector<float> known;
  for (std::size_t file = 0; file < collection.files().size(); ++file) {
    const auto& closeness = collection.files()[file].closeness;
    const Range all = collection.passages_of_file(file);
    if (!closeness || closeness->size() != all.end - all.first) { continue; }
    std::ranges::copy(*closeness, scores.begin() + all.first);
    std::ranges::copy_if(*closeness, std::back_inserter(known),
                         [](float it) { return !std::isnan(it); });
  }
  if (known.size() < 2) { return {}; }
  // Each model has its own scale.
  const auto usual =
      known.begin() + static_cast<std::ptrdiff_t>(std::min(known.size() / 2, kClosePassages));
  std::ranges::nth_element(known, usual, std::ranges::greater());
  const double span = std::ranges::max(known) - *usual + 1e-6;
  for (double& score : scores) { score = score > *usual ? (score - *usual) / span : 0; }
  return scores;
}

/// Joins the meaning to the scores of the words.
void add_meaning(const Collection& collection, const Query& query, std::vector<double>& scores) {
  const std::vector<double> meaning = meaning_scores(collection);
  if (meaning.empty()) { return; }

  const double words =
      (query.is_foreign ? kForeignWordsWeight : 1) / (std::ranges::max(scores) + 1e-9);
  for (std::size_t i = 0; i < scores.size(); ++i) {
    scores[i] = (words * scores[i]) + (kMeaningWeight * meaning[i]);
  }
}

/// If a sentence has every word of the query that the documents have at all, passages without such
/// a sentence are near misses. In a list of similar entries, a small model would mix them up.
void prefer_complete_matches(const Collection& collection, const Query& query,
                             std::vector<Hit>& hits) {
  std::vector<Term> known;
  for (const auto& term : query.terms()) {
    if (term.second > kAsideWeight && !passages_with(collection, term.first, 0).empty()) {
      known.push_back(term.first);
    }
  }
  const auto is_complete = [&](const Hit& hit) {
    const std::string_view text = collection.text_of(hit.passage);
    return std::ranges::any_of(sentences_in(text), [&](Span sentence) {
      std::vector<Term> terms = terms_in(sentence.in(text));
      std::ranges::sort(terms);
      return std::ranges::includes(terms, known);
    });
  };
  if (known.size() < kCompleteTermsMin) { return; }
  const auto misses = std::stable_partition(hits.begin(), hits.end(), is_complete);
  if (misses == hits.begin()) { return; }
  const double share =
      kWorthReading / 2 * (misses - 1)->score / std::ranges::max(hits, {}, &Hit::score).score;
  std::for_each(misses, hits.end(), [&](Hit& hit) { hit.score *= share; });
}

/// "And this one?" is about the file that came with it, although its words fit an older one better.
/// So that file's best passages and its opening come first. Returns false if no file is new.
bool prefer_new_files(const Collection& collection, std::vector<Hit>& hits) {
  constexpr double kOldShare = 0.6;
  constexpr double kOpeningShare = 0.65;
  constexpr double kNewOpeningPassages = 4;
  if (std::ranges::none_of(collection.files(), &Named::is_new)) { return false; }
  std::vector<double> best(collection.files().size(), 1e-9);
  for (const Hit& hit : hits) {
    double& its = best[collection.file_of(hit.passage)];
    its = std::max(its, hit.score);
  }
  const double top = std::ranges::max(best);
  for (Hit& hit : hits) {
    const std::size_t file = collection.file_of(hit.passage);
    const double place =
        (hit.passage - collection.passages_of_file(file).first) / kNewOpeningPassages;
    hit.score = collection.files()[file].is_new
                    ? std::max(hit.score / best[file], kOpeningShare * (1 - place))
                    : kOldShare * hit.score / top;
  }
  return true;
}

/// Returns whether the passage begins a paragraph with a name that has `term`, and is in `named`.
bool is_headed_by(const Collection& collection, std::uint32_t passage, Term term,
                  const std::set<Term>& named) {
  if (!begins_paragraph(collection, passage)) { return false; }
  const std::string_view text = collection.text_of(passage);
  std::vector<Term> title = terms_in(utf8_prefix(text.substr(0, text.find('\n')), kTitleBytes));
  title.resize(std::min(title.size(), kTitleTerms));
  if (std::ranges::count(title, term) == 0) { return false; }
  double all = 0;
  double shared = 0;
  for (const Term word : title) {
    const double worth = rarity(collection, word);
    all += worth;
    shared += named.contains(word) ? worth : 0;
  }
  return shared >= kTitleNamed * all;
}

/// The passages that may still be chosen.
struct Candidate {
  double score = 0;
  double link = 0;
};
using Candidates = std::map<std::uint32_t, Candidate>;

void add_links(const Collection& collection, Hit from, bool names, const Query& query,
               Candidates& candidates) {
  const std::vector<Term> listed = terms_in(collection.text_of(from.passage));
  const std::set<Term> terms(listed.begin(), listed.end());
  for (const Term term : terms) {
    if (query.terms().contains(term)) { continue; }
    const std::vector<std::uint32_t> others = passages_with(collection, term, kNamePassagesMax);
    if (others.size() > kNamePassagesMax) { continue; }
    for (const std::uint32_t other : others) {
      if (other == from.passage) { continue; }
      // A rare link keeps its strength along a chain.
      double link = others.size() <= kRarePassagesMax ? std::min(kRareLink, from.score) : 0;
      if (names && is_headed_by(collection, other, term, terms)) { link = kNamedLink * from.score; }
      if (link > 0) { candidates[other].link = std::max(candidates[other].link, link); }
    }
  }
}

}  // namespace

std::vector<std::uint32_t> passages_with(const Collection& collection, Term term,
                                         std::size_t most) {
  std::vector<std::uint32_t> passages;
  each_passage_with(
      collection, term, [&](std::uint32_t it, double) { passages.push_back(it); },
      [&] { return passages.size() > most; });
  return passages;
}

Query& Query::add(std::string_view text, double weight) {
  const std::size_t most = terms_.size() + kQueryTermsMax;
  for (const Term term : terms_in(text)) {
    if (terms_.size() == most) { break; }
    terms_[term] = std::max(terms_[term], weight);
  }
  return *this;
}

double rarity(const Collection& collection, Term term) {
  std::size_t with = 0;
  each_passage_with(collection, term, [&](std::uint32_t, double) { ++with; });
  return rarity_of(collection, with);
}

std::vector<Hit> search(const Collection& collection, const Query& query, std::size_t count,
                        const std::set<std::uint32_t>& seen) {
  std::vector<double> scores = bm25(collection, query);
  add_meaning(collection, query, scores);

  std::vector<Hit> hits;
  for (std::size_t file = 0; file < collection.files().size(); ++file) {
    const Range all = collection.passages_of_file(file);
    const double opening = std::min(kOpeningPassages, (all.end - all.first) / 4.0);
    for (std::uint32_t i = all.first; i < all.end; ++i) {
      if (seen.contains(i)) { continue; }
      hits.push_back(
          {i, scores[i] * (query.is_foreign ? 1 : 2 - std::min(1.0, (i - all.first) / opening))});
    }
  }
  const bool has_new = prefer_new_files(collection, hits);
  const auto last = hits.begin() + static_cast<std::ptrdiff_t>(std::min(count, hits.size()));
  std::partial_sort(hits.begin(), last, hits.end(), [](const Hit& a, const Hit& b) {
    return std::pair(-a.score, a.passage) < std::pair(-b.score, b.passage);
  });
  hits.erase(last, hits.end());
  if (!has_new && !query.is_foreign) { prefer_complete_matches(collection, query, hits); }
  const double best = hits.empty() ? 0 : hits.front().score;
  for (Hit& hit : hits) { hit.score = best > 0 ? hit.score / best : 0; }
  return hits;
}

std::vector<std::uint32_t> choose(const Collection& collection, std::span<const Hit> hits,
                                  const Query& query, std::uint64_t tokens) {
  MURMUR_ASSERT(!hits.empty());
  Candidates candidates;
  for (const Hit& hit : hits) { candidates[hit.passage].score = hit.score; }
  const double least = kWorthReading * std::ranges::max(hits, {}, &Hit::score).score;
  const auto worth = [](const auto& it) { return it.second.score + it.second.link; };
  std::vector<std::uint32_t> chosen;
  std::uint64_t used = 0;
  while (!candidates.empty()) {
    const auto best = std::ranges::max_element(candidates, {}, worth);
    const Hit hit{best->first, best->second.score > least ? best->second.score : worth(*best)};
    if (worth(*best) < least) { break; }
    candidates.erase(best);
    const std::uint32_t size = collection.at(hit.passage).tokens;
    const bool fits = chosen.empty() || used + size <= tokens;
    if (!fits || std::ranges::count(chosen, hit.passage) > 0) { continue; }
    used += size;
    chosen.push_back(hit.passage);
    add_links(collection, hit, chosen.size() <= kNamingPassages, query, candidates);
  }
  return chosen;
}

double share_known(const Collection& collection, std::string_view text) {
  double all = 0;
  double known = 0;
  const Query query = Query().add(text);
  for (const auto& [term, weight] : query.terms()) {
    const std::size_t with = passages_with(collection, term, SIZE_MAX).size();
    all += rarity_of(collection, with);
    known += with > 0 ? rarity_of(collection, with) : 0;
  }
  return all > 0 ? known / all : 0;
}

std::vector<Range> as_ranges(const Collection& collection, std::vector<std::uint32_t> passages) {
  std::ranges::sort(passages);
  std::vector<Range> ranges;
  for (const std::uint32_t passage : passages) {
    const bool joins = !ranges.empty() && passage <= ranges.back().end &&
                       collection.file_of(passage) == collection.file_of(ranges.back().first);
    if (!joins) { ranges.push_back({passage, passage}); }
    ranges.back().end = passage + 1;
  }
  return ranges;
}

}  // namespace murmur::document
