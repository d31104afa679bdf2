// What llama.cpp's server calls: hooks for its routes and requests, and one observer of its slots.
// The server includes this file, so it is C++17.
#pragma once

#include <murmur_hooks.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

struct common_params;
struct mtmd_context;
struct mtmd_context_params;
struct mtmd_helper_init_opt;
struct server_chat_params;
struct server_http_req;
struct server_http_res;
struct server_prompt;
struct server_routes;
struct server_task;
struct server_tokens;

namespace murmur {
struct Job;  // what the node has said of a request; null for a task that generates no text
}

namespace murmur::hooks {

using Files = std::vector<std::vector<std::uint8_t>>;
using Handler = std::function<std::unique_ptr<server_http_res>(const server_http_req&)>;
using AddRoute = std::function<void(const char* path, Handler)>;

/// Changes the handlers of a new `server_routes`.
inline Hook<void(server_routes&)> adapt_routes;
/// Adds routes for POST.
inline Hook<void(const server_routes&, const AddRoute&)> add_routes;
/// Completes a task that generates text, on the thread of its request, whose body is the third
/// argument. If it returns true, the server leaves the task to it and answers `{}`.
inline Hook<bool(server_task&, const server_http_req&, const common_json&, const common_params&)>
    take_task;
/// Replaces oaicompat_chat_params_parse().
inline Hook<common_json(const llama_vocab*, common_json&, const server_chat_params&, Files&,
                        common_chat_session&)>
    render_chat;
/// Throws if handle_media() must not download anything.
inline Hook<void()> check_download;
/// May lower the most tokens of a picture. The number is the projector's own limit.
inline Hook<void(const llama_context*, mtmd_context_params&, int&)> limit_pictures;
/// Replaces the server's call of format_prompt_rerank(). The number is the request's own limit.
inline Hook<server_tokens(const llama_model*, const llama_vocab*, mtmd_context*, const std::string&,
                          const std::string&, const Files&, const Files&,
                          const mtmd_helper_init_opt&, int)>
    tokenize_pair;
/// Replaces format_error_response(). The number is an `error_type`, which cannot be declared here.
inline Hook<common_json(const std::string&, int)> format_error;

struct Slot {
  int sequence = 0;
  server_prompt* prompt = nullptr;    ///< the tokens that it has read, and its checkpoints
  const server_task* task = nullptr;  ///< null while it is idle
  std::int32_t tokens_max = 0;
};

struct LoadedModel {
  llama_model* weights = nullptr;
  llama_context* context = nullptr;
  const common_params& params;
  int removal = 0;          ///< a `common_context_seq_rm_type`: how tokens can be taken back
  bool has_window = false;  ///< its cache forgets early tokens
  bool has_draft = false;   ///< llama.cpp guesses by itself
};

/// The server's next batch, before a slot adds tokens of its prompt.
struct Batch {
  std::int32_t room = 0;
  bool is_free = true;  ///< it is empty, and may take any part of the prompt
  bool needs_checkpoints = false;
  bool follows_picture = false;
};

struct ReadingPlan {
  std::int32_t end = 0;  ///< the batch takes no token from this position on
  bool begins_with_checkpoint = false;
};

/// Follows the server's slots, and decides what llama.cpp would otherwise. It is called on the
/// server's thread, in this order.
class SlotObserver {
 public:
  virtual ~SlotObserver() = default;

  /// May raise the limits of the server's context, before that exists.
  virtual void make_room(common_params& params) = 0;
  /// Returns whether it keeps states in place of the server's prompt cache.
  virtual bool open(const LoadedModel& model) = 0;
  /// Runs the server's `loop`. Any thread may call `wake`, which causes a call of see().
  virtual void run(const std::function<void()>& wake, const std::function<void()>& loop) = 0;

  /// Returns whether a task may use the tokens in an idle slot.
  virtual bool may_reuse(Slot slot, const server_task& task) = 0;
  /// Learns that a slot has got its task, and may change what the slot holds.
  virtual void begin(Slot slot, bool reads_in_steps) = 0;
  /// Runs before each step, and may change idle slots.
  virtual void see(const std::vector<Slot>& slots) = 0;
  virtual ReadingPlan plan_reading(Slot slot, const Batch& batch) = 0;

  /// Returns whether a step of an answer begins with a checkpoint.
  virtual bool wants_checkpoint(Slot slot) = 0;
  /// Returns the tokens that such a step shall check after `last`. The answer may have `left` more
  /// tokens, or any number if that is negative.
  virtual std::vector<std::int32_t> guess(Slot slot, std::int32_t last, std::int32_t left) = 0;
  /// Learns how many of them were right.
  virtual void note_hits(Slot slot, std::size_t hits) = 0;
};

/// Must be set before the server exists. Without one, the server follows its own rules.
inline SlotObserver* slot_observer = nullptr;

}  // namespace murmur::hooks
