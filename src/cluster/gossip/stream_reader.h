#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "cluster/gossip/decode_error.h"
#include "cluster/gossip/keyring.h"
#include "cluster/gossip/messages.h"

namespace murmur::gossip {

/// Finds the end of the first message in a growing plaintext stream. It continues where it stopped,
/// so that a long message in many small pieces is read only once.
class StreamScanner {
 public:
  /// Returns the size of the message in bytes, or Truncated if more bytes are needed; every other
  /// error is final. TooLong as soon as the message announces more than `bytes_max` bytes. Requires
  /// all of the stream so far in every call.
  [[nodiscard]] Decoded<std::size_t> scan(std::string_view stream, std::size_t bytes_max);

 private:
  [[nodiscard]] Decoded<std::size_t> scan_header(std::string_view stream);

  std::size_t at_ = 0;  ///< everything before this was read; 0: not even the header
  std::uint32_t entries_left_ = 0;
  std::size_t tail_bytes_ = 0;
};

/// The longest encrypted frame that memberlist accepts (maxPushStateBytes in its net.go).
inline constexpr std::size_t kStreamBytesHardMax = 20U << 20U;

/// The most bytes of one message of a stream: as received, decrypted, and decompressed.
struct StreamLimits {
  std::size_t bytes_max = 4U << 20U;  ///< at most kStreamBytesHardMax
};

/// Reads the one message that comes over one direction of a stream: [encrypt] [compress] message.
/// It never holds more than the message's limit and one piece, whatever length the peer announces.
/// The ring and the cipher must outlive it.
class StreamReader {
 public:
  StreamReader(const Keyring& ring, Aead& aead, StreamLimits limits = {});

  /// Takes the next bytes and returns the message once it is complete, as a view of this reader,
  /// until the next feed(). Truncated means that more bytes are needed (so a stream that ends now
  /// is broken); every other error is final and is returned again. NotEncrypted and NoKey come with
  /// the first byte. Bytes after the message are ignored in the piece that completes it, and cause
  /// AfterEnd in a later one.
  [[nodiscard]] Decoded<StreamMessage> feed(std::string_view bytes);

 private:
  [[nodiscard]] Decoded<StreamMessage> try_read();
  [[nodiscard]] Decoded<std::string_view> try_open();
  [[nodiscard]] Decoded<StreamMessage> read_complete(std::string_view message);
  [[nodiscard]] Decoded<StreamMessage> read_plain_or_compressed(std::string_view message);

  const Keyring& ring_;
  Aead& aead_;
  std::size_t bytes_max_;
  StreamScanner scanner_;
  std::string received_;
  std::string opened_;
  std::string inflated_;
  std::optional<DecodeError> ended_;
};

}  // namespace murmur::gossip
