#include "platform/text_decoder.h"

#include <iconv.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdint>
#include <utility>

#include "base/utf8.h"
#include "platform/encoding_signs.h"

namespace murmur {
namespace {

constexpr std::string_view kUtf8Mark = "\xEF\xBB\xBF";
/// Stands for bytes that cannot be converted. UTF-8 never contains it.
constexpr char kUnconverted = '\xFF';
constexpr const char* kSaveAsUtf8 = "; save it as UTF-8";
constexpr const char* kBinary = " is binary data, not text: it has ";
constexpr const char* kExportAsText = "; save or export it as plain text";

}  // namespace

/// Converts one encoding to UTF-8 with the C library's iconv.
class TextDecoder::Converter {
 public:
  Converter(const char* encoding, std::size_t unit_bytes)
      : handle_(::iconv_open("UTF-8", encoding)),
        unit_bytes_(unit_bytes) {}
  ~Converter() {
    if (is_open()) { ::iconv_close(handle_); }
  }
  Converter(const Converter&) = delete;
  Converter& operator=(const Converter&) = delete;

  /// Converts the whole characters in `bytes` and removes them from it.
  std::string take(std::string& bytes) {
    if (!is_open()) {
      bytes.clear();
      return {kUnconverted};
    }
    std::string text;
    std::array<char, 4096> buffer{};
    char* from = bytes.data();
    std::size_t left = bytes.size();
    for (int error = 0; left > 0 && error != EINVAL;) {
      char* to = buffer.data();
      std::size_t room = buffer.size();
      error = ::iconv(handle_, &from, &left, &to, &room) == SIZE_MAX ? errno : 0;
      text.append(buffer.data(), to);
      if (error == EILSEQ) {
        text += kUnconverted;
        from += unit_bytes_;
        left -= unit_bytes_;
      }
    }
    bytes.erase(0, bytes.size() - left);
    return text;
  }

 private:
  [[nodiscard]] bool is_open() const { return reinterpret_cast<std::intptr_t>(handle_) != -1; }

  iconv_t handle_;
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
  if (!legacy_) { legacy_ = std::make_unique<Converter>("WINDOWS-1252", 1); }
  std::string bytes = line_;
  std::string text = legacy_->take(bytes);
  if (!looks_like_other_script(line_) && text.find(kUnconverted) == std::string::npos) {
    line_ = std::move(text);
  } else if (!is_valid) {
    return Error{std::string(" is not in UTF-8, UTF-16 or Windows-1252") + kSaveAsUtf8};
  }
  return {};
}

}  // namespace murmur
