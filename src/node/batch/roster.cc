#include "node/batch/roster.h"

#include <algorithm>
#include <utility>

#include "node/batch/fields.h"

namespace murmur::batch {
namespace {

constexpr std::size_t kFailuresOfFailing = 3;
constexpr std::uint32_t kMemoryVersion = 1;
/// A peer that was named by hand tells its model with its first answer. It may be the best.
constexpr Duration kWaitForUnknownModels = std::chrono::seconds(10);
/// A model that was the best before must lead for so long, because each change voids the samples.
constexpr Duration kLeadToReturn = std::chrono::minutes(5);

}  // namespace

void Seat::note_answer(std::optional<Duration> took) {
  constexpr double kWeight = 0.2;
  has_answered = true;
  failed.clear();
  rest.succeed();
  if (!took) { return; }
  const double mean = line_seconds.value_or(to_seconds(*took));
  line_seconds = mean + kWeight * (to_seconds(*took) - mean);
}

void Seat::note_failure(Instant now, LineNumber line, const Sentence& cause) {
  last_failure = cause;
  if (!is_failing() && std::ranges::count(failed, line) == 0) { failed.push_back(line); }
  if (is_failing()) { rest.fail(now); }
}

bool Seat::is_failing() const { return failed.size() >= kFailuresOfFailing; }

Roster::Roster(const BatchOpened& opened) : models_(opened.models) {
  for (const Share& share : opened.shares) {
    Seat& seat = add(share.name);
    seat.model_name = share.model;
    seat.lines += share.lines;
  }
  FieldReader fields(opened.memory);
  if (fields.number() != kMemoryVersion) { return; }
  const std::string_view best = fields.text();
  best_name_ = fields.text();
  best_member_ = fields.text();
  if (!fields.is_valid()) { return; }
  best_ = best;
  samples_.read(fields);
}

std::string Roster::memory() const {
  std::string fields;
  if (best_.empty()) { return fields; }
  add_field(fields, kMemoryVersion);
  add_field(fields, best_);
  add_field(fields, best_name_);
  add_field(fields, best_member_);
  samples_.write(fields);
  return fields;
}

Seat* Roster::find(const std::string& name) {
  const auto found = std::ranges::find(seats_, name, &Seat::name);
  return found == seats_.end() ? nullptr : &*found;
}

const Seat* Roster::find(const std::string& name) const {
  const auto found = std::ranges::find(seats_, name, &Seat::name);
  return found == seats_.end() ? nullptr : &*found;
}

Seat& Roster::add(const std::string& name) {
  Seat* const found = find(name);
  return found != nullptr ? *found : seats_.emplace_back(Seat{name});
}

void Roster::list(Instant now, const std::vector<moa::Member>& members) {
  is_listed_ = true;
  for (Seat& seat : seats_) { seat.is_present = false; }
  std::ptrdiff_t rank = 0;
  for (const moa::Member& member : members) {
    Seat& seat = add(member.name);
    if (seat.is_present) { continue; }
    seat.model = member.is_model_known ? member.model : "";
    if (!member.model_name.empty()) { seat.model_name = member.model_name; }
    seat.context_tokens = member.context_tokens;
    seat.slots = member.slots;
    seat.is_own = member.own;
    seat.is_present = true;
    seat.has_work = member.jobs > 0;
    seat.seen_at = now;
    seat.is_probed = seat.is_probed && seat.model.empty();
    const auto place = seats_.begin() + (&seat - seats_.data());
    std::rotate(seats_.begin() + rank++, place, place + 1);
  }
  if (models_ == Models::Any || members.empty()) { return; }
  choose_best(now);
  if (models_ != Models::Agreeing || best_.empty()) { return; }
  for (const Seat& seat : seats_) {
    if (seat.is_present && !seat.model.empty() && !is_best(seat)) { samples_.enrol(seat.model); }
  }
}

/// Only a model that ranks above the best one while both are there replaces it.
bool Roster::should_replace_best(Instant now, const Seat& first) {
  const auto has_best = [&](const Seat& it) { return it.is_present && is_best(it); };
  if (is_best(first) || std::ranges::none_of(seats_, has_best)) {
    outranked_since_.reset();
    return false;
  }
  outranked_since_ = outranked_since_.value_or(now);
  return !former_bests_.contains(first.model) || now - *outranked_since_ >= kLeadToReturn;
}

void Roster::choose_best(Instant now) {
  const Seat& first = seats_.front();
  first_listed_at_ = first_listed_at_.value_or(now);
  const auto is_unknown = [](const Seat& it) { return it.is_present && it.model.empty(); };
  const bool waits =
      std::ranges::any_of(seats_, is_unknown) && now - *first_listed_at_ < kWaitForUnknownModels;
  if (first.model.empty() || (best_.empty() ? waits : !should_replace_best(now, first))) { return; }
  former_bests_.insert(std::exchange(best_, first.model));
  best_name_ = first.model_name.empty() ? first.model : first.model_name;
  best_member_ = first.name;
  outranked_since_.reset();
  samples_ = {};
}

bool Roster::permits(const Seat& seat) const {
  return models_ == Models::Any || is_best(seat) ||
         (models_ == Models::Agreeing && samples_.admits(seat.model));
}

}  // namespace murmur::batch
