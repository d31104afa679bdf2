#include "answers/reading/sweep.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "answers/language/words.h"
#include "answers/reading/prompts.h"
#include "answers/tuning.h"
#include "base/hash.h"
#include "base/say.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

/// Returns the key under which the node remembers the reader of these passages.
std::uint64_t cache_key(const document::Collection& collection, const Sweep::Piece& piece) {
  TraceHash hash;
  for (const document::Range range : piece.passages) {
    hash.add(collection.files()[collection.file_of(range.first)].document->hash);
    hash.add(collection.at(range.first).span.begin);
    hash.add(range.end - range.first);
  }
  return hash.value();
}

/// Returns two pieces with the passages of this one, or none if it has only one passage.
std::vector<Sweep::Piece> halves_of(const Sweep::Piece& piece) {
  std::vector<document::Range> ranges = piece.passages;
  if (ranges.size() == 1 && ranges[0].end - ranges[0].first > 1) {
    const std::uint32_t middle = (ranges[0].first + ranges[0].end) / 2;
    ranges = {{ranges[0].first, middle}, {middle, ranges[0].end}};
  }
  if (ranges.size() < 2) { return {}; }
  const auto middle = ranges.begin() + static_cast<std::ptrdiff_t>(ranges.size() / 2);
  return {{{ranges.begin(), middle}, "", piece.job, piece.rank},
          {{middle, ranges.end()}, "", piece.job, piece.rank}};
}

}  // namespace

Sweep::Sweep(std::vector<Job> jobs, std::vector<Piece> pieces, const std::vector<Member>& readers,
             bool needs_whole_replies)
    : jobs_(std::move(jobs)),
      waiting_(std::make_move_iterator(pieces.begin()), std::make_move_iterator(pieces.end())),
      needs_whole_replies_(needs_whole_replies) {
  std::vector<NodeId> nodes;
  for (const Member& reader : readers) {
    nodes.push_back(reader.node);
    read_per_s_ += reader.read_per_s;
    write_per_s_ += reader.write_per_s;
  }
  readers_ = std::make_shared<const std::vector<NodeId>>(std::move(nodes));
}

void Sweep::begin(const Inquiry& inquiry, const RunView& run, Orders& orders) {
  const document::Collection& collection = inquiry.collection();
  ends_at_ = run.plan.deadline ? run.now + (run.deadline - run.now) / 3 * 2 : Instant::never();
  // A cache drops its oldest texts first. The newest are asked before other texts push them out.
  const auto age = [&](const Piece& piece) {
    const auto last = run.cluster.memory().last_read(cache_key(collection, piece));
    return last ? ~last->order : UINT64_MAX;
  };
  std::ranges::stable_sort(waiting_, {}, age);
  std::vector<document::Range> all;
  double to_read = 0;
  double to_write = 0;
  for (const Piece& piece : waiting_) {
    const double unread = age(piece) == UINT64_MAX ? 1 : 1 - kTuning.scheduling.cached_share;
    for (const document::Range range : piece.passages) {
      all.push_back(range);
      to_read += unread * static_cast<double>(collection.tokens_of(range));
    }
    to_write += std::min(jobs_[piece.job].tokens_max, kTuning.reading.usual_reply_tokens);
  }
  std::optional<Duration> time;
  if (read_per_s_ > 0 && write_per_s_ > 0) {
    time = from_seconds(to_read / read_per_s_ + to_write / write_per_s_);
  }
  orders.expect(static_cast<std::uint32_t>(parts_in(collection, all)), time);
}

void Sweep::start(const Inquiry& inquiry, Piece piece, const RunView& run, Orders& orders) {
  const document::Collection& collection = inquiry.collection();
  const bool is_notes = piece.passages.empty();
  Task task =
      task_on(is_notes ? piece.text : excerpt_of(collection, piece.passages), jobs_[piece.job]);
  task.among = readers_;
  task.reads = piece.passages;
  const auto last = run.cluster.memory().last_read(cache_key(collection, piece));
  if (last && !is_notes) { task.cached_on = last->node; }
  const TaskPtr started = orders.start(allowances_.given_to(std::move(task)));
  open_.emplace(started->id, Open{started, std::move(piece)});
}

void Sweep::take(Inquiry& inquiry, Open ended, const RunView& run) {
  const TaskState& task = *ended.task;
  if (allowances_.learn_from(task)) { return waiting_.push_front(std::move(ended.piece)); }
  const bool is_cut = task.outcome == ProposalOutcome::Cut;
  if (was_too_long(task) || (needs_whole_replies_ && is_cut)) {
    const std::vector<Piece> halves = halves_of(ended.piece);
    waiting_.insert(waiting_.begin(), halves.begin(), halves.end());
    if (!halves.empty()) { return; }
  }
  if (!has_replied(task)) {
    ++misses_in_a_row_;
    failure_ = was_too_long(task) && task.error
                   ? *task.error
                   : Failure{FailureKind::NoProposals, say("nobody_could_read", task.detail)};
    missed_.push_back(std::move(ended.piece));
    return;
  }
  misses_in_a_row_ = 0;
  ReadingMemory& memory = run.cluster.memory();
  if (!ended.piece.passages.empty()) {
    memory.read(cache_key(inquiry.collection(), ended.piece), task.proposer);
  }
  results_.push_back({std::move(ended.piece), task.text, judgement_of(task), is_cut});
}

void Sweep::give_up(Failure cause, Orders& orders) {
  failure_ = std::move(cause);
  for (auto& [id, open] : std::exchange(open_, {})) {
    orders.cancel(open.task);
    missed_.push_back(std::move(open.piece));
  }
  for (Piece& piece : std::exchange(waiting_, {})) { missed_.push_back(std::move(piece)); }
}

bool Sweep::waits(Inquiry& inquiry, const RunView& run, const Event& event, Orders& orders) {
  if (!ends_at_) { begin(inquiry, run, orders); }
  if (event.kind == Event::Kind::Ended) {
    if (auto ended = open_.extract(event.task->id)) {
      take(inquiry, std::move(ended.mapped()), run);
    }
  }
  if (run.now >= *ends_at_) {
    give_up({FailureKind::DeadlineExceeded, say("deadline_came_first")}, orders);
  } else if (misses_in_a_row_ >= kTuning.scheduling.window) {
    give_up(failure_, orders);  // the readers are gone
  }
  for (std::size_t room = run.room; room > 0 && !waiting_.empty(); --room) {
    start(inquiry, std::move(waiting_.front()), run, orders);
    waiting_.pop_front();
  }
  if (!open_.empty() || !waiting_.empty()) {
    orders.wake_at(*ends_at_);
    return true;
  }
  std::ranges::sort(results_, [](const Result& a, const Result& b) {
    return std::tie(a.piece.rank, a.piece.job, a.piece.passages) <
           std::tie(b.piece.rank, b.piece.job, b.piece.passages);
  });
  return false;
}

std::vector<Sweep::Piece> pieces_of(const document::Collection& collection) {
  std::vector<Sweep::Piece> pieces;
  std::uint32_t parts = 0;  // in the last piece
  for (std::uint32_t part = 0; part < collection.parts(); ++part) {
    const document::Range range = collection.passages_of_part(part);
    const bool begins_file =
        range.first == collection.passages_of_file(collection.file_of(range.first)).first;
    if (begins_file || parts == kTuning.reading.parts_at_once) {
      pieces.push_back({.passages = {range}, .rank = pieces.size()});
      parts = 0;
    }
    pieces.back().passages[0].end = range.end;
    ++parts;
  }
  return pieces;
}

namespace {

/// Returns the form in which equal items are equal. Signs stay: "C++" is not "C", nor "-5" "5".
std::string identity_of(std::string_view item) {
  std::string plain = folded(document::comparable(item));
  std::erase_if(plain, [](char sign) { return sign == '"' || sign == '*'; });
  if (plain.ends_with("。")) { plain.resize(plain.rfind("。")); }
  plain.resize(plain.find_last_not_of(".,; ") + 1);
  return plain;
}

}  // namespace

void ItemList::add(const Inquiry& inquiry, std::span<const document::Range> passages,
                   std::string_view reply) {
  const document::Collection& collection = inquiry.collection();
  const document::Wording wording(excerpt_of(collection, passages), inquiry.documents().fields);
  for (const std::string& item : items_of(reply)) {
    std::string identity = identity_of(item);
    if (known_.contains(identity)) {
      ++repeated_;
      continue;
    }
    if (wording.share_of(item) < kTuning.reading.item_in_text) {
      ++invented_;
      continue;
    }
    known_.insert(std::move(identity));
    finding_.items.append("\n").append(std::to_string(known_.size())).append(". ").append(item);
    if (known_.size() > kTuning.reading.list_citations) { continue; }
    for (const auto quote : support_for(collection, passages, "", item, 1)) {
      if (std::ranges::count(finding_.quotes, quote) == 0) { finding_.quotes.push_back(quote); }
    }
  }
}

Finding ItemList::finding(Inquiry& inquiry) const {
  if (invented_ > 0) { inquiry.note(say("items_invented", invented_)); }
  if (repeated_ > 0) { inquiry.note(say("items_repeated", known_.size() + repeated_)); }
  Finding finding = finding_;
  if (!known_.empty()) { finding.opening = say("items_found", known_.size()); }
  return finding;
}

}  // namespace murmur::moa
