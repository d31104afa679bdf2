#include "daemon/split/split_planner.h"

#include <spdlog/fmt/fmt.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <utility>
#include <variant>

#include "base/backoff.h"
#include "base/byte_text.h"
#include "base/say.h"
#include "engine/device_facts.h"
#include "net/asio.h"
#include "platform/machine.h"
#include "platform/process.h"

namespace murmur::daemon {
namespace {

constexpr int kMeasurementsMax = 4;
constexpr Duration kMeasureAgainAfter = std::chrono::minutes(10);
constexpr Duration kMeasureAfterFailure = std::chrono::seconds(30);
/// With less free memory, the measuring program could push the model out.
constexpr std::uint64_t kMeasuringBytes = 150'000'000;

}  // namespace

SpeedMeter::SpeedMeter(boost::asio::any_io_executor executor, std::uint32_t threads)
    : executor_(std::move(executor)),
      threads_(threads),
      tasks_(executor_, net::stop_for_bug) {}

const split::Speeds& SpeedMeter::known() {
  measure_if_due();
  return best_;
}

void SpeedMeter::measure_if_due() {
  if (is_measuring() || measurements_ == kMeasurementsMax || net::steady_time() < next_at_) {
    return;
  }
  next_at_ = net::steady_time() + kMeasureAfterFailure;
  if (platform::free_memory_bytes().value_or(kMeasuringBytes) >= kMeasuringBytes) {
    tasks_.spawn(measure());
  }
}

boost::asio::awaitable<split::Speeds> SpeedMeter::measured() {
  measure_if_due();
  co_await tasks_.drained();
  co_return best_;
}

boost::asio::awaitable<void> SpeedMeter::measure() {
  std::string program = platform::program_to_restart();
  const auto speeds = co_await engine::measure_speeds(executor_, std::move(program), threads_);
  ++measurements_;
  if (!speeds) {
    spdlog::warn("{}", speeds.error().message.text());
    co_return;
  }
  for (const auto& [type, speed] : *speeds) { best_[type] = std::max(best_[type], speed); }
  next_at_ = net::steady_time() + kMeasureAgainAfter;
}

namespace {

/// Returns the memory that a member has and does not offer, as far as gossip tells.
std::uint64_t unoffered_bytes(const LivingMember& member) {
  const std::uint64_t all = member.meta.device.memory_bytes;
  return all - std::min(all, member.meta.memory.lending.offer_bytes);
}

/// Returns whether a higher limit at this member would help.
bool could_lend_more(const LivingMember& member) {
  const membership::MemoryFacts& memory = member.meta.memory;
  const bool is_head = memory.split != membership::SplitFacts{};
  const bool is_taken = memory.lending.lends && memory.lending.offer_bytes == 0;
  return member.may_see_prompts && !member.is_suspect && !is_head && !is_taken &&
         !member.meta.has_feature(membership::kOwnWorkOnly);
}

/// Returns the members that could each lend the missing memory, or else the fewest that could
/// together. Half of the memory that a device does not offer counts: its owner needs the rest.
std::vector<Sentence> possible_lenders(std::vector<LivingMember> members, std::uint64_t missing) {
  constexpr std::size_t kNamedMax = 3;
  std::erase_if(members, std::not_fn(could_lend_more));
  std::ranges::sort(members, std::greater(), unoffered_bytes);
  std::vector<Sentence> names;
  std::uint64_t together = 0;
  for (const LivingMember& each : members) {
    const std::uint64_t spare = unoffered_bytes(each) / 2;
    if (together >= missing && (spare < missing || names.size() >= kNamedMax)) { break; }
    names.emplace_back(each.member.name);
    together += spare;
  }
  return together >= missing ? names : std::vector<Sentence>();
}

}  // namespace

Sentence too_big(const WantedModel& model, std::uint64_t room_bytes, const Sentence& cure) {
  return say("model_too_big", model.name, rounded_up_size(model.whole_bytes()),
             rounded_down_size(room_bytes), cure);
}

Sentence cure_for(const split::Shortfall& shortfall, const std::vector<LivingMember>& members,
                  std::vector<Sentence> refusals) {
  const std::string missing = rounded_up_size(shortfall.bytes);
  if (shortfall.on_head) { return say("split_head_lacks", missing); }
  for (const LivingMember& each : members) {
    if (each.meta.memory.lending.lends && !each.may_see_prompts) {
      refusals.push_back(say("split_not_allowed", each.member.name));
    }
  }
  const std::vector<Sentence> names = possible_lenders(members, shortfall.bytes);
  const Sentence cure =
      say("split_lacks", missing,
          names.empty() ? say("split_no_lender") : say("split_could_lend", names));
  return refusals.empty() ? cure : say("split_refusals", cure, refusals);
}

std::string plan_line(const std::string& model, const split::Placement& placement) {
  std::string line = "plan: " + model + " on ";
  for (const split::Share& share : placement.shares) {
    line += fmt::format("{}{} ({} {}, {})", &share == placement.shares.data() ? "" : ", ",
                        share.device, share.layers, share.layers == 1 ? "layer" : "layers",
                        rounded_up_size(share.bytes));
  }
  if (placement.card.layers > 0) {
    line += fmt::format("; {} of its own layers on the GPU", placement.card.layers);
  }
  if (placement.card.without_experts > 0) {
    line += fmt::format(", {} without their experts", placement.card.without_experts);
  }
  if (placement.tokens_per_s <= 0) { return line; }
  return line + fmt::format("; about {:.1f} tokens/s", placement.tokens_per_s);
}

namespace {

constexpr Duration kAvoidFirst = std::chrono::seconds(5);
constexpr Duration kAvoidMax = std::chrono::minutes(5);

}  // namespace

split::Speeds speeds_like(const split::Speeds& own, std::uint64_t gossiped) {
  if (gossiped == 0) { return {}; }
  const auto measured = own.find(split::kUsualType);
  if (measured == own.end()) { return {{split::kUsualType, static_cast<double>(gossiped)}}; }
  split::Speeds speeds = own;
  for (auto& [type, speed] : speeds) { speed *= static_cast<double>(gossiped) / measured->second; }
  return speeds;
}

Result<split::Placement, Unplaced> SplitPlanner::preview(const WantedModel& model,
                                                         std::uint64_t room_bytes) {
  std::vector<split::Device> devices;
  for (const LivingMember& each : lenders()) {
    const membership::LendingFacts& facts = each.meta.memory.lending;
    if (lends_to_another(each)) { continue; }
    const std::uint64_t bytes = std::max(facts.offer_bytes, facts.lease ? facts.lease->bytes : 0);
    devices.push_back(
        {each.member.name, bytes, speeds_like(meter_.known(), facts.bytes_per_s), kHomeRoundTripS});
  }
  return place(model, room_bytes, devices, {}, {});
}

boost::asio::awaitable<Result<split::Placement, Unplaced>> SplitPlanner::plan(
    const WantedModel& model, std::uint64_t room_bytes, std::vector<split::Share> earlier) {
  std::vector<lending::Member> asked;
  for (const LivingMember& each : lenders()) { asked.push_back(each.member); }
  const std::vector<Result<lending::Offer>> offers = co_await lending_.borrower().ask(asked);
  std::vector<split::Device> devices;
  std::vector<Sentence> refusals;
  for (std::size_t i = 0; i < offers.size(); ++i) {
    if (const Result<lending::Offer>& offer = offers[i]) {
      devices.push_back(
          {asked[i].name, offer->bytes, offer->speeds, to_seconds(offer->round_trip)});
    } else {
      refusals.push_back(offer.error().message);
    }
  }
  for (const auto& [name, avoided] : avoided_) {
    if (is_avoided(name)) { refusals.push_back(avoided.why); }
  }
  co_return place(model, room_bytes, devices, earlier, std::move(refusals));
}

boost::asio::awaitable<void> SplitPlanner::measure() {
  // Without lenders there is no choice, and the owner should learn that at once.
  const bool is_needed = meter_.so_far().empty() && !lenders().empty();
  if (is_needed || meter_.is_measuring()) { co_await meter_.measured(); }
}

SplitPlanner::Market SplitPlanner::market() const {
  Market market;
  for (const LivingMember& each : lending_.members()) {
    const bool counts = !each.is_suspect && !is_avoided(each.member.name);
    if (counts) { market.emplace_back(each.member.name, each.meta.memory.lending); }
  }
  return market;
}

void SplitPlanner::avoid(const std::string& lender, Sentence why) {
  const Instant now = net::steady_time();
  Avoided& avoided = avoided_[lender];
  const bool is_in_row = avoided.pause > Duration::zero() && now < avoided.until + kAvoidMax;
  avoided.why = std::move(why);
  avoided.pause = next_pause(is_in_row ? avoided.pause : Duration{}, kAvoidFirst, kAvoidMax);
  avoided.until = now + avoided.pause;
}

bool SplitPlanner::is_avoided(const std::string& lender) const {
  const auto found = avoided_.find(lender);
  return found != avoided_.end() && net::steady_time() < found->second.until;
}

bool SplitPlanner::lends_to_another(const LivingMember& member) const {
  const auto& lease = member.meta.memory.lending.lease;
  return lease && !own_fingerprint_.starts_with(lease->head);
}

std::vector<LivingMember> SplitPlanner::lenders() const {
  std::vector<LivingMember> members = lending_.members();
  std::erase_if(members, [this](const LivingMember& each) {
    return !each.meta.memory.lending.lends || !each.may_see_prompts || each.is_suspect ||
           is_avoided(each.member.name);
  });
  return members;
}

Result<split::Placement, Unplaced> SplitPlanner::place(const WantedModel& model,
                                                       std::uint64_t room_bytes,
                                                       const std::vector<split::Device>& lenders,
                                                       const std::vector<split::Share>& earlier,
                                                       std::vector<Sentence> refusals) {
  const split::Device head{own_name_, room_bytes, meter_.so_far(), 0, model.card};
  auto placed = split::place(model.shape, model.tokens, head, lenders, earlier);
  if (auto* const placement = std::get_if<split::Placement>(&placed)) {
    return std::move(*placement);
  }
  const auto& shortfall = std::get<split::Shortfall>(placed);
  std::vector<LivingMember> members = lending_.members();
  for (std::size_t i = 1; i < earlier.size(); ++i) {
    const std::string& name = earlier[i].device;
    const bool is_here = std::ranges::any_of(members, [&](const LivingMember& each) {
      return each.member.name == name && !each.is_suspect;
    });
    if (!is_here && !is_avoided(name)) { refusals.push_back(say("split_lender_away", name)); }
  }
  // A lender that has made no offer has a reason, which a higher limit does not cure.
  std::erase_if(members, [&](const LivingMember& each) {
    return each.meta.memory.lending.lends && each.may_see_prompts &&
           std::ranges::count(lenders, each.member.name, &split::Device::name) == 0;
  });
  const Sentence cure = cure_for(shortfall, members, std::move(refusals));
  return Unplaced{too_big(model, room_bytes, cure), shortfall.bytes};
}

}  // namespace murmur::daemon
