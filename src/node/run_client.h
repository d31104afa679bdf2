#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "base/ids.h"
#include "moa/run.h"
#include "node/effects.h"

namespace murmur::node {

/// Tells the client of a run what it should see: the answer and, if it watches
/// (TraceLevel::Stream), how the run goes.
class RunClient {
 public:
  RunClient(RequestId request, const moa::Plan& plan)
      : request_(request),
        watches_(plan.trace == moa::TraceLevel::Stream) {}

  [[nodiscard]] RequestId request() const { return request_; }

  /// Tells which proposals of the open layer have begun or ended since the last call.
  void tell_states(const moa::Run& run, Effects& out);
  void tell(const moa::Progress& progress, Effects& out) const;
  /// Sends a piece of a proposal of the open layer.
  void send_proposal(const moa::Run& run, std::size_t seat, std::string_view text,
                     Effects& out) const;
  /// Sends a piece of the answer, unless it is empty.
  void send(prompt::Delta piece, Effects& out);
  /// Sends the rest of the answer, and its end.
  void finish(const moa::Run& run, moa::Answer answer, Effects& out);

 private:
  RequestId request_;
  bool watches_;
  std::uint32_t told_layer_ = 0;
  std::vector<moa::ProposalOutcome> told_;  // by seat of that layer
};

}  // namespace murmur::node
