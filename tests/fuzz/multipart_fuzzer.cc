// The form of an upload. The first line of an input is its Content-Type.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/batches/objects.h"
#include "api/batches/upload_form.h"
#include "base/result.h"
#include "pieces.h"

namespace {

namespace fuzz = murmur::fuzz;
namespace openai = murmur::openai;

constexpr std::uint64_t kFileBytesMax = 2000;

/// Returns the error, or the file with its fields.
std::string outcome_of(const std::string& boundary, const std::vector<std::string_view>& pieces,
                       std::string_view body) {
  openai::UploadForm form(boundary, kFileBytesMax);
  std::string content;
  for (const std::string_view piece : pieces) { content += form.add(piece); }
  form.finish();
  if (const auto& error = form.error()) {
    MURMUR_ASSERT(error->status == 400 || error->status == 413);
    return to_json(*error);
  }
  const openai::UploadFields& fields = form.fields();
  MURMUR_ASSERT(fields.bytes == content.size());
  MURMUR_ASSERT(fields.bytes > 0 && fields.bytes <= kFileBytesMax);
  MURMUR_ASSERT(body.find("\r\n\r\n" + content + "\r\n--" + boundary) != std::string_view::npos);
  MURMUR_ASSERT(fields.filename.find_first_of("\r\n") == std::string::npos);
  const std::string file = to_json(openai::FileObject{
      .expires_at = fields.keep_seconds, .filename = fields.filename, .purpose = fields.purpose});
  MURMUR_ASSERT(fuzz::json_of(file).has_value());
  return file + content;
}

}  // namespace

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer calls it
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string input(data, data + size);
  const std::size_t line_end = input.find('\n');
  const std::optional<std::string> boundary = openai::form_boundary(input.substr(0, line_end));
  if (!boundary) { return 0; }
  const std::string_view body = std::string_view(input).substr(line_end + 1);
  MURMUR_ASSERT(outcome_of(*boundary, {body}, body) ==
                outcome_of(*boundary, fuzz::pieces_of(body, size), body));
  return 0;
}
