#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "cluster/gossip/decode_error.h"
#include "cluster/gossip/messages.h"

// These decode messages from bytes that anybody may have sent. Like memberlist, they accept keys in
// any order, skip unknown ones, take missing ones as zero, let the last of equal ones count, and
// ignore what follows a map. Unlike memberlist, they check that names, addresses, metadata,
// versions and states are valid: some invalid ones stop its older releases.

namespace murmur::gossip {

/// Decodes one message of a datagram, type and body, without wrappers (datagram.h removes those).
/// The result is a view of `bytes`.
[[nodiscard]] Decoded<Message> decode_message(std::string_view bytes);

/// Decodes one whole message of a stream, neither compressed nor encrypted (stream_reader.h handles
/// that). The result is a view of `bytes`; what follows the message is ignored.
[[nodiscard]] Decoded<StreamMessage> decode_stream_message(std::string_view bytes);

/// Returns the compressed bytes in the body of a Compress message. BadCompression if they are not
/// LZW.
[[nodiscard]] Decoded<std::string_view> decode_compressed(std::string_view body);

/// The header of a PushPull.
struct PushPullHeader {
  std::uint32_t nodes = 0;
  std::uint32_t user_bytes = 0;
  bool join = false;
};

/// Removes the header of a PushPull, or of a User in a stream (`user_bytes` alone), from the front
/// of `bytes` and returns it. TooMany for more than kEntriesMax nodes.
[[nodiscard]] Decoded<PushPullHeader> split_push_pull_header(std::string_view& bytes);
[[nodiscard]] Decoded<std::uint32_t> split_user_header(std::string_view& bytes);

// These encode messages into the same bytes as memberlist's Go encoder. They append, so that a
// caller that reuses its string allocates nothing. Names must not be longer than kNameBytesMax, nor
// metadata than kMetaBytesMax: they are ours, or were checked when they arrived.

/// Appends a message as it stands alone in a datagram, or as a part of a compound.
void append_message(const Message& message, std::string& out);

/// Appends a message of a stream or a datagram as a Compress message, which is smaller only if the
/// message repeats itself. Requires a message that is not empty.
void append_compressed(std::string_view message, std::string& out);

/// Appends a message as it stands in a stream. A PushPull's `refused` is not sent.
void append_stream_message(const StreamMessage& message, std::string& out);

}  // namespace murmur::gossip
