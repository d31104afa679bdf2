#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

// Prepares a photo for text recognition, which expects level lines on evenly white paper.

namespace murmur::extract {

struct Photo {
  std::size_t width = 0;
  std::size_t height = 0;
  std::vector<std::uint8_t> grey = {};  ///< row by row; 255 is white
};

/// Returns 0 unless the bytes begin like a picture that can be read here.
[[nodiscard]] std::size_t pixels_in(std::string_view picture);
/// Returns whether it is such a picture, or any PNG or JPEG file, which Tesseract reads itself.
[[nodiscard]] bool is_readable(std::string_view picture);
/// Returns such a file as viewers show it, by its EXIF orientation.
[[nodiscard]] std::optional<Photo> decoded_photo(std::string_view picture);

/// Returns it without shadows, the colour of its paper, and a slight tilt.
[[nodiscard]] Photo evened(Photo photo);
[[nodiscard]] Photo turned_left(Photo photo, int quarters);
[[nodiscard]] std::string as_pgm(const Photo& photo);

}  // namespace murmur::extract
