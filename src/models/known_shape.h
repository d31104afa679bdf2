#pragma once

#include "models/catalogue.h"
#include "node/split/model_shape.h"

namespace murmur::models {

/// Estimates the shape that engine::read_shape() would find in the model's file. The layers share
/// equally what the file has beside its tables. Requires a model of catalogue().
[[nodiscard]] split::ModelShape estimate_shape(const KnownModel& model);

}  // namespace murmur::models
