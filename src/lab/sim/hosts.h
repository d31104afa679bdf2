#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "base/ids.h"
#include "base/result.h"
#include "base/rng.h"
#include "base/time.h"
#include "cluster/membership/events.h"
#include "lab/sim/agenda.h"
#include "lab/sim/faults.h"
#include "lab/sim/network.h"
#include "node/events.h"

namespace murmur::sim {

/// The events of a host.
namespace event {

struct Arrival {};  ///< its user asks
struct HangUp {
  RequestId request;
};
struct Wake {};
struct JobDue {
  std::uint64_t epoch;  ///< of its engine; an event of an older epoch is void
};
/// All of a proposal, with its end.
struct Reply {
  CallId call;
  std::string text;
  std::uint32_t tokens;
  std::variant<prompt::GenerationEnd, Failure> end;
};
struct CallBroken {
  CallId call;
  std::string reason;
};
struct FaultBegins {
  Fault fault;
};
struct FaultEnds {
  Fault fault;
  std::uint32_t life;  ///< of its host, when it began
};
struct BatchDue {
  std::uint64_t key;  ///< of what Batches has scheduled
};
// Gossip messages.
struct Datagram {
  std::size_t from;
  std::string bytes;
};
struct Visit {
  std::size_t from;
  std::uint32_t life;  ///< of the sender
  membership::StreamId stream;
  std::string bytes;
};
struct Answer {
  membership::StreamId stream;
  std::string bytes;
};
struct Unanswered {
  membership::StreamId stream;
};

/// Inputs are passed on to the host's node unchanged.
using Any = std::variant<node::Input, JobDue, Reply, CallBroken, Arrival, HangUp, Wake, FaultBegins,
                         FaultEnds, Datagram, Visit, Answer, Unanswered, BatchDue>;

}  // namespace event

/// The hosts of a world from outside: which of them run, what reaches them, and when. All parts of
/// a World share it.
class Hosts {
 public:
  Hosts(std::size_t hosts, const NetworkModel& model, Rng rng)
      : network_(model, rng),
        all_(hosts) {}

  [[nodiscard]] Instant now() const { return now_; }
  [[nodiscard]] std::size_t size() const { return all_.size(); }

  /// Adds an event for the process that runs on the host now. It is void if that ends before.
  template <class What>
  void add(Instant at, std::size_t host, What&& what);
  /// Adds an event that happens to the host in any case.
  void add_for_host(Instant at, std::size_t host, event::Any what) {
    agenda_.add(at, {static_cast<std::uint32_t>(host), kAnyLife, std::move(what)});
  }
  [[nodiscard]] bool has_events() const { return !agenda_.empty(); }
  /// Returns when the next event happens. Requires has_events().
  [[nodiscard]] Instant next_at() const { return agenda_.next_at(); }
  /// Moves the time to the next event and passes its host and the event to `happen`, unless it is
  /// void. Requires has_events().
  template <class Happen>
  void take_next(Happen happen);
  /// Moves the time on. Requires that no event is due before.
  void wait_until(Instant at) { now_ = std::max(now_, at); }

  /// Starts or ends the host's process.
  void start(std::size_t host);
  void end(std::size_t host) { all_[host].runs = false; }
  /// Freezes a host for good: its connections do not break, but it sends nothing any more.
  void freeze(std::size_t host) { all_.at(host).frozen = true; }

  [[nodiscard]] bool runs(std::size_t host) const { return all_.at(host).runs; }
  /// Returns how often the host's process was started.
  [[nodiscard]] std::uint32_t life(std::size_t host) const { return all_[host].life; }
  [[nodiscard]] bool reaches(std::size_t from, std::size_t to) const {
    return !all_[from].frozen && !all_[to].frozen && network_.reaches(from, to);
  }
  [[nodiscard]] Network& network() { return network_; }
  [[nodiscard]] const Network& network() const { return network_; }

 private:
  static constexpr std::uint32_t kAnyLife = UINT32_MAX;

  struct Event {
    std::uint32_t host;
    std::uint32_t life;  // the life of the host that it is for
    event::Any what;
  };
  struct Host {
    std::uint32_t life = 0;
    bool runs = false;
    bool frozen = false;
  };

  Instant now_;
  Agenda<Event> agenda_;
  Network network_;
  std::vector<Host> all_;
};

/// Events are large, so each is moved only once, into its place.
template <class What>
void Hosts::add(Instant at, std::size_t host, What&& what) {
  Event& added = agenda_.add(at);
  added.host = static_cast<std::uint32_t>(host);
  added.life = all_[host].life;
  if constexpr (std::is_constructible_v<node::Input, What>) {
    added.what.emplace<node::Input>(std::forward<What>(what));
  } else {
    added.what = std::forward<What>(what);
  }
}

template <class Happen>
void Hosts::take_next(Happen happen) {
  auto [at, next] = agenda_.pop();
  MURMUR_ASSERT(at >= now_);
  now_ = at;
  const Host& host = all_[next.host];
  const bool is_late = next.life != kAnyLife && (next.life != host.life || !host.runs);
  if (!is_late && !host.frozen) { happen(next.host, next.what); }
}

inline void Hosts::start(std::size_t host) {
  ++all_[host].life;
  all_[host].runs = true;
}

/// Values for ids that are assigned in ascending order and live about equally long. It is an array
/// that begins with the oldest living id. It allocates nothing before the first one.
template <class Id, class Value>
class IdTable {
 public:
  /// Requires that `id` is above all that were ever added.
  void add(Id id, Value value) {
    if (slots_.empty()) { first_ = id.value; }
    MURMUR_ASSERT(id.value >= first_ + slots_.size());
    slots_.resize(id.value - first_);
    slots_.emplace_back(std::move(value));
  }
  /// Returns null if there is no value for this id.
  [[nodiscard]] Value* find(Id id) {
    if (id.value < first_ || id.value - first_ >= slots_.size()) { return nullptr; }
    std::optional<Value>& slot = slots_[id.value - first_];
    return slot ? &*slot : nullptr;
  }
  /// Removes a value and returns it. Requires that it is there.
  Value take(Id id) {
    std::optional<Value>& slot = slots_.at(id.value - first_);
    MURMUR_ASSERT(slot.has_value());
    Value value = *std::move(slot);
    slot.reset();
    drop_front();
    return value;
  }
  template <class Visit>
  void for_each(Visit visit) {
    for (std::size_t i = 0; i < slots_.size(); ++i) {
      if (slots_[i]) { visit(Id{first_ + i}, *slots_[i]); }
    }
  }
  void clear() {
    slots_.clear();
    gone_ = 0;
  }

 private:
  /// Removes empty slots at the front, but only half of the array at a time, so that each value is
  /// moved once or twice in its life.
  void drop_front() {
    while (gone_ < slots_.size() && !slots_[gone_]) { ++gone_; }
    if (2 * gone_ < slots_.size()) { return; }
    slots_.erase(slots_.begin(), slots_.begin() + static_cast<std::ptrdiff_t>(gone_));
    first_ += gone_;
    gone_ = 0;
  }

  std::vector<std::optional<Value>> slots_;
  std::uint64_t first_ = 0;  // the id of slots_[0]
  std::size_t gone_ = 0;     // empty ones at the front
};

}  // namespace murmur::sim
