#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "documents/refusal.h"

namespace murmur::extract {

/// Runs Poppler's pdftotext, as a program because of its licence, and passes on each row of its
/// table of words (-tsv). If `take_row` returns false, the file has too much text. Returns the
/// first complaints of a run that succeeded. No file on a disk is involved. Requires a single
/// thread.
[[nodiscard]] Extracted<std::string> run_pdftotext(
    std::string_view pdf, const std::function<bool(std::string_view)>& take_row);

}  // namespace murmur::extract
