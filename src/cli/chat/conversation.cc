#include "cli/chat/conversation.h"

#include <algorithm>
#include <utility>

#include "base/assert.h"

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

}  // namespace murmur::cli
