#include "documents/extract.h"

#include <algorithm>
#include <array>
#include <utility>

#include "answers/language/document.h"
#include "base/key_spelling.h"
#include "base/say.h"
#include "base/text.h"
#include "documents/mail.h"
#include "documents/markup/formats.h"
#include "documents/pdf/pdf.h"
#include "documents/pdf/photo.h"
#include "documents/text/characters.h"
#include "documents/text/encoding.h"
#include "documents/text/grid.h"
#include "documents/text/markdown.h"
#include "documents/text/text_builder.h"
#include "platform/desktop.h"
#include "platform/pictures.h"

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
  if (is_among(ending, "eml mbox mht mhtml")) { return Format::Mail; }
  // These are source code, although they may begin like a web page.
  const bool is_template = is_among(ending, "php vue svelte jsp erb ejs hbs j2 jinja twig cshtml");
  return is_template ? Format::Verbatim : Format::Unknown;
}

Format format_of_type(std::string_view type) {
  if (is_among(type, "text/markdown text/x-markdown")) { return Format::Markdown; }
  if (is_among(type, "text/html application/xhtml+xml")) { return Format::Html; }
  if (type == "message/rfc822") { return Format::Mail; }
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

/// Mail may be attached to mail so many times.
constexpr int kAttachedDepthMax = 5;

Result<document::Source> read_decoded(Decoded decoded, Format format) {
  const bool is_open = format == Format::Unknown;
  if (format == Format::Html || (is_open && looks_like_html(decoded.text))) {
    TextBuilder out;
    for (Sentence& note : decoded.notes) { out.note(std::move(note)); }
    read_html(decoded.text, out);
    Result<document::Source> page = out.finish();
    if (page && trimmed(page->text).empty()) { return Error{say("file_web_page_empty")}; }
    return page;
  }
  document::Source source{.text = std::move(decoded.text), .gaps = std::move(decoded.notes)};
  if (format == Format::Markdown) { find_markdown_headings(source); }
  if (format == Format::Table || is_open) { find_csv_tables(source, !is_open); }
  if (source.rows.empty()) { find_markdown_tables(source); }
  return source;
}

/// Returns an error if the archive is none of the formats.
Result<void> read_archive(Archive& archive, const TakeSheet& take, TextBuilder& out) {
  std::string path = OfficePart(archive, "").first_of("officeDocument");
  for (const char* usual : {"word/document.xml", "xl/workbook.xml", "ppt/presentation.xml"}) {
    if (!archive.has(path)) { path = usual; }
  }
  if (path.ends_with(".bin")) { return Error{say("file_excel")}; }
  if (archive.has(path)) {
    const OfficePart main(archive, path);
    contains(path, "workbook")       ? read_xlsx(main, take, out)
    : contains(path, "presentation") ? read_pptx(main, out)
                                     : read_docx(main, out);
  } else if (archive.has("META-INF/container.xml")) {
    read_epub(archive, out);
  } else if (archive.tree_of("META-INF/manifest.xml").first("encryption-data").exists()) {
    return Error{say("file_zip_locked")};
  } else if (archive.has("content.xml")) {
    read_open_document(archive, take, out);
  } else if (archive.has("Index/Document.iwa")) {
    return Error{say("file_iwork")};
  } else {
    return archive.has("[Content_Types].xml") ? damaged(say("format_word_or_zip"))
                                              : Error{say("file_zip")};
  }
  if (archive.failure() && !out.is_full()) { return *archive.failure(); }
  return {};
}

Result<document::Source> read_packed(Archive& archive) {
  TextBuilder out;
  const auto add_sheet = [&out](const std::string& name, Grid grid) {
    if (!grid.rows().empty()) { out.add_heading(name, 1); }
    if (grid.has_hidden_column || !grid.hidden_rows.empty()) {
      out.note(say("hidden_cells_read", name));
    }
    out.add_table(std::move(grid));
  };
  if (const Result<void> read = read_archive(archive, add_sheet, out); !read) {
    return read.error();
  }
  Result<document::Source> source = out.finish();
  if (source && source->text.empty() && out.has_pictures()) {
    return Error{say("file_only_pictures")};
  }
  return source;
}

/// Returns the sheet with this name, or the only one that has cells.
Result<document::Source> read_sheet(Archive& archive, const std::string& wanted) {
  constexpr std::size_t kNamesShownMax = 20;
  std::vector<Sentence> names;
  std::optional<Grid> chosen;
  const auto take = [&](const std::string& name, Grid grid) {
    if (grid.rows().empty() && !grid.is_full()) { return; }
    if (names.size() < kNamesShownMax) { names.emplace_back(printable(utf8_prefix(name, 40))); }
    if (wanted.empty() || is_same_key(name, wanted)) { chosen = std::move(grid); }
  };
  TextBuilder out;
  if (const Result<void> read = read_archive(archive, take, out); !read) { return read.error(); }
  if (names.empty()) { return Error{say("file_no_workbook")}; }
  if (!chosen) { return Error{say("sheet_unknown", names)}; }
  if (wanted.empty() && names.size() > 1) { return Error{say("sheet_not_chosen", names)}; }
  chosen->fill_merged("");
  if (chosen->is_full()) { return too_much_text(); }
  return document::Source{.text = csv_of(*chosen), .gaps = out.gaps()};
}

/// The scanned pages in the attachments of a mail. They are numbered through all of them.
struct Scans {
  Recognised recognised = {};
  std::uint32_t count = 0;
  std::uint32_t wanted = 0;  ///< the one whose picture is to be made
  std::optional<Result<std::string>> picture = {};
};

Result<document::Source> read_pages(std::string_view bytes, const Recognised& recognised) {
  Result<document::Source> source =
      is_pdf(bytes) ? read_pdf(bytes, recognised) : read_picture(recognised);
  if (source) { mark_unsure(recognised, *source); }
  return source;
}

Result<document::Source> read_attached_pages(std::string_view bytes, Scans& scans) {
  Result<document::Source> source = read_pages(bytes, {});
  if (!source) { return source; }
  Recognised own;
  for (const std::uint32_t page : source->scans) {
    if (++scans.count == scans.wanted) {
      scans.picture = is_pdf(bytes) ? picture_of_page(bytes, std::to_string(page))
                                    : Result<std::string>(boost::system::in_place_value, bytes);
    }
    if (auto words = scans.recognised.extract(scans.count)) {
      own[page] = std::move(words.mapped());
    }
  }
  if (!own.empty()) { return read_pages(bytes, own); }
  return source->text == kOnlyScans ? Error{say("file_scan")} : std::move(source);
}

Result<document::Source> read_checked(std::string_view bytes, const Hint& hint, int depth,
                                      Scans& scans);

Result<document::Source> read_any(std::string_view bytes, const Hint& hint, int depth,
                                  Scans& scans) {
  if (hint.is_text && is_valid_utf8(bytes)) {
    Result<Decoded> decoded = decode(bytes, "");  // UTF-16 can be valid UTF-8 too
    return read_decoded(decoded ? *std::move(decoded) : Decoded{cleaned(bytes)}, hint.format);
  }
  if (is_zip(bytes)) {
    std::optional<Archive> archive = Archive::open(bytes);
    if (!archive) { return damaged(say("format_word_or_zip")); }
    return hint.format == Format::Sheet ? read_sheet(*archive, hint.charset)
                                        : read_packed(*archive);
  }
  constexpr std::size_t kLogoPixelsMax = 100'000;
  if (is_pdf(bytes) || (is_scannable(bytes) && hint.format != Format::Sheet &&
                        (depth == 0 ? is_readable(bytes) : pixels_in(bytes) > kLogoPixelsMax))) {
    return depth == 0 ? read_pages(bytes, scans.recognised) : read_attached_pages(bytes, scans);
  }
  if (const auto refusal = unsupported_format(bytes)) { return *refusal; }
  if (hint.format == Format::Mail || (hint.format == Format::Unknown && looks_like_mail(bytes))) {
    if (depth == kAttachedDepthMax) { return Error{say("file_archive")}; }
    TextBuilder out;
    const auto read_attached = [&](std::string_view file, const Hint& its) {
      return read_checked(file, its, depth + 1, scans);
    };
    read_mail(bytes, read_attached, out);
    return out.finish();
  }
  const std::string_view head = bytes.substr(0, 4096);
  const bool is_markup = hint.format == Format::Html || trimmed(head).starts_with('<');
  Result<Decoded> decoded =
      decode(bytes, hint.charset.empty() && is_markup ? charset_in(head) : hint.charset);
  if (!decoded) { return decoded.error(); }
  return read_decoded(*std::move(decoded), hint.format);
}

Result<document::Source> read_checked(std::string_view bytes, const Hint& hint, int depth,
                                      Scans& scans) {
  const Error empty{say("file_empty")};
  if (bytes.empty() || scans.picture) { return empty; }  // nothing after that is needed
  Result<document::Source> source = read_any(bytes, hint, depth, scans);
  if (!source) { return source; }
  if (trimmed(source->text).empty()) { return empty; }
  if (source->text.size() > document::kTextBytesMax ||
      counted_tokens(*source) > document::kTokensMax) {
    return too_much_text();
  }
  if (const std::size_t count = source->gaps.size(); count > kGapsMax) {
    source->gaps.resize(kGapsMax);
    source->gaps.back() = say("more_gaps", count - kGapsMax + 1);
  }
  return source;
}

}  // namespace

Result<document::Source> extract(std::string_view bytes, const Hint& hint) {
  Scans scans;
  if (hint.format == Format::Recognised) {
    scans.recognised = take_recognised(bytes);
    return read_checked(bytes, {Format::Mail}, 0, scans);  // PDFs and pictures need no hint
  }
  Result<document::Source> source = read_checked(bytes, hint, 0, scans);
  for (std::uint32_t i = 1; source && i <= scans.count; ++i) { source->scans.push_back(i); }
  return source;
}

Result<std::string> picture_of_scan(std::string_view bytes, std::uint32_t number) {
  if (is_pdf(bytes)) { return picture_of_page(bytes, std::to_string(number)); }
  Scans scans{.wanted = number};
  (void)read_checked(bytes, {Format::Mail}, 0, scans);
  return scans.picture.value_or(damaged("MIME"));
}

Sentence lacking_language(const std::string& language) {
  std::string package = "tesseract-ocr-" + language;
  std::ranges::replace(package, '_', '-');
  return say("tesseract_lacks_language", package, platform::language_command(language));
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
constexpr std::array<Signature, 15> kBinarySignatures{{
    {0, "\x89PNG", kPicture},
    {0, "GIF8", kPicture},
    {0, "II*\0"sv, kPicture},
    {0, "MM\0*"sv, kPicture},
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

bool is_scannable(std::string_view bytes) { return !platform::picture_type_of(bytes).empty(); }

std::string with_words(const std::map<std::uint32_t, std::string>& tables, std::string_view file) {
  std::string all;
  for (const auto& [page, table] : tables) {
    all.append(std::to_string(page))
        .append(" ")
        .append(std::to_string(table.size()))
        .append("\n")
        .append(table);
  }
  return all.append("\n").append(file);
}

bool is_zip(std::string_view bytes) {
  return bytes.starts_with("PK\3\4") || bytes.starts_with("PK\5\6");
}

std::optional<Error> unsupported_format(std::string_view bytes) {
  if (bytes.starts_with("\xD0\xCF\x11\xE0")) { return compound_file(bytes); }
  if (bytes.starts_with("{\\rtf")) { return Error{say("file_rtf")}; }
  if (!contains(bytes.substr(0, 1024), "\0"sv) && is_valid_utf8(bytes)) { return std::nullopt; }
  if (is_scannable(bytes)) { return Error{say(kPicture)}; }
  for (const Signature& signature : kBinarySignatures) {
    if (bytes.substr(std::min(signature.offset, bytes.size())).starts_with(signature.bytes)) {
      return Error{say(signature.reason)};
    }
  }
  return std::nullopt;
}

}  // namespace murmur::extract
