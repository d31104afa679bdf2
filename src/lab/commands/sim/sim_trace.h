#pragma once

#include <fstream>
#include <string>

#include "lab/sim/experiment.h"
#include "lab/sim/observer.h"

namespace murmur::study {

/// Writes all events of a world into a file, one JSON object per line
/// (docs/research/simulation.md).
class SimTrace final : public sim::Observer {
 public:
  /// Replaces the file at `path`.
  explicit SimTrace(const std::string& path) : file_(path, std::ios::binary | std::ios::trunc) {}

  /// Returns whether all writes have succeeded so far.
  [[nodiscard]] bool good() const { return file_.good(); }
  void flush() { file_.flush(); }

  /// Writes the first line, which describes the world.
  void begin(const sim::ExperimentOptions& asked);
  void on_step(const sim::Step& step) override;
  void on_completed(const sim::Completion& completion) override;
  void on_crash(Instant at, std::size_t host) override;

 private:
  std::ofstream file_;
};

}  // namespace murmur::study
