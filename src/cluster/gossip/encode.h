#pragma once

#include <string>
#include <string_view>

#include "cluster/gossip/messages.h"

// These encode messages into the same bytes as memberlist's Go encoder. They append, so that a
// caller that reuses its string allocates nothing. Names must not be longer than kNameBytesMax, nor
// metadata than kMetaBytesMax: they are ours, or were checked when they arrived.
namespace murmur::gossip {

/// Appends a message as it stands alone in a datagram, or as a part of a compound.
void append_message(const Message& message, std::string& out);

/// Appends a message of a stream or a datagram as a Compress message, which is smaller only if the
/// message repeats itself. Requires a message that is not empty.
void append_compressed(std::string_view message, std::string& out);

/// Appends a message as it stands in a stream. A PushPull's `refused` is not sent.
void append_stream_message(const StreamMessage& message, std::string& out);

}  // namespace murmur::gossip
