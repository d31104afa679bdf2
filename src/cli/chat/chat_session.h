#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/say.h"
#include "cli/ask/answer_reader.h"
#include "cli/ask/ask_node.h"
#include "cli/ask/talk.h"
#include "cli/chat/chat_command.h"
#include "cli/chat/conversation.h"
#include "cli/terminal/output.h"

namespace murmur::cli {

/// The commands of `murmur chat`.
enum class ChatVerb {
  Help,
  Trace,
  Plan,
  Model,
  Layers,
  FanOut,
  Samples,
  Aggregator,
  System,
  File,
  Right,
  Wrong,
  Retry,
  Settle,
  Undo,
  Clear,
  Save,
  Replace,
  Load,
  Quit,
};

struct ChatCommand {
  ChatVerb verb = ChatVerb::Help;
  std::string argument;  ///< empty: none was given
};

/// Returns whether an input is a command instead of a question: it begins with a slash.
[[nodiscard]] inline bool is_chat_command(std::string_view input) { return input.starts_with('/'); }

/// Parses an input such as "/plan moa". The error names the closest command, or the correct usage.
[[nodiscard]] Result<ChatCommand> parse_chat_command(std::string_view input);

/// Returns all commands, one per line, and the rules for other input.
[[nodiscard]] std::string chat_help();

/// The outputs of a chat.
struct ChatScreen {
  Output& answers;       ///< for the models' answers
  Output& notes;         ///< for the chat's own messages; on a terminal in the same place
  bool is_live = false;  ///< on a terminal: shows growing proposals
};

/// A chat with one node: executes each input.
class ChatSession {
 public:
  /// Everything that `place` and `screen` refer to must outlive this object.
  ChatSession(AskPlace place, ChatScreen screen, FindNode find_node, ChatOptions options);

  /// Asks the question, or runs the command. Returns false if the user wants to leave.
  [[nodiscard]] bool take(const std::string& input);
  /// Uploads files and folders for all further questions. If that fails, says why, attaches none
  /// of them and returns false.
  bool attach(const std::vector<std::string>& paths);
  /// Returns whether any question got no answer, or any command failed.
  [[nodiscard]] bool has_failed() const { return has_failed_; }

 private:
  void ask(const std::string& question);
  void ask_open_question();
  [[nodiscard]] Result<Answer, AskFailure> ask_watched(const Result<NodeAddress>& node,
                                                       Question& question) const;
  void run(const ChatCommand& command);
  void trace(const std::string& argument);
  void show_trace();
  void set_word(const std::string& name, std::string& word, const FlagValue& value,
                const std::string& argument);
  void set_number(const std::string& name, std::optional<std::uint32_t>& number,
                  const FlagValue& value, const std::string& argument);
  [[nodiscard]] bool change(const std::string& name, const FlagValue& value,
                            const std::string& argument);
  [[nodiscard]] bool change_setting(const std::string& name, const FlagValue& value,
                                    const std::string& argument);
  void note_setting(const std::string& name, const std::string& value);
  void set_system(const std::string& text);
  void note_unread(const Answer& answer, std::size_t turns_not_sent);
  void note_remarks(const NodeAddress& node, const Answer& answer);
  void choose_plan(const std::string& name);
  void choose_model(const std::string& name);
  void judge(bool is_right);
  void change_files(const std::string& argument);
  void note_files();
  void read_ahead(const NodeAddress& node);
  void check_loaded_files();
  void show_reading(const moa::ReadingReport& report);
  void retry();
  void settle();
  void undo();
  void clear();
  void save(const std::string& path, bool replaces);
  void load(const std::string& path);
  [[nodiscard]] Question question_after(std::vector<Turn> turns) const;
  void note(const std::string& text);
  void fail(const std::string& message);

  AskPlace place_;
  ChatScreen screen_;
  FindNode find_node_;
  Question settings_;
  bool traces_;
  Conversation conversation_;
  std::optional<net::HttpClient> reading_ahead_;
  std::optional<Answer> last_answer_;
  std::size_t turns_not_read_ = 0;  // by the model of the last answer
  std::vector<Sentence> remarks_;   // on the last answer
  bool has_failed_ = false;
  bool has_hinted_ = false;  // at the reranker
};

}  // namespace murmur::cli
