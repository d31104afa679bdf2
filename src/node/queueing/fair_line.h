#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <vector>

#include "base/ids.h"

namespace murmur::queueing {

/// One line of a queue. Its parties take turns, and so do the programs of each party
/// (base/client_id.h); the jobs of one client keep their order. Turns are weighted by cost, so
/// eight small jobs of one client start for each whole one of another. This is self-clocked fair
/// queueing (Golestani, 1994) on two levels. With one client it is first come, first served.
class FairLine {
 public:
  /// Requires cost >= 1.
  void push(JobId job, ClientId client, std::size_t cost);
  /// Removes and returns the job whose turn it is. Requires !empty().
  [[nodiscard]] JobId pop();
  /// Requires that the job is in the line.
  void remove(JobId job);

  [[nodiscard]] bool empty() const { return jobs_.empty(); }
  [[nodiscard]] std::size_t size() const { return jobs_.size(); }
  /// Returns about how many of the jobs would start before a new one of this client.
  [[nodiscard]] std::size_t ahead_of(ClientId client) const;

 private:
  struct Waiting {
    JobId job;
    ClientId client;
    std::size_t cost;
  };
  /// A party or a program that has waiting jobs.
  struct Turn {
    ClientId id;
    std::uint64_t due;  // the clock of its level, once its next job has started
    std::size_t jobs = 0;
    std::uint64_t served = 0;  // the count of started jobs at its last turn; this breaks ties
    std::uint64_t clock = 0;   // of a party's programs
  };
  using Turns = std::vector<Turn>;

  [[nodiscard]] static Turns::iterator first_among(Turns& turns, const ClientId* party);
  [[nodiscard]] std::deque<Waiting>::iterator next_of(ClientId client);
  void leave(const std::deque<Waiting>::iterator& job);

  std::deque<Waiting> jobs_;  // in order of arrival
  Turns parties_;
  Turns programs_;
  std::uint64_t clock_ = 0;  // of the parties
  std::uint64_t served_ = 0;
};

}  // namespace murmur::queueing
