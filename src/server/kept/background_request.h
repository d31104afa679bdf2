#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "api/attachments/file_parts.h"
#include "base/result.h"
#include "batches/jobs/stored_responses.h"
#include "server/http/asio.h"
#include "server/http/response.h"
#include "server/http/routes.h"
#include "server/http/server_context.h"

// Reads and checks a request for a background response.
namespace murmur::http {

/// Returns whether it asks for a response with `background: true`. Only skims the body, so that one
/// with large files costs little; the body may still be invalid.
[[nodiscard]] bool is_background(const Request& request);

/// Requires a body without files.
[[nodiscard]] bool wants_stream(std::string_view body);

struct BackgroundRequest {
  jobs::ResponseRecord record;
  jobs::ResponseRequest request;  ///< as each attempt sends it
  prompt::Custody custody = {};
};

/// Checks a background request in the same way as an ordinary one, without submitting
/// it. `files` were taken out of its body.
[[nodiscard]] Result<BackgroundRequest, Response> read_background(
    const Request& request, std::vector<openai::AttachedFile> files, std::string id,
    ServerContext& context, const asio::any_io_executor& executor);

[[nodiscard]] std::vector<openai::AttachedFile> attached_files(
    std::vector<jobs::RequestFile> stored);

}  // namespace murmur::http
