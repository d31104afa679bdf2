#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "api/chat/api_error.h"
#include "api/chat/plain_request.h"
#include "api/documents/attached_file.h"
#include "base/result.h"

namespace murmur::openai {

/// A client's body without its files, and those files in their order.
struct Detached {
  std::string body;
  std::vector<AttachedFile> files = {};
};

struct DetachOptions {
  ApiFormat api_format = ApiFormat::Chat;
  /// Returns whether a request for this model is answered by a plan.
  std::function<bool(const std::string& model)> names_plan;
  std::size_t body_bytes_max = 0;  ///< without the files
};

/// Returns false if detach_files() would return the body as it is. It only searches for a word.
[[nodiscard]] bool may_have_files(std::string_view body, const DetachOptions& options);

/// Takes the files out of a request, so that the rest of the node reads a small body of text.
/// - Files without a question get kDefaultQuestion.
/// - A part that cannot be read is an error in the newest turn. In earlier turns it stays, and a
///   few words replace it later.
/// - Anthropic's documents of text stay in their message if the request has no other file and is
///   for the local model or offers tools.
/// - If the body is still too large, its long messages become files where reads_long_input()
///   allows it. Otherwise the error is a 413.
/// Leaves other faults of the body to those who read it next. May run on any thread.
[[nodiscard]] Result<Detached, ApiError> detach_files(std::string body,
                                                      const DetachOptions& options);

}  // namespace murmur::openai
