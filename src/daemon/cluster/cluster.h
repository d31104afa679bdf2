#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "cluster/gossip/join_token.h"
#include "cluster/gossip/keyring.h"
#include "cluster/membership/membership.h"
#include "cluster/membership/node_meta.h"
#include "daemon/cluster/answer_counts.h"
#include "daemon/settings/cluster_config.h"
#include "daemon/settings/data_folder.h"
#include "net/crypto/identity.h"
#include "net/http_client.h"
#include "net/peer/gossip_transport.h"
#include "net/peer/peer_client.h"
#include "node/events.h"
#include "server/http/server.h"

namespace murmur::daemon {

/// Returns the time on the scale of incarnations.
[[nodiscard]] std::uint32_t unix_time_s();

/// Reads a member's NodeMeta::peer_url. Keeps an invalid URL as the host's name: the first request
/// then reports it.
[[nodiscard]] net::Endpoint peer_endpoint(std::string_view url);

/// Signs with this node's identity.
class IdentitySignatures final : public membership::Signatures {
 public:
  explicit IdentitySignatures(crypto::Identity identity) : identity_(std::move(identity)) {}

  std::string sign(std::string_view message) override { return identity_.sign(message); }
  bool verify(std::string_view public_key, std::string_view message,
              std::string_view signature) override {
    return crypto::verify(public_key, message, signature);
  }
  [[nodiscard]] const crypto::Identity& identity() const { return identity_; }

 private:
  crypto::Identity identity_;
};

/// A node's state for its cluster: its identity, the cluster's keys, the known members, and
/// gossip's sockets. Must outlive the node. If the disk refuses a change, logs that and goes on;
/// the change is only lost at the next start.
class Cluster {
 public:
  /// Reports every obstacle to the start. `on_escape` is called for exceptions, which are bugs of
  /// ours.
  [[nodiscard]] static Result<std::unique_ptr<Cluster>> open(
      boost::asio::any_io_executor executor, const ClusterConfig& config,
      std::function<void(const char* what)> on_escape);

  [[nodiscard]] const crypto::Identity& identity() const { return signatures_.identity(); }
  [[nodiscard]] const std::string& fingerprint() const { return fingerprint_; }
  [[nodiscard]] const net::TlsIdentityPtr& tls() const { return tls_; }
  /// Returns an absolute path.
  [[nodiscard]] std::string data_folder() const;
  [[nodiscard]] bool keyed() const { return !keys_.empty(); }
  /// Returns whether this start has brought a key that the folder did not have.
  [[nodiscard]] bool has_new_key() const { return has_new_key_; }
  /// Returns the name for a node that was given none: that of the last start, or a default one.
  [[nodiscard]] std::string usual_name() const;
  /// Saves the keys, and `start` with gossip's current port. Call it once nothing can prevent the
  /// start: from then on the folder belongs to the cluster.
  [[nodiscard]] Result<void> keep(LastStart start);
  [[nodiscard]] const gossip::Keyring& keys() const { return keys_; }
  /// Returns the address at which other nodes reach this one by gossip.
  [[nodiscard]] gossip::Endpoint endpoint() const;
  /// Returns what the core needs to know about the cluster that it enters.
  [[nodiscard]] node::ClusterEntered entered(std::string name, std::uint16_t peer_port) const;
  /// Moves gossip to this machine's new address, with the same port if that is free. The transport
  /// must then be started again with its sink.
  [[nodiscard]] Result<void> move(const std::string& address);
  [[nodiscard]] const ClusterConfig& config() const { return config_; }
  [[nodiscard]] const std::string& address() const { return config_.address; }
  [[nodiscard]] std::string peer_url(std::uint16_t peer_port) const;
  /// Returns a join token: the primary key, this node's address and those of some other members.
  /// Requires a key.
  [[nodiscard]] gossip::JoinToken token() const;
  /// Returns HOST:PORT of nodes that may know the cluster: the configured ones, then the last known
  /// members.
  [[nodiscard]] std::vector<std::string> seeds() const;
  /// Returns whether it knows other members, from this run or the last one.
  [[nodiscard]] bool remembers_others() const { return !remembered_.empty(); }
  /// Returns whether this node knows the member. If so, the member had the same key.
  [[nodiscard]] bool remembers(const gossip::Endpoint& member) const;

  [[nodiscard]] membership::RecordPool& records() { return records_; }
  [[nodiscard]] membership::Signatures& signatures() { return signatures_; }
  [[nodiscard]] net::GossipTransport& transport() { return *transport_; }
  [[nodiscard]] const net::GossipTransport& transport() const { return *transport_; }

  /// Returns the configuration of the server for peers, which accepts only those that it `trusts`.
  [[nodiscard]] http::ServerConfig peer_server(net::Trusts trusts) const;
  /// Returns a client for a peer that gossip found; it accepts only the identity that the peer
  /// announced.
  [[nodiscard]] std::unique_ptr<net::PeerClient> client_for(boost::asio::any_io_executor executor,
                                                            const node::AttachPeer& found,
                                                            net::PeerSink& sink) const;

  /// Returns a client for other requests to a member; it accepts only that member's identity.
  [[nodiscard]] net::HttpClient client_for(boost::asio::any_io_executor executor,
                                           const membership::NodeMeta& member,
                                           net::HttpTimeouts timeouts = {5s, 5s}) const;

  /// Saves the keys again, which shows whether new ones could be saved.
  [[nodiscard]] Result<void> save_keys() { return folder_.save_keyring(keys_); }
  /// Replaces all keys by this one, and saves it first.
  [[nodiscard]] Result<void> replace_keys(const gossip::Key& fresh);
  /// Saves the current members and the incarnation for the next start. If the disk is full, the
  /// next call tries again.
  void remember(const membership::Membership& membership);
  /// Does the same for the keys that names belong to: Membership::names() and Sharing::keys().
  void remember_names(const membership::NameBook& names, const membership::NameBook& audience);
  /// Does the same for what the node has learned of models, if it has learned from that many more
  /// questions.
  void remember(const moa::Reliability& reliability, std::uint64_t news_min = kLessonsKept);
  /// Returns what earlier runs have learned.
  [[nodiscard]] moa::Reliability reliability();
  /// Returns how many answers each member wrote, also in earlier runs.
  [[nodiscard]] AnswerCounts& answers() { return answers_; }
  /// Saves these counts if they have changed, unless it did so within `spacing` before `now`.
  void remember_answers(Instant now, Duration spacing = kAnswersSpacing);
  /// Returns the name for people that the owner has chosen; empty: none.
  [[nodiscard]] std::string display_name() const { return folder_.display_name(); }
  /// Saves the device's name for people; empty: the default.
  [[nodiscard]] Result<void> keep_display_name(const std::string& name);
  /// Returns the saved limit for lending; 0: the node lends nothing.
  [[nodiscard]] std::uint64_t lend_limit() const { return folder_.lend_limit(); }
  [[nodiscard]] Result<void> keep_lend_limit(std::uint64_t bytes) {
    return folder_.save_lend_limit(bytes);
  }
  [[nodiscard]] std::string phone_file() const { return folder_.phone_file(); }
  /// Deletes the cluster's keys and members, because the node has left for good.
  [[nodiscard]] Result<void> forget();

 private:
  static constexpr std::uint64_t kLessonsKept = 10;                     // flash memory wears out
  static constexpr Duration kAnswersSpacing = std::chrono::minutes(1);  // for the same reason

  Cluster(boost::asio::any_io_executor executor, ClusterConfig config, DataFolder folder,
          crypto::Identity identity, gossip::Keyring keys,
          std::function<void(const char* what)> on_escape);
  /// Members that are away have an old key, so they are of no use at the next start.
  void forget_members();
  [[nodiscard]] Result<void> open_transport(std::uint16_t port);
  /// Returns whether the disk accepted it. Logs a failure only once.
  [[nodiscard]] bool is_kept(const Result<void>& written);

  boost::asio::any_io_executor executor_;
  std::function<void(const char* what)> on_escape_;
  ClusterConfig config_;
  membership::Config profile_;
  DataFolder folder_;
  IdentitySignatures signatures_;
  std::string fingerprint_;
  net::TlsIdentityPtr tls_;
  gossip::Keyring keys_;
  bool has_new_key_ = false;
  bool is_new_cluster_ = false;  // the folder had no key, so any names in it are another cluster's
  std::optional<std::uint64_t> name_changes_kept_;
  LastStart last_start_;
  std::vector<gossip::Endpoint> remembered_;
  bool members_kept_ = true;       // whether the disk has the members in `remembered_`
  std::uint32_t incarnation_ = 1;  // the last one written
  std::uint64_t lessons_kept_ = 0;
  AnswerCounts answers_;
  AnswerCounts answers_kept_;
  std::optional<Instant> answers_kept_at_;
  // Until keep() saves a new key, the members and names in the folder belong to the old one.
  bool is_key_unsaved_ = false;
  bool forgotten_ = false;
  bool disk_refuses_ = false;
  membership::RecordPool records_;
  std::unique_ptr<net::GossipTransport> transport_;
};

}  // namespace murmur::daemon
