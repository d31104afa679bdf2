#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "lab/eval/dataset.h"

namespace murmur::study {

/// Returns lines that count the questions that cannot be graded, and name the first ten with their
/// reasons. Empty if there are none.
[[nodiscard]] std::string ungraded_text(const std::vector<eval::Ungraded>& ungraded,
                                        std::uint64_t graded);

}  // namespace murmur::study
