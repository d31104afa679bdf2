// Runs node::Residence in virtual time, with users, batches, engines and files as models, and
// checks its guarantees after every step.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <deque>
#include <map>
#include <memory>

#include "base/rng.h"
#include "node/residence.h"

namespace murmur::sim {
namespace {

using node::Residence;

/// Sizes are in these units. Search models may exceed the room by four of them.
constexpr std::uint64_t kSizeUnit = Residence::kSearchBytes / 4;
constexpr std::uint64_t kRoomUnits = 10;

class SwappingDevice {
 public:
  struct Client {
    std::string model;
    Duration pause = 0s;  // between an answer and its next request
    int requests = 1;
    std::optional<Duration> stay = {};
    bool is_batch = false;
    Duration job_time = 2s;
  };
  struct File {
    std::uint64_t size = 0;
    bool is_broken = false;
    std::uint64_t version = 1;
  };
  struct Job {
    Client client;
    Instant asked_at;
  };
  struct Engine {
    File file;
    bool is_search = false;
    bool is_fixed = false;
    std::optional<File> in_memory = {};
    bool is_open = false;
    int loads = 0;
    int evictions = 0;
    std::optional<Job> running = {};
    std::deque<Job> users = {};
    std::deque<Job> lines = {};
    std::uint64_t task = 0;  // the load or job that is under way
  };

  explicit SwappingDevice(std::map<std::string, Engine> all, Duration load_time = 3s)
      : engines(std::move(all)),
        load_time_(load_time) {
    engines[""].in_memory = engines[""].file;
    engines[""].is_open = true;
    serve();
  }

  void ask(Duration after, const Client& client) {
    if (client.requests == 0) { return; }
    later(after, [this, client] {
      Engine& it = engines.at(client.model);
      residence_.keep(now_, client.model, client.stay);
      (client.is_batch ? it.lines : it.users).push_back({client, now_});
      serve();
    });
  }
  void batch(Duration after, const std::string& model, int lines, Duration line_time = 2s) {
    ask(after, {.model = model, .requests = lines, .is_batch = true, .job_time = line_time});
  }
  /// Version 0 removes the file.
  void put_file(Duration after, const std::string& model, File file) {
    later(after, [this, model, file] {
      engines.at(model).file = file;
      serve();
    });
  }

  void run_until(Duration end) {
    for (int steps = 0; steps < 1'000'000 && !testing::Test::HasFailure(); ++steps) {
      const Instant event = agenda_.empty() ? Instant::never() : agenda_.begin()->first;
      now_ = std::min({event, residence_.deadline(), Instant(end)});
      if (now_ == Instant(end)) { return; }
      if (now_ == event) { agenda_.extract(agenda_.begin()).mapped()(); }
      while (const auto order = residence_.next(now_, [] { return kRoomUnits * kSizeUnit; })) {
        obey(*order);
      }
      check_memory();
    }
    FAIL() << "the device never comes to rest";
  }

  [[nodiscard]] auto expiry_of(const char* name) const { return residence_.expires_in(now_, name); }

  std::map<std::string, Engine> engines;
  int answered = 0;
  int lines_done = 0;
  int refused = 0;
  Duration longest_wait{0};  // of a user for a chat model

 private:
  void later(Duration after, std::function<void()> event) {
    agenda_.emplace(now_ + after, std::move(event));
  }

  /// Ends whatever the engine did before.
  void begin_task(Engine& it, Duration time, const std::function<void()>& end) {
    later(time, [this, &it, task = ++it.task, end] {
      if (it.task != task) { return; }
      end();
      serve();
    });
  }

  void check_memory() {
    std::uint64_t chat = 0;
    std::uint64_t search = 0;
    for (const auto& [name, it] : engines) {
      if (it.in_memory) { (it.is_search ? search : chat) += it.in_memory->size; }
    }
    EXPECT_LE(chat, kRoomUnits);
    EXPECT_LE(chat + search, kRoomUnits + 4);
    if (now_ > searched_at_ + Residence::kTightStay + load_time_ + 2s) {
      EXPECT_LE(chat + search, kRoomUnits);
    }
  }

  [[nodiscard]] static std::size_t users_of(const Engine& it) {
    return it.users.size() + (it.running && !it.running->client.is_batch ? 1 : 0);
  }

  /// As in a node, a batch's lines give way to any user, and come again.
  void give_way() {
    const auto has_user = [](const auto& it) {
      return !it.second.is_search && users_of(it.second) > 0;
    };
    if (std::ranges::none_of(engines, has_user)) { return; }
    for (auto& [name, it] : engines) {
      if (it.running && it.running->client.is_batch) {
        it.lines.push_back(*std::exchange(it.running, std::nullopt));
        ++it.task;
      }
      for (const Job& line : std::exchange(it.lines, {})) { ask(2s, line.client); }
    }
  }

  void start_job(Engine& it) {
    std::deque<Job>& queue = it.users.empty() ? it.lines : it.users;
    if (!it.is_open || it.running || queue.empty()) { return; }
    const Job job = it.running.emplace(queue.front());
    queue.pop_front();
    if (!job.client.is_batch && !it.is_search) {
      longest_wait = std::max(longest_wait, now_ - job.asked_at);
    }
    begin_task(it, job.client.job_time, [this, &it, client = job.client] {
      it.running.reset();
      ++(client.is_batch ? lines_done : answered);
      ask_again(client);
    });
  }

  void ask_again(Client client) {
    --client.requests;
    ask(client.pause, client);
  }

  void tell_use(const std::string& name, const Engine& it) {
    const std::size_t users = users_of(it);
    const std::size_t running_lines = it.running && it.running->client.is_batch ? 1 : 0;
    if (it.is_search && (it.running || users > 0)) { searched_at_ = now_; }
    residence_.note(now_, name,
                    {.bytes = it.in_memory.value_or(it.file).size * kSizeUnit,
                     .users = {it.users.size(), users - it.users.size()},
                     .background = {it.lines.size(), running_lines},
                     .version = it.file.version,
                     .is_fixed = it.is_fixed,
                     .is_search = it.is_search});
  }

  /// A guest whose file has changed starts no job, so its jobs starve unless it is loaded anew.
  void serve() {
    give_way();
    for (auto& [name, it] : engines) {
      if (name.empty() || !it.in_memory || it.in_memory->version == it.file.version) {
        start_job(it);
      }
      if (it.is_search && it.running) { searched_at_ = now_ + it.running->client.job_time; }
      tell_use(name, it);
    }
  }

  void refuse(Engine& it) {
    for (std::deque<Job>* queue : {&it.users, &it.lines}) {
      for (const Job& job : std::exchange(*queue, {})) {
        ++refused;
        ask_again(job.client);
      }
    }
  }

  void end_load(const Residence::Order& order) {
    Engine& it = engines.at(order.model);
    ++it.loads;
    // No user may have waited for the end of a load that only background work needed.
    for (const auto& [name, other] : engines) {
      const bool waits = !other.is_search && !other.in_memory && !other.users.empty();
      EXPECT_FALSE(waits && !it.is_search && it.users.empty() && it.in_memory.value().size > 0)
          << name << " " << order.model;
    }
    it.is_open = !it.in_memory.value().is_broken;
    if (it.is_open) { return residence_.loaded(now_, order.model); }
    it.in_memory.reset();
    residence_.failed(now_, order.model);
    refuse(it);
  }

  void obey(const Residence::Order& order) {
    using enum Residence::Order::What;
    using Why = Residence::Order::Why;
    Engine& it = engines.at(order.model);
    if (order.what == Refuse) {
      const bool is_cramped = it.is_search ? it.file.size > 4 : engines[""].is_fixed;
      EXPECT_TRUE(it.file.version == 0 || it.file.is_broken || it.file.size > kRoomUnits ||
                  is_cramped);
      refuse(it);
      return serve();
    }
    if (order.what == Close) {
      const bool is_evicted = order.why == Why::User || order.why == Why::Background;
      it.evictions += is_evicted ? 1 : 0;
      EXPECT_FALSE(is_evicted && engines.at(order.wanted).is_search && !it.is_search);
      EXPECT_FALSE(order.why == Why::Background && users_of(it) > 0);
      it.is_open = false;
      return;
    }
    EXPECT_FALSE(it.running || it.is_open || it.is_fixed);
    EXPECT_EQ(it.in_memory.has_value(), order.what != Load);
    if (order.what == Load) {
      it.in_memory = it.file;
      searched_at_ = std::max(searched_at_, now_);  // any load may make the room tight
      return begin_task(it, load_time_, [this, order] { end_load(order); });
    }
    begin_task(it, 1s, [this, &it, order] {
      it.in_memory.reset();
      residence_.unloaded(order.model);
    });
  }

  Duration load_time_;
  Residence residence_;
  Instant now_;
  Instant searched_at_;
  std::multimap<Instant, std::function<void()>> agenda_;
};

/// The own model, and one that does not fit beside it.
std::map<std::string, SwappingDevice::Engine> two_rivals() {
  return {{"", {{6}}}, {"large", {{8}}}};
}

TEST(Swapping, AGuestThatFitsLeavesTheOwnModelAlone) {
  SwappingDevice device({{"", {{6}}}, {"small", {{4}}}});
  device.ask(10s, {"small"});
  device.run_until(314s);
  EXPECT_TRUE(device.engines["small"].is_open);
  device.run_until(317s);
  EXPECT_FALSE(device.engines["small"].in_memory);
  EXPECT_EQ(device.engines[""].loads, 0);
}

TEST(Swapping, TheOwnModelReturnsWhenItsGuestHasLeftOrWhenItIsAsked) {
  SwappingDevice device(two_rivals());
  device.ask(10s, {.model = "large", .stay = 0s});
  device.run_until(30s);
  EXPECT_EQ(device.engines[""].loads, 1);
  device.ask(0s, {.model = "large", .stay = -1s});
  device.run_until(24h);
  EXPECT_TRUE(device.engines["large"].is_open);
  device.ask(0s, {""});
  device.run_until(24h + 10s);
  EXPECT_EQ(device.answered, 3);
}

TEST(Swapping, TwoClientsWithTwoModelsTakeLongTurns) {
  SwappingDevice device(two_rivals());
  device.ask(0s, {"", 300ms, 100});
  device.ask(0s, {"large", 300ms, 100});
  device.run_until(1h);
  EXPECT_EQ(device.answered, 200);
  EXPECT_LE(device.engines["large"].loads, 9);
  EXPECT_LE(device.longest_wait, 45s);
}

TEST(Swapping, AModelThatCannotFitIsRefusedAndDisplacesNothing) {
  SwappingDevice device({{"", {.file = {6}, .is_fixed = true}}, {"large", {{5}}}});
  device.ask(10s, {"large"});
  device.run_until(11s);
  EXPECT_EQ(device.refused, 1);
  EXPECT_TRUE(device.engines[""].is_open);
}

TEST(Swapping, ABatchEvictsAnIdleGuestThatWouldStayForEver) {
  SwappingDevice device(two_rivals());
  device.ask(0s, {.model = "large", .stay = -1s});
  device.batch(60s, "", 2);
  device.run_until(69s);
  EXPECT_EQ(device.lines_done, 2);
}

TEST(Swapping, ABatchGetsNoTurnAgainstAUser) {
  for (const Duration asks_at : {12s, 30s}) {  // during the batch's load, and during its lines
    SwappingDevice device(two_rivals());
    device.batch(10s, "large", 100);
    device.ask(asks_at, {"", 10s, 5});
    device.run_until(1h);
    EXPECT_EQ(device.longest_wait, 4s);  // to unload, and to load
    EXPECT_EQ(device.engines[""].evictions, 2);
    EXPECT_EQ(device.lines_done, 100);
  }
}

TEST(Swapping, ABatchAdvancesBesideAChatThatNeverEnds) {
  SwappingDevice device(two_rivals());
  device.ask(0s, {"", 20s, 1000});
  device.batch(1s, "large", 50);
  device.run_until(30min);
  EXPECT_EQ(device.lines_done, 50);
  EXPECT_LE(device.engines[""].evictions, 10);
}

TEST(Swapping, ABatchThatCannotUseAChatsPausesRarelyEvictsIt) {
  SwappingDevice device(two_rivals(), 15s);
  device.ask(0s, {"", 15s, 1000});
  device.batch(1s, "large", 50);
  device.run_until(20min);
  EXPECT_LE(device.engines[""].evictions, 10);
}

TEST(Swapping, TwoBatchesTakeTurnsAndFinishLinesThatOutlastATurn) {
  SwappingDevice device(two_rivals());
  device.batch(0s, "", 10, 100s);
  device.batch(0s, "large", 10, 100s);
  device.run_until(630s);
  EXPECT_EQ(device.lines_done, 6);
  EXPECT_EQ(device.engines["large"].loads, 3);
}

TEST(Swapping, AFileThatFailsEvictsNothingAgainUntilItChanges) {
  SwappingDevice device({{"", {{6}}}, {"odd", {{8, true}}}});
  device.ask(0s, {"odd", 3s, 8});
  device.run_until(30s);
  EXPECT_EQ(device.refused, 8);
  EXPECT_EQ(device.engines[""].evictions, 1);
  device.put_file(0s, "odd", {8, false, 2});
  device.ask(0s, {"odd"});
  device.run_until(37s);
  EXPECT_EQ(device.answered, 1);
}

TEST(Swapping, AGuestLeavesWithItsFileAndTheOwnModelStays) {
  SwappingDevice device({{"", {{6}}}, {"small", {{4}}}});
  device.ask(0s, {.model = "small", .stay = -1s});
  for (const char* name : {"", "small"}) { device.put_file(10s, name, {.version = 0}); }
  device.run_until(12s);
  EXPECT_FALSE(device.engines["small"].in_memory);
  EXPECT_TRUE(device.engines[""].is_open);
}

TEST(Swapping, ASearchWorksBesideAChatModelThatFillsTheRoom) {
  SwappingDevice device({{"", {{10}}}, {"ranker", {{2}, true}}, {"huge", {{5}, true}}});
  device.ask(0s, {.model = "ranker", .stay = -1s});
  device.ask(0s, {"huge"});
  device.run_until(6s);
  EXPECT_EQ(device.expiry_of("ranker"), 9s);
  device.run_until(20s);
  EXPECT_EQ(device.answered, 1);
  EXPECT_EQ(device.refused, 1);
  EXPECT_FALSE(device.engines["ranker"].in_memory);
  EXPECT_EQ(device.engines[""].evictions, 0);
}

/// Returns a device with four guests and two search models, whose files change, and two batches.
std::unique_ptr<SwappingDevice> random_household(Rng& rng, Duration load_time) {
  std::map<std::string, SwappingDevice::Engine> engines{{"", {{rng.below(11)}}}};
  for (const char* name : {"a", "b", "c"}) { engines[name] = {{rng.below(12), rng.below(9) == 0}}; }
  for (const char* name : {"x", "y"}) { engines[name] = {{rng.below(7), rng.below(9) == 0}, true}; }
  engines["z"] = {{rng.below(11)}};  // its file never changes
  auto device = std::make_unique<SwappingDevice>(engines, load_time);
  const auto any_of = [&](int first, int count) {
    const auto drawn = static_cast<int>(rng.below(static_cast<std::uint64_t>(count)));
    return std::next(engines.begin(), first + drawn)->first;
  };
  Duration changed_at{0};
  for (std::uint64_t version = 2; version < 6; ++version) {
    const SwappingDevice::File file{rng.below(12), rng.below(5) == 0,
                                    rng.below(4) == 0 ? 0 : version};
    changed_at += rng.exponential(100s);
    device->put_file(changed_at, any_of(1, 5), file);
  }
  for (int i = 0; i < 2; ++i) {
    const Duration line_time = rng.exponential(10s);
    const std::string model = any_of(0, 4);
    device->batch(rng.exponential(60s), model, 30, line_time);
    const Duration pause = rng.exponential(20s);
    device->ask(0s, {any_of(4, 2), pause, 20});
  }
  return device;
}

constexpr int kHouseholdJobs = 100;  // of the batches and the searches

TEST(Swapping, AUserWaitsForAtMostOneLoadBecauseOfBackgroundWork) {
  constexpr Duration kLoad = 10s;
  int waits = 0;
  for (std::uint64_t seed = 0; seed < 1000 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    Rng rng(seed);
    const auto device = random_household(rng, kLoad);
    const std::string model = rng.below(2) == 0 ? "" : "z";
    device->ask(0s, {model, rng.exponential(60s), 20});
    device->run_until(24h);
    EXPECT_EQ(device->answered + device->lines_done + device->refused, kHouseholdJobs + 20);
    EXPECT_LT(device->longest_wait, 2 * kLoad);
    waits += device->longest_wait >= kLoad ? 1 : 0;
  }
  EXPECT_GT(waits, 100);
}

TEST(Swapping, AnyHouseholdGetsAllItsAnswersInBoundedTime) {
  for (std::uint64_t seed = 0; seed < 1000 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    Rng rng(seed);
    const auto device = random_household(rng, 3s);
    for (int i = 0; i < 6; ++i) {
      const std::string name = std::array{"", "a", "b", "c"}.at(rng.below(4));
      const auto stay = rng.below(3) == 0 ? std::optional<Duration>(0s) : std::nullopt;
      const Duration pause = rng.exponential(3s);
      device->ask(rng.exponential(20s), {name, pause, 50, stay});
    }
    device->run_until(24h);
    EXPECT_EQ(device->answered + device->lines_done + device->refused, kHouseholdJobs + 300);
    EXPECT_LE(device->longest_wait, 150s);  // a turn of each other model
    for (const auto& [name, it] : device->engines) {
      EXPECT_EQ(it.in_memory.has_value(), name.empty());
    }
  }
}

TEST(Swapping, ARequestGoesWhereItWaitsLeast) {
  const auto first = [](wire::ModelOffer a, wire::ModelOffer b, const char* has_prompt = "") {
    a.member = "a";
    b.member = "b";
    std::vector offers{a, b};
    node::rank_offers(offers, has_prompt);
    return offers[0].member;
  };
  EXPECT_EQ(first({.on_gpu = true, .is_here = true}, {.is_loaded = true}), "b");
  EXPECT_EQ(first({.fits_beside = false, .power = 9}, {.power = 1}), "b");
  EXPECT_EQ(first({.is_here = true, .power = 1}, {.power = 9}), "b");
  EXPECT_EQ(first({.is_loaded = true, .jobs = 1}, {.is_loaded = true}), "b");
  EXPECT_EQ(first({.is_loaded = true}, {.is_loaded = true, .jobs = 1}, "b"), "b");
  EXPECT_EQ(first({.is_loaded = true}, {.is_loaded = true, .jobs = 4}, "b"), "a");
}

}  // namespace
}  // namespace murmur::sim
