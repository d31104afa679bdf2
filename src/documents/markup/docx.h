#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "answers/document/document.h"
#include "documents/extract.h"
#include "documents/markup/parser.h"

namespace murmur::extract {

/// Reads a ZIP archive as a Word document, or says which other kind of archive it is. The text is
/// that with all tracked changes accepted. Footnotes and comments follow their paragraph or table,
/// and headers and footers come last. There are no pages, because the file does not hold them.
[[nodiscard]] Result<document::Source> read_docx(std::string_view bytes);

}  // namespace murmur::extract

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
  [[nodiscard]] const std::optional<Error>& failure() const { return failure_; }

 private:
  explicit ZipArchive(zip* archive);

  std::unique_ptr<zip, void (*)(zip*)> archive_;
  std::uint64_t unpacked_bytes_ = 0;
  std::optional<Error> failure_;
};

}  // namespace murmur::extract
