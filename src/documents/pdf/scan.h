#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "answers/language/document.h"
#include "base/result.h"
#include "documents/pdf/layout.h"

// Text recognition, by the program tesseract.

namespace murmur::extract {

/// Returns the words of a PNG or JPEG file, as extract.h describes them. It tries `language` first,
/// and another one if the picture's script or words call for it.
[[nodiscard]] Result<std::string> recognise(std::string_view picture, const std::string& language);

struct RecognisedPage {
  PdfPage page;
  struct Word {
    std::string text;
    bool is_sure = true;
  };
  std::vector<Word> words;
};
using Recognised = std::map<std::uint32_t, RecognisedPage>;  ///< by the page's number

/// Reads the pages that with_words() has put before a file, and removes them from `bytes`.
[[nodiscard]] Recognised take_recognised(std::string_view& bytes);

/// Sets Source::unsure.
void mark_unsure(const Recognised& recognised, document::Source& source);

}  // namespace murmur::extract
