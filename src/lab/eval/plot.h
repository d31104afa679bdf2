#pragma once

#include <string>
#include <vector>

#include "lab/eval/summary.h"
#include "lab/intervals/interval.h"

namespace murmur::eval {

/// A picture of shares with their intervals: a row with a dot for each, and lines across all rows.
struct Plot {
  struct Row {
    std::string label;
    Interval share;
    bool pale = false;  ///< only for comparison
  };
  struct Line {
    std::string label;
    double share = 0;
  };
  std::string title;
  std::vector<Row> rows = {};
  std::vector<Line> lines = {};  ///< at most three
};

/// Returns the plot as an SVG file.
[[nodiscard]] std::string to_svg(const Plot& plot);

/// Returns a plot of all accuracies of a summary, with lines for the best member, for any of them
/// right and for the plain vote. Requires that answers could be judged.
[[nodiscard]] Plot plot_of(const Summary& summary);

}  // namespace murmur::eval
