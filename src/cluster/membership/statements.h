#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

// The statements that Murmur nodes add to memberlist's protocol. Their format is in
// docs/dev/gossip.md.
namespace murmur::membership {

inline constexpr std::size_t kPublicKeyBytes = 32;

/// Returns the text that a node signs when it says goodbye in this incarnation.
[[nodiscard]] std::string goodbye_text(std::string_view name, std::uint32_t incarnation);

/// The signed order that a name changes hands. Either the name's holder gives it up, or the member
/// on which the user admitted a device gives it to that device.
struct Handover {
  std::string name;
  std::string key;  ///< the new holder's; empty: the name is free
  /// On the scale of incarnations, which follow the clock. The order is void once the old holder
  /// has signed a higher incarnation.
  std::uint32_t time = 0;
  std::string signer;  ///< a member's name
  std::string signature;

  /// Returns the text that the signer signs.
  [[nodiscard]] std::string text() const;

  friend bool operator==(const Handover&, const Handover&) = default;
};

/// The answer of a member to a record whose name belongs to another key. It is only advice for the
/// owner of the refused device, so it is not signed.
struct Refusal {
  std::string key;  ///< of the refused device
  std::string by;   ///< the member's name
};

/// The content of a user message from one Murmur node to another.
using Note = std::variant<Handover, Refusal>;

[[nodiscard]] std::string encode_note(const Note& note);
/// Returns nothing for any other bytes.
[[nodiscard]] std::optional<Note> decode_note(std::string_view bytes);

/// Returns the list as an exchange of views carries it; empty for none.
[[nodiscard]] std::string encode_handovers(std::span<const Handover> handovers);
/// Returns the valid ones among the first `count_max`.
[[nodiscard]] std::vector<Handover> decode_handovers(std::string_view bytes, std::size_t count_max);

}  // namespace murmur::membership
