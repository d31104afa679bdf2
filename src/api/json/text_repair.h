#pragma once

#include <string>

namespace murmur::openai {

/// Returns `json` with each broken character replaced by U+FFFD, because one would make the whole
/// text invalid: bytes that are not UTF-8, and escapes for half of a surrogate pair. Clients that
/// cut texts by bytes or UTF-16 units send them. Drops a byte order mark at the start.
[[nodiscard]] std::string repair_text(std::string json);

}  // namespace murmur::openai
