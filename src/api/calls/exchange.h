#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/calls/answer.h"
#include "api/calls/decision.h"
#include "api/calls/forced_call.h"
#include "api/calls/questions.h"
#include "api/calls/request.h"

namespace murmur::calls {

/// How an engine can be made to write a call.
enum class Forcing : std::uint8_t {
  OwnTag,  ///< the bundled engine, which reads `murmur_calls` and answers questions
  Choice,  ///< the server honours `tool_choice`
  Schema,  ///< see ForcedCall
};

struct Means {
  Forcing forcing = Forcing::Schema;
  bool is_plan = false;
  bool decides = false;  ///< the model gains by a decision
  bool has_default_temperature = false;
  std::uint64_t owner = 0;  ///< of the request's text
};

/// All that passes between a node and its engine for one answer with tools or a schema. The caller
/// takes next() until that is the end, and hands in what the engine replies.
class Exchange {
 public:
  struct Step {
    enum class Kind : std::uint8_t {
      Ask,    ///< `text` is a question for answer()
      Write,  ///< `text` is a chat completion, whose chunks take() gets
      End,    ///< the client gets the `chunks`
      Fail,   ///< `text` says why the answer is wrong
    };
    Kind kind = Kind::End;
    std::string text = {};
    std::vector<std::string> chunks = {};
  };

  /// Returns null if the chat completion has neither tools nor a schema. `known` must outlive it.
  [[nodiscard]] static std::unique_ptr<Exchange> of(std::string_view request, const Means& means,
                                                    KnownTools& known);
  Exchange(std::string_view request, const Means& means, KnownTools& known);

  [[nodiscard]] Step next();
  /// Takes the reply to a question. Without a useful one, the model decides by itself.
  void answer(std::string_view reply);
  /// Returns the chunks that the client gets now.
  [[nodiscard]] std::vector<std::string> take(std::string_view chunk);
  /// Returns whether the rest of this attempt is of no use, so that the caller may hang up.
  [[nodiscard]] bool has_enough() const;

 private:
  [[nodiscard]] Step write(Choice choice);
  [[nodiscard]] std::string wishes(const std::vector<std::string>& only) const;
  [[nodiscard]] Step judge();
  [[nodiscard]] bool repeats() const;
  [[nodiscard]] std::optional<std::string> fault() const;

  std::string request_;
  JsonReader reader_;
  const Field root_;
  Means means_;
  const std::vector<Field> demanded_;
  const bool is_offered_;
  const bool has_form_;  // a schema, or any JSON
  /// It asks for several answers at once, which pass unread.
  const bool has_several_;
  Questions questions_;
  std::optional<Decision> decision_;

  Choice choice_;
  std::optional<ForcedCall> by_schema_;
  std::optional<Answer> answer_;
  std::optional<std::size_t> cached_tokens_;  // of the first attempt
  int attempts_ = 0;
  bool has_warned_ = false;  // of a repeated call
};

}  // namespace murmur::calls
