#pragma once

#include <cstddef>
#include <map>
#include <vector>

#include "lab/sim/background_work.h"
#include "lab/sim/checker.h"

namespace murmur::sim {

/// Checks that work that nobody wants any more stops. A job whose asker hangs up is withdrawn or
/// cancelled at once. A cancelled job ends and has no further effect, and a withdrawn one never
/// starts.
class CheckCancelled final : public Checker {
 public:
  explicit CheckCancelled(std::size_t hosts) : Checker("cancelled"), hosts_(hosts) {}

  void on_step(const Step& step) override;
  void on_crash(Instant at, std::size_t host) override;

 private:
  enum class State { Waiting, Running };
  struct Host {
    std::map<JobId, State> jobs;          // that are still wanted
    std::map<JobId, Instant> cancelled;   // not ended yet, and since when
    std::map<RequestId, JobId> asked_by;  // the jobs of asking peers
    Instant due = Instant::never();       // the node's next deadline
    BackgroundWork background;
  };

  void expect_silence(const Step& step, JobId job);
  void note(const Step& step, const node::Notice& notice);
  void cancel(const Step& step, JobId job);
  void judge_requests(const Step& step);
  void judge_ends(const Step& step);

  std::vector<Host> hosts_;
};

}  // namespace murmur::sim
