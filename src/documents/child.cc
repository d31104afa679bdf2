#include "documents/child.h"

#include <cstdlib>
#include <new>
#include <string>
#include <utility>

#include "base/numbers.h"
#include "base/say.h"
#include "documents/extract.h"
#include "documents/pack.h"
#include "documents/pdf/pdf.h"
#include "platform/file.h"
#include "platform/process.h"

namespace murmur::extract {
namespace {

using platform::write_all;

std::string packed_result(const Hint& hint) {
  std::string bytes;
  const bool is_whole = read_all(platform::kInput, [&bytes](std::string_view piece) {
    bytes += piece;
    return bytes.size() <= 2 * document::kTextBytesMax;
  });
  if (!is_whole) { return pack(too_large(say("not_arrived_whole"))); }
  if (hint.format == Hint::Format::Picture) {
    return pack_bytes(picture_of_scan(bytes, number_or(hint.charset, 0U)));
  }
  if (hint.format == Hint::Format::Words) { return pack_bytes(recognise(bytes, hint.charset)); }
  Result<document::Source> source = extract(bytes, hint);
  std::string().swap(bytes);
  if (!source) { return pack(source.error()); }
  Result<document::Document> document = document::index(*std::move(source));
  if (document->passages.empty()) { document = Error{say("file_blank")}; }
  return pack(document);
}

}  // namespace

int run_child(std::string_view hint_word) {
  platform::limit_this_process(kMemoryBytesMax,
                               kTimeMax);           // a core file would hold the user's text
  platform::set_variable("OMP_THREAD_LIMIT", "1");  // pages side by side beat Tesseract's threads
  // The C libraries between here and an allocation cannot pass an exception on.
  static const std::string kNoMemory = pack(out_of_memory());
  std::set_new_handler([] { std::_Exit(write_all(platform::kOutput, kNoMemory) ? 0 : 1); });
  return write_all(platform::kOutput, packed_result(hint_from_word(hint_word))) ? 0 : 1;
}

}  // namespace murmur::extract
