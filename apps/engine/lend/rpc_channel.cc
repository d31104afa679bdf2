#include "lend/rpc_channel.h"

#include <ggml-rpc.h>

#include <bit>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <string>
#include <string_view>

#include "base/result.h"
#include "engine/worker_protocol.h"
#include "net/crypto/sha256.h"

namespace murmur::lend {
namespace {

// NOLINTBEGIN(misc-redundant-expression): two macros have the same value
static_assert(engine::kWorkerProtocol == "2" && RPC_PROTO_MAJOR_VERSION == 8 &&
                  RPC_PROTO_MINOR_VERSION == 0 && RPC_PROTO_PATCH_VERSION == 1 &&
                  GGML_OP_COUNT == 102,
              "llama.cpp's RPC has changed: raise kWorkerProtocol, then update this line");
// NOLINTEND(misc-redundant-expression)
static_assert(std::endian::native == std::endian::little);

constexpr std::size_t kHeaderBytes = 1 + sizeof(std::uint32_t);
constexpr std::size_t kFrameBytesMax = 256U << 10U;
constexpr int kFastestLevel = 1;
constexpr int kWindowBits = 20;  // a graph can refer to the one before it

}  // namespace

RpcChannel::RpcChannel(int input, int output)
    : input_(input),
      output_(output),
      compressor_(ZSTD_createCCtx(), ZSTD_freeCCtx),
      decompressor_(ZSTD_createDCtx(), ZSTD_freeDCtx),
      outgoing_(kHeaderBytes + kFrameBytesMax, '\0'),
      filled_{outgoing_.data() + kHeaderBytes, kFrameBytesMax, 0},
      incoming_(kFrameBytesMax, '\0') {
  MURMUR_ASSERT(compressor_ != nullptr);
  MURMUR_ASSERT(decompressor_ != nullptr);
  ZSTD_CCtx_setParameter(compressor_.get(), ZSTD_c_compressionLevel, kFastestLevel);
  ZSTD_CCtx_setParameter(compressor_.get(), ZSTD_c_windowLog, kWindowBits);
  ZSTD_DCtx_setParameter(decompressor_.get(), ZSTD_d_windowLogMax, kWindowBits);
}

bool RpcChannel::send_plain(const void* data, std::size_t size) {
  is_closed_ = is_closed_ || !send_all(output_, data, size);
  return !is_closed_;
}

bool RpcChannel::receive_plain(void* data, std::size_t size) {
  is_closed_ = is_closed_ || !receive_all(input_, data, size);
  return !is_closed_;
}

bool RpcChannel::send_frame() {
  const auto size = static_cast<std::uint32_t>(filled_.pos);
  filled_.pos = 0;
  outgoing_[0] = static_cast<char>(Frame::Calls);
  std::memcpy(&outgoing_[1], &size, sizeof(size));
  return size == 0 || send_plain(outgoing_.data(), kHeaderBytes + size);
}

bool RpcChannel::compress(const void* data, std::size_t size, ZSTD_EndDirective directive) {
  ZSTD_inBuffer plain{data, size, 0};
  while (true) {
    const std::size_t held = ZSTD_compressStream2(compressor_.get(), &filled_, &plain, directive);
    if (ZSTD_isError(held) != 0) { return false; }
    if (filled_.pos == filled_.size && !send_frame()) { return false; }
    if (plain.pos == plain.size && (directive == ZSTD_e_continue || held == 0)) { return true; }
  }
}

bool RpcChannel::send(const void* data, std::size_t size) {
  has_collected_ = true;
  return compress(data, size, ZSTD_e_continue);
}

bool RpcChannel::flush() {
  if (!has_collected_) { return true; }
  has_collected_ = false;
  return compress(nullptr, 0, ZSTD_e_flush) && send_frame();
}

bool RpcChannel::receive_frame() {
  Frame kind{};
  if (!receive_plain(&kind, sizeof(kind))) { return false; }
  if (kind == Frame::Weights) { return receive_weights(); }
  std::uint32_t size = 0;
  if (kind != Frame::Calls || !receive_plain(&size, sizeof(size))) { return false; }
  if (size > kFrameBytesMax || !receive_plain(incoming_.data(), size)) { return false; }
  unread_ = {incoming_.data(), size, 0};
  return true;
}

bool RpcChannel::receive(void* data, std::size_t size) {
  if (!flush()) { return false; }
  ZSTD_outBuffer wanted{data, size, 0};
  while (wanted.pos < wanted.size) {
    if (ZSTD_isError(ZSTD_decompressStream(decompressor_.get(), &wanted, &unread_)) != 0) {
      return false;
    }
    // Zstandard counts calls that make no progress as an error, so weights do not end the wait.
    while (wanted.pos < wanted.size && unread_.pos == unread_.size) {
      if (!receive_frame()) { return false; }
    }
  }
  return true;
}

namespace {

/// So many bytes are a part of a prompt, whose result the head may never ask for. They leave at
/// once, and the worker computes while the head begins the next part.
constexpr std::size_t kPromptBytesMin = 128U << 10U;

[[noreturn]] void exit_without(const std::string& path, const std::string& cause) {
  std::fprintf(stderr, "murmur engine: the lender at %s %s\n", path.c_str(), cause.c_str());
  std::_Exit(1);
}

ggml_rpc_channel* connect_to_path(const char* path) {
  platform::error_code error;
  const int socket = platform::connect_local(path, error);
  if (error) { exit_without(path, "cannot be reached: " + error.message()); }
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
