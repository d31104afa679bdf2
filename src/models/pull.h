#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "base/result.h"
#include "base/time.h"
#include "models/hub.h"
#include "models/names.h"
#include "models/pull_progress.h"
#include "models/store.h"
#include "models/transfer_error.h"

namespace murmur::models {

/// A request to pull a model, with its options.
struct PullRequest {
  Reference what;
  std::string name;      ///< the model's name in the store; empty: from its file
  unsigned retries = 5;  ///< for each request, without progress in between
};

/// A pull calls these while it runs.
struct PullCallbacks {
  /// Gets messages for the user, one line each.
  std::function<void(const std::string& line)> say;
  /// Called at least once a second, except while a file is written to the disk.
  PullWatch on_progress;
};

/// The result of a pull.
struct Pulled {
  Manifest manifest;
  bool was_there = false;  ///< nothing had to be loaded
};

/// Loads one model into the store: requests the list of files, checks the free space, loads each
/// file or continues its part, and compares hashes. Converts a checkpoint that has no GGUF file.
/// Only then does the model become visible. Blocks until that is done. The error is one line with
/// the cause and, if there is one, the remedy. Loaded data is kept, unless its hash is wrong or it
/// is not a model: the same pull then continues with it.
///
/// If a node of a cluster uses the store, its members are asked for each file before the hub is.
/// Their manifests replace the hub's list if that does not come quickly.
[[nodiscard]] Result<Pulled> pull(const PullRequest& request, const Hub& hub, Store store,
                                  const PullCallbacks& callbacks);

/// Asks the hub how many bytes a pull of this model would download. Waits only some seconds.
[[nodiscard]] Result<std::uint64_t, TransferError> download_size(const KnownModel& model,
                                                                 const Hub& hub, Store store);

/// Returns the model with Manifest::is_public, which it also stores. If the manifest does not say,
/// asks the source without any secret, for two seconds at most. It stays missing without an answer.
[[nodiscard]] StoredModel with_access(StoredModel model, const Hub& hub, Store store);

/// Decides how often, and after which pauses, a failed request is retried. Does not use a clock.
class RetryPolicy {
 public:
  static constexpr Duration kFirstWait = std::chrono::seconds(1);  ///< doubles from then on
  static constexpr Duration kLongestWait = std::chrono::seconds(30);
  /// If a server asks for a longer pause, there is no retry.
  static constexpr Duration kLongestAsked = std::chrono::minutes(5);
  /// After this much data, all earlier failures are forgotten.
  static constexpr std::uint64_t kProgressBytes = 1U << 20U;

  explicit RetryPolicy(unsigned retries) : retries_(retries) {}

  /// Reports received data.
  void take(std::uint64_t bytes);
  /// Reports a failure. Returns the pause before the next try: what the server `asked` for, if it
  /// did. Returns nothing after too many tries, or if the server asks for too long a pause.
  [[nodiscard]] std::optional<Duration> after_failure(std::optional<Duration> asked);
  [[nodiscard]] unsigned failures() const { return failures_; }

 private:
  unsigned retries_;
  unsigned failures_ = 0;
  std::uint64_t bytes_ = 0;  // since the last failure
};

}  // namespace murmur::models
