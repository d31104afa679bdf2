// The hooks by which a store of states replaces the server's prompt cache. This file is C++17.
#pragma once

#include <murmur_hooks.h>

#include <functional>
#include <vector>

struct common_params;
struct server_http_req;
struct server_prompt;
struct server_task;

namespace murmur::hooks {

struct Slot {
  int sequence = 0;
  server_prompt* prompt = nullptr;  ///< the tokens that it has read
  bool is_idle = true;
};

/// Returns whether the store takes over. The last argument says whether states need checkpoints.
inline Hook<bool(llama_model*, llama_context*, const common_params&, bool)> open_store;
/// Sees a new task, on the thread of its request.
inline Hook<void(const server_task&, const server_http_req&)> see_task;
/// Returns whether a task may use the tokens in the slot with this sequence.
inline Hook<bool(int, const server_task&)> may_reuse;
/// Runs before a task reads its prompt, and may change the slot's content. A child task
/// reads none, and overwrites its slot.
inline Hook<void(Slot, const server_task&)> change_prompt;
/// Runs between two steps, and may change idle slots.
inline Hook<void(const std::vector<Slot>&)> see_slots;
/// Runs the server's loop, which is the second function. The first causes a call of see_slots.
inline Hook<void(const std::function<void()>&, const std::function<void()>&)> run_loop;

}  // namespace murmur::hooks
