#include "cluster/gossip/stream_reader.h"

#include "base/big_endian.h"
#include "cluster/gossip/codec.h"
#include "cluster/gossip/lzw.h"
#include "cluster/gossip/messages.h"
#include "cluster/gossip/msgpack.h"

namespace murmur::gossip {

Decoded<std::size_t> StreamScanner::scan(std::string_view stream, std::size_t bytes_max) {
  if (at_ == 0) {
    const Decoded<std::size_t> header = scan_header(stream);
    if (!header) { return header.error(); }
    at_ = *header;
  }
  while (entries_left_ > 0) {
    std::string_view rest = stream.substr(at_);
    const Decoded<std::string_view> entry = split_value(rest);
    if (!entry) { return entry.error(); }
    at_ += entry->size();
    --entries_left_;
  }
  if (tail_bytes_ > bytes_max || at_ > bytes_max - tail_bytes_) { return DecodeError::TooLong; }
  if (stream.size() - at_ < tail_bytes_) { return DecodeError::Truncated; }
  return at_ + tail_bytes_;
}

/// Returns the size of the message without the entries and the user bytes that its header
/// announces.
Decoded<std::size_t> StreamScanner::scan_header(std::string_view stream) {
  if (stream.empty()) { return DecodeError::Truncated; }
  std::string_view rest = stream.substr(1);
  switch (static_cast<MessageType>(stream[0])) {
    case MessageType::PushPull: {
      const Decoded<PushPullHeader> header = split_push_pull_header(rest);
      if (!header) { return header.error(); }
      entries_left_ = header->nodes;
      tail_bytes_ = header->user_bytes;
      break;
    }
    case MessageType::User: {
      const Decoded<std::uint32_t> bytes = split_user_header(rest);
      if (!bytes) { return bytes.error(); }
      tail_bytes_ = *bytes;
      break;
    }
    case MessageType::Ping:
    case MessageType::Ack:
    case MessageType::Compress:
    case MessageType::Error: {
      const Decoded<std::string_view> body = split_value(rest);
      if (!body) { return body.error(); }
      break;
    }
    default: return DecodeError::UnexpectedType;
  }
  return stream.size() - rest.size();
}

StreamReader::StreamReader(const Keyring& ring, Aead& aead, StreamLimits limits)
    : ring_(ring),
      aead_(aead),
      bytes_max_(limits.bytes_max) {
  MURMUR_ASSERT(limits.bytes_max <= kStreamBytesHardMax);
}

Decoded<StreamMessage> StreamReader::feed(std::string_view bytes) {
  if (ended_) { return *ended_; }
  received_.append(bytes);
  Decoded<StreamMessage> message = try_read();
  if (message) {
    ended_ = DecodeError::AfterEnd;
  } else if (message.error() != DecodeError::Truncated) {
    ended_ = message.error();
  } else if (received_.size() >= bytes_max_ + kFrameBytes) {
    ended_ = DecodeError::TooLong;
    return *ended_;
  }
  return message;
}

Decoded<StreamMessage> StreamReader::try_read() {
  if (received_.empty()) { return DecodeError::Truncated; }
  const bool encrypted = static_cast<MessageType>(received_[0]) == MessageType::Encrypt;
  if (encrypted && ring_.empty()) { return DecodeError::NoKey; }
  if (!encrypted && !ring_.empty()) { return DecodeError::NotEncrypted; }
  if (encrypted) {
    const Decoded<std::string_view> opened = try_open();
    if (!opened) { return opened.error(); }
    return read_complete(*opened);
  }
  const Decoded<std::size_t> size = scanner_.scan(received_, bytes_max_);
  if (!size) { return size.error(); }
  return read_complete(std::string_view(received_).substr(0, *size));
}

Decoded<std::string_view> StreamReader::try_open() {
  if (received_.size() < kFrameBytes) { return DecodeError::Truncated; }
  const std::string_view frame = std::string_view(received_).substr(0, kFrameBytes);
  const std::size_t length = from_big_endian(frame.substr(1));
  if (length > bytes_max_) { return DecodeError::TooLong; }
  if (length < kSealBytes) { return DecodeError::CannotDecrypt; }
  if (received_.size() - kFrameBytes < length) { return DecodeError::Truncated; }
  return open_frame(ring_, aead_, frame, std::string_view(received_).substr(kFrameBytes, length),
                    opened_);
}

Decoded<StreamMessage> StreamReader::read_complete(std::string_view message) {
  Decoded<StreamMessage> read = read_plain_or_compressed(message);
  // The outer message is complete, so more bytes cannot complete the inner one.
  if (!read && read.error() == DecodeError::Truncated) { return DecodeError::IncompleteInside; }
  return read;
}

Decoded<StreamMessage> StreamReader::read_plain_or_compressed(std::string_view message) {
  if (!message.empty() && static_cast<MessageType>(message[0]) == MessageType::Compress) {
    const Decoded<std::string_view> compressed = decode_compressed(message.substr(1));
    if (!compressed) { return compressed.error(); }
    const Decoded<std::size_t> size = lzw_decoded_size(*compressed, bytes_max_);
    if (!size) { return size.error(); }
    inflated_.resize(*size);
    (void)lzw_decode(*compressed, inflated_);
    message = inflated_;
  }
  return decode_stream_message(message);
}

}  // namespace murmur::gossip
