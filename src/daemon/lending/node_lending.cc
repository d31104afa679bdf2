#include "daemon/lending/node_lending.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <functional>
#include <utility>
#include <vector>

#include "base/byte_text.h"
#include "base/say.h"
#include "base/text.h"
#include "daemon/cluster/cluster.h"
#include "daemon/core/core_loop.h"
#include "daemon/settings/withheld.h"
#include "lending/lender.h"
#include "net/asio.h"
#include "net/task_group.h"
#include "platform/confinement.h"

namespace murmur::daemon {
namespace {

/// The members and the own model are looked at this often.
constexpr Duration kLendingRefresh = std::chrono::seconds(1);
/// The node may have measured again.
constexpr Duration kWorkerSpeedsRefresh = std::chrono::minutes(1);
constexpr split::WeightType kAnnouncedWeightType = 12;  // Q4_K

void log_bulk_escape(const char* what) {
  spdlog::critical("an exception escaped from a bulk connection: {}", what);
}

/// Calls `visit` with each other member that has signed its record, has this node's protocol, and
/// has not left.
template <class Visit>
void for_signed_members(const CoreLoop& loop, const Visit& visit) {
  const node::ClusterState* const cluster = loop.core().cluster();
  if (cluster == nullptr) { return; }
  for (const membership::Member& member : cluster->membership().members()) {
    const std::string& name = member.record->name;
    if (name == loop.name() || member.state == membership::NodeState::Left) { continue; }
    const node::PeerInfo* const known = cluster->peer_info(name);
    if (known != nullptr && known->meta->protocol == membership::kProtocol) {
      visit(member, *known->meta);
    }
  }
}

}  // namespace

class NodeLending::Impl {
 public:
  Impl(CoreLoop& loop, Cluster& cluster, const NodeConfig& config, Process process)
      : loop_(loop),
        cluster_(cluster),
        process_(std::move(process)),
        flag_bytes_(config.lends_by_settings ? 0 : config.lend_bytes),
        works_for_self_(config.work_for == kWorkForSelf),
        limit_bytes_(platform::kCanConfine ? config.lend_bytes.value_or(cluster.lend_limit()) : 0),
        network_(cluster.tls(), log_bulk_escape),
        borrower_(loop.executor(), network_),
        lender_(loop.executor(), network_, lender_config(config), handlers()),
        timer_(loop.executor()),
        tasks_(loop.executor(), net::stop_for_bug) {}

  [[nodiscard]] lending::BulkNetwork& network() { return network_; }
  [[nodiscard]] lending::Borrower& borrower() { return borrower_; }

  void adopt(net::StreamSocket socket, net::ClientNetwork client) {
    refresh_trust();  // the client may have joined a moment ago
    network_.adopt(std::move(socket), client);
  }

  void start() {
    if (flag_bytes_ && *flag_bytes_ != cluster_.lend_limit()) {
      const Result<void> kept = cluster_.keep_lend_limit(*flag_bytes_);
      if (!kept) { spdlog::warn("{}", kept.error().message.text()); }
    }
    if (works_for_self_ && limit_bytes_ > 0) {
      spdlog::warn("{}", say("lend_works_for_self").text());
    } else if (limit_bytes_ > 0) {
      log_limit();
    }
    has_started_ = true;
    refresh_regularly();
  }

  void stop_lending() {
    is_stopping_ = true;
    refresh_lender();
  }

  [[nodiscard]] std::vector<LivingMember> members() {
    refresh_trust();  // the caller may call them at once
    std::vector<LivingMember> living;
    for_signed_members(
        loop_, [&](const membership::Member& member, const membership::NodeMeta& meta) {
          if (member.gone()) { return; }
          const std::string& name = member.record->name;
          living.push_back({
              .member = {name, peer_endpoint(meta.peer_url), crypto::fingerprint(meta.public_key)},
              .meta = meta,
              .may_see_prompts = loop_.core().sharing().trusts(name, meta),
              .is_suspect = member.state == membership::NodeState::Suspect,
          });
        });
    std::ranges::sort(living, {}, [](const LivingMember& it) { return it.member.name; });
    return living;
  }

  [[nodiscard]] LendingStatus status() const {
    LendingStatus status{.limit_bytes = limit_bytes_, .offer_bytes = lease_ ? 0 : offer_bytes()};
    if (lease_) { status.lease = {lease_->head, lease_->terms}; }
    if (limit_bytes_ == 0) { return status; }
    status.obstacle = works_for_self_ ? say("lend_works_for_self") : obstacle();
    if (status.obstacle.empty() && lacks_memory_) {
      status.obstacle = say("lender_no_memory", loop_.name());
    }
    return status;
  }

  [[nodiscard]] Result<void> set_limit(std::uint64_t bytes) {
    if (!platform::kCanConfine && bytes > 0) { return Error{say("lend_unconfined")}; }
    if (works_for_self_ && bytes > 0) { return Error{say("lend_works_for_self")}; }
    // An owner gets the memory back even if the disk is full.
    Result<void> kept = cluster_.keep_lend_limit(bytes);
    if (!kept && bytes > limit_bytes_) { return kept; }
    flag_bytes_.reset();
    if (std::exchange(limit_bytes_, bytes) != bytes) { log_limit(); }
    refresh_lender();
    return kept;
  }

 private:
  [[nodiscard]] lending::LenderConfig lender_config(const NodeConfig& config) const {
    return {.name = loop_.name(),
            .worker = {.threads = config.threads,
                       .cache_folder = cluster_.data_folder() + "/" + kLentWeights}};
  }

  [[nodiscard]] lending::Lender::Handlers handlers() {
    return {.on_offer =
                [this](std::uint64_t bytes) {
                  offer_bytes_ = bytes;
                  announce();
                },
            .on_lease = std::bind_front(&Impl::note_lease, this),
            .on_lease_end = std::bind_front(&Impl::note_lease_end, this),
            .on_worker_line =
                [](const std::string& line) { spdlog::debug("worker: {}", printable(line)); }};
  }

  [[nodiscard]] bool lends() const { return limit_bytes_ > 0 && !works_for_self_; }
  [[nodiscard]] std::uint64_t offer_bytes() const {
    return lends() ? std::min(offer_bytes_, limit_bytes_) : 0;
  }

  /// Returns why it cannot lend although its owner allows it, or an empty sentence.
  [[nodiscard]] Sentence obstacle() const {
    if (is_stopping_) { return say("lender_stops", loop_.name()); }
    if (process_.own_use().is_head) { return say("lender_is_head", loop_.name()); }
    return speeds_ ? Sentence() : say("lender_not_ready", loop_.name());
  }

  void refresh_regularly() {
    refresh_trust();
    // The lender has had a whole round for its offer.
    const bool lacks = was_on_offer_ && !lease_ && offer_bytes_ == 0;
    if (!std::exchange(lacks_memory_, lacks) && lacks) {
      spdlog::info("lending: this device has no memory to spare now");
    }
    refresh_lender();
    was_on_offer_ = lends() && !lease_ && obstacle().empty();
    timer_.expires_after(kLendingRefresh);
    timer_.async_wait([this](const boost::system::error_code& ec) {
      if (!ec) { refresh_regularly(); }
    });
  }

  void refresh_trust() {
    lending::BulkNetwork::Trusted trusted;
    for_signed_members(loop_,
                       [&](const membership::Member& member, const membership::NodeMeta& meta) {
                         trusted.emplace(crypto::fingerprint(meta.public_key), member.record->name);
                       });
    if (trusted == trusted_) { return; }
    trusted_ = trusted;
    network_.trust(std::move(trusted));
  }

  void refresh_lender() {
    if (!has_started_) { return; }
    announce();
    if (!lends()) { return lender_.set({}); }
    const bool may_measure = !lease_ && !is_stopping_ && tasks_.size() == 0;
    if (may_measure && loop_.now() >= speeds_due_) { tasks_.spawn(fetch_speeds()); }
    lender_.set({.limit_bytes = limit_bytes_,
                 .reserved_bytes = process_.own_use().reserved_bytes,
                 .obstacle = obstacle(),
                 .speeds = speeds_.value_or(split::Speeds())});
  }

  boost::asio::awaitable<void> fetch_speeds() {
    speeds_ = co_await process_.speeds();
    speeds_due_ = loop_.now() + kWorkerSpeedsRefresh;
    refresh_lender();
  }

  void announce() {
    membership::LendingFacts facts{.lends = lends() && !is_stopping_, .offer_bytes = offer_bytes()};
    if (facts.lends && speeds_ && speeds_->contains(kAnnouncedWeightType)) {
      facts.bytes_per_s = static_cast<std::uint64_t>(speeds_->at(kAnnouncedWeightType));
    }
    if (lease_) {
      facts.lease = {lease_->head_fingerprint, lease_->terms.layers, lease_->terms.bytes};
    }
    if (std::exchange(announced_, facts) != facts) { loop_.tell(node::LendingChanged{facts}); }
  }

  void note_lease(const lending::GivenLease& lease) {
    spdlog::info("lending {} to {}, for {} layers of {}", rounded_up_size(lease.terms.bytes),
                 lease.head, lease.terms.layers, lease.terms.model);
    lease_ = lease;
    lacks_memory_ = was_on_offer_ = false;
    announce();
  }

  void note_lease_end(const Sentence& why) {
    const std::string head = lease_ ? lease_->head : "";
    if (why.empty()) {
      spdlog::info("{} has given the lent memory back", head);
    } else {
      spdlog::info("no longer lending to {}: {}", head, why.text());
    }
    lease_.reset();
    announce();
  }

  void log_limit() const {
    if (limit_bytes_ == 0) { return spdlog::info("lending is off"); }
    spdlog::info("lending is on: a member may use up to {} of memory (--lend 0 switches it off)",
                 rounded_down_size(limit_bytes_));
  }

  CoreLoop& loop_;
  Cluster& cluster_;
  Process process_;
  std::optional<std::uint64_t> flag_bytes_;  // saved at the start
  bool works_for_self_;
  std::uint64_t limit_bytes_;
  lending::BulkNetwork network_;
  lending::Borrower borrower_;
  lending::Lender lender_;
  boost::asio::steady_timer timer_;
  net::TaskGroup tasks_;
  lending::BulkNetwork::Trusted trusted_;
  std::optional<split::Speeds> speeds_;  // set after the first measurement, even a failed one
  Instant speeds_due_;
  std::uint64_t offer_bytes_ = 0;
  std::optional<lending::GivenLease> lease_;
  membership::LendingFacts announced_;
  bool was_on_offer_ = false;  // at the last regular refresh, only memory could prevent an offer
  bool lacks_memory_ = false;
  bool has_started_ = false;
  bool is_stopping_ = false;
};

NodeLending::NodeLending(CoreLoop& loop, Cluster& cluster, const NodeConfig& config,
                         Process process)
    : impl_(std::make_unique<Impl>(loop, cluster, config, std::move(process))) {}

NodeLending::~NodeLending() = default;

void NodeLending::serve_at(http::ServerConfig& peer_server) {
  peer_server.adopt_bulk = std::bind_front(&Impl::adopt, impl_.get());
}

void NodeLending::start() { impl_->start(); }
void NodeLending::moved() { impl_->network().close_stranded(); }
void NodeLending::stop_lending() { impl_->stop_lending(); }
std::vector<LivingMember> NodeLending::members() const { return impl_->members(); }
lending::BulkNetwork& NodeLending::network() { return impl_->network(); }
lending::Borrower& NodeLending::borrower() { return impl_->borrower(); }
LendingStatus NodeLending::status() const { return impl_->status(); }
Result<void> NodeLending::set_limit(std::uint64_t bytes) { return impl_->set_limit(bytes); }

namespace {

/// A node that has met no member so long after its start lets pulls go to the hub.
constexpr Duration kArrivalMax = std::chrono::seconds(6);

lending::ModelRelay::Cluster relay_cluster(const NodeLending& lending, bool expects_members) {
  const auto members = [&lending] {
    std::vector<lending::Member> able;
    for (LivingMember& living : lending.members()) { able.push_back(std::move(living.member)); }
    return able;
  };
  const auto until = net::Clock::now() + (expects_members ? kArrivalMax : Duration::zero());
  return {members,
          [&lending, until] { return net::Clock::now() < until && lending.members().empty(); }};
}

}  // namespace

ModelSharing::ModelSharing(const boost::asio::any_io_executor& executor, NodeLending& lending,
                           const Cluster& cluster, const NodeConfig& config,
                           const std::string& folder)
    : service_(lending.network(), config.work_for == kWorkForSelf ? "" : folder,
               std::bind_front(is_withheld, config.withheld)),
      relay_(executor, lending.network(),
             relay_cluster(lending, !cluster.seeds().empty() || config.cluster.token)) {
  if (const auto listening = relay_.listen(folder); !listening) {
    spdlog::warn("pulls on this device cannot ask members: {}", listening.error().message);
  }
}

}  // namespace murmur::daemon
