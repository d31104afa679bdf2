#pragma once

#include <optional>
#include <string>

#include "json/json_reader.h"
#include "moa/reading/report.h"

namespace murmur::cli {

/// A node's report about the documents behind an answer.
struct Reading {
  moa::ReadingReport report;
  std::string json;  ///< as the node wrote it
};

// Both take a member of a chunk's `murmur`, and return nothing if it is not an object.

[[nodiscard]] std::optional<Reading> parse_reading(const openai::Field& field);
[[nodiscard]] std::optional<moa::ReadingProgress> parse_reading_progress(
    const openai::Field& field);

}  // namespace murmur::cli
