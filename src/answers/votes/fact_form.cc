#include "answers/votes/fact_form.h"

#include <algorithm>
#include <functional>
#include <numeric>
#include <set>
#include <span>
#include <utility>

#include "answers/language/characters.h"
#include "answers/votes/final_answer.h"
#include "answers/votes/notation.h"
#include "answers/votes/plain_text.h"
#include "answers/votes/sentence.h"
#include "answers/votes/wording.h"
#include "base/mime.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

using StatedWords = std::span<const StatedWord>;

char32_t initial_of(const StatedWord& word) { return first_code_point(word.text).code; }

/// Returns whether a word is as short as articles, prepositions and "is" are in most languages.
bool is_particle_sized(std::string_view word) {
  const char32_t first = first_code_point(word).code;
  const std::size_t letters_max = is_han(first) || is_hangul(first) ? 1 : 3;
  return !is_digit(word[0]) && code_point_count(word) <= letters_max;
}

/// Returns whether a question has this word, or another form of it: "die" for "died". Outside
/// English a name may only add an "s", since "Brasília" is not "Brasil".
bool asks_with(std::span<const std::string> question, const StatedWord& word, bool is_english) {
  constexpr std::size_t kStemMin = 3;
  if (has_phrase(question, {&word.key, 1})) { return true; }
  if (!has_case(initial_of(word)) && !is_english) { return false; }
  const bool is_exact = !is_english && is_capital(initial_of(word));
  return std::ranges::any_of(question, [&](std::string_view other) {
    const bool is_longer = other.size() > word.key.size();
    const std::string_view stem = is_longer ? word.key : other;
    const std::string_view whole = is_longer ? other : word.key;
    return whole.starts_with(stem) && code_point_count(stem) >= kStemMin &&
           (!is_exact || whole.substr(stem.size()) == "s");
  });
}

/// Shape does not show the particles of Chinese, and English has the most answers to tell apart.
bool is_known_particle(const std::string& key) {
  constexpr std::string_view kParticles =
      " the a an of in s is are was were be been by on at to and for with from as it its this that "
      "he she they his her their who which whose called known located refers referring "
      "是 的 为 由 在 了 和 ";
  return kParticles.find(" " + key + " ") != std::string_view::npos;
}

/// Takes from the new words of a clause those that only their shape shows to be grammar, and
/// completes a name that has a word of the question.
void sift_by_shape(std::span<StatedWord> clause) {
  const auto is_name = [&](std::size_t i) { return i < clause.size() && clause[i].is_name; };
  if (clause.size() > 2 && is_name(0) && is_particle_sized(clause[0].text)) {  // "La", "Die"
    const bool leads_noun = clause[1].is_asked && is_capital(initial_of(clause[1]));
    if (leads_noun || code_point_count(clause[0].text) <= 2) {
      clause[0].is_new = clause[0].is_name = false;
    }
  }
  bool name_follows = false;
  for (std::size_t i = clause.size(); i-- > 0;) {
    StatedWord& word = clause[i];
    const bool joins_names = i > 0 && is_name(i - 1) && is_name(i + 1);  // "Leonardo da Vinci"
    const bool leads_name = name_follows && !word.is_name && is_particle_sized(word.text) &&
                            has_case(initial_of(word)) && !joins_names;
    // Japanese writes its grammar in hiragana. A word after the particle of the topic is no such.
    const bool is_grammar = is_hiragana(initial_of(word)) && i > 0 && clause[i - 1].text != "は";
    word.is_new = word.is_new && !leads_name && !is_grammar;
    name_follows = name_follows || word.is_name;
  }
  const std::size_t last = clause.size() - 1;
  if (last >= 2 && is_name(last - 2) && is_capital(initial_of(clause[last])) &&
      clause[last].is_asked && code_point_count(clause[last - 1].text) <= 2) {
    clause[last - 1].is_new = clause[last].is_new = clause[last].is_name =
        true;  // Ciudad de México
  }
}

std::vector<StatedWord> clause_words(std::string_view clause, std::span<const std::string> question,
                                     bool is_english) {
  std::vector<StatedWord> words;
  for (const std::string_view text : split_words(clause)) {
    StatedWord word{text, word_key(text)};
    word.is_asked = asks_with(question, word, is_english);
    word.is_new = !word.is_asked && !is_known_particle(word.key);
    word.is_name = word.is_new && is_capital(initial_of(word));
    if (word.key == "by" && !words.empty()) {  // "written by"
      words.back().is_new = words.back().is_name = false;
    }
    words.push_back(std::move(word));
  }
  if (words.empty()) { return words; }
  words.back().ends_clause = true;
  if (!is_english) { sift_by_shape(words); }
  return words;
}

/// Returns how many half words a word counts. ICU's dictionaries split unknown names into pieces.
std::size_t half_words_in(std::string_view word) {
  return is_unspaced(first_code_point(word).code) && is_particle_sized(word) ? 1 : 2;
}

/// Other words count half beside a name: "fue pintada por Leonardo da Vinci en 1502".
bool has_too_many_new(StatedWords words) {
  const bool has_name =
      words.size() > 1 && std::ranges::any_of(words.subspan(1), &StatedWord::is_name);
  std::size_t halves = 0;
  for (const StatedWord& word : words) {
    if (word.is_new) { halves += has_name && !word.is_name ? 1 : half_words_in(word.text); }
  }
  return halves > 2 * kFactWordsMax;
}

bool says_something(StatedWords words) { return std::ranges::any_of(words, &StatedWord::is_new); }

bool repeats_question(StatedWords words) {
  return std::ranges::any_of(
      words, [](const StatedWord& it) { return it.is_asked && !is_particle_sized(it.text); });
}

/// Returns whether a clause that repeats the question also answers it: it has a name, or ends with
/// new words. "关于首都" only leads up to an answer.
bool settles(StatedWords clause) {
  if (std::ranges::any_of(clause, &StatedWord::is_name)) { return true; }
  const auto last = std::find_if(clause.rbegin(), clause.rend(), [](const StatedWord& word) {
    return word.is_new || !is_particle_sized(word.text);
  });
  return last != clause.rend() && last->is_new;
}

/// Adds the clauses of a sentence to a statement until one of them settles the question.
void add_clauses(std::string_view sentence, std::span<const std::string> question, bool is_english,
                 std::vector<StatedWord>& statement) {
  bool may_end = false;
  while (!sentence.empty()) {
    const std::vector<StatedWord> clause =
        clause_words(take_before(sentence, ", "), question, is_english);
    const std::size_t size = statement.size();
    statement.insert(statement.end(), clause.begin(), clause.end());
    const bool is_denied = has_denial(without_case(clause.empty() ? "" : clause[0].text));
    if (may_end && (is_denied || has_too_many_new(statement))) { return statement.resize(size); }
    // English openers are known, and are gone by now.
    const bool ends_with_name = is_english && !clause.empty() && clause.back().is_name;
    if (ends_with_name && clause.size() > 1) { return; }
    if (!repeats_question(statement) && !is_english) { continue; }
    if (repeats_question(statement) && settles(clause)) { return; }
    may_end = says_something(statement);
  }
}

/// Returns whether the new words of a statement may all be grammar, as "als" is in "Mars ist größer
/// als Venus".
bool has_only_particles(StatedWords words) {
  for (std::size_t i = 0; i < words.size(); ++i) {
    const StatedWord& word = words[i];
    const bool ends = word.ends_clause || is_hiragana(initial_of(words[i + 1]));
    const bool has_new_neighbour =
        !word.ends_clause && words[i + 1].is_new && !has_case(initial_of(word));
    if (word.is_new &&
        (i == 0 || ends || word.is_name || has_new_neighbour || !is_particle_sized(word.text))) {
      return false;
    }
  }
  return true;
}

std::string_view text_of_statement(StatedWords words) {
  return {words.front().text.data(), words.back().text.data() + words.back().text.size()};
}

}  // namespace

std::vector<StatedWord> statement_in(std::string_view text, const Setting& setting) {
  const std::vector<std::string> question = word_keys(setting.asked.words);
  const std::string_view sentence = first_sentence(text);
  std::vector<StatedWord> statement;
  add_clauses(sentence, question, setting.is_english(), statement);
  const std::string_view behind = text_behind(text, sentence);
  const std::string_view second = first_sentence(behind.substr(behind.empty() ? 0 : 1));
  std::vector<StatedWord> sequel;
  add_clauses(second, question, setting.is_english(), sequel);
  const bool is_repeated = std::ranges::any_of(statement, [&](const StatedWord& word) {
    return word.is_new && !is_particle_sized(word.text) &&
           std::ranges::count(sequel, word.key, &StatedWord::key) > 0;
  });
  const bool exclaims =
      behind.starts_with('!') || (behind.starts_with('.') && !setting.is_english());
  const bool may_be_opener =
      exclaims && !repeats_question(statement) && repeats_question(sequel) && !is_repeated;
  if (may_be_opener || trimmed(sentence).ends_with(':')) {
    statement.insert(statement.end(), sequel.begin(), sequel.end());
  }
  return statement;
}

std::optional<std::string> fact_in(std::string_view text, const Setting& setting) {
  const std::vector<StatedWord> words = statement_in(text, setting);
  if (!says_something(words) || has_too_many_new(words)) { return std::nullopt; }
  if (!setting.is_english()) {
    const bool picks = has_alternatives(setting.asked.words) && repeats_question(words);
    const bool denies =
        has_denial(without_case(text_of_statement(words))) && !has_denial(setting.asked.words);
    if (picks || denies || has_only_particles(words)) { return std::nullopt; }
  }
  std::string fact;
  const char* end = nullptr;  // of the last new word
  for (const StatedWord& word : words) {
    if (!word.is_new) { continue; }
    fact.append(end == nullptr || end == word.text.data() ? "" : " ").append(word.text);
    end = word.text.data() + word.text.size();
  }
  return without_case(fact);
}

bool is_brief(std::string_view phrase) {
  const std::string spaced = folded(phrase);
  if (static_cast<std::size_t>(std::ranges::count(spaced, ' ')) >= kFactWordsMax) { return false; }
  std::size_t halves = 0;
  for (const std::string_view word : split_words(spaced)) {
    halves += is_unspaced(first_code_point(word).code) ? half_words_in(word) : 0;
  }
  return halves <= 2 * kFactWordsMax;
}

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
