#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "answers/language/document.h"

// The meanings of passages, as an embedding model gives them. A vector has a byte for each of its
// numbers, since only its direction counts.

namespace murmur::document {

struct Vectors {
  std::string model;                  ///< that made them; empty: none has begun
  std::string values;                 ///< a vector for each passage; zeros until it is there
  std::vector<std::uint32_t> wanted;  ///< the passages that nobody has begun, the last one first
  std::size_t missing = 0;            ///< those, and the ones that are under way
  unsigned failures = 0;              ///< of batches in a row
  std::set<std::string> makers;       ///< the members that made some
  std::function<void(const Vectors&)> on_complete;  ///< may be empty
};

/// Returns the passages that get a vector, the last one first. The rows of a large table do not:
/// they differ in figures, and are found by words or calculated.
[[nodiscard]] std::vector<std::uint32_t> passages_to_embed(const Document& document);

/// Returns a passage with its headings.
[[nodiscard]] std::string text_to_embed(const Document& document, std::uint32_t passage);

[[nodiscard]] std::string as_vector(std::span<const double> numbers);

/// Returns the cosine between the question's vector and each of these; NaN for one of zeros.
[[nodiscard]] std::vector<float> closeness_of(std::string_view values, std::string_view question);

}  // namespace murmur::document
