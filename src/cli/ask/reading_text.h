#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "answers/reading/report.h"

namespace murmur::cli {

/// Returns the sources of an answer, how much was read by whom, and the notes. The lines are safe
/// for a terminal of `columns` columns.
[[nodiscard]] std::string reading_text(const moa::ReadingReport& report, std::size_t columns);

inline constexpr std::string_view kRerankerHint =
    "\"murmur pull reranker\" gets a small model that finds passages better";
/// Returns whether passages were searched without a reranker.
[[nodiscard]] inline bool misses_reranker(const moa::ReadingReport& report) {
  return report.way == "lookup" && report.reranker.empty();
}

}  // namespace murmur::cli
