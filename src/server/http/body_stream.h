#pragma once

#include <string>

#include "base/result.h"
#include "server/http/asio.h"
#include "server/http/response.h"

namespace murmur::http {

/// The body of a request that is too large for memory, as it arrives. If the request is answered
/// before all of it is read, the connection ends after the answer.
class BodyStream {
 public:
  virtual ~BodyStream() = default;
  /// Returns the next few hundred kilobytes. The error is the answer for the client, which may be
  /// gone. Requires !ended().
  [[nodiscard]] virtual asio::awaitable<Result<std::string, Response>> read() = 0;
  [[nodiscard]] virtual bool ended() const = 0;
};

}  // namespace murmur::http
