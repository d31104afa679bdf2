#include "node/arranging/follower.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "base/rng.h"

// Simulates households in which devices sleep and are killed, disks fill, downloads are damaged,
// and owners remove files, take their choice back, give orders at once, or never act.

namespace murmur::arranging {
namespace {

using namespace std::chrono_literals;
using What = Follower::Action::What;
using Outcome = Follower::Outcome;

const std::vector<std::string> kFiles{"tiny", "small", "medium", "large"};

bool has(const auto& names, const std::string& name) { return std::ranges::count(names, name) > 0; }

struct Device {
  std::string name;
  std::optional<Follower> follower = {};
  Follower::Record stored = {};
  Member state = {};  // without the follower's progress
  Members heard = {};
  std::vector<std::string> catalogue = kFiles;
  std::optional<std::string> download = {};
  std::optional<std::string> load = {};
  bool stops_download = false;
  Instant download_ends = {};
  Instant load_ends = {};
  Instant wakes = {};
  Instant disk_full_until = {};
  std::string lends_to = {};
  bool has_unloaded = false;  // a usable model, for a split that has not come about yet
  bool is_lazy = false;       // its owner types no command

  // Since it has heard its order.
  std::uint32_t restarts = 0;
  std::uint32_t downloads = 0;
  std::uint32_t wasted = 0;
  std::uint32_t loads = 0;

  std::set<std::string> downloaded = {};  // and no owner has ordered them again by name
};

class Household {
 public:
  explicit Household(std::uint64_t seed) : rng_(seed) {
    for (const char* name : {"a", "b", "c", "d"}) {
      if (devices_.size() >= 2 && one_in(2)) { continue; }
      Device& it = devices_.emplace_back(Device{name});
      it.follower.emplace(name, it.stored);
      it.state.leaves_choice = !one_in(4);
      it.state.lend_limit = one_in(4) ? 0 : 1;
      it.is_lazy = one_in(3);
      if (!one_in(3)) { it.state.stored = {it.state.model = any_file()}; }
      if (one_in(10)) { it.catalogue.pop_back(); }
    }
    if (one_in(5)) { damaged_ = any_file(); }
    if (one_in(10)) { unloadable_ = any_file(); }
    if (one_in(10)) { devices_[0].disk_full_until = Instant::never(); }
  }

  /// Runs half an hour with accidents, and then up to five days without.
  void live() {
    give_order();
    if (one_in(2)) { give_order(); }
    for (int step = 0; step < 120; ++step) {
      if (one_in(6)) { have_accident(devices_[rng_.below(devices_.size())]); }
      pass(15s);
    }
    for (int step = 0; step < 200 && !has_ended(); ++step) { pass(step < 40 ? 60s : 50min); }
  }

  void cancel() {
    Device& it = devices_[rng_.below(devices_.size())];
    const Arrangement own{it.state.model, {{.device = it.name, .model = it.state.model}}};
    hear(it, {it.follower->order().number + 1, own, false, true});
    for (int step = 0; step < 8; ++step) { pass(60s); }
  }

  [[nodiscard]] bool has_ended() const {
    return std::ranges::all_of(devices_, [&](const Device& it) {
      const Order& first = devices_[0].follower->order();
      return !it.follower->is_busy() && !it.follower->order().is_newer_than(first) &&
             !first.is_newer_than(it.follower->order());
    });
  }

  /// Returns whether a device shows what only a person can mend.
  [[nodiscard]] bool needs_person() const {
    const Device& any = devices_[0];
    return std::ranges::any_of(any.follower->order().plan.parts, [&](const Part& part) {
      const Progress it = any.follower->progress_of(part, any.heard);
      return it.step == Step::Owner || (it.step == Step::Failed && !it.error.empty());
    });
  }

  void expect_parts_taken() const {
    for (const Device& it : devices_) {
      const Part* const part = it.follower->part();
      if (part == nullptr || !it.state.leaves_choice) { continue; }
      EXPECT_EQ(it.state.model, part->model) << it.name;
    }
  }

  void expect_no_more_downloads() {
    for (Device& it : devices_) { it.downloads = 0; }
    for (int step = 0; step < 3; ++step) { pass(2h); }
    for (const Device& it : devices_) { EXPECT_EQ(it.downloads, 0U) << it.name; }
  }

  void expect_lenders_restored() const {
    for (const Device& it : devices_) {
      const bool has_lost_model = it.has_unloaded && it.state.model.empty();
      EXPECT_FALSE(has_lost_model && it.state.leaves_choice) << it.name;
    }
  }

 private:
  bool one_in(std::uint64_t count) { return rng_.below(count) == 0; }
  const std::string& any_file() { return kFiles[rng_.below(kFiles.size())]; }
  [[nodiscard]] bool is_awake(const Device& it) const { return now_ >= it.wakes; }

  /// Gives an order that is shaped like the planner's.
  void give_order() {
    Device& giver = devices_[rng_.below(devices_.size())];
    Arrangement plan{any_file()};
    const bool is_split = one_in(3);
    const std::size_t writer = rng_.below(devices_.size());
    for (std::size_t i = 0; i < devices_.size(); ++i) {
      const Device& it = devices_[(writer + i) % devices_.size()];
      Part part{.device = it.name, .model = i == 0 || one_in(2) ? plan.model : any_file()};
      if (is_split && i > 0 && (i == 1 || one_in(2))) {
        part = {.device = it.name, .lent_bytes = 1};
      }
      if (!part.model.empty() && !it.state.has(part.model)) { part.files = {part.model}; }
      if (one_in(4) && !it.state.has("tiny")) { part.files.emplace_back("tiny"); }  // to search
      if (it.state.needs_choice_for(part) || part.lent_bytes > it.state.lend_limit) {
        part.command = "murmur up";
      }
      plan.parts.push_back(part);
    }
    if (one_in(3) && plan.model != "tiny") { plan.first_model = "tiny"; }
    hear(giver, {.number = giver.follower->order().number + 1,
                 .plan = plan,
                 .is_named = one_in(2),
                 .tie_break = std::to_string(rng_.below(1'000'000))});
  }

  static void hear(Device& it, const Order& order) {
    if (!it.follower->hear(order)) { return; }
    it.stored = it.follower->record();
    it.restarts = it.downloads = it.wasted = it.loads = 0;
    const Part* const part = it.follower->part();
    if (!order.is_named || part == nullptr) { return; }
    for (const std::string& file : part->files) { it.downloaded.erase(file); }
    it.downloaded.erase(order.plan.first_model);
  }

  void have_accident(Device& it) {
    if (!is_awake(it)) { return; }
    const std::string file = any_file();
    ++accidents_;
    switch (rng_.below(8)) {
      case 0: it.wakes = now_ + (1 + rng_.below(20)) * 30s; break;
      case 1:
      case 2:
        it.follower.emplace(it.name, it.stored);
        it.download = it.load = std::nullopt;
        it.stops_download = false;
        it.heard.clear();
        ++it.restarts;
        break;
      case 3: it.disk_full_until = std::max(it.disk_full_until, now_ + 10min); break;
      case 4:
        if (it.download || it.load || it.state.model == file || !has(it.state.stored, file)) {
          break;
        }
        std::erase(it.state.stored, file);
        break;
      case 5: it.state.leaves_choice = it.state.leaves_choice && (it.load || !one_in(3)); break;
      case 6: it.stops_download = it.stops_download || (it.download && one_in(2)); break;
      default: give_order();
    }
  }

  void pass(Duration time) {
    now_ = now_ + time;
    for (Device& it : devices_) {
      if (!is_awake(it)) { continue; }
      end_work(it);
      act_as_owner(it);
      survey(it);
      const Situation own{
          .catalogue = it.catalogue,
          .download = it.download ? std::optional(Progress{.file = *it.download}) : std::nullopt,
          .is_loading = it.load.has_value(),
          .has_jobs = one_in(3),
          .is_head = std::ranges::count(devices_, it.name, &Device::lends_to) > 0,
          .lends_to = it.lends_to};
      if (const auto action = it.follower->next(now_, it.heard, own)) { obey(it, *action); }
      it.stored = it.follower->record();
      if (it.stored.is_done && it.follower->part() != nullptr) { it.has_unloaded = false; }
    }
  }

  void survey(Device& it) {
    for (Device& other : devices_) {
      if (!is_awake(other)) {
        const auto last = it.heard.find(other.name);
        if (last == it.heard.end()) { continue; }
        last->second.is_asleep = true;
        Step& step = last->second.progress.step;
        step = step == Step::Done ? step : Step::Away;
        continue;
      }
      hear(other, it.follower->order());
      hear(it, other.follower->order());
      Member& report = it.heard[other.name] = other.state;
      report.order = other.follower->order().number;
      report.progress = other.follower->progress();
    }
  }

  void act_as_owner(Device& it) {
    const Part* const part = it.follower->part();
    if (part == nullptr || it.is_lazy || !one_in(10)) { return; }
    it.state.lend_limit = std::max(it.state.lend_limit, part->lent_bytes);
    if (it.state.needs_choice_for(*part)) { run(it, part->model); }
  }

  void run(Device& it, const std::string& model) {
    it.state.model = model;
    const std::vector<Part>& parts = it.follower->order().plan.parts;
    for (Device& other : devices_) {
      const auto part = std::ranges::find(parts, other.name, &Part::device);
      if (other.lends_to == it.name) { other.lends_to.clear(); }
      if (parts[0].device == it.name && parts[0].model == model && part != parts.end() &&
          part->lent_bytes > 0) {
        other.lends_to = it.name;
      }
    }
  }

  void end_work(Device& it) {
    if (it.download && (it.stops_download || now_ >= it.download_ends)) {
      const std::string file = *std::exchange(it.download, std::nullopt);
      Outcome outcome = file == damaged_ ? Outcome::Wasted : Outcome::Complete;
      if (now_ < it.disk_full_until) { outcome = Outcome::Interrupted; }
      if (std::exchange(it.stops_download, false)) { outcome = Outcome::Stopped; }
      if (outcome == Outcome::Complete) {
        it.state.stored.push_back(file);
        it.downloaded.insert(file);
      }
      it.wasted += outcome == Outcome::Wasted ? 1 : 0;
      it.follower->downloaded(now_, outcome, outcome == Outcome::Complete ? "" : "it failed");
    }
    if (it.load && now_ >= it.load_ends) {
      const std::string model = *std::exchange(it.load, std::nullopt);
      const bool loads = model.empty() || (model != unloadable_ && it.state.has(model));
      it.has_unloaded = model.empty() && !it.state.model.empty() && it.state.model != unloadable_;
      if (loads) { run(it, model); }
      it.follower->loaded(now_, loads ? Result<void>() : Error{"it does not load"});
    }
  }

  /// Checks each action against the promises.
  void obey(Device& it, const Follower::Action& action) {
    if (action.what == What::StopDownload) {
      it.stops_download = true;
      return;
    }
    EXPECT_TRUE(it.state.leaves_choice) << it.name << " acts against its owner's choice";
    if (action.what == What::Load) {
      EXPECT_FALSE(it.load);
      it.load = action.file;
      it.load_ends = now_ + (1 + rng_.below(40)) * 1s;
      // A lender may give its model up and take it back, whenever the writer sleeps.
      const Part* const part = it.follower->part();
      const std::uint32_t extra = part != nullptr && part->lent_bytes > 0 ? 2 * accidents_ : 0;
      EXPECT_LE(++it.loads, (Follower::kLoadsMax + 2) * (1 + it.restarts) + extra);
      return;
    }
    EXPECT_FALSE(it.download);
    EXPECT_TRUE(has(it.catalogue, action.file));
    EXPECT_FALSE(has(it.downloaded, action.file)) << it.name << " undoes a removal";
    EXPECT_LE(++it.downloads, Follower::kFailuresMax + 3 + it.restarts);
    EXPECT_LE(it.wasted, Follower::kWastedMax + it.restarts);
    const Part& writer = it.follower->order().plan.parts[0];
    const auto heard = it.heard.find(writer.device);
    const bool has_consent =
        heard == it.heard.end() ? writer.command.empty() : !heard->second.needs_choice_for(writer);
    EXPECT_TRUE(has_consent || it.state.model.empty()) << it.name << " downloads too early";
    it.download = action.file;
    it.download_ends = now_ + (1 + rng_.below(200)) * 1s;
  }

  Rng rng_;
  Instant now_;
  std::uint32_t accidents_ = 0;
  std::vector<Device> devices_;
  std::string damaged_ = "none";
  std::string unloadable_ = "none";
};

TEST(Follower, EveryOrderEndsOrCanBeCancelledAndNoOwnerIsOverruled) {
  int ended = 0;
  for (std::uint64_t seed = 0; seed < 1000 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    Household household(seed);
    household.live();
    if (household.has_ended()) {
      household.expect_parts_taken();
      ++ended;
    } else {
      EXPECT_TRUE(household.needs_person()) << "it is stuck without a reason";
      household.expect_no_more_downloads();
      household.cancel();
      EXPECT_TRUE(household.has_ended());
      household.expect_lenders_restored();
    }
    household.expect_no_more_downloads();
  }
  EXPECT_GT(ended, 300) << "too few orders end by themselves";
  EXPECT_LT(ended, 900) << "too few meet a lasting obstacle";
}

/// Two devices without a model are to get the same file.
class TwoFollowers : public testing::Test {
 protected:
  TwoFollowers() {
    const Part part{.device = "a", .model = "large", .files = {"large"}};
    Order order{1, {"large", {part, part}}};
    order.plan.parts[1].device = "b";
    order.plan.first_model = "tiny";
    for (auto& [name, it] : followers_) {
      it.hear(order);
      members_[name] = {.leaves_choice = true, .order = 1, .progress = it.progress()};
    }
  }
  /// Returns the file of its action; "-" if it has none.
  std::string step(const std::string& name, Duration at) {
    Follower& it = followers_.at(name);
    const auto action = it.next(Instant(at), members_, {.catalogue = kFiles});
    members_[name].progress = it.progress();
    return action ? action->file : "-";
  }

  std::map<std::string, Follower> followers_{{"a", {"a", {}}}, {"b", {"b", {}}}};
  Members members_;
};

TEST_F(TwoFollowers, TheWriterAnswersWithItsFirstModelWhileTheLargeOneComes) {
  Follower& writer = followers_.at("a");
  EXPECT_EQ(step("a", 0s), "tiny");
  members_["a"].stored = {"tiny"};
  writer.downloaded(Instant(1s), Outcome::Complete, {});
  EXPECT_EQ(step("a", 1s), "tiny");
  members_["a"].model = "tiny";
  writer.loaded(Instant(2s), {});
  EXPECT_EQ(step("a", 2s), "large");
  EXPECT_EQ(writer.progress().step, Step::Downloads);
}

TEST_F(TwoFollowers, OnlyOneDownloadsAndTheOtherTakesOverAfterAMinute) {
  members_["a"].model = "tiny";
  EXPECT_EQ(step("b", 0s), "-");
  EXPECT_EQ(step("a", 0s), "large");
  EXPECT_EQ(step("b", 1s), "-");
  members_["a"].progress = {"a", Step::Away};
  EXPECT_EQ(step("b", 50s), "-");
  EXPECT_EQ(step("b", 62s), "large");
}

}  // namespace
}  // namespace murmur::arranging
