#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/say.h"
#include "documents/extract.h"

namespace murmur::extract {

struct Decoded {
  std::string text;                  ///< as cleaned() returns it
  std::vector<Sentence> notes = {};  ///< about damage or an unsure guess
};

/// Decodes text in any usual encoding, and refuses binary data. A byte order mark decides first,
/// then valid UTF-8, then `charset`, which may be empty or wrong, and last the statistics of the
/// bytes.
[[nodiscard]] Result<Decoded> decode(std::string_view bytes, const std::string& charset);

/// Returns the name after the first "charset=" or "encoding=" in lower case, or an empty string.
[[nodiscard]] std::string charset_in(std::string_view text);

}  // namespace murmur::extract
