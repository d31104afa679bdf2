#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "answers/prompt/generation.h"
#include "answers/reading/table/read/sheet.h"

namespace murmur::table {

/// Returns whether `whole` looks like `count` times something, row by row.
[[nodiscard]] bool grows_with(const Column& whole, const Column& count);

/// Asks a model whether a column has prices for one piece, and which one counts the pieces.
class Prices {
 public:
  explicit Prices(const Sheet& sheet);

  [[nodiscard]] bool empty() const { return columns_.empty(); }
  [[nodiscard]] prompt::Conversation conversation() const;
  [[nodiscard]] std::string grammar() const;
  /// Returns a letter for each column. Unlike the reply, it may be kept without its files.
  [[nodiscard]] std::string labels_in(std::string_view reply) const;
  /// Sets Column::per.
  void apply(std::string_view labels, Sheet& sheet) const;

 private:
  std::vector<std::string> columns_;
  std::string asked_;
};

}  // namespace murmur::table
