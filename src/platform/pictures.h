#pragma once

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <string>
#include <string_view>

namespace murmur::platform {

/// Returns the media type of a JPEG, PNG, GIF, WebP or HEIC file by its first bytes; empty for any
/// other file.
[[nodiscard]] std::string_view picture_type_of(std::string_view file);
/// Returns how to turn its pixels: the tag Orientation (Exif 2.3, 4.6.4), or 1 for upright.
[[nodiscard]] std::size_t orientation_of(std::string_view file);

struct Pixels {
  int columns = 0;
  int rows = 0;
  int channels = 4;  ///< red, green, blue, and perhaps opacity
  std::unique_ptr<std::uint8_t, void (*)(void*)> bytes{nullptr, std::free};
  std::string refusal{};  ///< libheif's reason for giving no bytes

  [[nodiscard]] std::ptrdiff_t count() const { return std::ptrdiff_t{columns} * rows; }
  [[nodiscard]] const std::uint8_t* at(std::ptrdiff_t index) const {
    return bytes.get() + (index * channels);
  }
};

/// Decodes WebP or HEIC with the system's library. Returns no bytes without one, or for other or
/// damaged files. Files are not trusted, so only a child of the node may call this.
[[nodiscard]] Pixels decode_with_library(std::string_view file);

/// Returns why some or all HEIC photos cannot be read here; empty if all can.
[[nodiscard]] std::string heic_trouble();
/// Returns the same for a libheif of this version, whose bytes are major, minor, patch and 0.
[[nodiscard]] std::string heic_trouble(std::uint32_t version, bool has_decoder);

}  // namespace murmur::platform
