#include "cli/chat/line_source.h"

#include <sys/epoll.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <string_view>

namespace murmur::cli {

TypedLine next_input(LineSource& lines) {
  constexpr std::string_view kQuotes = R"(""")";
  TypedLine input = lines.next(false);
  const bool is_quoted = input.text.starts_with(kQuotes);
  if (is_quoted) { input.text.erase(0, kQuotes.size()); }
  const auto goes_on = [&] {
    return is_quoted ? input.text.find(kQuotes) == std::string::npos : input.text.ends_with('\\');
  };
  while (input.kind == TypedLine::Kind::Text && goes_on()) {
    if (!is_quoted) { input.text.pop_back(); }
    input.text += '\n';
    TypedLine more = lines.next(true);
    input.text += more.text;
    if (more.kind == TypedLine::Kind::Interrupt) { input.kind = more.kind; }
    if (more.kind == TypedLine::Kind::End) { break; }  // the next call returns it again
  }
  if (is_quoted && !goes_on()) { input.text.erase(input.text.rfind(kQuotes), kQuotes.size()); }
  return input;
}

// Asio makes every descriptor that it waits for non-blocking, which would disturb the shell that
// shares the terminal. So Asio gets an epoll descriptor that waits for standard input.
StandardInput::StandardInput(boost::asio::io_context& context, const Interrupt& interrupt)
    : context_(context),
      interrupt_(interrupt),
      readiness_(context) {
  const int epoll = ::epoll_create1(EPOLL_CLOEXEC);
  if (epoll < 0) { return; }
  epoll_event readable{};
  readable.events = EPOLLIN;
  if (::epoll_ctl(epoll, EPOLL_CTL_ADD, STDIN_FILENO, &readable) == 0) {
    readiness_.assign(epoll);
  } else {  // EPERM: a file, or /dev/null
    ::close(epoll);
  }
}

bool StandardInput::wait() {
  bool waiting = true;
  readiness_.async_wait(boost::asio::posix::stream_descriptor::wait_read,
                        [&waiting](boost::system::error_code) { waiting = false; });
  while (waiting && !interrupt_.raised()) { context_.run_one(); }
  if (!waiting) { return true; }
  readiness_.cancel();
  while (waiting) { context_.run_one(); }
  return false;
}

StandardInput::Got StandardInput::read(std::string& into) {
  std::array<char, 4096> buffer{};
  for (;;) {
    context_.poll();
    if (interrupt_.raised()) { return Got::Interrupt; }
    if (readiness_.is_open() && !wait()) { return Got::Interrupt; }
    const ssize_t bytes = ::read(STDIN_FILENO, buffer.data(), buffer.size());
    if (bytes > 0) {
      into.append(buffer.data(), static_cast<std::size_t>(bytes));
      return Got::Bytes;
    }
    // EAGAIN: another program made it non-blocking.
    if (bytes < 0 && (errno == EINTR || errno == EAGAIN)) { continue; }
    // A terminal that goes away ends the input and sends SIGHUP: handle that signal now.
    context_.poll();
    return interrupt_.raised() ? Got::Interrupt : Got::End;
  }
}

}  // namespace murmur::cli
