#include "daemon/jobs/node_jobs.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/asio/post.hpp>
#include <filesystem>
#include <functional>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "base/text.h"
#include "batches/jobs/batch_work.h"
#include "batches/jobs/store.h"
#include "daemon/core/node_metrics.h"
#include "daemon/jobs/pump_loop.h"
#include "daemon/settings/data_folder.h"
#include "daemon/settings/node_config.h"
#include "server/http/server_context.h"

namespace murmur::daemon {
namespace {

/// Returns where and how much a node stores; the callbacks are not set. Creates nothing.
///
/// Several nodes without a cluster may share a data folder, and clients know them by their ports,
/// so each has jobs/PORT in it. A member of a cluster has jobs/cluster, unless it finds only the
/// folder that a node on its port has left. Nobody can come back to a node on any free port, so
/// without --data its store is temporary.
jobs::StoreConfig store_place(const NodeConfig& config) {
  std::string data = config.cluster.data_folder;
  const bool is_nameless = config.port == 0 && data.empty() && !config.cluster.enabled;
  jobs::StoreConfig store{.is_temporary = config.temporary_store || is_nameless,
                          .bytes_max = static_cast<std::int64_t>(config.store_bytes)};
  if (data.empty()) {
    const Result<std::string> usual = default_data_folder();
    if (!usual) { return store; }
    data = *usual;
  }
  const std::string of_port = data + "/jobs/" + std::to_string(config.port);
  const std::string of_cluster = data + "/jobs/cluster";
  std::error_code ignored;
  const bool is_members = config.cluster.enabled && (std::filesystem::exists(of_cluster, ignored) ||
                                                     !std::filesystem::exists(of_port, ignored));
  store.folder = is_members ? of_cluster : of_port;
  return store;
}

}  // namespace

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

namespace {

/// Work that has failed is tried again this often.
constexpr Duration kUpkeepInterval = 2s;
constexpr Duration kSweepInterval = 60s;

moa::Topic first_topic(jobs::Database& database, const jobs::BatchRecord& record,
                       const PumpLoop::ReadNeeds& read_needs) {
  constexpr std::size_t kBytesMax = 16 << 10;
  for (const jobs::LineRecord& line : jobs::read_lines(database, record.id, 0, kBytesMax)) {
    const http::LineNeeds needs = read_needs(record.endpoint, line.input);
    using enum http::LineNeeds::Kind;
    if (needs.kind == OneMember || needs.kind == Several) { return needs.topic; }
  }
  return {};
}

/// Gives the members the lines that the record has, so that they add up to its count.
void count_stored_lines(const jobs::BatchRecord& record,
                        std::vector<openai::BatchMember>& members) {
  for (openai::BatchMember& member : members) { member.lines = 0; }
  for (const jobs::MemberShare& share : record.shares) {
    auto member = std::ranges::find(members, share.member, &openai::BatchMember::name);
    if (member == members.end()) {
      member = members.insert(member, {.name = share.member, .state = "away"});
    }
    if (member->model.empty()) { member->model = share.model; }
    member->lines += static_cast<std::uint64_t>(share.lines);
  }
}

std::string display_name_in(const http::ClusterView& view, const std::string& name) {
  for (const auto* list : {&view.members, &view.away}) {
    const auto found = std::ranges::find(*list, name, &http::PeerView::name);
    if (found != list->end() && !found->display_name.empty()) { return found->display_name; }
  }
  return name;
}

}  // namespace

NodeJobs::NodeJobs(const boost::asio::any_io_executor& executor, const NodeConfig& config,
                   NodeDriver& driver, http::DocumentService& documents)
    : place_{executor,
             driver.clients(),
             &documents,
             config.unknown_model,
             {.body_bytes = config.body_bytes_max},
             [](const std::string& line) { spdlog::info("{}", printable(line)); }},
      cluster_(driver.cluster_service()),
      timer_(executor),
      store_(with_callbacks(store_place(config))),
      stages_(store_, std::bind_front(&NodeJobs::refresh, this)),
      pump_(place_, store_, std::bind_front(&ClientLink::background_members, &driver.clients()),
            std::bind_front(&NodeJobs::refresh, this)),
      is_temporary_(store_place(config).is_temporary) {
  driver.clients().add_metrics([this] { return metrics(); });
}

void NodeJobs::serve_at(http::ServerConfig& server) {
  server.jobs = this;
  server.families = kept_.families();
  server.families.push_back(&libraries_);
}

jobs::StoreConfig NodeJobs::with_callbacks(jobs::StoreConfig store) {
  store.post = [executor = place_.executor](std::function<void()> call) {
    boost::asio::post(executor, std::move(call));
  };
  store.on_trouble = [this] { on_trouble(); };
  return store;
}

void NodeJobs::start() {
  if (is_stopped_) { return; }
  is_started_ = true;
  sweep();
  refresh_all();
  wait_for_upkeep();
}

void NodeJobs::stop() {
  if (std::exchange(is_stopped_, true)) { return; }
  timer_.cancel();
  stages_.stop();
  pump_.stop();
  if (!phases_.empty() && !is_temporary_) {
    spdlog::info("unfinished batches go on at the next start: {}", phases_.size());
  }
}

void NodeJobs::on_trouble() {
  if (const auto& trouble = store_.trouble()) {
    return spdlog::error("files and batches cannot be stored: {}", trouble->message.text());
  }
  spdlog::info("files and batches can be stored again");
  is_in_doubt_ = true;
}

void NodeJobs::wait_for_upkeep() {
  timer_.expires_after(kUpkeepInterval);
  timer_.async_wait([this](const boost::system::error_code& ec) {
    if (ec || is_stopped_) { return; }
    const bool is_due = Clock::now() - swept_at_ >= kSweepInterval;
    if (is_due || store_.trouble()) { sweep(); }  // it also shows whether the trouble has passed
    if (is_due || is_in_doubt_) { refresh_all(); }
    stages_.resume();
    wait_for_upkeep();
  });
}

void NodeJobs::sweep() {
  if (is_stopped_ || std::exchange(is_sweeping_, true)) { return; }
  swept_at_ = Clock::now();
  store_.run(
      jobs::Access::Change,
      [](jobs::Database& database) { return jobs::sweep(database, http::unix_time_s()); },
      [this](const Result<bool, jobs::Fault>& has_more) {
        is_sweeping_ = false;
        if (has_more && *has_more) { sweep(); }
      });
}

void NodeJobs::batch_changed(const std::string& id) {
  refresh(id);
  sweep();
}

void NodeJobs::refresh_all() {
  is_in_doubt_ = false;
  for (const auto& [id, phase] : phases_) { refresh(id); }
  ++reads_;
  store_.run(jobs::Access::Read, &jobs::open_batch_ids,
             [this](const Result<std::vector<std::string>, jobs::Fault>& ids) {
               --reads_;
               is_in_doubt_ = is_in_doubt_ || !ids;
               if (!ids) { return; }
               for (const std::string& id : *ids) {
                 if (!phases_.contains(id)) { refresh(id); }
               }
             });
}

void NodeJobs::refresh(const std::string& id) {
  if (!is_started_ || is_stopped_) { return; }
  ++reads_;
  store_.run(
      jobs::Access::Read,
      [id, read_needs = pump_.needs_reader()](jobs::Database& database) {
        Found found{.open = jobs::open_batch(database, id)};
        if (found.open) {
          found.topic = first_topic(database, found.open->record, read_needs);
        } else {
          found.ended = jobs::batch_with_key(database, jobs::batch_key(database, id));
        }
        return found;
      },
      [this, id](const Result<Found, jobs::Fault>& found) {
        --reads_;
        is_in_doubt_ = is_in_doubt_ || !found;
        if (found && !is_stopped_) { follow(id, *found); }
      });
}

void NodeJobs::follow(const std::string& id, const Found& found) {
  if (!found.open) {
    if (phases_.erase(id) == 0) { return; }
    busy_at_ = Clock::now();
    pump_.remove(id);
    stages_.remove(id);
    sweep();
    if (!found.ended) { return spdlog::info("{} was deleted", id); }
    const jobs::BatchRecord& record = *found.ended;
    ++ended_[record.status];
    return spdlog::info("{} {} after {} s: {} of {} lines answered, {} failed", id,
                        to_string(record.status), record.ended_at - record.created_at,
                        record.completed, record.total, record.failed);
  }
  const jobs::BatchRecord& record = found.open->record;
  Phase phase = record.total == 0 ? Phase::Validating : Phase::Running;
  if (found.open->ending) { phase = Phase::Finalizing; }
  const auto [known, is_new] = phases_.try_emplace(id, phase);
  if (std::exchange(known->second, phase) != phase || is_new) { enter(phase, found); }
  if (record.status == jobs::BatchStatus::Cancelling) { pump_.cancel(id); }
}

void NodeJobs::enter(Phase phase, const Found& found) {
  const jobs::OpenBatch& open = found.open.value();
  const jobs::BatchRecord& record = open.record;
  stages_.remove(record.id);
  pump_.remove(record.id);
  switch (phase) {
    case Phase::Validating: return stages_.add(record.id, make_validation(record));
    case Phase::Finalizing: return stages_.add(record.id, make_finalization(record));
    case Phase::Running: break;
  }
  spdlog::info("{} runs: {} of {} lines are left", record.id,
               record.total - record.completed - record.failed, record.total);
  if (is_temporary_) {
    spdlog::warn(
        "{} ends with this node: its store is temporary, because it was started with "
        "--temporary-store, or with --port 0 and no --data",
        record.id);
  }
  pump_.open(open, found.topic);
}

openai::BatchProgress NodeJobs::progress(const jobs::BatchRecord& record) {
  const std::optional<batch::Progress> live = pump_.progress(record.id);
  openai::BatchProgress shown =
      live ? shown_progress(*live) : parse_last_progress(record.last_progress);
  if (jobs::has_ended(record.status)) {
    shown.seconds_left = 0;
    shown.trouble = {};
  } else if (shown.trouble.empty()) {
    shown.trouble = store_.trouble() ? store_.trouble()->message : stages_.trouble(record.id);
  }
  count_stored_lines(record, shown.members);
  const http::ClusterView view = cluster_.view();
  for (openai::BatchMember& member : shown.members) {
    member.display_name = display_name_in(view, member.name);
  }
  return shown;
}

Duration NodeJobs::idle_for() const {
  return phases_.empty() && reads_ == 0 ? Clock::now() - busy_at_ : Duration::zero();
}

std::string NodeJobs::metrics() const {
  using enum jobs::BatchStatus;
  PrometheusText out;
  out.family("murmur_batches_open", "gauge", "Batches that have not ended.");
  out.sample({}, static_cast<double>(phases_.size()));
  out.family("murmur_batches_total", "counter", "Batches that have ended, by status.");
  for (const jobs::BatchStatus status : {Completed, Failed, Expired, Cancelled}) {
    const auto count = ended_.find(status);
    out.sample({{"status", to_string(status)}},
               count == ended_.end() ? 0 : static_cast<double>(count->second));
  }
  out.family("murmur_batch_lines_total", "counter", "Lines of batches that ran, by outcome.");
  out.sample({{"outcome", "completed"}}, static_cast<double>(pump_.counts().completed));
  out.sample({{"outcome", "failed"}}, static_cast<double>(pump_.counts().failed));
  out.family("murmur_store_bytes", "gauge", "Size of the stored files, batches and responses.");
  out.sample({}, static_cast<double>(store_.bytes()));
  out.family("murmur_store_writable", "gauge", "0 while the disk is full, read-only or damaged.");
  out.sample({}, store_.trouble() ? 0 : 1);
  return out.take();
}

}  // namespace murmur::daemon
