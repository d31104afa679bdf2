#include "node/batch/window.h"

#include <algorithm>
#include <utility>

namespace murmur::batch {
namespace {

/// Drawn lines that wait for the best model.
constexpr std::size_t kDrawnAhead = 8;
/// Further draws are from the window, so that a sample's cost for the store is bounded.
constexpr std::size_t kReadsAheadMax = 2048;

}  // namespace

void Window::order(Reading reading, const ReadLines& read, Orders& out) {
  reading_ = reading;
  here_at_read_.clear();
  for (auto it = entries_.upper_bound(read.after); it != entries_.end(); ++it) {
    here_at_read_.insert(it->first);
  }
  out.emplace_back(read);
}

/// Only other lines can show whether a member is broken, or the lines that it has failed.
void Window::skip_failed(const Wish& wish, Orders& out) {
  std::vector<LineNumber> failed;
  std::size_t bytes = 0;
  for (const auto& [number, entry] : entries_) {
    if (!entry.waits() || entry.failed_at.empty()) { continue; }
    failed.push_back(number);
    bytes += entry.line.bytes;
  }
  if (2 * failed.size() <= wish.lines && 2 * bytes <= wish.bytes) { return; }
  for (const LineNumber line : failed) {
    first_skipped_ = std::min(line, first_skipped_.value_or(line));
    forget(line, out);
  }
}

void Window::fill(Instant now, const Wish& wish, Orders& out) {
  if (reading_ != Reading::Nothing || rest_.holds(now)) { return; }
  if (wish.skips_failed && !has_seen_all_) { skip_failed(wish, out); }
  std::size_t lines = 0;
  std::size_t bytes = 0;
  std::size_t drawn = 0;
  std::size_t drawn_bytes = 0;
  for (const auto& [number, entry] : entries_) {
    if (!entry.waits()) { continue; }
    ++(entry.is_drawn ? drawn : lines);
    (entry.is_drawn ? drawn_bytes : bytes) += entry.line.bytes;
  }
  if (!has_all_ && 2 * lines <= wish.lines && 2 * bytes <= wish.bytes) {
    return order(Reading::InOrder, {batch_, read_until_, wish.lines - lines, wish.bytes - bytes},
                 out);
  }
  if (!wish.draws || 2 * drawn_bytes > wish.bytes) { return; }
  while (drawn < kDrawnAhead && draw(out)) { ++drawn; }
}

bool Window::draw(Orders& out) {
  std::vector<Entry*> here;
  for (auto& [number, entry] : entries_) {
    const bool is_free = entry.waits() && !entry.is_drawn && entry.line.reach == Reach::OneMember;
    if (is_free) { here.push_back(&entry); }
  }
  if (here.empty()) { return false; }
  const bool may_read = !has_all_ && draws_ < kReadsAheadMax && last_line_ > read_until_;
  const std::uint64_t pick = rng_.below(here.size() + (may_read ? last_line_ - read_until_ : 0));
  if (pick < here.size()) {
    here[pick]->is_drawn = true;
    return true;
  }
  ++draws_;
  order(Reading::Drawn, {batch_, read_until_ + static_cast<LineNumber>(pick - here.size())}, out);
  return false;
}

void Window::on(Instant now, const LinesRead& read, Orders& out) {
  const Reading reading = std::exchange(reading_, Reading::Nothing);
  failure_ = read.failure;
  if (!failure_.empty()) { return rest_.fail(now); }
  rest_.succeed();
  const bool is_drawn = reading == Reading::Drawn;
  for (const Line& line : read.lines) {
    const bool is_new = !here_at_read_.contains(line.number);
    const bool is_wanted = !is_drawn || line.reach == Reach::OneMember;
    if (is_new && is_wanted) {
      entries_.emplace(line.number, Entry{.line = line, .is_drawn = is_drawn});
      reaches_.insert(line.reach);
    } else if (!entries_.contains(line.number)) {
      out.emplace_back(ForgetLine{batch_, line.number});
    }
  }
  if (reading != Reading::InOrder) { return; }
  if (!read.lines.empty()) {
    read_until_ = std::max(read_until_, read.lines.back().number);
    return;
  }
  has_seen_all_ = true;
  has_all_ = !first_skipped_;
  if (first_skipped_) { read_until_ = std::min(read_until_, *first_skipped_ - 1); }
  first_skipped_.reset();
}

void Window::forget(LineNumber line, Orders& out) {
  entries_.erase(line);
  out.emplace_back(ForgetLine{batch_, line});
}

}  // namespace murmur::batch
