#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/calls/forced_call.h"
#include "api/calls/request.h"

namespace murmur::calls {

/// Reads the chunks of one attempt at an answer, and holds back what may yet be taken back: its
/// end, and what the rules say.
class Answer {
 public:
  struct Rules {
    std::vector<Field> tools = {};  ///< their reader must outlive the answer
    std::size_t held_bytes = 0;     ///< of calls; beyond these, they stream
    std::size_t held_words = 0;     ///< likewise, in bytes
    bool takes_one_call = false;
    bool drops_words = false;
    bool has_role = false;  ///< the client has it already, and some join two into one word
  };
  explicit Answer(Rules rules) : rules_(std::move(rules)) {}

  /// Returns the chunks that the client gets now. Requires them in their order.
  [[nodiscard]] std::vector<std::string> take(std::string_view given);
  /// Returns all that was held back, except a call that is cut off. The usage counts at most
  /// `cached_tokens`: later attempts find their prompt in the cache.
  [[nodiscard]] std::vector<std::string> rest(std::optional<std::size_t> cached_tokens);

  [[nodiscard]] const std::string& text() const { return text_; }
  [[nodiscard]] const std::vector<Call>& calls() const { return calls_; }
  [[nodiscard]] const std::string& finish_reason() const { return finish_reason_; }
  [[nodiscard]] std::optional<std::size_t> cached_tokens() const { return cached_tokens_; }
  /// Returns whether the client has a part of a call.
  [[nodiscard]] bool has_streamed_calls() const { return has_streamed_; }

 private:
  /// Notes the pieces of calls, and returns those that the client gets now, as a list.
  std::string take_pieces(const std::vector<Field>& pieces);
  [[nodiscard]] std::string all_calls() const;
  [[nodiscard]] std::string typed(const Call& call) const;

  Rules rules_;
  ToolCallNumbers numbers_;
  std::string text_;
  std::vector<Call> calls_;
  std::size_t bytes_ = 0;  // of the calls
  bool has_streamed_ = false;
  std::size_t sent_ = 0;  // of the text
  std::string finish_reason_;
  std::optional<std::size_t> cached_tokens_;
  std::vector<std::string> end_;  // from the chunk with the finish reason on
};

}  // namespace murmur::calls
