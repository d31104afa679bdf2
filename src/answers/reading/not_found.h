#pragma once

#include <cstdint>
#include <string_view>

#include "base/say.h"

namespace murmur::moa {

/// Returns the answer that about `read` of so many `pages` have none, in the language of the
/// question. `read` is 0 if all was read. English stands for all languages that are not known here.
[[nodiscard]] Sentence not_found(std::string_view question, std::uint64_t read,
                                 std::uint64_t pages);

}  // namespace murmur::moa
