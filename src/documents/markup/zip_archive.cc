#include "documents/markup/zip_archive.h"

#include <zip.h>

#include "base/say.h"

namespace murmur::extract {

ZipArchive::ZipArchive(zip* archive) : archive_(archive, zip_discard) {}

std::optional<ZipArchive> ZipArchive::open(std::string_view bytes) {
  zip_source_t* const source = zip_source_buffer_create(bytes.data(), bytes.size(), 0, nullptr);
  if (source == nullptr) { return std::nullopt; }
  zip_t* const archive = zip_open_from_source(source, ZIP_RDONLY, nullptr);
  if (archive != nullptr) { return ZipArchive(archive); }
  zip_source_free(source);
  return std::nullopt;
}

bool ZipArchive::has(const std::string& path) const {
  return zip_name_locate(archive_.get(), path.c_str(), 0) >= 0;
}

std::vector<std::string> ZipArchive::paths() const {
  std::vector<std::string> paths;
  const zip_int64_t count = zip_get_num_entries(archive_.get(), 0);
  for (zip_int64_t i = 0; i < count; ++i) {
    const char* const path = zip_get_name(archive_.get(), static_cast<zip_uint64_t>(i), 0);
    if (path != nullptr) { paths.emplace_back(path); }
  }
  return paths;
}

void ZipArchive::parse(const std::string& path, MarkupHandler& handler) {
  zip_stat_t declared{};
  if (failure_ || zip_stat(archive_.get(), path.c_str(), 0, &declared) != 0) { return; }
  const std::unique_ptr<zip_file_t, int (*)(zip_file_t*)> file(
      zip_fopen(archive_.get(), path.c_str(), 0), zip_fclose);
  bool is_too_large = declared.size > kUnpackedBytesMax;
  bool is_broken = false;
  const auto read = [&](std::span<char> buffer) {
    const zip_int64_t got = zip_fread(file.get(), buffer.data(), buffer.size());
    is_broken = is_broken || got < 0;
    unpacked_bytes_ += is_broken ? 0 : static_cast<std::uint64_t>(got);
    is_too_large = unpacked_bytes_ > kUnpackedBytesMax;
    return is_broken || is_too_large ? 0 : static_cast<int>(got);
  };
  const bool is_read = file && !is_too_large && parse_xml(read, handler);
  if (is_too_large) {
    failure_ = too_large(say("over_unpacked", kUnpackedBytesMax >> 20U));
  } else if (declared.encryption_method != ZIP_EM_NONE) {
    failure_ = Refusal{say("file_zip_locked")};
  } else if (!is_read || is_broken) {
    failure_ = damaged(say("format_word"));
  }
}

}  // namespace murmur::extract
