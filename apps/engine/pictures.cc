#include "pictures.h"

#include <ggml-backend-dl.h>
#include <stb/stb_image.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cmath>
#include <cstdlib>
#include <memory>
#include <mutex>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

#include "platform/confinement.h"

namespace murmur {
namespace {

std::atomic<bool> fetches_pictures = true;

bool is_jpeg(std::string_view file) { return file.starts_with("\xFF\xD8"); }
bool is_webp(std::string_view file) {
  return file.starts_with("RIFF") && file.size() > 12 && file.substr(8, 4) == "WEBP";
}

/// Returns the Exif data of a JPEG, PNG or WebP file, from their TIFF header on.
std::string_view exif_in(std::string_view file) {
  using namespace std::string_view_literals;
  const auto from = [file](std::string_view mark, std::size_t skipped) {
    const std::size_t at = std::min(file.find(mark), file.size());
    const std::string_view tiff = file.substr(std::min(at + skipped, file.size()));
    return tiff.starts_with("MM\0*"sv) || tiff.starts_with("II*\0"sv) ? tiff : "";
  };
  if (is_jpeg(file)) { return from("Exif\0\0"sv, 6); }
  return is_webp(file) ? from("EXIF", 8) : from("eXIf", 4);
}

/// Returns the tag Orientation (Exif 2.3, 4.6.4), or 1, which means upright.
std::size_t orientation_of(std::string_view tiff) {
  constexpr std::size_t kEntryBytes = 12;
  constexpr std::size_t kOrientation = 0x112;
  const auto number = [tiff](std::size_t at, std::size_t bytes) {
    std::size_t value = 0;
    for (std::size_t i = 0; i < bytes && at + bytes <= tiff.size(); ++i) {
      const char byte = tiff[at + (tiff.starts_with("MM") ? i : bytes - 1 - i)];
      value = (value << 8U) | static_cast<unsigned char>(byte);
    }
    return value;
  };
  const std::size_t table = number(4, 4);
  for (std::size_t i = 0; i < number(table, 2); ++i) {
    const std::size_t entry = table + 2 + (i * kEntryBytes);
    const std::size_t value = number(entry + 8, 2);
    if (number(entry, 2) == kOrientation && value >= 1 && value <= 8) { return value; }
  }
  return 1;
}

/// Looks for the mark of the end after the segments of the head, where a thumbnail has its own.
bool is_whole_jpeg(std::string_view file) {
  constexpr std::size_t kSegment = 0xFF;
  constexpr std::size_t kStartOfScan = 0xDA;
  const auto byte = [file](std::size_t at) -> std::size_t {
    return static_cast<unsigned char>(file[at]);
  };
  std::size_t at = 2;
  while (at + 4 <= file.size() && byte(at) == kSegment && byte(at + 1) != kStartOfScan) {
    at += byte(at + 1) == kSegment ? 1 : 2 + (byte(at + 2) << 8U) + byte(at + 3);
  }
  return file.find("\xFF\xD9", at) != std::string_view::npos;
}

struct Pixels {
  int columns = 0;
  int rows = 0;
  int channels = 4;  ///< red, green, blue, and perhaps opacity
  std::unique_ptr<std::uint8_t, void (*)(void*)> bytes{nullptr, std::free};

  [[nodiscard]] std::ptrdiff_t count() const { return std::ptrdiff_t{columns} * rows; }
  [[nodiscard]] const std::uint8_t* at(std::ptrdiff_t index) const {
    return bytes.get() + (index * channels);
  }
};

/// Uses the system's libwebp, which comes with the programs that read PDF files.
Pixels decode_webp(const std::vector<std::uint8_t>& file) {
  using Decode = std::uint8_t* (*)(const std::uint8_t*, std::size_t, int*, int*);
  static const Decode kDecode = []() -> Decode {
    // Other systems would look for the library in the current folder.
    dl_handle* const library = platform::kCanConfine ? dl_load_library("libwebp.so.7") : nullptr;
    return library == nullptr ? nullptr
                              : reinterpret_cast<Decode>(dl_get_sym(library, "WebPDecodeRGBA"));
  }();
  Pixels pixels;
  if (kDecode != nullptr) {
    pixels.bytes.reset(kDecode(file.data(), file.size(), &pixels.columns, &pixels.rows));
  }
  if (pixels.bytes) { return pixels; }
  throw std::invalid_argument(std::string(kDecode == nullptr
                                              ? "WebP needs Linux with libwebp"
                                              : "a WebP file is damaged or animated") +
                              "; send the picture as JPEG, PNG or GIF");
}

/// Returns white, as on paper, unless all that is drawn is so light that it would vanish.
int ground_for(const Pixels& pixels) {
  constexpr int kLight = 224;
  for (std::ptrdiff_t i = 0; i < pixels.count() && pixels.channels == 4; ++i) {
    const std::uint8_t* const it = pixels.at(i);
    if (it[3] > 0 && std::min({it[0], it[1], it[2]}) < kLight) { return UINT8_MAX; }
  }
  return 0;
}

/// Returns the mean colour of a square, as far as it lies within the picture.
std::array<std::uint8_t, 3> colour_of(const Pixels& pixels, int left, int top, int side,
                                      int ground) {
  std::array<std::int64_t, 3> sums{};
  std::int64_t weight = 0;
  for (std::ptrdiff_t row = top; row < std::min(top + side, pixels.rows); ++row) {
    for (int column = left; column < std::min(left + side, pixels.columns); ++column) {
      const std::uint8_t* const it = pixels.at((row * pixels.columns) + column);
      const int opacity = pixels.channels == 4 ? it[3] : UINT8_MAX;
      for (std::size_t i = 0; i < 3; ++i) {
        sums[i] += (it[i] * opacity) + (ground * (UINT8_MAX - opacity));
      }
      weight += UINT8_MAX;
    }
  }
  std::array<std::uint8_t, 3> colour{};
  std::ranges::transform(sums, colour.begin(),
                         [&](std::int64_t sum) { return static_cast<std::uint8_t>(sum / weight); });
  return colour;
}

/// Each pixel of the result is a square of `side` pixels.
std::vector<std::uint8_t> as_ppm(const Pixels& pixels, std::size_t orientation, int side) {
  const bool lies_sideways = orientation > 4;
  const bool mirrors_across = orientation % 4 >= 2;
  const bool mirrors_down = (orientation - 1) % 4 >= 2;
  const int ground = ground_for(pixels);
  int width = (pixels.columns + side - 1) / side;
  int height = (pixels.rows + side - 1) / side;
  if (lies_sideways) { std::swap(width, height); }
  const std::string head = "P6 " + std::to_string(width) + " " + std::to_string(height) + " 255\n";
  std::vector<std::uint8_t> file(head.begin(), head.end());
  for (int y = 0; y < height; ++y) {
    for (int x = 0; x < width; ++x) {
      int column = mirrors_across ? width - 1 - x : x;
      int row = mirrors_down ? height - 1 - y : y;
      if (lies_sideways) { std::swap(column, row); }
      const auto colour = colour_of(pixels, column * side, row * side, side, ground);
      file.insert(file.end(), colour.begin(), colour.end());
    }
  }
  return file;
}

}  // namespace

void prepare_picture(std::vector<std::uint8_t>& picture, Detail detail) {
  const double pixels_max = detail == Detail::Low ? 768 * 768 : 4096 * 2048;
  const std::string_view file(reinterpret_cast<const char*>(picture.data()), picture.size());
  // The decoder would make up the pixels that are missing before the mark of the end.
  if (is_jpeg(file) && !is_whole_jpeg(file)) {
    throw std::invalid_argument("a JPEG file is cut off; send the whole picture");
  }
  static std::mutex one_at_a_time;  // a photo takes hundreds of megabytes until it is shrunk
  const std::scoped_lock lock(one_at_a_time);
  Pixels pixels{.channels = is_jpeg(file) ? 3 : 4};
  if (is_webp(file)) {
    pixels = decode_webp(picture);
  } else {
    pixels.bytes.reset(stbi_load_from_memory(picture.data(), static_cast<int>(picture.size()),
                                             &pixels.columns, &pixels.rows, nullptr,
                                             pixels.channels));
  }
  if (!pixels.bytes || pixels.count() == 0) { return; }  // a sound, or llama.cpp reports it
  const double side = std::ceil(std::sqrt(static_cast<double>(pixels.count()) / pixels_max));
  picture = as_ppm(pixels, orientation_of(exif_in(file)), static_cast<int>(side));
}

void take_no_picture_urls(int& argc, char** argv) {
  char** const end = std::remove(argv, argv + argc, std::string_view("--no-picture-urls"));
  fetches_pictures = end == argv + argc;
  argc = static_cast<int>(end - argv);
}

bool may_fetch_pictures() { return fetches_pictures; }

}  // namespace murmur
