#pragma once

#include <cstdint>
#include <string>

#include "lab/sim/engine_model.h"

namespace murmur::study {

/// A device's speeds with a model, and how they were measured.
struct Calibration {
  std::string model;          ///< the file's name
  std::uint32_t threads = 0;  ///< of the engine
  std::uint32_t prompt_tokens = 0;
  std::uint32_t answer_tokens = 0;
  std::uint32_t rounds = 0;
  sim::TokenProfile profile;
};

/// Returns the file for read_profile() (sim_values.h), with comments that say what was measured.
[[nodiscard]] std::string profile_text(const Calibration& calibration);
/// Returns one JSON object.
[[nodiscard]] std::string calibration_json(const Calibration& calibration);

}  // namespace murmur::study
