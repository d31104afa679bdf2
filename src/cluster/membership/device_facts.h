#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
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

/// The layers that a member holds of another member's model.
struct LeaseFacts {
  static constexpr std::size_t kHeadDigits = 8;

  std::string head;  ///< the head's fingerprint; only its first kHeadDigits digits are announced
  std::uint32_t layers = 0;
  std::uint64_t bytes = 0;

  friend bool operator==(const LeaseFacts&, const LeaseFacts&) = default;
};

/// The memory that a member lends. Sizes are announced in whole MiB, and the speed in steps of
/// 10 MB/s.
struct LendingFacts {
  bool lends = false;             ///< its owner has switched lending on
  std::uint64_t offer_bytes = 0;  ///< on offer now; during a lease, only to its head, in its place
  /// Bytes of Q4_K weights that its worker multiplies in a second; 0: not measured.
  std::uint64_t bytes_per_s = 0;
  std::optional<LeaseFacts> lease = {};

  friend bool operator==(const LendingFacts&, const LendingFacts&) = default;
};

/// A member's own model, if that does not fit its device. Both numbers are 0 otherwise.
struct SplitFacts {
  std::uint32_t kept_layers = 0;    ///< the layers on the head; lenders hold the others
  std::uint64_t missing_bytes = 0;  ///< the model waits for so much memory; then it keeps no layers

  friend bool operator==(const SplitFacts&, const SplitFacts&) = default;
};

/// The GPU that a member uses. Both numbers are 0 if it has none.
struct GpuFacts {
  std::uint32_t megabytes = 0;        ///< for models
  std::uint32_t megabytes_per_s = 0;  ///< of Q4_K weights, while it writes

  friend bool operator==(const GpuFacts&, const GpuFacts&) = default;
};

/// One tag carries the first two, and another the GPU.
struct MemoryFacts {
  static constexpr std::size_t kTextBytesMax = 24;

  LendingFacts lending = {};
  SplitFacts split = {};
  GpuFacts gpu = {};

  friend bool operator==(const MemoryFacts&, const MemoryFacts&) = default;
};

/// Returns the value of the tag, which is empty if there is nothing to say. A number that is too
/// large becomes the largest that fits. Missing memory is rounded up, and an offer down.
[[nodiscard]] std::string encode_memory_facts(const MemoryFacts& facts);
/// Returns empty facts for an invalid text. Skips bytes that a later version has appended.
[[nodiscard]] MemoryFacts decode_memory_facts(std::string_view text);

}  // namespace murmur::membership
