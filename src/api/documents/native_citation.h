#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "answers/reading/report.h"
#include "api/json/json_writer.h"

namespace murmur::openai {

/// A citation with the further facts that the forms of OpenAI and Anthropic have.
struct NativeCitation {
  moa::Citation cited;
  std::string file_id;
  std::size_t file_index = 0;  ///< among the files of the request
  std::size_t begin = 0;       ///< the quotation's first character in the file's text
};

/// Returns the number of characters before the quotation in a file's text; 0 if it is not there.
[[nodiscard]] std::size_t characters_before(const moa::Citation& citation, std::string_view text);

/// Writes Anthropic's `page_location`, or `char_location` for a file without pages.
void write_location(JsonWriter& out, const NativeCitation& citation);
/// Writes OpenAI's `file_citation`.
void write_annotation(JsonWriter& out, const NativeCitation& citation);

}  // namespace murmur::openai
