#include "node/batch/pump.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "base/result.h"
#include "node/batch/batch.h"
#include "node/batch/workers.h"

namespace murmur::batch {

class Pump::State {
 public:
  void step(Instant now, const Fact& fact, Orders& out) {
    MURMUR_ASSERT(now >= last_step_);
    last_step_ = now;
    std::visit([&](const auto& it) { on(now, it, out); }, fact);
    for (auto& [id, batch] : batches_) { batch.settle(now, batches_.size(), out); }
    if (start_lines(now, out)) {
      for (auto& [id, batch] : batches_) { batch.settle(now, batches_.size(), out); }
    }
    if (batches_.empty()) { workers_.clear(); }
  }

  [[nodiscard]] Instant next_deadline() const {
    Instant next = workers_.next_deadline(last_step_);
    for (const auto& [id, batch] : batches_) {
      next = std::min(next, batch.next_deadline(last_step_));
    }
    return next;
  }

  [[nodiscard]] const std::map<BatchId, Batch>& batches() const { return batches_; }

 private:
  Batch* find(BatchId id) {
    const auto found = batches_.find(id);
    return found == batches_.end() ? nullptr : &found->second;
  }

  void on(Instant now, const BatchOpened& opened, Orders& /*out*/) {
    batches_.try_emplace(opened.batch, now, opened, workers_, write_ids_);
  }
  void on(Instant now, const BatchCancelled& cancelled, Orders& out) {
    if (Batch* batch = find(cancelled.batch)) { batch->end(now, Ending::Cancelled, out); }
  }
  void on(Instant now, const BatchRemoved& removed, Orders& out) {
    if (Batch* batch = find(removed.batch)) { batch->abandon(now, out); }
    batches_.erase(removed.batch);
  }
  void on(Instant now, const MembersListed& listed, Orders& /*out*/) {
    if (Batch* batch = find(listed.batch)) { batch->on(now, listed); }
  }
  void on(Instant now, const LinesRead& read, Orders& out) {
    if (Batch* batch = find(read.batch)) { return batch->on(now, read, out); }
    for (const Line& line : read.lines) { out.emplace_back(ForgetLine{read.batch, line.number}); }
  }
  void on(Instant now, const AttemptEnded& ended, Orders& out) {
    if (const auto id = workers_.batch_of(ended.attempt)) { batches_.at(*id).on(now, ended, out); }
  }
  void on(Instant now, const WriteEnded& ended, Orders& out) {
    const auto found =
        std::ranges::find_if(batches_, [&](const auto& it) { return it.second.has(ended.write); });
    if (found == batches_.end()) { return; }
    found->second.on(now, ended);
    if (found->second.is_over()) { on(now, BatchRemoved{found->first}, out); }
  }
  static void on(Instant /*now*/, const TimeCame& /*came*/, Orders& /*out*/) {}

  /// Fills all free places: first the slots, one at each member in turn, and then those ahead.
  /// Returns whether any line has started.
  bool start_lines(Instant now, Orders& out) {
    const std::uint64_t turns_before = turns_;
    for (const bool ahead : {false, true}) {
      std::vector<std::string> members = members_that_take(now, ahead);
      while (!members.empty()) {
        std::vector<std::string> served;
        for (const std::string& member : members) {
          if (start_line(now, member, out) && workers_.takes(now, member, ahead)) {
            served.push_back(member);
          }
        }
        members = std::move(served);
      }
    }
    // A batch without a line at its model would lose that model to another batch.
    for (auto& [id, batch] : batches_) {
      for (const Seat& seat : batch.roster().seats()) {
        if (!seat.passes_on || seat.open > 0 || workers_.is_busy(now, seat.name)) { continue; }
        turns_ += batch.start_line(now, seat.name, turns_ + 1, out) ? 1U : 0U;
      }
    }
    return turns_ > turns_before;
  }

  [[nodiscard]] std::vector<std::string> members_that_take(Instant now, bool ahead) const {
    std::vector<std::string> members;
    for (const auto& [id, batch] : batches_) {
      for (const Seat& seat : batch.roster().seats()) {
        const bool takes =
            (seat.is_present || seat.passes_on) && workers_.takes(now, seat.name, ahead);
        if (takes && std::ranges::count(members, seat.name) == 0) { members.push_back(seat.name); }
      }
    }
    return members;
  }

  /// Offers a place to the client that has the fewest at this member, and to its batch that has the
  /// fewest. Among equals, the one whose turn was longest ago goes first.
  bool start_line(Instant now, const std::string& member, Orders& out) {
    using Claim = std::pair<std::size_t, std::uint64_t>;  // places, last turn
    std::map<ClientId, Claim> of_clients;
    std::vector<std::tuple<Claim, Claim, BatchId>> queue;
    for (const auto& [id, batch] : batches_) {
      const Seat* const seat = batch.roster().find(member);
      if (seat == nullptr) { continue; }
      Claim& claim = of_clients[batch.client()];
      claim = {claim.first + seat->open, std::max(claim.second, seat->last_turn)};
      queue.emplace_back(Claim{}, Claim{seat->open, seat->last_turn}, id);
    }
    for (auto& [of_client, own, id] : queue) { of_client = of_clients[batches_.at(id).client()]; }
    std::ranges::sort(queue);
    for (const auto& [of_client, own, id] : queue) {
      if (!batches_.at(id).start_line(now, member, turns_ + 1, out)) { continue; }
      ++turns_;
      return true;
    }
    return false;
  }

  Workers workers_;
  IdSequence<WriteId> write_ids_;
  std::map<BatchId, Batch> batches_;
  std::uint64_t turns_ = 0;
  Instant last_step_;
};

Pump::Pump() : state_(std::make_unique<State>()) {}
Pump::~Pump() = default;

void Pump::step(Instant now, const Fact& fact, Orders& out) { state_->step(now, fact, out); }

Instant Pump::next_deadline() const { return state_->next_deadline(); }

std::optional<Progress> Pump::progress(Instant now, BatchId batch) const {
  const auto found = state_->batches().find(batch);
  if (found == state_->batches().end()) { return std::nullopt; }
  return found->second.progress(now);
}

std::size_t Pump::size() const { return state_->batches().size(); }

}  // namespace murmur::batch
