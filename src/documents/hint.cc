#include "documents/hint.h"

#include "base/trim.h"
#include "documents/text/ascii.h"
#include "documents/text/encoding.h"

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

}  // namespace murmur::extract
