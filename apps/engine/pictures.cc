#include "pictures.h"

#include <mtmd.h>
#include <stb/stb_image.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cmath>
#include <mutex>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

#include "engine_threads.h"
#include "platform/pictures.h"

namespace murmur {
namespace {

using platform::Pixels;
std::atomic<bool> fetches_pictures = true;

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
  const std::string_view type = platform::picture_type_of(file);
  // The decoder would make up the pixels that are missing before the mark of the end.
  if (type == "image/jpeg" && !is_whole_jpeg(file)) {
    throw std::invalid_argument("a JPEG file is cut off; send the whole picture");
  }
  static std::mutex one_at_a_time;  // a photo takes hundreds of megabytes until it is shrunk
  const std::scoped_lock lock(one_at_a_time);
  Pixels pixels{.channels = type == "image/jpeg" ? 3 : 4};
  pixels.bytes.reset(stbi_load_from_memory(picture.data(), static_cast<int>(picture.size()),
                                           &pixels.columns, &pixels.rows, nullptr,
                                           pixels.channels));
  if (!pixels.bytes) { pixels = platform::decode_with_library(file); }
  if (!pixels.bytes && (type == "image/webp" || type == "image/heic")) {
    std::string why = "a WebP file is damaged or animated, or needs Linux with libwebp; ";
    if (type == "image/heic") {
      why = "a HEIC file cannot be read; ";
      for (const std::string& it : {pixels.refusal, platform::heic_trouble()}) {
        if (!it.empty()) { why += it + "; "; }
      }
    }
    throw std::invalid_argument(why +
                                "open it in a photo viewer and export it as JPEG, PNG or GIF");
  }
  if (!pixels.bytes || pixels.count() == 0) { return; }  // a sound, or llama.cpp reports it
  const double side = std::ceil(std::sqrt(static_cast<double>(pixels.count()) / pixels_max));
  picture = as_ppm(pixels, platform::orientation_of(file), static_cast<int>(side));
}

void limit_pictures(const llama_context* context, mtmd_context_params& settings, int& tokens_max) {
  const int most = std::clamp(static_cast<int>(llama_n_ctx_seq(context) / 6), 256, 1024);
  if (settings.image_max_tokens <= 0 && settings.image_min_tokens <= 0 && tokens_max > most) {
    settings.image_max_tokens = tokens_max = most;
  }
}

void take_no_picture_urls(int& argc, char** argv) {
  fetches_pictures = !take_switch(argc, argv, "--no-picture-urls");
}

bool may_fetch_pictures() { return fetches_pictures; }

}  // namespace murmur
