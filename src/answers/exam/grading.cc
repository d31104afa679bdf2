#include "answers/exam/grading.h"

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include <optional>
#include <set>
#include <utility>

#include "answers/language/characters.h"
#include "answers/language/words.h"
#include "answers/trust/repetition.h"
#include "answers/votes/final_answer.h"
#include "answers/votes/sentence.h"
#include "base/text.h"

namespace murmur::moa::exam {
namespace {

constexpr std::size_t kNowhere = std::string_view::npos;

/// Returns a grader that gives `check` only valid UTF-8, without thoughts and loops.
Grader guarded(Grader check) {
  return [check = std::move(check)](std::string_view written) {
    constexpr std::size_t kBytesMax = 16'384;  // more than any max_tokens allows
    written = behind_last(written, "</think>");
    if (written.size() > kBytesMax || written.find("<think>") != kNowhere) { return false; }
    const std::string text = to_valid_utf8(trimmed(written));
    LoopWatch watch;
    watch.push(text);
    return !watch.repeats() && check(text);
  };
}

/// Returns where a text first mentions() a word.
std::optional<std::size_t> mention_in(std::string_view text, std::string_view word) {
  const auto byte = [&](std::size_t at) { return at < text.size() ? text[at] : ' '; };
  const auto is_plain = [](char c) { return is_letter(c) || is_digit(c); };
  // Letters of two bytes are those of Europe and Arabic, which put spaces between words.
  const auto leads_pair = [](char c) {
    return (static_cast<unsigned char>(c) & 0xE0U) == 0xC0 && c != '\xC2';
  };
  const auto joins = [&](std::size_t at) {  // as in 1.5 and 1,500
    return (byte(at) == '.' || byte(at) == ',') && is_digit(byte(at - 1)) && is_digit(byte(at + 1));
  };
  for (std::size_t at = text.find(word); at != kNowhere; at = text.find(word, at + 1)) {
    std::size_t end = at + word.size();
    if (word.size() > 2 && is_letter(word.back()) && byte(end) == 's') { ++end; }
    const bool is_spaced = is_plain(word[0]) || leads_pair(word[0]);
    const bool follows =
        is_plain(byte(at - 1)) || (leads_pair(word[0]) && leads_pair(byte(at - 2)));
    const bool goes_on = is_digit(word.back()) ? is_digit(byte(end)) || joins(end)
                                               : is_letter(word.back()) && is_letter(byte(end));
    if (!(is_spaced && follows) && !joins(at - 1) && !goes_on) { return at; }
  }
  return std::nullopt;
}

Row word_list(std::string_view text) {
  Row words;
  for (const document::Span word : document::words_in(text)) { words.push_back(word.in(text)); }
  return words;
}

bool is_or(std::string_view word, const Language& language) {
  return std::ranges::count(parts_between(language.or_words, ';'), word) > 0;
}

/// Returns whether a comparable text is only a choice of numbers: "3, 4, 5" or "17 or 18".
bool lists_numbers(std::string_view text, const Language& language) {
  std::set<std::string_view> numbers;
  for (const std::string_view word : word_list(text)) {
    if (is_digit(word[0])) {
      numbers.insert(word);
    } else if (!is_or(word, language)) {
      return false;
    }
  }
  return numbers.size() > 1 && text.find('=') == kNowhere;
}

/// Returns the letters of the options that a line names, in its order. "A dog" names none.
std::string letters_in(std::string_view line) {
  const Row words = word_list(line);
  std::string letters;
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (words[i].size() > 1 || kLetters.find(words[i]) == kNowhere) { continue; }
    const bool is_article = words[i] == "A" && i + 1 < words.size() && words[i + 1] != "or" &&
                            words[i + 1].data() == words[i].data() + 2 &&
                            is_letter(words[i + 1][0]);
    if (!is_article && letters.find(words[i]) == kNowhere) { letters += words[i]; }
  }
  return letters;
}

/// Returns whether a text names several options at once, says one twice in a row, or copies
/// their list and picks none.
bool lists_letters(std::string_view text, std::string_view prompt) {
  const std::vector<document::Span> sentences = document::sentences_in(text);
  if (sentences.empty()) { return false; }
  if (letters_in(sentences[0].in(text)).size() > 1) { return true; }
  const Row lines = parts_between(text, '\n');
  const auto stutters = [](auto line, auto next) {
    return line == next && !letters_in(line).empty();
  };
  if (std::ranges::adjacent_find(lines, stutters) != lines.end()) { return true; }
  const auto is_copied = [&](std::string_view line) {
    return letters_in(line).starts_with(line[0]) && prompt.find(line) != kNowhere;
  };
  const auto copied = static_cast<std::size_t>(std::ranges::count_if(lines, is_copied));
  const bool ends_in_list = lines.back().size() < 3 || lines.back()[1] == ')';
  const bool picks =
      letters_in(lines.back()).size() == 1 && (!ends_in_list || copied > kLetters.size());
  return copied > 1 && !picks;
}

/// Returns the words of a comparable text that its prompt does not have.
Row words_beyond(std::string_view prompt, std::string_view text) {
  Row words = word_list(text);
  std::erase_if(words, [&](std::string_view word) { return mentions(prompt, word); });
  return words;
}

/// Returns whether a comparable text begins with three short items: "oslo, bern, rome".
bool lists_names(std::string text, std::string_view prompt) {
  constexpr std::size_t kItemWordsMax = 3;
  constexpr std::size_t kNameBytesMax = 21;  // in a foreign name, each ideograph counts as a word
  for (const std::string_view separator : {",", ";", "/", "、"}) {
    boost::replace_all(text, separator, "\n");
  }
  int items = 0;
  for (const std::string_view item : parts_between(text, '\n')) {
    if (item.ends_with(':') || words_beyond(prompt, item).empty()) { continue; }
    const bool is_name = item.size() <= kNameBytesMax && item.find(' ') == kNowhere;
    if (!is_name && word_list(item).size() > kItemWordsMax) { return false; }
    if (++items == 3) { return true; }
  }
  return false;
}

bool mentions_any(std::string_view text, const Row& spellings) {
  return std::ranges::any_of(
      spellings, [&](std::string_view it) { return mentions(text, document::comparable(it)); });
}

/// Returns whether a comparable sentence has an "or", other than between two accepted spellings.
bool offers_another(std::string_view sentence, const Row& spellings, const Language& language) {
  for (const std::string_view word : parts_between(language.or_words, ';')) {
    std::string_view rest = sentence;
    while (const std::optional<std::size_t> at = mention_in(rest, word)) {
      if (!mentions_any(rest.substr(0, *at), spellings)) { return true; }
      rest.remove_prefix(*at + word.size());
      if (!mentions_any(rest, spellings)) { return true; }
    }
  }
  return false;
}

/// Returns the first sentence that may answer, in comparable form. Skips "Sure!", "It is:" and a
/// repetition of the prompt.
std::string first_statement(std::string_view text, std::string_view prompt, const Row& spellings) {
  for (const document::Span span : document::sentences_in(text)) {
    std::string sentence = document::comparable(span.in(text));
    const bool leads_in = sentence.ends_with('!') || sentence.ends_with(':') ||
                          sentence.ends_with(":**") || words_beyond(prompt, sentence).empty();
    if (!leads_in || mentions_any(sentence, spellings)) { return sentence; }
  }
  return {};
}

/// Returns a text without all that does not matter for a format.
std::string bare(std::string_view text) {
  if (text.starts_with("```") && text.find('\n') != kNowhere) {
    text.remove_prefix(text.find('\n'));
  }
  std::string rest = document::comparable(text);
  for (const std::string_view sign :
       {" ", "\n", "\r", "\t", "`", "*", "。", "“", "”", "«", "»", "「", "」"}) {
    for (std::size_t at = rest.find(sign); at != kNowhere; at = rest.find(sign, at)) {
      rest.erase(at, sign.size());
    }
  }
  rest.erase(rest.find_last_not_of("\"'.") + 1);
  return rest.erase(0, rest.find_first_not_of("\"'"));
}

}  // namespace

bool mentions(std::string_view text, std::string_view word) {
  return mention_in(text, word).has_value();
}

Grader number_grader(std::string prompt, std::string key, const Language& language) {
  return guarded(
      [prompt = std::move(prompt), key = std::move(key), &language](std::string_view text) {
        const std::string all = document::comparable(text);
        const std::string_view end = std::string_view(all).substr(all.find_last_of(":\n") + 1);
        return !lists_numbers(all, language) && !lists_numbers(end, language) &&
               final_answer(text, asked_by(prompt, Wanted::Number)) == key;
      });
}

Grader option_grader(std::string prompt, char key) {
  const std::string form(1, static_cast<char>(key - 'A' + 'a'));
  return guarded([prompt = std::move(prompt), form](std::string_view text) {
    return !lists_letters(text, prompt) &&
           final_answer(text, asked_by(prompt, Wanted::Option)) == form;
  });
}

Grader fact_grader(std::string prompt, Row spellings, Row rivals, const Language& language) {
  return guarded([prompt = std::move(prompt), spellings = std::move(spellings),
                  rivals = std::move(rivals), &language](std::string_view text) {
    const std::string given = document::comparable(prompt);
    const std::string said = first_statement(text, given, spellings);
    const auto is_offered = [&](std::string_view rival) {
      return mentions_any(said, {rival}) && !mentions_any(given, {rival});
    };

    return mentions_any(said, spellings) && std::ranges::none_of(rivals, is_offered) &&
           !offers_another(said, spellings, language) &&
           !lists_names(document::comparable(text), given);
  });
}

Grader paragraph_grader(std::string key, std::vector<std::string> wrong) {
  return guarded([key = std::move(key), wrong = std::move(wrong)](std::string_view text) {
    const std::string said = document::comparable(text);
    const bool has_key = mentions(said, key) || final_answer(text, {Wanted::Number}) == key;
    return has_key && !mentions_any(said, Row(wrong.begin(), wrong.end()));
  });
}

Grader format_grader(std::string key) {
  return guarded([key = std::move(key)](std::string_view text) { return bare(text) == bare(key); });
}

}  // namespace murmur::moa::exam
