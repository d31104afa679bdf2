#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "moa/trust/comparison.h"

namespace murmur::moa {

/// Whether a member's answers support what it claims about its model.
enum class Credibility {
  Unproven,     ///< there is too little evidence, so its claim is believed
  Questioned,   ///< as Unproven, but the evidence so far is against it
  Confirmed,    ///< others often give its answers
  Doubted,      ///< others outvote it so often that its claim is not believed
  Discredited,  ///< as Doubted, and no more evidence is needed
};

[[nodiscard]] constexpr bool is_believed(Credibility credibility) {
  return credibility != Credibility::Doubted && credibility != Credibility::Discredited;
}
[[nodiscard]] constexpr bool is_settled(Credibility credibility) {
  return credibility == Credibility::Confirmed || credibility == Credibility::Discredited;
}

/// A member whose answers confirm or contradict those of others.
struct Witness {
  std::string_view model;        ///< the key that it announces
  bool own = false;              ///< this node, which is always Confirmed
  std::uint64_t parameters = 0;  ///< that it announces; 0: not known
};

/// Returns the credibility of each witness, by a sequential probability ratio test (Wald, 1945).
///
/// An answer is confirmed if an independent witness gives it too. Otherwise it is outvoted if two
/// independent witnesses agree on another one. Questions without any agreement are no evidence, so
/// weak members do not discredit a strong one unless they share their mistakes.
///
/// Two witnesses are not independent if they have the same model. Nor are they if they nearly
/// always agree, and may be one liar's names or two quantisations of one model. But if this node
/// and a copy of its model agree, that is weak evidence against another model.
///
/// Requires voters < witnesses.size(), and questions on which agreement by chance is rare.
[[nodiscard]] std::vector<Credibility> judge_credibility(std::span<const Comparison> comparisons,
                                                         std::span<const Witness> witnesses);

}  // namespace murmur::moa
