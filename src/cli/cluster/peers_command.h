#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "server/admin/cluster_view.h"

namespace murmur::cli {

/// The available space, and whether colours are supported.
struct PeersLook {
  std::size_t columns = 80;    ///< maximum width of a line
  std::size_t rows = 100'000;  ///< maximum number of lines
  bool colours = false;
  /// The column "name" has the names that never change, and those for people come last.
  bool for_programs = false;
  bool skills = false;  ///< the table has the figures for each kind of question instead
};

/// Returns the cluster as a headline and a table: this node first, then living members. A narrow
/// screen has fewer columns, and the devices in a second table; a low one has fewer members. Below
/// follow the members' versions, if they differ, the owners' limits, and the view's problems.
[[nodiscard]] std::vector<std::string> peers_lines(const http::ClusterView& view,
                                                   const PeersLook& look);

/// Returns what changed between two views, one line per member: joined, left, or a new state,
/// address, model or name; and new problems. An empty `before` has no members.
[[nodiscard]] std::vector<std::string> peers_changes(const http::ClusterView& before,
                                                     const http::ClusterView& now);

}  // namespace murmur::cli
