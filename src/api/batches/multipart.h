#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

// Forms with files: multipart/form-data (RFC 7578).
namespace murmur::openai {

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

}  // namespace murmur::openai
