// The messages of another member's engine, while both read one prompt or one guesses.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "../../apps/engine/guessing/guesses.h"
#include "../../apps/engine/together/messages.h"

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer calls it
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace together = murmur::together;
  const auto require = [](bool is_true) {
    if (!is_true) { std::abort(); }
  };
  std::string_view rest(reinterpret_cast<const char*>(data), size);
  if (const auto order = together::parse_order(rest, {36, 50'000, 8192})) {
    require(together::bytes_of(*order) == rest);
    require(order->ends.back() - order->begin == order->tokens.size());
  }
  namespace guessing = murmur::guessing;
  if (const auto pieces = guessing::parse_pieces(rest)) { require(bytes_of(*pieces) == rest); }
  if (const auto tree = guessing::parse_tree(rest)) {
    require(bytes_of(*tree) == rest);
    require(line_after(*tree, rest.substr(1, tree->after % 4)).size() <= guessing::kLineMax);
  }
  const auto read = [&](char* into, std::size_t wanted) {
    const std::size_t got = rest.copy(into, wanted);
    rest.remove_prefix(got);
    return got == wanted;
  };
  const auto offer = together::read_message(read, together::Kind::Offer, 0, 64);
  require(together::parse_offer(offer.value_or("")).value_or(together::Offer{1}).layer_s > 0);
  while (const auto result = together::read_message(read, together::Kind::Result, 16, 16)) {
    require(result->size() == 16);
  }
  return 0;
}
