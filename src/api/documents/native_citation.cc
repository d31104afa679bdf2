#include "api/documents/native_citation.h"

#include <algorithm>
#include <cstdint>

namespace murmur::openai {
namespace {

std::uint64_t count_code_points(std::string_view text) {
  const auto begins_one = [](char byte) { return (static_cast<unsigned char>(byte) >> 6U) != 2; };
  return static_cast<std::uint64_t>(std::ranges::count_if(text, begins_one));
}

}  // namespace

std::size_t characters_before(const moa::Citation& citation, std::string_view text) {
  // The text around it tells a quotation from its repetitions.
  std::size_t at = text.find(citation.before + citation.quote + citation.after);
  at = at == std::string_view::npos ? text.find(citation.quote) : at + citation.before.size();
  return at == std::string_view::npos ? 0 : count_code_points(text.substr(0, at));
}

void write_location(JsonWriter& out, const NativeCitation& citation) {
  const moa::Citation& cited = citation.cited;
  out.begin_object().member("type", cited.page > 0 ? "page_location" : "char_location");
  out.member("cited_text", cited.quote).member("file_id", citation.file_id);
  out.member("document_index", std::uint64_t{citation.file_index});
  out.member("document_title", cited.file);
  if (cited.page > 0) {
    out.member("start_page_number", cited.page).member("end_page_number", cited.page + 1);
  } else {
    const std::uint64_t begin = citation.begin;
    out.member("start_char_index", begin);
    out.member("end_char_index", begin + count_code_points(cited.quote));
  }
  out.end_object();
}

void write_annotation(JsonWriter& out, const NativeCitation& citation) {
  out.begin_object().member("type", "file_citation").member("file_id", citation.file_id);
  out.member("filename", citation.cited.file);
  out.member("index", std::uint64_t{citation.file_index}).end_object();
}

}  // namespace murmur::openai
