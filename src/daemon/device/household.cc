#include "daemon/device/household.h"

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <utility>

#include "daemon/split/split_planner.h"
#include "models/advice.h"
#include "net/asio.h"

namespace murmur::daemon {
namespace asio = boost::asio;
namespace {

constexpr const char* kArrangeService = "arrange";

asio::awaitable<boost::json::object> own_report(std::weak_ptr<Household::Self> node,
                                                boost::json::object request) {
  const std::shared_ptr<Household::Self> self = node.lock();
  if (!self) { co_return boost::json::object(); }
  if (const auto* const order = request["order"].if_string()) { self->hear(std::string(*order)); }
  co_return report_answer(self->report());
}

// These two run on the network's thread.

asio::awaitable<void> serve_report(asio::any_io_executor node, std::weak_ptr<Household::Self> self,
                                   lending::BulkStream stream, boost::json::object request) {
  auto making = own_report(std::move(self), std::move(request));
  const auto answer = co_await asio::co_spawn(node, std::move(making), asio::use_awaitable);
  stream.answer(answer);
  stream.end();
}

asio::awaitable<Result<HousemateReport>> fetch_report(lending::BulkNetwork& network,
                                                      lending::Member member, std::string order) {
  boost::json::object request;
  request["order"] = order;
  auto call = co_await network.call(std::move(member), kArrangeService, std::move(request));
  if (!call) { co_return call.error(); }
  call->stream.end();
  co_return read_report(call->answer);
}

}  // namespace

models::Housemate housemate_of(const LivingMember& member, const split::Speeds& own) {
  const membership::NodeMeta& meta = member.meta;
  const membership::LendingFacts& lends = meta.memory.lending;
  const models::KnownModel* const known = models::find_known(models::planned_name(meta.model));
  const std::uint64_t offer = std::max(lends.offer_bytes, lends.lease ? lends.lease->bytes : 0);
  std::vector<models::KnownModel> unlisted;
  if (known == nullptr && meta.parameters > 0) {
    unlisted.push_back(models::figures_by_size(meta.model, meta.parameters));
  }
  const models::KnownModel* const model = unlisted.empty() ? known : unlisted.data();
  const std::uint64_t shown = model != nullptr ? model->file_bytes * meta.decode_tokens_per_s : 0;
  const std::uint64_t speed = lends.bytes_per_s > 0 ? lends.bytes_per_s : shown;
  const bool on_gpu = meta.has_feature(membership::kOnGpu);
  const std::uint64_t memory = std::max(meta.device.memory_bytes, offer);
  return {.device = {member.member.name, memory, speed > 0 ? speeds_like(own, speed) : own,
                     kHomeRoundTripS},
          .lendable_bytes = offer > 0 ? memory : 0,
          .lend_limit = offer,
          .helps = meta.guessing >= membership::Guessing::Gives && !on_gpu,
          .keeps_model = true,
          .model = models::planned_name(meta.model),
          .has_guesser = meta.guessing == membership::Guessing::HasSmallModel,
          .stored = {known != nullptr && meta.offered_mebibytes > 0 ? known->name : ""},
          .own_models = unlisted};
}

Household::Household(CoreLoop& loop, NodeLending& lending, bool works_alone, Self self)
    : loop_(loop),
      lending_(lending),
      works_alone_(works_alone),
      self_(std::make_shared<Self>(std::move(self))),
      tasks_(loop.executor(), net::stop_for_bug) {
  lending_.network().serve(kArrangeService,
                           std::bind_front(serve_report, loop.executor(), std::weak_ptr(self_)));
}

std::vector<LivingMember> Household::members() const {
  if (works_alone_) { return {}; }
  std::vector<LivingMember> members = lending_.members();
  std::erase_if(members, [](const LivingMember& it) {
    return !it.may_see_prompts || it.is_suspect || it.meta.has_feature(membership::kOwnWorkOnly);
  });
  return members;
}

asio::awaitable<void> Household::survey() {
  reports_[loop_.name()] = self_->report();
  std::set<std::string> awake{loop_.name()};
  for (LivingMember& it : members()) {
    awake.insert(it.member.name);
    if (asked_.insert(it.member.name).second) { tasks_.spawn(ask(std::move(it))); }
  }
  std::set<std::string> asleep;
  for (const membership::Member& it : loop_.core().cluster()->membership().members()) {
    using enum membership::NodeState;
    if (it.state == Suspect || it.state == Dead) { asleep.insert(it.record->name); }
  }
  std::erase_if(reports_, [&](const auto& it) {
    return !awake.contains(it.first) && !asleep.contains(it.first);
  });
  for (auto& [name, report] : reports_) {
    if (awake.contains(name)) { continue; }
    report.is_measuring = false;
    report.is_asleep = true;
    if (report.progress.step != Step::Done) { report.progress = {name, Step::Away}; }
  }
  asio::steady_timer pause(loop_.executor());
  for (const Instant end = loop_.now() + 2s; !asked_.empty() && loop_.now() < end;) {
    co_await net::sleep_for(pause, 10ms);
  }
}

asio::awaitable<void> Household::ask(LivingMember member) {
  const std::string name = member.member.name;
  const HousemateReport own = reports_[loop_.name()];
  // A member refuses connections until it has heard of this node.
  const bool is_new = loop_.now() < met_at_.try_emplace(name, loop_.now()).first->second + 5s;
  if (HousemateReport& known = reports_[name]; known.order.empty()) {
    known = {.facts = housemate_of(member, own.facts.device.speeds),
             .is_measuring = is_new,
             .progress = {name}};
  }
  auto fetching = fetch_report(lending_.network(), member.member, own.order);
  Result<HousemateReport> report = co_await asio::co_spawn(
      lending_.network().executor(), std::move(fetching), asio::use_awaitable);
  asked_.erase(name);
  if (!report) {
    const auto known = reports_.find(name);
    if (known != reports_.end() && !known->second.order.empty()) {
      known->second.is_measuring = false;
      known->second.progress = {name, Step::Away};
    }
    co_return;
  }
  const node::PeerInfo* const peer = loop_.core().cluster()->peer_info(name);
  report->facts.device.name = report->progress.device = name;
  report->facts.device.round_trip_s =
      peer != nullptr && peer->round_trip ? to_seconds(*peer->round_trip) : kHomeRoundTripS;
  reports_[name] = *report;
  self_->hear(report->order);
}

}  // namespace murmur::daemon
