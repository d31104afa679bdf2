#pragma once

#include <spdlog/formatter.h>

#include <memory>

namespace murmur::daemon {

/// Returns the format of a node's log. Every message passes through printable(), so a name or an
/// error from elsewhere can neither begin a line nor control the terminal.
[[nodiscard]] std::unique_ptr<spdlog::formatter> log_format();

}  // namespace murmur::daemon
