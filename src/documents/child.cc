#include "documents/child.h"

#include <cstdlib>
#include <new>
#include <string>
#include <utility>

#include "base/mime.h"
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

std::string packed_result(std::string bytes, const Hint& hint) {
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

bool read_one(const Hint& hint) {
  std::string bytes;
  const bool is_whole = read_all(platform::kInput, [&bytes](std::string_view piece) {
    bytes += piece;
    return bytes.size() <= document::kTextBytesMax;
  });
  return write_all(platform::kOutput, is_whole ? packed_result(std::move(bytes), hint)
                                               : pack(too_large(say("not_arrived_whole"))));
}

std::string with_size(std::string_view answer) {
  return std::to_string(answer.size()).append("\n").append(answer);
}

bool read_series() {
  std::string input;
  return read_all(platform::kInput, [&input](std::string_view piece) {
    std::string_view rest = input += piece;
    std::string_view line = take_before(rest, "\n");
    const std::size_t size = number_or(take_before(line, " "), std::size_t{0});
    if (!input.contains('\n') || rest.size() < size) { return true; }
    const std::string answer = packed_result(std::string(rest), hint_from_word(line));
    input.clear();  // the node waits for this answer before it sends more
    return write_all(platform::kOutput, with_size(answer));
  });
}

}  // namespace

int run_child(std::string_view hint_word) {
  platform::limit_this_process(kMemoryBytesMax,
                               kTimeMax);           // a core file would hold the user's text
  platform::set_variable("OMP_THREAD_LIMIT", "1");  // pages side by side beat Tesseract's threads
  // The C libraries between here and an allocation cannot pass an exception on.
  static const std::string kNoMemory =
      hint_word == kSeries ? with_size(pack(out_of_memory())) : pack(out_of_memory());
  std::set_new_handler([] { std::_Exit(write_all(platform::kOutput, kNoMemory) ? 0 : 1); });
  return (hint_word == kSeries ? read_series() : read_one(hint_from_word(hint_word))) ? 0 : 1;
}

}  // namespace murmur::extract
