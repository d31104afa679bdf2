#include "hooks.h"

#include <murmur_server.h>

#include "job.h"
#include "pictures.h"

namespace murmur {

void install_hooks() {
  // ggml's own function loads any library that is called like a backend from the current folder,
  // whoever put it there. gpu.cc loads the one that Murmur ships.
  hooks::load_backends.set([] {});
  hooks::limit_pictures.set(limit_pictures);
  hooks::take_task.set(take_task);
  install_call_hook();
  install_chat_hooks();
  install_decode_hook();
  install_error_hooks();
  install_grammar_hooks();
  install_graph_hook();
  install_pair_hook();
  install_slot_observer();
  install_template_hooks();
}

}  // namespace murmur
