#include "cli/chat/chat_files.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <system_error>
#include <utility>

#include "cli/ask/node_request.h"
#include "cli/ask/reading_view.h"
#include "cli/ask/upload.h"
#include "cli/chat/chat_session.h"
#include "cli/terminal/layout.h"
#include "platform/process.h"

// The part of ChatSession that manages the conversation's files, and the paths typed for them.

namespace murmur::cli {
namespace {

std::string below_home(const std::string& path, const std::string& home) {
  const bool has_tilde = path == "~" || path.starts_with("~/");
  return has_tilde && !home.empty() ? home + path.substr(1) : path;
}

}  // namespace

Result<std::vector<std::string>> split_paths(std::string_view line, const std::string& home) {
  std::vector<std::string> paths(1);
  char quote = '\0';
  for (std::size_t at = 0; at < line.size(); ++at) {
    const char c = line[at];
    constexpr bool kEscapes =
        platform::kSystem != platform::System::Windows;  // there it parts a path
    if (kEscapes && c == '\\' && quote != '\'' && at + 1 < line.size()) {
      paths.back() += line[++at];
    } else if (quote == '\0' && (c == '"' || c == '\'')) {
      quote = c;
    } else if (c == quote) {
      quote = '\0';
    } else if (quote == '\0' && (c == ' ' || c == '\t' || c == '\n')) {
      paths.emplace_back();
    } else {
      paths.back() += c;
    }
  }
  if (quote != '\0') { return Error{std::string("the closing ") + quote + " is missing"}; }
  std::erase(paths, "");
  if (paths.empty()) { return Error{"the path is empty"}; }
  for (std::string& path : paths) { path = below_home(path, home); }
  return paths;
}

Result<std::vector<std::string>> typed_paths(const std::string& line) {
  const std::string home = platform::home_folder();
  std::error_code ignored;
  const std::string whole = below_home(line, home);
  if (std::filesystem::exists(whole, ignored)) { return std::vector<std::string>{whole}; }
  return split_paths(line, home);
}

void ChatSession::change_files(const std::string& argument) {
  if (argument == "none") {
    conversation_.set_files({});
    reading_ahead_.reset();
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
  if (screen_.is_live) { read_ahead(*node); }
  return true;
}

/// Lets the node read short files while the user types the question.
void ChatSession::read_ahead(const NodeAddress& node) {
  reading_ahead_.reset();
  if (const auto question = question_ahead(question_after(conversation_.turns()))) {
    reading_ahead_ = ask_in_background(place_, node, *question);
  }
}

/// Removes the files of a loaded conversation that are gone, and names all.
void ChatSession::check_loaded_files() {
  std::vector<AttachedFile> files;
  for (const AttachedFile& file : conversation_.files()) {
    std::error_code ignored;
    if (file.path.starts_with(kLibraryScheme)) {
      if (const auto library = find_files({file.path})) { files.push_back(library->files.front()); }
    } else if (std::filesystem::is_regular_file(file.path, ignored)) {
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
  const std::string text =
      reading_text(report, screen_.notes.table_columns(), screen_.notes.is_terminal());
  if (!text.empty()) { screen_.notes.write("\n" + text); }
  if (screen_.is_live && misses_reranker(report) && !std::exchange(has_hinted_, true)) {
    note(std::string(kRerankerHint));
  }
}

}  // namespace murmur::cli
