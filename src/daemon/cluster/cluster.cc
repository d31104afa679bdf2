#include "daemon/cluster/cluster.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <utility>

#include "base/result.h"
#include "base/version/version.h"
#include "daemon/cluster/cluster_start.h"
#include "daemon/settings/start.h"
#include "engine/device_facts.h"
#include "net/endpoint.h"
#include "platform/machine.h"

namespace murmur::daemon {
namespace {

constexpr std::string_view kScheme = "https://";

}  // namespace

net::Endpoint peer_endpoint(std::string_view url) {
  const auto endpoint =
      net::parse_endpoint(url.starts_with(kScheme) ? url.substr(kScheme.size()) : url);
  return endpoint ? *endpoint : net::Endpoint{.host = std::string(url)};
}

std::uint32_t unix_time_s() { return static_cast<std::uint32_t>(http::unix_time_s()); }

Cluster::Cluster(boost::asio::any_io_executor executor, ClusterConfig config, DataFolder folder,
                 crypto::Identity identity, gossip::Keyring keys,
                 std::function<void(const char* what)> on_escape)
    : executor_(std::move(executor)),
      on_escape_(std::move(on_escape)),
      config_(std::move(config)),
      profile_(membership::profile(config_.profile).value_or(membership::lan())),
      folder_(std::move(folder)),
      signatures_(std::move(identity)),
      fingerprint_(crypto::fingerprint(signatures_.identity().public_key())),
      tls_(std::make_shared<net::TlsIdentity>(signatures_.identity())),
      keys_(std::move(keys)) {}

Result<std::unique_ptr<Cluster>> Cluster::open(boost::asio::any_io_executor executor,
                                               const ClusterConfig& config,
                                               std::function<void(const char* what)> on_escape) {
  auto folder = DataFolder::open(config.data_folder);
  if (!folder) { return folder.error(); }
  auto identity = folder->identity();
  if (!identity) { return identity.error(); }
  auto keys = starting_keys(*folder, config);
  if (!keys) { return keys.error(); }
  std::unique_ptr<Cluster> cluster(new Cluster(std::move(executor), config, *std::move(folder),
                                               *std::move(identity), keys->ring,
                                               std::move(on_escape)));
  cluster->has_new_key_ = cluster->is_key_unsaved_ = keys->is_new;
  const auto kept_keys = cluster->folder_.keyring();
  cluster->is_new_cluster_ = keys->is_new && kept_keys && kept_keys->empty();
  if (keys->is_new) {  // a link from an earlier membership must not lead into this one
    if (auto forgotten = cluster->folder_.forget_phone(); !forgotten) { return forgotten.error(); }
  }
  cluster->answers_ = cluster->answers_kept_ = AnswerCounts::from_text(cluster->folder_.answers());
  auto incarnation = cluster->folder_.next_incarnation(unix_time_s());
  if (!incarnation) { return incarnation.error(); }
  cluster->incarnation_ = *incarnation;
  auto remembered = remembered_members(cluster->folder_, config);
  if (!remembered) { return remembered.error(); }
  if (!remembered->warning.empty()) { spdlog::warn("{}", remembered->warning); }
  // A new key comes with the addresses of members that have it; the remembered ones may not.
  if (!keys->is_new) { cluster->remembered_ = std::move(remembered->members); }
  cluster->last_start_ = last_start_in(cluster->folder_.path());
  const std::uint16_t port = config.gossip_port.value_or(cluster->last_start_.gossip_port);
  if (auto opened = cluster->open_transport(port); !opened) {
    return Error{opened.error().message + "; choose another address with --gossip ADDRESS:PORT"};
  }
  return cluster;
}

std::string Cluster::usual_name() const { return cluster_name(last_start_.name, fingerprint_); }

Result<void> Cluster::keep(LastStart start) {
  if (forgotten_) { return {}; }
  start.gossip_port = transport_->port();
  start.gossip_address = config_.is_for_loopback() ? config_.address : config_.wanted_address;
  const auto kept = has_new_key_ ? folder_.save_keyring(keys_) : Result<void>();
  if (!kept) { return kept; }
  if (std::exchange(is_key_unsaved_, false) && !members_kept_) {
    members_kept_ = is_kept(folder_.save_known_members(remembered_));
  }
  const Result<void> saved = folder_.save_last_start(start);
  // With a full disk, the node can run if the last start has saved the same settings.
  LastStart before = last_start_in(folder_.path());
  before.gossip_port = start.gossip_port;
  if (before.to_lines() != start.to_lines()) { return saved; }
  (void)is_kept(saved);
  return {};
}

Result<void> Cluster::open_transport(std::uint16_t port) {
  const auto open_at = [this](std::uint16_t chosen) {
    return net::GossipTransport::open(
        executor_, {.address = config_.address, .port = chosen, .on_escape = on_escape_}, keys_);
  };
  auto transport = open_at(port);
  const bool any_will_do = config_.gossip_port.value_or(0) == 0;
  if (!transport && any_will_do) {
    if (auto elsewhere = open_at(0)) { transport = std::move(elsewhere); }
  }
  if (!transport) { return transport.error(); }
  transport_ = *std::move(transport);
  return {};
}

Result<void> Cluster::move(const std::string& address) {
  const std::string before = std::exchange(config_.address, address);
  const auto opened = open_transport(transport_->port());
  if (!opened) { config_.address = before; }
  return opened;
}

std::string Cluster::data_folder() const {
  std::error_code ignored;
  return std::filesystem::absolute(folder_.path(), ignored).string();
}

std::string Cluster::peer_url(std::uint16_t peer_port) const {
  return std::string(kScheme) + net::authority({.host = config_.address, .port = peer_port});
}

gossip::Endpoint Cluster::endpoint() const {
  const auto here = net::gossip_endpoint(config_.address, transport_->port());
  MURMUR_ASSERT(here);  // the transport is bound to it
  return *here;
}

node::ClusterEntered Cluster::entered(std::string name, std::uint16_t peer_port) const {
  const auto book = [this](DataFolder::Book which) {
    return is_new_cluster_ ? membership::NameBook() : folder_.book(which);
  };
  return {.config = profile_,
          .name = std::move(name),
          .endpoint = endpoint(),
          .incarnation = incarnation_,
          .peer_url = peer_url(peer_port),
          .public_key = identity().public_key(),
          .version = std::string(build_version()),
          .device = {.type = platform::device_type(),
                     .memory_bytes = platform::total_memory_bytes().value_or(0),
                     .display_name = folder_.display_name()},
          .names = book(DataFolder::Book::Names),
          .audience_keys = book(DataFolder::Book::SharedWith)};
}

gossip::JoinToken Cluster::token() const {
  gossip::JoinToken token{keys_.primary(), {}};
  if (!config_.is_offline()) { token.seeds.push_back(endpoint()); }
  for (const gossip::Endpoint& member : remembered_) {
    if (token.seeds.size() < gossip::JoinToken::kSeedsMax) { token.seeds.push_back(member); }
  }
  return token;
}

Result<void> Cluster::replace_keys(const gossip::Key& fresh) {
  if (forgotten_) { return Error{"this node is leaving"}; }
  gossip::Keyring ring;
  ring.add(fresh).value();  // cannot fail for the first key
  if (auto kept = folder_.save_keyring(ring); !kept) { return kept; }
  keys_ = std::move(ring);
  forget_members();
  return {};
}

void Cluster::forget_members() {
  remembered_.clear();
  members_kept_ = false;
}

void Cluster::remember(const membership::Membership& membership) {
  if (forgotten_) { return; }
  const gossip::Endpoint here = endpoint();
  std::vector<gossip::Endpoint> others;
  for (const membership::Member& member : membership.members()) {
    // Includes failed members: after a power cut that is how all nodes find each other again.
    const bool may_return = member.state != membership::NodeState::Left;
    const gossip::Endpoint& where = member.record->endpoint;
    if (may_return && where != here) { others.push_back(where); }
  }
  std::sort(others.begin(), others.end());
  // Keep the members of the last run until we have met others.
  if (!others.empty() && others != remembered_) {
    remembered_ = std::move(others);
    members_kept_ = false;
  }
  // Write only changes: flash memory wears out.
  if (membership.incarnation() != incarnation_) {
    if (!is_kept(folder_.save_incarnation(membership.incarnation()))) { return; }
    incarnation_ = membership.incarnation();
  }
  if (!members_kept_ && !is_key_unsaved_) {
    members_kept_ = is_kept(folder_.save_known_members(remembered_));
  }
}

void Cluster::remember_names(const membership::NameBook& names,
                             const membership::NameBook& audience) {
  const std::uint64_t changes = names.changes() + audience.changes();
  if (forgotten_ || is_key_unsaved_ || changes == name_changes_kept_) { return; }
  Result<void> written = folder_.save_book(DataFolder::Book::SharedWith, audience);
  if (written) { written = folder_.save_book(DataFolder::Book::Names, names); }
  if (is_kept(written)) { name_changes_kept_ = changes; }
}

void Cluster::remember(const moa::Reliability& reliability, std::uint64_t news_min) {
  if (forgotten_ || reliability.recorded() < lessons_kept_ + news_min) { return; }
  if (is_kept(folder_.save_reliability(reliability.to_text()))) {
    lessons_kept_ = reliability.recorded();
  }
}

moa::Reliability Cluster::reliability() {
  moa::Reliability reliability = moa::Reliability::from_text(folder_.reliability());
  lessons_kept_ = reliability.recorded();
  return reliability;
}

void Cluster::remember_answers(Instant now, Duration spacing) {
  if (forgotten_ || answers_ == answers_kept_) { return; }
  if (answers_kept_at_ && now - *answers_kept_at_ < spacing) { return; }
  if (!is_kept(folder_.save_answers(answers_.to_text()))) { return; }
  answers_kept_ = answers_;
  answers_kept_at_ = now;
}

Result<void> Cluster::keep_display_name(const std::string& name) {
  return folder_.save_display_name(name);
}

bool Cluster::is_kept(const Result<void>& written) {
  // A full disk refuses every write.
  if (!written && !disk_refuses_) {
    spdlog::warn("{} (the node keeps running and will try again)", written.error().message);
  }
  if (written && disk_refuses_) { spdlog::info("{} can be written to again", folder_.path()); }
  disk_refuses_ = !written;
  return !disk_refuses_;
}

std::vector<std::string> Cluster::seeds() const {
  std::vector<std::string> all = config_.seeds;
  for (const gossip::Endpoint& member : remembered_) {
    std::string seed = to_string(member);
    if (std::find(all.begin(), all.end(), seed) == all.end()) { all.push_back(std::move(seed)); }
  }
  return all;
}

bool Cluster::remembers(const gossip::Endpoint& member) const {
  return std::find(remembered_.begin(), remembered_.end(), member) != remembered_.end();
}

http::ServerConfig Cluster::peer_server(net::Trusts trusts) const {
  return {.address = config_.address,
          .port = config_.peer_port.value_or(kPeerPort),
          .proposals_only = true,
          .tls = tls_,
          .trusts = std::move(trusts)};
}

std::unique_ptr<net::PeerClient> Cluster::client_for(boost::asio::any_io_executor executor,
                                                     const node::AttachPeer& found,
                                                     net::PeerSink& sink) const {
  net::PeerConfig config;
  config.endpoint = peer_endpoint(found.url);
  config.tls = net::TlsPeer{tls_, crypto::fingerprint(found.public_key)};
  return std::make_unique<net::PeerClient>(std::move(executor), std::move(config),
                                           prompt::PromptTemplates(), sink);
}

net::HttpClient Cluster::client_for(boost::asio::any_io_executor executor,
                                    const membership::NodeMeta& member,
                                    net::HttpTimeouts timeouts) const {
  return {std::move(executor), peer_endpoint(member.peer_url), timeouts,
          net::TlsPeer{tls_, crypto::fingerprint(member.public_key)}};
}

Result<void> Cluster::forget() {
  forgotten_ = true;
  return folder_.forget_cluster();
}

}  // namespace murmur::daemon
