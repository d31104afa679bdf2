#include "node/wire/abilities.h"

#include <system_error>

#include "base/mime.h"
#include "base/numbers.h"

namespace murmur::wire {
namespace {

constexpr std::string_view kAbilitiesWord = "can=";

}  // namespace

Abilities needed_for(const prompt::Sampling& sampling, const prompt::AnswerFormPtr& form) {
  const bool has_fields = !sampling.sampler_fields.empty() || !sampling.template_fields.empty();
  return {(form ? Abilities::kForm : 0) | (has_fields ? Abilities::kFields : 0)};
}

std::string to_feature(Abilities abilities) {
  return std::string(kAbilitiesWord) + std::to_string(abilities.bits);
}

std::optional<Abilities> abilities_in(std::string_view features) {
  while (!features.empty()) {
    std::string_view word = take_before(features, ",");
    if (!word.starts_with(kAbilitiesWord)) { continue; }
    word.remove_prefix(kAbilitiesWord.size());
    if (const auto bits = as_number<decltype(Abilities::bits)>(word)) { return Abilities{*bits}; }
  }
  return std::nullopt;
}

}  // namespace murmur::wire
