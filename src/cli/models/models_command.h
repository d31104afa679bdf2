#pragma once

#include <cstddef>
#include <string>

#include "models/store.h"
#include "server/admin/device_service.h"

namespace murmur::cli {

/// Returns a table of the models that murmur pull knows by name, and the recommendations for a user
/// of this language. `view` is from rated_models(), and `width` is in columns.
[[nodiscard]] std::string catalogue_table(const models::Store& store, const http::ModelsView& view,
                                          const std::string& language, std::size_t width);
/// Does the same for the models in the store, and for unfinished pulls. Without a language, it
/// returns only the table.
[[nodiscard]] std::string models_table(const models::Store& store, const http::ModelsView& view,
                                       const std::string& language, std::size_t width);
[[nodiscard]] std::string models_json(const models::Store& store);

}  // namespace murmur::cli
