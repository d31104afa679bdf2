#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "answers/run.h"
#include "base/ids.h"
#include "base/say.h"
#include "node/events.h"

namespace murmur::node {

/// Tells the client of a run what it should see: the answer and, if it watches
/// (TraceLevel::Stream), how the run goes.
class RunClient {
 public:
  RunClient(RequestId request, const moa::Plan& plan)
      : request_(request),
        holds_(plan.can_restart()),
        holds_thoughts_(!plan.streams) {}

  [[nodiscard]] RequestId request() const { return request_; }

  void tell(moa::Progress progress, Effects& out);
  /// Drops what is held back of an earlier writer's answer.
  void begin_answer() { held_.clear(); }
  /// Sends a piece of the answer, unless it is empty or held back (Plan::can_restart).
  void send(prompt::Delta&& piece, Effects& out);
  /// Sends the rest of the answer, and its end. `more_remarks` are for the trace.
  void finish(const moa::Run& run, moa::Answer&& answer, const std::vector<Sentence>& more_remarks,
              Effects& out);

 private:
  RequestId request_;
  bool holds_;
  bool holds_thoughts_;  // so that those of a writer that fails do not come with another's answer
  std::vector<prompt::Delta> held_;      // within moa::kEventBytesMax, or the own model's context
  std::map<std::uint32_t, int> stages_;  // by seat, as last told
};

}  // namespace murmur::node
