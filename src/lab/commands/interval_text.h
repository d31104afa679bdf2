#pragma once

#include <string>

#include "api/json/json_writer.h"
#include "lab/sim/interval.h"

// Results of a simulation, formatted for people and for scripts.
namespace murmur::study {

/// Returns the number with four digits; "-" if there is none.
[[nodiscard]] std::string number_text(double number);
/// Limits an interval to 0 and above, for quantities that cannot be negative, such as a queue, a
/// time, a count or a share. Student's t assumes normal values without bounds, so with few values
/// the interval can reach below 0. The limit removes only impossible values, so the interval
/// contains the mean as often as before. Infinite bounds stay, because nothing is known.
[[nodiscard]] Interval not_negative(const Interval& interval);

/// Returns "2.31 [2.2 .. 2.42]" for a quantity that cannot be negative; only the mean if too little
/// is known for an interval.
[[nodiscard]] std::string interval_text(const Interval& interval);
/// Writes two members for a quantity that cannot be negative: the mean as `name`, and [low, high]
/// as `name`_ci95. Unknown values are null.
void write_interval(openai::JsonWriter& out, const std::string& name, const Interval& interval);

// The same for quantities that can be negative, such as growth.
[[nodiscard]] std::string signed_interval_text(const Interval& interval);
void write_signed_interval(openai::JsonWriter& out, const std::string& name,
                           const Interval& interval);

}  // namespace murmur::study
