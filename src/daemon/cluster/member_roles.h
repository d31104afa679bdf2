#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "server/admin/cluster_view.h"

namespace murmur::daemon {

/// A member that takes work, and what this node knows of its model.
struct Helper {
  http::PeerView* view;
  std::string model;    ///< its key
  double strength = 0;  ///< the mean log-odds of a right answer
  std::uint32_t exam_answers = 0;
};

/// Sets `adds` in the views, unless there is only one. The arranger says what would add more,
/// except for an upgrade.
void describe_roles(std::span<const Helper> helpers);

}  // namespace murmur::daemon
