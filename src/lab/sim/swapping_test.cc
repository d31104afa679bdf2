// Runs node::Residence in virtual time, with clients and engines as models, and checks its
// guarantees after every step.
#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <map>

#include "base/rng.h"
#include "node/residence.h"

namespace murmur::sim {
namespace {

using node::Residence;

class SwappingDevice {
 public:
  struct Client {
    std::string model;
    Duration pause = 0s;  // between an answer and its next request
    int requests = 1;
    std::optional<Duration> stay = {};
  };
  struct Engine {
    std::uint64_t bytes = 0;
    bool is_broken = false;
    bool is_fixed = false;
    bool holds_memory = false;
    bool is_open = false;
    bool runs = false;
    int loads = 0;
    std::deque<std::pair<Instant, Client>> waiting = {};
  };

  SwappingDevice(std::uint64_t room, std::map<std::string, Engine> all)
      : engines(std::move(all)),
        room_(room) {
    engines[""].holds_memory = engines[""].is_open = true;
    serve("");
  }

  void ask(Duration after, const Client& client) {
    if (client.requests == 0) { return; }
    later(after, [this, client] {
      residence_.keep(now_, client.model, client.stay);
      engines.at(client.model).waiting.emplace_back(now_, client);
      serve(client.model);
    });
  }

  void run_until(Duration end) {
    for (int steps = 0; steps < 100'000; ++steps) {
      const Instant event = agenda_.empty() ? Instant::never() : agenda_.begin()->first;
      now_ = std::min({event, residence_.deadline(), Instant(end)});
      if (now_ == Instant(end)) { return; }
      if (now_ == event) { agenda_.extract(agenda_.begin()).mapped()(); }
      while (const auto order = residence_.next(now_, [this] { return room_; })) { obey(*order); }
      std::uint64_t held = 0;
      for (const auto& [name, it] : engines) { held += it.holds_memory ? it.bytes : 0; }
      ASSERT_LE(held, room_);
    }
    FAIL() << "the device never comes to rest";
  }

  std::map<std::string, Engine> engines;
  int answered = 0;
  int refused = 0;
  Duration longest_wait{0};

 private:
  void later(Duration after, std::function<void()> event) {
    agenda_.emplace(now_ + after, std::move(event));
  }

  void serve(const std::string& name) {
    Engine& it = engines.at(name);
    if (it.is_open && !it.runs && !it.waiting.empty()) {
      longest_wait = std::max(longest_wait, now_ - it.waiting.front().first);
      it.runs = true;
      later(2s, [this, &it, client = it.waiting.front().second]() mutable {
        it.runs = false;
        ++answered;
        --client.requests;
        serve(client.model);
        ask(client.pause, client);
      });
      it.waiting.pop_front();
    }
    residence_.note(now_, name, {it.bytes, it.waiting.size(), it.runs ? 1U : 0U, it.is_fixed});
  }

  void refuse(const std::string& name) {
    for (const auto& it : std::exchange(engines.at(name).waiting, {})) {
      refused += it.second.requests;
    }
    serve(name);
  }

  void obey(const Residence::Order& order) {
    using enum Residence::Order::What;
    Engine& it = engines.at(order.model);
    if (order.what == Refuse) { return refuse(order.model); }
    if (order.what == Close) { return void(it.is_open = false); }
    EXPECT_FALSE(it.runs || it.is_open || it.is_fixed);
    EXPECT_EQ(std::exchange(it.holds_memory, true), order.what == Unload);
    later(order.what == Load ? 3s : 1s, [this, &it, order] {
      it.holds_memory = it.is_open = order.what == Load && !it.is_broken;
      if (order.what == Unload) { return residence_.unloaded(order.model); }
      ++it.loads;
      it.is_broken ? residence_.failed(now_, order.model) : residence_.loaded(now_, order.model);
      it.is_broken ? refuse(order.model) : serve(order.model);
    });
  }

  std::uint64_t room_;
  Residence residence_;
  Instant now_;
  std::multimap<Instant, std::function<void()>> agenda_;
};

TEST(Swapping, AGuestThatFitsLeavesTheOwnModelAlone) {
  SwappingDevice device(10, {{"", {6}}, {"small", {4}}});
  device.ask(10s, {"small"});
  device.run_until(314s);
  EXPECT_TRUE(device.engines["small"].is_open);
  device.run_until(317s);
  EXPECT_FALSE(device.engines["small"].holds_memory);
  EXPECT_EQ(device.engines[""].loads, 0);
}

TEST(Swapping, TheOwnModelReturnsWhenItsGuestHasLeftOrWhenItIsAsked) {
  SwappingDevice device(10, {{"", {6}}, {"large", {8}}});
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
  SwappingDevice device(10, {{"", {6}}, {"large", {8}}});
  device.ask(0s, {"", 300ms, 100});
  device.ask(0s, {"large", 300ms, 100});
  device.run_until(1h);
  EXPECT_EQ(device.answered, 200);
  EXPECT_LE(device.engines["large"].loads, 9);
  EXPECT_LE(device.longest_wait, 45s);
}

TEST(Swapping, AModelThatCannotFitIsRefusedAndDisplacesNothing) {
  SwappingDevice device(10, {{"", {.bytes = 6, .is_fixed = true}}, {"large", {5}}});
  device.ask(10s, {"large"});
  device.run_until(11s);
  EXPECT_EQ(device.refused, 1);
  EXPECT_TRUE(device.engines[""].is_open);
}

TEST(Swapping, AnyHouseholdGetsAllItsAnswersInBoundedTime) {
  for (std::uint64_t seed = 0; seed < 1000; ++seed) {
    SCOPED_TRACE(seed);
    Rng rng(seed);
    std::map<std::string, SwappingDevice::Engine> engines{{"", {rng.below(11)}}};
    for (const char* name : {"a", "b", "c"}) { engines[name] = {rng.below(12), rng.below(9) == 0}; }
    SwappingDevice device(10, engines);
    int answerable = 0;
    for (int i = 0; i < 6; ++i) {
      const auto& [name, it] = *std::next(engines.begin(), static_cast<int>(rng.below(4)));
      const auto stay = rng.below(3) == 0 ? std::optional<Duration>(0s) : std::nullopt;
      device.ask(rng.exponential(20s), {name, rng.exponential(3s), 150, stay});
      answerable += it.is_broken || it.bytes > 10 ? 0 : 150;
    }
    device.run_until(24h);
    ASSERT_EQ(device.answered, answerable);
    ASSERT_EQ(device.refused, 900 - answerable);
    ASSERT_LE(device.longest_wait, 150s);  // a turn of each other model
    for (const auto& [name, it] : device.engines) { ASSERT_EQ(it.holds_memory, name.empty()); }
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
