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

double median_speed(const Speeds& speeds) {
  std::vector<double> all;
  for (const auto& [type, speed] : speeds) { all.push_back(speed); }
  std::ranges::sort(all);
  return all[all.size() / 2];
}

}  // namespace

double seconds_for(const ModelPart& part, const Speeds& speeds) {
  MURMUR_ASSERT(!speeds.empty());
  double seconds = 0;
  for (const auto& [type, bytes] : part.read) {
    const auto measured = speeds.find(type);
    seconds += static_cast<double>(bytes) /
               (measured == speeds.end() ? median_speed(speeds) : measured->second);
  }
  return seconds;
}

double seconds_for_layer(const ModelPart& layer, const Speeds& speeds) {
  return seconds_for(layer, speeds) + kLayerOverheadBytes / median_speed(speeds);
}

double tokens_per_s(const ModelShape& model, const Speeds& speeds) {
  if (speeds.empty()) { return 0; }
  double seconds = seconds_for(model.ends, speeds);
  for (const ModelPart& layer : model.layers) { seconds += seconds_for_layer(layer, speeds); }
  return seconds > 0 ? 1 / seconds : 0;
}

namespace {

/// Each device can fail or go to sleep, so one more must be worth this factor of speed.
constexpr double kGainOfDeviceMin = 1.1;
/// Moving weights must gain this factor of speed, because measurements of one device differ too.
constexpr double kGainOfMoveMin = 1.2;
/// Stands in for a device that was not measured: slow, so that it is filled last.
constexpr double kBlindBytesPerS = 1e9;

/// The time that a token takes in a device's layers.
class LayerTimes {
 public:
  LayerTimes(const ModelShape& model, const Device& device) {
    const Speeds speeds = device.speeds.empty() ? Speeds{{0, kBlindBytesPerS}} : device.speeds;
    ends_ = seconds_for(model.ends, speeds);
    for (const ModelPart& layer : model.layers) {
      before_.push_back(before_.back() + seconds_for_layer(layer, speeds));
    }
  }

  [[nodiscard]] double ends() const { return ends_; }
  [[nodiscard]] double of(std::size_t first, std::size_t count) const {
    return before_[first + count] - before_[first];
  }

 private:
  double ends_ = 0;
  std::vector<double> before_{0};  // the sum of all layers before each
};

/// The first layers of a model on some devices.
struct Beginning {
  std::vector<Share> shares;
  double seconds = 0;  // for a token
  double cost = 0;     // the same, with a surcharge for the layers that must be sent to lenders
  bool is_measured = true;

  [[nodiscard]] static double cost_of(const Device& lender, double layers_s) {
    return lender.round_trip_s + layers_s * kGainOfMoveMin;
  }
  void add(const Device& lender, Share share, double layers_s) {
    shares.push_back(std::move(share));
    seconds += lender.round_trip_s + layers_s;
    cost += cost_of(lender, layers_s);
    is_measured = is_measured && !lender.speeds.empty();
  }
};

/// The fastest beginning for each number of lenders, and within that for each number of layers.
using Beginnings = std::vector<std::vector<std::optional<Beginning>>>;

std::vector<std::optional<Beginning>> on_head(const ModelShape& model, std::uint64_t tokens,
                                              const Device& head) {
  const LayerTimes times(model, head);
  std::vector<std::optional<Beginning>> found(model.layers.size() + 1);
  for (std::uint32_t layers = 0; layers < found.size(); ++layers) {
    const std::uint64_t bytes = head_bytes(model, tokens, layers);
    if (bytes > head.bytes) { break; }
    if (!model.may_cut_after(layers)) { continue; }
    const double seconds = times.ends() + times.of(0, layers);
    found[layers] = Beginning{{{head.name, layers, bytes}}, seconds, seconds, !head.speeds.empty()};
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
        const double layers_s = times.of(first, count);
        std::optional<Beginning>& after = best[lenders][first + count];
        if (after && after->cost <= before->cost + Beginning::cost_of(lender, layers_s)) {
          continue;
        }
        after = before;
        after->add(lender, {lender.name, count, bytes}, layers_s);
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
  const double fastest = std::ranges::min_element(whole, {}, &Beginning::cost)->cost;
  return *std::ranges::find_if(
      whole, [&](const Beginning& each) { return each.cost <= fastest * kGainOfDeviceMin; });
}

/// Returns the earlier shares with today's sizes and times; nothing if they do not fit any more.
std::optional<Beginning> repeated(const ModelShape& model, std::uint64_t tokens,
                                  const Beginnings& best, const std::vector<Device>& lenders,
                                  const std::vector<Share>& earlier) {
  const std::size_t layers = model.layers.size();
  if (earlier.empty() || earlier.front().layers > layers) { return std::nullopt; }
  std::size_t first = earlier.front().layers;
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
  Beginnings best{on_head(model, tokens, head)};
  if (best.front().back()) { lenders.clear(); }
  std::ranges::sort(lenders, {}, &Device::name);  // their order of arrival must not matter
  for (const Device& lender : lenders) { add_lender(model, tokens, lender, best); }
  std::optional<Beginning> chosen = fewest_that_are_fast(best);
  if (!chosen) {
    const std::size_t placed = most_layers(best);
    return Shortfall{lender_bytes(model, tokens, placed, model.layers.size() - placed)};
  }
  const std::optional<Beginning> again = repeated(model, tokens, best, lenders, earlier);
  if (again && again->shares.size() <= chosen->shares.size() &&
      again->seconds <= chosen->seconds * kGainOfMoveMin) {
    chosen = again;
  }
  const bool is_known = chosen->is_measured && chosen->seconds > 0;
  return Placement{chosen->shares, is_known ? 1 / chosen->seconds : 0};
}

}  // namespace murmur::split
