#pragma once

#include <llama-cpp.h>

#include <cstddef>
#include <functional>
#include <memory>
#include <vector>

#include "../steps.h"
#include "guesses.h"

namespace murmur::guessing {

/// A model's own head for multi-token prediction (MTP), which drafts from the target's hidden
/// states. Gemma's attends to the target's cache. Qwen's has its own, which gets only the answer,
/// so that prefill costs no more.
class Head {
 public:
  /// `weights` are the target's, or those of its head's own file. Returns null if they do not fit.
  [[nodiscard]] static std::unique_ptr<Head> create(llama_model* weights, llama_context* target,
                                                    llama_context_params settings);
  Head(llama_context_ptr context, llama_context* target);

  /// Takes the hidden states of the target's last step, which had only this text, and accepted
  /// its last `written` tokens. 0 begins anew.
  void follow(const Tokens& text, std::size_t written);
  /// Drafts one token, and more while `go_on` agrees.
  [[nodiscard]] Line draft(const WritingStep& step, const std::function<bool(const Line&)>& go_on);

 private:
  struct Input {
    Token token;
    std::vector<float> state;  ///< from which the token was sampled
  };
  void add_input(Token token, const float* state);

  llama_context_ptr context_;
  llama_context* target_;
  bool shares_cache_;
  std::vector<Input> unread_;
  llama_pos read_ = 0;  // the accepted tokens in its own cache
};

}  // namespace murmur::guessing
