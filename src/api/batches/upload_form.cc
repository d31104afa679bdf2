#include "api/batches/upload_form.h"

#include <algorithm>
#include <map>
#include <utility>

#include "base/mime.h"
#include "base/numbers.h"
#include "base/percent.h"
#include "base/say.h"
#include "base/text.h"

namespace murmur::openai {
namespace {

constexpr std::string_view kCrLf = "\r\n";
constexpr std::string_view kHeadEnd = "\r\n\r\n";
constexpr std::size_t kBoundaryBytesMax = 200;  // RFC 2046 allows 70

/// Decodes UTF-8'language'percent-encoded (RFC 8187), which .NET sends.
std::string extended_value(std::string_view text) {
  return percent_decoded(text.substr(text.rfind('\'') + 1));
}

/// Returns the parameters of the Content-Disposition among the lines of a part's head.
std::map<std::string, std::string> disposition_in(std::string_view lines) {
  while (!lines.empty()) {
    std::string_view line = take_before(lines, kCrLf);
    if (header_token(take_before(line, ":")) == "content-disposition") {
      return header_parameters(line);
    }
  }
  return {};
}

}  // namespace

std::optional<std::string> form_boundary(std::string_view content_type) {
  if (header_token(content_type.substr(0, content_type.find(';'))) != "multipart/form-data") {
    return std::nullopt;
  }
  std::string boundary = header_parameters(content_type)["boundary"];
  if (boundary.empty() || boundary.size() > kBoundaryBytesMax) { return std::nullopt; }
  return boundary;
}

MultipartReader::MultipartReader(std::string_view boundary, FormSink& sink)
    : delimiter_("\r\n--" + std::string(boundary)),
      sink_(sink) {}

void MultipartReader::add(std::string_view bytes) {
  unread_ += bytes;
  std::string_view rest = unread_;
  for (bool goes_on = true; goes_on && !ended() && !is_malformed();) {
    goes_on = state_ == State::Head ? read_head(rest) : read_content(rest);
  }
  unread_ = ended() || is_malformed() ? std::string() : std::string(rest);
}

bool MultipartReader::read_content(std::string_view& rest) {
  const std::size_t found = rest.find(delimiter_);
  const bool has_end = found != std::string_view::npos;
  // The last bytes may be the beginning of a delimiter.
  const std::size_t sure =
      has_end ? found : rest.size() - std::min(rest.size(), delimiter_.size() - 1);
  if (state_ == State::Content && sure > 0) { sink_.on_bytes(rest.substr(0, sure)); }
  rest.remove_prefix(sure);
  if (!has_end) { return false; }
  if (state_ == State::Content) { sink_.on_part_end(); }
  rest.remove_prefix(delimiter_.size());
  state_ = State::Head;
  return true;
}

bool MultipartReader::read_head(std::string_view& rest) {
  if (rest.starts_with("--")) {
    state_ = State::Ended;
    return true;
  }
  if (rest.substr(0, kPartHeadBytesMax).find(kHeadEnd) == std::string_view::npos) {
    if (rest.size() >= kPartHeadBytesMax) { state_ = State::Malformed; }
    return false;
  }
  std::string_view head = take_before(rest, kHeadEnd);
  const bool ends_boundary = trimmed(take_before(head, kCrLf)).empty();
  std::map<std::string, std::string> parameters = disposition_in(head);
  if (!ends_boundary || parameters["name"].empty()) {
    state_ = State::Malformed;
    return true;
  }
  const std::string& extended = parameters["filename*"];
  sink_.on_part(parameters["name"],
                extended.empty() ? parameters["filename"] : extended_value(extended));
  state_ = State::Content;
  return true;
}

namespace {

/// More than any valid value of a field has.
constexpr std::size_t kFormValueBytesKept = 64;
constexpr std::size_t kUploadNameBytesMax = 512;

std::string name_of_upload(std::string_view sent) {
  const std::string line = printable(to_valid_utf8(trimmed(sent)));
  return line.empty() ? "file" : std::string(utf8_prefix(line, kUploadNameBytesMax));
}

std::optional<std::int64_t> expiry_seconds(std::string_view digits) {
  return as_number_within<std::int64_t>(digits, kExpirySecondsMin, kExpirySecondsMax);
}

}  // namespace

UploadForm::UploadForm(std::string_view boundary, std::uint64_t file_bytes_max, std::string purpose)
    : reader_(boundary, *this),
      file_bytes_max_(file_bytes_max) {
  fields_.purpose = std::move(purpose);
}

std::string UploadForm::add(std::string_view bytes) {
  reader_.add(bytes);
  if (reader_.is_malformed()) { refuse(say("upload_malformed"), ""); }
  return std::exchange(content_, {});
}

void UploadForm::finish() {
  if (!reader_.ended()) { refuse(say("upload_malformed"), ""); }
  if (fields_.filename.empty()) { refuse(say("upload_needs_file"), "file"); }
  if (fields_.purpose.empty()) { refuse(say("upload_purpose_wrong"), "purpose"); }
  if (fields_.bytes == 0) { refuse(say("upload_empty"), "file"); }
}

void UploadForm::on_part(const std::string& name, const std::string& filename) {
  name_ = name;
  value_.clear();
  if (name != "file") { return; }
  if (!fields_.filename.empty()) { refuse(say("upload_needs_file"), "file"); }
  fields_.filename = name_of_upload(filename);
}

void UploadForm::on_bytes(std::string_view bytes) {
  if (error_) { return; }
  if (name_ != "file") {
    value_ += bytes.substr(0, kFormValueBytesKept - value_.size());
    return;
  }
  fields_.bytes += bytes.size();
  content_ += bytes;
  if (fields_.bytes > file_bytes_max_) {
    error_ = {.status = 413,
              .message = say("upload_too_large", file_bytes_max_ >> 20U),
              .param = "file",
              .code = "file_too_large"};
  }
}

void UploadForm::on_part_end() {
  const auto refuse_expiry = [this] {
    refuse(say("upload_expiry_wrong", kExpirySecondsMin, kExpirySecondsMax), "expires_after");
  };
  if (name_ == "purpose") {
    fields_.purpose = value_;
    if (value_ != "batch" && value_ != "user_data" && value_ != "assistants") {
      refuse(say("upload_purpose_wrong"), "purpose");
    }
  } else if (name_ == "expires_after[seconds]" || name_ == "expires_in_seconds") {
    const std::optional<std::int64_t> seconds = expiry_seconds(value_);
    if (!seconds) { return refuse_expiry(); }
    fields_.keep_seconds = *seconds;
  } else if (name_.starts_with("expires_after")) {
    // Ignoring another spelling would keep a file for longer than its owner wants.
    if (name_ != "expires_after[anchor]" || value_ != "created_at") { refuse_expiry(); }
  }
}

void UploadForm::refuse(Sentence message, std::string param) {
  if (error_) { return; }
  error_ = {.message = std::move(message), .param = std::move(param), .code = "invalid_value"};
}

}  // namespace murmur::openai
