#include "platform/text_files.h"

#include <cerrno>
#include <cstdint>
#include <new>
#include <system_error>
#include <utility>

#include "platform/files.h"

namespace murmur {
namespace {

constexpr std::size_t kTextChunkBytes = 64U << 10U;

Error unreadable() { return Error{"cannot be read: " + std::generic_category().message(errno)}; }

Error over_limit(std::size_t bytes_max) {
  return Error{"is over the limit of " + std::to_string(bytes_max) + " bytes"};
}

Result<void> read_all_lines(int descriptor, std::size_t bytes_max, TextDecoder& decoder,
                            std::string& text) {
  std::string chunk(kTextChunkBytes, '\0');
  for (std::size_t total = 0;;) {
    const std::int64_t bytes = platform::read_some(descriptor, chunk);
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

Result<std::string> read_text(int descriptor, const std::string& name, std::size_t bytes_max,
                              Alphabet alphabet, std::string_view assumed) {
  try {
    TextDecoder decoder(SIZE_MAX, alphabet);
    decoder.assume(std::string(assumed));
    std::string text;
    const Result<void> read = read_all_lines(descriptor, bytes_max, decoder, text);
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
      const std::int64_t bytes = platform::read_some(descriptor, chunk);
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
                                   Alphabet alphabet, std::string_view assumed) {
  const auto file = platform::File::open(path, platform::File::kRead);
  const auto status = file ? platform::status_of(file.descriptor()) : std::nullopt;
  if (!status) { return Error{path + ": " + unreadable().message}; }
  if (status->kind == platform::FileStatus::Kind::Folder) { return Error{path + ": is a folder"}; }
  if (status->bytes > bytes_max) { return Error{path + ": " + over_limit(bytes_max).message}; }
  return read_text(file.descriptor(), path, bytes_max, alphabet, assumed);
}

Result<std::string> read_private_text_file(const std::string& path, std::size_t bytes_max) {
  const Result<std::string> bytes = read_private_file(path, bytes_max);
  if (!bytes) { return bytes.error(); }
  Result<std::string> text = decode_text(*bytes, Alphabet::Ascii);
  if (!text) { return Error{path + ": " + text.error().message}; }
  return text;
}

}  // namespace murmur
