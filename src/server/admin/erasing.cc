#include "server/admin/erasing.h"

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <memory>
#include <optional>
#include <utility>

#include "api/json/json_members.h"
#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "server/admin/operation.h"
#include "server/http/asio.h"

namespace murmur::http {

bool asks_to_erase(const Request& request) {
  return request.method == "POST" && request.path == kErasePath;
}

Response erasure_for_member(const Request& request) {
  openai::JsonReader reader(request.body, {});
  EraseOrder order{.is_from_member = true};
  for (const openai::Field& it : reader.root()["sources"].items(EraseOrder::kSourcesMax)) {
    order.sources.push_back(it.count(0, UINT32_MAX).value_or(0));
  }
  if (const auto& problem = reader.problem()) {
    return error_response({.message = problem->message});
  }
  return {.body = "{}", .erases = std::move(order)};
}

asio::awaitable<Response> with_erasure(Response response, DeviceService& device) {
  const EraseOrder order = *std::exchange(response.erases, std::nullopt);
  const auto executor = co_await asio::this_coro::executor;
  const auto signal = std::make_shared<asio::steady_timer>(executor, Clock::time_point::max());
  const auto erased = std::make_shared<std::optional<Erased>>();
  device.erase_cached(order, [=](Erased result) {
    *erased = std::move(result);
    signal->cancel();
  });
  if (!*erased) { co_await signal->async_wait(kNoThrow); }
  const auto& [failure, unreached, foreign_caches] = erased->value();
  if (!failure.empty() && (order.is_everything || order.is_from_member)) {
    co_return response_to(Error{failure});  // nothing else was asked for
  }
  if (order.is_from_member) {
    co_return Response{.body = foreign_caches.empty() ? "{}" : R"({"foreign_cache":true})"};
  }
  std::vector<Sentence>& remains = response.remains;
  if (!failure.empty()) { remains.push_back(failure); }
  if (!unreached.empty()) { remains.push_back(say("remains_on_away", unreached)); }
  if (!foreign_caches.empty()) { remains.push_back(say("remains_in_servers", foreign_caches)); }
  openai::JsonWriter out;
  const openai::MemberWriter member{out.begin_object()};
  member("remains", remains);
  if (remains.empty()) { out.key("remains_coded").raw("[]"); }
  member("unreached", std::vector<std::string>(unreached.begin(), unreached.end()));
  response.body = openai::MemberEdit().set("murmur", out.end_object().take()).apply(response.body);
  co_return response;
}

}  // namespace murmur::http
