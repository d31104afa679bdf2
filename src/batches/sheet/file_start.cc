#include "batches/sheet/file_start.h"

#include "base/say.h"
#include "base/utf8.h"
#include "platform/encoding_signs.h"

namespace murmur::sheet {

std::optional<Sentence> foreign_format(std::string_view bytes) {
  const auto has = [bytes](std::string_view part) {
    return bytes.find(part) != std::string_view::npos;
  };
  const bool is_zip = bytes.starts_with("PK\3\4");
  if (bytes.starts_with("%PDF-") || (is_zip && has("word/"))) { return say("sheet_document"); }
  if (is_zip || bytes.starts_with("\xD0\xCF\x11\xE0")) { return say("sheet_workbook"); }
  if (bytes.starts_with("\x1F\x8B")) { return say("sheet_compressed"); }
  if (bytes.starts_with("{\\rtf")) { return say("sheet_rich_text"); }
  return std::nullopt;
}

void choose_encoding(std::string_view bytes, Format format, Layout& layout) {
  const bool is_wide = wide_encoding_of(bytes).has_value();
  const std::size_t end = bytes.find_first_of("\r\n");
  // In UTF-16, these bytes may be half of another character. Such files come from Windows.
  if (is_wide || (end != std::string_view::npos && bytes[end] == '\r')) {
    layout.line_end = "\r\n";
  }
  const std::size_t last = bytes.find_last_of("\r\n");  // the bytes may end within a character
  const bool is_legacy = last != std::string_view::npos && !is_valid_utf8(bytes.substr(0, last));
  const bool is_marked = is_wide || bytes.starts_with("\xEF\xBB\xBF");
  layout.has_mark = format == Format::Csv && (is_marked || is_legacy);
}

}  // namespace murmur::sheet
