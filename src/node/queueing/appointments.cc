#include "node/queueing/appointments.h"

#include <algorithm>

namespace murmur::queueing {

void Appointments::add(ClientId book, ClientId client, std::uint64_t digest, Instant due) {
  const auto known = books_.find(book);
  const std::size_t held = known == books_.end() ? 0 : known->second.entries;
  if (held + entries_.size() >= kEntriesMax) { return; }
  ++books_[book].entries;
  entries_.emplace(due, Entry{book, client, digest});
}

bool Appointments::redeem(ClientId client, std::uint64_t digest, Instant now) {
  constexpr Duration kEarly = std::chrono::milliseconds(250);  // timers are not exact
  constexpr Duration kLate = std::chrono::seconds(2);          // nearly all that come are sooner
  for (auto next = entries_.upper_bound(missed_until_);
       next != entries_.end() && next->first + kLate < now; ++next) {
    learn(next->second, false);
    missed_until_ = next->first;
  }
  while (!entries_.empty() && entries_.begin()->first + kGrace < now) { close(entries_.begin()); }
  for (auto next = entries_.begin(); next != entries_.end() && next->first <= now + kEarly;
       ++next) {
    if (next->second.client != client || next->second.digest != digest) { continue; }
    learn(next->second, true);
    close(next);
    return true;
  }
  return false;
}

double Appointments::expected(ClientId book) const {
  const auto known = books_.find(book);
  if (known == books_.end()) { return 0; }
  constexpr double kMargin = 1.5;  // a low turnout is known from only a few that came
  return std::min(1.0, kMargin * known->second.turnout) *
         static_cast<double>(known->second.entries);
}

void Appointments::learn(const Entry& entry, bool has_come) {
  constexpr double kWeight = 1.0 / 24;  // of the newest entry
  double& turnout = books_.at(entry.book).turnout;
  turnout += kWeight * ((has_come ? 1 : 0) - turnout);
}

void Appointments::close(Entries::iterator entry) {
  const auto book = books_.find(entry->second.book);
  if (--book->second.entries == 0) { books_.erase(book); }
  entries_.erase(entry);
}

}  // namespace murmur::queueing
