#pragma once

#include <cstdint>

#include "answers/prompt/generation.h"
#include "base/ids.h"
#include "base/time.h"

namespace murmur::wire {

/// A node's request for a proposal from another node. On the network it is an OpenAI chat
/// completion with a few `Murmur-*` headers (docs/dev/peer_protocol.md).
struct Propose {
  RunId run;
  std::uint32_t layer = 1;  ///< 1-based; from 2 on the prompt carries proposals to refine
  prompt::Prompt prompt;
  prompt::Sampling sampling;
  Duration time_left{0};  ///< the layer's share of the asker's time; > 0
  bool live = false;  ///< a client watches the text as it is written, so send it in small pieces
  /// The client gets the text as its answer. So it also gets the thoughts of a thinking model, and
  /// the asker is told of work that gives no text yet.
  bool is_answer = false;
  /// The form that the client requires of its answer; then the text comes as events of the engine
  /// (prompt::Delta::event). Null: any text will do.
  prompt::AnswerFormPtr form = nullptr;
  /// Nobody waits for it. A busy node refuses it, and gives it up as soon as other work comes.
  bool is_spare = false;
  /// It is part of a batch: like a spare one, but it may wait behind others of its kind.
  bool is_background = false;
  ClientId client = {};  ///< at the asker: its user; at the proposer: the asker and that user
};

}  // namespace murmur::wire
