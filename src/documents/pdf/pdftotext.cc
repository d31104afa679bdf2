#include "documents/pdf/pdftotext.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <system_error>

#include "base/say.h"
#include "documents/child_limits.h"
#include "documents/descriptor.h"
#include "documents/text/ascii.h"

namespace murmur::extract {
namespace {

constexpr int kNotFound = 127;
constexpr rlim_t kComplaintBytesMax = 64U << 10U;

[[noreturn]] void become_pdftotext(pid_t parent, const std::array<int, 3>& streams) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != parent) { ::_exit(1); }
  for (std::size_t i = 0; i < streams.size(); ++i) { ::dup2(streams[i], static_cast<int>(i)); }
  const rlimit memory{kMemoryBytesMax, kMemoryBytesMax};
  (void)::setrlimit(RLIMIT_AS, &memory);
  const rlimit complaints{kComplaintBytesMax, kComplaintBytesMax};
  (void)::setrlimit(RLIMIT_FSIZE, &complaints);
  ::signal(SIGXFSZ, SIG_IGN);
  ::execlp("pdftotext", "pdftotext", "-tsv", "-enc", "UTF-8", "/proc/self/fd/0", "-", nullptr);
  ::_exit(kNotFound);
}

bool read_rows(int descriptor, const std::function<bool(std::string_view)>& take_row) {
  std::string row;
  return read_all(descriptor, [&](std::string_view piece) {
    while (contains(piece, "\n")) {
      row += take_until(piece, '\n');
      if (!take_row(row)) { return false; }
      row.clear();
    }
    row += piece;
    return row.size() <= (1U << 20U);
  });
}

Refusal failure_of(int status, std::string_view complaints) {
  if (WIFEXITED(status) && WEXITSTATUS(status) == kNotFound) { return {say("pdftotext_missing")}; }
  if (contains(complaints, "Usage: pdftotext")) { return {say("pdftotext_too_old")}; }
  if (contains(complaints, "Incorrect password") || contains(complaints, "security handler") ||
      contains(complaints, "Copying of text")) {
    return {say("file_pdf_locked")};
  }
  if (contains(complaints, "Out of memory") || contains(complaints, "bad_alloc")) {
    return out_of_memory();
  }
  return damaged("PDF");
}

Refusal cannot_start() {
  return {say("pdftotext_not_started", std::generic_category().message(errno))};
}

}  // namespace

Extracted<std::string> run_pdftotext(std::string_view pdf,
                                     const std::function<bool(std::string_view)>& take_row) {
  const Descriptor input(::memfd_create("pdf", MFD_CLOEXEC));
  const Descriptor errors(::memfd_create("errors", MFD_CLOEXEC));
  std::array<int, 2> ends{-1, -1};
  if (errors.number() < 0 || !write_all(input.number(), pdf) ||
      ::pipe2(ends.data(), O_CLOEXEC) != 0) {
    return cannot_start();
  }
  const Descriptor output(ends[0]);
  Descriptor its_output(ends[1]);
  const pid_t parent = ::getpid();
  const pid_t pid = ::fork();
  if (pid < 0) { return cannot_start(); }
  if (pid == 0) { become_pdftotext(parent, {input.number(), ends[1], errors.number()}); }
  its_output.close();
  const bool is_whole = read_rows(output.number(), take_row);
  if (!is_whole) { ::kill(pid, SIGKILL); }
  int status = 0;
  while (::waitpid(pid, &status, 0) < 0 && errno == EINTR) {}
  if (!is_whole) { return too_much_text(); }
  std::string complaints;
  ::lseek(errors.number(), 0, SEEK_SET);
  read_all(errors.number(), [&](std::string_view piece) { return !(complaints += piece).empty(); });
  if (status != 0) { return failure_of(status, complaints); }
  return Extracted<std::string>(boost::system::in_place_value, std::move(complaints));
}

}  // namespace murmur::extract
