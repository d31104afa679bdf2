#pragma once

#include <cstddef>
#include <vector>

namespace murmur::moa {

/// One answer to a question. Voters and answers are numbered from 0, and equal answers to a
/// question have the same number.
struct Vote {
  std::size_t voter;
  std::size_t answer;
};

/// The answers to one question, at most one of each voter.
using Comparison = std::vector<Vote>;

}  // namespace murmur::moa
