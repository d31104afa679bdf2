#pragma once

#include <deque>
#include <functional>
#include <mutex>
#include <string>
#include <vector>

#include "slots.h"

namespace murmur::states {

/// Returns a prompt with the date of `now_s` where its template has put that of `then_s`.
[[nodiscard]] std::string with_new_date(std::string prompt, std::string_view chat_template,
                                        std::int64_t then_s, std::int64_t now_s);

/// The prompts that users will probably send next: a chat without its oldest turns, and yesterday's
/// chats with today's date. It reads them in steps so short that nobody waits for one.
class ReadingAhead {
 public:
  /// Makes the server read a prompt, and returns when it has.
  using Read = std::function<void(const Summary& prompt)>;

  /// `slots` must outlive it.
  ReadingAhead(Slots& slots, std::string chat_template)
      : slots_(slots),
        chat_template_(std::move(chat_template)) {}

  /// These two are for any thread.
  void add(Summary prompt);
  void clear();

  /// Returns false if there is nothing to read.
  bool step(const Read& read);

 private:
  void follow_date();

  Slots& slots_;
  std::string chat_template_;
  std::string today_;
  std::mutex mutex_;
  std::deque<Summary> prompts_;  // the newest first
};

}  // namespace murmur::states
