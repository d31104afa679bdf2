#include "hooks.h"

#include <murmur_hooks.h>

#include "partners.h"
#include "states/keeper.h"

namespace murmur {

void install_hooks() {
  // ggml's own function loads any library that is called like a backend from the current folder,
  // whoever put it there. gpu.cc loads the one that Murmur ships.
  hooks::load_backends.set([] {});
  install_call_hook();
  install_chat_hooks();
  install_decode_hook();
  install_error_hooks();
  install_grammar_hooks();
  install_graph_hook();
  install_pair_hook();
  install_template_hooks();
  partners::install_hooks();
  states::install_hooks();
}

}  // namespace murmur
