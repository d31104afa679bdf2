#pragma once

#include <string>
#include <string_view>

#include "answers/reading/report.h"

// A report of reading in words, for the end of an answer and for the command line.
namespace murmur::openai {

/// Returns "report.pdf, page 12", "notes.md, line 40", or only the file's name. Nothing is escaped.
[[nodiscard]] std::string place_of(const moa::Citation& citation);
/// Returns "Read 5 of 60 parts: laptop 3, phone 2." Nothing is escaped.
[[nodiscard]] std::string coverage_of(const moa::ReadingReport& report);
/// Returns "Sources:", or "Closest passages:" if nothing was found.
[[nodiscard]] std::string_view title_of_citations(const moa::ReadingReport& report);

/// Returns the text that follows an answer: an empty line, the citations, the coverage and the
/// notes. No Markdown or HTML from a document takes effect in it.
[[nodiscard]] std::string sources_text(const moa::ReadingReport& report);
/// Returns an answer without such a text at its end. A model that saw it would imitate it.
[[nodiscard]] std::string_view without_sources(std::string_view answer);

}  // namespace murmur::openai
