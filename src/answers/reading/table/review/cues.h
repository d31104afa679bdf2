#pragma once

#include <array>
#include <string_view>

namespace murmur::table {

/// The things in a question that small models leave out of their queries.
struct Cues {
  bool share = false;
  bool difference = false;
  bool spending = false;
  bool refers_back = false;   ///< the conditions of earlier questions still hold
  bool stands_alone = false;  ///< they clearly do not
  bool calculates = false;    ///< it wants a result, not the cells
};

/// The classes of the sentence model that finds them (tools/kinds).
inline constexpr auto kCueHeadings = std::to_array<std::string_view>(
    {"[none]", "[share]", "[difference]", "[spending]", "[refers back]"});

[[nodiscard]] Cues cues_in(std::string_view question);

}  // namespace murmur::table
