#pragma once

#include <cstddef>
#include <optional>
#include <string_view>
#include <vector>

#include "api/documents/attached_file.h"
#include "base/result.h"
#include "server/http/asio.h"
#include "server/http/request.h"
#include "server/http/response.h"
#include "server/http/server_context.h"

// Bodies with files are much larger than others. This file bounds their memory, and keeps their
// parsing off the node's thread.
namespace murmur::http {

/// Returns the limit on the body of a request, of which only the head is needed.
[[nodiscard]] std::size_t body_bytes_max(const Request& request, const ServerContext& context);

/// A request's share of Limits::file_bytes_in_all. The context must outlive it.
class FileMemory {
 public:
  explicit FileMemory(ServerContext& context) : context_(context) {}
  ~FileMemory() { release(); }
  FileMemory(const FileMemory&) = delete;
  FileMemory& operator=(const FileMemory&) = delete;

  /// Takes a share for the request's body. Returns the refusal if there is no room.
  [[nodiscard]] std::optional<Response> take(const Request& request);
  /// Does the same for further bytes of a request to `path`.
  [[nodiscard]] std::optional<Response> add(std::size_t bytes, std::string_view path);
  void release();

 private:
  ServerContext& context_;
  std::size_t bytes_ = 0;
};

/// Takes the files out of a request's body (openai::detach_files()). If there are some, `memory`
/// holds their share afterwards. All arguments must outlive the coroutine.
[[nodiscard]] asio::awaitable<Result<std::vector<openai::AttachedFile>, Response>> take_files(
    Request& request, ServerContext& context, FileMemory& memory);

}  // namespace murmur::http
