#include "daemon/jobs/stage_runner.h"

#include <algorithm>
#include <utility>

#include "server/http/server_context.h"

namespace murmur::daemon {

StageRunner::StageRunner(jobs::Store& store, std::function<void(const std::string&)> on_end)
    : store_(store),
      on_end_(std::move(on_end)) {}

void StageRunner::add(const std::string& id, std::shared_ptr<Stage> stage) {
  entries_.push_back({id, std::move(stage)});
  step_all();
}

void StageRunner::remove(const std::string& id) {
  const auto found = std::ranges::find(entries_, id, &Entry::id);
  if (found == entries_.end()) { return; }
  store_.run(
      jobs::Access::Change,
      [stage = found->stage](jobs::Database& database) { stage->abandon(database); },
      [](const Result<void, jobs::Fault>&) {});  // what is left goes at the next start
  entries_.erase(found);
  step_all();
}

void StageRunner::resume() {
  for (Entry& entry : entries_) { entry.is_resting = false; }
  step_all();
}

Sentence StageRunner::trouble(const std::string& id) const {
  const auto found = std::ranges::find(entries_, id, &Entry::id);
  return found == entries_.end() ? Sentence() : found->trouble;
}

void StageRunner::step_all() {
  std::size_t active = 0;
  for (Entry& entry : entries_) {
    if (is_stopped_ || ++active > kActiveMax) { return; }
    if (entry.is_resting || std::exchange(entry.is_stepping, true)) { continue; }
    store_.run(
        jobs::Access::Continue,
        [stage = entry.stage](jobs::Database& database) {
          return stage->step(database, http::unix_time_s());
        },
        [this, stage = entry.stage.get()](const Result<bool, jobs::Fault>& is_complete) {
          on_step(stage, is_complete);
        });
  }
}

void StageRunner::on_step(const Stage* stage, const Result<bool, jobs::Fault>& is_complete) {
  const auto entry =
      std::ranges::find_if(entries_, [stage](const Entry& it) { return it.stage.get() == stage; });
  if (entry == entries_.end()) { return; }
  entry->is_stepping = false;
  entry->is_resting = !is_complete;
  entry->trouble = is_complete ? Sentence() : is_complete.error().message;
  entry->stage->settle(is_complete ? std::nullopt : std::optional(is_complete.error()));
  if (is_complete && *is_complete) {
    const std::string id = entry->id;
    entries_.erase(entry);
    on_end_(id);
  }
  step_all();
}

}  // namespace murmur::daemon
