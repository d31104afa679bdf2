#include "daemon/cluster/cluster_start.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "base/backoff.h"
#include "base/say.h"
#include "net/asio.h"
#include "net/crypto/aes_gcm.h"
#include "net/endpoint.h"
#include "net/peer/gossip_lookup.h"

namespace murmur::daemon {
namespace {

StartingKeys anew(const gossip::Key& key) {
  StartingKeys keys{.ring = {}, .is_new = true};
  keys.ring.add(key).value();  // cannot fail for the first key
  return keys;
}

/// Returns whether the token names a member that the folder remembers. If so, it is for the same
/// cluster, whose key was changed while this node was away.
bool names_known_member(const gossip::JoinToken& token, const DataFolder& folder) {
  const auto known = folder.known_members();
  if (!known) { return false; }
  return std::any_of(token.seeds.begin(), token.seeds.end(), [&](const gossip::Endpoint& seed) {
    return std::find(known->begin(), known->end(), seed) != known->end();
  });
}

Result<StartingKeys> without_keys(const DataFolder& folder, const gossip::Keyring& kept,
                                  const ClusterConfig& config) {
  if (!net::is_loopback(config.address)) {
    return Error{"without a cluster key, nodes can gossip only on loopback, not on " +
                 config.address};
  }
  if (!kept.empty()) {
    return Error{
        folder.path() +
        " belongs to a cluster with a key; leave that cluster first (murmur leave --data " +
        folder.path() + "), or choose another folder with --data"};
  }
  return StartingKeys();
}

}  // namespace

Result<StartingKeys> starting_keys(const DataFolder& folder, const ClusterConfig& config) {
  const Result<gossip::Keyring> kept = folder.keyring();
  if (!kept) { return kept.error(); }
  if (!config.encrypted) { return without_keys(folder, *kept, config); }
  if (kept->empty() && config.token) { return anew(config.token->key); }
  if (!kept->empty()) {
    if (!config.token || folder.has_had(config.token->key)) { return StartingKeys{*kept}; }
    if (names_known_member(*config.token, folder)) { return anew(config.token->key); }
    return Error{"this token is not for the cluster in " + folder.path() +
                 ", or the cluster's key has changed: run murmur leave --data " + folder.path() +
                 ", then join again; or choose another folder with --data"};
  }
  if (config.start == ClusterConfig::Start::Up) { return anew(crypto::random_key()); }
  return Error{
      "this node has no cluster key: create a cluster with murmur up, or join one with murmur join "
      "TOKEN; on loopback, --no-key works without a key"};
}

Result<RememberedMembers> remembered_members(const DataFolder& folder,
                                             const ClusterConfig& config) {
  RememberedMembers remembered;
  auto known = folder.known_members();
  if (known) {
    remembered.members = *std::move(known);
  } else {
    remembered.warning = known.error().message;
  }
  const bool knows_nobody = config.seeds.empty() && remembered.members.empty();
  if (knows_nobody && config.start == ClusterConfig::Start::Join && config.is_for_loopback()) {
    return Error{
        "the token contains no addresses, and a node on loopback does not look for members; give "
        "the address of a member with --join-at HOST:PORT"};
  }
  return remembered;
}

Sentence hint_at_cluster() {
  const Result<std::string> folder = default_data_folder();
  if (!folder) { return ""; }
  const Result<gossip::Keyring> keys = keyring_in(*folder);
  if (!keys || keys->empty()) { return ""; }
  return say("cluster_not_started");
}

namespace {

namespace asio = boost::asio;

// Short at first, because devices that are switched on together start together.
constexpr Duration kPauseMin = std::chrono::milliseconds(100);
constexpr Duration kPauseMax = std::chrono::seconds(10);
// How often to check whether the node is alone.
constexpr Duration kLookAgain = std::chrono::seconds(5);

}  // namespace

ClusterSeeker::ClusterSeeker(const asio::any_io_executor& executor, Seeking seeking)
    : seeking_(std::move(seeking)),
      timer_(executor) {}

asio::awaitable<void> ClusterSeeker::run() {
  Duration pause = kPauseMin;
  while (!stopped_) {
    const bool alone = seeking_.is_alone();
    if (alone) { co_await look(); }
    if (stopped_) { co_return; }
    timer_.expires_after(alone ? pause : kLookAgain);
    pause = alone ? next_pause(pause, kPauseMin, kPauseMax) : kPauseMin;
    co_await timer_.async_wait(net::kNoThrow);
  }
}

void ClusterSeeker::stop() {
  stopped_ = true;
  timer_.cancel();
}

asio::awaitable<void> ClusterSeeker::look() {
  const std::vector<std::string> seeds = seeking_.seeds();
  const std::size_t count = std::min(seeds.size(), kSeedsPerRound);
  std::vector<gossip::Endpoint> found;
  for (std::size_t i = 0; i < count; ++i) {
    const auto places = co_await find(seeds[next_++ % seeds.size()]);
    found.insert(found.end(), places.begin(), places.end());
  }
  if (!stopped_ && !found.empty()) { seeking_.join(std::move(found)); }
}

asio::awaitable<std::vector<gossip::Endpoint>> ClusterSeeker::find(std::string seed) {
  auto found = co_await net::find_gossip(seed);
  std::string& said = trouble_[seed];
  if (found) {
    said.clear();
    co_return *std::move(found);
  }
  if (std::exchange(said, found.error().message) != found.error().message) {
    spdlog::warn("{}; trying again", said);
  }
  co_return std::vector<gossip::Endpoint>();
}

}  // namespace murmur::daemon
