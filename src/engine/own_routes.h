#pragma once

// The routes that the bundled engine adds for its node. They take POST, and clients cannot reach
// them.
namespace murmur::engine {

/// Writes the states to the disk, before the engine stops.
inline constexpr const char* kSaveRoute = "/murmur/states/save";
/// Gives a state to a member that has called. The body has its `ticket`, and the `place` of the
/// node's socket in base64.
inline constexpr const char* kGiveRoute = "/murmur/states/give";
/// Takes a chat, and reads it up to its last question once the engine is idle.
inline constexpr const char* kAheadRoute = "/murmur/states/ahead";
/// Answers a question of one token (api/calls/questions.h).
inline constexpr const char* kOddsRoute = "/murmur/odds";

}  // namespace murmur::engine
