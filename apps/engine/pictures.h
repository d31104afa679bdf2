#pragma once

#include <cstdint>
#include <vector>

struct llama_context;        // NOLINT(readability-identifier-naming): llama.cpp's
struct mtmd_context_params;  // NOLINT(readability-identifier-naming): llama.cpp's

namespace murmur {

enum class Detail : std::uint8_t { Low, Full };

/// Makes a picture what a person sees, where llama.cpp would not: turned as its Exif tag says, and
/// on a ground if it is transparent. Also reads WebP and HEIC, and shrinks one that has more pixels
/// than models use. The result is a PPM file. Leaves any other file as it is. Throws
/// std::invalid_argument, as llama.cpp does for a bad request, if a picture is not whole.
void prepare_picture(std::vector<std::uint8_t>& picture, Detail detail);

/// Limits a picture to a sixth of the context, so that four leave room for an answer. The flag
/// --image-max-tokens cannot do this: it would raise a model's lower limit too.
void limit_pictures(const llama_context* context, mtmd_context_params& settings, int& tokens_max);

/// Takes --no-picture-urls out of the arguments.
void take_no_picture_urls(int& argc, char** argv);
/// Returns whether a request may make the engine download a picture or a sound.
[[nodiscard]] bool may_fetch_pictures();

}  // namespace murmur
