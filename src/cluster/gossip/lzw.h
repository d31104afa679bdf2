#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

#include "cluster/gossip/decode_error.h"

// LZW as Go's compress/lzw writes it in LSB order with 8-bit literals: codes of 9 to 12 bits,
// lowest bit first, 256 clears the table, 257 ends the text, and a full table stays as it is until
// it is cleared.
namespace murmur::gossip {

/// Appends `text` in compressed form, as Go does. Requires a text that is not empty.
void lzw_encode(std::string_view text, std::string& out);

/// Decompresses into `out` and returns the number of bytes. Errors: TooLong if they do not fit,
/// Empty if there are none, Truncated if the end code is missing, BadCompression for a code that is
/// not defined yet. Ignores what follows the end.
[[nodiscard]] Decoded<std::size_t> lzw_decode(std::string_view compressed, std::span<char> out);

/// Returns how many bytes lzw_decode() would write; TooLong beyond `bytes_max`. Other errors are
/// the same.
[[nodiscard]] Decoded<std::size_t> lzw_decoded_size(std::string_view compressed,
                                                    std::size_t bytes_max);

}  // namespace murmur::gossip
