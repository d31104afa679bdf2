#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "models/catalogue.h"
#include "node/split/placement.h"

// Judges a model by its figures, which come from the catalogue or from the head of its file.

namespace murmur::models {

/// Returns the codes of a list in Claims.
[[nodiscard]] std::vector<std::string> codes_in(std::string_view list);

/// Returns whether the maker names each language of the list, or counts a hundred or more. A model
/// of which nothing is known has them all, since its owner has chosen it.
[[nodiscard]] bool has_language(const Claims& claims, std::string_view languages);

/// Estimates the parameters of a file.
[[nodiscard]] std::uint64_t parameters_in(std::uint64_t file_bytes, std::string_view quant);

/// Returns a quality just above those of all clearly smaller models. The plan `auto`, too, lets a
/// model that it does not know go before smaller ones.
[[nodiscard]] std::uint32_t quality_by_size(std::uint64_t parameters,
                                            std::span<const KnownModel> models);

/// Returns the figures of a chat model from the head of its file, under its planned_name(). Returns
/// nothing if the file is no such model.
[[nodiscard]] std::optional<KnownModel> figures_of(const std::string& path);
/// Returns the figures of a model of which only the size is known.
[[nodiscard]] KnownModel figures_by_size(std::string_view name, std::uint64_t parameters);

/// Adds the quality, claims and guesser of the catalogue's model with that name, or else with those
/// dimensions. Any other model is ranked by its size.
[[nodiscard]] KnownModel judged(KnownModel figures);

/// Estimates the shape that engine::read_shape() would find in the model's file. The layers share
/// equally what the file has beside its tables.
[[nodiscard]] split::ModelShape estimate_shape(const KnownModel& model);

}  // namespace murmur::models
