#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "models/store.h"
#include "node/wire/model_offer.h"

// The models that --withhold means.

namespace murmur::daemon {

/// Returns all names by which a client may ask for the model.
[[nodiscard]] std::vector<std::string> aliases_of(const models::StoredModel& model);
/// Takes the name of a file too, and one of Ollama's without its tag.
[[nodiscard]] bool is_meant_by(std::string_view withheld, const wire::ModelOffer& offer);
[[nodiscard]] bool is_withheld(const std::vector<std::string>& withheld,
                               const models::StoredModel& model);

}  // namespace murmur::daemon
