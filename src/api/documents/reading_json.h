#pragma once

#include <string>
#include <string_view>

#include "answers/reading/report.h"
#include "answers/run/trace.h"
#include "api/chat/chat_chunk.h"
#include "api/json/json_reader.h"

// The news of reading in an answer's `murmur` object (docs/api/documents.md).
namespace murmur::openai {

/// Returns an answer's `murmur` object: the trace's members and `reading`. Either may be null;
/// returns an empty text if both are.
[[nodiscard]] std::string murmur_json(const moa::RunTrace* trace,
                                      const moa::ReadingReport* reading);
/// Returns the `murmur` object of a chunk with `reading_progress`.
[[nodiscard]] std::string murmur_json(const moa::ReadingProgress& progress);

/// Returns a chunk with an empty delta, which ordinary clients ignore, and this `murmur` object.
[[nodiscard]] std::string news_chunk(const CompletionHead& head, std::string_view murmur);

// These read `murmur.reading` and `murmur.reading_progress`. Fields that are missing or have
// another type stay empty.

[[nodiscard]] moa::ReadingReport read_reading_report(const Field& reading);
[[nodiscard]] moa::ReadingProgress read_reading_progress(const Field& progress);

}  // namespace murmur::openai
