#include "base/text_decoder.h"

#include <unicode/ucnv.h>

#include <algorithm>
#include <bitset>
#include <cstdint>
#include <memory>
#include <utility>

#include "base/text.h"

namespace murmur {
namespace {

constexpr std::string_view kUtf8Mark = "\xEF\xBB\xBF";
/// Stands for bytes that cannot be converted. UTF-8 never contains it.
constexpr char kUnconverted = '\xFF';
constexpr const char* kSaveAsUtf8 = "; save it as UTF-8";
constexpr const char* kBinary = " is binary data, not text: it has ";
constexpr const char* kExportAsText = "; save or export it as plain text";

/// Returns whether the first bytes of a text are enough for wide_encoding_of(). Two ordinary bytes
/// are, so that a short line from a pipe does not wait for the next one.
bool shows_encoding(std::string_view head) {
  constexpr std::string_view kUnusual("\0\xEF\xFE\xFF", 4);
  return head.size() >= 4 ||
         (head.size() >= 2 && head.substr(0, 2).find_first_of(kUnusual) == std::string_view::npos);
}

/// Returns whether a line has more characters in UTF-8 than an old encoding gives by chance.
bool looks_like_utf8(std::string_view line) {
  std::size_t sequences = 0;
  std::size_t strays = 0;
  while (!line.empty()) {
    const auto lead = static_cast<unsigned char>(line.front());
    const std::size_t length = first_code_point(line).size;
    // In Windows-1252 these would be an A with an accent, directly before symbols.
    if (length > 1 && (lead == 0xC2 || lead == 0xC3 || lead == 0xE2)) { return true; }
    if (lead >= 0x80) { ++(length > 1 ? sequences : strays); }
    line.remove_prefix(std::max<std::size_t>(length, 1));
  }
  return sequences > strays + 1;
}

/// Returns whether a line has a whole word of bytes beyond ASCII, as no language of Windows-1252.
bool is_of_other_script(std::string_view line) {
  constexpr std::size_t kDifferentBytesMax = 4;  // Icelandic has four in a row
  constexpr unsigned char kNoBreakSpace = 0xA0;
  std::bitset<256> word;
  for (const char each : line) {
    const auto byte = static_cast<unsigned char>(each);
    if (byte < 0x80 || byte == kNoBreakSpace) {
      word.reset();
    } else if (word.set(byte).count() > kDifferentBytesMax) {
      return true;
    }
  }
  return false;
}

}  // namespace

/// Converts one encoding to UTF-8 with ICU.
class TextDecoder::Converter {
 public:
  Converter(const char* encoding, std::size_t unit_bytes) : unit_bytes_(unit_bytes) {
    UErrorCode status = U_ZERO_ERROR;
    icu_.adoptInstead(ucnv_open(encoding, &status));
    ucnv_setToUCallBack(icu_.getAlias(), UCNV_TO_U_CALLBACK_STOP, nullptr, nullptr, nullptr,
                        &status);
    MURMUR_ASSERT(U_SUCCESS(status));
  }

  /// Converts the whole characters in `bytes` and removes them from it.
  std::string take(std::string& bytes) {
    std::string text;
    std::string_view rest = bytes;
    while (!rest.empty()) {
      const char* next = rest.begin();
      UErrorCode status = U_ZERO_ERROR;
      const UChar32 code = ucnv_getNextUChar(icu_.getAlias(), &next, rest.end(), &status);
      if (U_FAILURE(status) != 0) { ucnv_resetToUnicode(icu_.getAlias()); }
      if (status == U_TRUNCATED_CHAR_FOUND) { break; }
      // ICU takes the five bytes that Windows-1252 does not use for control characters.
      if (U_FAILURE(status) != 0 || (unit_bytes_ == 1 && code >= 0x80 && code < 0xA0)) {
        text += kUnconverted;
        rest.remove_prefix(unit_bytes_);
      } else {
        append_character(text, static_cast<char32_t>(code));
        rest = {next, rest.end()};
      }
    }
    bytes.erase(0, bytes.size() - rest.size());
    return text;
  }

 private:
  icu::LocalUConverterPointer icu_;
  std::size_t unit_bytes_;
};

TextDecoder::TextDecoder(std::size_t line_bytes_max, Alphabet alphabet)
    : line_bytes_max_(line_bytes_max),
      alphabet_(alphabet) {}

TextDecoder::~TextDecoder() = default;

void TextDecoder::add(std::string_view bytes) {
  raw_ += bytes;
  if (has_encoding_ || shows_encoding(raw_)) { take_raw(false); }
}

void TextDecoder::finish() {
  take_raw(true);
  for (; returns_ > 1; --returns_) { end_line("\n"); }
  if (!line_.empty()) { end_line(""); }
}

std::optional<Result<std::string>> TextDecoder::next_line() {
  if (lines_.empty()) { return std::nullopt; }
  std::optional<Result<std::string>> line(std::move(lines_.front()));
  lines_.pop_front();
  return line;
}

void TextDecoder::choose_encoding() {
  const std::optional<WideEncoding> wide = wide_encoding_of(raw_);
  if (wide) { wide_ = std::make_unique<Converter>(wide->name, wide->unit_bytes); }
  is_unicode_ = wide.has_value() || raw_.starts_with(kUtf8Mark);
  has_encoding_ = true;
}

void TextDecoder::take_raw(bool is_last) {
  if (!has_encoding_) { choose_encoding(); }
  std::string text = wide_ ? wide_->take(raw_) : std::exchange(raw_, {});
  if (is_last && !raw_.empty()) { text += kUnconverted; }
  split(text);
}

// The first CR ends its line at once, because a reader may be waiting for it. Further ones are
// empty lines unless an LF follows: some programs on Windows write CR CR LF.
void TextDecoder::split(std::string_view text) {
  while (!text.empty()) {
    std::size_t taken = 1;
    if (text.front() == '\r') {
      if (returns_++ == 0) { end_line("\n"); }
    } else if (text.front() == '\n') {
      if (std::exchange(returns_, 0) == 0) { end_line("\n"); }
    } else {
      for (; returns_ > 1; --returns_) { end_line("\n"); }
      returns_ = 0;
      taken = std::min(text.find_first_of("\r\n"), text.size());
      extend_line(text.substr(0, taken));
    }
    text.remove_prefix(taken);
  }
}

void TextDecoder::extend_line(std::string_view text) {
  if (is_refused_) { return; }
  if (text.find('\0') != std::string_view::npos) {
    refuse_line(std::string(kBinary) + "a NUL byte" + kExportAsText);
  } else if (line_.size() + text.size() > line_bytes_max_) {
    refuse_line(" is over the limit of " + std::to_string(line_bytes_max_) + " bytes");
  } else {
    line_ += text;
  }
}

void TextDecoder::end_line(std::string_view line_end) {
  // Files that were joined have a mark at the beginning of each part.
  if (line_.starts_with(kUtf8Mark)) { line_.erase(0, kUtf8Mark.size()); }
  if (const Result<void> converted = convert_line(); !converted) {
    refuse_line(converted.error().message);
  }
  if (!is_refused_) {
    line_ += line_end;
    lines_.emplace_back(boost::system::in_place_value, std::exchange(line_, {}));
  }
  is_refused_ = false;
  ++number_;
}

void TextDecoder::refuse_line(const std::string& why) {
  lines_.emplace_back(Error{"line " + std::to_string(number_) + why});
  line_.clear();
  is_refused_ = true;
}

Result<void> TextDecoder::convert_line() {
  const bool is_valid = is_valid_utf8(line_);
  // A few pairs of Windows-1252 are valid UTF-8 by chance, such as a sharp s before a quote.
  if (is_valid && (!legacy_ || looks_like_utf8(line_))) { return {}; }
  if (alphabet_ == Alphabet::Ascii) {
    std::ranges::replace_if(
        line_, [](char byte) { return static_cast<unsigned char>(byte) >= 0x80; }, '?');
    return {};
  }
  const bool is_told = !legacy_name_.empty();
  if (is_unicode_ || (!is_told && looks_like_utf8(line_))) {
    return Error{std::string(" is damaged: it has bytes that belong to no character") +
                 kSaveAsUtf8};
  }
  if (!is_valid && has_binary_controls(line_)) {
    return Error{std::string(kBinary) + "control bytes" + kExportAsText};
  }
  const std::string name = is_told ? legacy_name_ : "Windows-1252";
  if (!legacy_ && is_known_encoding(name)) {
    legacy_ = std::make_unique<Converter>(name.c_str(), 1);
  }
  std::string bytes = line_;
  std::string text = legacy_ ? legacy_->take(bytes) : "";
  const bool fits = bytes.empty() && text.find(kUnconverted) == std::string::npos;
  if (fits && (is_told || !is_of_other_script(line_))) {
    line_ = std::move(text);
  } else if (!is_valid) {
    return Error{" is not in UTF-8, UTF-16 or " + name + kSaveAsUtf8};
  }
  return {};
}

bool has_binary_controls(std::string_view line) {
  return std::ranges::any_of(line, [](char byte) {
    return static_cast<unsigned char>(byte) < ' ' &&
           !std::string_view("\t\n\r\f\x1b").contains(byte);
  });
}

Result<void> move_lines(TextDecoder& decoder, std::string& text) {
  while (const auto line = decoder.next_line()) {
    if (!*line) { return line->error(); }
    text += **line;
  }
  return {};
}

Result<std::string> decode_text(std::string_view bytes, Alphabet alphabet,
                                std::string_view assumed) {
  TextDecoder decoder(SIZE_MAX, alphabet);
  decoder.assume(std::string(assumed));
  decoder.add(bytes);
  decoder.finish();
  std::string text;
  if (const auto moved = move_lines(decoder, text); !moved) { return moved.error(); }
  return {boost::system::in_place_value, std::move(text)};
}

}  // namespace murmur
