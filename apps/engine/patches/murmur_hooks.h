// The hooks that the patches of this folder call; murmur_server.h has those of the server.
// llama.cpp includes this file, so it is C++17.
#pragma once

#include <ggml.h>

#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

class common_chat_session;
class common_json;
struct common_chat_input;
struct common_chat_msg;
struct common_chat_params;
struct common_chat_parser_params;
struct common_chat_template;
struct common_chat_templates;
struct common_chat_templates_inputs;
struct common_params_sampling;
struct ggml_cplan;
struct llama_context;
struct llama_grammar;
struct llama_model;
struct llama_sampler;
struct llama_token_data_array;
struct llama_vocab;

namespace murmur::hooks {

template <class Signature>
class Hook;

/// A function that llama.cpp calls if the program has set one. While it runs, the hook counts as
/// unset on that thread. So a hook that replaces a function of llama.cpp reaches the original by
/// calling that function again.
template <class Result, class... Arguments>
class Hook<Result(Arguments...)> {
 public:
  /// Requires that no other thread is in llama.cpp.
  void set(Result (*function)(Arguments...)) { function_ = function; }

  /// Returns whether llama.cpp should call the hook now.
  explicit operator bool() const { return function_ != nullptr && running() != this; }

  Result operator()(Arguments... arguments) const {
    const Running guard(this);
    return function_(std::forward<Arguments>(arguments)...);
  }

 private:
  static const Hook*& running() {
    static thread_local const Hook* hook = nullptr;
    return hook;
  }

  class Running {
   public:
    explicit Running(const Hook* hook) : outer_(std::exchange(running(), hook)) {}
    ~Running() { running() = outer_; }
    Running(const Running&) = delete;
    Running& operator=(const Running&) = delete;

   private:
    const Hook* outer_;
  };

  Result (*function_)(Arguments...) = nullptr;
};

/// Replaces ggml_backend_load_all().
inline Hook<void()> load_backends;
/// Replaces ggml_graph_compute() in the processor's backend.
inline Hook<ggml_status(ggml_cgraph*, ggml_cplan*)> compute_graph;

/// One batch of tokens for a model.
struct Step {
  std::size_t tokens = 0;
  std::int32_t position = 0;          ///< the first token's
  std::function<std::int32_t()> run;  ///< returns the status of llama_decode()
};
/// Replaces llama_context::decode(), through which every function of llama.h computes a step.
inline Hook<std::int32_t(llama_context*, const Step&)> decode;
/// Replaces llama_tokenize().
inline Hook<std::int32_t(const llama_vocab*, const char*, std::int32_t, std::int32_t*, std::int32_t,
                         bool, bool)>
    tokenize;
/// Returns whether llama_grammar_init_impl() may parse the grammar with this text.
inline Hook<bool(const char*)> allow_grammar;
/// Replaces llama_grammar_accept_impl().
inline Hook<void(llama_grammar&, std::int32_t)> accept_token;
/// Sees the logits before any sampler does. The sampler is the budget for thoughts, and may be
/// null.
inline Hook<void(const common_params_sampling&, const llama_sampler*, llama_token_data_array&)>
    adjust_logits;

/// Sees a model's new templates, and may complete their analysis. The model may be null, and so may
/// the second template, which is the one for tools.
inline Hook<void(const llama_model*, const common_chat_templates*, common_chat_template&,
                 common_chat_template*)>
    study_templates;
/// Replaces common_chat_templates_apply().
inline Hook<common_chat_params(const common_chat_templates*, const common_chat_templates_inputs&)>
    apply_templates;
/// Adds to the result of common_chat_templates_get_caps().
inline Hook<void(const common_chat_templates*, common_json&)> list_abilities;
/// Replaces common_chat_parse().
inline Hook<common_chat_msg(const common_chat_input&, bool, const common_chat_parser_params&)>
    parse_answer;

}  // namespace murmur::hooks
