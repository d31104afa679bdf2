#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "documents/markup/parser.h"
#include "documents/refusal.h"

struct zip;

namespace murmur::extract {

/// A ZIP archive in memory, whose XML files are parsed while they are unpacked.
class ZipArchive {
 public:
  /// The most that is unpacked from one archive, whatever sizes it declares.
  static constexpr std::uint64_t kUnpackedBytesMax = 400U << 20U;

  /// Returns nothing if the archive is damaged. `bytes` must outlive it.
  [[nodiscard]] static std::optional<ZipArchive> open(std::string_view bytes);

  [[nodiscard]] bool has(const std::string& path) const;
  [[nodiscard]] std::vector<std::string> paths() const;

  /// Parses a file if it is there. After a failure it does nothing, and failure() says why.
  void parse(const std::string& path, MarkupHandler& handler);
  [[nodiscard]] const std::optional<Refusal>& failure() const { return failure_; }

 private:
  explicit ZipArchive(zip* archive);

  std::unique_ptr<zip, void (*)(zip*)> archive_;
  std::uint64_t unpacked_bytes_ = 0;
  std::optional<Refusal> failure_;
};

}  // namespace murmur::extract
