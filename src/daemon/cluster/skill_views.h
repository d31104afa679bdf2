#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/time.h"
#include "node/node_core.h"
#include "server/admin/cluster_view.h"

namespace murmur::daemon {

/// Shows what a node has learned about its members, at one moment.
class SkillViews {
 public:
  /// `core` must outlive it.
  SkillViews(const node::NodeCore& core, Instant now);

  /// Sets the skills and the state of the exam in a member's view.
  void rate(const moa::Source& member, http::PeerView& view) const;

 private:
  [[nodiscard]] http::SkillView view_of(const moa::Source& member, moa::Topic topic,
                                        const moa::Skill& skill) const;

  const node::NodeCore& core_;
  std::vector<moa::Source> examinees_;
  /// The places in the panel that `auto` chooses among idle members, by Source::node.
  std::map<std::pair<std::string, moa::Topic>, std::size_t> places_;
};

}  // namespace murmur::daemon
