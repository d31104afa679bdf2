#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "node/batch/pump.h"

namespace murmur::batch::test {

using Outcome = std::variant<Answer, Failure>;

inline Outcome says(std::string label) { return Answer{std::move(label)}; }
inline Outcome fails(FailureKind kind) { return Failure{kind, "it went wrong"}; }

/// A member whose answers a test decides.
struct Device {
  std::string name;
  std::string model = "large";  ///< empty: it has none
  Duration line_time = 1s;      ///< a failure takes 10 ms
  std::uint32_t slots = 1;
  std::uint32_t context_tokens = 0;
  std::function<Outcome(LineNumber)> reply = [](LineNumber) { return says("yes"); };
  bool is_own = false;
  bool is_present = true;
  std::uint32_t jobs = 0;
  bool is_model_known = true;  ///< it is after its first answer

  std::size_t asked = 0;
  std::vector<StartLine> running = {};
  std::deque<StartLine> waiting = {};
};

/// A batch in the store.
struct File {
  struct Result {
    std::string member;
    std::optional<FailureKind> error;
  };

  [[nodiscard]] std::size_t answers_of(const std::string& member) const {
    return static_cast<std::size_t>(std::ranges::count_if(
        results, [&](const auto& it) { return it.second.member == member && !it.second.error; }));
  }
  [[nodiscard]] std::size_t errors() const {
    return static_cast<std::size_t>(
        std::ranges::count_if(results, [](const auto& it) { return it.second.error.has_value(); }));
  }

  LineNumber lines = 0;
  Models models = Models::Any;
  ClientId client = {};
  Duration time_left = Duration::max();
  std::uint32_t line_bytes = 100;
  std::function<Reach(LineNumber)> reach = [](LineNumber) { return Reach::OneMember; };

  BatchId id = {};
  std::string memory = {};
  std::map<LineNumber, Result> results = {};
  std::optional<EndBatch> end = {};
  Instant ended_at = {};
};

/// Drives a pump in virtual time, and fails the test if a line ends twice.
class Rig {
 public:
  /// The best come first.
  explicit Rig(std::vector<Device> members) : devices(std::move(members)) {}

  File& open(File file) {
    file.id = BatchId{files_.size() + 1};
    File& added = files_.emplace_back(std::move(file));
    reopen(added);
    return added;
  }
  /// Loses the pump, with all its attempts and open writes, and opens the batches in a new one.
  void restart() {
    pump_ = std::make_unique<Pump>();
    events_.clear();
    kept_.clear();
    for (Device& device : devices) {
      device.running.clear();
      device.waiting.clear();
    }
    for (const File& file : files_) {
      if (!file.end) { reopen(file); }
    }
  }

  void tell(const Fact& fact) {
    Orders orders;
    pump_->step(now, fact, orders);
    for (const Order& order : orders) {
      std::visit([this](const auto& it) { this->perform(it); }, order);
    }
    EXPECT_GT(pump_->next_deadline(), now);
  }
  /// Runs for so long, or until the pump has no batch.
  void run(Duration time = std::chrono::hours(24)) {
    const Instant until = now + time;
    while (pump_->size() > 0) {
      const Instant event_at = events_.empty() ? Instant::never() : events_.begin()->first;
      now = std::min({until, event_at, pump_->next_deadline()});
      if (now == until) { return; }
      if (now == event_at) {
        events_.extract(events_.begin()).mapped()();
      } else {
        tell(TimeCame{});
      }
    }
    EXPECT_TRUE(kept_.empty());
  }

  [[nodiscard]] Progress progress(const File& file) const {
    return file.end ? file.end->progress : pump_->progress(now, file.id).value_or(Progress{});
  }
  [[nodiscard]] Share share(const File& file, const std::string& name) const {
    const std::vector<Share> shares = progress(file).members;
    const auto found = std::ranges::find(shares, name, &Share::name);
    return found == shares.end() ? Share{} : *found;
  }
  [[nodiscard]] double seconds() const { return to_seconds(now.since_start()); }

  std::vector<Device> devices;
  Instant now;
  Sentence write_failure;
  Sentence read_failure;
  std::size_t kept_max = 0;  ///< lines whose text the driver held at once
  std::vector<StartLine> started;

 private:
  void reopen(const File& file) {
    BatchOpened opened{file.id,    file.models,    file.lines - LineNumber(file.results.size()),
                       file.lines, file.time_left, file.client,
                       file.memory};
    for (const auto& [line, result] : file.results) {
      if (!result.error) { opened.shares.push_back({result.member, "", 1}); }
    }
    tell(opened);
  }
  File& file_of(BatchId batch) { return files_.at(batch.value - 1); }
  void after(Duration time, std::function<void()> what) {
    events_.emplace(now + time, std::move(what));
  }

  void perform(const ListMembers& order) {
    MembersListed listed{order.batch, {}};
    for (const Device& device : devices) {
      if (device.is_own) { listed.own = device.name; }
      if (!device.is_present || device.model.empty()) { continue; }
      listed.members.push_back({.name = device.name,
                                .own = device.is_own,
                                .model = device.is_model_known ? device.model : device.name,
                                .context_tokens = device.context_tokens,
                                .model_name = device.is_model_known ? device.model : "",
                                .is_model_known = device.is_model_known,
                                .slots = device.slots,
                                .jobs = device.jobs});
    }
    std::ranges::stable_sort(listed.members, std::greater(), &moa::Member::is_model_known);
    after({}, [this, listed] { tell(listed); });
  }
  void perform(const ReadLines& order) {
    after(1ms, [this, order] {
      const File& file = file_of(order.batch);
      LinesRead read{order.batch, {}, read_failure};
      for (LineNumber line = order.after + 1; line <= file.lines && read_failure.empty(); ++line) {
        const std::size_t count = read.lines.size();
        if (count >= order.count_max || count * file.line_bytes >= order.bytes_max) { break; }
        if (file.results.contains(line)) { continue; }
        read.lines.push_back({line, file.line_bytes, file.reach(line)});
        kept_.emplace(order.batch, line);
      }
      kept_max = std::max(kept_max, kept_.size());
      tell(read);
    });
  }
  void perform(const ForgetLine& order) { EXPECT_EQ(kept_.erase({order.batch, order.line}), 1U); }

  void perform(const StartLine& order) {
    EXPECT_TRUE(kept_.contains({order.batch, order.line}));
    started.push_back(order);
    Device& device = *std::ranges::find(devices, order.members.at(0), &Device::name);
    ++device.asked;
    device.waiting.push_back(order);
    fill_slots(device);
  }
  void perform(const StopLine& order) {
    const auto is_it = [&](const StartLine& it) { return it.attempt == order.attempt; };
    for (Device& device : devices) {
      std::erase_if(device.waiting, is_it);
      std::erase_if(device.running, is_it);
      fill_slots(device);
    }
  }
  void fill_slots(Device& device) {
    for (; !device.waiting.empty() && device.running.size() < device.slots;
         device.waiting.pop_front()) {
      const StartLine& order = device.running.emplace_back(device.waiting.front());
      Outcome end = device.is_present ? device.reply(order.line) : fails(FailureKind::QueueFull);
      auto* const answer = std::get_if<Answer>(&end);
      if (answer != nullptr && !order.is_compared) { answer->comparable.reset(); }
      after(answer != nullptr ? device.line_time : 10ms,
            [this, &device, id = order.attempt, end] { finish(device, id, end); });
    }
  }
  void finish(Device& device, AttemptId attempt, const Outcome& end) {
    const auto is_it = [&](const StartLine& it) { return it.attempt == attempt; };
    if (std::erase_if(device.running, is_it) == 0) { return; }
    fill_slots(device);
    const auto* const failure = std::get_if<Failure>(&end);
    errors_[attempt] = failure != nullptr ? std::optional(failure->kind) : std::nullopt;
    device.is_model_known = device.is_model_known || failure == nullptr;
    tell(AttemptEnded{attempt, end});
  }

  void write(WriteId id, std::function<void()> commit) {
    after(5ms, [this, id, commit = std::move(commit)] {
      if (write_failure.empty()) { commit(); }
      tell(WriteEnded{id, write_failure});
    });
  }
  void perform(const StoreResult& order) {
    write(order.write, [this, order] {
      const File::Result result{order.member, errors_.at(order.attempt)};
      EXPECT_TRUE(file_of(order.batch).results.emplace(order.line, result).second) << order.line;
    });
  }
  void perform(const StoreMemory& order) {
    write(order.write, [this, order] { file_of(order.batch).memory = order.memory; });
  }
  void perform(const EndBatch& order) {
    write(order.write, [this, order] {
      File& file = file_of(order.batch);
      EXPECT_EQ(order.progress.lines_left, file.lines - file.results.size());
      EXPECT_TRUE(order.ending != Ending::Completed || file.results.size() == file.lines);
      file.end = order;
      file.ended_at = now;
    });
  }

  std::unique_ptr<Pump> pump_ = std::make_unique<Pump>();
  std::deque<File> files_;
  std::multimap<Instant, std::function<void()>> events_;
  std::set<std::pair<BatchId, LineNumber>> kept_;
  std::map<AttemptId, std::optional<FailureKind>> errors_;
};

}  // namespace murmur::batch::test
