#include "node/split/placement.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "base/result.h"

namespace murmur::split {
namespace {

// Measured with the bundled engine, which reads 256 tokens at a time, and rounded up.
constexpr std::uint64_t kEngineBytes = 40'000'000;
constexpr std::uint64_t kWorkerBytes = 20'000'000;
constexpr std::uint64_t kBytesForWord = 400;  // of the vocabulary: the tokenizer and the samplers
constexpr std::uint64_t kBytesForWidth = 20'000;  // the numbers inside a layer
constexpr std::uint64_t kBytesForToken = 1'500;   // of the context: the attention's mask

/// Returns the bytes of some layers with their cache, and of the buffers that compute them.
std::uint64_t bytes_of_layers(const ModelShape& model, std::uint64_t tokens, std::size_t first,
                              std::size_t count) {
  std::uint64_t bytes = model.width * kBytesForWidth + tokens * kBytesForToken;
  for (std::size_t i = first; i < first + count; ++i) {
    bytes += layer_bytes(model.layers[i], tokens);
  }
  return bytes;
}

}  // namespace

std::uint64_t cache_bytes(const ModelShape& model) {
  std::uint64_t bytes = 0;
  for (const ModelPart& layer : model.layers) { bytes += layer.cache_bytes; }
  return bytes;
}

std::uint64_t head_bytes(const ModelShape& model, std::uint64_t tokens, std::size_t layers) {
  return kEngineBytes + model.vocabulary * kBytesForWord + model.ends.bytes + model.extra_bytes +
         bytes_of_layers(model, tokens, 0, layers);
}

std::uint64_t lender_bytes(const ModelShape& model, std::uint64_t tokens, std::size_t first,
                           std::size_t count) {
  return kWorkerBytes + bytes_of_layers(model, tokens, first, count);
}

namespace {

/// `phase` is 0 or kPrefill. A GPU measures no prefill.
double speed_of(WeightType type, WeightType phase, const Speeds& speeds) {
  constexpr double kUsualPrefillGain = 3.5;
  if (speeds.contains(phase + type)) { return speeds.at(phase + type); }
  std::vector<double> all;
  for (const auto& [other, speed] : speeds) {
    if ((other >= kPrefill) == (phase == kPrefill) && other != kAttention) { all.push_back(speed); }
  }
  if (all.empty()) { return phase == 0 ? 1 : kUsualPrefillGain * speed_of(type, 0, speeds); }
  std::ranges::sort(all);
  return all[all.size() / 2];
}

std::uint64_t read_bytes(const ModelPart& part) {
  std::uint64_t sum = 0;
  for (const auto& [type, bytes] : part.read) { sum += bytes; }
  return sum;
}

/// Returns the experts' part of the bytes that a token reads.
double part_of_experts(const ModelShape& model, const ModelPart& layer) {
  return std::min(1.0, model.share_of_experts * static_cast<double>(layer.expert_bytes) /
                           static_cast<double>(read_bytes(layer) + 1));
}

/// The seconds for one token.
struct Pace {
  double decode = 0;
  double prefill = 0;
  double attention = 0;  ///< during prefill, for each earlier token

  Pace operator+(const Pace& more) const {
    return {decode + more.decode, prefill + more.prefill, attention + more.attention};
  }
  Pace operator*(double factor) const {
    return {decode * factor, prefill * factor, attention * factor};
  }
  /// Returns the mean for the tokens of a prompt.
  [[nodiscard]] double prefill_in(double tokens) const {
    return prefill + (attention * tokens / 2);
  }
};

/// The constants are estimates, in bytes of weights. research/predictions.py checks them.
Pace pace_of(const ModelShape& model, const ModelPart& layer, const Speeds& speeds) {
  constexpr double kPrefillBytesForWidth = 1000;  // activations
  constexpr Pace kForStateByte{3, 3};
  constexpr double kExpertsPrefillCost = 0.5;  // each expert gets few tokens of a step
  double products = 0;
  for (const auto& [type, bytes] : layer.read) {
    products += static_cast<double>(bytes) / speed_of(type, kPrefill, speeds);
  }
  const Pace rest =
      Pace{kLayerOverheadBytes, kPrefillBytesForWidth * static_cast<double>(model.width)} +
      (kForStateByte * static_cast<double>(layer.state_bytes));
  // GPUs do not measure it. A multiplication then counts like a byte.
  const double attention =
      speeds.contains(kAttention) ? speeds.at(kAttention) : speed_of(kUsualType, kPrefill, speeds);
  return {seconds_for(layer, speeds) + (rest.decode / speed_of(kUsualType, 0, speeds)),
          (products * (1 + (kExpertsPrefillCost * part_of_experts(model, layer)))) +
              (rest.prefill / speed_of(kUsualType, kPrefill, speeds)),
          static_cast<double>(layer.attention) / attention};
}

}  // namespace

double seconds_for(const ModelPart& part, const Speeds& speeds) {
  MURMUR_ASSERT(!speeds.empty());
  double seconds = 0;
  for (const auto& [type, bytes] : part.read) {
    seconds += static_cast<double>(bytes) / speed_of(type, 0, speeds);
  }
  return seconds;
}

namespace {

/// Each device can fail or go to sleep, so one more must be worth this factor of speed.
constexpr double kGainOfDeviceMin = 1.1;
/// Moving weights must gain this factor of speed, because measurements of one device differ too.
constexpr double kGainOfMoveMin = 1.2;
/// Stands in for a device that was not measured: slow, so that it is filled last.
constexpr double kBlindBytesPerS = 1e9;

// Placements are compared by the time for this request.
constexpr double kPromptTokens = 2 * kPageTokens;
constexpr double kAnswerTokens = 200;
constexpr double kPipelineStepTokens = 64;
/// Devices wait for each other for about this share of a prompt (docs/research/engines.md).
constexpr double kNotOverlapped = 0.1;

Speeds or_blind(const Speeds& speeds) {
  return speeds.empty() ? Speeds{{0, kBlindBytesPerS}} : speeds;
}

/// The time that a token takes in a device's layers.
class LayerTimes {
 public:
  LayerTimes(const ModelShape& model, const Device& device) {
    const Speeds speeds = or_blind(device.speeds);
    for (const ModelPart& layer : model.layers) {
      before_.push_back(before_.back() + pace_of(model, layer, speeds));
    }
  }

  [[nodiscard]] Pace of(std::size_t first, std::size_t count) const {
    return before_[first + count] + (before_[first] * -1);
  }

 private:
  std::vector<Pace> before_{Pace()};  // the sum of all layers before each
};

/// The times of devices in a row. They read different steps of a prompt at once, unless the head
/// waits for each step to give it to its card.
struct Chain {
  Pace sum;
  bool overlaps = true;
  Pace slowest = sum;
  double lent_decode = 0;

  [[nodiscard]] Chain with(const Device& lender, const Pace& layers) const {
    const bool is_slower = layers.prefill_in(kPromptTokens) > slowest.prefill_in(kPromptTokens);
    return {sum + layers + Pace{lender.round_trip_s}, overlaps, is_slower ? layers : slowest,
            lent_decode + layers.decode};
  }
  [[nodiscard]] double prefill_s(double tokens) const {
    const double first = overlaps ? kPipelineStepTokens + (kNotOverlapped * tokens) : tokens;
    return (first * sum.prefill_in(tokens)) + ((tokens - first) * slowest.prefill_in(tokens));
  }
  [[nodiscard]] double seconds() const {
    return prefill_s(kPromptTokens) + (kAnswerTokens * sum.decode);
  }
  /// Has a surcharge for the layers that must be sent to lenders.
  [[nodiscard]] double cost() const {
    return seconds() + (kAnswerTokens * lent_decode * (kGainOfMoveMin - 1));
  }
};

/// The first layers of a model on some devices.
struct Beginning {
  std::vector<Share> shares;
  Chain chain;
  bool is_measured = true;

  [[nodiscard]] double cost() const { return chain.cost(); }
  void add(const Device& lender, Share share, const Pace& layers) {
    shares.push_back(std::move(share));
    chain = chain.with(lender, layers);
    is_measured = is_measured && !lender.speeds.empty();
  }
};

/// A model without the layers that the head's card has taken.
struct Remainder {
  ModelShape model;
  Pace end;  // of all that follows its layers
  CardShare card = {};
};

/// Gives the card the last layer. Returns false, and changes nothing, if there is no room.
bool move_to_card(Remainder& rest, std::uint64_t tokens, const Device& head, const Card& card,
                  bool with_experts) {
  constexpr Pace kLaunch{1e-4};  // assumed for a layer's kernels, and for a change of device
  if (rest.model.layers.empty()) { return false; }
  const ModelPart& layer = rest.model.layers.back();
  const std::uint64_t left = with_experts ? 0 : layer.expert_bytes;
  const std::uint64_t bytes = layer_bytes(layer, tokens) - left;
  const std::uint64_t in_memory = left + (card.shares_memory ? bytes : 0);
  if (rest.card.bytes + bytes > card.bytes ||
      head_bytes(rest.model, tokens, 0) + in_memory > head.bytes) {
    return false;
  }
  const double part = left > 0 ? part_of_experts(rest.model, layer) : 0;
  rest.end = rest.end + (pace_of(rest.model, layer, or_blind(card.speeds)) * (1 - part)) +
             (pace_of(rest.model, layer, or_blind(head.speeds)) * part) +
             (kLaunch * (left > 0 ? 3 : 1));
  rest.card = {rest.card.layers + 1, rest.card.without_experts + (with_experts ? 0 : 1),
               rest.card.bytes + bytes};
  rest.model.extra_bytes += in_memory;
  rest.model.layers.pop_back();
  return true;
}

/// Returns the ways to fill the head's card, and last the model without it.
std::vector<Remainder> ways_to_use_card(const ModelShape& model, std::uint64_t tokens,
                                        const Device& head) {
  std::vector<Remainder> ways;
  if (const std::optional<Card>& card = head.card) {
    Remainder rest{model, {seconds_for(model.ends, or_blind(card->speeds))}};
    rest.card.bytes = read_bytes(model.ends) + bytes_of_layers(model, tokens, 0, 0);
    rest.model.tied_layers = 0;
    // The GPU gets a copy of that table, and the processor keeps its own.
    if (card->shares_memory && model.has_tied_output) {
      rest.model.extra_bytes += read_bytes(model.ends);
    }
    for (bool has_room = true; has_room;) {
      if (model.share_of_experts < 1 && !card->shares_memory) {
        ways.push_back(rest);
        while (move_to_card(ways.back(), tokens, head, *card, false)) {}
      }
      has_room = move_to_card(rest, tokens, head, *card, true);
    }
    ways.push_back(std::move(rest));
    std::erase_if(ways, [&](const Remainder& it) {
      return it.card.layers == 0 || !model.may_cut_after(it.model.layers.size());
    });
  }
  ways.push_back({model, {seconds_for(model.ends, or_blind(head.speeds))}});
  return ways;
}

/// The fastest beginning for each number of lenders, and within that for each number of layers.
using Beginnings = std::vector<std::vector<std::optional<Beginning>>>;

std::vector<std::optional<Beginning>> on_head(const Remainder& rest, std::uint64_t tokens,
                                              const Device& head) {
  const ModelShape& model = rest.model;
  const LayerTimes times(model, head);
  std::vector<std::optional<Beginning>> found(model.layers.size() + 1);
  for (std::uint32_t layers = 0; layers < found.size(); ++layers) {
    const std::uint64_t bytes = head_bytes(model, tokens, layers);
    if (bytes > head.bytes) { break; }
    if (!model.may_cut_after(layers)) { continue; }
    found[layers] = Beginning{{{head.name, layers + rest.card.layers, bytes}},
                              {rest.end + times.of(0, layers), rest.card.layers == 0},
                              !head.speeds.empty()};
  }
  return found;
}

/// Continues each beginning with each number of layers that the lender can hold.
void add_lender(const ModelShape& model, std::uint64_t tokens, const Device& lender,
                Beginnings& best) {
  const LayerTimes times(model, lender);
  const std::size_t layers = model.layers.size();
  best.emplace_back(layers + 1);
  // Downwards, so that no beginning gets this lender twice.
  for (std::size_t lenders = best.size() - 1; lenders > 0; --lenders) {
    for (std::size_t first = 0; first < layers; ++first) {
      const std::optional<Beginning>& before = best[lenders - 1][first];
      if (!before) { continue; }
      std::uint64_t bytes = lender_bytes(model, tokens, first, 0);
      for (std::uint32_t count = 1; first + count <= layers; ++count) {
        bytes += layer_bytes(model.layers[first + count - 1], tokens);
        if (bytes > lender.bytes) { break; }
        if (!model.may_cut_after(first + count)) { continue; }
        const Pace pace = times.of(first, count);
        std::optional<Beginning>& after = best[lenders][first + count];
        if (after && after->cost() <= before->chain.with(lender, pace).cost()) { continue; }
        after = before;
        after->add(lender, {lender.name, count, bytes}, pace);
      }
    }
  }
}

/// Chooses among the whole placements, which come with the fewest lenders first.
std::optional<Beginning> fewest_that_are_fast(const Beginnings& best) {
  std::vector<Beginning> whole;
  for (const auto& with_lenders : best) {
    if (const std::optional<Beginning>& all = with_lenders.back()) { whole.push_back(*all); }
  }
  if (whole.empty()) { return std::nullopt; }
  const double fastest = std::ranges::min_element(whole, {}, &Beginning::cost)->cost();
  return *std::ranges::find_if(
      whole, [&](const Beginning& each) { return each.cost() <= fastest * kGainOfDeviceMin; });
}

/// Returns the earlier shares with today's sizes and times; nothing if they do not fit any more.
std::optional<Beginning> repeated(const Remainder& rest, std::uint64_t tokens,
                                  const Beginnings& best, const std::vector<Device>& lenders,
                                  const std::vector<Share>& earlier) {
  const ModelShape& model = rest.model;
  const std::size_t layers = model.layers.size();
  if (earlier.empty() || earlier.front().layers < rest.card.layers) { return std::nullopt; }
  std::size_t first = earlier.front().layers - rest.card.layers;
  if (first > layers) { return std::nullopt; }
  std::optional<Beginning> all = best.front()[first];
  for (std::size_t i = 1; all && i < earlier.size(); ++i) {
    const std::uint32_t count = earlier[i].layers;
    const auto lender = std::ranges::find(lenders, earlier[i].device, &Device::name);
    if (lender == lenders.end() || count == 0 || first + count > layers) { return std::nullopt; }
    const std::uint64_t bytes = lender_bytes(model, tokens, first, count);
    if (bytes > lender->bytes || !model.may_cut_after(first + count)) { return std::nullopt; }
    all->add(*lender, {lender->name, count, bytes}, LayerTimes(model, *lender).of(first, count));
    first += count;
  }
  return first == layers ? all : std::nullopt;
}

std::size_t most_layers(const Beginnings& best) {
  std::size_t most = 0;
  for (const auto& with_lenders : best) {
    for (std::size_t layers = most; layers < with_lenders.size(); ++layers) {
      if (with_lenders[layers]) { most = layers; }
    }
  }
  return most;
}

}  // namespace

std::variant<Placement, Shortfall> place(const ModelShape& model, std::uint64_t tokens,
                                         const Device& head, std::vector<Device> lenders,
                                         const std::vector<Share>& earlier) {
  const std::uint64_t ends = head_bytes(model, tokens, 0);
  if (ends > head.bytes) { return Shortfall{ends - head.bytes, true}; }
  std::ranges::sort(lenders, {}, &Device::name);  // their order of arrival must not matter
  std::optional<Placement> fastest;
  std::pair<bool, double> least;  // whether it is split, and its cost
  Shortfall shortfall{UINT64_MAX};
  for (const Remainder& rest : ways_to_use_card(model, tokens, head)) {
    if (fastest && rest.card.layers == 0 && head.card && head.card->is_required) { break; }
    Beginnings best{on_head(rest, tokens, head)};
    for (const Device& lender : lenders) {
      if (!best.front().back()) { add_lender(rest.model, tokens, lender, best); }
    }
    std::optional<Beginning> chosen = fewest_that_are_fast(best);
    if (!chosen) {
      const std::size_t placed = most_layers(best);
      const std::size_t left = rest.model.layers.size() - placed;
      shortfall.bytes = std::min(shortfall.bytes, lender_bytes(model, tokens, placed, left));
      continue;
    }
    const std::pair cost(chosen->shares.size() > 1, chosen->cost());
    if (fastest && cost >= least) { continue; }
    least = cost;
    const std::optional<Beginning> again = repeated(rest, tokens, best, lenders, earlier);
    if (again && again->shares.size() <= chosen->shares.size() &&
        again->chain.seconds() <= chosen->chain.seconds() * kGainOfMoveMin) {
      chosen = again;
    }
    const bool is_known = chosen->is_measured && chosen->chain.sum.prefill > 0;
    fastest = {chosen->shares, is_known ? 1 / chosen->chain.sum.decode : 0,
               is_known ? kPageTokens / chosen->chain.prefill_s(kPageTokens) : 0, rest.card,
               is_known ? chosen->chain.prefill_s(10 * kPageTokens) : 0};
  }
  if (fastest) { return *fastest; }
  return shortfall;
}

std::optional<Placement> place_alone(const ModelShape& model, std::uint64_t tokens,
                                     const Device& device) {
  const auto placed = place(model, tokens, device, {});
  const auto* const found = std::get_if<Placement>(&placed);
  return found != nullptr ? std::optional(*found) : std::nullopt;
}

}  // namespace murmur::split
