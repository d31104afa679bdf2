#include "cli/chat/edited_lines.h"

#include <histedit.h>
#include <sys/stat.h>

#include <boost/asio/signal_set.hpp>
#include <cerrno>
#include <clocale>
#include <csignal>
#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <system_error>
#include <utility>

#include "base/text.h"
#include "cli/chat/line_source.h"
#include "platform/files.h"

namespace murmur::cli {
namespace {

std::string escaped(std::string_view entry) {
  std::string line;
  for (const char letter : entry) {
    if (letter == '\n') {
      line += "\\n";
    } else if (letter == '\\') {
      line += "\\\\";
    } else {
      line += letter;
    }
  }
  return line;
}

std::string unescaped(std::string_view line) {
  std::string entry;
  for (std::size_t at = 0; at < line.size(); ++at) {
    if (line[at] != '\\' || at + 1 == line.size()) {
      entry += line[at];
      continue;
    }
    ++at;
    entry += line[at] == 'n' ? '\n' : line[at];
  }
  return entry;
}

}  // namespace

LineHistory::LineHistory(std::string_view text) {
  while (!text.empty()) {
    const std::size_t end = text.find('\n');
    add(unescaped(text.substr(0, end)));
    text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
  }
}

bool LineHistory::add(std::string_view entry) {
  // One large paste must not replace all other entries.
  constexpr std::size_t kEntryBytesMax = kBytesMax / 16;
  if (entry.empty() || entry.size() > kEntryBytesMax) { return false; }
  if (entry.find('\0') != std::string_view::npos) { return false; }
  if (!entries_.empty() && entries_.back() == entry) { return false; }
  entries_.emplace_back(entry);
  bytes_ += entry.size();
  while (entries_.size() > kEntriesMax || bytes_ > kBytesMax) {
    bytes_ -= entries_.front().size();
    entries_.pop_front();
  }
  return true;
}

std::string LineHistory::text() const {
  std::string text;
  for (const std::string& entry : entries_) { text += escaped(entry) + "\n"; }
  return text;
}

namespace {

constexpr std::size_t kHistoryFileBytesMax = 4 * LineHistory::kBytesMax;
constexpr std::string_view kBracketPastes = "\x1b[?2004h";
constexpr std::string_view kDoNotBracketPastes = "\x1b[?2004l";

}  // namespace

/// The objects of libedit, and the state for its callbacks.
struct EditedLines::Editor {
  Editor(boost::asio::io_context& context, const Interrupt& interrupt)
      : input(context, interrupt),
        changes(context, SIGWINCH, SIGCONT) {}
  ~Editor() {
    if (line_editor != nullptr) { ::el_end(line_editor); }
    if (history != nullptr) { ::history_end(history); }
  }
  Editor(const Editor&) = delete;
  Editor& operator=(const Editor&) = delete;

  [[nodiscard]] bool init();
  void bind_keys() const;
  void watch_terminal();
  int read(wchar_t* into);
  [[nodiscard]] std::string text_so_far() const;

  static Editor& of(EditLine* line_editor) {
    void* editor = nullptr;
    ::el_get(line_editor, EL_CLIENTDATA, &editor);
    return *static_cast<Editor*>(editor);
  }

  StandardInput input;
  boost::asio::signal_set changes;
  TypedText typed;
  EditLine* line_editor = nullptr;
  History* history = nullptr;
  std::string prompt;
  bool is_editing = false;
  StandardInput::Got last_got = StandardInput::Got::Bytes;
  std::string interrupted_text;
};

bool EditedLines::Editor::init() {
  // libedit measures columns with the locale; our texts are always UTF-8.
  std::setlocale(LC_CTYPE, "C.UTF-8");  // NOLINT(concurrency-mt-unsafe): there is one thread
  history = ::history_init();
  line_editor = ::el_init("murmur", stdin, stdout, stderr);
  if (history == nullptr || line_editor == nullptr) { return false; }
  HistEvent event{};
  ::history(history, &event, H_SETSIZE, static_cast<int>(LineHistory::kEntriesMax));
  ::el_set(line_editor, EL_CLIENTDATA, this);
  ::el_set(line_editor, EL_HIST, ::history, history);
  ::el_set(
      line_editor, EL_PROMPT, +[](EditLine* editor) -> char* { return of(editor).prompt.data(); });
  ::el_set(
      line_editor, EL_GETCFN,
      +[](EditLine* editor, wchar_t* into) { return of(editor).read(into); });
  bind_keys();
  ::el_source(line_editor, nullptr);  // ~/.editrc, which may override our settings
  watch_terminal();
  return true;
}

void EditedLines::Editor::bind_keys() const {
  ::el_set(line_editor, EL_EDITOR, "emacs");
  ::el_set(
      line_editor, EL_ADDFN, "insert-line-feed", "Begin a new line",
      +[](EditLine* editor, wint_t) -> unsigned char {
        return ::el_winsertstr(editor, L"\n") == 0 ? CC_REFRESH : CC_ERROR;
      });
  const wchar_t pasted[]{static_cast<wchar_t>(kPastedLineFeed), L'\0'};
  ::el_wset(line_editor, EL_BIND, pasted, L"insert-line-feed", nullptr);
  ::el_set(line_editor, EL_BIND, "\x1b\n", "insert-line-feed", nullptr);  // Alt+Enter
  ::el_set(line_editor, EL_BIND, "\x1b\r", "insert-line-feed", nullptr);
  ::el_set(line_editor, EL_BIND, "\t", "ed-insert", nullptr);
  ::el_set(line_editor, EL_BIND, "^R", "em-inc-search-prev", nullptr);
}

// Handles a new size, and the return from a stop, during which the shell has used the terminal.
void EditedLines::Editor::watch_terminal() {
  changes.async_wait([this](boost::system::error_code error, int signal) {
    if (error) { return; }
    watch_terminal();
    if (!is_editing) { return; }  // libedit checks both when it starts
    ::el_resize(line_editor);
    if (signal != SIGCONT) { return; }
    ::el_set(line_editor, EL_PREP_TERM, 0);
    ::el_set(line_editor, EL_PREP_TERM, 1);
    ::el_set(line_editor, EL_REFRESH);
  });
}

std::string EditedLines::Editor::text_so_far() const {
  const LineInfo* line = ::el_line(line_editor);
  return {line->buffer, line->lastchar};
}

// Returns what libedit expects: 1 for a character, 0 at the end, -1 for an error.
int EditedLines::Editor::read(wchar_t* into) {
  for (;;) {
    if (const std::optional<char32_t> character = typed.next()) {
      *into = static_cast<wchar_t>(*character);
      return 1;
    }
    std::string bytes;
    last_got = input.read(bytes);
    if (last_got == StandardInput::Got::End) { return 0; }
    if (last_got == StandardInput::Got::Interrupt) {
      interrupted_text = text_so_far();
      typed = {};
      return -1;
    }
    typed.add(bytes);
  }
}

Result<std::unique_ptr<EditedLines>> EditedLines::open(boost::asio::io_context& context,
                                                       const Interrupt& interrupt, Output& output,
                                                       std::string history_file) {
  auto editor = std::make_unique<Editor>(context, interrupt);
  if (!editor->init()) { return Error{"lines cannot be edited on this terminal"}; }
  return std::unique_ptr<EditedLines>(
      new EditedLines(std::move(editor), output, std::move(history_file)));
}

EditedLines::EditedLines(std::unique_ptr<Editor> editor, Output& output, std::string history_file)
    : editor_(std::move(editor)),
      output_(output),
      history_file_(std::move(history_file)) {
  load_history();
}
EditedLines::~EditedLines() = default;

void EditedLines::load_history() {
  if (history_file_.empty() || !std::filesystem::exists(history_file_)) { return; }
  const Result<std::string> text = read_private_file(history_file_, kHistoryFileBytesMax);
  if (!text) {
    history_problem_ = text.error().message;
    history_file_.clear();
    return;
  }
  history_ = LineHistory(*text);
  HistEvent event{};
  for (const std::string& entry : history_.entries()) {
    ::history(editor_->history, &event, H_ENTER, entry.c_str());
  }
}

TypedLine EditedLines::next(bool goes_on) {
  using enum TypedLine::Kind;
  editor_->prompt = goes_on ? "… " : "> ";
  editor_->last_got = StandardInput::Got::Bytes;
  // Must precede the prompt, or the terminal would still process text that is typed at once.
  ::el_set(editor_->line_editor, EL_PREP_TERM, 1);
  output_.write(kBracketPastes);
  editor_->is_editing = true;
  int length = 0;
  const char* const line = ::el_gets(editor_->line_editor, &length);
  editor_->is_editing = false;
  output_.write(kDoNotBracketPastes);
  if (line == nullptr || length <= 0) {
    output_.write("\n");
    const bool interrupted = editor_->last_got == StandardInput::Got::Interrupt;
    return interrupted ? TypedLine{Interrupt, std::move(editor_->interrupted_text)}
                       : TypedLine{End, {}};
  }
  std::string text(line, static_cast<std::size_t>(length));
  if (text.ends_with('\n')) { text.pop_back(); }
  return {Text, std::move(text)};
}

void EditedLines::remember(std::string_view input) {
  if (!history_.add(input)) { return; }
  HistEvent event{};
  ::history(editor_->history, &event, H_ENTER, history_.entries().back().c_str());
  if (history_file_.empty()) { return; }
  const std::string folder = std::filesystem::path(history_file_).parent_path();
  Result<void> kept = make_state_folder(folder) ? write_private_file(history_file_, history_.text())
                                                : Error{"cannot make the folder " + folder};
  if (kept) { return; }
  history_problem_ = kept.error().message;
  history_file_.clear();
}

std::string EditedLines::take_history_problem() { return std::exchange(history_problem_, {}); }

namespace {

constexpr std::string_view kPasteBegins = "\x1b[200~";
constexpr std::string_view kPasteEnds = "\x1b[201~";

std::size_t typed_length(unsigned char lead) {
  if (lead < 0xc0U || lead >= 0xf8U) { return 1; }
  if (lead < 0xe0U) { return 2; }
  return lead < 0xf0U ? 3 : 4;
}

bool is_control_key(char32_t character) {
  return character < 0x20 || (character >= 0x7f && character < 0xa0);
}

}  // namespace

bool TypedText::skip(std::string_view mark) {
  if (!bytes_.starts_with(mark)) { return false; }
  bytes_.erase(0, mark.size());
  return true;
}

std::optional<char32_t> TypedText::take_character() {
  if (bytes_.empty()) { return std::nullopt; }
  const auto lead = static_cast<unsigned char>(bytes_.front());
  const std::size_t length = typed_length(lead);
  if (bytes_.size() < length) { return std::nullopt; }
  const CodePoint character = first_code_point(bytes_);
  bytes_.erase(0, character.size);
  return character.code;
}

std::optional<char32_t> TypedText::next() {
  for (;;) {
    if (!pasting_) {
      if (!skip(kPasteBegins)) { return take_character(); }
      pasting_ = true;
    }
    if (skip(kPasteEnds)) {
      pasting_ = false;
      continue;
    }
    if (kPasteEnds.starts_with(bytes_)) { return std::nullopt; }  // the rest of the mark may follow
    const std::optional<char32_t> character = take_character();
    if (character == U'\r' || character == U'\n') {
      if (character == U'\r') { (void)skip("\n"); }
      return kPastedLineFeed;
    }
    if (!character || character == U'\t' || !is_control_key(*character)) { return character; }
  }
}

std::string state_folder() {
  // NOLINTBEGIN(concurrency-mt-unsafe): no thread changes the environment
  const char* const state_home = std::getenv("XDG_STATE_HOME");
  const char* const home = std::getenv("HOME");
  // NOLINTEND(concurrency-mt-unsafe)
  // A relative path must be ignored (XDG Base Directory Specification).
  if (state_home != nullptr && *state_home == '/') { return std::string(state_home) + "/murmur"; }
  if (home != nullptr && *home == '/') { return std::string(home) + "/.local/state/murmur"; }
  return {};
}

bool make_state_folder(const std::string& folder) {
  std::error_code ignored;
  std::filesystem::create_directories(std::filesystem::path(folder).parent_path(), ignored);
  return ::mkdir(folder.c_str(), S_IRWXU) == 0 || errno == EEXIST;
}

}  // namespace murmur::cli
