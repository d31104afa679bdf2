#include "server/kept/response_stream.h"

#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "base/say.h"
#include "server/jobs/store_call.h"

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

}  // namespace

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

}  // namespace murmur::http
