#include "pipeline.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace murmur::together {
namespace {

/// The first of three partners must be three steps ahead of the writer.
constexpr std::size_t kStepsAheadMax = 6;

}  // namespace

Pipeline::Pipeline(const std::string& place, const std::vector<std::string>& tickets,
                   std::string hello)
    : hello_(std::move(hello)) {
  for (const std::string& ticket : tickets) { partners_.emplace_back(place, ticket); }
  for (std::size_t i = 0; i < partners_.size(); ++i) {
    partners_[i].thread = std::async(std::launch::async, [this, i] {
      if (greet(partners_[i])) { collect(i); }
      partners_[i].channel.hang_up();
      advance(partners_[i], Stage::Gone);
    });
  }
}

Pipeline::~Pipeline() {
  {
    const std::scoped_lock lock(mutex_);
    is_ending_ = true;
  }
  changed_.notify_all();
  for (const Partner& partner : partners_) { partner.channel.hang_up(); }
  for (const Partner& partner : partners_) { partner.thread.wait(); }
}

void Pipeline::advance(Partner& partner, Stage stage) {
  const std::scoped_lock lock(mutex_);
  partner.stage = stage;
  changed_.notify_all();
}

bool Pipeline::wait_until(const std::function<bool()>& condition) {
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [&] { return is_ending_ || condition(); });
  return !is_ending_;
}

bool Pipeline::greet(Partner& partner) {
  const Channel& channel = partner.channel;
  const auto filler = [&] { return channel.receive(Kind::Filler, kFillerBytes, kFillerBytes); };
  // The first one gets the connection up to speed.
  if (!channel.send(Kind::Hello, hello_) || !filler()) { return false; }
  const auto began = std::chrono::steady_clock::now();
  if (!filler()) { return false; }
  const double took_s = to_seconds(std::chrono::steady_clock::now() - began);
  advance(partner, Stage::Linked);
  const auto offer = parse_offer(channel.receive(Kind::Offer, 0, kHelloBytesMax).value_or(""));
  if (!offer) { return false; }
  partner.spare_mib = offer->spare_mib;
  partner.speed = {offer->layer_s, kFillerBytes / std::max(took_s, 1e-6)};
  advance(partner, Stage::Offered);
  return true;
}

void Pipeline::collect(std::size_t index) {
  if (!wait_until([this] { return !shares_.empty(); })) { return; }
  const auto share = std::ranges::find(shares_, index, &Plan::Share::partner);
  if (share == shares_.end()) { return; }
  Partner& partner = partners_[index];
  Order order = order_;
  order.layers = share->layers;
  if (!partner.channel.send(Kind::Order, bytes_of(order)) ||
      (order.begin > 0 && !partner.channel.send(Kind::Prefix, prefix_))) {
    return;
  }
  advance(partner, Stage::Ordered);
  const Partner* const next = share + 1 == shares_.end() ? nullptr : &partners_[share[1].partner];
  if (next != nullptr && !wait_until([&] { return next->stage >= Stage::Ordered; })) { return; }

  std::uint32_t at = order.begin;
  for (const std::uint32_t end : order.ends) {
    const std::uint32_t tokens = end - std::exchange(at, end);
    const std::size_t bytes = shape_.result_bytes(order.layers, tokens);
    if (!wait_until([&] { return partner.results.size() < kStepsAheadMax; })) { return; }
    std::optional<std::string> result = partner.channel.receive(Kind::Result, bytes, bytes);
    if (!result) { return; }
    const std::string_view activations(result->data(), shape_.result_bytes({}, tokens));
    if (next != nullptr && !next->channel.send(Kind::Input, activations)) { return; }
    const std::scoped_lock lock(mutex_);
    partner.results.push_back(*std::move(result));
    changed_.notify_all();
  }
}

std::vector<std::size_t> Pipeline::wait_for(Stage stage, Duration time) {
  std::unique_lock lock(mutex_);
  changed_.wait_for(lock, time, [&] {
    return std::ranges::all_of(partners_, [&](const Partner& it) { return it.stage >= stage; });
  });
  std::vector<std::size_t> reached;
  for (std::size_t i = 0; i < partners_.size(); ++i) {
    if (partners_[i].stage >= stage && partners_[i].stage != Stage::Gone) { reached.push_back(i); }
  }
  return reached;
}

void Pipeline::start(std::vector<Plan::Share> shares, Shape shape, Order order,
                     std::string prefix) {
  const std::scoped_lock lock(mutex_);
  shares_ = std::move(shares);
  shape_ = std::move(shape);
  order_ = std::move(order);
  prefix_ = std::move(prefix);
  changed_.notify_all();
}

std::vector<std::string> Pipeline::take_results(Duration patience) {
  const auto has_come = [&](const Plan::Share& it) {
    return !partners_[it.partner].results.empty();
  };
  const auto is_lost = [&](const Plan::Share& it) {
    return !has_come(it) && partners_[it.partner].stage == Stage::Gone;
  };
  std::unique_lock lock(mutex_);
  changed_.wait_for(lock, patience, [&] {
    return std::ranges::all_of(shares_, has_come) || std::ranges::any_of(shares_, is_lost);
  });
  std::vector<std::string> results;
  if (!std::ranges::all_of(shares_, has_come)) { return results; }
  for (const Plan::Share& share : shares_) {
    std::deque<std::string>& waiting = partners_[share.partner].results;
    results.push_back(std::move(waiting.front()));
    waiting.pop_front();
  }
  changed_.notify_all();
  return results;
}

}  // namespace murmur::together
