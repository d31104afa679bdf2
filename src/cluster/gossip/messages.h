#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <variant>
#include <vector>

#include "cluster/gossip/endpoint.h"

// The messages of memberlist's wire protocol (levels 1 to 5). Texts and bytes are views. In a
// decoded message, they are valid as long as the bytes that it was read from. In a message to
// encode, they must be valid until the encoder returns.

namespace murmur::gossip {

/// The longest node name that is accepted or sent.
inline constexpr std::size_t kNameBytesMax = 128;
[[nodiscard]] constexpr bool is_node_name(std::string_view text) {
  return !text.empty() && text.size() <= kNameBytesMax;
}
/// The longest metadata (memberlist's MetaMaxSize).
inline constexpr std::size_t kMetaBytesMax = 512;
/// The most nodes of one push/pull that are read (memberlist's limit too).
inline constexpr std::uint32_t kEntriesMax = 1U << 20U;

/// The protocol versions that a node understands and speaks, and those of its delegate (Serf).
struct Versions {
  std::uint8_t protocol_min = 1;
  std::uint8_t protocol_max = 5;
  std::uint8_t protocol = 2;
  std::uint8_t delegate_min = 2;
  std::uint8_t delegate_max = 5;
  std::uint8_t delegate = 5;
  friend auto operator<=>(const Versions&, const Versions&) = default;
};

/// The node that wants the answer to a ping. Without it, the answer goes to the datagram's sender.
struct Source {
  Endpoint endpoint;
  std::string_view node;
};

struct Ping {
  std::uint32_t sequence = 0;
  std::string_view node;  ///< the node that is asked; others do not answer
  std::optional<Source> source;
};

/// Asks the receiver to ping `node` at `target` and to pass the answer on.
struct IndirectPing {
  std::uint32_t sequence = 0;
  Endpoint target;
  std::string_view node;
  bool wants_nack = false;
  std::optional<Source> source;
};

struct Ack {
  std::uint32_t sequence = 0;
  std::string_view payload;
};

/// The relay of an indirect ping got no answer in time.
struct Nack {
  std::uint32_t sequence = 0;
};

struct Suspect {
  std::uint32_t incarnation = 0;
  std::string_view node;
  std::string_view from;
};

struct Alive {
  std::uint32_t incarnation = 0;
  std::string_view node;
  Endpoint endpoint;
  std::string_view meta;
  Versions versions;
};

/// The length of an Ed25519 signature.
inline constexpr std::size_t kSignatureBytes = 64;

/// If `from` is the node itself, it left.
struct Dead {
  std::uint32_t incarnation = 0;
  std::string_view node;
  std::string_view from;
  /// The node's signature of its goodbye: kSignatureBytes, or empty. This field is Murmur's own.
  /// Serf's agents skip it.
  std::string_view signature = {};
};

/// The content that memberlist carries for its delegate: a note of one node to another.
struct User {
  std::string_view bytes;
};

using Message = std::variant<Ping, IndirectPing, Ack, Nack, Suspect, Alive, Dead, User>;

enum class NodeState : std::uint8_t { Alive = 0, Suspect = 1, Dead = 2, Left = 3 };

/// One entry of a view, as a push/pull carries it.
struct NodeEntry {
  std::string_view name;
  Endpoint endpoint;
  std::string_view meta;
  std::uint32_t incarnation = 0;
  NodeState state = NodeState::Alive;
  Versions versions;
};

/// The exchange of whole views, over a stream.
struct PushPull {
  bool join = false;
  std::vector<NodeEntry> nodes;
  std::string_view user_state;
  /// The number of received entries that are not in `nodes` because they are invalid (no name, no
  /// address, an empty range of protocols). One of them in a peer's view must not keep us from
  /// joining.
  std::uint32_t refused = 0;
};

/// The answer of a node to a stream that it cannot read.
struct StreamError {
  std::string_view text;
};

/// Any message of a stream.
using StreamMessage = std::variant<PushPull, Ping, Ack, User, StreamError>;

/// The first byte of what memberlist sends (`messageType` in its net.go).
enum class MessageType : std::uint8_t {
  Ping = 0,
  IndirectPing = 1,
  Ack = 2,
  Suspect = 3,
  Alive = 4,
  Dead = 5,
  PushPull = 6,  ///< streams only
  Compound = 7,  ///< datagrams only
  User = 8,      ///< in streams with a header that says how long it is
  Compress = 9,
  Encrypt = 10,  ///< streams only; an encrypted datagram has no type
  Nack = 11,
  Checksum = 12,  ///< datagrams only
  Error = 13,     ///< streams only
};

}  // namespace murmur::gossip
