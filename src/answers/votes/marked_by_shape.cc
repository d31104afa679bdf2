#include "answers/votes/marked_by_shape.h"

#include <algorithm>
#include <set>
#include <utility>

#include "answers/votes/characters.h"
#include "answers/votes/concluded.h"
#include "answers/votes/fact_form.h"
#include "answers/votes/number_form.h"
#include "answers/votes/number_words.h"
#include "answers/votes/option_form.h"
#include "answers/votes/plain_text.h"
#include "answers/votes/sentence.h"
#include "answers/votes/wording.h"
#include "base/trim.h"

namespace murmur::moa {

std::optional<std::string> bold_answer(std::string_view markdown, const Setting& setting) {
  const Asked& asked = setting.asked;
  const auto forms_in = [&](std::string_view part) {
    std::set<std::string> forms;
    for (const std::string_view stressed : bold_parts(part)) {
      const std::string cased = as_read(stressed, setting);
      const std::string lower = without_case(without_punctuation(cased));
      std::optional<std::string> form;
      if (asked.wanted == Wanted::Option) { form = as_option(lower); }
      if (asked.wanted == Wanted::Fact) { form = fact_in(cased, setting); }
      if (asked.wanted == Wanted::Number) { form = number_in(lower, setting); }
      // A line that is all bold and has more than the answer is a heading.
      const bool is_heading = trimmed(part).starts_with("**") && asked.wanted != Wanted::Option &&
                              lower.find(". ") != std::string::npos;
      if (form && !is_heading) { forms.insert(*std::move(form)); }
    }
    return forms;
  };
  markdown = trimmed(markdown);
  const std::string_view first = markdown.substr(0, markdown.find('\n'));
  std::set<std::string> forms;
  if (asked.wanted == Wanted::Fact) {
    const std::string line = plain(first);
    if (first_sentence(line).size() + 1 >= trimmed(line).size() && !has_denial(line)) {
      forms = forms_in(first);
    }
  } else {
    forms = forms_in(closing_line(markdown));
    const bool ends_list = asked.wanted == Wanted::Option && forms_in(markdown).size() > 1;
    if (forms.empty() || ends_list) {
      const bool is_only = forms_in(markdown).size() == 1 && !first.starts_with("**") &&
                           !first.starts_with('#') && !is_digit(first.empty() ? ' ' : first[0]);
      forms = is_only ? forms_in(first) : std::set<std::string>();
    }
  }
  return forms.size() == 1 ? std::optional(*forms.begin()) : std::nullopt;
}

std::optional<std::string> labelled_answer(std::string_view cased, const Setting& setting) {
  const std::string_view value = without_punctuation(labelled_value(cased));
  if (value.empty() || !is_brief(value)) { return std::nullopt; }
  const std::string lower = without_case(value);
  const bool is_all = last_line(cased).size() == trimmed(cased).size();
  if (setting.asked.yes_or_no) { return as_yes_or_no(lower); }
  if (setting.asked.wanted == Wanted::Option) { return as_option(lower); }
  const bool may_be_spelled = setting.asked.wanted == Wanted::Number &&
                              std::ranges::none_of(lower, is_digit) && !setting.is_english() &&
                              std::ranges::count(lower, ' ') <= 1;  // "zwölf Stifte"
  if (may_be_spelled) { return spelled_number(lower, setting.notation, setting.asked.words); }
  if (setting.asked.wanted != Wanted::Fact) {
    const bool may_count = is_all || setting.asked.wanted == Wanted::Number;
    const auto number = may_count ? as_number(lower) : std::nullopt;
    return number || !is_all ? number : as_option(lower);
  }
  // "Quelle: Wikipedia" does not replace a fact that the text begins with.
  const std::optional<std::string> opening = fact_in(cased, setting);
  const bool is_remark = !is_all && opening && split_words(*opening).size() <= 2 &&
                         !trimmed(first_sentence(cased)).ends_with(':');
  return is_remark || setting.is_english() ? std::nullopt : fact_in(value, setting);
}

}  // namespace murmur::moa
