#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/calls/questions.h"
#include "api/calls/request.h"

namespace murmur::calls {

/// Says what a model may write in one attempt at an answer.
struct Choice {
  enum class Kind : std::uint8_t {
    Own,    ///< whatever it likes
    Calls,  ///< it begins with its tag for calls, after which it may still refuse
    Words,
  };
  Kind kind = Kind::Own;
  std::vector<std::string> tools = {};  ///< for Calls
  std::string note = {};                ///< for the model, after the last message
  std::string doubted = {};             ///< the tool to return to, if none of the others is better
  std::string unnamed = {};  ///< for Calls: a tool that must now get the argument `needed`
  std::string needed = {};
  bool is_look = false;      ///< for Calls: the first attempt, with tools that fit a question
  bool may_be_bare = false;  ///< for Calls: the message is known to name no thing
  bool may_guess = false;    ///< for Calls: nothing has warned it of made-up arguments
  bool is_prose = false;     ///< for Words: the model may not write its call as JSON

  friend bool operator==(const Choice&, const Choice&) = default;
};

/// Decides between acting, looking something up and answering, for a request that offers tools. It
/// changes no call: it only lets the model choose, or choose again, among fewer things.
/// Each function returns nothing while it waits for an answer to `questions`.
class Decision {
 public:
  /// The request's reader must outlive this.
  explicit Decision(const Field& request);

  [[nodiscard]] std::optional<Choice> first_choice(Questions& questions);
  /// Returns `tried` if the calls that it has given may go to the client, or else what to try next.
  [[nodiscard]] std::optional<Choice> after(const Choice& tried, const std::vector<Call>& calls,
                                            Questions& questions) const;
  /// Returns what to try after an attempt that has given no call.
  [[nodiscard]] Choice after_refusal(const Choice& tried) const;
  /// Returns whether after() may take any call back.
  [[nodiscard]] bool reviews() const { return intent_ != Intent::Unclear; }

 private:
  using Names = std::vector<std::string>;

  [[nodiscard]] bool changes(const Call& call) const;
  [[nodiscard]] bool lacks_a_fact(const Call& call, const Field& tool) const;
  [[nodiscard]] std::vector<std::string> guesses_in(const Call& call) const;
  [[nodiscard]] bool may_look() const { return !readers_.empty() && earlier_.empty(); }
  [[nodiscard]] Choice acting() const;
  [[nodiscard]] std::optional<Names> fitting(const Names& tools, Fit least,
                                             Questions& questions) const;
  [[nodiscard]] Choice without_guesses(const Choice& tried, const std::vector<Call>& calls) const;
  [[nodiscard]] Choice giving_up(const Choice& tried) const;
  [[nodiscard]] Choice only_words() const;
  [[nodiscard]] std::optional<Choice> checked(const Choice& tried, const Call& call,
                                              const Field& tool, bool has_siblings,
                                              Questions& questions) const;
  [[nodiscard]] std::optional<Choice> checked_thing(const Choice& tried, const Call& call,
                                                    const Field& tool, Questions& questions) const;
  /// Returns whether `ask` holds for the message, or for it and the one before, as in "now off".
  [[nodiscard]] std::optional<bool> holds(const auto& ask) const;

  std::vector<Field> tools_;
  std::string previous_;           // the user's message before the last
  std::string message_;            // the user's last
  std::string conversation_;       // all texts, in lower case
  std::string given_;              // only the user's messages and the tools' results, likewise
  std::string programs_texts_;     // likewise, the instructions and the tools' results
  bool follows_question_ = false;  // of the model's
  std::vector<Call> earlier_;      // since that message
  Intent intent_ = Intent::Unclear;
  Names readers_;  // a tool of unclear effect is in both lists
  Names changers_;
  Names harmless_;  // the readers that are no changers
};

}  // namespace murmur::calls
