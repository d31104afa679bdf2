#pragma once

#include <murmur_server.h>

#include <cstdint>
#include <functional>
#include <vector>

// Connects the store of states to llama.cpp's server. A request's Job says whose its state is.
namespace murmur::states {

class Store;

/// Takes --states, --own-states and --states-quota out of the arguments, and reads the key.
void take_flags(int& argc, char** argv);
void adapt(server_routes& routes);
/// Adds the routes for saving, giving and reading ahead (engine/own_routes.h).
void add_routes(const server_routes& routes, const hooks::AddRoute& add);
/// Fetches a member's state for a new task, on the thread of its request. Returns true if the task
/// is only to be read ahead.
bool prepare(const server_task& task, const server_http_req& request);

/// Returns the memory that the store may take.
[[nodiscard]] std::uint64_t memory_bytes_of(const common_params& params);
/// Returns whether the store takes over. `likely_changes` is that of CheckpointRules.
[[nodiscard]] bool open_store(const hooks::LoadedModel& model,
                              std::function<std::vector<std::int64_t>(int)> likely_changes);
// The parts of hooks::SlotObserver. They require an open store.
void run_loop(const std::function<void()>& wake, const std::function<void()>& loop);
[[nodiscard]] bool may_reuse(hooks::Slot slot, const server_task& task);
void change_prompt(hooks::Slot slot);
void see(const std::vector<hooks::Slot>& slots);

/// Returns null if llama.cpp's own cache is in use.
[[nodiscard]] Store* store();
/// Sets a function that drops what the guesser has read, after an erasure. It returns false if
/// the guesser is busy, and is then called again.
void on_erasure(std::function<bool()> forget);

}  // namespace murmur::states
