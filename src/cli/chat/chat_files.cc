// The part of ChatSession that manages the conversation's files.
#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "cli/ask/node_request.h"
#include "cli/ask/reading_text.h"
#include "cli/ask/upload.h"
#include "cli/chat/chat_session.h"
#include "cli/chat/typed_paths.h"
#include "cli/terminal/text_width.h"

namespace murmur::cli {

void ChatSession::change_files(const std::string& argument) {
  if (argument == "none") {
    conversation_.set_files({});
  } else if (!argument.empty()) {
    const Result<std::vector<std::string>> paths = typed_paths(argument);
    if (!paths) { return fail("/file: " + paths.error().message); }
    attach(*paths);
    return;
  }
  if (conversation_.files().empty()) { note("no files"); }
  note_files();
}

void ChatSession::note_files() {
  for (const AttachedFile& file : conversation_.files()) {
    note(one_line("file: " + (file.path.empty() ? file.name : file.path)));
  }
}

bool ChatSession::attach(const std::vector<std::string>& paths) {
  if (paths.empty()) { return true; }
  Result<FoundFiles> found = std::ranges::find(paths, "-") == paths.end()
                                 ? find_files(paths)
                                 : Error{"a chat's standard input has its questions; name a file"};
  const Result<NodeAddress> node = found ? find_node_(place_) : found.error();
  if (!node) {
    fail(node.error().message);
    return false;
  }
  note_skipped(found->skipped, screen_.notes);
  const auto lines = upload_files(place_, *node, found->files, screen_.notes);
  if (place_.interrupt.raised()) { return false; }
  if (!lines) {
    (void)report("chat", lines.error());
    has_failed_ = true;
    return false;
  }
  for (const std::string& line : *lines) { note(line); }
  for (AttachedFile& file : found->files) { conversation_.attach(std::move(file)); }
  return true;
}

/// Removes the files of a loaded conversation that are gone, and names all.
void ChatSession::check_loaded_files() {
  std::vector<AttachedFile> files;
  for (const AttachedFile& file : conversation_.files()) {
    std::error_code ignored;
    if (std::filesystem::is_regular_file(file.path, ignored)) {
      files.push_back(file);
    } else {
      fail("the conversation's file " + (file.path.empty() ? file.name : file.path) +
           " is missing; /file PATH adds it from another place");
    }
  }
  conversation_.set_files(std::move(files));
  note_files();
}

void ChatSession::show_reading(const moa::ReadingReport& report) {
  screen_.notes.write("\n" + reading_text(report, screen_.notes.table_columns()));
  if (screen_.is_live && misses_reranker(report) && !std::exchange(has_hinted_, true)) {
    note(std::string(kRerankerHint));
  }
}

}  // namespace murmur::cli
