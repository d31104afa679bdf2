#pragma once

#include <string>

#include "server/admin/cluster_view.h"

namespace murmur::cli {

/// Returns a line for each key with the number of its holders, marking the primary one, then the
/// members that did not answer.
[[nodiscard]] std::string listing_text(const http::KeyListing& listing);

/// Returns a line for each step with the number of members that did it, and below it the failures
/// with their reasons.
[[nodiscard]] std::string rotation_text(const http::KeyRotation& rotation);
/// Returns a line with the members that missed a complete change and what they need; empty if there
/// are none.
[[nodiscard]] std::string away_text(const http::KeyRotation& rotation);
/// Returns the result of an incomplete change and what to do; empty if it is complete.
[[nodiscard]] std::string rotation_failure(const http::KeyRotation& rotation);

}  // namespace murmur::cli
