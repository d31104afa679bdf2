#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "cli/ask/attached_file.h"

namespace murmur::cli {

/// A question with its answer.
struct Turn {
  std::string question;
  std::string answer;
  friend bool operator==(const Turn&, const Turn&) = default;
};

/// Returns as many of the newest turns as one request can carry. That is more than a model reads.
[[nodiscard]] std::vector<Turn> newest_turns(std::vector<Turn> turns);

/// The conversation so far. It contains only questions with complete answers. A question without an
/// answer stays open beside it, and can be asked again or dropped.
class Conversation {
 public:
  Conversation() = default;
  Conversation(std::string system, std::vector<Turn> turns);

  /// Returns the system text; empty: none.
  [[nodiscard]] const std::string& system() const { return system_; }
  void set_system(std::string system) { system_ = std::move(system); }

  /// Returns the files that all further questions are about.
  [[nodiscard]] const std::vector<AttachedFile>& files() const { return files_; }
  void set_files(std::vector<AttachedFile> files) {
    files_ = std::move(files);
    for (AttachedFile& file : files_) { file.is_old = true; }
  }
  /// Adds a file, in the place of one with the same path.
  void attach(AttachedFile file);

  [[nodiscard]] const std::vector<Turn>& turns() const { return turns_; }
  /// Returns the current question, or the last one if it got no answer.
  [[nodiscard]] const std::optional<std::string>& open_question() const { return open_; }
  /// Returns the turns before the open question, without the one that it will replace.
  [[nodiscard]] std::vector<Turn> before_question() const;

  /// Opens a question, and replaces one that is open.
  void ask(std::string question);
  /// Opens the last question again: the open one, or else that of the last turn, which remains
  /// until the new answer replaces it. Returns false if there is none.
  [[nodiscard]] bool ask_again();
  /// Completes the open question to a turn. Requires an open question.
  void answer(std::string text);

  /// Removes and returns the last turn, and drops an open question. Returns nothing if there is no
  /// turn.
  std::optional<Turn> undo();
  /// Removes all turns, the files and the open question; keeps the system text.
  void clear();

 private:
  std::string system_;
  std::vector<AttachedFile> files_;
  std::vector<Turn> turns_;
  std::optional<std::string> open_;
  bool replaces_last_ = false;
};

// A conversation as a file: JSON lines, one message each, such as {"role":"user","content":"A
// river?"}. The system message lists the conversation's files: "files":[{"name":...,"path":...}].

/// Returns the conversation's lines, without an open question.
[[nodiscard]] std::string conversation_text(const Conversation& conversation);

/// Parses messages from JSON lines or a JSON array: at most one system message, at the start, then
/// questions (user) and answers (assistant) in turn. The error says which message is wrong.
[[nodiscard]] Result<Conversation> parse_conversation(std::string_view text);

// Both replace "~/" at the start of a path by the home folder. Errors name the path.

/// Writes a file that only its owner may read. Replaces an existing one only if `replaces` is set.
[[nodiscard]] Result<void> save_conversation(const std::string& path,
                                             const Conversation& conversation, bool replaces);

[[nodiscard]] Result<Conversation> load_conversation(const std::string& path);

}  // namespace murmur::cli
