#include "daemon/cluster/key_operations.h"

#include <algorithm>
#include <utility>

#include "api/chat/api_error.h"
#include "net/crypto/aes_gcm.h"
#include "server/admin/cluster_json.h"

namespace murmur::daemon {
namespace {

namespace asio = boost::asio;

constexpr unsigned kOk = 200;

asio::awaitable<void> deliver(KeyDelivery::Recipient& to, const std::string& body,
                              http::KeyRotation::Step& step) {
  net::HttpRequest request{.method = "POST", .target = "/murmur/key", .headers = {}, .body = body};
  const Result<net::HttpResponse> response = co_await to.client.fetch(std::move(request));
  if (!response) {
    --step.answered;
    step.failures.push_back(to.name + ": " + response.error().message);
  } else if (response->status != kOk) {
    step.failures.push_back(to.name + ": " +
                            openai::to_failure(response->status, response->body, "").message);
  }
}

}  // namespace

KeyDelivery::KeyDelivery(const asio::any_io_executor& executor, http::NewKey order,
                         std::vector<Recipient> recipients,
                         std::function<Result<void>()> change_own, Done done)
    : executor_(executor),
      recipients_(std::move(recipients)),
      tasks_(executor, net::stop_for_bug) {
  tasks_.spawn(run(std::move(order), std::move(change_own), std::move(done)));
}

asio::awaitable<http::KeyRotation::Step> KeyDelivery::send(const http::NewKey& order) {
  std::string body = to_json(order);
  const std::size_t members = recipients_.size() + 1;
  http::KeyRotation::Step step{order.key.empty() ? "ask" : "replace", members, members};
  net::TaskGroup deliveries(executor_, net::stop_for_bug);
  for (Recipient& recipient : recipients_) { deliveries.spawn(deliver(recipient, body, step)); }
  co_await deliveries.drained();
  crypto::wipe(body);
  std::ranges::sort(step.failures);
  step.done = members - step.failures.size();
  co_return step;
}

asio::awaitable<void> KeyDelivery::run(http::NewKey order, std::function<Result<void>()> change_own,
                                       Done done) {
  const http::NewKey question{.removed = order.removed, .key = {}};
  http::KeyRotation change;
  http::KeyRotation::Step step = co_await send(question);
  change.steps.push_back(step);
  if (step.failures.empty()) {
    if (const Result<void> changed = change_own(); !changed) { co_return done(changed.error()); }
    step = co_await send(order);
    change.steps.push_back(step);
  }
  crypto::wipe(order.key);
  change.complete = step.failures.empty();
  done(std::move(change));
}

}  // namespace murmur::daemon
