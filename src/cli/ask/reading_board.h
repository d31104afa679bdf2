#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "answers/reading/report.h"
#include "base/time.h"
#include "cli/ask/answer_event.h"

namespace murmur::cli {

/// Knows which node reads which parts of the documents, and returns the lines that show it.
class ReadingBoard {
 public:
  /// `elapsed` counts from the question.
  void note(const moa::ReadingProgress& progress, Duration elapsed);
  /// Records the state of the node that writes the answer.
  void note_writer(const ProposalProgress& progress);

  /// Returns at most `rows` lines, each narrower than `columns`.
  [[nodiscard]] std::vector<std::string> lines(std::size_t columns, std::size_t rows,
                                               Duration elapsed) const;

 private:
  struct Reader {
    std::set<std::uint32_t> at;
    std::size_t read = 0;
  };
  [[nodiscard]] std::string headline(Duration elapsed) const;

  std::map<std::string, Reader> readers_;
  moa::ReadingProgress last_;
  Duration last_at_{0};
  std::string writer_;  // its line; empty: nobody writes
};

}  // namespace murmur::cli
