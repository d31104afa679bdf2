#include "base/say.h"

#include <ostream>

#include "base/result.h"

namespace murmur {
namespace {

std::string english_of(std::string_view name, const SentenceValue& value) {
  if (const auto* const number = std::get_if<std::uint64_t>(&value)) {
    return std::to_string(*number);
  }
  if (const auto* const sentence = std::get_if<Sentence>(&value)) { return sentence->text(); }
  const bool may_have_commas = name == "outcomes" || name == "answers";
  std::string text;
  std::string_view separator;
  for (const Sentence& item : std::get<std::vector<Sentence>>(value)) {
    text.append(separator).append(item.text());
    separator = may_have_commas ? "; " : ", ";
  }
  return text;
}

}  // namespace

std::vector<std::string_view> value_names(const Wording& wording) {
  std::vector<std::string_view> names;
  const std::string_view english = wording.english;
  for (std::size_t at = english.find('{'); at != english.npos; at = english.find('{', at + 1)) {
    names.push_back(english.substr(at + 1, english.find('}', at) - at - 1));
  }
  return names;
}

Sentence::Sentence(CodedSentence coded) {
  const std::vector<std::string_view> names = value_names(*coded.wording);
  MURMUR_ASSERT(names.size() == coded.values.size());
  std::string_view rest = coded.wording->english;
  for (std::size_t i = 0; i < names.size(); ++i) {
    text_.append(rest.substr(0, rest.find('{'))).append(english_of(names[i], coded.values[i]));
    rest.remove_prefix(rest.find('}') + 1);
  }
  text_.append(rest);
  coded_ = std::make_shared<const CodedSentence>(std::move(coded));
}

std::ostream& operator<<(std::ostream& out, const Sentence& sentence) {
  return out << sentence.text();
}

}  // namespace murmur
