#pragma once

#include <cstdint>
#include <set>
#include <string_view>
#include <vector>

#include "answers/reading/inquiry.h"
#include "answers/run/reading_memory.h"

namespace murmur::moa {

/// A chat as its model sees it. Each text stands before the question for which it was first shown,
/// so the prompt only grows at its end, and the engine's cache holds.
class Transcript {
 public:
  /// Recalls what the earlier turns were shown. The inquiry must outlive it.
  Transcript(Inquiry& inquiry, const ReadingMemory& memory);

  /// Shows every file whole.
  void show_all();
  /// Shows those of these passages that it lacks. Without room for them, they replace all others.
  void show(const std::vector<std::uint32_t>& passages);
  /// Tells the model in this turn to keep to the text.
  void ask_for_fact() { turns_.back().asks_fact = true; }

  [[nodiscard]] std::set<std::uint32_t> passages() const;
  [[nodiscard]] std::vector<document::Range> ranges() const;
  /// Returns the passages that the last show() or show_all() added, which no cache has.
  [[nodiscard]] const std::vector<document::Range>& unread() const { return unread_; }

  /// Returns the prompt. A help puts its `ask` in place of the question.
  [[nodiscard]] prompt::Conversation conversation(std::string_view ask = {}) const;
  /// Notes the texts and the leader for the next turn.
  void remember(ReadingMemory& memory) const;

 private:
  using Block = std::vector<document::Range>;
  struct Turn {
    std::vector<Block> blocks;
    bool asks_fact = false;
  };

  [[nodiscard]] bool is_whole_file(const Block& block) const;
  [[nodiscard]] std::uint64_t tokens() const;
  void clear();

  Inquiry* inquiry_;
  std::vector<Turn> turns_;  // for each of Inquiry::turn_keys()
  Block unread_;
  bool shows_all_ = false;
};

}  // namespace murmur::moa
