#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "cluster/gossip/endpoint.h"
#include "cluster/membership/device_facts.h"

namespace murmur::membership {

/// Ed25519 (RFC 8032) with this node's key. It is injected, like the cipher of gossip: writing our
/// own would be a mistake, and a simulation needs none.
class Signatures {
 public:
  virtual ~Signatures() = default;
  /// Signs with this node's key.
  [[nodiscard]] virtual std::string sign(std::string_view message) = 0;
  [[nodiscard]] virtual bool verify(std::string_view public_key, std::string_view message,
                                    std::string_view signature) = 0;
};

/// How busy a node is, in coarse steps that may change in metadata every few seconds. Fresher
/// figures come with the acks of probes and with every proposal.
enum class LoadBucket : std::uint8_t { Free = 0, Busy = 1, Queued = 2, Full = 3 };

/// The feature that says that a node's model runs on a GPU.
inline constexpr std::string_view kOnGpu = "gpu";
/// The feature that says that a node's model thinks first only if it is told to.
inline constexpr std::string_view kCanThink = "think";
/// The feature that says that a node's model takes pictures, also from peers.
inline constexpr std::string_view kSees = "see";
/// The feature that says that a node takes no work of others.
inline constexpr std::string_view kOwnWorkOnly = "own";

/// Members work for each other only if they have the same number. Raise it when a member that
/// ignores a change would give a wrong answer or pass text on. Versions before 0.3.0 have none.
inline constexpr std::uint32_t kProtocol = 1;

/// Members lend memory and read together only within one generation. Raise it with
/// engine::kWorkerProtocol.
inline constexpr std::uint32_t kEngineGeneration = 2;

/// Says whether a node's engine takes and gives guesses. Each level includes those before it.
enum class Guessing : std::uint8_t { None, Takes, Gives, HasSmallModel };

/// Returns whether a member may be quick enough to guess for a writer, by their models' parameters.
/// The writer's engine measures whether it is.
[[nodiscard]] constexpr bool may_guess(Guessing member, std::uint64_t its_size,
                                       std::uint64_t writers) {
  return (member == Guessing::HasSmallModel && its_size <= writers) ||
         (member == Guessing::Gives && its_size > 0 && its_size / 3 <= writers / 5);
}

/// The metadata of a node: facts that change slowly, as Serf tags, so that `serf members` shows
/// them too. With its signature, it has at most gossip::kMetaBytesMax bytes: long texts are cut.
struct NodeMeta {
  static constexpr std::size_t kModelBytesMax = 64;  ///< of a model's name

  std::string version;     ///< of murmur
  std::string peer_url;    ///< where it takes proposals: https://ADDRESS:PORT; empty: nowhere
  std::string public_key;  ///< Ed25519, 32 bytes; peers pin their connections to it
  std::string model;       ///< empty: none is loaded yet
  std::string model_hash;  ///< 16 hex digits, equal for equal models; empty: not known
  std::string features;    ///< words with commas, by which later versions can recognise each other
  std::uint64_t parameters = 0;         ///< 0: not known
  std::uint32_t offered_mebibytes = 0;  ///< of its model, if members may copy that
  std::uint32_t context_tokens = 0;     ///< of one slot
  std::uint32_t slots = 1;
  std::uint32_t prefill_tokens_per_s = 0;  ///< a slow average; 0: not measured yet
  std::uint32_t decode_tokens_per_s = 0;  ///< likewise, but quick to follow if it halves or doubles
  /// Percentage of slot time that the work of the node's own user takes, as a slow average. 0:
  /// none, or an earlier version, which does not report it.
  std::uint32_t own_percent = 0;
  LoadBucket load = LoadBucket::Free;
  MemoryFacts memory;
  DeviceFacts device;  ///< gets the room that the other fields leave
  std::uint32_t engine_generation = 1;
  std::string weights_hash;  ///< 16 hex digits from all bytes of its model; empty: not known yet
  bool lacks_tools = false;
  Guessing guessing = Guessing::None;
  std::uint32_t protocol = kProtocol;  ///< 0: it announces none
  bool is_outside = false;             ///< its engine is a server outside the home

  [[nodiscard]] bool has_feature(std::string_view word) const;

  friend bool operator==(const NodeMeta&, const NodeMeta&) = default;
};

/// The incarnation and the gossip address for which a node has signed its record. Without a stamp,
/// anybody could repeat an old record as news.
struct Stamp {
  std::uint32_t incarnation = 0;
  gossip::Endpoint endpoint;

  friend bool operator==(const Stamp&, const Stamp&) = default;
};

/// Returns the metadata of the node `name`, signed by its owner. The signature covers the name and
/// every tag.
[[nodiscard]] std::string encode_node_meta(std::string_view name, const NodeMeta& meta,
                                           Signatures& signatures,
                                           const std::optional<Stamp>& stamp = std::nullopt);

/// Returns the public key in the metadata, or an empty text if there is none. This is only the
/// owner that the record claims: the key may not have signed it.
[[nodiscard]] std::string claimed_owner(std::string_view meta);

/// Decoded metadata, and whether the key in it has signed it.
struct SignedMeta {
  NodeMeta meta;
  bool genuine = false;
  std::optional<Stamp> stamp = {};  ///< empty: no member takes this record
};
/// Returns nothing if the metadata is invalid, or not from a murmur node but from a Serf agent.
/// Skips tags of later versions, which the signature covers too.
[[nodiscard]] std::optional<SignedMeta> decode_node_meta(std::string_view name,
                                                         std::string_view meta,
                                                         Signatures& signatures);

}  // namespace murmur::membership
