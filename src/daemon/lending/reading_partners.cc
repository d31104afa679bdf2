#include "daemon/lending/reading_partners.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <list>
#include <map>
#include <string>
#include <tuple>
#include <utility>

#include "api/chat/chat_request.h"
#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "base/encoding.h"
#include "daemon/cluster/cluster.h"
#include "daemon/driver/node_driver.h"
#include "daemon/lending/node_lending.h"
#include "engine/own_routes.h"
#include "engine/worker_protocol.h"
#include "lending/engine_exchange.h"
#include "models/names.h"
#include "platform/machine.h"
#include "platform/sockets.h"

namespace murmur::daemon {

static_assert(engine::kWorkerProtocol == "2" && membership::kEngineGeneration == 2,
              "raise both together, so that murmur peers tells who needs an upgrade");

class ReadingPartners::Impl : public std::enable_shared_from_this<Impl> {
 public:
  Impl(NodeDriver& driver, NodeLending& lending, const Cluster& cluster, const NodeConfig& config)
      : driver_(driver),
        lending_(lending),
        cluster_(cluster),
        config_(config),
        place_(platform::loose_place("murmur-read-" + to_hex(cluster.fingerprint()).substr(0, 32))),
        states_place_(
            platform::loose_place("murmur-kept-" + to_hex(cluster.fingerprint()).substr(0, 32))) {}

  void open(const std::weak_ptr<Impl>& self) {
    const auto here = [self, node = driver_.loop().executor()](auto handler) {
      return [=](const std::string& ticket, const std::string& caller) {
        boost::asio::post(node, [=] {
          if (const auto it = self.lock()) { std::invoke(handler, *it, ticket, caller); }
        });
      };
    };
    exchange_ = std::make_unique<lending::EngineExchange>(lending_.network(), "read", place_,
                                                          here(&Impl::on_call));
    states_ = std::make_unique<lending::EngineExchange>(lending_.network(), "states", states_place_,
                                                        here(&Impl::give_state));
    driver_.engine().find_partners_with([self](const EngineLink& writer, const auto& text) {
      const auto it = self.lock();
      return it ? it->find_for(writer, text) : prompt::Helpers();
    });
  }

 private:
  static constexpr auto kHelper = prompt::Recipient::Role::Helper;
  static constexpr std::size_t kPartnersMax = 3;
  /// A writer's next call may come before its last one has quite ended.
  static constexpr std::size_t kCallsMax = 2;

  struct Call final : http::ReplySink {
    explicit Call(Impl& its_owner) : owner(its_owner) {}
    void on_piece(const prompt::Delta& reply) override {
      if (!reply.event) { return; }
      const auto needed = openai::JsonReader(*reply.event, {}).root()["guesser_needs"].if_number();
      if (needed) { owner.stop_guessing(static_cast<std::uint64_t>(*needed)); }
    }
    void on_end(const std::variant<prompt::GenerationEnd, Failure>& /*end*/,
                const moa::RunTrace* /*trace*/) override {
      std::exchange(hang_up, nullptr)();
    }
    Impl& owner;
    std::function<void()> hang_up;  // null once its job has ended
  };

  /// `needed_bytes` of free memory would let the engine guess; 0: its draft model has failed.
  void stop_guessing(std::uint64_t needed_bytes) {
    driver_.engine().set_can_guess(false);
    if (needed_bytes == 0) {
      return spdlog::warn("cannot guess for members: the model of --guesser could not be loaded");
    }
    spdlog::warn("cannot guess for members until {} MB are free", needed_bytes / 1'000'000 + 1);
    guess_again_with(needed_bytes);
  }

  void guess_again_with(std::uint64_t needed_bytes) {
    memory_timer_.expires_after(10s);
    memory_timer_.async_wait([this, needed_bytes](const boost::system::error_code& cancelled) {
      if (cancelled) { return; }
      const bool is_short = platform::free_memory_bytes().value_or(UINT64_MAX) < needed_bytes;
      is_short ? guess_again_with(needed_bytes) : driver_.engine().set_can_guess(true);
    });
  }

  [[nodiscard]] bool can_help(const LivingMember& it, const prompt::Custody& text) const {
    // Without --threads, this engine already has all cores of its machine.
    const bool adds_cores = it.member.endpoint.host != cluster_.address() || config_.threads > 0 ||
                            it.meta.has_feature(membership::kOnGpu);
    return it.may_get(text, kHelper) && !it.is_suspect && adds_cores &&
           !it.meta.has_feature(membership::kOwnWorkOnly);
  }

  /// Gossip's news of load is seconds old, so a busy member is still asked, and refuses.
  [[nodiscard]] prompt::Helpers find_for(const EngineLink& writer, const prompt::Custody& text) {
    prompt::Helpers helpers;
    if (&writer == &driver_.engine()) { helpers.holders = find_holders(text); }
    const engine::EngineInfo& own = writer.info();
    const std::string& hash = writer.hashes().whole;
    std::vector<LivingMember> members = lending_.members();
    std::erase_if(members, [&](const LivingMember& it) { return !can_help(it, text); });
    // A relative guesses best, and its name begins like the writer's.
    const std::string_view family = std::string_view(own.model).substr(0, 4);
    std::ranges::stable_sort(members, {}, [&](const LivingMember& it) {
      return std::tuple(it.meta.load, !models::is_same_name(it.meta.model.substr(0, 4), family),
                        ~it.meta.prefill_tokens_per_s);
    });
    std::map<std::string, lending::Member> allowed;
    const auto add = [&](prompt::Tickets& tickets, const lending::Member& member) {
      if (tickets.words.size() == kPartnersMax) { return; }
      tickets.place = place_;
      tickets.words.push_back(allowed.emplace(to_base64(member.name), member).first->first);
    };
    constexpr std::uint64_t kRounding = 500'000;  // members announce whole millions
    for (const LivingMember& it : members) {
      if (own.reads_together && !hash.empty() && it.meta.weights_hash == hash &&
          it.meta.engine_generation == membership::kEngineGeneration &&
          !it.meta.has_feature(membership::kOnGpu)) {
        add(helpers.partners, it.member);
      }
      if (own.guesses &&
          may_guess(it.meta.guessing, it.meta.parameters, own.parameters + kRounding)) {
        add(helpers.guessers, it.member);
      }
    }
    exchange_->allow(std::move(allowed));
    return helpers;
  }

  /// Returns the members that may exchange states with this one's own model.
  [[nodiscard]] std::vector<LivingMember> members_with_own_file() const {
    const std::string& hash = driver_.engine().hashes().whole;
    std::vector<LivingMember> members = lending_.members();
    std::erase_if(members, [&](const LivingMember& it) {
      return !it.may_see_prompts || it.is_suspect || hash.empty() || it.meta.weights_hash != hash ||
             !driver_.engine().info().has_states;
    });
    return members;
  }

  [[nodiscard]] prompt::Tickets find_holders(const prompt::Custody& text) {
    constexpr std::size_t kHoldersMax = 8;
    prompt::Tickets tickets;
    std::map<std::string, lending::Member> allowed;
    for (const LivingMember& it : members_with_own_file()) {
      if (allowed.size() == kHoldersMax || !it.may_get(text, kHelper)) { continue; }
      tickets.place = states_place_;
      tickets.words.push_back(allowed.emplace(to_base64(it.member.name), it.member).first->first);
    }
    states_->allow(std::move(allowed));
    return tickets;
  }

  /// This is no job, because a busy engine must answer too. Cutting a state takes memory, for which
  /// an owner's limit has no room.
  void give_state(const std::string& ticket, const std::string& caller) {
    const auto is_caller = [&](const LivingMember& it) { return it.member.name == caller; };
    if (!std::ranges::any_of(members_with_own_file(), is_caller) ||
        !driver_.engine().info().helps_members || config_.work_for == kWorkForSelf) {
      return states_->end_call(ticket);
    }
    openai::JsonWriter call;
    call.begin_object().member("place", to_base64(states_place_)).member("ticket", ticket);
    const std::string order = call.end_object().take();
    driver_.engine().query(engine::kGiveRoute, std::make_shared<const std::string>(order),
                           [self = weak_from_this(), ticket](const auto& reply) {
                             // A long transfer outlasts the query, which then counts as failed.
                             const auto* const failure = std::get_if<Failure>(&reply);
                             const bool is_refused =
                                 failure != nullptr
                                     ? failure->kind != FailureKind::EngineFailed
                                     : std::get<openai::EngineReply>(reply).status != 200;
                             if (const auto it = self.lock(); it && is_refused) {
                               it->states_->end_call(ticket);
                             }
                           });
  }

  /// As a background job, the help ends the exam's work, and gives way to any user's.
  void on_call(const std::string& ticket, const std::string& /*caller*/) {
    calls_.remove_if([](const Call& it) { return !it.hang_up; });
    if (calls_.size() == kCallsMax || !driver_.engine().info().helps_members ||
        !driver_.engine().ready() || config_.work_for == kWorkForSelf) {
      return exchange_->end_call(ticket);
    }
    calls_.emplace_back(*this).hang_up = [this, ticket] { exchange_->end_call(ticket); };
    prompt::PlainGeneration help = openai::wrapped({"{}", openai::ApiFormat::Whole});
    help.is_background = true;
    help.helpers.writer = {place_, {ticket}};
    std::ignore = driver_.clients().submit_plain(std::move(help), calls_.back());
  }

  NodeDriver& driver_;
  NodeLending& lending_;
  const Cluster& cluster_;
  const NodeConfig& config_;
  std::string place_;
  std::string states_place_;
  std::unique_ptr<lending::EngineExchange> exchange_;
  std::unique_ptr<lending::EngineExchange> states_;
  std::list<Call> calls_;
  boost::asio::steady_timer memory_timer_{driver_.loop().executor()};
};

ReadingPartners::ReadingPartners(NodeDriver& driver, NodeLending& lending, const Cluster& cluster,
                                 const NodeConfig& config)
    : impl_(std::make_shared<Impl>(driver, lending, cluster, config)) {
  impl_->open(impl_);
}

}  // namespace murmur::daemon
