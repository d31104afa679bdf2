#include "documents/child.h"

#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <new>
#include <string>
#include <utility>

#include "base/say.h"
#include "documents/extract.h"
#include "documents/pack.h"
#include "documents/pdf/pdf.h"

namespace murmur::extract {
namespace {

void lower_limit(int resource, rlim_t most) {
  rlimit limit{};
  if (::getrlimit(resource, &limit) != 0) { return; }
  limit.rlim_cur = limit.rlim_max = std::min(limit.rlim_cur, most);
  (void)::setrlimit(resource, &limit);
}

/// Returns the size of the address space, of which a sanitizer has already reserved terabytes.
rlim_t mapped_bytes() {
  rlim_t pages = 0;
  std::ifstream("/proc/self/statm") >> pages;
  return pages * static_cast<rlim_t>(::sysconf(_SC_PAGESIZE));
}

void limit_this_process() {
  lower_limit(RLIMIT_CORE, 0);  // a core file would hold the user's text
  lower_limit(RLIMIT_CPU, static_cast<rlim_t>(kTimeMax.count()));
  lower_limit(RLIMIT_AS, mapped_bytes() + kMemoryBytesMax);
  // If the device runs out of memory, the kernel ends this process, and not the engine.
  std::ofstream("/proc/self/oom_score_adj") << 1000;
}

std::string packed_result(const Hint& hint) {
  std::string bytes;
  const bool is_whole = read_all(STDIN_FILENO, [&bytes](std::string_view piece) {
    bytes += piece;
    return bytes.size() <= 2 * document::kTextBytesMax;
  });
  if (!is_whole) { return pack(too_large(say("not_arrived_whole"))); }
  if (hint.format == Hint::Format::Picture) {
    return pack_bytes(picture_of_page(bytes, hint.charset));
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
  limit_this_process();
  // The C libraries between here and an allocation cannot pass an exception on.
  static const std::string kNoMemory = pack(out_of_memory());
  std::set_new_handler([] { ::_exit(write_all(STDOUT_FILENO, kNoMemory) ? 0 : 1); });
  return write_all(STDOUT_FILENO, packed_result(hint_from_word(hint_word))) ? 0 : 1;
}

}  // namespace murmur::extract
