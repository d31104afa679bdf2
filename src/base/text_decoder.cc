#include "base/text_decoder.h"

#include <uchardet/uchardet.h>
#include <unicode/ucnv.h>

#include <algorithm>
#include <bitset>
#include <cstdint>
#include <cstdio>
#include <memory>
#include <utility>

#include "base/mime.h"
#include "base/text.h"

namespace murmur {
namespace {

constexpr std::string_view kUtf8Mark = "\xEF\xBB\xBF";
/// Stands for bytes that cannot be converted. UTF-8 never contains it.
constexpr char kUnconverted = '\xFF';
constexpr const char* kSaveAsUtf8 = "; save it as UTF-8";
constexpr const char* kBinary = " is binary data, not text: it has ";
constexpr const char* kExportAsText = "; save or export it as plain text";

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
  if (is_unicode_ || looks_like_utf8(line_)) {
    return Error{std::string(" is damaged: it has bytes that belong to no character") +
                 kSaveAsUtf8};
  }
  if (!is_valid && has_binary_controls(line_)) {
    return Error{std::string(kBinary) + "control bytes" + kExportAsText};
  }
  if (!legacy_) { legacy_ = std::make_unique<Converter>(legacy_name_.c_str(), 1); }
  std::string bytes = line_;
  std::string text = legacy_->take(bytes);
  const bool is_western = legacy_name_ == kWesternEncoding;
  const bool fits = bytes.empty() && text.find(kUnconverted) == std::string::npos;
  if (fits && !(is_western && looks_like_other_script(line_))) {
    line_ = std::move(text);
  } else if (!is_valid) {
    return Error{" is not in UTF-8, UTF-16 or " + (is_western ? "Windows-1252" : legacy_name_) +
                 kSaveAsUtf8};
  }
  return {};
}

namespace {

constexpr std::size_t kHeadBytes = 4;

bool is_binary_control(char byte) {
  return static_cast<unsigned char>(byte) < ' ' &&
         std::string_view("\t\n\r\f\x1b").find(byte) == std::string_view::npos;
}

/// Returns the length of the UTF-8 sequence of several bytes that begins `text`, or 0.
std::size_t sequence_at_start(std::string_view text) {
  const std::size_t size = first_code_point(text).size;
  return size > 1 ? size : 0;
}

}  // namespace

bool shows_encoding(std::string_view head) {
  constexpr std::string_view kUnusual("\0\xEF\xFE\xFF", 4);
  return head.size() >= kHeadBytes ||
         (head.size() >= 2 && head.substr(0, 2).find_first_of(kUnusual) == std::string_view::npos);
}

std::optional<WideEncoding> wide_encoding_of(std::string_view head) {
  constexpr WideEncoding kLittleEndian{"UTF-16LE", 2};
  constexpr WideEncoding kBigEndian{"UTF-16BE", 2};
  if (head.starts_with(std::string_view("\xFF\xFE\0\0", 4))) { return WideEncoding{"UTF-32LE", 4}; }
  if (head.starts_with(std::string_view("\0\0\xFE\xFF", 4))) { return WideEncoding{"UTF-32BE", 4}; }
  if (head.starts_with("\xFF\xFE")) { return kLittleEndian; }
  if (head.starts_with("\xFE\xFF")) { return kBigEndian; }
  if (head.size() < kHeadBytes) { return std::nullopt; }
  const auto is_latin = [head](std::size_t low, std::size_t high) {
    return !is_binary_control(head[low]) && head[high] == '\0';
  };
  if (is_latin(0, 1) && is_latin(2, 3)) { return kLittleEndian; }
  if (is_latin(1, 0) && is_latin(3, 2)) { return kBigEndian; }
  return std::nullopt;
}

std::string encoding_named(std::string_view label) {
  std::string name = header_token(label);
  if (name == "gb2312" || name == "gbk") { return "gb18030"; }
  if (name == "euc-kr" || name == "uhc" || name == "ks_c_5601-1987") { return "windows-949"; }
  if (name == "big5") { return "big5-hkscs"; }
  if (name == "iso-8859-9") { return "windows-1254"; }
  const bool is_western = name == "iso-8859-1" || name == "latin1" || name.ends_with("ascii");
  return is_western ? std::string(kWesternEncoding) : name;
}

bool is_known_encoding(const std::string& encoding) {
  UErrorCode status = U_ZERO_ERROR;
  const icu::LocalUConverterPointer converter(ucnv_open(encoding.c_str(), &status));
  return !encoding.empty() && U_SUCCESS(status) != 0;
}

void add_telling_sample(std::string_view bytes, std::string& sample) {
  constexpr std::size_t kSampleBytes = 64U << 10U;
  constexpr std::size_t kBytesBefore = 200;
  const auto is_beyond_ascii = [](char byte) { return static_cast<unsigned char>(byte) >= 0x80; };
  while (!bytes.empty() && sample.size() < kSampleBytes) {
    const std::string_view line = take_before(bytes, "\n");
    const auto first =
        static_cast<std::size_t>(std::ranges::find_if(line, is_beyond_ascii) - line.begin());
    if (first == line.size()) { continue; }
    sample.append(line.substr(first - std::min(first, kBytesBefore), kSampleBytes)).append("\n");
  }
}

std::string guess_encoding(std::string_view sample) {
  std::size_t sequences = 0;
  std::size_t strays = 0;
  std::size_t letters = 0;
  for (std::string_view rest = sample; !rest.empty();) {
    const auto lead = static_cast<unsigned char>(rest.front());
    const std::size_t length = sequence_at_start(rest);
    if (lead >= 0x80) { ++(length > 0 ? sequences : strays); }
    if (lead >= 0xB0) { ++letters; }
    rest.remove_prefix(std::max<std::size_t>(length, 1));
  }
  if (sequences >= 2 * strays) { return {}; }
  // A few accents or quotation marks fit many code pages, of which the western one is most likely.
  if (letters < 8 && !looks_like_other_script(sample)) { return std::string(kWesternEncoding); }
  const std::unique_ptr<uchardet, void (*)(uchardet_t)> detector(uchardet_new(), uchardet_delete);
  uchardet_handle_data(detector.get(), sample.data(), sample.size());
  uchardet_data_end(detector.get());
  std::string name = encoding_named(uchardet_get_charset(detector.get()));
  // Only the code pages of Windows have letters and signs here.
  const bool has_windows_bytes = std::ranges::any_of(
      sample, [](char byte) { return (static_cast<unsigned char>(byte) & 0xE0U) == 0x80U; });
  if (name == "iso-8859-2" && has_windows_bytes) { return "windows-1250"; }
  return name.starts_with("utf") || !is_known_encoding(name) ? std::string(kWesternEncoding) : name;
}

bool looks_like_utf8(std::string_view line) {
  std::size_t sequences = 0;
  std::size_t strays = 0;
  while (!line.empty()) {
    const auto lead = static_cast<unsigned char>(line.front());
    const std::size_t length = lead < 0x80 ? 0 : sequence_at_start(line);
    // In Windows-1252 these would be an A with an accent, directly before symbols.
    if (length > 0 && (lead == 0xC2 || lead == 0xC3 || lead == 0xE2)) { return true; }
    if (lead >= 0x80) { ++(length > 0 ? sequences : strays); }
    line.remove_prefix(std::max<std::size_t>(length, 1));
  }
  return sequences > strays + 1;
}

bool has_binary_controls(std::string_view line) {
  return std::ranges::any_of(line, is_binary_control);
}

bool looks_like_other_script(std::string_view line) {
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
