#pragma once

#include <optional>

namespace murmur {

/// The bytes of Q4_K weights that the processor multiplies with a token in a second.
struct UsualSpeeds {
  double decode = 0;
  double prefill = 0;
};
/// Measures as measure_speed() does, so busy programs hardly count. Nothing if memory is short.
[[nodiscard]] std::optional<UsualSpeeds> measure_usual_speeds();

/// Runs `murmur engine --measure-speed`; `argv` has the flags after that. Prints a line for each
/// common type of weights: ggml's number, the bytes that one token's products read in a second, and
/// the name, as in "12 21500000000 q4_K". Takes 2 to 4 s and 100 MB. Returns the exit code.
/// `has_details` adds the lines for split::kPrefill.
int measure_speed(int argc, char** argv, bool has_details);

}  // namespace murmur
