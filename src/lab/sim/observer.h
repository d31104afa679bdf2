#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "base/ids.h"
#include "base/time.h"
#include "node/events.h"
#include "node/node_core.h"

namespace murmur::sim {

struct BatchNews;  // batch_load.h

/// One step of one node, just taken.
struct Step {
  Instant at;  ///< of the world
  std::size_t host;
  const node::Input& input;
  const node::Effects& effects;
  const node::NodeCore& core;
  Instant local;  ///< the same moment by the host's clock, which is what the core was told
};

/// How a submitted prompt ended.
struct Completion {
  RequestId request;
  Instant submitted_at;
  Instant ended_at;
  bool answered = false;
  std::size_t host = 0;
};

/// Sees everything that happens in a world, and changes nothing.
class Observer {
 public:
  virtual ~Observer() = default;
  virtual void on_step(const Step& step) = 0;
  /// A user asked; PromptSubmitted follows, unless the host is down.
  virtual void on_submitted(std::size_t /*host*/, RequestId /*request*/) {}
  /// A node calls a peer, where the call will be this request if it arrives. The node's step
  /// follows.
  virtual void on_called(std::size_t /*host*/, CallId /*call*/, std::size_t /*peer*/,
                         RequestId /*request*/) {}
  /// A user's request ended: by an answer, a failure, hanging up, or with its node.
  virtual void on_completed(const Completion& /*completion*/) {}
  /// The node's process ended, and its state is lost.
  virtual void on_crash(Instant /*at*/, std::size_t /*host*/) {}
  virtual void on_batch(const BatchNews& /*news*/) {}
};

}  // namespace murmur::sim
