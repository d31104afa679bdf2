#pragma once

#include <string_view>

namespace murmur {

struct Wording {
  std::string_view code;
  std::string_view english;  ///< has each value once, as {name}
};

}  // namespace murmur
