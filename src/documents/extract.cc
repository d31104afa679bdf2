#include "documents/extract.h"

#include <utility>

#include "answers/prompt/token_estimate.h"
#include "base/say.h"
#include "base/trim.h"
#include "base/utf8.h"
#include "documents/markup/docx.h"
#include "documents/markup/html.h"
#include "documents/pdf/pdf.h"
#include "documents/signature.h"
#include "documents/text/ascii.h"
#include "documents/text/characters.h"
#include "documents/text/encoding.h"
#include "documents/text/markdown.h"
#include "documents/text/table.h"

namespace murmur::extract {
namespace {

Extracted<document::Source> read_decoded(Decoded decoded, Hint::Format format) {
  const bool is_open = format == Hint::Format::Unknown;
  if (format == Hint::Format::Html || (is_open && looks_like_html(decoded.text))) {
    Extracted<document::Source> page = read_html(decoded.text);
    if (page) { page->gaps = std::move(decoded.notes); }
    return page;
  }
  document::Source source{.text = std::move(decoded.text), .gaps = std::move(decoded.notes)};
  if (format == Hint::Format::Markdown) { source.headings = markdown_headings(source.text); }
  if (format == Hint::Format::Table || (is_open && looks_like_table(source.text))) {
    source.legend = table_header(source.text);
  }
  return source;
}

Extracted<document::Source> read_any(std::string_view bytes, const Hint& hint) {
  if (hint.is_text && is_valid_utf8(bytes)) {
    Extracted<Decoded> decoded = decode(bytes, "");  // UTF-16 can be valid UTF-8 too
    return read_decoded(decoded ? *std::move(decoded) : Decoded{cleaned(bytes)}, hint.format);
  }
  if (is_zip(bytes)) { return read_docx(bytes); }
  if (is_pdf(bytes)) { return read_pdf(bytes); }
  if (const auto refusal = unsupported_format(bytes)) { return *refusal; }
  const std::string_view head = bytes.substr(0, 4096);
  const bool is_markup = hint.format == Hint::Format::Html || trimmed(head).starts_with('<');
  Extracted<Decoded> decoded =
      decode(bytes, hint.charset.empty() && is_markup ? charset_in(head) : hint.charset);
  if (!decoded) { return decoded.error(); }
  return read_decoded(*std::move(decoded), hint.format);
}

}  // namespace

Extracted<document::Source> extract(std::string_view bytes, const Hint& hint) {
  const Refusal empty{say("file_empty")};
  if (bytes.empty()) { return empty; }
  Extracted<document::Source> source = read_any(bytes, hint);
  if (!source) { return source; }
  if (trimmed(source->text).empty()) { return empty; }
  if (prompt::estimated_tokens(source->text) > document::kTokensMax) { return too_much_text(); }
  return source;
}

}  // namespace murmur::extract
