#include "platform/terminal.h"

#include <algorithm>
#include <array>
#include <utility>

#include "platform/input_watch.h"
#include "platform/windows/win32.h"

namespace murmur::platform {
namespace {

/// The console edits the line, and has a history of its own.
class ConsoleEditor final : public LineEditor {
 public:
  [[nodiscard]] Line edit(const std::string& prompt) override {
    (void)write_all(kOutput, prompt);
    std::string text;
    for (std::array<char, 1> byte{}; read_some(kInput, byte) > 0; text += byte[0]) {
      if (byte[0] == '\n') { return {std::move(text), true}; }
    }
    ::Sleep(100);  // after Ctrl-C, another thread is about to raise the signal
    return {};
  }
  void remember(const std::string& /*entry*/) override {}
};

}  // namespace

bool is_input_ready() {
  if (!is_terminal(kInput)) { return pending_input(kInput) != PendingInput::OpenPipe; }
  // A console gives only whole lines.
  std::array<INPUT_RECORD, 1024> events{};
  DWORD count = 0;
  ::PeekConsoleInputW(handle_of(kInput), events.data(), events.size(), &count);
  return count == events.size() || std::ranges::any_of(events, [](const INPUT_RECORD& event) {
           return event.EventType == KEY_EVENT && event.Event.KeyEvent.bKeyDown != 0 &&
                  event.Event.KeyEvent.uChar.UnicodeChar == L'\r';
         });
}

bool is_terminal(int descriptor) {
  DWORD mode = 0;
  return ::GetConsoleMode(handle_of(descriptor), &mode) != 0;
}

bool is_in_foreground() { return is_terminal(kOutput) && is_terminal(kInput); }

TerminalSize terminal_size(int descriptor) {
  CONSOLE_SCREEN_BUFFER_INFO screen{};
  if (::GetConsoleScreenBufferInfo(handle_of(descriptor), &screen) == 0) { return {}; }
  const SMALL_RECT& window = screen.srWindow;
  return {static_cast<unsigned>(window.Right - window.Left + 1),
          static_cast<unsigned>(window.Bottom - window.Top + 1)};
}

bool is_reader_gone(int descriptor) {
  return ::GetFileType(handle_of(descriptor)) == FILE_TYPE_PIPE;
}

PendingInput pending_input(int descriptor) {
  const FileStatus status = status_of(descriptor).value_or(FileStatus());
  if (status.kind == FileStatus::Kind::Regular) {
    LARGE_INTEGER at{};
    ::SetFilePointerEx(handle_of(descriptor), {}, &at, FILE_CURRENT);
    return std::cmp_less(at.QuadPart, status.bytes) ? PendingInput::Text : PendingInput::None;
  }
  DWORD waiting = 0;
  if (status.kind != FileStatus::Kind::Pipe ||
      ::PeekNamedPipe(handle_of(descriptor), nullptr, 0, nullptr, &waiting, nullptr) == 0) {
    return PendingInput::None;
  }
  return waiting > 0 ? PendingInput::Text : PendingInput::OpenPipe;
}

std::shared_ptr<void> hide_typing() { return nullptr; }  // a console shows text when it is read

std::unique_ptr<LineEditor> LineEditor::open(boost::asio::io_context& /*context*/,
                                             std::size_t /*history_max*/, NextKey /*next_key*/) {
  return std::make_unique<ConsoleEditor>();
}

}  // namespace murmur::platform
