#include "batch/window.h"

#include <algorithm>
#include <utility>

namespace murmur::batch {
namespace {

/// Drawn lines that wait for the best model.
constexpr std::size_t kDrawnAhead = 8;
/// Further draws are from the window, so that the set of lines that were read ahead stays small.
constexpr std::size_t kReadsAheadMax = 2048;
constexpr std::size_t kFailedPerLine = 4;

}  // namespace

void Window::fill(Instant now, const Wish& wish, Orders& out) {
  if (reading_ != Reading::Nothing || rest_.holds(now)) { return; }
  std::size_t lines = 0;
  std::size_t bytes = 0;
  std::size_t failed = 0;
  std::size_t drawn = 0;
  std::size_t drawn_bytes = 0;
  for (const auto& [number, entry] : entries_) {
    if (!entry.waits()) { continue; }
    // Some lines that have failed are extra, or a run of them would keep all others out.
    if (!entry.failed_at.empty() && ++failed <= kFailedPerLine * wish.lines) {
      bytes += entry.line.bytes;
      continue;
    }
    ++(entry.is_drawn ? drawn : lines);
    (entry.is_drawn ? drawn_bytes : bytes) += entry.line.bytes;
  }
  if (!has_all_ && 2 * lines <= wish.lines && 2 * bytes <= wish.bytes) {
    reading_ = Reading::InOrder;
    out.emplace_back(ReadLines{batch_, read_until_, wish.lines - lines, wish.bytes - bytes});
    return;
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
  reading_ = Reading::Drawn;
  out.emplace_back(ReadLines{batch_, read_until_ + static_cast<LineNumber>(pick - here.size())});
  return false;
}

void Window::on(Instant now, const LinesRead& read, Orders& out) {
  const Reading reading = std::exchange(reading_, Reading::Nothing);
  failure_ = read.failure;
  if (!failure_.empty()) { return rest_.fail(now); }
  rest_.succeed();
  const bool is_drawn = reading == Reading::Drawn;
  for (const Line& line : read.lines) {
    // The read may be older than the line's result.
    const bool is_new = line.number > read_until_ && !read_ahead_.contains(line.number);
    const bool is_wanted = !is_drawn || line.reach == Reach::OneMember;
    if (is_new && is_wanted) {
      entries_.emplace(line.number, Entry{.line = line, .is_drawn = is_drawn});
      reaches_.insert(line.reach);
      if (is_drawn) { read_ahead_.insert(line.number); }
    } else if (!entries_.contains(line.number)) {
      out.emplace_back(ForgetLine{batch_, line.number});
    }
  }
  if (reading != Reading::InOrder) { return; }
  has_all_ = read.lines.empty();
  if (!has_all_) { read_until_ = std::max(read_until_, read.lines.back().number); }
}

void Window::forget(LineNumber line, Orders& out) {
  entries_.erase(line);
  out.emplace_back(ForgetLine{batch_, line});
}

}  // namespace murmur::batch
