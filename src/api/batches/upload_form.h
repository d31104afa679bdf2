#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "api/chat/api_error.h"

namespace murmur::openai {

// Forms with files: multipart/form-data (RFC 7578).

/// Returns the boundary that a Content-Type names, or nothing if it is not that of such a form.
[[nodiscard]] std::optional<std::string> form_boundary(std::string_view content_type);

/// Receives the parts of a form.
class FormSink {
 public:
  virtual ~FormSink() = default;
  /// Begins a part. Both texts are as the client sent them; `filename` may be empty.
  virtual void on_part(const std::string& name, const std::string& filename) = 0;
  virtual void on_bytes(std::string_view bytes) = 0;
  virtual void on_part_end() = 0;
};

/// Splits a form as its bytes arrive, and holds only a few kilobytes between two calls. The parts
/// and the outcome do not depend on how the bytes are divided.
class MultipartReader {
 public:
  static constexpr std::size_t kPartHeadBytesMax = 8U << 10U;

  /// The sink must outlive it.
  MultipartReader(std::string_view boundary, FormSink& sink);

  /// Does nothing once the form has ended or is malformed.
  void add(std::string_view bytes);
  /// Returns whether the last boundary has come.
  [[nodiscard]] bool ended() const { return state_ == State::Ended; }
  /// Returns whether a part has no name, or a head that is too long or follows no whole boundary.
  [[nodiscard]] bool is_malformed() const { return state_ == State::Malformed; }

 private:
  enum class State { Preamble, Head, Content, Ended, Malformed };
  /// These remove what they have read from `rest`. They return false if they need more bytes.
  bool read_content(std::string_view& rest);
  bool read_head(std::string_view& rest);

  std::string delimiter_;
  FormSink& sink_;
  State state_ = State::Preamble;
  std::string unread_ = "\r\n";  // the first boundary needs no line end before it
};

/// The range of `expires_after` and `output_expires_after`.
inline constexpr std::int64_t kExpirySecondsMin = 3600;
inline constexpr std::int64_t kExpirySecondsMax = std::int64_t{30} * 24 * 3600;

/// The fields of an upload.
struct UploadFields {
  std::string filename;  ///< valid UTF-8 on one line
  std::string purpose;   ///< "batch", "user_data" or "assistants"
  std::uint64_t bytes = 0;
  std::int64_t keep_seconds = kExpirySecondsMax;
};

/// Reads the form of POST /v1/files as it arrives. The fields may come in any order; unknown ones
/// are ignored.
class UploadForm final : private FormSink {
 public:
  /// With a `purpose`, the form needs none.
  UploadForm(std::string_view boundary, std::uint64_t file_bytes_max, std::string purpose = "");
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
