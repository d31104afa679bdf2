#include "daemon/lending/reading_partners.h"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <list>
#include <map>
#include <string>
#include <utility>

#include "api/chat/chat_request.h"
#include "base/encoding.h"
#include "daemon/cluster/cluster.h"
#include "daemon/driver/node_driver.h"
#include "daemon/lending/node_lending.h"
#include "engine/worker_protocol.h"
#include "lending/engine_exchange.h"
#include "platform/sockets.h"

namespace murmur::daemon {

static_assert(engine::kWorkerProtocol == "2" && membership::kEngineGeneration == 2,
              "raise both together, so that murmur peers tells who needs an upgrade");

class ReadingPartners::Impl {
 public:
  Impl(NodeDriver& driver, NodeLending& lending, const Cluster& cluster, const NodeConfig& config)
      : driver_(driver),
        lending_(lending),
        cluster_(cluster),
        config_(config),
        place_(
            platform::loose_place("murmur-read-" + to_hex(cluster.fingerprint()).substr(0, 32))) {}

  void open(const std::weak_ptr<Impl>& self) {
    exchange_ = std::make_unique<lending::EngineExchange>(
        lending_.network(), place_,
        [self, node = driver_.loop().executor()](const std::string& ticket) {
          boost::asio::post(node, [self, ticket] {
            if (const auto it = self.lock()) { it->on_call(ticket); }
          });
        });
    driver_.engine().find_partners_with([self] {
      const auto it = self.lock();
      return it ? it->partners() : std::string();
    });
  }

 private:
  static constexpr std::size_t kPartnersMax = 3;
  /// A writer's next call may come before its last one has quite ended.
  static constexpr std::size_t kCallsMax = 2;

  struct Call final : http::ReplySink {
    void on_piece(const prompt::Delta& /*delta*/) override {}
    void on_end(const std::variant<prompt::GenerationEnd, Failure>& /*end*/,
                const moa::RunTrace* /*trace*/) override {
      std::exchange(hang_up, nullptr)();
    }
    std::function<void()> hang_up;  // null once its job has ended
  };

  [[nodiscard]] bool can_help(const LivingMember& it) const {
    const std::string& hash = driver_.engine().hashes().whole;
    // Without --threads, this engine already has all cores of its machine.
    const bool adds_cores = it.member.endpoint.host != cluster_.address() || config_.threads > 0;
    return it.takes_bulk && it.may_see_prompts && !it.is_suspect && adds_cores && !hash.empty() &&
           it.meta.engine_generation == membership::kEngineGeneration &&
           it.meta.weights_hash == hash && it.meta.has_feature(membership::kReadsTogether) &&
           !it.meta.has_feature(membership::kOwnWorkOnly) &&
           !it.meta.has_feature(membership::kOnGpu);
  }

  /// Gossip's news of load is seconds old, so a busy member is still asked, and refuses.
  std::string partners() {
    std::vector<LivingMember> members = lending_.members();
    std::erase_if(members, [this](const LivingMember& it) { return !can_help(it); });
    if (members.empty()) { return {}; }
    std::ranges::stable_sort(members, {}, [](const LivingMember& it) {
      return std::pair(it.meta.load, ~it.meta.prefill_tokens_per_s);
    });
    members.resize(std::min(members.size(), kPartnersMax));
    std::string tickets = to_base64(place_);
    std::map<std::string, lending::Member> allowed;
    for (const LivingMember& it : members) {
      tickets += " " + allowed.emplace(to_base64(it.member.name), it.member).first->first;
    }
    exchange_->allow(std::move(allowed));
    return tickets;
  }

  /// As a background job, the help ends the exam's work, and gives way to any user's.
  void on_call(const std::string& ticket) {
    calls_.remove_if([](const Call& it) { return !it.hang_up; });
    // The help needs a cache of its own, for which an owner's limit has no room.
    if (calls_.size() == kCallsMax || !driver_.engine().info().reads_together ||
        config_.work_for == kWorkForSelf || config_.memory_bytes) {
      return exchange_->end_call(ticket);
    }
    calls_.emplace_back().hang_up = [this, ticket] { exchange_->end_call(ticket); };
    prompt::PlainGeneration help = openai::wrapped({"{}", openai::ApiFormat::Whole});
    help.is_background = true;
    help.writer = to_base64(place_) + " " + ticket;
    std::ignore = driver_.clients().submit_plain(std::move(help), calls_.back());
  }

  NodeDriver& driver_;
  NodeLending& lending_;
  const Cluster& cluster_;
  const NodeConfig& config_;
  std::string place_;
  std::unique_ptr<lending::EngineExchange> exchange_;
  std::list<Call> calls_;
};

ReadingPartners::ReadingPartners(NodeDriver& driver, NodeLending& lending, const Cluster& cluster,
                                 const NodeConfig& config)
    : impl_(std::make_shared<Impl>(driver, lending, cluster, config)) {
  impl_->open(impl_);
}

}  // namespace murmur::daemon
