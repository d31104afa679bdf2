#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/chat/api_error.h"
#include "api/chat/chat_request.h"
#include "api/json/json_reader.h"
#include "base/result.h"
#include "base/say.h"

namespace murmur::document {
struct Named;
}

// Each API's own form of a file in a message: `file` in chat completions, `input_file` in OpenAI's
// responses, and `document` in Anthropic's messages.

namespace murmur::openai {

/// A file that a request brings or names, or a message that is read like one.
struct AttachedFile {
  std::string name;        ///< for citations and errors; may be empty
  std::string media_type;  ///< may be empty
  std::string bytes;
  /// Set if it was uploaded before. It then has bytes only if they came from the node's store.
  std::string id = {};
  std::string param = {};  ///< its path in the request
  /// It is in an earlier turn. If it has no id, the request does not fail if it cannot be read.
  bool is_old = false;
  Sentence note = {};        ///< for the report; may be empty
  std::string opening = {};  ///< of a message; see moa::Documents
  bool may_be_cited = true;  ///< in the API's own form
  /// Where each of its blocks begins in `bytes`, if it is a list of Anthropic's text blocks.
  std::vector<std::size_t> blocks = {};
  /// The documents of the library that its id names, once the server has opened that.
  std::shared_ptr<const std::vector<document::Named>> library = nullptr;
  std::size_t answers_before = 0;  ///< turns of the assistant before its message
  bool is_picture_part = false;    ///< the client sent it as a picture, not as a file
  bool stays_here = false;         ///< its library is for this device alone
  std::size_t text_before = 0;     ///< bytes of its message, whose parts each have their own line
};

/// With a name after it, this is the id of a library.
inline constexpr std::string_view kLibraryPrefix = "library-";

/// The question for a document that comes without one.
inline constexpr std::string_view kDefaultQuestion = "Summarize the document.";
inline constexpr std::string_view kPlainTextType = "text/plain";

/// Returns the error for an id under which the node has no document.
[[nodiscard]] ApiError document_not_found(const AttachedFile& file);

/// A client's body without its files, and those files in their order.
struct Detached {
  std::string body;
  std::vector<AttachedFile> files = {};
  std::uint32_t pictures_replaced = 0;  ///< by words, for want of room
};

struct DetachOptions {
  ApiFormat api_format = ApiFormat::Chat;
  /// Returns whether a request for this model is answered by a plan.
  std::function<bool(const std::string& model)> names_plan;
  std::size_t body_bytes_max = 0;  ///< without the files
  bool takes_pictures = false;     ///< a member sees, so the pictures for a plan count as files
  bool only_counts = false;        ///< the engine counts the body's tokens, so it stays as it is
};

/// Returns false if detach_files() would return the body as it is. It only searches for a word.
[[nodiscard]] bool may_have_files(std::string_view body, const DetachOptions& options);

/// Takes the files out of a request, so that the rest of the node reads a small body of text.
/// - Files without a question get kDefaultQuestion.
/// - A part that cannot be read is an error in the newest turn. In earlier turns it stays, and a
///   few words replace it later.
/// - Anthropic's documents of text stay in their message if the request has no other file, no
///   tools and no plan.
/// - A body that is too large loses the data of pictures that no run would show. For a named model,
///   words replace the oldest pictures in the results of tools.
/// - If the body is still too large, its long messages become files where reads_long_input()
///   allows it. Otherwise the error is a 413.
/// Leaves other faults of the body to those who read it next. May run on any thread.
[[nodiscard]] Result<Detached, ApiError> detach_files(std::string body,
                                                      const DetachOptions& options);

}  // namespace murmur::openai
