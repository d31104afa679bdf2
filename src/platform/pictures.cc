#include "platform/pictures.h"

#if defined(__linux__)
#include <dlfcn.h>
#endif

#include <algorithm>
#include <utility>

namespace murmur::platform {
namespace {

// Other systems than Linux would look for a library in the current folder.
#if defined(__linux__)
bool load_library(const char* name) { return dlopen(name, RTLD_NOW | RTLD_GLOBAL) != nullptr; }
void* loaded_function(const char* name) { return dlsym(RTLD_DEFAULT, name); }
#else
bool load_library(const char* /*name*/) { return false; }
void* loaded_function(const char* /*name*/) { return nullptr; }
#endif

/// Requires that a loaded library has this function, with these types.
template <class Returned = void, class... Arguments>
Returned call_library(const char* name, Arguments... arguments) {
  return reinterpret_cast<Returned (*)(Arguments...)>(loaded_function(name))(arguments...);
}

/// The types and numbers are those of libheif's heif.h. It turns the picture upright itself.
Pixels decode_heic(std::string_view file) {
  struct Status {
    int code, subcode;
    const char* message;
  };
  enum : int { Rgb = 1, Interleaved = 10, Rgba = 11 };  // NOLINT(performance-enum-size)
  Pixels pixels;
  const auto succeeds = [&](auto... call) {
    const auto status = call_library<Status>(call...);
    if (status.code != 0 && status.message != nullptr) { pixels.refusal = status.message; }
    return status.code == 0;
  };
  void* const context = call_library<void*>("heif_context_alloc");
  void* handle = nullptr;
  void* image = nullptr;
  if (succeeds("heif_context_read_from_memory", context, file.data(), file.size(), nullptr) &&
      succeeds("heif_context_get_primary_image_handle", context, &handle) &&
      succeeds("heif_decode_image", handle, &image, Rgb, Rgba, nullptr)) {
    pixels.columns = call_library<int>("heif_image_get_width", image, Interleaved);
    pixels.rows = call_library<int>("heif_image_get_height", image, Interleaved);
    int stride = 0;
    auto* plane = call_library<std::uint8_t*>("heif_image_get_plane", image, Interleaved, &stride);
    const auto count = static_cast<std::size_t>(pixels.count());
    pixels.bytes.reset(static_cast<std::uint8_t*>(std::calloc(count, 4)));
    std::uint8_t* into = pixels.bytes.get();
    for (int row = 0; into != nullptr && row < pixels.rows; ++row, plane += stride) {
      into = std::copy_n(plane, pixels.columns * 4, into);
    }
  }
  call_library("heif_image_release", image);
  call_library("heif_image_handle_release", handle);
  call_library("heif_context_free", context);
  return pixels;
}

}  // namespace

std::string_view picture_type_of(std::string_view file) {
  const auto has = [file](std::size_t at, std::string_view mark) {
    return file.substr(std::min(at, file.size())).starts_with(mark);
  };
  if (has(0, "\xFF\xD8\xFF")) { return "image/jpeg"; }
  if (has(0, "\x89PNG\r\n\x1A\n")) { return "image/png"; }
  if (has(0, "RIFF") && has(8, "WEBP")) { return "image/webp"; }
  // Videos and sounds have the same container, with other brands.
  for (const char* const brand : {"ftypheic", "ftypheix", "ftypmif1", "ftypavif"}) {
    if (has(4, brand) && file[0] == '\0') { return "image/heic"; }
  }
  // A text may begin with these letters, but has no zero byte.
  const bool is_gif = has(0, "GIF87a") || has(0, "GIF89a");
  return is_gif && file.find('\0') != std::string_view::npos ? "image/gif" : "";
}

std::size_t orientation_of(std::string_view file) {
  constexpr std::size_t kEntryBytes = 12;
  constexpr std::size_t kOrientation = 0x112;
  using namespace std::string_view_literals;
  // The Exif data follow a mark, and in WebP also their size. They begin with a TIFF header.
  const bool is_webp = file.starts_with("RIFF");
  const auto mark = file.starts_with('\xFF') ? "Exif\0\0"sv : is_webp ? "EXIF"sv : "eXIf"sv;
  const std::size_t begin = std::min(file.find(mark), file.size()) + (is_webp ? 8 : mark.size());
  const std::string_view tiff = file.substr(std::min(begin, file.size()));
  if (!tiff.starts_with("MM\0*"sv) && !tiff.starts_with("II*\0"sv)) { return 1; }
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

Pixels decode_with_library(std::string_view file) {
  const std::string_view type = picture_type_of(file);
  if (type == "image/heic" && load_library("libheif.so.1")) { return decode_heic(file); }
  Pixels pixels;
  if (type == "image/webp" && load_library("libwebp.so.7")) {
    pixels.bytes.reset(call_library<std::uint8_t*>("WebPDecodeRGBA", file.data(), file.size(),
                                                   &pixels.columns, &pixels.rows));
  }
  return pixels.bytes ? std::move(pixels) : Pixels();
}

std::string heic_trouble(std::uint32_t version, bool has_decoder) {
  if (!has_decoder) { return "libheif lacks its decoder, the package libheif-plugin-libde265"; }
  if (version >= 0x01'12'00'00U) { return ""; }
  return "HDR photos from iOS 18 on need libheif 1.18, and this is 1." +
         std::to_string((version >> 16U) & 0xFFU);
}

std::string heic_trouble() {
  constexpr int kHevc = 1;
  if (!load_library("libheif.so.1")) { return "HEIC needs Linux with the package libheif1"; }
  void* const context = call_library<void*>("heif_context_alloc");  // this loads the plugins
  const bool has_decoder = call_library<int>("heif_have_decoder_for_format", kHevc) != 0;
  call_library("heif_context_free", context);
  return heic_trouble(call_library<std::uint32_t>("heif_get_version_number"), has_decoder);
}

}  // namespace murmur::platform
