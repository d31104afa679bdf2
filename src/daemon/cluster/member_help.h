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

/// Sets `adds`, `could_add` and `copy_from` in the views, unless there is only one.
void describe_help(std::span<const Helper> helpers);

}  // namespace murmur::daemon
