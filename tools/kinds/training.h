#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "answers/kind/sentence_model.h"
#include "base/result.h"

namespace murmur::kinds {

/// A labelled sentence.
struct Example {
  moa::Intent intent;
  std::vector<std::u32string> units;
};

/// Reads a file of examples/ (README.md). The error names the line.
[[nodiscard]] Result<std::vector<Example>> examples_in(std::string_view text);

/// Returns the weights of the most telling features. It uses only arithmetic that IEEE 754 defines
/// exactly, so the result is the same on every machine.
[[nodiscard]] std::map<moa::Feature, moa::SentenceModel::Weights> train(
    const std::vector<Example>& examples);

}  // namespace murmur::kinds
