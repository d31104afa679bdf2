#pragma once

#include <cstddef>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "answers/kind/sentence_model.h"
#include "base/result.h"

namespace murmur::kinds {

/// The classes of a model.
struct Classes {
  std::span<const std::string_view> headings;
  std::vector<double> importance;  ///< for each heading; rare ones count more
  bool overlap = false;  ///< a sentence may stand under several headings, and each has its own odds
};

/// Returns the classes of requests.bin, replies.bin or cues.bin, or else moa::Intent.
[[nodiscard]] Classes classes_of(std::string_view weights_path);

/// A labelled sentence.
struct Example {
  std::size_t heading;
  std::vector<std::u32string> units;
};

/// Reads a file of examples/ (README.md). The error names the line.
[[nodiscard]] Result<std::vector<Example>> examples_in(std::string_view text,
                                                       const Classes& classes = classes_of(""));

/// Returns the weights of the most telling features. It uses only arithmetic that IEEE 754 defines
/// exactly, so the result is the same on every machine.
[[nodiscard]] std::map<moa::Feature, moa::SentenceModel::Weights> train(
    const std::vector<Example>& examples, const Classes& classes = classes_of(""));

}  // namespace murmur::kinds
