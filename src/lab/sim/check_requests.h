#pragma once

#include <cstddef>
#include <set>
#include <vector>

#include "lab/sim/checker.h"

namespace murmur::sim {

/// Checks that every request that a node took ends exactly once, that nothing follows its end or
/// its asker's hanging up, and that its user is told once.
class CheckRequests final : public Checker {
 public:
  explicit CheckRequests(std::size_t hosts) : Checker("requests"), hosts_(hosts) {}

  void on_step(const Step& step) override;
  void on_submitted(std::size_t host, RequestId request) override;
  void on_completed(const Completion& completion) override;
  void on_crash(Instant at, std::size_t host) override;

 private:
  struct Host {
    std::set<RequestId> open;     // requests that the node got and has not ended
    std::set<RequestId> prompts;  // prompts whose users wait
  };

  void begin(const Step& step, RequestId request);
  void judge(const Step& step, const node::Action& action);

  std::vector<Host> hosts_;
};

}  // namespace murmur::sim
