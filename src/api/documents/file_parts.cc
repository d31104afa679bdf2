#include "api/documents/file_parts.h"

#include <utility>

#include "base/base64.h"
#include "base/printable.h"
#include "base/trim.h"
#include "base/utf8.h"

namespace murmur::openai {
namespace {

using FileOrError = Result<AttachedFile, ApiError>;

std::string_view string_at(const Field& object, std::string_view name) {
  const Field field = object.child(name);
  return field.is_text() ? *field.text() : std::string_view();
}

ApiError bad_file_part(const std::string& param, std::string_view why) {
  return {.message = param + ": " + std::string(why), .param = param, .code = {}};
}

ApiError url_refusal(const std::string& param) {
  return bad_file_part(param,
                       "is a URL, and a node fetches nothing; download the file and send its "
                       "bytes in base64");
}

/// Accepts what clients' encoders write: with line breaks, without padding, or in the alphabet for
/// URLs. Works in slices, so that a large file is not copied again.
std::optional<std::string> decode_file(std::string_view text) {
  constexpr std::size_t kSliceDigits = 64U << 10U;
  std::string bytes;
  bytes.reserve(text.size() / 4 * 3 + 3);
  std::string slice;
  while (!text.empty()) {
    for (slice.clear(); !text.empty() && slice.size() < kSliceDigits; text.remove_prefix(1)) {
      const char digit = text.front();
      if (digit == '\n' || digit == '\r' || digit == ' ') { continue; }
      slice += digit == '-' ? '+' : (digit == '_' ? '/' : digit);
    }
    slice.append((4 - slice.size() % 4) % 4, '=');
    const std::optional<std::string> decoded = from_base64(slice);
    if (!decoded) { return std::nullopt; }
    bytes += *decoded;
  }
  return bytes;
}

/// `data` is base64, alone or in a data URL (RFC 2397).
FileOrError with_data(AttachedFile file, std::string_view data, const std::string& param) {
  constexpr std::string_view kScheme = "data:";
  if (data.starts_with("http://") || data.starts_with("https://")) { return url_refusal(param); }
  if (data.starts_with(kScheme)) {
    const std::string_view head = data.substr(0, data.find(','));
    if (head.size() == data.size() || !head.ends_with(";base64")) {
      return bad_file_part(param, "must have the form data:TYPE;base64,BYTES");
    }
    file.media_type = head.substr(kScheme.size(), head.find(';') - kScheme.size());
    data.remove_prefix(head.size() + 1);
  }
  std::optional<std::string> bytes = decode_file(data);
  if (!bytes || bytes->empty()) { return bad_file_part(param, "must be a file's bytes in base64"); }
  file.bytes = *std::move(bytes);
  return file;
}

FileOrError with_id(AttachedFile file, std::string_view id) {
  constexpr std::size_t kIdBytesMax = 100;
  file.id = utf8_prefix(id, kIdBytesMax);
  if (!id.starts_with("doc-")) { return document_not_found(file); }
  return file;
}

/// `fields` has the same members in both of OpenAI's APIs.
FileOrError read_openai_file(const Field& fields, const std::string& param) {
  AttachedFile file{.name = std::string(string_at(fields, "filename")), .param = param};
  if (fields.child("file_data").exists()) {
    return with_data(std::move(file), string_at(fields, "file_data"), param + ".file_data");
  }
  if (const std::string_view id = string_at(fields, "file_id"); !id.empty()) {
    return with_id(std::move(file), id);
  }
  if (fields.child("file_url").exists()) { return url_refusal(param + ".file_url"); }
  return bad_file_part(param, "must have file_data, or a file_id from POST /murmur/documents");
}

FileOrError read_anthropic_document(const Field& block, const std::string& param) {
  const Field source = block.child("source");
  const std::string_view type = string_at(source, "type");
  AttachedFile file{.name = std::string(string_at(block, "title")), .param = param};
  if (std::optional<std::string> text = text_of_document(block)) {
    file.media_type = kPlainTextType;
    file.bytes = *std::move(text);
    return file;
  }
  if (type == "base64") {
    file.media_type = string_at(source, "media_type");
    return with_data(std::move(file), string_at(source, "data"), param + ".source.data");
  }
  if (type == "file") { return with_id(std::move(file), string_at(source, "file_id")); }
  if (type == "url") { return url_refusal(param + ".source"); }
  return bad_file_part(param + ".source.type", "must be base64, text, content or file");
}

}  // namespace

std::string_view file_part_type(ApiFormat api_format) {
  if (api_format == ApiFormat::Chat) { return "file"; }
  if (api_format == ApiFormat::Responses) { return "input_file"; }
  return api_format == ApiFormat::Messages ? "document" : "";
}

std::optional<std::string> text_of_document(const Field& part) {
  const Field source = part.child("source");
  const std::string_view type = string_at(source, "type");
  if (type != "text" && type != "content") { return std::nullopt; }
  const Field content = source.child(type == "text" ? "data" : "content");
  std::string text(content.is_text() ? *content.text() : "");
  if (content.is_list()) {
    for (const Field& block : content.items(content.size())) {
      if (string_at(block, "type") != "text") { return std::nullopt; }
      text.append(text.empty() ? "" : "\n\n").append(string_at(block, "text"));
    }
  }
  if (trimmed(text).empty()) { return std::nullopt; }
  return text;
}

FileOrError read_file_part(ApiFormat api_format, const Field& part, const std::string& param) {
  if (api_format == ApiFormat::Messages) { return read_anthropic_document(part, param); }
  if (api_format == ApiFormat::Responses) { return read_openai_file(part, param); }
  return read_openai_file(part.child("file"), param + ".file");
}

ApiError document_not_found(const AttachedFile& file) {
  return {.status = 404,
          .message = "this node has no document " + printable(file.id) +
                     ": it keeps documents only in memory, and the oldest make room for new "
                     "ones; upload the file with POST /murmur/documents, or send its bytes",
          .param = file.param,
          .code = "document_not_found"};
}

}  // namespace murmur::openai
