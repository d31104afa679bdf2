#pragma once

#include <common.h>
#include <llama-cpp.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <vector>

#include "guesses.h"
#include "vocabulary.h"
#include "worth.h"

namespace murmur::states {
class Store;
}

namespace murmur::guessing {

/// Returns up to three tokens that may follow a row of the last batch, the likeliest first.
[[nodiscard]] std::vector<Guess> likeliest_tokens(llama_context* context, std::int32_t row);

/// Lets a small model run ahead of a text, along its likeliest continuations. Each guess that the
/// model has read has its own sequence in the cache, so a recurrent state needs no rolling back.
class Guesser {
 public:
  /// Returns null if too little memory is free. The model must outlive it. `settings` may choose
  /// the attention's kernel, and smaller steps.
  [[nodiscard]] static std::unique_ptr<Guesser> create(
      llama_model* model, std::int32_t threads,
      llama_context_params settings = llama_context_default_params());
  explicit Guesser(llama_context_ptr context);

  /// Begins another text. What it shares with the last one, or with one in the store of states, is
  /// not read again, give or take 512 tokens.
  void start(std::span<const Piece> text);
  /// Drops the text.
  void forget();
  /// Adds what the writer has written.
  void confirm(std::span<const Piece> text);
  /// Reads some of the text, or else extends up to `lanes` guesses. Returns false if nothing is
  /// worth it. `go_on` is asked during the step, and may call confirm(): a step that this makes
  /// useless ends.
  bool step(std::size_t lanes, const std::function<bool()>& go_on);

  /// Is empty while some of the text is unread.
  [[nodiscard]] Tree tree();
  [[nodiscard]] bool is_behind() const { return read_ < text_.size(); }
  [[nodiscard]] std::size_t unread() const { return text_.size() - read_; }
  [[nodiscard]] const StepCosts& costs() const { return costs_; }

 private:
  struct Node {
    double chance = 0;
    llama_seq_id sequence = -1;  // -1: not read yet
  };
  struct Input {
    Token token;
    std::size_t position;
    llama_seq_id sequence;
  };

  /// Returns the part of a writer's window with which the text `read` goes on.
  [[nodiscard]] Tokens continuation(const Tokens& read, const Tokens& window) const;
  void change_state(states::Store& store, const Tokens& window);
  void begin_with(Tokens text);
  void keep_checkpoint();
  void descend();
  void release(llama_seq_id sequence);
  void forget_guesses();
  bool read_on(const std::function<bool()>& go_on);
  [[nodiscard]] std::vector<Tokens> best_leaves(std::size_t lanes) const;
  bool extend(const std::vector<Tokens>& leaves, const std::function<bool()>& go_on);
  /// The last `outputs` inputs get logits.
  bool decode(std::span<Input> inputs, std::size_t outputs, std::function<bool()> go_on);
  void add_children(const Tokens& path, std::size_t input);

  llama_context_ptr context_;
  llama_memory_t cache_;
  Vocabulary vocabulary_;
  StepCosts costs_;
  Tokens text_;
  std::uint32_t pieces_ = 0;  // that the writer has sent
  std::size_t read_ = 0;      // the tokens of the text in the root's sequence
  llama_seq_id root_ = 0;
  std::map<Tokens, Node> nodes_;  // by their path from the root, so parents come first
  std::vector<llama_seq_id> unused_;
  bool is_recurrent_;
  std::map<std::size_t, common_prompt_checkpoint> checkpoints_;  // by the tokens before them
  std::size_t question_end_ = 0;  // a template may rewrite all that follows
};

}  // namespace murmur::guessing
