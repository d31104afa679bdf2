#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.h"
#include "moa/run/run.h"
#include "node/effects.h"

namespace murmur::node {

/// Tells the client of a run what it should see: the answer and, if it watches
/// (TraceLevel::Stream), how the run goes.
class RunClient {
 public:
  RunClient(RequestId request, const moa::Plan& plan)
      : request_(request),
        watches_(plan.trace == moa::TraceLevel::Stream),
        holds_(plan.can_restart()) {}

  [[nodiscard]] RequestId request() const { return request_; }

  /// Tells which proposals of the open layer have begun or ended since the last call.
  void tell_states(const moa::Run& run, Effects& out);
  void tell(const moa::Progress& progress, Effects& out);
  /// Tells how far the member in this seat of the open layer has read its prompt.
  void tell_prefill(const moa::Run& run, std::size_t seat, prompt::Prefill prefill, Effects& out);
  /// Sends a piece of a proposal of the open layer.
  void send_proposal(const moa::Run& run, std::size_t seat, std::string_view text,
                     Effects& out) const;
  /// Tells who writes the answer now. Drops what is held back of an earlier attempt.
  void begin_answer(const moa::Run& run, const std::string& node, bool busy, Effects& out);
  /// Sends a piece of the answer, unless it is empty or held back (Plan::can_restart).
  void send(prompt::Delta piece, Effects& out);
  /// Sends the rest of the answer, and its end.
  void finish(const moa::Run& run, moa::Answer answer, Effects& out);

 private:
  RequestId request_;
  bool watches_;
  bool holds_;
  std::vector<prompt::Delta> held_;      // within moa::kEventBytesMax, or the own model's context
  std::map<std::uint32_t, int> stages_;  // by seat, as last told
  std::uint32_t told_layer_ = 0;
  std::vector<moa::ProposalOutcome> told_;  // by seat of that layer
};

}  // namespace murmur::node
