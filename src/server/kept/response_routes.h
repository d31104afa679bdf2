#pragma once

#include <optional>
#include <string>
#include <utility>

#include "server/http/route_family.h"
#include "server/kept/background_work.h"

namespace murmur::http {

/// `POST /v1/responses` with `background: true`, and the routes below `/v1/responses/resp_...`.
/// Requires servers with the same JobService.
class ResponseRoutes final : public RouteFamily {
 public:
  ResponseRoutes(AnswerPlace place, JobService& jobs) : work_(std::move(place), jobs) {}

  [[nodiscard]] bool takes(const Request& request) const override;
  [[nodiscard]] asio::awaitable<bool> answer(Request request, Connection& connection) override;

 private:
  using Found = Result<jobs::ResponseRecord, Response>;

  /// Returns the owner's response, or the error for the client.
  [[nodiscard]] asio::awaitable<Found> find(Connection& connection, std::string owner,
                                            std::string id);
  [[nodiscard]] asio::awaitable<bool> create(Request request, Connection& connection);
  [[nodiscard]] asio::awaitable<Found> accept(BackgroundRequest request, ClientId client,
                                              Connection& connection);
  [[nodiscard]] asio::awaitable<Response> cancel(jobs::ResponseRecord record,
                                                 Connection& connection);
  [[nodiscard]] asio::awaitable<Response> remove(jobs::ResponseRecord record,
                                                 Connection& connection);
  [[nodiscard]] Response tell(const jobs::ResponseRecord& record) const;

  BackgroundWork work_;
};

}  // namespace murmur::http
