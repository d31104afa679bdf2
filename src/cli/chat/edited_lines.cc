#include "cli/chat/edited_lines.h"

#include <boost/algorithm/string/replace.hpp>
#include <cstddef>
#include <filesystem>
#include <utility>

#include "base/mime.h"
#include "base/text.h"
#include "cli/chat/line_source.h"
#include "platform/files.h"
#include "platform/process.h"

namespace murmur::cli {
namespace {

std::string escaped(std::string entry) {
  boost::replace_all(entry, "\\", "\\\\");
  boost::replace_all(entry, "\n", "\\n");
  return entry;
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
  while (!text.empty()) { add(unescaped(take_before(text, "\n"))); }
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

}  // namespace

Result<std::unique_ptr<EditedLines>> EditedLines::open(boost::asio::io_context& context,
                                                       const Interrupt& interrupt, Output& output,
                                                       std::string history_file) {
  std::unique_ptr<EditedLines> lines(
      new EditedLines(context, interrupt, output, std::move(history_file)));
  if (!lines->editor_) { return Error{"lines cannot be edited on this terminal"}; }
  lines->load_history();
  return lines;
}

EditedLines::EditedLines(boost::asio::io_context& context, const Interrupt& interrupt,
                         Output& output, std::string history_file)
    : context_(context),
      interrupt_(interrupt),
      editor_(platform::LineEditor::open(context, LineHistory::kEntriesMax,
                                         [this] { return next_key(); })),
      output_(output),
      history_file_(std::move(history_file)) {}

std::optional<char32_t> EditedLines::next_key() {
  for (;;) {
    if (const std::optional<char32_t> character = typed_.next()) { return character; }
    std::string bytes;
    if (input_.read(bytes) != StandardInput::Got::Bytes) {
      typed_ = {};
      return std::nullopt;
    }
    typed_.add(bytes);
  }
}

void EditedLines::load_history() {
  if (history_file_.empty() || !std::filesystem::exists(history_file_)) { return; }
  const Result<std::string> text = read_private_file(history_file_, kHistoryFileBytesMax);
  if (!text) {
    history_problem_ = text.error().message;
    history_file_.clear();
    return;
  }
  history_ = LineHistory(*text);
  for (const std::string& entry : history_.entries()) { editor_->remember(entry); }
}

TypedLine EditedLines::next(bool goes_on) {
  using enum TypedLine::Kind;
  auto [text, is_whole] = editor_->edit(goes_on ? "… " : "> ");
  if (is_whole) { return {Text, std::move(text)}; }
  output_.write("\n");
  context_.poll();
  return interrupt_.raised() ? TypedLine{Interrupt, std::move(text)} : TypedLine{End, {}};
}

void EditedLines::remember(std::string_view input) {
  if (!history_.add(input)) { return; }
  editor_->remember(history_.entries().back());
  if (history_file_.empty()) { return; }
  const std::string folder = std::filesystem::path(history_file_).parent_path().string();
  Result<void> kept = make_private_folders(folder)
                          ? write_private_file(history_file_, history_.text())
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
  const std::string folder = platform::user_folder("XDG_STATE_HOME", "/.local/state");
  return folder.empty() ? "" : folder + "/murmur";
}

}  // namespace murmur::cli
