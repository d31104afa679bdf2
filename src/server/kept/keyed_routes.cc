#include "server/kept/keyed_routes.h"

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <functional>
#include <initializer_list>
#include <memory>
#include <string>

#include "base/encoding.h"
#include "base/say.h"
#include "net/crypto/sha256.h"
#include "server/chat/engine_routes.h"
#include "server/http/routes.h"
#include "server/http/send.h"
#include "server/jobs/job_call.h"
#include "server/kept/background_request.h"

namespace murmur::http {
namespace {

constexpr std::string_view kKeyedBatchesPath = "/v1/batches";

std::string digest_of_parts(std::initializer_list<std::string_view> parts) {
  crypto::Sha256 hash;
  for (const std::string_view part : parts) {
    hash.add(part);
    hash.add("\n");
  }
  return to_hex(hash.finish());
}

/// The request must outlive the coroutine.
asio::awaitable<jobs::KeyRecord> key_record_of(const Request& request) {
  const std::string_view key = request.idempotency_key;
  co_return jobs::KeyRecord{.owner = request.owner,
                            .name = digest_of_parts({key}),
                            // With the key, so that the store does not confirm a guessed prompt.
                            .digest = digest_of_parts({key, request.path, request.body})};
}

Response key_reused(std::string_view path) {
  return error_response(
      {.status = 422, .message = say("idempotency_key_reused"), .code = "idempotency_key_reused"},
      error_format(path));
}

/// Lends a connection to another family, and learns the status of its answer.
class WatchedConnection final : public Connection {
 public:
  /// `on_status` is called before the head is sent. A success gets `header_lines` too.
  WatchedConnection(Connection& inner, std::string_view header_lines,
                    std::function<void(unsigned status)> on_status)
      : inner_(inner),
        header_lines_(header_lines),
        on_status_(std::move(on_status)) {}

  ServerContext& context() override { return inner_.context(); }
  asio::awaitable<bool> respond(Response response) override {
    on_status_(response.status);
    if (response.status == 200) { response.more_headers += header_lines_; }
    return inner_.respond(std::move(response));
  }
  asio::awaitable<bool> begin(std::string_view content_type,
                              std::string_view more_headers) override {
    on_status_(200);
    header_lines_ += more_headers;
    return inner_.begin(content_type, header_lines_);
  }
  asio::awaitable<bool> send(std::string_view bytes) override { return inner_.send(bytes); }
  asio::awaitable<bool> end() override { return inner_.end(); }
  std::function<void()> waker() override { return inner_.waker(); }
  asio::awaitable<bool> wait(Clock::time_point until) override { return inner_.wait(until); }

 private:
  Connection& inner_;
  std::string header_lines_;
  std::function<void(unsigned)> on_status_;
};

}  // namespace

bool KeyedRoutes::takes(const Request& request) const {
  if (request.idempotency_key.empty() || request.method != "POST" || request.is_proposal) {
    return false;
  }
  if (request.path == kKeyedBatchesPath) { return true; }
  const auto endpoint = route(request);
  return endpoint && (*endpoint == Endpoint::Chat || *endpoint == Endpoint::Relay);
}

asio::awaitable<bool> KeyedRoutes::answer(Request request, Connection& connection) {
  ServerContext& context = connection.context();
  jobs::KeyRecord key;
  if (request.body.size() > context.limits.body_bytes && context.worker) {
    key = co_await asio::co_spawn(context.worker, key_record_of(request), asio::use_awaitable);
  } else {
    key = co_await key_record_of(request);
  }

  // Each round ends when another connection with this key has given it back.
  for (Answer known = answers_.find(key); known; known = answers_.find(key)) {
    const Watchers::Watch watch = known->watchers.add(connection.waker());
    while (known->phase == KeyedAnswer::Phase::Opening) {
      const bool is_open = co_await connection.wait(Clock::time_point::max());
      if (!is_open) { co_return false; }
    }
    if (known->phase == KeyedAnswer::Phase::Dropped) { continue; }
    if (known->record.digest != key.digest) {
      co_return co_await connection.respond(key_reused(request.path));
    }
    const Duration first_silence = first_silence_for(request, context);
    std::string().swap(request.body);
    co_return co_await send_keyed(connection, known, true, first_silence);
  }

  const Answer opened = answers_.open(std::move(key));
  if (is_background(request) || request.path == kKeyedBatchesPath) {
    const bool goes_on = co_await make_durable(std::move(request), opened, connection);
    answers_.drop(opened);
    co_return goes_on;
  }
  co_return co_await generate(std::move(request), opened, connection);
}

asio::awaitable<bool> KeyedRoutes::generate(Request request, Answer opened,
                                            Connection& connection) {
  const Duration first_silence = first_silence_for(request, connection.context());
  std::optional<jobs::KeyRecord> stored = co_await answers_.look_up(connection, opened->record);
  if (stored) {
    std::string().swap(request.body);
    std::optional<Response> refusal;
    if (stored->digest != opened->record.digest) {
      refusal = key_reused(request.path);
    } else {
      refusal = answers_.replay(opened, std::exchange(*stored, {}), request.path);
    }
    stored.reset();
    answers_.drop(opened);
    if (refusal) { co_return co_await connection.respond(*std::move(refusal)); }
    co_return co_await send_keyed(connection, opened, true, first_silence);
  }
  // The look-up of a client that is gone may have been cut short.
  const bool is_open = co_await connection.wait(Clock::now());
  if (!is_open) {
    answers_.drop(opened);
    co_return false;
  }
  auto files = co_await files_of(request, connection);
  if (!files) {
    answers_.drop(opened);
    co_return co_await connection.respond(files.error());
  }
  answers_.start(opened, std::move(request), *std::move(files));
  co_return co_await send_keyed(connection, opened, false, first_silence);
}

asio::awaitable<bool> KeyedRoutes::make_durable(Request request, Answer opened,
                                                Connection& connection) {
  using Found = std::optional<jobs::KeyRecord>;
  jobs::KeyRecord key = opened->record;
  key.work_id = jobs::new_id("");
  key.expires_at = unix_time_s() + kKeySeconds;
  auto read = [key](jobs::Database& database) {
    return jobs::find_key(database, key.owner, key.name, unix_time_s());
  };
  auto found = co_await ask_store<Found>(connection, jobs::Access::Read, std::move(read));
  const bool is_repeat = found && found->has_value();
  if (found && !is_repeat) {
    auto claim = [key](jobs::Database& database) {
      jobs::add_key(database, key);
      return Found(key);
    };
    found = co_await ask_store<Found>(connection, jobs::Access::Add, std::move(claim));
  }
  if (!found) { co_return co_await connection.respond(found.error()); }
  const jobs::KeyRecord stored = found->value_or(key);
  if (stored.digest != key.digest) {
    co_return co_await connection.respond(key_reused(request.path));
  }
  request.work_id = stored.work_id;

  jobs::Store& store = connection.context().jobs->store();
  auto on_status = [&](unsigned status) {
    // If the store did not answer in time, the work may exist, and the key must lead to it.
    if (!is_repeat && status != 200 && status != 504) {
      store.run(
          jobs::Access::Change,
          [key](jobs::Database& database) { jobs::delete_key(database, key.owner, key.name); },
          [](const Result<void, jobs::Fault>& /*deleted*/) {});  // else it expires
    }
    answers_.drop(opened);
  };
  WatchedConnection watched(connection, is_repeat ? kReplayedHeaderLine : "", on_status);
  const std::vector<RouteFamily*>& families = connection.context().families;
  const auto family = std::ranges::find_if(
      families, [&](const RouteFamily* it) { return it != this && it->takes(request); });
  MURMUR_ASSERT(family != families.end());  // a server with a JobService has both kinds of work
  co_return co_await (*family)->answer(std::move(request), watched);
}

}  // namespace murmur::http
