#pragma once

namespace murmur {

/// Sets all hooks that the patched llama.cpp calls (patches/murmur_hooks.h and murmur_server.h).
/// Without this, it behaves like the unpatched one. Requires that no other thread is in llama.cpp.
/// Idempotent.
void install_hooks();

// The parts of install_hooks().
void install_call_hook();       ///< call_grammar.cc
void install_chat_hooks();      ///< engine_chat.cc
void install_decode_hook();     ///< giving_way.cc
void install_error_hooks();     ///< client_errors.cc
void install_grammar_hooks();   ///< grammar_guard.cc
void install_graph_hook();      ///< engine_threads.cc
void install_pair_hook();       ///< text_pairs.cc
void install_slot_observer();   ///< slot_observer.cc
void install_template_hooks();  ///< chat_manners.cc

}  // namespace murmur
