#include "daemon/cluster/member_removal.h"

#include <algorithm>
#include <utility>

#include "api/chat/api_error.h"
#include "base/say.h"
#include "net/crypto/wipe.h"
#include "server/admin/cluster_json.h"

namespace murmur::daemon {
namespace {

namespace asio = boost::asio;

constexpr unsigned kOk = 200;

/// Adds "NAME: why" to `failures` unless the member obeys.
asio::awaitable<void> deliver(MemberRemoval::Recipient& to, const std::string& body,
                              std::vector<std::string>& failures) {
  net::HttpRequest request{.method = "POST", .target = "/murmur/key", .headers = {}, .body = body};
  const Result<net::HttpResponse> response = co_await to.client.fetch(std::move(request));
  if (!response) {
    failures.push_back(to.name + ": " + response.error().message);
  } else if (response->status != kOk) {
    failures.push_back(to.name + ": " +
                       openai::to_failure(response->status, response->body, "").message);
  }
}

}  // namespace

MemberRemoval::MemberRemoval(const asio::any_io_executor& executor, http::NewKey order,
                             std::vector<Recipient> recipients,
                             std::function<Result<void>()> change_own,
                             std::function<void(Result<http::Removal>)> done)
    : executor_(executor),
      recipients_(std::move(recipients)),
      tasks_(executor, net::stop_for_bug) {
  tasks_.spawn(run(std::move(order), std::move(change_own), std::move(done)));
}

asio::awaitable<std::vector<std::string>> MemberRemoval::send(const http::NewKey& order) {
  std::string body = to_json(order);
  std::vector<std::string> failures;
  net::TaskGroup deliveries(executor_, net::stop_for_bug);
  for (Recipient& recipient : recipients_) { deliveries.spawn(deliver(recipient, body, failures)); }
  co_await deliveries.drained();
  crypto::wipe(body);
  std::ranges::sort(failures);
  co_return failures;
}

asio::awaitable<void> MemberRemoval::run(http::NewKey order,
                                         std::function<Result<void>()> change_own,
                                         std::function<void(Result<http::Removal>)> done) {
  const http::NewKey question{.removed = order.removed, .key = {}};
  std::vector<std::string> failures = co_await send(question);
  if (!failures.empty()) {
    done(Error{say("key_not_delivered", failures.front())});
    co_return;
  }
  if (const Result<void> changed = change_own(); !changed) {
    done(changed.error());
    co_return;
  }
  failures = co_await send(order);
  crypto::wipe(order.key);
  http::Removal removal{.removed = order.removed,
                        .members = 1 + recipients_.size() - failures.size()};
  removal.failures = std::move(failures);
  done(std::move(removal));
}

}  // namespace murmur::daemon
