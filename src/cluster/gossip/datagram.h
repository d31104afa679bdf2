#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/gossip/decode_error.h"
#include "cluster/gossip/messages.h"

// The content of a datagram, after decryption: [checksum] [compress] (compound | message). A part
// of a compound may itself be compressed or a compound.

namespace murmur::gossip {

/// Deepest nesting of Compound and Compress. Honest senders need three.
inline constexpr std::size_t kWrappersMax = 4;
/// The most bytes that all compressed parts of one datagram may have after decompression.
inline constexpr std::size_t kInflatedDatagramMax = 64U << 10U;
/// The most messages that are read from one datagram.
inline constexpr std::size_t kMessagesMax = 1024;
/// The most parts that are sent in one compound: memberlist before 0.2.4 misreads more.
inline constexpr std::size_t kPartsMax = 127;

/// Decodes datagrams. It keeps its buffers, so that it allocates nothing after the first ones. A
/// bad part is dropped alone: the rest of its datagram is read.
class DatagramDecoder {
 public:
  DatagramDecoder();

  /// Returns the messages of a datagram. Alive messages come first, as in memberlist's queues, so
  /// that a suspicion has no effect if the same datagram refutes it; the others keep their order.
  /// The messages are views of `datagram` and of this decoder, until its next decode().
  [[nodiscard]] std::span<const Message> decode(std::string_view datagram);

  /// Returns how many parts of the last datagram were dropped, by reason. A datagram without any
  /// message has at least one.
  [[nodiscard]] const DropCounts& dropped() const { return dropped_; }

 private:
  void take(std::string_view bytes, std::size_t wrappers);
  void take_compound(std::string_view body, std::size_t wrappers);
  void take_compressed(std::string_view body, std::size_t wrappers);
  void take_message(std::string_view bytes);

  std::vector<Message> messages_;
  std::vector<Message> later_;
  DropCounts dropped_;
  std::vector<char> inflated_;
  std::size_t inflated_bytes_ = 0;
};

/// Packs encoded messages into one datagram: a single one as it is, several as a compound.
class DatagramBuilder {
 public:
  enum class Checksum : std::uint8_t { No, Yes };

  /// `bytes_max` is the largest size before encryption, including the checksum. A peer checks a
  /// checksum only if it knows level 5 of the protocol (Versions::protocol_max).
  explicit DatagramBuilder(std::size_t bytes_max, Checksum checksum = Checksum::No);

  /// Takes a copy of `part`, or returns false if it does not fit. Requires a part that is not
  /// empty.
  [[nodiscard]] bool add(std::string_view part);
  /// Returns the size of the largest part that add() would take now; 0 if none.
  [[nodiscard]] std::size_t room() const;
  [[nodiscard]] std::size_t parts() const { return parts_; }

  /// Appends the datagram to `out` and starts anew. Requires parts() > 0.
  void finish(std::string& out);

 private:
  std::size_t bytes_max_;
  Checksum checksum_;
  std::size_t parts_ = 0;
  std::array<std::uint16_t, kPartsMax> lengths_{};
  std::string bodies_;
};

/// Returns the CRC-32 of IEEE 802.3, as zlib and Go's hash/crc32 compute it.
[[nodiscard]] std::uint32_t crc32(std::string_view bytes);

}  // namespace murmur::gossip
