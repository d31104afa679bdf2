#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "api/batches/multipart.h"
#include "api/chat/api_error.h"

namespace murmur::openai {

/// The range of `expires_after` and `output_expires_after`.
inline constexpr std::int64_t kExpirySecondsMin = 3600;
inline constexpr std::int64_t kExpirySecondsMax = std::int64_t{30} * 24 * 3600;

/// The fields of an upload.
struct UploadFields {
  std::string filename;  ///< valid UTF-8 on one line
  std::string purpose;   ///< "batch" or "user_data"
  std::uint64_t bytes = 0;
  std::int64_t keep_seconds = kExpirySecondsMax;
};

/// Reads the form of POST /v1/files as it arrives. The fields may come in any order; unknown ones
/// are ignored.
class UploadForm final : private FormSink {
 public:
  UploadForm(std::string_view boundary, std::uint64_t file_bytes_max);
  UploadForm(const UploadForm&) = delete;
  UploadForm& operator=(const UploadForm&) = delete;
  ~UploadForm() override = default;

  /// Returns the bytes of the file that it has found meanwhile.
  [[nodiscard]] std::string add(std::string_view bytes);
  /// Checks that nothing is missing. Call it after the last bytes.
  void finish();

  /// Returns the first fault, as soon as it shows.
  [[nodiscard]] const std::optional<ApiError>& error() const { return error_; }
  /// Complete after finish(), if there is no error.
  [[nodiscard]] const UploadFields& fields() const { return fields_; }

 private:
  void on_part(const std::string& name, const std::string& filename) override;
  void on_bytes(std::string_view bytes) override;
  void on_part_end() override;
  void refuse(Sentence message, std::string param);

  MultipartReader reader_;
  std::uint64_t file_bytes_max_;
  std::string name_;     // of the current part
  std::string value_;    // its beginning, unless it is the file
  std::string content_;  // of the file, until add() returns it
  UploadFields fields_;
  std::optional<ApiError> error_;
};

}  // namespace murmur::openai
