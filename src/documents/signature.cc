#include "documents/signature.h"

#include <algorithm>
#include <array>

#include "base/say.h"
#include "base/trim.h"
#include "base/utf8.h"
#include "documents/text/ascii.h"

namespace murmur::extract {
namespace {

using std::string_view_literals::operator""sv;

constexpr SentenceCode<0> kPicture = "file_picture";
constexpr SentenceCode<0> kRecording = "file_recording";
constexpr SentenceCode<0> kArchive = "file_archive";

struct Signature {
  std::size_t offset;
  std::string_view bytes;
  SentenceCode<0> reason;
};

/// A text may begin with the letters of these, so they count only for bytes that are no text.
constexpr std::array<Signature, 17> kBinarySignatures{{
    {0, "\x89PNG", kPicture},
    {0, "\xFF\xD8\xFF", kPicture},
    {0, "GIF8", kPicture},
    {0, "II*\0"sv, kPicture},
    {0, "MM\0*"sv, kPicture},
    {8, "WEBP", kPicture},
    {4, "ftyp", kRecording},
    {0, "RIFF", kRecording},
    {0, "ID3", kRecording},
    {0, "OggS", kRecording},
    {0, "\x1F\x8B", kArchive},
    {0, "7z\xBC\xAF", kArchive},
    {0, "\xFD\x37zXZ", kArchive},
    {0, "\x28\xB5\x2F\xFD", kArchive},
    {0, "Rar!", kArchive},
    {257, "ustar", kArchive},
    {0, "SQLite format 3", "file_database"},
}};

/// Office keeps its old formats in a compound file, and also the new ones once they are locked.
Refusal compound_file(std::string_view bytes) {
  if (contains(bytes, "E\0n\0c\0r\0y\0p\0t\0e\0d\0P\0a\0c\0k\0a\0g\0e"sv)) {
    return {say("file_office_locked")};
  }
  return {say("file_old_office")};
}

}  // namespace

bool is_pdf(std::string_view bytes) {
  // Readers accept other bytes before the header. A text that only mentions it has no such end.
  const std::string_view tail =
      bytes.substr(bytes.size() - std::min<std::size_t>(bytes.size(), 64));
  return bytes.starts_with("%PDF-") ||
         (contains(bytes.substr(0, 1024), "%PDF-") && trimmed(tail).ends_with("%%EOF"));
}

bool is_zip(std::string_view bytes) {
  return bytes.starts_with("PK\3\4") || bytes.starts_with("PK\5\6");
}

std::optional<Refusal> unsupported_format(std::string_view bytes) {
  if (bytes.starts_with("\xD0\xCF\x11\xE0")) { return compound_file(bytes); }
  if (bytes.starts_with("{\\rtf")) { return Refusal{say("file_rtf")}; }
  if (!contains(bytes.substr(0, 1024), "\0"sv) && is_valid_utf8(bytes)) { return std::nullopt; }
  for (const Signature& signature : kBinarySignatures) {
    if (bytes.substr(std::min(signature.offset, bytes.size())).starts_with(signature.bytes)) {
      return Refusal{say(signature.reason)};
    }
  }
  return std::nullopt;
}

}  // namespace murmur::extract
