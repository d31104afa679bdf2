#pragma once

#include <optional>
#include <string_view>

#include "documents/refusal.h"

// The first bytes by which files show their format.
namespace murmur::extract {

[[nodiscard]] bool is_pdf(std::string_view bytes);
[[nodiscard]] bool is_zip(std::string_view bytes);

/// Returns the refusal for a well-known format that Murmur does not read.
[[nodiscard]] std::optional<Refusal> unsupported_format(std::string_view bytes);

}  // namespace murmur::extract
