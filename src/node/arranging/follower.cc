#include "node/arranging/follower.h"

#include <algorithm>
#include <utility>

#include "base/backoff.h"

namespace murmur::arranging {
namespace {

using namespace std::chrono_literals;
using What = Follower::Action::What;

bool is_among(const std::vector<std::string>& names, const std::string& name) {
  return std::ranges::count(names, name) > 0;
}

}  // namespace

bool Member::has(const std::string& file) const { return model == file || is_among(stored, file); }

bool Member::needs_choice_for(const Part& part) const {
  return !leaves_choice && (model != part.model || (!part.guesser.empty() && !has_guesser));
}

Follower::Follower(std::string name, Record record)
    : name_(std::move(name)),
      record_(std::move(record)) {
  record_.is_done = record_.is_done || order().number == 0;
  show(record_.is_done || part() == nullptr ? Step::Done : Step::Waits);
}

bool Follower::hear(Order order) {
  if (!order.is_newer_than(record_.order)) { return false; }
  record_ = {.order = std::move(order), .used = record_.used, .former_model = record_.former_model};
  if (record_.order.is_named && part() != nullptr) {
    std::erase_if(record_.used, [&](const std::string& it) {
      return is_among(part()->files, it) || it == record_.order.plan.first_model;
    });
  }
  if (load_) { load_->completes_part = false; }
  has_loaded_ = false;
  failed_loads_ = 0;
  pause_ = {};
  retry_at_ = {};
  busy_since_.reset();
  if (download_.empty()) {
    show(part() != nullptr ? Step::Waits : Step::Done, record_.order.plan.model);
  }
  return true;
}

const Part* Follower::part() const {
  const std::vector<Part>& parts = order().plan.parts;
  const auto own = std::ranges::find(parts, name_, &Part::device);
  return own == parts.end() || order().is_cancelled ? nullptr : &*own;
}

Progress Follower::progress_of(const Part& part, const Members& members) const {
  const auto found = members.find(part.device);
  if (found == members.end()) { return {part.device, Step::Away}; }
  const Member& it = found->second;
  if (it.is_awaited) { return {part.device, Step::Waits}; }
  if (it.needs_choice_for(part) || part.lent_bytes > it.lend_limit) {
    return {part.device, Step::Owner};
  }
  if (!it.leaves_choice) { return {part.device, Step::Done}; }
  if (part.device == name_) { return progress_; }
  return it.order < order().number ? Progress{part.device, Step::Away} : it.progress;
}

void Follower::show(Step step, std::string file, Sentence error) {
  progress_ = {name_, step, std::move(file), 0, std::move(error)};
}

std::optional<Follower::Action> Follower::next(Instant now, const Members& members,
                                               const Situation& own) {
  busy_since_ = own.has_jobs ? busy_since_.value_or(now) : std::optional<Instant>();
  const Member& self = members.at(name_);
  const Part* const own_part = self.leaves_choice ? part() : nullptr;
  const bool is_wanted = own_part != nullptr && (is_among(own_part->files, download_) ||
                                                 order().plan.first_model == download_);
  if (!download_.empty() && !is_wanted && !std::exchange(is_abandoned_, true)) {
    return Action{What::StopDownload};
  }
  if (record_.is_done || load_ || own.is_loading) { return std::nullopt; }
  if (own_part != nullptr) { return follow(now, *own_part, members, own); }
  show(Step::Done);
  if (auto back = self.leaves_choice ? restore(self) : std::nullopt) { return back; }
  record_.is_done = true;
  return std::nullopt;
}

std::optional<Follower::Action> Follower::follow(Instant now, const Part& part,
                                                 const Members& members, const Situation& own) {
  const Member& self = members.at(name_);
  const bool is_writer = &part == order().plan.parts.data();
  const auto is_here = [&](const std::string& file) {
    return !file.empty() && (self.has(file) || is_among(own.own_files, file));
  };
  // A busy device may wait five minutes for a pause.
  const bool may_load =
      (!busy_since_ || now >= *busy_since_ + 300s) && has_turn(part, members, own);
  const std::vector<std::string> files = missing(part, self, own);
  if (!files.empty()) {
    // A device without a model does not wait for its further files.
    for (const std::string& it : {part.model, is_writer ? order().plan.first_model : ""}) {
      const bool is_free = it == part.model ? may_load : own.lends_to.empty();
      if (self.model.empty() && is_here(it) && is_free && failed_loads_ == 0) {
        return load(it, false);
      }
    }
    return fetch(now, files, members, own);
  }
  const bool lacks_lender =
      is_writer && own.stands_on && std::ranges::any_of(order().plan.parts, [&](const Part& it) {
        return it.lent_bytes > 0 && !is_among(*own.stands_on, it.device);
      });
  const bool runs_it =
      self.model == part.model && (part.guesser.empty() || self.has_guesser) && !lacks_lender;
  if (runs_it || has_loaded_) { return finish(part, members); }
  if (failed_loads_ > 0 && pauses(now)) { return std::nullopt; }
  show(Step::Ready, part.model);
  if (!may_load) { return std::nullopt; }
  if (part.lent_bytes > 0 && !self.model.empty()) { record_.former_model = self.model; }
  show(Step::Loads, part.model);
  return load(part.model, true);
}

std::vector<std::string> Follower::missing(const Part& part, const Member& self,
                                           const Situation& own) {
  std::vector<std::string> files = part.files;
  files.insert(files.end(), {part.model, self.has_guesser ? "" : part.guesser});
  if (&part == order().plan.parts.data() && self.model.empty() && !self.has(part.model)) {
    files.insert(files.begin(), order().plan.first_model);
  }
  std::erase_if(files, [&](const std::string& it) {
    if (is_among(self.stored, it) && !is_among(record_.used, it)) { record_.used.push_back(it); }
    return it.empty() || self.has(it) || is_among(own.own_files, it);
  });
  return files;
}

std::optional<Follower::Action> Follower::fetch(Instant now, const std::vector<std::string>& files,
                                                const Members& members, const Situation& own) {
  if (const std::optional<Progress>& it = own.download) {
    progress_ = {name_, Step::Downloads, it->file, it->percent, it->error, it->bytes};
  }
  if (own.download || !download_.empty()) { return std::nullopt; }
  for (const std::string& file : files) {
    // The planner lists every file that the device lacked.
    const bool is_listed = is_among(part()->files, file) || file == order().plan.first_model;
    Sentence obstacle;
    if (!is_listed || is_among(record_.used, file)) { obstacle = say("arrange_removed"); }
    if (!is_among(own.catalogue, file)) { obstacle = say("arrange_unlisted"); }
    if (record_.is_stopped) { obstacle = say("arrange_stopped"); }
    if (obstacle.empty()) { continue; }
    show(Step::Failed, file, obstacle);
    return std::nullopt;
  }
  if (pauses(now)) { return std::nullopt; }
  const std::string owner = awaited_owner(members);
  const bool has_use_now = members.at(name_).model.empty() && part()->lent_bytes == 0;
  if (!owner.empty() && !has_use_now) {
    show(Step::Ready, part()->model, say("arrange_held", owner));
    return std::nullopt;
  }
  const auto file =
      std::ranges::find_if(files, [&](const auto& it) { return may_download(now, it, members); });
  show(file == files.end() ? Step::Waits : Step::Downloads, file == files.end() ? files[0] : *file);
  if (file == files.end()) { return std::nullopt; }
  download_ = *file;
  return Action{What::Download, *file};
}

std::string Follower::awaited_owner(const Members& members) const {
  for (const Part& it : order().plan.parts) {
    const Step step = progress_of(it, members).step;
    const auto member = members.find(it.device);
    const bool is_unheard = member == members.end() || member->second.is_awaited;
    const bool is_needed = &it == order().plan.parts.data() || it.lent_bytes > 0;
    if (is_needed && (step == Step::Owner || (is_unheard && !it.command.empty()))) {
      return it.device;
    }
  }
  return "";
}

/// A download asks the members before the hub. So if none has the file, only the first who can gets
/// it. If that one goes away, it has a minute to come back and resume.
bool Follower::may_download(Instant now, const std::string& file, const Members& members) {
  const auto any = [&](const auto& holds) {
    return std::ranges::any_of(members, [&](const auto& it) {
      return it.first != name_ && !it.second.is_asleep && holds(it.second);
    });
  };
  if (any([&](const Member& it) { return is_among(it.stored, file); })) { return true; }
  if (any([&](const Member& it) {
        return it.progress.step == Step::Downloads && it.progress.file == file;
      })) {
    awaited_[file] = now + 60s;
    return false;
  }
  bool is_before = true;
  for (const Part& it : order().plan.parts) {
    is_before = is_before && it.device != name_;
    const Step step = progress_of(it, members).step;
    const bool goes_first = (is_before && (step == Step::Waits || step == Step::Downloads)) ||
                            (step == Step::Away && now < awaited_[file]);
    if (goes_first && is_among(it.files, file)) { return false; }
  }
  return true;
}

void Follower::downloaded(Instant now, Outcome outcome, const Sentence& error) {
  const std::string file = std::exchange(download_, {});
  if (outcome == Outcome::Complete && !is_among(record_.used, file)) {
    record_.used.push_back(file);
  }
  if (std::exchange(is_abandoned_, false) || outcome == Outcome::Complete) { return; }
  record_.is_stopped = outcome == Outcome::Stopped;
  ++record_.failures;
  record_.wasted += outcome == Outcome::Wasted ? 1 : 0;
  pause_ = next_pause(pause_, 1min, 1h);
  const bool gives_up = record_.wasted >= kWastedMax || record_.failures >= kFailuresMax;
  retry_at_ = gives_up ? Instant::never() : now + pause_;
  show(Step::Failed, file, gives_up ? say("arrange_given_up", error, record_.failures) : error);
  failure_ = progress_;
}

/// The writer changes first, so that the others answer meanwhile. Those whose memory it may need go
/// before it, once it has its files: its lenders, and the head of a present split.
bool Follower::has_turn(const Part& part, const Members& members, const Situation& own) const {
  const std::vector<Part>& parts = order().plan.parts;
  bool lenders_are_ready = true;
  bool lenders_are_done = true;
  for (const Part& it : parts) {
    const Step step = progress_of(it, members).step;
    const bool will_change = step != Step::Done && step != Step::Owner && step != Step::Away;
    if (own.lends_to == it.device && will_change && part.lent_bytes == 0) { return false; }
    if (it.lent_bytes == 0 || step == Step::Done) { continue; }
    lenders_are_done = false;
    lenders_are_ready = lenders_are_ready && (step == Step::Ready || step == Step::Loads);
  }
  if (&part == parts.data()) { return lenders_are_done; }
  const Step writer = progress_of(parts[0], members).step;
  const bool writes = writer == Step::Done || (writer == Step::Owner &&
                                               members.at(parts[0].device).model == parts[0].model);
  const bool makes_room = part.lent_bytes > 0 || own.is_head;
  return writes || members.at(name_).model.empty() ||
         (makes_room && writer == Step::Ready && lenders_are_ready);
}

Follower::Action Follower::load(std::string model, bool completes_part) {
  load_ = {model, completes_part};
  return {What::Load, std::move(model)};
}

void Follower::loaded(Instant now, const Result<void>& result, bool is_final) {
  const Load ended = *std::exchange(load_, {});
  has_loaded_ = result && ended.completes_part;
  if (ended.model == record_.former_model) { record_.former_model.clear(); }
  if (result || part() == nullptr) { return; }
  ++failed_loads_;
  if (!ended.completes_part && !(is_final && ended.model == part()->model)) { return; }
  const bool gives_up = is_final || failed_loads_ >= kLoadsMax;
  retry_at_ = gives_up ? Instant::never() : now + 10s;
  show(gives_up ? Step::Failed : Step::Ready, ended.model, result.error().message);
  failure_ = progress_;
}

bool Follower::pauses(Instant now) {
  if (now < retry_at_) { progress_ = failure_; }
  return now < retry_at_;
}

/// A lender takes its former model back if the split does not come about.
std::optional<Follower::Action> Follower::finish(const Part& part, const Members& members) {
  show(Step::Done);
  const Step writer =
      part.lent_bytes > 0 ? progress_of(order().plan.parts[0], members).step : Step::Done;
  if (writer == Step::Failed || writer == Step::Away) { return restore(members.at(name_)); }
  record_.is_done = writer == Step::Done;
  if (record_.is_done) { record_.former_model.clear(); }
  return std::nullopt;
}

std::optional<Follower::Action> Follower::restore(const Member& self) {
  if (record_.former_model.empty() || !self.model.empty()) { return std::nullopt; }
  return load(record_.former_model, false);
}

}  // namespace murmur::arranging
