#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "base/say.h"

namespace murmur::models {

/// The state of a pull.
struct PullProgress {
  enum class Step { Asking, Checking, Loading, Waiting, Converting, Quantising, Finishing };
  Step step = Step::Asking;
  std::size_t file = 0;  ///< from 1
  std::size_t files = 0;
  std::uint64_t done = 0;              ///< bytes that are stored, of all files
  std::optional<std::uint64_t> whole;  ///< bytes of all files; nothing: not known yet
  std::uint64_t received = 0;          ///< bytes that this pull received over the network
  std::string from = {};               ///< the member that sends the file; empty: none does
  double share = 0;                    ///< of Converting or Quantising, from 0 to 1
  bool converts = false;               ///< the files are weights, from which a smaller one is made
  Sentence trouble = {};               ///< why the last try failed; empty once bytes come again
};

/// Is told the state of a pull. Returning false stops the pull.
using PullWatch = std::function<bool(const PullProgress& progress)>;

}  // namespace murmur::models
