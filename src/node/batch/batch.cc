#include "node/batch/batch.h"

#include <algorithm>
#include <utility>

#include "base/overloaded.h"

// Batch: its life from opening to the end, and its dealings with the store.

namespace murmur::batch {
namespace {

/// The pump lists the members, and looks at waits that need no exact end, this often.
constexpr Duration kTick = std::chrono::seconds(1);
/// Bounds for the lines that wait in memory. The bytes are those of all batches together.
constexpr std::size_t kWindowLinesMin = 64;
constexpr std::size_t kWindowsBytes = std::size_t{8} << 20U;

}  // namespace

Batch::Batch(Instant now, const BatchOpened& opened, Workers& workers,
             IdSequence<WriteId>& write_ids)
    : id_(opened.batch),
      client_(opened.client),
      expires_at_(now + std::max(opened.time_left, Duration::zero())),
      lines_left_(opened.lines_left),
      workers_(workers),
      roster_(opened),
      window_(opened),
      writes_(write_ids),
      pace_(now),
      lists_at_(now),
      memory_(roster_.memory()),
      durable_best_(roster_.best()) {}

void Batch::on(Instant now, const MembersListed& listed) {
  is_listing_ = false;
  for (const moa::Member& member : listed.members) { workers_.list(member.name, member.slots); }
  roster_.list(now, listed.members);
  if (listed.own.empty() || !window_.has_seen(Reach::Named)) { return; }
  Seat& own = roster_.add(listed.own);
  own.is_own = own.passes_on = true;
  workers_.list(own.name, own.slots);
}

void Batch::on(Instant now, const WriteEnded& ended) {
  const std::optional<Writes::Write> durable = writes_.on(now, ended);
  if (!durable) { return; }
  std::visit(Overloaded{
                 [&](const StoreResult& result) {
                   Entry& entry = window_.entries().at(result.line);
                   entry.state = Entry::State::Stored;
                   if (entry.is_answered) { ++roster_.add(result.member).lines; }
                   lines_left_ -= std::min(lines_left_, 1U);
                   pace_.count(now);
                 },
                 [&](const StoreMemory&) {
                   durable_best_ = std::exchange(storing_best_, std::nullopt).value_or("");
                 },
                 [&](const EndBatch&) { is_over_ = true; },
             },
             *durable);
}

Batch::Attempt Batch::close(Instant now, AttemptId attempt) {
  Attempt closed = std::move(attempts_.extract(attempt).mapped());
  workers_.end(now, attempt);
  --roster_.add(closed.member).open;
  std::erase(window_.entries().at(closed.line).attempts, attempt);
  return closed;
}

void Batch::stop(Instant now, AttemptId attempt, Orders& out) {
  close(now, attempt);
  out.emplace_back(StopLine{attempt});
}

void Batch::stop_all(Instant now, Orders& out) {
  // From the last one, so that no line that waits ahead starts for a moment.
  while (!attempts_.empty()) { stop(now, attempts_.rbegin()->first, out); }
}

void Batch::end(Instant now, Ending ending, Orders& out) {
  ending_ = ending_.value_or(ending);
  stop_all(now, out);
}

void Batch::abandon(Instant now, Orders& out) {
  stop_all(now, out);
  while (!window_.entries().empty()) { window_.forget(window_.entries().begin()->first, out); }
}

void Batch::forget_stored(Orders& out) {
  std::vector<LineNumber> stored;
  for (const auto& [number, entry] : window_.entries()) {
    if (entry.state == Entry::State::Stored) { stored.push_back(number); }
  }
  for (const LineNumber line : stored) {
    const auto asks = [&](const auto& it) { return it.second.line == line; };
    if (roster_.samples().holds(line) || std::ranges::any_of(attempts_, asks)) { continue; }
    window_.forget(line, out);
  }
}

void Batch::store_memory(Orders& out) {
  if (storing_best_) { return; }
  std::string memory = roster_.memory();
  if (memory == memory_) { return; }
  memory_ = std::move(memory);
  storing_best_ = roster_.best();
  writes_.order(StoreMemory{{}, id_, memory_}, out);
}

void Batch::settle(Instant now, std::size_t batches, Orders& out) {
  const auto is_open = [](const auto& it) { return it.second.state == Entry::State::Open; };
  if (window_.has_all() && std::ranges::none_of(window_.entries(), is_open)) {
    end(now, Ending::Completed, out);
  }
  if (now >= expires_at_) { end(now, lines_left_ > 0 ? Ending::Expired : Ending::Completed, out); }
  writes_.repeat(now, out);
  forget_stored(out);
  if (ending_) {
    if (writes_.size() > 0 || std::exchange(is_closing_, true)) { return; }
    return writes_.order(EndBatch{{}, id_, *ending_, progress(now)}, out);
  }
  store_memory(out);
  if (now >= lists_at_) {
    lists_at_ = now + kTick;
    if (!std::exchange(is_listing_, true)) { out.emplace_back(ListMembers{id_}); }
  }
  std::size_t places = 0;
  bool is_any_failing = false;
  for (const Seat& seat : roster_.seats()) {
    is_any_failing = is_any_failing || seat.is_failing();
    places += seat.is_present ? Workers::places_for(seat.slots) : 0;
  }
  const auto is_probe = [](const auto& it) { return it.second.purpose == Purpose::Probe; };
  window_.fill(now,
               {std::max(kWindowLinesMin, 4 * places), kWindowsBytes / batches + 1,
                roster_.samples().needs_drawn_lines(),
                is_any_failing && std::ranges::none_of(attempts_, is_probe)},
               out);
}

Instant Batch::next_deadline(Instant now) const {
  Instant next = writes_.next_deadline(now);
  if (ending_) { return next; }
  next = std::min({next, lists_at_, expires_at_, rest_of_all_.end(now)});
  for (const Seat& seat : roster_.seats()) { next = std::min(next, seat.rest.end(now)); }
  return next;
}

}  // namespace murmur::batch
