#pragma once

#include <functional>
#include <string>

#include "base/result.h"
#include "models/pull_progress.h"

namespace murmur::daemon {

/// The pull of a node's model. The node enters its cluster first, so that members can send it.
struct FirstPull {
  std::string name;  ///< as the user gave it
  /// Pulls the model and returns its file. Blocks a thread of its own, and shows its progress. The
  /// error is the node's exit code; the reason has been printed. Null: there is no such pull.
  std::function<Result<std::string, int>(const std::string& name, const models::PullWatch& watch)>
      get;
  bool is_default = false;  ///< nobody has named it, so another one will do
};

}  // namespace murmur::daemon
