#pragma once

#include <string>
#include <string_view>

namespace murmur::extract {

/// The meaning of a file's name and media type. It matters only if the content is text.
struct Hint {
  enum class Format : char {
    Unknown = 'u',   ///< the content alone decides
    Verbatim = 'v',  ///< plain text or source code, whatever it looks like
    Markdown = 'm',
    Html = 'h',
    Table = 't',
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

}  // namespace murmur::extract
