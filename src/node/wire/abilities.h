#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "answers/prompt/generation.h"

namespace murmur::wire {

/// A set of things that a node can do for its peers beyond writing plain text. Nodes announce
/// theirs, and get only requests that need no others. A bit never changes its meaning.
struct Abilities {
  static constexpr std::uint32_t kForm = 1;        ///< tools, schemas, grammars, log-probabilities
  static constexpr std::uint32_t kFields = 2;      ///< further fields for samplers and templates
  static constexpr std::uint32_t kBackground = 4;  ///< Propose::is_background

  std::uint32_t bits = 0;

  [[nodiscard]] bool any() const { return bits != 0; }
  [[nodiscard]] bool covers(Abilities needed) const { return (needed.bits & ~bits) == 0; }

  friend bool operator==(Abilities, Abilities) = default;
};

/// The abilities of this build.
inline constexpr Abilities kOwnAbilities{Abilities::kForm | Abilities::kFields |
                                         Abilities::kBackground};

/// Returns what a node must be able to do to write with these settings. `form` may be null.
[[nodiscard]] Abilities needed_for(const prompt::Sampling& sampling,
                                   const prompt::AnswerFormPtr& form);

/// Returns the word that announces them among a node's features: "can=3".
[[nodiscard]] std::string to_feature(Abilities abilities);
/// Reads them from features with commas between them. Returns nothing if they are not announced.
[[nodiscard]] std::optional<Abilities> abilities_in(std::string_view features);

/// The two releases that call themselves 0.1.0 announce no abilities. The later one has kForm and
/// kFields; the earlier one ignores what it does not know, except in the `murmur` object. So a
/// request that needs an ability has this member there, which only the earlier one refuses.
inline constexpr std::string_view kAbilityProbe = "wait_for_all";

}  // namespace murmur::wire
