#pragma once

#include <string>

namespace murmur::jobs {

/// The owner of all work of guests: clients without a key on other machines. Nothing tells one
/// guest from another, so this work is never listed to them, and only its random id leads to it.
inline constexpr const char* kGuests = "guests";

/// Returns the SQL condition for the rows that the owner in ?2 may reach. The node's owner, whose
/// name is empty, also reaches the work of guests, because it takes that owner's disk and time.
[[nodiscard]] inline std::string within_reach() {
  return std::string("owner IN (?2, iif(?2 = '', '") + kGuests + "', ?2))";
}

}  // namespace murmur::jobs
