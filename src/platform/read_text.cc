#include "platform/read_text.h"

#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <cstdio>
#include <memory>
#include <new>
#include <system_error>
#include <utility>

#include "platform/private_file.h"

namespace murmur {
namespace {

constexpr std::size_t kTextChunkBytes = 64U << 10U;

Result<void> move_lines(TextDecoder& decoder, std::string& text) {
  while (const auto line = decoder.next_line()) {
    if (!*line) { return line->error(); }
    text += **line;
  }
  return {};
}

Error unreadable() { return Error{"cannot be read: " + std::generic_category().message(errno)}; }

Error over_limit(std::size_t bytes_max) {
  return Error{"is over the limit of " + std::to_string(bytes_max) + " bytes"};
}

/// Waits for bytes, also if another program has made the descriptor non-blocking.
ssize_t read_chunk(int descriptor, std::string& chunk) {
  for (;;) {
    const ssize_t bytes = ::read(descriptor, chunk.data(), chunk.size());
    if (bytes >= 0 || (errno != EINTR && errno != EAGAIN)) { return bytes; }
    pollfd readable{descriptor, POLLIN, 0};
    (void)::poll(&readable, 1, -1);
  }
}

Result<void> read_all_lines(int descriptor, std::size_t bytes_max, Alphabet alphabet,
                            std::string& text) {
  TextDecoder decoder(SIZE_MAX, alphabet);
  std::string chunk(kTextChunkBytes, '\0');
  for (std::size_t total = 0;;) {
    const ssize_t bytes = read_chunk(descriptor, chunk);
    if (bytes < 0) { return unreadable(); }
    if (bytes == 0) { break; }
    total += static_cast<std::size_t>(bytes);
    if (total > bytes_max) { return over_limit(bytes_max); }
    decoder.add({chunk.data(), static_cast<std::size_t>(bytes)});
    if (auto moved = move_lines(decoder, text); !moved) { return moved; }
  }
  decoder.finish();
  return move_lines(decoder, text);
}

}  // namespace

Result<std::string> decode_text(std::string_view bytes, Alphabet alphabet) {
  TextDecoder decoder(SIZE_MAX, alphabet);
  decoder.add(bytes);
  decoder.finish();
  std::string text;
  if (const auto moved = move_lines(decoder, text); !moved) { return moved.error(); }
  return {boost::system::in_place_value, std::move(text)};
}

Result<std::string> read_text(int descriptor, const std::string& name, std::size_t bytes_max,
                              Alphabet alphabet) {
  try {
    std::string text;
    const Result<void> read = read_all_lines(descriptor, bytes_max, alphabet, text);
    if (!read) { return Error{name + ": " + read.error().message}; }
    return {boost::system::in_place_value, std::move(text)};
  } catch (const std::bad_alloc&) {  // a small device may have less memory than the limit
    return Error{name + ": does not fit into this process's memory"};
  }
}

Result<std::string> read_bytes(int descriptor, const std::string& name, std::size_t bytes_max) {
  try {
    std::string all;
    std::string chunk(kTextChunkBytes, '\0');
    while (all.size() <= bytes_max) {
      const ssize_t bytes = read_chunk(descriptor, chunk);
      if (bytes < 0) { return Error{name + ": " + unreadable().message}; }
      if (bytes == 0) { return {boost::system::in_place_value, std::move(all)}; }
      all.append(chunk, 0, static_cast<std::size_t>(bytes));
    }
    return Error{name + ": " + over_limit(bytes_max).message};
  } catch (const std::bad_alloc&) {
    return Error{name + ": does not fit into this process's memory"};
  }
}

Result<std::string> read_text_file(const std::string& path, std::size_t bytes_max,
                                   Alphabet alphabet) {
  const auto close = [](std::FILE* open) { std::fclose(open); };
  const std::unique_ptr<std::FILE, decltype(close)> file(std::fopen(path.c_str(), "re"), close);
  struct stat status {};
  if (!file || ::fstat(::fileno(file.get()), &status) != 0) {
    return Error{path + ": " + unreadable().message};
  }
  if (S_ISDIR(status.st_mode)) { return Error{path + ": is a folder"}; }
  if (std::cmp_greater(status.st_size, bytes_max)) {
    return Error{path + ": " + over_limit(bytes_max).message};
  }
  return read_text(::fileno(file.get()), path, bytes_max, alphabet);
}

Result<std::string> read_private_text_file(const std::string& path, std::size_t bytes_max) {
  const Result<std::string> bytes = read_private_file(path, bytes_max);
  if (!bytes) { return bytes.error(); }
  Result<std::string> text = decode_text(*bytes, Alphabet::Ascii);
  if (!text) { return Error{path + ": " + text.error().message}; }
  return text;
}

}  // namespace murmur
