#include "server/kept/response_routes.h"

#include <boost/asio/this_coro.hpp>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "api/json/json_members.h"
#include "api/json/json_writer.h"
#include "base/numbers.h"
#include "base/say.h"
#include "server/attachments/file_loader.h"
#include "server/http/route_family.h"
#include "server/jobs/file_routes.h"
#include "server/jobs/job_call.h"
#include "server/kept/background_work.h"

namespace murmur::http {
namespace {

using Rest = jobs::EventPage::Rest;

std::string named_event(std::string_view name, std::string_view json) {
  return "event: " + std::string(name) + '\n' + openai::sse_event(json);
}

/// Returns the reason why a client should not wait for further events, if there is one.
std::optional<openai::ApiError> reason_to_leave(const ServerContext& context,
                                                const BackgroundWork& work, std::int64_t key) {
  if (context.stopping || context.given_up) {
    return openai::to_api_error({.kind = FailureKind::Draining, .message = say("response_paused")});
  }
  const std::optional<BackgroundWork::State> state = work.state(key);
  if (!state || !state->trouble) { return std::nullopt; }
  return openai::ApiError{.message = state->trouble->message,
                          .type = "server_error",
                          .code = std::string(to_string(state->trouble->kind))};
}

struct EventBytes {
  std::string bytes;
  bool is_last = false;
};

EventBytes bytes_of_page(const jobs::EventPage& page, std::optional<openai::ApiError> reason) {
  EventBytes out;
  for (const jobs::ResponseEvent& event : page.events) {
    out.bytes += named_event(event.name, event.json);
    out.is_last = event.name == kErrorEvent;
    if (out.is_last) { return out; }
  }
  if (page.rest == Rest::Gone) {
    reason = openai::ApiError{.message = say("response_deleted"), .code = "not_found"};
  }
  out.is_last = page.rest == Rest::None;
  if (reason && (page.rest == Rest::ToCome || page.rest == Rest::Gone)) {
    out.bytes += named_event(kErrorEvent, error_event(*reason));
    out.is_last = true;
  }
  return out;
}

/// Waits until `has_news` or the server stops, with signs of life. Returns whether the connection
/// is still open.
asio::awaitable<bool> wait_for_events(Connection& connection, std::shared_ptr<bool> has_news) {
  const ServerContext& context = connection.context();
  auto silence_ends = Clock::now() + context.limits.sign_of_life;
  while (!*has_news && !context.stopping && !context.given_up) {
    bool is_open = co_await connection.wait(silence_ends);
    if (is_open && Clock::now() >= silence_ends) {
      is_open = co_await connection.send(openai::kSseComment);
      silence_ends = Clock::now() + context.limits.sign_of_life;
    }
    if (!is_open) { co_return false; }
  }
  co_return true;
}

/// Answers with the events of a stored response from number `first` on, and with later ones as they
/// are stored. Ends after its last event or an `error`. Returns whether the connection can
/// continue.
asio::awaitable<bool> stream_response(Connection& connection, BackgroundWork& work,
                                      std::int64_t key, std::int64_t first) {
  const auto has_news = std::make_shared<bool>(false);
  const Watchers::Watch watch = work.watch(key, [has_news, wake = connection.waker()] {
    *has_news = true;
    wake();
  });
  bool is_open = co_await connection.begin(kEventStream, "");
  while (is_open) {
    // These come before the read, which sees everything that was written until then.
    *has_news = false;
    std::optional<openai::ApiError> reason = reason_to_leave(connection.context(), work, key);
    auto read = [key, first](jobs::Database& database) {
      return jobs::read_events(database, key, first, kBodyPieceBytes);
    };
    const auto page = co_await ask_store<jobs::EventPage>(connection, jobs::Access::Read, read);
    if (!page) { break; }
    const EventBytes piece = bytes_of_page(*page, std::move(reason));
    first += std::ssize(page->events);
    is_open = co_await connection.send(piece.bytes);
    if (is_open && piece.is_last) { co_return co_await connection.end(); }
    if (is_open && page->rest == Rest::ToCome) {
      is_open = co_await wait_for_events(connection, has_news);
    }
  }
  co_return false;
}

constexpr std::string_view kResponsesRoot = "/v1/responses/";
constexpr std::string_view kResponseIdPrefix = "resp_";

/// Returns why the method does not fit `rest`, the path after a response's id; nothing if it does.
std::optional<Response> misuse_of_response(std::string_view method, std::string_view rest) {
  if (!rest.empty() && rest != "/cancel") {
    return error_response({.status = 404, .message = say("response_routes"), .code = "not_found"});
  }
  const bool fits =
      rest.empty() ? method == "GET" || method == "HEAD" || method == "DELETE" : method == "POST";
  if (fits) { return std::nullopt; }
  Response response = error_response(
      {.status = 405, .message = say("response_routes"), .code = "method_not_allowed"});
  response.allow = rest.empty() ? "GET, HEAD, DELETE" : "POST";
  return response;
}

/// Returns the number of the first event that a query asks for; nothing if it wants no stream.
Result<std::optional<std::int64_t>, Response> first_event_of(std::string_view query) {
  const auto refuse = [](const std::string& param, const std::string& why) {
    return error_response({.message = param + ' ' + why, .param = param, .code = {}});
  };
  const std::string stream = query_value(query, "stream");
  if (stream.empty() || stream == "false" || stream == "False") {
    return std::optional<std::int64_t>();
  }
  if (stream != "true" && stream != "True") { return refuse("stream", "must be true or false"); }
  const std::string text = query_value(query, "starting_after");
  const auto after = text.empty() ? -1 : as_number_within(text, -1, INT32_MAX);
  if (!after) { return refuse("starting_after", "must be the sequence_number of an event"); }
  return std::optional(std::int64_t{*after} + 1);
}

}  // namespace

bool ResponseRoutes::takes(const Request& request) const {
  const std::string_view path = request.path;
  return (path.starts_with(kResponsesRoot) && path != "/v1/responses/input_tokens") ||
         is_background(request);
}

asio::awaitable<bool> ResponseRoutes::answer(Request request, Connection& connection) {
  if (!request.path.starts_with(kResponsesRoot)) {
    co_return co_await create(std::move(request), connection);
  }
  const std::string_view below = std::string_view(request.path).substr(kResponsesRoot.size());
  const std::string_view name = below.substr(0, below.find('/'));
  if (auto misuse = misuse_of_response(request.method, below.substr(name.size()))) {
    co_return co_await connection.respond(*std::move(misuse));
  }
  const auto first = first_event_of(request.query);
  if (!first) { co_return co_await connection.respond(first.error()); }
  std::string id(name.starts_with(kResponseIdPrefix) ? name.substr(kResponseIdPrefix.size()) : "");
  const Found record = co_await find(connection, request.owner, std::move(id));
  if (!record) { co_return co_await connection.respond(record.error()); }

  Response response;
  if (record->object.empty() && request.method != "DELETE") {
    response = error_response(
        {.status = 503, .message = say("stored_text_damaged"), .code = "store_damaged"});
  } else if (request.method == "POST") {
    response = co_await cancel(*record, connection);
  } else if (request.method == "DELETE") {
    response = co_await remove(*record, connection);
  } else if (const std::optional<std::int64_t> from = *first; from && request.method == "GET") {
    co_return co_await stream_response(connection, work_, record->key, *from);
  } else {
    response = tell(*record);
  }
  co_return co_await connection.respond(std::move(response));
}

asio::awaitable<ResponseRoutes::Found> ResponseRoutes::find(Connection& connection,
                                                            std::string owner, std::string id) {
  using Record = std::optional<jobs::ResponseRecord>;
  auto read = [owner, id](jobs::Database& database) {
    return jobs::find_response(database, owner, id, unix_time_s());
  };
  auto found = co_await ask_store<Record>(connection, jobs::Access::Read, std::move(read));
  if (!found) { co_return found.error(); }
  Record& record = *found;
  if (!record) {
    co_return error_response(
        {.status = 404, .message = say("response_unknown"), .code = "not_found"});
  }
  // The store may have been unreadable at the start.
  if (!record->object.empty()) { work_.take_up(*record); }
  co_return *std::move(record);
}

asio::awaitable<bool> ResponseRoutes::create(Request request, Connection& connection) {
  const asio::any_io_executor executor = co_await asio::this_coro::executor;
  FileMemory memory(connection.context());
  auto files = co_await take_files(request, connection.context(), memory);
  if (!files) { co_return co_await connection.respond(files.error()); }
  // A repeated request has made its response already, unless the node stopped in between.
  Found record = Response{.status = 404};
  if (!request.work_id.empty()) {
    record = co_await find(connection, request.owner, request.work_id);
  }
  if (!record && record.error().status == 404) {
    const auto missing = co_await load_stored_files(*files, request, connection, memory);
    if (missing) { co_return co_await connection.respond(*missing); }
    std::string id = request.work_id.empty() ? jobs::new_id("") : request.work_id;
    auto read =
        read_background(request, *std::move(files), std::move(id), connection.context(), executor);
    if (!read) { co_return co_await connection.respond(read.error()); }
    record = co_await accept(*std::move(read), request.client, connection);
  }
  memory.release();
  if (!record) { co_return co_await connection.respond(record.error()); }
  if (!wants_stream(request.body)) { co_return co_await connection.respond(tell(*record)); }
  std::string().swap(request.body);
  co_return co_await stream_response(connection, work_, record->key, 0);
}

asio::awaitable<ResponseRoutes::Found> ResponseRoutes::accept(BackgroundRequest request,
                                                              ClientId client,
                                                              Connection& connection) {
  if (auto refused = work_.refusal(client)) { co_return *std::move(refused); }
  const auto outcome = std::make_shared<std::optional<Found>>();
  work_.accept(std::move(request), client,
               [outcome, wake = connection.waker()](Result<jobs::ResponseRecord, jobs::Fault> it) {
                 *outcome = it ? Found(*std::move(it)) : Found(store_fault_response(it.error()));
                 wake();
               });
  std::function<bool()> has_ended = [outcome] { return outcome->has_value(); };
  const std::optional<Response> error = co_await wait_for_store(connection, std::move(has_ended));
  co_return outcome->value_or(Found(error.value_or(Response{})));
}

asio::awaitable<Response> ResponseRoutes::cancel(jobs::ResponseRecord record,
                                                 Connection& connection) {
  work_.cancel(record.key);
  const Watchers::Watch watch = work_.watch(record.key, connection.waker());
  std::function<bool()> has_ended = [this, key = record.key] {
    const auto state = work_.state(key);
    return !state || state->trouble;
  };
  const std::optional<Response> error = co_await wait_for_store(connection, std::move(has_ended));
  if (error) { co_return *error; }
  if (const auto state = work_.state(record.key); state && state->trouble) {
    co_return store_fault_response(*state->trouble);
  }
  const Found ended = co_await find(connection, record.owner, record.id);
  co_return ended ? tell(*ended) : ended.error();
}

asio::awaitable<Response> ResponseRoutes::remove(jobs::ResponseRecord record,
                                                 Connection& connection) {
  auto erase = [key = record.key, id = record.id](jobs::Database& database) {
    jobs::delete_response(database, key);
    openai::JsonWriter out;
    out.begin_object().member("id", std::string(kResponseIdPrefix) + id);
    return Response{
        .body = out.member("object", "response").member("deleted", true).end_object().take(),
        .erases = EraseOrder{{prompt::source_of(id)}}};
  };
  return response_of_store(connection, jobs::Access::Change, std::move(erase),
                           [this, key = record.key] { work_.forget(key); });
}

Response ResponseRoutes::tell(const jobs::ResponseRecord& record) const {
  if (record.has_ended) { return {.body = record.object}; }
  // If it is not known, it has ended since the record was read.
  const auto state = work_.state(record.key).value_or(BackgroundWork::State{.has_begun = true});
  std::string object = with_status(record.object, state.has_begun ? "in_progress" : "queued");
  if (!state.trouble) { return {.body = std::move(object)}; }
  openai::JsonWriter murmur;
  openai::MemberWriter{murmur.begin_object()}("trouble", state.trouble->message);
  return {.body = openai::MemberEdit().set("murmur", murmur.end_object().take()).apply(object)};
}

}  // namespace murmur::http
