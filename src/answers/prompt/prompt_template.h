#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "answers/prompt/generation.h"
#include "base/result.h"

namespace murmur::prompt {

/// A prompt template that puts a question and its proposals to a model. It is written in a subset
/// of Mustache. A file or the model itself can replace the default.
///
///   {{question}}                        the last user message
///   {{#proposals}} ... {{/proposals}}   repeated for each proposal, with {{index}} (from 1),
///   {{text}}, and {{lead_in}}: a short question and a line break, if the text is a word or two
///
/// A proposal's text is inserted unchanged: braces in it are not expanded. A question of more than
/// 2,000 bytes that stands before the proposals is not repeated after them.
class PromptTemplate {
 public:
  /// Returns the default for writing one answer from all proposals. The text of both defaults is
  /// our own.
  [[nodiscard]] static PromptTemplate for_aggregation();
  /// Returns the default for choosing the best proposal by its number.
  [[nodiscard]] static PromptTemplate for_selection();
  /// Fails if a tag is unknown or unclosed, or if the question or the proposals have no place.
  [[nodiscard]] static Result<PromptTemplate> parse(std::string_view text);

  /// Returns how a model names its selection: by number if the prompt template has {{index}}, else
  /// by text.
  [[nodiscard]] SelectionMode selection_mode() const;
  [[nodiscard]] std::string render(std::string_view question, const Proposals& proposals) const;
  /// Returns the beginning of render(), up to the end of the last proposal's text. It also begins
  /// the text for further proposals, and for a last proposal of several words that has grown.
  [[nodiscard]] std::string render_beginning(std::string_view question,
                                             const Proposals& proposals) const;

 private:
  PromptTemplate(std::string before, std::string each, std::string after)
      : before_(std::move(before)),
        each_(std::move(each)),
        after_(std::move(after)) {}

  /// Returns the text before the block, then the block for each proposal: `last` for the last one.
  [[nodiscard]] std::string render_through(std::string_view question, const Proposals& proposals,
                                           std::string_view last) const;

  std::string before_;  // around the repeated block; both may hold {{question}}
  std::string each_;
  std::string after_;
};

/// One prompt template for each use of proposals.
struct PromptTemplates {
  PromptTemplate aggregate = PromptTemplate::for_aggregation();
  PromptTemplate select = PromptTemplate::for_selection();
  bool trained = false;  ///< the model's file brings `aggregate`: it was trained to aggregate
};

/// Returns the messages for the model. Without proposals, they are the conversation unchanged. With
/// proposals, the prompt template for their use wraps the last user message (one is appended if
/// there is none), so that system text and history stay in place. An assistant's message at the end
/// is an unfinished answer: the proposals continued it, and so does the aggregation. Source: the
/// paper's augmented prompt, Algorithm 1. For ReadAhead, the messages are those for Aggregate up to
/// the end of the last proposal's text.
[[nodiscard]] Conversation render(const Prompt& prompt, const PromptTemplates& templates);

/// The sizes in tokens of everything that must fit into one context.
struct PartSizes {
  std::uint32_t fixed_tokens = 0;  ///< conversation, instruction and the template around them
  std::vector<std::uint32_t> proposal_tokens;
};

struct ContextBudget {
  std::uint32_t context_tokens = 0;  ///< of one slot
  std::uint32_t answer_tokens = 0;   ///< wanted for the answer
};

/// A question fits if at least this much is left for its answer.
inline constexpr std::uint32_t kAnswerTokensMin = 16;

struct Fit {
  bool question_fits = false;  ///< if not, nothing can be done: the question is never cut
  std::vector<std::uint32_t> allowances;  ///< tokens that proposal i may keep
  bool proposals_cut = false;
};

/// Shares the context that the question and the answer leave among the proposals. The shares are
/// max-min fair: a short proposal keeps everything, and what it does not need goes to the long
/// ones, which all get the same. If the wanted answer would leave no room, it gets half of what the
/// question leaves.
[[nodiscard]] Fit fit(const PartSizes& sizes, const ContextBudget& budget);

}  // namespace murmur::prompt
