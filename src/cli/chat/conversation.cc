#include "cli/chat/conversation.h"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <system_error>
#include <utility>
#include <vector>

#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "base/key_spelling.h"
#include "base/mime.h"
#include "base/result.h"
#include "base/text.h"
#include "cli/terminal/layout.h"
#include "platform/files.h"
#include "platform/process.h"
#include "platform/text_files.h"

namespace murmur::cli {

std::vector<Turn> newest_turns(std::vector<Turn> turns) {
  // A node takes 10,000 messages and, by default, 4 MiB. JSON's escapes and the question need room.
  constexpr std::size_t kTurnsMax = 4000;
  constexpr std::size_t kBytesMax = 3U << 19U;
  std::size_t bytes = 0;
  auto first = turns.end();
  while (first != turns.begin() && static_cast<std::size_t>(turns.end() - first) < kTurnsMax) {
    bytes += (first - 1)->question.size() + (first - 1)->answer.size();
    if (bytes > kBytesMax) { break; }
    --first;
  }
  turns.erase(turns.begin(), first);
  return turns;
}

Conversation::Conversation(std::string system, std::vector<Turn> turns)
    : system_(std::move(system)),
      turns_(std::move(turns)) {}

std::vector<Turn> Conversation::before_question() const {
  return {turns_.begin(), replaces_last_ ? turns_.end() - 1 : turns_.end()};
}

void Conversation::attach(AttachedFile file) {
  const auto same = std::ranges::find(files_, file.path, &AttachedFile::path);
  if (file.path.empty() || same == files_.end()) {
    files_.push_back(std::move(file));
  } else {
    *same = std::move(file);
  }
}

void Conversation::ask(std::string question) {
  open_ = std::move(question);
  replaces_last_ = false;
}

bool Conversation::ask_again() {
  if (open_) { return true; }
  if (turns_.empty()) { return false; }
  open_ = turns_.back().question;
  replaces_last_ = true;
  return true;
}

void Conversation::answer(std::string text) {
  MURMUR_ASSERT(open_.has_value());
  if (replaces_last_) { turns_.pop_back(); }
  turns_.push_back({std::move(*open_), std::move(text)});
  open_.reset();
  replaces_last_ = false;
}

std::optional<Turn> Conversation::undo() {
  open_.reset();
  replaces_last_ = false;
  if (turns_.empty()) { return std::nullopt; }
  Turn last = std::move(turns_.back());
  turns_.pop_back();
  return last;
}

void Conversation::clear() { *this = Conversation(std::move(system_), {}); }

namespace {

namespace json = boost::json;

std::string message_line(std::string_view role, const std::string& content) {
  openai::JsonWriter out;
  out.begin_object().member("role", role).member("content", content).end_object();
  return out.take() + "\n";
}

std::string system_line(const Conversation& conversation) {
  if (conversation.files().empty()) {
    return conversation.system().empty() ? "" : message_line("system", conversation.system());
  }
  openai::JsonWriter out;
  out.begin_object().member("role", "system").member("content", conversation.system());
  out.key("files").begin_array();
  for (const AttachedFile& file : conversation.files()) {
    out.begin_object().member("name", file.name).member("path", file.path).end_object();
  }
  out.end_array().end_object();
  return out.take() + "\n";
}

/// Ignores the "files" of other programs, which have another form.
std::vector<AttachedFile> listed_files(const json::object& message) {
  std::vector<AttachedFile> files;
  const json::value* const listed = message.if_contains("files");
  if (listed == nullptr || !listed->is_array()) { return files; }
  for (const json::value& entry : listed->get_array()) {
    if (!entry.is_object() || !entry.get_object().contains("path")) { continue; }
    const std::string path(text_at(entry.get_object(), "path"));
    const std::string name = one_line(text_at(entry.get_object(), "name"));
    files.push_back({.name = name.empty() ? one_line(path) : name, .path = path});
  }
  return files;
}

std::string nth(std::size_t index) { return "message " + std::to_string(index + 1); }

Result<json::array> parse_lines(std::string_view text) {
  json::array messages;
  while (!text.empty()) {
    const std::string_view line = take_before(text, "\n");
    if (trimmed(line).empty()) { continue; }
    boost::system::error_code broken;
    messages.push_back(json::parse(line, broken));
    if (broken) { return Error{nth(messages.size() - 1) + " is not JSON: " + broken.message()}; }
  }
  return messages;
}

Result<json::array> parse_messages(std::string_view text) {
  if (!trimmed(text).starts_with('[')) { return parse_lines(text); }
  boost::system::error_code broken;
  json::value messages = json::parse(text, broken);
  if (broken) { return Error{"it is not JSON: " + broken.message()}; }
  return std::move(messages.as_array());
}

/// Builds the conversation from its messages.
class Assembly {
 public:
  Result<void> take(const json::value& message) {
    const json::object* fields = message.if_object();
    const json::value* content = fields == nullptr ? nullptr : value_of_key(*fields, "content");
    if (content == nullptr || !content->is_string()) {
      return Error{"is not an object with a text as its \"content\""};
    }
    const json::value* const named = value_of_key(*fields, "role");
    const std::string role(named != nullptr && named->is_string() ? named->get_string() : "");
    std::string text(content->get_string());
    if (is_same_key(role, "system") && is_first_) {
      system_ = std::move(text);
      files_ = listed_files(*fields);
    } else if (is_same_key(role, "user") && !question_) {
      question_ = std::move(text);
    } else if (is_same_key(role, "assistant") && question_) {
      turns_.push_back({std::move(*question_), std::move(text)});
      question_.reset();
    } else {
      return Error{"has the role \"" + role + "\" out of turn"};
    }
    is_first_ = false;
    return {};
  }
  Result<Conversation> finish() {
    if (question_) { return Error{"its last question has no answer"}; }
    Conversation conversation(std::move(system_), std::move(turns_));
    conversation.set_files(std::move(files_));
    return conversation;
  }

 private:
  bool is_first_ = true;
  std::string system_;
  std::vector<AttachedFile> files_;
  std::vector<Turn> turns_;
  std::optional<std::string> question_;
};

constexpr std::size_t kConversationBytesMax = 32U << 20U;  // no node accepts more

std::string with_home(const std::string& path) {
  const std::string home = platform::home_folder();
  return path.starts_with("~/") && !home.empty() ? home + path.substr(1) : path;
}

}  // namespace

std::string conversation_text(const Conversation& conversation) {
  std::string text = system_line(conversation);
  for (const Turn& turn : conversation.turns()) {
    text += message_line("user", turn.question) + message_line("assistant", turn.answer);
  }
  return text;
}

Result<Conversation> parse_conversation(std::string_view text) {
  const Result<json::array> messages = parse_messages(text);
  if (!messages) { return messages.error(); }
  Assembly assembly;
  for (std::size_t index = 0; index < messages->size(); ++index) {
    if (const Result<void> taken = assembly.take((*messages)[index]); !taken) {
      return Error{nth(index) + " " + taken.error().message};
    }
  }
  return assembly.finish();
}

Result<void> save_conversation(const std::string& path, const Conversation& conversation,
                               bool replaces) {
  const std::string place = with_home(path);
  std::error_code ignored;
  const std::filesystem::file_status there = std::filesystem::symlink_status(place, ignored);
  if (std::filesystem::exists(there)) {
    if (!replaces) { return Error{path + " already exists; /save! replaces it"}; }
    // A rename would put a file in the place of a device or a link, which nobody means.
    if (!std::filesystem::is_regular_file(there)) { return Error{path + " is not a regular file"}; }
  }
  return write_private_file(place, conversation_text(conversation));
}

Result<Conversation> load_conversation(const std::string& path) {
  const Result<std::string> text = read_text_file(with_home(path), kConversationBytesMax);
  if (!text) { return text.error(); }
  Result<Conversation> conversation = parse_conversation(*text);
  if (!conversation) { return Error{path + ": " + conversation.error().message}; }
  return conversation;
}

}  // namespace murmur::cli
