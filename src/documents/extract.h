#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "answers/language/document.h"
#include "base/result.h"
#include "base/say.h"

namespace murmur::extract {

/// The meaning of a file's name and media type. It matters only if the content is text.
struct Hint {
  enum class Format : char {
    Unknown = 'u',   ///< the content alone decides
    Verbatim = 'v',  ///< plain text or source code, whatever it looks like
    Markdown = 'm',
    Html = 'h',
    Table = 't',
    Mail = 'e',
    /// The text is to be one sheet of a workbook, as CSV. `charset` is its name, or empty.
    Sheet = 's',
    // The three steps of text recognition, which a node takes for Source::scans.
    Picture = 'p',  ///< the result is a picture of the scan whose number is `charset`
    /// The result is a line with the language that was used, a space, and any that Tesseract
    /// lacks; then Tesseract's table of the picture's words. `charset` is the likely language.
    Words = 'w',
    Recognised = 'r',  ///< the file comes from with_words()
  };
  Format format = Format::Unknown;
  /// The sender says that it is text, so valid UTF-8 is never taken for another kind of file.
  bool is_text = false;
  std::string charset = {};  ///< in lower case; empty: none was given

  friend bool operator==(const Hint&, const Hint&) = default;
};

/// Both arguments may be empty.
[[nodiscard]] Hint hint_of(std::string_view name, std::string_view media_type);

/// Returns a short word for a command line. Equal bytes with equal words give equal documents.
[[nodiscard]] std::string to_word(const Hint& hint);
[[nodiscard]] Hint hint_from_word(std::string_view word);

/// The most notes that a file has about its gaps.
inline constexpr std::size_t kGapsMax = 16;

// The message of each Error of extraction has the cause and the cure, to follow the file's name:
// "is empty; ...".

/// Returns the refusal of a file that exceeds a limit; `cause` is like "has too much text".
[[nodiscard]] inline Error too_large(const Sentence& cause) {
  return {say("file_too_large", cause), Error::Kind::TooLarge};
}

/// Returns the refusal of a file with more than document::kTokensMax tokens.
[[nodiscard]] Error too_much_text();

/// Returns the refusal of a file that has the signs of a format, but breaks its rules.
[[nodiscard]] inline Error damaged(const Sentence& format) { return {say("file_damaged", format)}; }

/// Returns the text of a file, which is never blank and has at most document::kTokensMax counted
/// tokens. A hostile file can take any time and memory, so a node calls this only in a child
/// (child.h).
[[nodiscard]] Result<document::Source> extract(std::string_view bytes, const Hint& hint);

/// Returns one of the Source::scans of a PDF or a mail as a picture.
[[nodiscard]] Result<std::string> picture_of_scan(std::string_view bytes, std::uint32_t number);
/// Returns the words for a language that Tesseract lacks, with the cure on this system.
[[nodiscard]] Sentence lacking_language(const std::string& language);

/// The text of a file that has none before its scans are recognised.
inline constexpr std::string_view kOnlyScans = "[scan]";

/// Returns a file after Tesseract's table for each of its pages.
[[nodiscard]] std::string with_words(const std::map<std::uint32_t, std::string>& tables,
                                     std::string_view file);

// The first bytes by which files show their format.
[[nodiscard]] bool is_scannable(std::string_view bytes);  ///< a picture

[[nodiscard]] bool is_pdf(std::string_view bytes);
[[nodiscard]] bool is_zip(std::string_view bytes);

/// Returns the refusal for a well-known format that Murmur does not read.
[[nodiscard]] std::optional<Error> unsupported_format(std::string_view bytes);

}  // namespace murmur::extract
