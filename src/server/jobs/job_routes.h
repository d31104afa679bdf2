#pragma once

#include "server/http/route_family.h"

namespace murmur::http {

class JobService;

/// The routes below /v1/files and /v1/batches, for a server that has a JobService.
class JobRoutes final : public RouteFamily {
 public:
  [[nodiscard]] bool takes(const Request& request) const override;
  [[nodiscard]] asio::awaitable<bool> answer(Request request, Connection& connection) override;
};

/// Adds `storage_trouble` to the answer of /health, unless `service` is null.
[[nodiscard]] Response with_storage_trouble(Response health, JobService* service);

}  // namespace murmur::http
