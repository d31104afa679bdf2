#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

#include "answers/trace/reading_report.h"
#include "answers/trace/trace.h"
#include "api/chat/chat_chunk.h"
#include "api/json/json_reader.h"
#include "api/json/json_writer.h"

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

// A report of reading in words, for the end of an answer and for the command line.

/// Returns "report.pdf, page 12", "notes.md, line 40", or only the file's name. Nothing is escaped.
[[nodiscard]] std::string place_of(const moa::Citation& citation, std::string_view language = {});
/// Returns "Read 5 of 60 parts: laptop 3, phone 2." Nothing is escaped.
[[nodiscard]] std::string coverage_of(const moa::ReadingReport& report,
                                      std::string_view language = {});
/// Returns "Sources:", or "Closest passages:" if nothing was found.
[[nodiscard]] std::string title_of_citations(const moa::ReadingReport& report,
                                             std::string_view language = {});

/// Returns the text that follows an answer: an empty line, the citations, the coverage and the
/// notes. No Markdown or HTML from a document takes effect in it.
[[nodiscard]] std::string sources_text(const moa::ReadingReport& report);
/// Returns an answer without such a text at its end. A model that saw it would imitate it.
[[nodiscard]] std::string_view without_sources(std::string_view answer);

/// A citation with the further facts that the forms of OpenAI and Anthropic have.
struct NativeCitation {
  moa::Citation cited;
  std::string file_id;
  std::size_t file_index = 0;  ///< among the files of the request
  /// The quotation's characters in the text that the client sent, or else in the file's text. If it
  /// `counts_blocks`, they are the blocks that it stands in.
  std::size_t begin = 0;
  std::size_t end = 0;
  bool counts_blocks = false;
  std::size_t answer_end = 0;  ///< the number of characters of the answer that it supports
};

/// Finds the quotation in a document's `text`, and sets its place. `sent` is the same text as the
/// client sent it, with all line ends and control characters, or empty. See AttachedFile::blocks.
void place_quotation(NativeCitation& citation, std::string_view text, std::string_view sent,
                     std::span<const std::size_t> blocks);

[[nodiscard]] std::uint64_t count_code_points(std::string_view text);

/// Writes Anthropic's `page_location`, or `char_location` for a file without pages.
void write_location(JsonWriter& out, const NativeCitation& citation);
/// Writes OpenAI's `file_citation`.
void write_annotation(JsonWriter& out, const NativeCitation& citation);

}  // namespace murmur::openai
