#pragma once

#include <string>
#include <string_view>

#include "base/sentence.h"

namespace murmur::openai {

/// A file that a request brings or names, or a message that is read like one.
struct AttachedFile {
  std::string name;        ///< for citations and errors; may be empty
  std::string media_type;  ///< may be empty
  std::string bytes;
  std::string id = {};     ///< set instead of the bytes if it was uploaded before
  std::string param = {};  ///< its path in the request
  /// It is in an earlier turn, so the request does not fail if it cannot be read.
  bool is_old = false;
  Sentence note = {};  ///< for the report; may be empty
};

/// The question for a document that comes without one.
inline constexpr std::string_view kDefaultQuestion = "Summarize the document.";
inline constexpr std::string_view kPlainTextType = "text/plain";

}  // namespace murmur::openai
