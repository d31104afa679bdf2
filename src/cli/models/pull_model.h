#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <utility>

#include "base/result.h"
#include "base/time.h"
#include "models/pull.h"

namespace murmur::cli {

/// The options of `murmur pull`.
struct PullOptions {
  std::string what;       ///< empty: show the list of models
  std::string name = {};  ///< empty: use the file's name
  std::string data_folder = {};
  unsigned retries = 5;
  std::string command = "pull";  ///< the command that the user typed, for errors
  models::PullWatch watch = {};  ///< may be null
};

/// Pulls a model into the models folder and shows the progress. The error is the exit code; the
/// reason has already been printed.
[[nodiscard]] Result<models::Pulled, int> pull_model(const PullOptions& options,
                                                     const std::string& folder);

/// Measures the growth of a number during the last seconds.
class SpeedMeter {
 public:
  static constexpr Duration kWindow = std::chrono::seconds(8);
  /// A shorter time says nothing.
  static constexpr Duration kLeast = std::chrono::milliseconds(500);

  /// Adds the current value. Time must not go back.
  void add(Duration now, std::uint64_t count);
  /// Returns the growth per second; nothing if it is not yet known.
  [[nodiscard]] std::optional<double> per_s() const;

 private:
  std::deque<std::pair<Duration, std::uint64_t>> samples_;  // within the window, oldest first
};

/// Returns "[#####-----] 43%, 412.0 MB of 986.1 MB, 10.2 MB/s, 56.0 s left, file 1 of 2".
[[nodiscard]] std::string pull_line(const models::PullProgress& progress,
                                    std::optional<double> bytes_per_s, Duration elapsed);

}  // namespace murmur::cli
