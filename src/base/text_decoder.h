#pragma once

#include <cstddef>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/result.h"
#include "base/text_encoding.h"

namespace murmur {

/// The characters that carry meaning in a kind of text.
enum class Alphabet {
  Unicode,  ///< all: a line in an unknown encoding is an error
  Ascii     ///< others can only be in comments: they become "?" if their encoding is unknown
};

/// Turns text, as editors and spreadsheets save it, into lines of UTF-8.
///
/// Reads UTF-8, UTF-16, UTF-32 with a byte order mark, and Windows-1252, which includes Latin-1,
/// or the encoding that it is told to assume instead of that. It guesses none.
/// Removes byte order marks. CR LF and CR become LF. The result does not depend on how the bytes
/// are divided among the calls of add().
class TextDecoder {
 public:
  explicit TextDecoder(std::size_t line_bytes_max, Alphabet alphabet = Alphabet::Unicode);
  ~TextDecoder();
  TextDecoder(const TextDecoder&) = delete;
  TextDecoder& operator=(const TextDecoder&) = delete;

  /// Sets the encoding of lines that are not Unicode. An empty name sets none. Call it before
  /// add().
  void assume(std::string encoding) { legacy_name_ = std::move(encoding); }
  void add(std::string_view bytes);
  /// Ends the input, which completes a last line that has no line end.
  void finish();

  /// Returns the next complete line with its line feed, or nothing if there is none yet. A line
  /// that is binary, damaged, too long or in another encoding is an error that begins with
  /// "line 3". The lines after it can still be read.
  [[nodiscard]] std::optional<Result<std::string>> next_line();

 private:
  class Converter;

  void choose_encoding();
  void take_raw(bool is_last);
  void split(std::string_view text);
  void extend_line(std::string_view text);
  void end_line(std::string_view line_end);
  void refuse_line(const std::string& why);
  [[nodiscard]] Result<void> convert_line();

  std::size_t line_bytes_max_;
  Alphabet alphabet_;
  std::string legacy_name_;
  std::string raw_;  // bytes that wait for the choice of the encoding, or for their other half
  bool has_encoding_ = false;
  bool is_unicode_ = false;            // the beginning rules out Windows-1252
  std::unique_ptr<Converter> wide_;    // from UTF-16 or UTF-32
  std::unique_ptr<Converter> legacy_;  // from `legacy_name_`, once a line has needed it
  std::string line_;
  std::size_t number_ = 1;
  bool is_refused_ = false;  // the rest of this line is dropped
  std::size_t returns_ = 0;  // carriage returns directly before the next byte
  std::deque<Result<std::string>> lines_;
};

/// Returns whether a line has control bytes other than tab, form feed and escape.
[[nodiscard]] bool has_binary_controls(std::string_view line);

/// Appends the complete lines to `text`, up to the first error.
[[nodiscard]] Result<void> move_lines(TextDecoder& decoder, std::string& text);

/// Decodes a whole text, or returns its first error.
[[nodiscard]] Result<std::string> decode_text(std::string_view bytes,
                                              Alphabet alphabet = Alphabet::Unicode,
                                              std::string_view assumed = {});

}  // namespace murmur
