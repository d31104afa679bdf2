#pragma once

#include <cstddef>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/result.h"

namespace murmur {

inline constexpr std::string_view kWesternEncoding = "windows-1252";

/// The characters that carry meaning in a kind of text.
enum class Alphabet {
  Unicode,  ///< all: a line in an unknown encoding is an error
  Ascii     ///< others can only be in comments: they become "?" if their encoding is unknown
};

/// Turns text, as editors and spreadsheets save it, into lines of UTF-8.
///
/// Reads UTF-8, UTF-16, UTF-32 with a byte order mark, and Windows-1252, which includes Latin-1,
/// or the encoding that it is told to assume instead of that.
/// Removes byte order marks. CR LF and CR become LF. The result does not depend on how the bytes
/// are divided among the calls of add().
class TextDecoder {
 public:
  explicit TextDecoder(std::size_t line_bytes_max, Alphabet alphabet = Alphabet::Unicode);
  ~TextDecoder();
  TextDecoder(const TextDecoder&) = delete;
  TextDecoder& operator=(const TextDecoder&) = delete;

  /// Sets the encoding of lines that are not Unicode. Requires is_known_encoding(), and no add().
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
  std::string legacy_name_{kWesternEncoding};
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

// The signs by which TextDecoder recognises an encoding.

/// UTF-16 or UTF-32 in one byte order.
struct WideEncoding {
  const char* name;  ///< for ICU
  std::size_t unit_bytes;
};

/// Returns whether the first bytes of a text are enough for wide_encoding_of(). Two ordinary bytes
/// are, so that a short line from a pipe does not wait for the next one.
[[nodiscard]] bool shows_encoding(std::string_view head);

/// Returns the encoding of a text that begins with a byte order mark of UTF-16 or UTF-32, or with
/// two Latin characters in UTF-16.
[[nodiscard]] std::optional<WideEncoding> wide_encoding_of(std::string_view head);

/// Returns the encoding that a label such as "latin1" means, in lower case. Files with the label of
/// an old encoding usually are in its successor (WHATWG Encoding).
[[nodiscard]] std::string encoding_named(std::string_view label);
[[nodiscard]] bool is_known_encoding(const std::string& encoding);

/// Adds the stretches of a text that have bytes beyond ASCII to `sample`, until that has enough.
void add_telling_sample(std::string_view bytes, std::string& sample);
/// Returns the likeliest encoding by the statistics of such a sample. Returns an empty text for
/// UTF-8, also if it has a few faults, and kWesternEncoding if nothing else fits.
[[nodiscard]] std::string guess_encoding(std::string_view sample);

/// Returns whether a line has more characters in UTF-8 than Windows-1252 gives by chance.
[[nodiscard]] bool looks_like_utf8(std::string_view line);

/// Returns whether a line has control bytes other than tab, form feed and escape.
[[nodiscard]] bool has_binary_controls(std::string_view line);

/// Returns whether a line has a whole word of bytes beyond ASCII. Code pages for Cyrillic, Greek,
/// Chinese or Japanese give such words; the languages of Windows-1252 do not.
[[nodiscard]] bool looks_like_other_script(std::string_view line);

/// Appends the complete lines to `text`, up to the first error.
[[nodiscard]] Result<void> move_lines(TextDecoder& decoder, std::string& text);

/// Decodes a whole text, or returns its first error.
[[nodiscard]] Result<std::string> decode_text(std::string_view bytes,
                                              Alphabet alphabet = Alphabet::Unicode,
                                              std::string_view assumed = kWesternEncoding);

}  // namespace murmur
