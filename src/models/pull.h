#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "base/result.h"
#include "models/hub.h"
#include "models/manifest.h"
#include "models/reference.h"
#include "models/store.h"

namespace murmur::models {

/// A request to pull a model, with its options.
struct PullRequest {
  Reference what;
  std::string name;      ///< the model's name in the store; empty: from its file
  unsigned retries = 5;  ///< for each request, without progress in between
};

/// The state of a pull.
struct PullProgress {
  enum class Step { Asking, Checking, Loading, Waiting, Finishing };
  Step step = Step::Asking;
  std::size_t file = 0;  ///< from 1
  std::size_t files = 0;
  std::uint64_t done = 0;              ///< bytes that are stored, of all files
  std::optional<std::uint64_t> whole;  ///< bytes of all files; nothing: not known yet
  std::uint64_t received = 0;          ///< bytes that this pull received over the network
};

/// A pull calls these while it runs.
struct PullCallbacks {
  /// Gets messages for the user, one line each.
  std::function<void(const std::string& line)> say;
  /// Called at least once a second, except while a file is written to the disk. Returning false
  /// stops the pull.
  std::function<bool(const PullProgress& progress)> on_progress;
};

/// The result of a pull.
struct Pulled {
  Manifest manifest;
  bool was_there = false;  ///< nothing had to be loaded
};

/// Loads one model into the store: requests the list of files, checks the free space, loads each
/// file or continues its part, and compares hashes. Converts a cross-encoder that has no GGUF file.
/// Only then does the model become visible. Blocks until that is done. The error is one line with
/// the cause and, if there is one, the remedy. Loaded data is kept, unless its hash is wrong or it
/// is not a model: the same pull then continues with it.
[[nodiscard]] Result<Pulled> pull(const PullRequest& request, const Hub& hub, Store store,
                                  const PullCallbacks& callbacks);

}  // namespace murmur::models
