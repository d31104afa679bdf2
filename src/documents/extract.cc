#include "documents/extract.h"

#include <algorithm>
#include <array>
#include <utility>

#include "answers/document/document.h"
#include "answers/prompt/token_estimate.h"
#include "base/say.h"
#include "base/text.h"
#include "documents/markup/docx.h"
#include "documents/markup/html.h"
#include "documents/pdf/pdf.h"
#include "documents/text/characters.h"
#include "documents/text/encoding.h"
#include "documents/text/text_builder.h"

namespace murmur::extract {
namespace {

using Format = Hint::Format;

Format format_of_name(std::string_view name) {
  const std::size_t dot = name.find_last_of("./");
  if (dot == std::string_view::npos || name[dot] == '/') { return Format::Unknown; }
  const std::string ending = lowered(name.substr(dot + 1));
  if (is_among(ending, "md markdown mdown mdx rmd qmd")) { return Format::Markdown; }
  if (is_among(ending, "html htm xhtml")) { return Format::Html; }
  if (is_among(ending, "csv tsv tab")) { return Format::Table; }
  // These are source code, although they may begin like a web page.
  const bool is_template = is_among(ending, "php vue svelte jsp erb ejs hbs j2 jinja twig cshtml");
  return is_template ? Format::Verbatim : Format::Unknown;
}

Format format_of_type(std::string_view type) {
  if (is_among(type, "text/markdown text/x-markdown")) { return Format::Markdown; }
  if (is_among(type, "text/html application/xhtml+xml")) { return Format::Html; }
  return is_among(type, "text/csv text/tab-separated-values") ? Format::Table : Format::Unknown;
}

}  // namespace

Hint hint_of(std::string_view name, std::string_view media_type) {
  const std::string type = lowered(trimmed(media_type.substr(0, media_type.find(';'))));
  Hint hint{format_of_name(name), type == "text/plain", charset_in(media_type)};
  if (hint.format == Format::Unknown) { hint.format = format_of_type(type); }
  // Clients also send Markdown and tables as plain text. Those formats leave the text as it is.
  if (hint.is_text && hint.format != Format::Markdown && hint.format != Format::Table) {
    hint.format = Format::Verbatim;
  }
  return hint;
}

std::string to_word(const Hint& hint) {
  return std::string{static_cast<char>(hint.format), hint.is_text ? '+' : '-'} + hint.charset;
}

Hint hint_from_word(std::string_view word) {
  if (word.size() < 2) { return {}; }
  return {static_cast<Format>(word[0]), word[1] == '+', std::string(word.substr(2))};
}

Error too_much_text() { return too_large(say("over_tokens", document::kTokensMax)); }

namespace {

Result<document::Source> read_decoded(Decoded decoded, Hint::Format format) {
  const bool is_open = format == Hint::Format::Unknown;
  if (format == Hint::Format::Html || (is_open && looks_like_html(decoded.text))) {
    Result<document::Source> page = read_html(decoded.text);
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

Result<document::Source> read_any(std::string_view bytes, const Hint& hint) {
  if (hint.is_text && is_valid_utf8(bytes)) {
    Result<Decoded> decoded = decode(bytes, "");  // UTF-16 can be valid UTF-8 too
    return read_decoded(decoded ? *std::move(decoded) : Decoded{cleaned(bytes)}, hint.format);
  }
  if (is_zip(bytes)) { return read_docx(bytes); }
  if (is_pdf(bytes)) { return read_pdf(bytes); }
  if (const auto refusal = unsupported_format(bytes)) { return *refusal; }
  const std::string_view head = bytes.substr(0, 4096);
  const bool is_markup = hint.format == Hint::Format::Html || trimmed(head).starts_with('<');
  Result<Decoded> decoded =
      decode(bytes, hint.charset.empty() && is_markup ? charset_in(head) : hint.charset);
  if (!decoded) { return decoded.error(); }
  return read_decoded(*std::move(decoded), hint.format);
}

}  // namespace

Result<document::Source> extract(std::string_view bytes, const Hint& hint) {
  const Error empty{say("file_empty")};
  if (bytes.empty()) { return empty; }
  Result<document::Source> source = read_any(bytes, hint);
  if (!source) { return source; }
  if (trimmed(source->text).empty()) { return empty; }
  if (prompt::estimated_tokens(source->text) > document::kTokensMax) { return too_much_text(); }
  return source;
}

namespace {

using std::string_view_literals::operator""sv;

constexpr SentenceCode<0> kPicture = "file_picture";
constexpr SentenceCode<0> kRecording = "file_recording";
constexpr SentenceCode<0> kArchive = "file_archive";

struct Signature {
  std::size_t offset;
  std::string_view bytes;
  SentenceCode<0> reason;
};

/// A text may begin with the letters of these, so they count only for bytes that are no text.
constexpr std::array<Signature, 17> kBinarySignatures{{
    {0, "\x89PNG", kPicture},
    {0, "\xFF\xD8\xFF", kPicture},
    {0, "GIF8", kPicture},
    {0, "II*\0"sv, kPicture},
    {0, "MM\0*"sv, kPicture},
    {8, "WEBP", kPicture},
    {4, "ftyp", kRecording},
    {0, "RIFF", kRecording},
    {0, "ID3", kRecording},
    {0, "OggS", kRecording},
    {0, "\x1F\x8B", kArchive},
    {0, "7z\xBC\xAF", kArchive},
    {0, "\xFD\x37zXZ", kArchive},
    {0, "\x28\xB5\x2F\xFD", kArchive},
    {0, "Rar!", kArchive},
    {257, "ustar", kArchive},
    {0, "SQLite format 3", "file_database"},
}};

/// Office keeps its old formats in a compound file, and also the new ones once they are locked.
Error compound_file(std::string_view bytes) {
  if (contains(bytes, "E\0n\0c\0r\0y\0p\0t\0e\0d\0P\0a\0c\0k\0a\0g\0e"sv)) {
    return {say("file_office_locked")};
  }
  return {say("file_old_office")};
}

}  // namespace

bool is_pdf(std::string_view bytes) {
  // Readers accept other bytes before the header. A text that only mentions it has no such end.
  const std::string_view tail =
      bytes.substr(bytes.size() - std::min<std::size_t>(bytes.size(), 64));
  return bytes.starts_with("%PDF-") ||
         (contains(bytes.substr(0, 1024), "%PDF-") && trimmed(tail).ends_with("%%EOF"));
}

bool is_zip(std::string_view bytes) {
  return bytes.starts_with("PK\3\4") || bytes.starts_with("PK\5\6");
}

std::optional<Error> unsupported_format(std::string_view bytes) {
  if (bytes.starts_with("\xD0\xCF\x11\xE0")) { return compound_file(bytes); }
  if (bytes.starts_with("{\\rtf")) { return Error{say("file_rtf")}; }
  if (!contains(bytes.substr(0, 1024), "\0"sv) && is_valid_utf8(bytes)) { return std::nullopt; }
  for (const Signature& signature : kBinarySignatures) {
    if (bytes.substr(std::min(signature.offset, bytes.size())).starts_with(signature.bytes)) {
      return Error{say(signature.reason)};
    }
  }
  return std::nullopt;
}

}  // namespace murmur::extract
