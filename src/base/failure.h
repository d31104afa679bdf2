#pragma once

#include <array>
#include <memory>
#include <string>
#include <string_view>

#include "base/say.h"
#include "base/time.h"

namespace murmur::openai {
struct EngineReply;  // opaque here
}

namespace murmur {

/// Why a request, a proposal or a job ended without an answer. All are planned outcomes: each means
/// something different to the client, and a test reaches each.
enum class FailureKind {
  BadRequest,         ///< the engine refused the body; the message says which field
  ContextExceeded,    ///< the question alone does not fit into the model's context
  QueueFull,          ///< no place in jobs or bytes; try again after `retry_after`
  Draining,           ///< the node is stopping and takes nothing new
  EngineUnavailable,  ///< the engine is not running and could not be restarted
  EngineFailed,       ///< the engine died or broke off while it worked on this
  NoProposals,        ///< neither the peers nor the node's own model gave a usable one
  DeadlineExceeded,   ///< the deadline passed before there was an answer
  Cancelled,          ///< the client or peer that asked does not want it any more
};

inline constexpr std::array kFailureKinds{
    FailureKind::BadRequest,  FailureKind::ContextExceeded,   FailureKind::QueueFull,
    FailureKind::Draining,    FailureKind::EngineUnavailable, FailureKind::EngineFailed,
    FailureKind::NoProposals, FailureKind::DeadlineExceeded,  FailureKind::Cancelled};

struct Failure {
  FailureKind kind = FailureKind::EngineFailed;
  Sentence message;
  Duration retry_after{0};  ///< zero: no advice
  /// The engine's own error response, for a client whose request was forwarded unchanged; else
  /// null.
  std::shared_ptr<const openai::EngineReply> said = nullptr;
};

/// The identifier used in JSON and logs, for example "queue_full".
[[nodiscard]] std::string_view to_string(FailureKind kind);

}  // namespace murmur
