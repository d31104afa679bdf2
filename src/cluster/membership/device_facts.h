#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.h"

namespace murmur::membership {

/// A member's device, as people see it. No decision of a node depends on these facts. A member of
/// an earlier version tells none of them.
struct DeviceFacts {
  static constexpr std::size_t kNameBytesMax = 64;

  std::string type;                ///< a word in small letters, such as "laptop"; empty: not known
  std::uint64_t memory_bytes = 0;  ///< announced in whole MiB; 0: not known
  std::string display_name;        ///< chosen by its owner; empty: none

  friend bool operator==(const DeviceFacts&, const DeviceFacts&) = default;
};

/// Why a text cannot be a display name.
enum class NameFault { TooLong, NotPrintable };

/// Returns the text without the spaces of any script at its ends, which may leave nothing. Refuses
/// broken UTF-8, and characters that control a terminal, change the direction of text or cannot be
/// seen. Joiners, which Persian and emoji need, may stand beside other characters.
[[nodiscard]] Result<std::string, NameFault> to_display_name(std::string_view text);

}  // namespace murmur::membership
