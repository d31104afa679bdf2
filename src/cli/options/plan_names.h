#pragma once

#include <string>
#include <vector>

namespace murmur::cli {

/// Returns the plans that --plan takes, one for each strategy (answers/run/strategy.h), in
/// alphabetical order.
[[nodiscard]] std::vector<std::string> plan_names();
/// Returns what each plan does, for help: "auto: ...; moa: ...; select: ...".
[[nodiscard]] std::string plan_summaries();

// The help of two flags that a node and its clients both have.
inline constexpr const char* kSamplesHelp =
    "Texts that the best model writes for self-moa and self-moa-seq";
inline constexpr const char* kAggregatorHelp =
    "Who joins the proposals of moa: own (the asked node) or strongest (the most reliable member)";

/// Returns the words as in a sentence: "auto, best or fast".
[[nodiscard]] std::string alternatives(const std::vector<std::string>& words);

}  // namespace murmur::cli
