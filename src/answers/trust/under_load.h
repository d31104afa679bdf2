#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "answers/trust/panel.h"

namespace murmur::moa {

/// Holds the arguments of choose_panel().
struct PanelWish {
  Wanted kind = Wanted::Anything;
  std::size_t others_max = 0;
  Effort effort = Effort::Balanced;
  bool checks = false;
};

/// The members to ask, and what the load has changed about them.
struct LoadedPanel {
  std::vector<std::size_t> members;  ///< indices, the best first
  std::size_t first_choice = 0;      ///< the member that would lead it without load
  bool is_smaller = false;           ///< more would be asked without load
};

/// Does what choose_panel() does, but makes no queue grow that could stay short.
///
/// If the first choice has work, the lead goes to whichever nearly as good member would be done
/// first. Further members are asked only if they have no work, and only so many that each of
/// `runs_at_once` runs could ask as many: by Little's law, that is Theorem 1's condition. With
/// Effort::Best the same number is asked, and only a copy of the same model takes over the lead.
[[nodiscard]] LoadedPanel choose_under_load(std::span<const Member> members, const PanelWish& wish,
                                            std::size_t runs_at_once);

}  // namespace murmur::moa
