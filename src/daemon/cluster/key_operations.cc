#include "daemon/cluster/key_operations.h"

#include <algorithm>
#include <utility>

#include "api/chat/api_error.h"
#include "base/encoding.h"
#include "base/say.h"
#include "net/crypto/aes_gcm.h"
#include "net/crypto/identity.h"
#include "server/admin/cluster_json.h"

namespace murmur::daemon {
namespace {

using membership::KeyChange;
using membership::KeyChangeEnded;

const char* const kBusy =
    "another operation on the cluster's keys is still running; try again soon";

std::vector<std::string> keys_of(const KeyChangeEnded& list) {
  std::vector<std::string> keys;
  for (const auto& [text, holders] : list.keys) {
    auto key = from_base64(text);
    if (key && gossip::Key::from_bytes(*key)) { keys.push_back(*std::move(key)); }
  }
  return keys;
}

/// Returns whether every member has the key, and no member another one.
bool is_only_key(const std::string& key, const KeyChangeEnded& list) {
  return list.keys.size() == 1 && list.keys.begin()->first == to_base64(key) &&
         list.keys.begin()->second == list.members;
}

}  // namespace

void KeyOperations::list(const gossip::Key& primary,
                         std::function<void(Result<http::KeyListing>)> done) {
  if (busy()) { return done(Error{kBusy}); }
  primary_ = primary.bytes();
  list_done_ = std::move(done);
  ask_({KeyChange::List, {}});
}

void KeyOperations::rotate(const gossip::Key& fresh, const gossip::Key& primary,
                           std::function<void(Result<http::KeyRotation>)> done) {
  if (busy()) { return done(Error{kBusy}); }
  fresh_ = fresh.bytes();
  primary_ = primary.bytes();
  rotation_ = {};
  rotation_done_ = std::move(done);
  plan_.push_back({"list", KeyChange::List, {}});
  ask_next();
}

void KeyOperations::ask_next() {
  const Step& step = plan_[rotation_.steps.size()];
  ask_({step.change, step.key});
}

void KeyOperations::plan_changes(const std::vector<std::string>& held) {
  // First remove the keys that an interrupted change left, or they would fill the keyrings. A
  // member may still use one of them, and others could not read its messages after the removal. So
  // all members return to one key before that.
  if (held.size() > 1) { plan_.push_back({"return", KeyChange::Use, primary_}); }
  for (const std::string& key : held) {
    if (key != primary_) { plan_.push_back({"clear", KeyChange::Remove, key}); }
  }
  plan_.push_back({"install", KeyChange::Install, fresh_});
  plan_.push_back({"use", KeyChange::Use, fresh_});
  plan_.push_back({"remove", KeyChange::Remove, primary_});
  plan_.push_back({"check", KeyChange::List, {}});
}

void KeyOperations::ended(const KeyChangeEnded& end) {
  if (!busy()) { return; }
  if (end.members == 0) { return refuse(end); }
  list_done_ ? end_list(end) : end_step(end);
}

void KeyOperations::refuse(const KeyChangeEnded& end) {
  const Error why{end.failures.empty() ? kBusy : end.failures.front()};
  wipe_keys();
  if (list_done_) { return std::exchange(list_done_, nullptr)(why); }
  std::exchange(rotation_done_, nullptr)(why);
}

void KeyOperations::end_list(const KeyChangeEnded& end) {
  http::KeyListing listing{.members = end.members, .answered = end.answered};
  for (const auto& [text, holders] : end.keys) {
    const auto key = from_base64(text);
    if (!key) { continue; }
    listing.keys.push_back({crypto::fingerprint(*key), *key == primary_, holders});
  }
  listing.failures = end.failures;
  wipe_keys();
  std::exchange(list_done_, nullptr)(std::move(listing));
}

void KeyOperations::end_step(const KeyChangeEnded& end) {
  const bool is_first = rotation_.steps.empty();
  const char* const name = plan_[rotation_.steps.size()].name;
  rotation_.steps.push_back({name, end.members, end.answered, end.done, end.failures});
  if (end.done < end.members) { return end_rotation(); }
  if (is_first) { plan_changes(keys_of(end)); }
  if (rotation_.steps.size() < plan_.size()) { return ask_next(); }
  rotation_.complete = is_only_key(fresh_, end);
  end_rotation();
}

void KeyOperations::end_rotation() {
  wipe_keys();
  std::exchange(rotation_done_, nullptr)(std::move(rotation_));
}

void KeyOperations::wipe_keys() {
  for (Step& step : plan_) { crypto::wipe(step.key); }
  plan_.clear();
  crypto::wipe(primary_);
  crypto::wipe(fresh_);
}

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
