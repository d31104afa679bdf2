#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "models/catalogue.h"
#include "models/hub.h"
#include "models/store.h"

// Which of the catalogue's models the hub gives to this device. A mirror or a firewall may let only
// some through. The file `hub` in the models folder keeps each answer for a day.

namespace murmur::models {

/// Notes the size of the model's download; 0 means that the hub refuses it.
void note_supply(const Store& store, const Hub& hub, std::string_view model, std::uint64_t bytes);

/// Notes that a model has failed its trial on this device, so that it is not offered again.
void note_failed_trial(const Store& store, const std::string& model);
/// Returns the models that have failed with this program. Another release may run them well.
[[nodiscard]] std::vector<std::string> failed_trials(const Store& store);

// These go by the hub that the environment names.

[[nodiscard]] bool is_refused(const Store& store, std::string_view model);

/// Returns allowed_catalogue() with the true sizes of downloads, and without the models that the
/// hub refuses or probably would. Those in `held` need no hub.
[[nodiscard]] std::vector<KnownModel> obtainable_models(const Store& store,
                                                        const std::vector<std::string>& held = {});

/// Returns the first of these models that the hub has not been asked about; null if there is none.
[[nodiscard]] const KnownModel* first_unasked(const Store& store,
                                              const std::vector<std::string>& models);

struct HubReply {
  bool is_noted = false;  ///< false: there was no answer, or it could not be stored
  Sentence trouble = {};  ///< why the hub does not give the model; empty: it does
};

/// Asks the hub, and notes its answer. Blocks for some seconds at most.
[[nodiscard]] HubReply ask_hub(const Store& store, const KnownModel& model);

/// Forgets all answers if one is a refusal, so that the hub is asked again.
void forget_refusals(const Store& store);

}  // namespace murmur::models
