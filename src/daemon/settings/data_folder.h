#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "cluster/gossip/endpoint.h"
#include "cluster/gossip/keyring.h"
#include "cluster/membership/name_book.h"
#include "daemon/settings/start.h"
#include "net/crypto/identity.h"
#include "platform/files.h"

namespace murmur::daemon {

/// The folder in a data folder in which a lender keeps the weights of others.
inline constexpr const char* kLentWeights = "lent_weights";

// These read the folder of a running node: they create nothing and keep no lock.

/// Returns whether a node uses the folder now.
[[nodiscard]] bool in_use(const std::string& folder);

/// Fails also if the folder has none.
[[nodiscard]] Result<crypto::Identity> identity_in(const std::string& folder);
/// Returns no keys if the node is not in an encrypted cluster.
[[nodiscard]] Result<gossip::Keyring> keyring_in(const std::string& folder);
/// Returns the addresses of other members, from this or an earlier run. The error says why there
/// are none, and that the file is ignored.
[[nodiscard]] Result<std::vector<gossip::Endpoint>> known_members_in(const std::string& folder);

/// Returns the defaults if there was no start, or for what is damaged.
[[nodiscard]] LastStart last_start_in(const std::string& folder);

/// The state that a node keeps between two starts: its identity, the keys of its cluster, and the
/// members it knew. Only its owner may enter the folder, and only one node at a time uses it. Every
/// file in it is replaced as a whole, so a power cut leaves the old one or the new one.
///
///   identity.pem  the node's own key (a secret)
///   keyring.json  the cluster's keys in the format of Serf's agents: base64, the primary first
///                 (a secret)
///   past_keys     fingerprints of all the cluster's keys that this node has known
///   members       HOST:PORT of members, through which the node rejoins
///   names         the key that each member's name belongs to (membership::NameBook)
///   shared_with   the same for the members that may see its prompts, if the owner names them
///   incarnation   the last one used
///   last_start    name, ports, the model with its settings, and the owner's limits
///   reliability   which models agreed with each other, without their answers
///   display_name  the name for people, if the owner has chosen one
///   answers       how many answers to this node's users each member wrote
///   phone         the link for phones with its keys, while there is one (a secret)
///   lend          the most bytes of memory that it lends, if the owner has set that
///   lock          held while a node runs
///   models/       pulled models (models/store.h); they are usable without a node
///   lent_weights/ the cache of the worker that runs for other members
///   states/       what the models have read (engine/state_folder.h)
///
/// Errors are one line that names the path and the remedy.
class DataFolder {
 public:
  static constexpr std::size_t kMembersMax = 256;
  static constexpr std::size_t kPastKeysMax = 64;

  /// Creates the folder and its parents with mode 0700 if they are missing, and locks the folder.
  /// Refuses one that another node uses, that belongs to another user, or that others may enter.
  [[nodiscard]] static Result<DataFolder> open(const std::string& path);
  [[nodiscard]] const std::string& path() const { return path_; }

  /// Returns the saved identity, or creates and saves a new one.
  [[nodiscard]] Result<crypto::Identity> identity();

  [[nodiscard]] Result<gossip::Keyring> keyring() const { return keyring_in(path_); }
  [[nodiscard]] Result<void> save_keyring(const gossip::Keyring& keyring);
  /// Returns whether the key is or was one of this cluster's, so that a token from before a key
  /// change is recognised.
  [[nodiscard]] bool has_had(const gossip::Key& key) const;

  /// An error does not prevent the start: it says why there are none, and that the node goes on
  /// without them.
  [[nodiscard]] Result<std::vector<gossip::Endpoint>> known_members() const {
    return known_members_in(path_);
  }
  /// Saves the first kMembersMax members.
  [[nodiscard]] Result<void> save_known_members(std::span<const gossip::Endpoint> members);

  enum class Book : std::uint8_t { Names, SharedWith };
  /// Returns an empty one if there is none.
  [[nodiscard]] membership::NameBook book(Book which) const;
  /// Writes nothing if the folder has it already.
  [[nodiscard]] Result<void> save_book(Book which, const membership::NameBook& book);

  /// Returns an incarnation higher than any before, and saves it as the last one used. It is the
  /// current time, unless the clock was set back. `unix_time_s` is the time now.
  [[nodiscard]] Result<std::uint32_t> next_incarnation(std::uint32_t unix_time_s);
  /// Saves it as the last one used, unless a higher one was.
  [[nodiscard]] Result<void> save_incarnation(std::uint32_t incarnation);

  [[nodiscard]] Result<void> save_last_start(const LastStart& start);
  /// Returns an empty text if there is none.
  [[nodiscard]] std::string reliability() const;
  [[nodiscard]] Result<void> save_reliability(std::string_view text);

  /// Returns an empty text if there is none, or if it is not valid.
  [[nodiscard]] std::string display_name() const;
  [[nodiscard]] Result<void> save_display_name(const std::string& name);
  /// Returns an empty text if there is none.
  [[nodiscard]] std::string answers() const;
  [[nodiscard]] Result<void> save_answers(std::string_view text);
  /// Returns 0 if there is none, or if it is not valid.
  [[nodiscard]] std::uint64_t lend_limit() const;
  [[nodiscard]] Result<void> save_lend_limit(std::uint64_t bytes);
  /// Returns the path of the file that PhoneLink keeps.
  [[nodiscard]] std::string phone_file() const;
  [[nodiscard]] Result<void> forget_phone();

  /// Deletes the keys, the members, their names and counts of answers, the link for phones, the
  /// members' states and the consent to lend. Keeps the identity, the last start and the name for
  /// people.
  [[nodiscard]] Result<void> forget_cluster();

 private:
  DataFolder(std::string path, FileLock lock) : path_(std::move(path)), lock_(std::move(lock)) {}
  [[nodiscard]] std::string file(const char* name) const { return path_ + "/" + name; }
  [[nodiscard]] Result<void> write(const char* name, std::string_view text);
  [[nodiscard]] Result<void> remove(std::initializer_list<const char*> names);
  [[nodiscard]] std::vector<std::string> past_keys() const;
  [[nodiscard]] Result<void> note_keys(const gossip::Keyring& keyring);
  [[nodiscard]] std::uint32_t last_incarnation() const;

  std::string path_;
  FileLock lock_;
};

/// Returns $XDG_DATA_HOME/murmur, or ~/.local/share/murmur. The error says that there is neither,
/// and what to do.
[[nodiscard]] Result<std::string> default_data_folder();

}  // namespace murmur::daemon
