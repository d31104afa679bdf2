#pragma once

#include <map>

#include "node/split/model_shape.h"

namespace murmur::split {

/// The bytes of weights that a device multiplies in a second while it writes, as measured.
using Speeds = std::map<WeightType, double>;

/// Returns the time that a token takes in this part. A type that was not measured counts as the
/// median of the others. Requires a measured type.
[[nodiscard]] double seconds_for(const ModelPart& part, const Speeds& speeds);

/// Besides its products, a layer attends, normalises, and lets its threads meet. With a short
/// prompt that takes about as long as so many bytes of weights, which matters for small models.
inline constexpr double kLayerOverheadBytes = 2e6;

/// Does the same as seconds_for(), with that overhead.
[[nodiscard]] double seconds_for_layer(const ModelPart& layer, const Speeds& speeds);

/// Predicts how fast one device writes with the whole model. Returns 0 if no type is measured.
[[nodiscard]] double tokens_per_s(const ModelShape& model, const Speeds& speeds);

}  // namespace murmur::split
