#include "platform/terminal.h"

#include <histedit.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/select.h>
#include <termios.h>
#include <unistd.h>

#include <array>
#include <boost/asio/signal_set.hpp>
#include <cerrno>
#include <clocale>
#include <csignal>
#include <cstdio>
#include <utility>

#include "platform/input_watch.h"
#include "platform/process.h"

namespace murmur::platform {
namespace {

constexpr std::string_view kBracketPastes = "\x1b[?2004h";
constexpr std::string_view kDoNotBracketPastes = "\x1b[?2004l";

// NOLINTBEGIN(cppcoreguidelines-pro-type-vararg): libedit has no other interface
class Libedit final : public LineEditor {
 public:
  Libedit(boost::asio::io_context& context, NextKey next_key)
      : next_key_(std::move(next_key)),
        changes_(context, SIGWINCH, SIGCONT) {}

  [[nodiscard]] bool init(std::size_t history_max) {
    // libedit measures columns with the locale; our texts are always UTF-8.
    // NOLINTNEXTLINE(concurrency-mt-unsafe): there is one thread
    (void)std::setlocale(LC_CTYPE, kSystem == System::MacOs ? "UTF-8" : "C.UTF-8");
    history_.reset(::history_init());
    editor_.reset(::el_init("murmur", stdin, stdout, stderr));
    if (!history_ || !editor_) { return false; }
    HistEvent event{};
    ::history(history_.get(), &event, H_SETSIZE, static_cast<int>(history_max));
    set(EL_CLIENTDATA, this);
    set(EL_HIST, ::history, history_.get());
    set(
        EL_PROMPT, +[](EditLine* editor) -> char* { return of(editor).prompt_.data(); });
    set(
        EL_GETCFN, +[](EditLine* editor, wchar_t* into) { return of(editor).read(into); });
    bind_keys();
    ::el_source(editor_.get(), nullptr);  // ~/.editrc, which may override our settings
    watch_terminal();
    return true;
  }

  [[nodiscard]] Line edit(const std::string& prompt) override {
    prompt_ = prompt;
    unfinished_.clear();
    // Must precede the prompt, or the terminal would still process text that is typed at once.
    set(EL_PREP_TERM, 1);
    (void)write_all(kOutput, kBracketPastes);
    is_editing_ = true;
    int length = 0;
    const char* const line = ::el_gets(editor_.get(), &length);
    is_editing_ = false;
    (void)write_all(kOutput, kDoNotBracketPastes);
    if (line == nullptr || length <= 0) { return {std::move(unfinished_), false}; }
    std::string text(line, static_cast<std::size_t>(length));
    if (text.ends_with('\n')) { text.pop_back(); }
    return {std::move(text), true};
  }

  void remember(const std::string& entry) override {
    HistEvent event{};
    ::history(history_.get(), &event, H_ENTER, entry.c_str());
  }

 private:
  static Libedit& of(EditLine* editor) {
    void* self = nullptr;
    ::el_get(editor, EL_CLIENTDATA, &self);
    return *static_cast<Libedit*>(self);
  }

  void set(auto... words) const { ::el_set(editor_.get(), words...); }

  void bind_keys() const {
    set(EL_EDITOR, "emacs");
    set(
        EL_ADDFN, "insert-line-feed", "Begin a new line",
        +[](EditLine* editor, wint_t) -> unsigned char {
          return ::el_winsertstr(editor, L"\n") == 0 ? CC_REFRESH : CC_ERROR;
        });
    const std::array pasted{static_cast<wchar_t>(kPastedLineFeed), L'\0'};
    ::el_wset(editor_.get(), EL_BIND, pasted.data(), L"insert-line-feed", nullptr);
    set(EL_BIND, "\x1b\n", "insert-line-feed", nullptr);  // Alt+Enter
    set(EL_BIND, "\x1b\r", "insert-line-feed", nullptr);
    set(EL_BIND, "\t", "ed-insert", nullptr);
    set(EL_BIND, "^R", "em-inc-search-prev", nullptr);
  }

  /// Handles a new size, and the return from a stop, during which the shell has used the terminal.
  void watch_terminal() {
    changes_.async_wait([this](boost::system::error_code error, int signal) {
      if (error) { return; }
      watch_terminal();
      if (!is_editing_) { return; }  // libedit checks both when it starts
      ::el_resize(editor_.get());
      if (signal != SIGCONT) { return; }
      set(EL_PREP_TERM, 0);
      set(EL_PREP_TERM, 1);
      set(EL_REFRESH);
    });
  }

  /// Returns what libedit expects: 1 for a character, -1 to give up the line.
  int read(wchar_t* into) {
    if (const std::optional<char32_t> key = next_key_()) {
      *into = static_cast<wchar_t>(*key);
      return 1;
    }
    const LineInfo* const line = ::el_line(editor_.get());
    unfinished_.assign(line->buffer, line->lastchar);
    return -1;
  }

  NextKey next_key_;
  boost::asio::signal_set changes_;
  std::unique_ptr<History, decltype(&::history_end)> history_{nullptr, ::history_end};
  std::unique_ptr<EditLine, decltype(&::el_end)> editor_{nullptr, ::el_end};
  std::string prompt_;
  std::string unfinished_;
  bool is_editing_ = false;
};
// NOLINTEND(cppcoreguidelines-pro-type-vararg)

}  // namespace

bool is_terminal(int descriptor) { return ::isatty(descriptor) == 1; }

bool is_in_foreground() { return is_terminal(kOutput) && ::tcgetpgrp(kInput) == ::getpgrp(); }

TerminalSize terminal_size(int descriptor) {
  winsize window{};
  if (::ioctl(descriptor, TIOCGWINSZ, &window) != 0 || window.ws_col == 0 || window.ws_row == 0) {
    return {};
  }
  return {window.ws_col, window.ws_row};
}

bool is_reader_gone(int descriptor) {
  pollfd output{descriptor, POLLOUT, 0};
  const int gone = kSystem == System::MacOs ? POLLHUP : POLLERR;
  return ::poll(&output, 1, 0) == 1 && (output.revents & gone) != 0;
}

PendingInput pending_input(int descriptor) {
  using enum FileStatus::Kind;
  const FileStatus status = status_of(descriptor).value_or(FileStatus());
  if (status.kind == Regular) {
    const bool has_more = std::cmp_less(::lseek(descriptor, 0, SEEK_CUR), status.bytes);
    return has_more ? PendingInput::Text : PendingInput::None;
  }
  if (status.kind != Pipe && status.kind != Socket) { return PendingInput::None; }
  // In this order, a writer that writes and ends between the two calls is not missed.
  pollfd readable{descriptor, POLLIN, 0};
  const bool would_wait = ::poll(&readable, 1, 0) == 0;
  int waiting = 0;
  if (::ioctl(descriptor, FIONREAD, &waiting) == 0 && waiting > 0) { return PendingInput::Text; }
  if (!would_wait) { return PendingInput::None; }
  return status.kind == Pipe ? PendingInput::OpenPipe : PendingInput::OpenSocket;
}

bool is_input_ready() {
  fd_set input;  // on macOS, poll() refuses some terminals
  FD_ZERO(&input);
  FD_SET(kInput, &input);
  timeval no_time{};
  const int ready = ::select(kInput + 1, &input, nullptr, nullptr, &no_time);
  return ready > 0 || (ready < 0 && errno != EINTR);
}

std::shared_ptr<void> hide_typing() {
  termios before{};
  if (::tcgetattr(kInput, &before) != 0) { return nullptr; }
  termios hidden = before;
  hidden.c_lflag &= ~static_cast<tcflag_t>(ECHO | ECHONL);
  hidden.c_cc[VEOF] = _POSIX_VDISABLE;  // keeps Ctrl-D for the line editor
  ::tcsetattr(kInput, TCSADRAIN, &hidden);
  return {nullptr, [before](void*) { ::tcsetattr(kInput, TCSADRAIN, &before); }};
}

std::unique_ptr<LineEditor> LineEditor::open(boost::asio::io_context& context,
                                             std::size_t history_max, NextKey next_key) {
  auto editor = std::make_unique<Libedit>(context, std::move(next_key));
  return editor->init(history_max) ? std::move(editor) : nullptr;
}

}  // namespace murmur::platform
