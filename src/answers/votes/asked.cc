#include "answers/votes/asked.h"

#include <algorithm>
#include <utility>

#include "answers/kind/kind.h"
#include "answers/votes/option_form.h"
#include "answers/votes/plain_text.h"

namespace murmur::moa {

Asked asked_by(std::string_view question, const SentenceModel& model) {
  constexpr std::size_t kKeptBytes = 2048;  // each word of an answer is looked up in them
  const std::string own = without_tagged_parts(question);
  std::string lower = plain(own);
  std::vector<std::string> options = listed_options(lower);
  const Wanted wanted = wanted_by(own, options.size(), model);
  const bool yes_or_no = wanted == Wanted::Option && options.empty();
  lower.erase(0, lower.size() - std::min(lower.size(), kKeptBytes));
  return {wanted, words_of(lower), std::move(options), yes_or_no, document::script_of(question)};
}

Asked asked_by(std::string_view question, std::optional<Wanted> stated) {
  Asked asked = asked_by(question, SentenceModel::built_in());
  asked.wanted = stated.value_or(asked.wanted);
  asked.yes_or_no = asked.yes_or_no && asked.wanted == Wanted::Option;
  return asked;
}

std::string_view in_words(Wanted kind) {
  switch (kind) {
    case Wanted::Anything: return "open questions";
    case Wanted::Fact: return "facts";
    case Wanted::Number: return "numbers";
    case Wanted::Option: return "multiple choice";
  }
  return "questions";
}

std::string_view to_string(Wanted kind) {
  switch (kind) {
    case Wanted::Anything: return "open";
    case Wanted::Fact: return "fact";
    case Wanted::Number: return "number";
    case Wanted::Option: return "choice";
  }
  return "open";
}

std::optional<Wanted> wanted_from(std::string_view name) {
  for (const Wanted kind : kKinds) {
    if (to_string(kind) == name) { return kind; }
  }
  return std::nullopt;
}

}  // namespace murmur::moa
