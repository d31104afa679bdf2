// Tests the way from a file to a document; the first byte selects the step. Whatever is extracted
// must pass the node's checks, and whatever passes them must stay within its text.
#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "base/result.h"
#include "documents/extract.h"
#include "documents/pack.h"
#include "documents/pdf/layout.h"
#include "documents/text/characters.h"

namespace murmur::extract {
namespace {

void read_file_named(std::string_view name, std::string_view bytes) {
  if (is_pdf(bytes)) { return; }  // another program reads it
  Result<document::Source> source = extract(bytes, hint_of(name, ""));
  if (!source) { return; }
  const document::Document document = document::index(*std::move(source));
  MURMUR_ASSERT(document.passages.empty() || unpack(pack(document)).has_value());
}

void lay_out_words(std::string_view table) {
  PageCollector collector;
  collector.add_row("1\t\t\t\t\t\t\t\t\t\t\t###PAGE###");
  while (!table.empty()) { collector.add_row(take_until(table, '\n')); }
  const auto pages = collector.finish();
  const LineJoiner joiner(pages);
  for (const PdfPage& page : pages) { (void)paragraphs_of(page, joiner); }
}

/// Takes pairs of a place and a byte, because random bytes are hardly ever a packed document.
void unpack_changed(std::string_view changes) {
  std::string bytes = pack(document::index({"Über\n\nOne.\n\nTwo.", {0, 13}, {{0, 5}}}));
  for (; changes.size() >= 2; changes.remove_prefix(2)) {
    bytes[static_cast<unsigned char>(changes[0]) % bytes.size()] = changes[1];
  }
  const auto outcome = unpack(bytes);
  if (!outcome || !*outcome) { return; }
  const document::Document& document = **outcome;
  for (const document::Posting& posting : document.postings) {
    const document::Passage& passage = document.passages.at(posting.passage);
    MURMUR_ASSERT(passage.span.end <= document.source.text.size());
    MURMUR_ASSERT(document.parts.at(passage.part).end <= document.passages.size());
  }
}

}  // namespace
}  // namespace murmur::extract

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  constexpr std::array<std::string_view, 4> kNames{"a", "a.md", "a.html", "a.csv"};
  if (size == 0) { return 0; }
  const std::string_view bytes(reinterpret_cast<const char*>(data) + 1, size - 1);
  const std::size_t step = data[0] % (kNames.size() + 2);
  if (step < kNames.size()) {
    murmur::extract::read_file_named(kNames[step], bytes);
  } else if (step == kNames.size()) {
    murmur::extract::lay_out_words(bytes);
  } else {
    murmur::extract::unpack_changed(bytes);
  }
  return 0;
}
