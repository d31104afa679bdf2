#pragma once

#include <cstddef>
#include <string>

#include "base/result.h"
#include "batches/jobs/stored_files.h"
#include "server/http/route_family.h"
#include "server/jobs/job_service.h"

namespace murmur::http {

/// A request to one of the routes for files and batches. It outlives its route's coroutine.
struct JobCall {
  Request request;
  std::string id;  ///< the one in its path; may be empty
  Connection& connection;
  JobService& service;
};

/// Reads `after`, `limit` and `order` of a list's query.
[[nodiscard]] Result<jobs::Page, Response> page_in_query(const Request& request,
                                                         std::size_t limit_default,
                                                         std::size_t limit_max);
/// Returns the 400 for an `after` that names nothing. An empty page would look like the list's end.
[[nodiscard]] Response no_such_cursor();
/// Returns the 503 of a node that takes no new work.
[[nodiscard]] Response stopping_response();
/// These return a 404. `param` is the field that has the id.
[[nodiscard]] Response no_such_file(const std::string& param = "id");
[[nodiscard]] Response no_such_batch();

}  // namespace murmur::http
