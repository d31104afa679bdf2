#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/ids.h"
#include "base/time.h"
#include "cluster/membership/dissemination.h"
#include "cluster/membership/events.h"
#include "cluster/membership/view.h"

namespace murmur::membership {

/// How long a suspect has to refute. See config.h for the source of the figures.
struct SuspicionTimes {
  Duration min{0};           ///< when `wanted` others suspect it too
  Duration max{0};           ///< when nobody else does; >= min
  std::uint32_t wanted = 0;  ///< 0: the wait is `min` from the start
};

/// One suspicion and its accusers. Each new accuser shortens the wait, logarithmically: the first
/// ones count most (Lifeguard, section IV-B).
class Suspicion {
 public:
  Suspicion(std::string_view first_accuser, const SuspicionTimes& times, Instant now);

  /// Adds an accuser. Returns false if it is known already, or if no more are needed.
  bool accuse(std::string_view accuser);
  /// Returns when the suspect is taken for dead. May lie in the past after accuse().
  [[nodiscard]] Instant deadline() const;

 private:
  SuspicionTimes times_;
  Instant began_;
  std::vector<std::string> accusers_;  // the first, and at most `wanted` others
};

/// The running suspicions, one for each suspect, in the order in which they end.
class Suspicions {
 public:
  using Deadlines = std::set<std::pair<Instant, std::string>>;

  /// Requires that nobody suspects this member yet.
  void add(std::string_view suspect, const Suspicion& suspicion);
  /// Adds an accuser to a running suspicion, which may end earlier then. Returns false if that is
  /// no news. Requires contains(suspect).
  bool accuse(std::string_view suspect, std::string_view accuser);
  /// Ends a suspicion, if there is one.
  void drop(std::string_view suspect);

  [[nodiscard]] bool contains(std::string_view suspect) const {
    return by_suspect_.contains(suspect);
  }
  [[nodiscard]] std::size_t size() const { return by_suspect_.size(); }
  /// Returns the suspect whose time is up first; nothing if no time is up.
  [[nodiscard]] std::optional<std::string> due(Instant now) const;
  /// Returns when due() has something to say.
  [[nodiscard]] Instant deadline() const {
    return deadlines_.empty() ? Instant::never() : deadlines_.begin()->first;
  }
  /// Returns all suspects with the end of their time, in order.
  [[nodiscard]] const Deadlines& deadlines() const { return deadlines_; }

 private:
  std::map<std::string, Suspicion, std::less<>> by_suspect_;
  Deadlines deadlines_;
};

/// This node's estimate of its own health (Lifeguard's local health). The score rises when a probe
/// lacks answers that healthy members would have sent, and when the node must refute a suspicion of
/// itself. A node with a higher score probes more slowly, so that it does not blame others for its
/// own slowness.
class Awareness {
 public:
  /// The score stays in [0, max). Requires max > 0.
  explicit Awareness(std::uint32_t max) : max_(max) {}

  void adjust(std::int64_t delta) {
    score_ = std::clamp<std::int64_t>(score_ + delta, 0, std::int64_t{max_} - 1);
  }
  /// Returns the score; 0 is healthy.
  [[nodiscard]] std::uint32_t score() const { return static_cast<std::uint32_t>(score_); }
  [[nodiscard]] Duration stretched(Duration interval) const { return interval * (score_ + 1); }

 private:
  std::uint32_t max_;
  std::int64_t score_ = 0;
};

/// Probes the members one after the other, and answers the probes of others: SWIM's failure
/// detector with Lifeguard's nacks, and a stream as a last resort.
class FailureDetector {
 public:
  /// The probe of one member: first directly, then also through others and by a stream. It ends
  /// with an answer, or at `end_at`.
  struct Probe {
    std::string target;
    gossip::Endpoint endpoint;
    std::uint32_t incarnation = 0;  ///< the target's when the probe began
    std::uint32_t sequence = 0;
    Instant sent_at;
    Instant widen_at;  ///< when others are asked; never() once they have been
    Instant end_at;
    std::uint32_t nacks_wanted = 0;
    std::uint32_t nacks = 0;
    std::optional<StreamId> stream;  ///< as long as it is open
    bool answered_by_stream = false;
    std::string load;      ///< what the answer over the stream carried
    bool refused = false;  ///< the target's machine refused the stream
  };

  /// All arguments must outlive it. `streams` numbers the streams that this node opens.
  FailureDetector(View& view, Dissemination& dissemination, const Suspicions& suspicions,
                  IdSequence<StreamId>& streams);

  /// Schedules the first probe, at a random time.
  void start();
  /// Answers the probes for others whose time is up.
  void expire_relays(Instant now, Effects& out);
  /// Asks others to probe, and ends the probe, when it is time. Returns the probe if the target is
  /// to be suspected.
  [[nodiscard]] std::optional<Probe> end_if_due(Instant now, Effects& out);
  /// Begins the next probe when it is time.
  void begin_if_due(Instant now, Effects& out);
  /// Ends the current probe without blame for its target.
  void abort(Instant now, Effects& out);
  /// Returns when one of these has something to do.
  [[nodiscard]] Instant deadline() const;

  void handle_ping(const gossip::Endpoint& from, const gossip::Ping& ping, Effects& out);
  void handle_indirect_ping(Instant now, const gossip::Endpoint& from,
                            const gossip::IndirectPing& ping, Effects& out);
  void handle_ack(Instant now, const gossip::Ack& ack, Effects& out);
  void handle_nack(const gossip::Nack& nack);
  // These return false if the stream is not the current probe's.
  [[nodiscard]] bool handle_answer(StreamId stream, const gossip::StreamMessage& message);
  [[nodiscard]] bool handle_failure(Instant now, StreamId stream, bool refused);

  /// Returns the answer to a ping. Only a member also gets this node's load.
  [[nodiscard]] gossip::Ack ack_to(const gossip::Ping& ping) const;
  /// Sets this node's load, at most kLoadBytesMax.
  void set_load(std::string load);

  [[nodiscard]] Awareness& awareness() { return awareness_; }
  [[nodiscard]] const Awareness& awareness() const { return awareness_; }

 private:
  /// A probe on behalf of another node.
  struct Relay {
    std::uint32_t sequence = 0;  // of the asking node
    gossip::Endpoint asker;
    bool wants_nack = false;
    Instant give_up_at;
  };
  static constexpr std::size_t kRelaysMax = 256;

  [[nodiscard]] const Member* next_target(Instant now, Effects& out);
  void ping_suspect(const Member& suspect, std::uint32_t sequence, Effects& out);
  void warn_suspects(Instant now, Effects& out);
  void widen(Instant now, Effects& out);
  void hasten(Instant now);
  /// Ends the current probe and returns it. Later answers to it are ignored.
  [[nodiscard]] Probe take_probe(Instant now, Effects& out);
  /// Returns the member that a ping claims to come from, or null if that is not plausible.
  [[nodiscard]] const Member* sender(const gossip::Ping& ping) const;
  /// Returns how others know this node as the source of a ping.
  [[nodiscard]] gossip::Source here() const;

  View& view_;
  Dissemination& dissemination_;
  const Suspicions& suspicions_;
  IdSequence<StreamId>& streams_;
  Awareness awareness_;
  std::optional<Probe> probe_;
  Instant next_at_;
  Instant ended_at_;                       // of the last probe
  std::size_t next_target_ = 0;            // in the table's order
  std::map<std::uint32_t, Relay> relays_;  // by own sequence number
  std::uint32_t sequence_;                 // of the last ping; starts at random
  std::string load_;                       // as members get it
};

}  // namespace murmur::membership
