#pragma once

#include <optional>
#include <string>

#include "base/say.h"
#include "base/time.h"
#include "models/hub.h"

namespace murmur::models {

/// A failure of a server or the network that interrupts a pull.
struct TransferError {
  Sentence message;  ///< one line
  bool may_pass = false;
  std::optional<Duration> asked;  ///< the pause that the server asks for
  bool is_refusal = false;        ///< the server lacks the file, or does not give it to us
};

/// For an unsuccessful status in the answer to a request for `what`, a URL.
[[nodiscard]] TransferError transfer_error_of(const Hub& hub, const WebHead& head,
                                              const std::string& what);

}  // namespace murmur::models
