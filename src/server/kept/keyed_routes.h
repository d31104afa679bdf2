#pragma once

#include <utility>

#include "server/http/route_family.h"
#include "server/kept/keyed_answers.h"

namespace murmur::http {

/// Takes every request that has an Idempotency-Key and generates something, and does its work once.
/// It must be the first of a server's families. Requires servers with the same JobService.
class KeyedRoutes final : public RouteFamily {
 public:
  KeyedRoutes(AnswerPlace place, JobService& jobs) : answers_(std::move(place), jobs) {}

  [[nodiscard]] bool takes(const Request& request) const override;
  [[nodiscard]] asio::awaitable<bool> answer(Request request, Connection& connection) override;

 private:
  using Answer = KeyedAnswers::Answer;

  // These are for the connection that has opened the answer.

  /// Sends the stored answer, or else starts it.
  [[nodiscard]] asio::awaitable<bool> generate(Request request, Answer opened,
                                               Connection& connection);
  /// Passes a request for a batch or a background response to its own family. The key stores only
  /// the id of that work, and before it exists: so no crash can separate the two.
  [[nodiscard]] asio::awaitable<bool> make_durable(Request request, Answer opened,
                                                   Connection& connection);

  KeyedAnswers answers_;
};

}  // namespace murmur::http
