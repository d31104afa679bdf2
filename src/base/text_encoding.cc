#include "base/text_encoding.h"

#include <compact_enc_det/compact_enc_det.h>
#include <unicode/ucnv.h>

#include <algorithm>
#include <bitset>

#include "base/mime.h"
#include "base/text.h"

namespace murmur {
namespace {

/// A file that was cut off, or has a few faults, is still UTF-8.
bool is_mostly_utf8(std::string_view text) {
  std::size_t sequences = 0;
  std::size_t strays = 0;
  while (!text.empty()) {
    const std::size_t size = first_code_point(text).size;
    if (static_cast<unsigned char>(text.front()) >= 0x80) { ++(size > 1 ? sequences : strays); }
    text.remove_prefix(std::max<std::size_t>(size, 1));
  }
  return sequences >= 2 * strays;
}

/// One name such as Ibáñez fits many encodings, and every detector errs on some of them.
bool has_few_foreign_signs(std::string_view text) {
  constexpr std::size_t kKindsMax = 3;
  constexpr std::ptrdiff_t kLettersMax = 7;
  std::bitset<256> kinds;
  for (const char byte : text) { kinds.set(static_cast<unsigned char>(byte)); }
  const auto is_letter = [](char byte) { return static_cast<unsigned char>(byte) >= 0xB0; };
  return (kinds >> 0x80).count() <= kKindsMax &&
         std::ranges::count_if(text, is_letter) <= kLettersMax;
}

}  // namespace

std::optional<WideEncoding> wide_encoding_of(std::string_view head) {
  constexpr WideEncoding kLittleEndian{"UTF-16LE", 2};
  constexpr WideEncoding kBigEndian{"UTF-16BE", 2};
  if (head.starts_with(std::string_view("\xFF\xFE\0\0", 4))) { return WideEncoding{"UTF-32LE", 4}; }
  if (head.starts_with(std::string_view("\0\0\xFE\xFF", 4))) { return WideEncoding{"UTF-32BE", 4}; }
  if (head.starts_with("\xFF\xFE")) { return kLittleEndian; }
  if (head.starts_with("\xFE\xFF")) { return kBigEndian; }
  if (head.size() < 4) { return std::nullopt; }
  const auto is_latin = [head](std::size_t low, std::size_t high) {
    const bool is_sign = static_cast<unsigned char>(head[low]) >= ' ';
    return (is_sign || std::string_view("\t\n\r\f\x1b").contains(head[low])) && head[high] == '\0';
  };
  if (is_latin(0, 1) && is_latin(2, 3)) { return kLittleEndian; }
  if (is_latin(1, 0) && is_latin(3, 2)) { return kBigEndian; }
  return std::nullopt;
}

std::string encoding_named(std::string_view label) {
  std::string name = header_token(label);
  if (name == "gb2312" || name == "gbk") { return "gb18030"; }
  if (name == "euc-kr" || name == "uhc" || name == "ks_c_5601-1987") { return "windows-949"; }
  if (name == "big5" || name == "big5-cp950") { return "big5-hkscs"; }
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

std::string guess_encoding(std::string_view bytes) {
  std::string sample;
  add_telling_sample(bytes, sample);
  if (is_mostly_utf8(sample)) { return {}; }
  if (has_few_foreign_signs(sample)) { return std::string(kWesternEncoding); }
  int examined = 0;
  bool is_reliable = false;
  const Encoding guess = CompactEncDet::DetectEncoding(
      sample.data(), static_cast<int>(sample.size()), nullptr, nullptr, nullptr, UNKNOWN_ENCODING,
      UNKNOWN_LANGUAGE, CompactEncDet::QUERY_CORPUS, true, &examined, &is_reliable);
  const std::string name = encoding_named(MimeEncodingName(guess));
  return name.starts_with("utf") ? "" : name;
}

}  // namespace murmur
