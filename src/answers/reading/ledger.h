#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "answers/document/collection.h"
#include "answers/reading/documents.h"
#include "answers/reading/report.h"
#include "answers/run/task.h"
#include "base/time.h"

namespace murmur::moa {

/// Keeps count of which node has read which parts in one run, from Task::reads.
class ReadingLedger {
 public:
  explicit ReadingLedger(std::shared_ptr<const Documents> documents);

  /// Notes that the strategy means to have so many further parts read, in about this time.
  void expect(std::uint32_t parts, std::optional<Duration> time, Instant now);
  /// Takes an attempt that begins or has ended. Returns the news for a client that watches.
  [[nodiscard]] ReadingProgress note(const TaskState& attempt, Instant now);
  /// Adds the figures to a strategy's report.
  [[nodiscard]] ReadingReport complete(ReadingReport report) const;

 private:
  [[nodiscard]] std::optional<Duration> time_left(Instant now) const;

  std::shared_ptr<const Documents> documents_;
  document::Collection collection_;
  std::vector<bool> is_read_;  // by passage
  std::set<std::uint32_t> parts_read_;
  std::map<std::string, std::set<std::uint32_t>> parts_by_node_;
  Duration reading_time_{0};
  // The stage that expect() has begun.
  Instant since_;
  std::uint32_t expected_ = 0;
  std::set<std::uint32_t> done_;
  std::optional<Duration> expected_time_;
};

}  // namespace murmur::moa
