#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/text_decoder.h"

namespace murmur {

// Every text that a person may have saved is read with these functions. They return UTF-8 with
// line feeds, as TextDecoder describes, or its first error.

/// Reads from a descriptor until its end, but stops at the first line that is not text, and after
/// `bytes_max` bytes. The error begins with `name`.
[[nodiscard]] Result<std::string> read_text(int descriptor, const std::string& name,
                                            std::size_t bytes_max,
                                            Alphabet alphabet = Alphabet::Unicode,
                                            std::string_view assumed = {});

/// Reads from a descriptor like read_text(), but returns the bytes as they are.
[[nodiscard]] Result<std::string> read_bytes(int descriptor, const std::string& name,
                                             std::size_t bytes_max);

/// Reads a file like read_text(), with the errors of read_file().
[[nodiscard]] Result<std::string> read_text_file(const std::string& path, std::size_t bytes_max,
                                                 Alphabet alphabet = Alphabet::Unicode,
                                                 std::string_view assumed = {});

/// Reads keys or certificates like read_private_file(), and decodes them.
[[nodiscard]] Result<std::string> read_private_text_file(const std::string& path,
                                                         std::size_t bytes_max);

}  // namespace murmur
