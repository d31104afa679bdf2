#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace murmur::moa {

/// The hash of a short run of words, or of a word's start or end.
using Feature = std::uint32_t;

/// Returns whether a feature stands for whole units. Unlike parts of words, these rarely match
/// another language by chance.
[[nodiscard]] constexpr bool is_run(Feature feature) { return feature % 2 == 1; }

/// Returns the units of a sentence, without case: words, "0" for each number, some symbols, and
/// single letters where a script has no spaces.
[[nodiscard]] std::vector<std::u32string> units_of(std::u32string_view sentence);

/// Returns the features of a sentence's units, in ascending order and without repetitions. After a
/// change to either function, the model must be trained again (tools/kinds).
[[nodiscard]] std::vector<Feature> features_of(const std::vector<std::u32string>& units);

}  // namespace murmur::moa
