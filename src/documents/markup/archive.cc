#include "documents/markup/archive.h"

#include <zip.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <utility>

#include "base/percent.h"
#include "base/say.h"
#include "documents/extract.h"

namespace murmur::extract {

Archive::Archive(zip* archive) : archive_(archive, zip_discard) {}

std::optional<Archive> Archive::open(std::string_view bytes) {
  zip_source_t* const source = zip_source_buffer_create(bytes.data(), bytes.size(), 0, nullptr);
  if (source == nullptr) { return std::nullopt; }
  zip_t* const archive = zip_open_from_source(source, ZIP_RDONLY, nullptr);
  if (archive != nullptr) { return Archive(archive); }
  zip_source_free(source);
  return std::nullopt;
}

namespace {

/// Office ignores the case of a path. The search for that is slow, so it comes second.
zip_int64_t index_of(zip* archive, const std::string& path) {
  const zip_int64_t exact = zip_name_locate(archive, path.c_str(), 0);
  const bool is_optional = path.empty() || path.ends_with(".rels");
  return exact >= 0 || is_optional ? exact : zip_name_locate(archive, path.c_str(), ZIP_FL_NOCASE);
}

}  // namespace

bool Archive::has(const std::string& path) const { return index_of(archive_.get(), path) >= 0; }

std::vector<std::string> Archive::paths() const {
  std::vector<std::string> paths;
  const zip_int64_t count = zip_get_num_entries(archive_.get(), 0);
  for (zip_int64_t i = 0; i < count; ++i) {
    const char* const path = zip_get_name(archive_.get(), static_cast<zip_uint64_t>(i), 0);
    if (path != nullptr) { paths.emplace_back(path); }
  }
  return paths;
}

void Archive::require(const std::string& path) {
  if (!failure_ && !has(path)) { failure_ = damaged(say("format_word_or_zip")); }
}

void Archive::unpack(const std::string& path, const std::function<bool(ReadSome)>& take) {
  const auto index = static_cast<zip_uint64_t>(index_of(archive_.get(), path));
  zip_stat_t declared{};
  if (failure_ || zip_stat_index(archive_.get(), index, 0, &declared) != 0) { return; }
  const std::unique_ptr<zip_file_t, int (*)(zip_file_t*)> file(
      zip_fopen_index(archive_.get(), index, 0), zip_fclose);
  bool is_too_large =
      unpacked_bytes_ + std::min(declared.size, kUnpackedBytesMax + 1) > kUnpackedBytesMax;
  bool is_broken = false;
  const auto read = [&](std::span<char> buffer) {
    const zip_int64_t got = zip_fread(file.get(), buffer.data(), buffer.size());
    is_broken = is_broken || got < 0;
    unpacked_bytes_ += is_broken ? 0 : static_cast<std::uint64_t>(got);
    is_too_large = unpacked_bytes_ > kUnpackedBytesMax;
    return is_broken || is_too_large ? 0 : static_cast<int>(got);
  };
  const bool is_read = file && !is_too_large && take(read);
  if (is_too_large) {
    failure_ = too_large(say("over_unpacked", kUnpackedBytesMax >> 20U));
  } else if (declared.encryption_method != ZIP_EM_NONE) {
    failure_ = Error{say("file_zip_locked")};
  } else if (!is_read || is_broken) {
    failure_ = damaged(say("format_word_or_zip"));
  }
}

std::string Archive::bytes_of(const std::string& path) {
  std::string bytes;
  unpack(path, [&bytes](const ReadSome& read) {
    std::array<char, 16384> buffer{};
    for (int got = read(buffer); got > 0; got = read(buffer)) {
      bytes.append(buffer.data(), static_cast<std::size_t>(got));
    }
    return true;
  });
  return bytes;
}

void Archive::parse(const std::string& path, const XmlReader& reader) {
  unpack(path, [&reader](ReadSome read) { return parse_xml(std::move(read), reader); });
}

Node Archive::tree_of(const std::string& path) {
  Node tree;
  parse(path, {[](const Node&) { return true; },
               [&tree](Node& root) {
                 tree = std::move(root);
                 return true;
               }});
  return tree;
}

std::string linked_path(const std::string& from, std::string_view link) {
  const std::filesystem::path target = percent_decoded(link.substr(0, link.find('#')));
  const std::filesystem::path path = std::filesystem::path(from).parent_path() / target;
  return path.lexically_normal().relative_path().generic_string();
}

OfficePart::OfficePart(Archive& archive, std::string path)
    : archive_(&archive),
      path_(std::move(path)) {
  const std::size_t name = path_.rfind('/') + 1;
  const Node links =
      archive.tree_of(path_.substr(0, name) + "_rels/" + path_.substr(name) + ".rels");
  for (const Node& link : links.children) {
    if (!link.exists() || link["TargetMode"] == "External") { continue; }
    const std::string_view type = link["Type"];
    links_[std::string(link["Id"])] = {std::string(type.substr(type.rfind('/') + 1)),
                                       linked_path(path_, link["Target"])};
  }
}

std::string OfficePart::path_of(std::string_view id) const {
  const auto found = links_.find(id);
  return found == links_.end() ? "" : found->second.path;
}

std::vector<std::string> OfficePart::paths_of(std::string_view type) const {
  std::vector<std::string> paths;
  for (const auto& [id, link] : links_) {
    if (link.type == type) { paths.push_back(link.path); }
  }
  return paths;
}

std::string OfficePart::first_of(std::string_view type, const std::string& usual) const {
  const std::vector<std::string> paths = paths_of(type);
  return paths.empty() ? usual : paths.front();
}

}  // namespace murmur::extract
