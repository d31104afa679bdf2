#pragma once

#include <compare>
#include <cstddef>
#include <map>
#include <set>
#include <vector>

#include "lab/sim/background_work.h"
#include "lab/sim/checker.h"

namespace murmur::sim {

/// Checks that a cancellation reaches the peer: a peer that got a call and had not ended it when it
/// was cancelled must learn that its asker hung up, unless the peer crashes first. A node that
/// crashes cancels all its calls. The network decides how long this takes, so a missing message
/// shows only when everything has ended.
class CheckCalls final : public Checker {
 public:
  explicit CheckCalls(std::size_t hosts) : Checker("calls"), calls_(hosts) {}

  void on_step(const Step& step) override;
  void on_called(std::size_t host, CallId call, std::size_t peer, RequestId request) override;
  void on_crash(Instant at, std::size_t host) override;

  /// Returns whether every peer has learned which of its askers hung up.
  [[nodiscard]] bool settled() const { return unheard_.empty(); }
  /// Makes the last check. Call it when no message is in flight any more.
  void judge_end(Instant at);

 private:
  /// Identifies a call at both ends. A run may ask one peer several times at once.
  struct Key {
    std::size_t peer;
    RequestId request;

    friend auto operator<=>(const Key&, const Key&) = default;
  };

  void hear(const Step& step);
  void end_call(std::size_t host, CallId call);
  void cancel(std::size_t host, CallId call);
  void cancel(const Key& key);

  std::vector<std::map<CallId, Key>> calls_;  // of each host
  std::map<Key, bool> asked_;  // calls that peers got, until they are over: has the peer ended it?
  std::set<Key> early_;        // cancelled before the peer was told of them, if it ever is
  std::set<Key> unheard_;      // cancelled, and the peer must still learn of it
};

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
