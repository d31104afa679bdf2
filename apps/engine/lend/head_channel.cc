#include "lend/head_channel.h"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <string>
#include <string_view>
#include <system_error>

#include "net/crypto/sha256.h"

namespace murmur::lend {
namespace {

/// So many bytes are a part of a prompt, whose result the head may never ask for. They leave at
/// once, and the worker computes while the head begins the next part.
constexpr std::size_t kPromptBytesMin = 128U << 10U;

[[noreturn]] void exit_without(const std::string& path, const std::string& cause) {
  std::fprintf(stderr, "murmur engine: the lender at %s %s\n", path.c_str(), cause.c_str());
  ::_exit(1);
}

[[noreturn]] void refuse_path(const char* path, int error) {
  exit_without(path, "cannot be reached: " + std::generic_category().message(error));
}

ggml_rpc_channel* connect_to_path(const char* path) {
  sockaddr_un address{.sun_family = AF_UNIX};
  const std::string_view name = path;
  if (name.size() >= sizeof(address.sun_path)) { refuse_path(path, ENAMETOOLONG); }
  name.copy(address.sun_path, name.size());
  const int socket = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (socket < 0) { refuse_path(path, errno); }
  if (::connect(socket, reinterpret_cast<const sockaddr*>(&address), sizeof(address)) != 0) {
    refuse_path(path, errno);
  }
  return new HeadChannel(socket, path);
}

}  // namespace

bool HeadChannel::send(const void* data, std::size_t size) {
  unanswered_bytes_ += size;
  return or_exit(RpcChannel::send(data, size));
}

bool HeadChannel::receive(void* data, std::size_t size) {
  unanswered_bytes_ = 0;
  return or_exit(RpcChannel::receive(data, size));
}

bool HeadChannel::end_message() { return unanswered_bytes_ < kPromptBytesMin || or_exit(flush()); }

bool HeadChannel::send_weights(std::uint64_t address, const void* data, std::size_t size) {
  return or_exit(offer_weights(address, data, size));
}

bool HeadChannel::or_exit(bool succeeded) const {
  if (!succeeded) { exit_without(path_, is_closed() ? "is gone" : "sent an invalid message"); }
  return true;
}

bool HeadChannel::offer_weights(std::uint64_t address, const void* data, std::size_t size) {
  WeightsPlace place{.address = address, .name = {.size = size}};
  const bool is_offered = size >= kCachedBytesMin;
  if (is_offered) {
    crypto::Sha256 hash;
    hash.add({static_cast<const char*>(data), size});
    hash.finish().copy(place.name.sha256.data(), place.name.sha256.size());
  }
  std::string header(1 + sizeof(place), static_cast<char>(Frame::Weights));
  std::memcpy(&header[1], &place, sizeof(place));
  if (!flush() || !send_plain(header.data(), header.size())) { return false; }
  CacheAnswer answer = CacheAnswer::Missing;
  if (is_offered && !receive_plain(&answer, sizeof(answer))) { return false; }
  return answer == CacheAnswer::Cached ||
         (answer == CacheAnswer::Missing && send_plain(data, size));
}

void connect_paths_to_lenders() { ggml_rpc_hook_connect = connect_to_path; }

}  // namespace murmur::lend
