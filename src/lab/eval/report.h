#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "lab/eval/dataset.h"
#include "lab/eval/journal.h"
#include "lab/eval/summary.h"

namespace murmur::eval {

/// Returns one JSON object, which docs/research/evaluation.md describes. Values that are not
/// known or cannot be judged are null.
[[nodiscard]] std::string to_json(const Summary& summary);

/// Returns the answers of one setting in AlpacaEval's format: an array of instruction, output,
/// generator, dataset and datasplit. Uses only the first repeat.
[[nodiscard]] std::string alpaca_json(const Design& design, const Setting& setting,
                                      const std::vector<Question>& questions,
                                      const Journal& journal, std::string_view dataset);

}  // namespace murmur::eval
