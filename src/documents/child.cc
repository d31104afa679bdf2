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

Result<document::Source> extract_input(const Hint& hint) {
  std::string bytes;
  const bool is_whole = read_all(STDIN_FILENO, [&bytes](std::string_view piece) {
    bytes += piece;
    return bytes.size() <= document::kTextBytesMax;
  });
  if (!is_whole) { return too_large(say("not_arrived_whole")); }
  return extract(bytes, hint);
}

}  // namespace

int run_child(std::string_view hint_word) {
  limit_this_process();
  // The C libraries between here and an allocation cannot pass an exception on.
  static const std::string kNoMemory = pack(out_of_memory());
  std::set_new_handler([] { ::_exit(write_all(STDOUT_FILENO, kNoMemory) ? 0 : 1); });
  Result<document::Source> source = extract_input(hint_from_word(hint_word));
  if (!source) { return write_all(STDOUT_FILENO, pack(source.error())) ? 0 : 1; }
  Result<document::Document> document = document::index(*std::move(source));
  if (document->passages.empty()) { document = Error{say("file_blank")}; }
  return write_all(STDOUT_FILENO, pack(document)) ? 0 : 1;
}

}  // namespace murmur::extract
