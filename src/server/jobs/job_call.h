#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/result.h"
#include "batches/jobs/store.h"
#include "batches/jobs/stored_files.h"
#include "server/http/route_family.h"
#include "server/http/server_context.h"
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

// The ways in which a route waits for the store. The connection's server must have a JobService.

/// Returns 507 if the store has no room, and otherwise 503.
[[nodiscard]] Response store_fault_response(const jobs::Fault& fault);

/// Waits until `has_ended` returns true. Returns the error if the store takes too long or the
/// client has hung up.
[[nodiscard]] asio::awaitable<std::optional<Response>> wait_for_store(
    Connection& connection, std::function<bool()> has_ended);

/// Returns what `work` returns on the store's thread, or the error for the client. The work goes on
/// if the client hangs up. `on_stored`, if set, is called after its success in either case.
template <class Value>
[[nodiscard]] asio::awaitable<Result<Value, Response>> ask_store(
    Connection& connection, jobs::Access access, std::function<Value(jobs::Database&)> work,
    std::function<void()> on_stored = nullptr) {
  using Outcome = Result<Value, jobs::Fault>;
  const auto outcome = std::make_shared<std::optional<Outcome>>();
  connection.context().jobs->store().run(
      access, std::move(work), [outcome, on_stored, wake = connection.waker()](Outcome result) {
        if (result && on_stored) { on_stored(); }
        outcome->emplace(std::move(result));
        wake();
      });
  std::function<bool()> has_ended = [outcome] { return outcome->has_value(); };
  std::optional<Response> error = co_await wait_for_store(connection, std::move(has_ended));
  if (!error && (*outcome)->has_error()) { error = store_fault_response((*outcome)->error()); }
  if (error) { co_return Result<Value, Response>(boost::system::in_place_error, *error); }
  co_return Result<Value, Response>(boost::system::in_place_value, std::move(***outcome));
}

/// Returns the response that `work` makes on the store's thread, or the error for the client.
[[nodiscard]] asio::awaitable<Response> response_of_store(
    Connection& connection, jobs::Access access, std::function<Response(jobs::Database&)> work,
    std::function<void()> on_stored = nullptr);

/// A part of a body that is too large for memory.
struct BodyPiece {
  std::string bytes = {};
  std::string_view content_type = {};            ///< a literal; counts in the first piece
  std::optional<std::uint64_t> body_bytes = {};  ///< of all pieces, if known; likewise
  bool is_last = false;
  /// Replaces the body. After the first piece it can only break the body off.
  std::optional<Response> refusal = {};
};
inline constexpr std::size_t kBodyPieceBytes = 256U << 10U;

/// Answers with a download whose pieces `next` makes on the store's thread, as the client reads.
/// Each call gets a copy of `next`. Returns whether the connection can continue.
[[nodiscard]] asio::awaitable<bool> send_download(Connection& connection, bool head_only,
                                                  std::function<BodyPiece(jobs::Database&)> next);

}  // namespace murmur::http
