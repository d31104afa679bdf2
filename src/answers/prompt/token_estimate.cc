#include "answers/prompt/token_estimate.h"

#include <array>
#include <cstdint>

namespace murmur::prompt {
namespace {

/// Returns the quarters of a token that a character takes, by its first byte.
constexpr std::uint8_t quarter_tokens(unsigned char byte) {
  const bool is_letter = (byte | 0x20U) >= 'a' && (byte | 0x20U) <= 'z';
  if (is_letter || byte == ' ') { return 1; }
  if (byte < 0x80) { return 2; }
  if (byte < 0xc0) { return 0; }  // it continues a character
  if (byte < 0xe0) { return 2; }
  return byte < 0xf0 ? 4 : 8;
}

}  // namespace

std::size_t estimated_tokens(std::string_view text) {
  static constexpr auto kQuarters = [] {
    std::array<std::uint8_t, 256> all{};
    for (unsigned byte = 0; byte < all.size(); ++byte) {
      all[byte] = quarter_tokens(static_cast<unsigned char>(byte));
    }
    return all;
  }();
  std::size_t quarters = 0;
  for (const char byte : text) { quarters += kQuarters[static_cast<unsigned char>(byte)]; }
  return (quarters + 3) / 4;
}

std::size_t estimated_tokens(const Conversation& conversation) {
  constexpr std::size_t kPictureTokens = 1000;
  std::size_t tokens = 0;
  for (const Message& message : conversation) {
    tokens +=
        kTokensAroundMessage + estimated_tokens(message.content) + estimated_tokens(message.fields);
    tokens += message.pictures.size() * kPictureTokens;
  }
  return tokens;
}

}  // namespace murmur::prompt
