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

/// Returns what `append(chunk, result)` makes of a descriptor's bytes. The last chunk is empty.
Result<std::string> read_chunks(int descriptor, const std::string& name, std::size_t bytes_max,
                                const auto& append) {
  try {
    std::string all;
    std::string chunk(kTextChunkBytes, '\0');
    for (std::size_t total = 0;;) {
      const std::int64_t bytes = platform::read_some(descriptor, chunk);
      if (bytes < 0) { return Error{name + ": " + unreadable().message}; }
      total += static_cast<std::size_t>(bytes);
      if (total > bytes_max) { return Error{name + ": " + over_limit(bytes_max).message}; }
      const Result<void> appended = append({chunk.data(), static_cast<std::size_t>(bytes)}, all);
      if (!appended) { return Error{name + ": " + appended.error().message}; }
      if (bytes == 0) { return {boost::system::in_place_value, std::move(all)}; }
    }
  } catch (const std::bad_alloc&) {  // a small device may have less memory than the limit
    return Error{name + ": does not fit into this process's memory"};
  }
}

}  // namespace

Result<std::string> read_text(int descriptor, const std::string& name, std::size_t bytes_max,
                              Alphabet alphabet, std::string_view assumed) {
  TextDecoder decoder(SIZE_MAX, alphabet);
  decoder.assume(std::string(assumed));
  return read_chunks(descriptor, name, bytes_max, [&](std::string_view chunk, std::string& text) {
    chunk.empty() ? decoder.finish() : decoder.add(chunk);
    return move_lines(decoder, text);
  });
}

Result<std::string> read_bytes(int descriptor, const std::string& name, std::size_t bytes_max) {
  return read_chunks(descriptor, name, bytes_max, [](std::string_view chunk, std::string& all) {
    all += chunk;
    return Result<void>();
  });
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
