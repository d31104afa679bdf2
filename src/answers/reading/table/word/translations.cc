#include "answers/reading/table/word/translations.h"

#include <algorithm>
#include <array>

#include "base/mime.h"
#include "base/numbers.h"

namespace murmur::moa {
/// The content of translations.txt. The build defines it.
extern const std::string_view kTranslations;
}  // namespace murmur::moa

namespace murmur::table {
namespace {

constexpr auto kTranslatedInto =
    std::to_array<std::string_view>({"eng", "deu", "fra", "spa", "chi_sim", "chi_tra"});

std::string value_in(const SentenceValue& value, std::string_view language) {
  if (const auto* const number = std::get_if<std::uint64_t>(&value)) {
    return std::to_string(*number);
  }
  if (const auto* const one = std::get_if<Sentence>(&value)) { return translated(*one, language); }
  std::string list;
  for (const Sentence& it : std::get<std::vector<Sentence>>(value)) {
    list.append(list.empty() ? "" : ", ") += translated(it, language);
  }
  return list;
}

/// Returns an empty text for English, and if there is no translation.
std::string_view template_of(std::string_view key, std::string_view language) {
  const std::size_t at = moa::kTranslations.find("\n\n" + std::string(key) + "\n");
  std::string_view lines = at == key.npos ? "" : moa::kTranslations.substr(at + 2);
  for (const std::string_view it : kTranslatedInto) {
    const std::string_view line = take_before(lines, "\n");
    if (it == language && it != "eng") { return line; }
  }
  return {};
}

}  // namespace

std::string translated(const Sentence& sentence, std::string_view language) {
  const CodedSentence* const coded = sentence.coded();
  if (coded == nullptr || template_of("table_rows", language).empty()) { return sentence; }
  const std::string_view own = template_of(coded->wording->code, language);
  return translated(own.empty() ? coded->wording->english : own, coded->values, language);
}

std::string translated(std::string_view words, const std::vector<SentenceValue>& values,
                       std::string_view language) {
  std::string_view rest = template_of(words, language);
  if (rest.empty()) { rest = words; }
  std::string text(take_before(rest, "{"));
  for (std::size_t i = 0; !rest.empty(); ++i) {
    text += value_in(values.at(number_or(take_before(rest, "}"), i)), language);
    text += take_before(rest, "{");
  }
  return text;
}

bool shows_calculation(std::string_view answer, const Sentence& query) {
  return std::ranges::any_of(kTranslatedInto, [&](std::string_view it) {
    const std::string line = translated(say("table_calculated", query, "\n"), it);
    return answer.find(line.substr(0, line.rfind('\n'))) != answer.npos;
  });
}

std::string_view calculation_in(std::string_view answer) {
  take_before(answer, "\n\n");
  const std::string_view line = take_before(answer, "\n");
  const bool is_ours = line.find(" → ") != line.npos &&
                       std::ranges::any_of(kTranslatedInto, [&](std::string_view it) {
                         const std::string words =
                             translated(say("table_calculated", "\n", ""), it);
                         return line.starts_with(words.substr(0, words.find('\n')));
                       });
  return is_ours ? line : "";
}

std::string_view without_calculation(std::string_view answer) {
  return calculation_in(answer).empty() ? answer : take_before(answer, "\n\n");
}

}  // namespace murmur::table
