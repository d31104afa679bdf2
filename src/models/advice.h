#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "models/catalogue.h"
#include "node/split/placement.h"

// What the catalogue says of a model before its file is here. Pure.

namespace murmur::models {

/// Returns the codes of a list in Claims.
[[nodiscard]] std::vector<std::string> codes_in(std::string_view list);

/// Returns whether the maker names the language, or counts a hundred or more.
[[nodiscard]] bool has_language(const Claims& claims, std::string_view language);

/// Estimates the shape that engine::read_shape() would find in the model's file. The layers share
/// equally what the file has beside its tables. Requires a model of catalogue().
[[nodiscard]] split::ModelShape estimate_shape(const KnownModel& model);

}  // namespace murmur::models
