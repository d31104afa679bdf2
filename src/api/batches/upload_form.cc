#include "api/batches/upload_form.h"

#include <charconv>
#include <utility>

#include "base/printable.h"
#include "base/say.h"
#include "base/trim.h"
#include "base/utf8.h"

namespace murmur::openai {
namespace {

/// More than any valid value of a field has.
constexpr std::size_t kFormValueBytesKept = 64;
constexpr std::size_t kUploadNameBytesMax = 512;

std::string name_of_upload(std::string_view sent) {
  const std::string line = printable(to_valid_utf8(trimmed(sent)));
  return line.empty() ? "file" : std::string(utf8_prefix(line, kUploadNameBytesMax));
}

std::optional<std::int64_t> expiry_seconds(std::string_view digits) {
  std::int64_t seconds = 0;
  const char* const end = digits.data() + digits.size();
  const bool is_number = std::from_chars(digits.data(), end, seconds).ptr == end;
  if (!is_number || seconds < kExpirySecondsMin || seconds > kExpirySecondsMax) { return {}; }
  return seconds;
}

}  // namespace

UploadForm::UploadForm(std::string_view boundary, std::uint64_t file_bytes_max)
    : reader_(boundary, *this),
      file_bytes_max_(file_bytes_max) {}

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
    if (value_ != "batch" && value_ != "user_data") {
      refuse(say("upload_purpose_wrong"), "purpose");
    }
  } else if (name_ == "expires_after[seconds]") {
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
