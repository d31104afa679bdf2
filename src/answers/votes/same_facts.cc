#include "answers/votes/same_facts.h"

#include <algorithm>
#include <functional>
#include <numeric>
#include <set>
#include <utility>

#include "answers/votes/characters.h"
#include "answers/votes/fact_form.h"
#include "answers/votes/final_answer.h"
#include "answers/votes/plain_text.h"
#include "answers/votes/setting.h"
#include "answers/votes/wording.h"

namespace murmur::moa {
namespace {

using KeySet = std::set<std::string>;

/// One text's fact, and how the text states it.
struct Claimed {
  KeySet words;
  bool denies = false;
  std::vector<StatedWord> statement = {};  // empty if the fact stands elsewhere in the text
};

KeySet key_set_of(std::string_view fact) {
  const std::vector<std::string> keys = word_keys(fact);
  KeySet set(keys.begin(), keys.end());
  // Signs are all that tells "c++" from "c#", and "-5" from "5".
  const bool has_sign = fact.starts_with('-') || fact.find_first_of("+#") != std::string_view::npos;
  return has_sign || (set.empty() && !fact.empty()) ? KeySet{std::string(fact)} : set;
}

/// Returns for each set the smallest set within it, as an index. A set does not count if its larger
/// forms differ, as those of "korea" may: "north korea" and "south korea".
std::vector<std::size_t> cores_of(std::span<const KeySet> sets,
                                  const std::function<bool(std::size_t, std::size_t)>& fits) {
  std::vector<std::size_t> cores(sets.size());
  std::iota(cores.begin(), cores.end(), 0);
  std::vector<std::size_t> smaller_first = cores;
  std::ranges::stable_sort(smaller_first, {}, [&](std::size_t i) { return sets[i].size(); });
  const auto is_part = [&](std::size_t part, std::size_t whole) {
    return !sets[part].empty() && std::ranges::includes(sets[whole], sets[part]) &&
           fits(part, whole);
  };
  std::vector<std::size_t> unambiguous;
  for (const std::size_t part : smaller_first) {
    std::size_t largest = part;
    const bool is_chain = std::ranges::all_of(smaller_first, [&](std::size_t whole) {
      return !is_part(part, whole) || is_part(std::exchange(largest, whole), whole);
    });
    if (is_chain) { unambiguous.push_back(part); }
  }
  for (std::size_t i = 0; i < sets.size(); ++i) {
    const auto core = std::ranges::find_if(unambiguous, [&](auto it) { return is_part(it, i); });
    if (core != unambiguous.end()) { cores[i] = *core; }
  }
  return cores;
}

/// Returns whether a statement has a fact as a whole run of new words. Other new words are then no
/// part of it: "作者是曹雪芹". Without spaces, a whole word may describe it: "物理学家牛顿", unlike
/// the "南" of "南朝鲜".
bool has_as_run(std::span<const StatedWord> statement, const KeySet& fact) {
  KeySet run;
  bool describes = false;
  for (const StatedWord& word : statement) {
    // The dictionary may split off the last character of such a word.
    describes = word.is_new && is_unspaced(first_code_point(word.key).code) &&
                (describes || code_point_count(word.key) > 1) && !fact.contains(word.key);
    if (word.is_new) { run.insert(word.key); }
    if (describes) { run.clear(); }
    if (word.is_new && !word.ends_clause) { continue; }
    if (std::exchange(run, {}) == fact) { return true; }
  }
  return false;
}

/// Gives a sentence the fact of a text that has nothing else, if it states only that one.
void adopt_bare_facts(std::vector<std::string>& answers, std::vector<Claimed>& claims) {
  const auto is_bare = [](const Claimed& claim) {
    return !claim.statement.empty() && std::ranges::all_of(claim.statement, &StatedWord::is_new);
  };
  for (std::size_t i = 0; i < claims.size(); ++i) {
    if (is_bare(claims[i]) || claims[i].denies) { continue; }
    std::set<KeySet> stated;
    std::size_t bare = 0;
    for (std::size_t j = 0; j < claims.size(); ++j) {
      if (!is_bare(claims[j]) || !has_as_run(claims[i].statement, claims[j].words)) { continue; }
      stated.insert(claims[j].words);
      bare = j;
    }
    if (stated.size() != 1) { continue; }
    answers[i] = answers[bare];
    claims[i].words = claims[bare].words;
  }
}

/// Returns the names of a statement, unless its point is a last word without a capital: "Die Farbe
/// ist rot".
KeySet names_of(std::span<const StatedWord> statement) {
  const std::size_t size = statement.size();
  if (size > 1 && statement[size - 1].is_new && !statement[size - 1].is_name &&
      !statement[size - 2].is_name && !is_digit(statement[size - 1].key[0])) {
    return {};
  }
  // Any first word has a capital: "Electric eel".
  const bool is_phrase =
      size > 1 && statement[0].is_name && statement[1].is_new && !statement[1].is_name;
  KeySet names;
  for (const StatedWord& word : statement) {
    if (word.is_name || (word.is_new && (is_phrase || is_digit(word.key[0])))) {
      names.insert(word.key);
    }
  }
  return names;
}

/// Returns whether two statements have different new words between the same neighbours.
bool differ_in_one_place(std::span<const StatedWord> one, std::span<const StatedWord> other) {
  const auto key = [](std::span<const StatedWord> words, std::size_t i) {
    return i < words.size() ? std::string_view(words[i].key) : std::string_view();
  };
  for (std::size_t i = 0; i < one.size(); ++i) {
    for (std::size_t j = 0; j < other.size(); ++j) {
      const bool is_same_place = (i == 0 ? j == 0 : j > 0 && one[i - 1].key == other[j - 1].key) &&
                                 key(one, i + 1) == key(other, j + 1);
      if (is_same_place && one[i].is_new && other[j].is_new && one[i].key != other[j].key) {
        return true;
      }
    }
  }
  return false;
}

/// Gives all texts that agree with one the answer of its core.
void adopt_cores(std::vector<std::string>& answers, std::span<const std::size_t> cores) {
  for (std::size_t i = 0; i < cores.size(); ++i) {
    const std::string own = answers[i];
    const std::string core = answers[cores[i]];
    std::ranges::replace(answers, own, core);
  }
}

/// Returns the only one of these facts that the first sentence of a text contains, or an empty
/// text. A sentence may contain each of the alternatives that its question offers.
std::string fact_given_by(std::string_view text, std::set<std::string> facts, const Asked& asked) {
  std::erase_if(facts, [&](const std::string& fact) {
    const bool is_offered =
        asked.words.find(words_of(fact)) != std::string::npos && has_alternatives(asked.words);
    return fact.empty() || is_offered || !first_sentence_gives(text, fact, asked);
  });
  return facts.size() == 1 ? *facts.begin() : "";
}

}  // namespace

std::vector<std::string> with_facts_joined(std::vector<std::string> answers,
                                           std::span<const std::string_view> texts,
                                           const Asked& asked) {
  std::vector<std::string> read(texts.size());  // the statements are views of these
  std::vector<Claimed> claims;
  for (std::size_t i = 0; i < texts.size(); ++i) {
    claims.push_back({key_set_of(answers[i]), has_denial(answers[i])});
    if (answers[i].empty()) { continue; }
    const Setting setting = setting_for(without_thoughts(texts[i]), asked);
    read[i] = as_read(without_thoughts(texts[i]), setting);
    if (fact_in(read[i], setting) == answers[i]) {
      claims[i].statement = statement_in(read[i], setting);
    }
  }
  adopt_bare_facts(answers, claims);
  const auto deny_alike = [&](std::size_t i, std::size_t j) {
    return claims[i].denies == claims[j].denies;
  };
  std::vector<KeySet> words;
  std::vector<KeySet> names;
  for (const Claimed& claim : claims) {
    words.push_back(claim.words);
    names.push_back(names_of(claim.statement));
  }
  adopt_cores(answers, cores_of(words, deny_alike));
  adopt_cores(answers, cores_of(names, [&](std::size_t i, std::size_t j) {
                return deny_alike(i, j) &&
                       (i == j || !differ_in_one_place(claims[i].statement, claims[j].statement));
              }));
  const std::set<std::string> facts(answers.begin(), answers.end());
  for (std::size_t i = 0; i < answers.size(); ++i) {
    if (answers[i].empty()) { answers[i] = fact_given_by(texts[i], facts, asked); }
  }
  return answers;
}

}  // namespace murmur::moa
