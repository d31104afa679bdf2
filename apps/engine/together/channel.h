#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "messages.h"
#include "platform/sockets.h"

namespace murmur::together {

/// A connection to another engine, through both nodes. Its calls block. One thread may send while
/// another receives. If the node cannot be reached, every call fails.
class Channel {
 public:
  Channel(const std::string& place, const std::string& ticket) {
    platform::error_code ignored;
    socket_ = platform::connect_local(place, ignored);
    if (!send_bytes(ticket + "\n")) { hang_up(); }
  }
  ~Channel() {
    if (socket_ >= 0) { platform::close_socket(socket_); }
  }
  Channel(const Channel&) = delete;
  Channel& operator=(const Channel&) = delete;

  [[nodiscard]] bool send(Kind kind, std::string_view bytes) const {
    constexpr std::size_t kFirstBytes = 4096;  // a short message takes one packet
    return send_bytes(head_of(kind, bytes.size()).append(bytes.substr(0, kFirstBytes))) &&
           (bytes.size() <= kFirstBytes || send_bytes(bytes.substr(kFirstBytes)));
  }
  [[nodiscard]] std::optional<std::string> receive(Kind kind, std::size_t bytes_min,
                                                   std::size_t bytes_max) const {
    const auto read = [this](char* into, std::size_t size) {
      return socket_ >= 0 && platform::receive_all(socket_, into, size);
    };
    return read_message(read, kind, bytes_min, bytes_max);
  }
  /// Makes all calls fail, also those that wait on other threads.
  void hang_up() const {
    if (socket_ >= 0) { platform::shut_down_socket(socket_); }
  }

 private:
  [[nodiscard]] bool send_bytes(std::string_view bytes) const {
    return socket_ >= 0 && platform::send_all(socket_, bytes.data(), bytes.size());
  }

  int socket_ = -1;
};

}  // namespace murmur::together
