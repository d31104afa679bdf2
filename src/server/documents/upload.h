#pragma once

#include <memory>
#include <string_view>

#include "server/http/document_service.h"
#include "server/http/outbox.h"
#include "server/http/request.h"

namespace murmur::http {

inline constexpr std::string_view kUploadPath = "/murmur/documents";

/// Starts POST /murmur/documents?name=NAME, whose body is a file. The response comes in `out`, now
/// or later; `out` must outlive the result, which may be null. Destroying that abandons the work.
[[nodiscard]] std::unique_ptr<DocumentService::Pending> start_upload(Request request,
                                                                     DocumentService* documents,
                                                                     Outbox& out);

}  // namespace murmur::http
