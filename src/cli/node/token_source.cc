#include "cli/node/token_source.h"

#include <iostream>

#include "base/assert.h"
#include "platform/read_text.h"

namespace murmur::cli {
namespace {

constexpr std::size_t kTokenBytesMax = 4096;

Result<gossip::JoinToken> from_stdin() {
  TextDecoder decoder(kTokenBytesMax, Alphabet::Ascii);
  for (bool has_ended = false;;) {
    if (const auto line = decoder.next_line()) {
      if (!*line) { return Error{"standard input: " + line->error().message}; }
      return gossip::parse_join_token(**line);
    }
    if (has_ended) { return gossip::parse_join_token(""); }
    char byte = 0;
    has_ended = !std::cin.get(byte);
    has_ended ? decoder.finish() : decoder.add({&byte, 1});
  }
}

Result<gossip::JoinToken> from_file(const std::string& path) {
  const Result<std::string> text = read_text_file(path, kTokenBytesMax, Alphabet::Ascii);
  if (!text) { return text.error(); }
  auto token = gossip::parse_join_token(*text);
  if (!token) { return Error{path + ": " + token.error().message}; }
  return token;
}

}  // namespace

Result<gossip::JoinToken> read_token(const TokenSource& source) {
  const std::size_t given = source.words.size() + (source.file.empty() ? 0 : 1);
  MURMUR_ASSERT(given > 0);
  if (given > 1) {
    return Error{
        "more than one join token was given; give it once, as an argument or with --token-file"};
  }
  if (!source.file.empty()) { return from_file(source.file); }
  if (source.words.front() == "-") { return from_stdin(); }
  return gossip::parse_join_token(source.words.front());
}

}  // namespace murmur::cli
