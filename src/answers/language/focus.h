#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "answers/language/document.h"
#include "base/say.h"

namespace murmur::document {

/// The parts of some files that a question is about.
struct Focus {
  std::vector<Named> files;     ///< at least one
  std::vector<Sentence> notes;  ///< tell the user what was left out
};

/// Returns only the files, pages or sections that a question names: by a file's whole name, by
/// "page 17" or "chapter 3" in one of several languages, or by a heading after a word such as
/// "section". Returns all files if it names nothing that they have.
[[nodiscard]] Focus focus_on(std::vector<Named> files, std::string_view question);

/// Returns a question in its comparable() form, without the numbers of pages and sections.
[[nodiscard]] std::string without_places(std::string_view question);

/// Returns how many pages the files have. A file without pages counts as it would be printed.
[[nodiscard]] std::uint64_t pages_in(const Collection& collection);

}  // namespace murmur::document
