#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "answers/language/document.h"
#include "documents/extract.h"

// The answer of the child that reads a file. Both ends are the same program, so numbers are in the
// machine's own form.
namespace murmur::extract {

inline constexpr std::size_t kPackedBytesMax = 3 * document::kTextBytesMax;

[[nodiscard]] std::string pack(const Result<document::Document>& outcome);

/// Returns nothing unless the bytes are a refusal, or a document that keeps all rules of
/// document.h. The child has read a stranger's file, so nothing that it says is trusted.
[[nodiscard]] std::optional<Result<document::Document>> unpack(std::string_view bytes);

/// The same for the result of a step of text recognition.
[[nodiscard]] std::string pack_bytes(const Result<std::string>& outcome);
[[nodiscard]] std::optional<Result<std::string>> unpack_bytes(std::string_view bytes);

}  // namespace murmur::extract
