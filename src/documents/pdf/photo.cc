#include "documents/pdf/photo.h"

#define STB_IMAGE_IMPLEMENTATION
#define STB_IMAGE_STATIC
#define STBI_ONLY_GIF
#define STBI_ONLY_JPEG
#define STBI_ONLY_PNG
#define STBI_NO_STDIO
#define STBI_NO_LINEAR
#include <stb/stb_image.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <numeric>

#include "platform/pictures.h"

namespace murmur::extract {
namespace {

/// A larger photo is reduced. An A4 page then has at least 210 dpi.
constexpr std::size_t kPixelsMax = 17'000'000;

Photo painted(std::size_t width, std::size_t height, const auto& grey_at) {
  Photo photo{width, height, std::vector<std::uint8_t>(width * height)};
  for (std::size_t y = 0; y < height; ++y) {
    for (std::size_t x = 0; x < width; ++x) {
      photo.grey[(y * width) + x] = static_cast<std::uint8_t>(grey_at(x, y));
    }
  }
  return photo;
}

std::uint8_t pixel(const Photo& photo, std::size_t x, std::size_t y) {
  return photo.grey[(y * photo.width) + x];
}

/// Gives each pixel the value that `pick` prefers among those less than `reach` away.
void spread(Photo& photo, std::size_t reach, const auto& pick) {
  std::vector<std::uint8_t> before;
  for (std::size_t step = 1; step < reach; step *= 2) {
    for (const std::size_t shift : {step, step * photo.width}) {
      before = photo.grey;
      const std::uint8_t* const from = before.data();
      std::uint8_t* const to = photo.grey.data();
      const std::size_t count = before.size() - std::min(shift, before.size());
      for (std::size_t i = 0; i < count; ++i) { to[i] = pick(to[i], from[i + shift]); }
      for (std::size_t i = 0; i < count; ++i) { to[i + shift] = pick(to[i + shift], from[i]); }
    }
  }
}

/// Returns the angle at which the dark pixels fall into the sharpest lines.
double tilt_of(const Photo& photo) {
  constexpr int kSteps = 60;
  constexpr double kStep = 0.004;  // radians
  constexpr std::uint8_t kInk = 160;
  const std::size_t stride = 1 + ((photo.width + photo.height) / 1500);
  std::vector<std::pair<double, double>> ink;
  for (std::size_t y = 0; y < photo.height; ++y) {
    for (std::size_t x = y % stride; x < photo.width; x += stride * stride) {
      if (pixel(photo, x, y) < kInk) { ink.emplace_back(x, y + photo.width); }
    }
  }
  std::pair<double, double> best;
  for (int step = -kSteps; step <= kSteps; ++step) {
    std::vector<double> lines(photo.height + (2 * photo.width));
    for (const auto& [x, y] : ink) {
      ++lines[static_cast<std::size_t>(y - (x * step * kStep)) / stride];
    }
    const double sharpness = std::inner_product(lines.begin(), lines.end(), lines.begin(), 0.0);
    best =
        std::max(best, {step == 0 ? (1.03 * sharpness) + 1 : sharpness, std::atan(step * kStep)});
  }
  return best.second;
}

Photo rotated(const Photo& photo, double angle) {
  const double sine = std::sin(angle);
  const double cosine = std::cos(angle);
  const auto width = static_cast<double>(photo.width);
  const auto height = static_cast<double>(photo.height);
  const double wider = width + (height * std::abs(sine));
  const double higher = height + (width * std::abs(sine));
  return painted(static_cast<std::size_t>(wider), static_cast<std::size_t>(higher),
                 [&](std::size_t to_x, std::size_t to_y) {
                   const double across = static_cast<double>(to_x) - (wider / 2);
                   const double down = static_cast<double>(to_y) - (higher / 2);
                   const double x = (across * cosine) - (down * sine) + (width / 2);
                   const double y = (across * sine) + (down * cosine) + (height / 2);
                   if (x < 0 || y < 0 || x + 1 >= width || y + 1 >= height) { return 255.0; }
                   const auto left = static_cast<std::size_t>(x);
                   const auto top = static_cast<std::size_t>(y);
                   const auto in_row = [&](std::size_t row) {
                     return std::lerp(pixel(photo, left, row), pixel(photo, left + 1, row),
                                      x - static_cast<double>(left));
                   };
                   return std::lerp(in_row(top), in_row(top + 1), y - static_cast<double>(top));
                 });
}

}  // namespace

std::size_t pixels_in(std::string_view picture) {
  platform::Pixels pixels = platform::decode_with_library(picture);
  stbi_info_from_memory(reinterpret_cast<const stbi_uc*>(picture.data()),
                        static_cast<int>(picture.size()), &pixels.columns, &pixels.rows, nullptr);
  return static_cast<std::size_t>(pixels.count());
}

bool is_readable(std::string_view picture) {
  const std::string_view type = platform::picture_type_of(picture);
  return type == "image/png" || type == "image/jpeg" || pixels_in(picture) > 0;
}

std::optional<Photo> decoded_photo(std::string_view picture) {
  platform::Pixels pixels{.channels = STBI_grey_alpha};
  pixels.bytes.reset(stbi_load_from_memory(reinterpret_cast<const stbi_uc*>(picture.data()),
                                           static_cast<int>(picture.size()), &pixels.columns,
                                           &pixels.rows, nullptr, pixels.channels));
  if (!pixels.bytes) { pixels = platform::decode_with_library(picture); }
  if (!pixels.bytes) { return std::nullopt; }
  const auto across = static_cast<std::size_t>(pixels.columns);
  const auto down = static_cast<std::size_t>(pixels.rows);
  std::size_t step = 1;
  while (across * down > kPixelsMax * step * step) { ++step; }
  const std::size_t orientation = platform::orientation_of(picture);
  const bool is_mirrored =
      orientation == 2 || orientation == 4 || orientation == 5 || orientation == 7;
  Photo photo = painted(across / step, down / step, [&](std::size_t x, std::size_t y) {
    const std::size_t left = is_mirrored ? across - ((x + 1) * step) : x * step;
    std::size_t ink = 0;
    for (std::size_t row = y * step; row < (y + 1) * step; ++row) {
      const stbi_uc* it = pixels.at(static_cast<std::ptrdiff_t>((row * across) + left));
      for (std::size_t i = 0; i < step; ++i, it += pixels.channels) {
        const unsigned grey = pixels.channels == 2 ? it[0] : (it[0] + (2U * it[1]) + it[2]) / 4;
        ink += (255U - grey) * it[pixels.channels - 1] / 255U;
      }
    }
    return 255 - (step == 1 ? ink : ink / (step * step));
  });
  constexpr std::array kQuarters{0, 0, 0, 2, 2, 1, 3, 3, 1};
  return turned_left(std::move(photo), kQuarters.at(orientation % kQuarters.size()));
}

Photo evened(Photo photo) {
  constexpr unsigned kDarkestPaper = 70;
  constexpr int kShade = 25;
  // A morphological closing wipes out the letters, and keeps the edges of shadows.
  Photo paper = photo;
  const std::size_t reach = std::max<std::size_t>(std::min(photo.width, photo.height) / 100, 8);
  spread(paper, reach, [](std::uint8_t a, std::uint8_t b) { return std::max(a, b); });
  spread(paper, reach, [](std::uint8_t a, std::uint8_t b) { return std::min(a, b); });
  Photo even = photo;
  std::size_t ink = 0;
  std::size_t shaded = 0;
  std::size_t darkness = 0;
  std::size_t grain = 0;
  for (std::size_t i = 0; i < photo.grey.size(); ++i) {
    const unsigned ground = paper.grey[i];
    even.grey[i] = static_cast<std::uint8_t>(
        255 - (255 * (ground - photo.grey[i]) / std::max(ground, kDarkestPaper)));
    grain += even.grey[i] > 255 - kShade ? 255U - even.grey[i] : 0U;
    if (even.grey[i] > 255 - (3 * kShade)) { continue; }
    ++ink;
    darkness += 255U - even.grey[i];
    shaded += ground < 255 - kShade ? 1U : 0U;
  }
  const double tilt = tilt_of(even);
  // A clean page keeps any white letters on dark bars.
  if (20 * shaded > ink) { photo = std::move(even); }
  // Tesseract takes grain between the digits of a short word for its darkest ink.
  const auto white = static_cast<unsigned>(
      255 - std::min(darkness / (3 * ink + 1), 16 * grain / (photo.grey.size() + 1)));
  for (std::uint8_t& grey : photo.grey) {
    grey = static_cast<std::uint8_t>(std::min(255U, 255U * grey / white));
  }
  return tilt == 0 ? photo : rotated(photo, tilt);
}

Photo turned_left(Photo photo, int quarters) {
  for (int i = 0; i < quarters; ++i) {
    photo = painted(photo.height, photo.width, [&](std::size_t x, std::size_t y) {
      return pixel(photo, photo.width - 1 - y, x);
    });
  }
  return photo;
}

std::string as_pgm(const Photo& photo) {
  return ("P5\n" + std::to_string(photo.width) + " " + std::to_string(photo.height) + "\n255\n")
      .append(photo.grey.begin(), photo.grey.end());
}

}  // namespace murmur::extract
