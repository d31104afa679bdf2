#include "api/documents/file_parts.h"

#include <array>
#include <utility>

#include "base/printable.h"
#include "base/say.h"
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

constexpr signed char kNoDigit = -1;
constexpr signed char kSkipped = -2;
/// The value of each byte in base64, in the standard alphabet and in that for URLs.
constexpr auto kDigitValues = [] {
  constexpr std::string_view kShared =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
  std::array<signed char, 256> values{};
  values.fill(kNoDigit);
  for (std::size_t i = 0; i < kShared.size(); ++i) {
    values.at(static_cast<unsigned char>(kShared[i])) = static_cast<signed char>(i);
  }
  values['+'] = values['-'] = 62;
  values['/'] = values['_'] = 63;
  values[' '] = values['\r'] = values['\n'] = kSkipped;
  return values;
}();

/// Unlike from_base64(), it accepts what clients' encoders write (line breaks, no padding, either
/// alphabet), and reads a large file in one pass.
std::optional<std::string> decode_file(std::string_view text) {
  text = text.substr(0, text.find_last_not_of("= \r\n") + 1);
  std::string bytes(text.size() / 4 * 3 + 2, '\0');
  char* out = bytes.data();
  const signed char* const values = kDigitValues.data();
  unsigned group = 0;
  unsigned bits = 0;
  for (const char digit : text) {
    const signed char value = values[static_cast<unsigned char>(digit)];
    if (value == kSkipped) { continue; }
    if (value == kNoDigit) { return std::nullopt; }
    group = group << 6U | static_cast<unsigned char>(value);
    bits += 6;
    if (bits < 8) { continue; }
    bits -= 8;
    *out++ = static_cast<char>(group >> bits);
  }
  if (bits == 6) { return std::nullopt; }  // a digit without a byte
  bytes.resize(static_cast<std::size_t>(out - bytes.data()));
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

/// Returns whether a node's /v1/files may have given the id. OpenAI's ids have the same prefix, and
/// stay unreadable parts, which an earlier turn may have.
bool may_be_stored(std::string_view id) {
  constexpr std::string_view kPrefix = "file-";
  constexpr std::size_t kDigits = 24;
  return id.starts_with(kPrefix) && id.size() == kPrefix.size() + kDigits &&
         id.find_first_not_of("0123456789abcdef", kPrefix.size()) == std::string_view::npos;
}

FileOrError with_id(AttachedFile file, std::string_view id) {
  constexpr std::size_t kIdBytesMax = 100;
  file.id = utf8_prefix(id, kIdBytesMax);
  if (!id.starts_with("doc-") && !may_be_stored(id)) { return document_not_found(file); }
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
          .message = say("document_not_found", printable(file.id)),
          .param = file.param,
          .code = "document_not_found"};
}

}  // namespace murmur::openai
