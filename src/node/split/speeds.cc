#include "node/split/speeds.h"

#include <algorithm>
#include <vector>

#include "base/assert.h"

namespace murmur::split {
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

}  // namespace murmur::split
