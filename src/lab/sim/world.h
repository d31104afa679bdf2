#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/hash.h"
#include "base/ids.h"
#include "base/rng.h"
#include "base/time.h"
#include "cluster/gossip/datagram.h"
#include "cluster/membership/config.h"
#include "lab/sim/arrivals.h"
#include "lab/sim/batches.h"
#include "lab/sim/calls.h"
#include "lab/sim/distribution.h"
#include "lab/sim/engine_model.h"
#include "lab/sim/faults.h"
#include "lab/sim/gossip_links.h"
#include "lab/sim/honest_signatures.h"
#include "lab/sim/host_engine.h"
#include "lab/sim/hosts.h"
#include "lab/sim/network.h"
#include "lab/sim/observer.h"
#include "lab/sim/topology.h"
#include "node/node_core.h"

namespace murmur::sim {

/// The modelled part of a world: everything that is not a NodeCore.
struct WorldOptions {
  std::size_t nodes = 4;
  std::size_t slots = 1;
  std::vector<EngineModel> engines{EngineModel{}};  ///< of the hosts in turn; not empty
  NetworkModel network;
  std::int64_t drift_ppm_max = 0;  ///< each clock's drift is drawn uniformly from [-max, max]
  /// Without bounds by default, as in the theory.
  queueing::QueueLimits queue_limits{.jobs = SIZE_MAX / 2, .bytes = SIZE_MAX / 2};
  Topology topology;  ///< empty: every host may ask all others
  /// The share of slot time that each host's own user takes, of the hosts in turn. All nodes know
  /// these shares of each other, as they know the speeds. Empty: nobody knows them. With gossip,
  /// nodes measure and announce them instead.
  std::vector<double> own_shares;
  /// If set, each node knows only the first one at the start, and finds the others by gossip.
  /// Requires no topology.
  std::optional<membership::Config> gossip;
  /// Whether the models were trained to join proposals. If not, their sizes differ.
  bool aggregates = true;
  /// How many different models there are, of the hosts in turn; 0: each host has another one.
  std::size_t models = 0;
  /// Without gossip: whether nodes know the speeds of each other's engines beforehand. Only engines
  /// with a TokenProfile have speeds.
  bool knows_speeds = true;
  bool reports_tasks = false;     ///< nodes tell observers when a task begins and ends
  bool keeps_completions = true;  ///< all of them, for completions()
  std::uint64_t seed = 1;
};

/// The users: one at each host.
struct Users {
  std::vector<ArrivalModel> arrivals;  ///< of the hosts in turn; not empty
  Distribution prompt_tokens = Distribution::constant(1);
  moa::Plan plan;
  std::optional<Distribution> patience;    ///< seconds until they hang up; without: they wait
  Instant until = Instant::never();        ///< no user asks from then on
  std::uint64_t prompts_max = UINT64_MAX;  ///< nor after this many prompts in total
};

/// The clock of one host, as compared with the world's. It runs a little fast or slow, and may jump
/// ahead, like that of a laptop that was asleep. It never goes back: it stands for a monotonic
/// clock.
class HostClock {
 public:
  HostClock() = default;
  /// The clock is `drift_ppm` millionths fast; negative: slow. Requires |drift_ppm| < 1,000,000.
  explicit HostClock(std::int64_t drift_ppm) : drift_ppm_(drift_ppm) {}

  [[nodiscard]] Instant local(Instant world) const {
    if (drift_ppm_ == 0) { return world + jumped_; }
    return Instant(scaled(world.since_start(), kMillion + drift_ppm_, kMillion)) + jumped_;
  }
  /// Returns the first instant of the world at which local() is `local` or later; never() stays
  /// never().
  [[nodiscard]] Instant world(Instant local) const {
    if (local == Instant::never()) { return local; }
    const Duration passed = local.since_start() - jumped_;
    if (drift_ppm_ == 0) { return Instant(passed); }
    return Instant(scaled(passed, kMillion, kMillion + drift_ppm_) + Duration(1));
  }
  void jump(Duration ahead) { jumped_ += ahead; }

 private:
  static constexpr std::int64_t kMillion = 1'000'000;

  static Duration scaled(Duration time, std::int64_t by, std::int64_t over) {
    __extension__ using Wide = __int128;
    return Duration(static_cast<std::int64_t>(static_cast<Wide>(time.count()) * by / over));
  }

  std::int64_t drift_ppm_ = 0;
  Duration jumped_{0};
};

/// Shipped NodeCores under virtual time, with modelled clocks, engines, networks, users and faults.
/// Single-threaded; the same options and calls give the same trace_hash().
class World {
 public:
  explicit World(const WorldOptions& options);
  World(const World&) = delete;
  World& operator=(const World&) = delete;

  /// Submits a prompt of the user of node `host` at time `at`. Requires at >= now().
  void submit(Instant at, std::size_t host, const moa::Plan& plan);
  /// Lets users ask from now on. May be called once.
  void start_users(Users users);
  /// Schedules these faults. May be called once.
  void start_faults(std::vector<Fault> faults);
  /// Schedules these batches. May be called once.
  void start_batches(BatchLoad load);

  /// Handles the next event. Returns false if there is none, which never happens with gossip.
  bool step();
  /// Handles all events until `end`, or until stop().
  void run_until(Instant end);
  /// Makes run_until() return after this step, because the rest does not matter.
  void stop() { stopped_ = true; }
  [[nodiscard]] bool stopped() const { return stopped_; }

  /// Adds an observer of everything that happens from now on. It must outlive the world.
  void observe(Observer& observer) { observers_.push_back(&observer); }

  /// Sets which hosts reach each other. Messages in flight still arrive.
  void connect(Network::Link link) { hosts_.network().connect(std::move(link)); }
  /// Freezes a host for good: its connections do not break, but it sends nothing any more.
  void freeze(std::size_t host) { hosts_.freeze(host); }

  [[nodiscard]] Instant now() const { return hosts_.now(); }
  [[nodiscard]] const std::vector<Completion>& completions() const { return completions_; }
  [[nodiscard]] std::size_t nodes() const { return hosts_.size(); }
  [[nodiscard]] std::size_t slots() const { return options_.slots; }  ///< of each node
  [[nodiscard]] bool is_down(std::size_t host) const { return !hosts_.runs(host); }
  /// Requires that it is not down.
  [[nodiscard]] const node::NodeCore& core(std::size_t host) const { return *nodes_.at(host).core; }
  [[nodiscard]] const HostClock& clock(std::size_t host) const { return nodes_.at(host).clock; }
  /// Returns null before start_batches().
  [[nodiscard]] const Batches* batches() const { return batches_.get(); }
  [[nodiscard]] const EngineModel& engine_model(std::size_t host) const {
    return options_.engines[host % options_.engines.size()];
  }
  /// Returns the number of prompts that were submitted and have not ended.
  [[nodiscard]] std::uint64_t open_prompts() const { return open_prompts_; }
  [[nodiscard]] std::uint64_t submitted() const { return submitted_; }
  /// Returns the number of waiting and running jobs of all nodes.
  [[nodiscard]] std::size_t jobs() const { return jobs_; }
  /// Returns the integral of that over time, in job seconds.
  [[nodiscard]] double job_seconds() const;
  /// Returns the number of inputs that nodes got.
  [[nodiscard]] std::uint64_t events() const { return events_; }
  /// Returns a hash over every input and every action so far.
  [[nodiscard]] std::uint64_t trace_hash() const { return trace_.value(); }

 private:
  /// The process on a host and its surroundings.
  struct Node {
    Node(const EngineModel& model, Rng for_engine, Rng for_user)
        : engine(model, for_engine),
          user_rng(for_user) {}

    std::unique_ptr<node::NodeCore> core;  // null while it is down
    HostClock clock;
    HostEngine engine;
    Rng user_rng;
    std::optional<Arrivals> arrivals;
    Instant armed_for = Instant::never();
    std::size_t jobs = 0;
  };

  void start_node(std::size_t host);
  void tell(std::size_t host, const node::Input& input);
  void perform(std::size_t host, const node::Action& action);
  void ask_peer(std::size_t host, const node::AskPeer& ask);
  void start_job(std::size_t host, const node::StartJob& start);
  void cancel_job(std::size_t host, const node::CancelJob& cancel);
  void count_jobs(std::size_t host, std::size_t jobs);
  void arm(std::size_t host);
  [[nodiscard]] RequestId submitted(std::size_t host, Instant at);
  void complete(std::size_t host, RequestId request, Instant submitted_at, bool answered);
  [[nodiscard]] prompt::ConversationPtr conversation_of(std::uint32_t tokens);
  void lose_engine(std::size_t host, bool is_lasting);
  void crash(std::size_t host);

  void on(std::size_t host, const node::Input& input) { tell(host, input); }
  void on(std::size_t host, const event::JobDue& due);
  void on(std::size_t host, const event::Reply& reply);
  void on(std::size_t host, const event::CallBroken& broken);
  void on(std::size_t host, const event::Arrival& arrival);
  void on(std::size_t host, const event::HangUp& hang_up);
  void on(std::size_t host, const event::Wake& wake);
  void on(std::size_t host, const event::FaultBegins& begins);
  void on(std::size_t host, const event::FaultEnds& ends);
  void on(std::size_t host, const event::Datagram& datagram);
  void on(std::size_t host, const event::Visit& visit);
  void on(std::size_t host, const event::Answer& answer);
  void on(std::size_t host, const event::Unanswered& unanswered);
  void on(std::size_t /*host*/, const event::BatchDue& due) { batches_->on(due); }

  WorldOptions options_;
  Rng rng_;
  Hosts hosts_;
  Calls calls_;
  GossipLinks gossip_;
  bool lengths_matter_ = false;                      // prompt lengths affect an engine or a link
  bool questions_differ_ = false;  // an engine's cache must tell equally long ones apart
  std::vector<node::PeerDirectoryPtr> directories_;  // one for all, or one of each host
  HonestSignatures signatures_;
  membership::RecordPool records_;
  gossip::DatagramDecoder decoder_;
  std::vector<Node> nodes_;  // by host
  std::optional<Users> users_;
  std::unique_ptr<Batches> batches_;
  Rng patience_rng_;            // its own, so that nothing else changes by it
  std::size_t partitions_ = 0;  // under way
  bool stopped_ = false;
  std::vector<Observer*> observers_;
  std::vector<Completion> completions_;
  prompt::ConversationPtr conversation_;  // the last one
  node::Effects effects_;
  std::size_t jobs_ = 0;
  Instant jobs_since_;
  double job_seconds_ = 0;
  std::uint64_t submitted_ = 0;
  std::uint64_t open_prompts_ = 0;
  std::uint64_t events_ = 0;
  TraceHash trace_;
};

}  // namespace murmur::sim
