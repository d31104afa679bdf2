#include "documents/text/encoding.h"

#include <unicode/uchar.h>
#include <unicode/ucnv.h>
#include <unicode/unistr.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "base/say.h"
#include "base/text.h"
#include "base/text_decoder.h"
#include "documents/text/characters.h"

namespace murmur::extract {
namespace {

constexpr std::size_t kSampleBytes = 64U << 10U;

/// Returns nothing if ICU does not know the encoding.
std::optional<std::string> to_utf8(std::string_view bytes, const std::string& encoding) {
  UErrorCode status = U_ZERO_ERROR;
  const icu::LocalUConverterPointer converter(ucnv_open(encoding.c_str(), &status));
  icu::UnicodeString wide(bytes.data(), static_cast<std::int32_t>(bytes.size()),
                          converter.getAlias(), status);
  if (U_FAILURE(status) != 0) { return std::nullopt; }
  std::string text;
  return std::move(wide.toUTF8String(text));
}

struct Census {
  std::size_t ascii = 0;
  std::size_t others = 0;
  std::size_t broken = 0;
  std::size_t odd = 0;  ///< control characters, and those that are private or not assigned
};

Census census_of(std::string_view text) {
  Census census;
  while (!text.empty()) {
    const char32_t c = take_character(text);
    const int type = u_charType(static_cast<UChar32>(c));
    const bool is_control = type == U_CONTROL_CHAR && (c < '\t' || c > '\r');
    if (c == kReplacement) {
      ++census.broken;
    } else if (is_control || type == U_PRIVATE_USE_CHAR || type == U_UNASSIGNED) {
      ++census.odd;
    } else {
      ++(c < 0x80 ? census.ascii : census.others);
    }
  }
  return census;
}

/// Text in an encoding of single bytes has few control bytes, except as padding at its end.
bool has_many_controls(std::string_view bytes) {
  const std::string_view sample =
      bytes.substr(0, std::min(kSampleBytes, bytes.find_last_not_of('\0') + 1));
  const auto controls = static_cast<std::size_t>(std::ranges::count_if(sample, [](char byte) {
    return has_binary_controls({&byte, 1}) && byte != '\v';
  }));
  return controls > 1 + sample.size() / 50;
}

/// Returns the byte order in which the bytes are plausible UTF-16.
std::optional<std::string> unmarked_utf16(std::string_view bytes) {
  std::optional<std::string> best;
  std::size_t most_ascii = 0;
  std::size_t all_ascii = 0;
  for (const char* encoding : {"UTF-16LE", "UTF-16BE"}) {
    const Census census = census_of(to_utf8(bytes.substr(0, kSampleBytes), encoding).value_or(""));
    const bool is_plausible = census.broken + census.odd <= (census.ascii + census.others) / 200;
    all_ascii += census.ascii;
    if (is_plausible && census.ascii > most_ascii) {
      best = encoding;
      most_ascii = census.ascii;
    }
  }
  // Words with NUL between them pass for Chinese, but equally well in both orders.
  const bool is_unclear = 4 * most_ascii < 3 * all_ascii && is_valid_utf8(bytes);
  return is_unclear ? std::nullopt : best;
}

bool is_beyond_ascii(char byte) { return static_cast<unsigned char>(byte) >= 0x80; }

Decoded with_damage_noted(std::string_view text) {
  Decoded decoded{cleaned(text)};
  const std::size_t at = decoded.text.find("\uFFFD");
  if (at == std::string::npos) { return decoded; }
  const auto line = 1 + std::ranges::count(std::string_view(decoded.text).substr(0, at), '\n');
  decoded.notes.push_back(say("characters_damaged", line));
  return decoded;
}

Result<Decoded> decode_by_guess(std::string_view bytes) {
  const std::string encoding = guess_encoding(bytes);
  if (encoding.empty()) { return with_damage_noted(bytes); }
  if (!is_known_encoding(encoding)) { return Error{say("file_encoding_unknown")}; }
  // This also reads files in which some lines are UTF-8.
  const Result<std::string> text = decode_text(bytes, Alphabet::Unicode, encoding);
  Decoded decoded = with_damage_noted(text ? *text : to_utf8(bytes, encoding).value_or(""));
  decoded.notes.push_back(say("encoding_guessed", encoding));
  return decoded;
}

std::optional<std::string> wide_encoding(std::string_view bytes) {
  const std::optional<WideEncoding> wide = wide_encoding_of(bytes);
  const bool has_mark = wide && (is_beyond_ascii(bytes[0]) || wide->unit_bytes == 4);
  if (has_mark) { return wide->name; }
  return has_many_controls(bytes) || wide ? unmarked_utf16(bytes) : std::nullopt;
}

}  // namespace

Result<Decoded> decode(std::string_view bytes, const std::string& charset) {
  if (const auto wide = wide_encoding(bytes)) {
    return with_damage_noted(to_utf8(bytes, *wide).value_or(""));
  }
  if (has_many_controls(bytes)) { return Error{say("file_binary")}; }
  if (is_valid_utf8(bytes)) {
    // Japanese mail switches to its characters with escape sequences, and needs only seven bits.
    const bool is_jis = contains(bytes, "\x1b$B") && std::ranges::none_of(bytes, is_beyond_ascii);
    return Decoded{is_jis ? cleaned(to_utf8(bytes, "ISO-2022-JP").value_or("")) : cleaned(bytes)};
  }
  if (bytes.starts_with("\uFEFF")) { return with_damage_noted(bytes); }
  if (!charset.empty() && !charset.starts_with("utf")) {
    if (const auto text = to_utf8(bytes, encoding_named(charset))) {
      return with_damage_noted(*text);
    }
  }
  return decode_by_guess(bytes);
}

std::string charset_in(std::string_view text) {
  const std::string lower = lowered(text);
  std::size_t at = std::min(lower.find("charset="), lower.find("encoding="));
  at = lower.find_first_not_of("=\"' ", lower.find('=', at));
  if (at == std::string::npos) { return ""; }
  const std::string name = lower.substr(at, 40);
  return name.substr(0, name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_"));
}

}  // namespace murmur::extract
