#include "daemon/split/split_engine.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <fstream>
#include <string>
#include <utility>
#include <vector>

#include "base/backoff.h"
#include "base/result.h"
#include "base/say.h"
#include "net/asio.h"
#include "node/split/placement.h"
#include "platform/files.h"

namespace murmur::daemon {
namespace {

// The file `split` in a data folder has the last placement of a split model: a line with the
// model's hash, and a line "LAYERS NAME" for each device. Losing it only costs a transfer.

/// Returns no shares if the file is missing, damaged, or about another model. Their bytes are 0.
std::vector<split::Share> last_placement(const std::string& data_folder,
                                         const std::string& model_hash) {
  std::ifstream file(data_folder + "/split");
  std::string hash;
  if (!std::getline(file, hash) || hash != model_hash) { return {}; }
  std::vector<split::Share> shares;
  split::Share share;
  while (file >> share.layers && file.get() == ' ' && std::getline(file, share.device)) {
    if (std::ranges::count(shares, share.device, &split::Share::device) > 0) { return {}; }
    shares.push_back(share);
  }
  return shares;
}

Result<void> keep_placement(const std::string& data_folder, const std::string& model_hash,
                            const std::vector<split::Share>& shares) {
  std::string text = model_hash + "\n";
  for (const split::Share& share : shares) {
    text += std::to_string(share.layers) + " " + share.device + "\n";
  }
  return write_private_file(data_folder + "/split", text);
}

}  // namespace

std::uint64_t MemoryRoom::bytes() const { return limit_ ? *limit_ : free_now() + taken_bytes(); }

void MemoryRoom::begin_loading(std::uint64_t needed_bytes) {
  needed_ = needed_bytes;
  free_before_ = free_now();
  taken_.reset();
}

std::uint64_t MemoryRoom::free_now() const {
  constexpr std::uint64_t kPlenty = std::uint64_t{1} << 50U;  // if the kernel does not say
  return free_().value_or(kPlenty);
}

std::uint64_t MemoryRoom::taken_bytes() const {
  if (needed_ == 0) { return 0; }
  if (taken_) { return std::max(std::min(*taken_, needed_), engine_bytes_()); }
  return std::min(free_before_ - std::min(free_before_, free_now()), needed_);
}

namespace asio = boost::asio;
namespace {

constexpr Duration kLookAtMarketEvery = std::chrono::milliseconds(500);
/// Gossip leaves out small changes of the offers.
constexpr Duration kAskLendersEvery = std::chrono::seconds(20);
// The pauses after an engine has failed by itself. Each attempt loads gigabytes.
constexpr Duration kRetryFirst = std::chrono::seconds(1);
constexpr Duration kRetryMax = std::chrono::minutes(10);
/// A move takes the model away for a while, so it must gain this factor of speed.
constexpr double kMoveGainMin = 1.3;

bool has_same_layers(const split::Placement& a, const split::Placement& b) {
  return std::ranges::equal(a.shares, b.shares, [](const split::Share& x, const split::Share& y) {
    return x.device == y.device && x.layers == y.layers;
  });
}

asio::awaitable<void> abandon(std::shared_ptr<engine::LlamaEngine> engine, Sentence reason) {
  co_await engine->abandon(std::move(reason));
}

}  // namespace

SplitEngine::SplitEngine(const asio::any_io_executor& executor, Around around, WantedModel model,
                         std::string model_hash, engine::EngineConfig config, ScratchFolder folder)
    : executor_(executor),
      around_(std::move(around)),
      model_(std::move(model)),
      model_hash_(std::move(model_hash)),
      config_(std::move(config)),
      folder_(std::move(folder)),
      changed_(executor),
      first_attempt_ended_(executor, asio::steady_timer::time_point::max()),
      unloaded_(executor, asio::steady_timer::time_point::max()) {
  config_.socket_directory = folder_.path();
}

void SplitEngine::launch() {
  standing_.waits = say("split_planning", model_.name);
  around_.link.expect(model_.name);
  around_.link.do_without(standing_.waits);
  around_.tasks.spawn(run(shared_from_this()));
}

asio::awaitable<Result<void>> SplitEngine::first_attempt() {
  if (!first_outcome_) { co_await first_attempt_ended_.async_wait(net::kNoThrow); }
  co_return first_outcome_.value_or(Result<void>());
}

asio::awaitable<void> SplitEngine::stop() {
  stopping_ = true;
  end_first_attempt(Error{say("node_stopping")});
  changed_.cancel();
  if (is_launching_) { around_.tasks.spawn(abandon(engine_, say("engine_stopping"))); }
  // A plan that is being made holds nothing, and may wait for a silent member; run() drops it.
  if (standing_.placement) { co_await unloaded_.async_wait(net::kNoThrow); }
  around_.link.announce({});
}

asio::awaitable<void> SplitEngine::run(std::shared_ptr<SplitEngine> /*kept_alive*/) {
  Duration retry = kRetryFirst;
  int card_failures = 0;  // in a row
  // With a card, a part on the disk is bearable. Lenders get the time to be found and measured.
  const bool may_use_disk = model_.card && !config_.memory_bytes;
  const Instant disk_from = net::steady_time() + kAskLendersEvery / 2;
  while (!stopping_ && !is_winding_down_) {
    SplitPlanner::Market market = around_.planner.market();
    co_await around_.planner.measure();
    if (stopping_) { break; }
    auto earlier = last_placement(around_.data_folder, model_hash_);
    auto plan = co_await around_.planner.plan(model_, around_.room.bytes(), std::move(earlier));
    if (stopping_) { break; }
    is_on_disk_ = !plan && may_use_disk && model_.card;
    if (is_on_disk_ && net::steady_time() >= disk_from) {
      spdlog::warn("a part of the model runs from the disk: {}", plan.error().why.text());
      const auto layers = static_cast<std::uint32_t>(model_.shape.layers.size());
      plan = split::Placement{{{around_.planner.own_name(), layers, around_.room.bytes()}}};
    } else if (!plan) {
      if (!is_on_disk_) { wait_because(plan.error()); }
      co_await wait_for_news(std::move(market));
      continue;
    }
    co_await load(*plan);
    const Instant ready_at = net::steady_time();
    co_await serve();
    const bool was_settled = net::steady_time() - ready_at > kAskLendersEvery;
    co_await unload();
    // A lost lender ends the engine too, and its lease may tell of that a moment later.
    card_failures = config_.card && has_failed_ && !lender_failed_ ? card_failures + 1 : 0;
    if (card_failures == 2) {
      spdlog::warn("the engine switches from the GPU to the processor: {}", loss_.text());
      model_.card.reset();
    }
    if (was_settled) { retry = kRetryFirst; }
    if (was_settled || lender_failed_) { continue; }
    co_await pause(retry);
    retry = next_pause(retry, kRetryFirst, kRetryMax);
  }
}

asio::awaitable<void> SplitEngine::wait_for_news(SplitPlanner::Market planned_with) {
  const Instant end = net::steady_time() + kAskLendersEvery;
  do {
    co_await pause(kLookAtMarketEvery);
  } while (!stopping_ && net::steady_time() < end && around_.planner.market() == planned_with);
}

void SplitEngine::wait_because(const Unplaced& unplaced) {
  // The free memory changes all the time, and the log should not repeat that.
  const std::uint64_t before = missing_bytes_;
  const std::uint64_t now = unplaced.missing_bytes;
  if (std::max(before, now) - std::min(before, now) > now / 4) {
    spdlog::warn("{}", unplaced.why.text());
    missing_bytes_ = now;
  }
  standing_ = {.waits = unplaced.why};
  around_.link.announce({.missing_bytes = now});
  around_.link.do_without(unplaced.why);
  end_first_attempt(Error{unplaced.why});
}

asio::awaitable<void> SplitEngine::load(split::Placement placement) {
  loss_ = {};
  has_failed_ = lender_failed_ = false;
  missing_bytes_ = 0;
  spdlog::info("{}", plan_line(model_.name, placement));
  std::vector<Sentence> devices;
  for (const split::Share& share : placement.shares) { devices.emplace_back(share.device); }
  standing_ = {.placement = placement};
  around_.link.do_without(say("split_loading", model_.name, devices));
  around_.link.announce(
      {.kept_layers = placement.is_split() ? placement.shares.front().layers : 0});
  around_.room.begin_loading(placement.shares.front().bytes);
  config_.lent.clear();
  config_.on_card = placement.card;
  config_.card = placement.card.layers > 0 || is_on_disk_ ? model_.card : std::nullopt;
  for (std::size_t i = 1; i < placement.shares.size() && !is_over(); ++i) {
    co_await take_lease(placement.shares[i]);
  }
  if (is_over()) { co_return; }
  const Result<void> kept = keep_placement(around_.data_folder, model_hash_, placement.shares);
  if (!kept) { spdlog::warn("{}", kept.error().message.text()); }
  engine::EngineSink& sink = *this;
  engine_ = std::make_shared<engine::LlamaEngine>(
      executor_, config_, sink, [](const std::string& line) { spdlog::debug("engine: {}", line); });
  is_launching_ = true;
  const auto info = co_await engine_->launch();
  is_launching_ = false;
  if (!info) { lose(info.error().message); }
  if (!is_over()) { end_first_attempt({}); }
}

asio::awaitable<void> SplitEngine::take_lease(split::Share share) {
  const std::vector<LivingMember> members = around_.lending.members();
  const auto lender = std::ranges::find_if(
      members, [&](const LivingMember& each) { return each.member.name == share.device; });
  if (lender == members.end()) {
    co_return lose_lender(share.device, say("no_such_member", share.device));
  }
  lending::LeaseTerms terms{share.bytes, share.layers, model_.name};
  lending::Borrower::OnLoss on_loss =
      std::bind_front(&SplitEngine::lose_lender, this, share.device);
  auto lease = co_await around_.lending.borrower().take(lender->member, std::move(terms),
                                                        std::move(on_loss));
  if (!lease) { co_return lose_lender(share.device, lease.error().message); }
  config_.lent.push_back({(*lease)->socket_path(), share.layers});
  leases_.push_back(*std::move(lease));
}

asio::awaitable<void> SplitEngine::serve() {
  SplitPlanner::Market judged;
  while (!is_over()) {
    co_await pause(kAskLendersEvery);
    if (is_over() || jobs_ > 0 || (leases_.empty() && !is_on_disk_)) { continue; }
    const bool fits = model_.alone_in(around_.room.bytes()).has_value();
    if (!fits && around_.planner.market() == judged) { continue; }
    SplitPlanner::Market market = around_.planner.market();
    const bool is_faster = co_await could_be_faster();
    if (jobs_ > 0) { continue; }
    judged = std::move(market);
    if (is_faster && !is_over()) {
      loss_ = say("split_moving", model_.name);
      spdlog::info("{}", loss_.text());
      around_.link.do_without(loss_);
    }
  }
}

asio::awaitable<bool> SplitEngine::could_be_faster() {
  if (!standing_.placement) { co_return false; }
  const split::Placement present = *standing_.placement;
  // A margin keeps the model from moving to and fro as other programs come and go.
  const std::uint64_t room = std::max(present.shares.front().bytes, around_.room.bytes() / 10 * 9);
  const auto plan = co_await around_.planner.plan(model_, room, present.shares);
  if (!plan || has_same_layers(*plan, present)) { co_return false; }
  co_return !plan->is_split() || is_on_disk_ ||
      (present.tokens_per_s > 0 && plan->tokens_per_s > present.tokens_per_s * kMoveGainMin);
}

asio::awaitable<void> SplitEngine::unload() {
  if (engine_) {
    // An engine that still has its lenders saves its states.
    auto ending = loss_.empty() && stopping_
                      ? engine_->stop()
                      : engine_->abandon(loss_.empty() ? say("engine_stopping") : loss_);
    co_await std::move(ending);
  }
  engine_.reset();
  leases_.clear();
  around_.room.unload();
  standing_ = {.waits = loss_};
  unloaded_.cancel();
}

asio::awaitable<void> SplitEngine::pause(Duration time) {
  if (stopping_) { co_return; }
  co_await net::sleep_for(changed_, time);
}

void SplitEngine::lose(const Sentence& why) {
  if (is_over()) { return; }
  has_failed_ = true;
  loss_ = is_winding_down_ ? say("node_stopping") : say("split_lost", model_.name, why);
  if (!is_winding_down_) { spdlog::error("{}", loss_.text()); }
  around_.link.do_without(loss_);
  end_first_attempt(Error{why});
  // The engine would go on to send its weights to the other lenders.
  if (is_launching_) { around_.tasks.spawn(abandon(engine_, loss_)); }
  changed_.cancel();
}

void SplitEngine::lose_lender(const std::string& name, const Sentence& why) {
  if (is_over()) { return; }  // the other leases end because of the first loss
  if (lending::Borrower::is_own_fault(why)) { return; }  // the engine's end has the reason
  lender_failed_ = true;
  around_.planner.avoid(name, why);
  lose(why);
}

void SplitEngine::end_first_attempt(Result<void> outcome) {
  if (!first_outcome_) { first_outcome_ = std::move(outcome); }
  first_attempt_ended_.cancel();
}

void SplitEngine::start(JobId job, std::shared_ptr<const prompt::Generation> generation) {
  ++jobs_;
  engine_->start(job, std::move(generation));
}

void SplitEngine::cancel(JobId job) {
  if (engine_) { engine_->cancel(job); }
}

void SplitEngine::query(engine::Query query, OnReply on_reply) {
  engine_->query(std::move(query), std::move(on_reply));
}

void SplitEngine::on_engine_ready(const engine::EngineInfo& info) {
  if (is_over()) { return; }
  around_.room.end_loading();
  engine::EngineInfo placed = info;
  const std::vector<split::Share>& shares = standing_.placement->shares;
  for (std::size_t i = 1; i < shares.size(); ++i) {
    placed.place.lenders.push_back(shares[i].device);
  }
  around_.link.on_engine_ready(placed);
}

void SplitEngine::on_engine_lost(const Sentence& reason) {
  // A lease takes one connection, so a restarted server could not use it.
  if (leases_.empty()) { return around_.link.on_engine_lost(reason); }
  lose(reason);
}

void SplitEngine::on_generated(JobId job, prompt::Delta delta) {
  around_.link.on_generated(job, std::move(delta));
}

void SplitEngine::on_job_ended(JobId job, std::variant<prompt::GenerationEnd, Failure> end) {
  --jobs_;
  around_.link.on_job_ended(job, std::move(end));
}

}  // namespace murmur::daemon
