#pragma once

namespace murmur::sim {

/// Returns the largest rate in (0, highest] at which `holds` is true, to 1e-12 of itself. `holds`
/// must be true near 0 and, once it is false, must stay false.
template <class Holds>
[[nodiscard]] double largest_rate(double highest, const Holds& holds) {
  if (holds(highest)) { return highest; }
  double low = 0;
  double high = highest;
  while (high - low > 1e-12 * high) {
    const double middle = low + (high - low) / 2;
    (holds(middle) ? low : high) = middle;
  }
  return low;
}

}  // namespace murmur::sim
