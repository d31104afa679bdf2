#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "base/ids.h"
#include "base/time.h"
#include "node/queueing/demand.h"

namespace murmur::queueing {

/// The requests that were refused and told when to come again. Each is in the book of the account
/// whose room it waits for. Many clients never return, so a book learns which share of them does.
class Appointments {
 public:
  /// How long after its time a request is still recognised.
  static constexpr Duration kGrace = std::chrono::seconds(10);
  /// Bounds all books together. A book gets no entry beyond as many as are still free.
  static constexpr std::size_t kEntriesMax = 16'384;

  void add(ClientId book, ClientId client, std::uint64_t digest, Instant due);
  /// Returns whether this request comes at a time that it was given, which is then used up.
  [[nodiscard]] bool redeem(ClientId client, std::uint64_t digest, Instant now);
  /// Returns how many of a book's requests will probably come, as of the last redeem().
  [[nodiscard]] double expected(ClientId book) const;
  [[nodiscard]] std::size_t size() const { return entries_.size(); }

 private:
  struct Entry {
    ClientId book;
    ClientId client;
    std::uint64_t digest;
  };
  struct Book {
    std::size_t entries = 0;
    double turnout = 1;
  };
  using Entries = std::multimap<Instant, Entry>;

  void learn(const Entry& entry, bool has_come);
  void close(Entries::iterator entry);

  Entries entries_;  // by their time
  std::map<ClientId, Book> books_;
  Instant missed_until_;  // entries up to this time count as missed already
};

/// Decides which requests get room in a queue, and when the others should come again.
///
/// Room is shared by dynamic thresholds (Choudhury and Hahne, 1998): an account may hold at most
/// four times what is still free for it. So some room stays free however many clients flood, and
/// they get equal shares without anything being taken away. The rule applies at each level: to all
/// members together, to a party, and to each of its programs (base/client_id.h). A ninth of the
/// queue is only for users that hold nothing.
///
/// A limit without further room (QueueLimits::more_jobs) may be filled by one user. It is shared
/// only while the queue is crowded: after refusals of a second party, or many of one. Members never
/// get its last place.
class Shares {
 public:
  /// How long the queue counts as crowded after a refusal.
  static constexpr Duration kCrowdMemory = std::chrono::seconds(60);
  /// So many refusals of a lone party make it crowded.
  static constexpr std::size_t kFloodRefusals = 16;

  Shares(QueueLimits limits, std::size_t slots) : limits_(limits), slots_(slots) {}

  /// Takes room for a demand and returns nothing, or returns after how many whole seconds there
  /// will be room for it. `service_time` is that of a usual job; zero: unknown. Requires a demand
  /// within one client's limits.
  [[nodiscard]] std::optional<Duration> take(const Demand& demand, Instant now,
                                             Duration service_time);
  /// Frees the room that take() gave to this demand.
  void give_back(const Demand& demand);

  /// Returns the parts of places that a demand takes.
  [[nodiscard]] std::size_t parts_of(const Demand& demand) const;
  [[nodiscard]] std::size_t parts_taken() const { return all_.held[kParts]; }
  /// Stops the process if a limit is exceeded or the accounts disagree.
  void check_invariants() const;

 private:
  static constexpr std::size_t kParts = 0;
  static constexpr std::size_t kBytes = 1;
  using Amount = std::array<std::size_t, 2>;

  /// The room that some requests hold, and how fast they end.
  struct Account {
    Amount held{};
    std::size_t requests = 0;
    std::size_t just_ended = 0;  // since `seen_at`
    Instant seen_at = {};
    double busy_s = 0;  // these two fade alike
    double ended = 0;

    void observe(Instant now);
  };
  /// The accounts of one demand below all_; null where one holds nothing.
  struct Path {
    Account* party = nullptr;
    Account* program = nullptr;
  };
  /// The room that is being cleared for a user who holds nothing.
  struct Promise {
    ClientId party = {};
    Amount amount{};
    Instant until = {};
  };
  using Accounts = std::map<std::pair<bool, ClientId>, Account>;  // true: a member's

  [[nodiscard]] bool has_accounts(const Demand& demand) const;
  [[nodiscard]] Amount amount_of(const Demand& demand) const;
  [[nodiscard]] double own_limit(std::size_t kind) const;
  [[nodiscard]] double further_room(std::size_t kind) const;
  [[nodiscard]] double free_room(std::size_t kind) const;
  [[nodiscard]] double room_for(const Demand& demand, const Path& path, std::size_t kind,
                                bool is_expected, Instant now) const;
  void note_refusal(const Path& path, Instant now);
  [[nodiscard]] Duration refuse(const Demand& demand, const Path& path, Instant now,
                                Duration service_time);
  void book(const Demand& demand, Instant now);

  QueueLimits limits_;
  std::size_t slots_;
  Account all_;
  Amount members_{};  // held by all members together
  Accounts parties_;
  Accounts programs_;
  Appointments appointments_;
  Promise promise_;
  std::size_t refusals_ = 0;  // without a pause of kCrowdMemory
  Instant crowded_until_;     // if there were kFloodRefusals
};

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
