#include "net/pairing/beacon.h"

#include "base/assert.h"
#include "cluster/gossip/messages.h"
#include "net/crypto/aes_gcm.h"
#include "net/crypto/key_agreement.h"
#include "net/crypto/wipe.h"

namespace murmur::pairing {
namespace {

constexpr std::size_t kBeaconBytes = 448;  // the longest content has 411
constexpr std::uint64_t kHomeFlag = 1;
constexpr std::uint64_t kSearchFlag = 2;

/// Beacons have a key of their own, so that neither they nor gossip can be passed off as the other.
gossip::Keyring beacon_ring(const gossip::Key& cluster_key) {
  std::string secret =
      crypto::derived(cluster_key.bytes(), "murmur", "murmur beacon 1", gossip::Key::kBytesMax);
  gossip::Keyring ring;
  ring.add(gossip::Key::from_bytes(secret).value()).value();
  crypto::wipe(secret);
  return ring;
}

void append_number(std::uint64_t number, std::size_t bytes, std::string& out) {
  while (bytes-- > 0) { out += static_cast<char>(number >> (8 * bytes)); }
}

void append_counted(std::string_view bytes, std::string& out) {
  append_number(bytes.size(), 1, out);
  out += bytes;
}

void append_endpoint(const gossip::Endpoint& endpoint, std::string& out) {
  append_counted(endpoint.address(), out);
  append_number(endpoint.port(), 2, out);
}

/// Takes fields from the front of a beacon. After a bad field, the others are meaningless.
class BeaconReader {
 public:
  explicit BeaconReader(std::string_view bytes) : rest_(bytes) {}

  std::uint64_t number(std::size_t bytes) {
    std::uint64_t number = 0;
    for (const char byte : take(bytes)) { number = number << 8U | static_cast<std::uint8_t>(byte); }
    return number;
  }
  std::size_t count(std::size_t max) {
    const std::size_t count = number(1);
    is_good_ = is_good_ && count <= max;
    return is_good_ ? count : 0;
  }
  std::string_view counted(std::size_t max) { return take(count(max)); }
  gossip::Endpoint endpoint() {
    const std::string_view address = counted(16);
    const auto read = gossip::Endpoint::from_bytes(address, static_cast<std::uint16_t>(number(2)));
    is_good_ = is_good_ && read.has_value();
    return read ? *read : gossip::Endpoint();
  }
  [[nodiscard]] bool is_good() const { return is_good_; }

 private:
  std::string_view take(std::size_t size) {
    is_good_ = is_good_ && size <= rest_.size();
    const std::string_view field = rest_.substr(0, size);
    rest_.remove_prefix(field.size());
    return field;
  }

  std::string_view rest_;
  bool is_good_ = true;
};

/// Ignores other flags and the padding, which later versions may use.
std::optional<Beacon> read_beacon(std::string_view bytes) {
  BeaconReader reader(bytes);
  Beacon beacon;
  const std::uint64_t flags = reader.number(1);
  beacon.is_home = (flags & kHomeFlag) != 0;
  beacon.searches = (flags & kSearchFlag) != 0;
  beacon.company = static_cast<std::uint16_t>(reader.number(2));
  beacon.challenge = reader.number(8);
  beacon.name = reader.counted(gossip::kNameBytesMax);
  beacon.endpoint = reader.endpoint();
  beacon.former.resize(reader.count(Beacon::kFormerMax));
  for (gossip::Endpoint& former : beacon.former) { former = reader.endpoint(); }
  beacon.echoes.resize(reader.count(Beacon::kEchoesMax));
  for (std::uint64_t& echo : beacon.echoes) { echo = reader.number(8); }
  if (!reader.is_good() || beacon.name.empty()) { return std::nullopt; }
  return beacon;
}

}  // namespace

std::string seal_beacon(const Beacon& beacon, const gossip::Key& cluster_key,
                        gossip::NonceSource& nonces) {
  MURMUR_ASSERT(beacon.name.size() <= gossip::kNameBytesMax);
  MURMUR_ASSERT(beacon.former.size() <= Beacon::kFormerMax);
  MURMUR_ASSERT(beacon.echoes.size() <= Beacon::kEchoesMax);
  std::string bytes;
  append_number((beacon.is_home ? kHomeFlag : 0) | (beacon.searches ? kSearchFlag : 0), 1, bytes);
  append_number(beacon.company, 2, bytes);
  append_number(beacon.challenge, 8, bytes);
  append_counted(beacon.name, bytes);
  append_endpoint(beacon.endpoint, bytes);
  append_number(beacon.former.size(), 1, bytes);
  for (const gossip::Endpoint& former : beacon.former) { append_endpoint(former, bytes); }
  append_number(beacon.echoes.size(), 1, bytes);
  for (const std::uint64_t echo : beacon.echoes) { append_number(echo, 8, bytes); }
  MURMUR_ASSERT(bytes.size() <= kBeaconBytes);
  bytes.resize(kBeaconBytes);

  crypto::AesGcm aead;
  std::string sealed;
  gossip::seal_datagram(beacon_ring(cluster_key), aead, nonces, bytes, sealed);
  return sealed;
}

std::optional<Beacon> open_beacon(std::string_view datagram, const gossip::Keyring& cluster_keys) {
  if (datagram.size() != kBeaconBytes + gossip::kSealBytes) { return std::nullopt; }
  crypto::AesGcm aead;
  std::string buffer;
  for (const gossip::Key& key : cluster_keys.keys()) {
    const auto bytes =
        gossip::open_datagram(beacon_ring(key), aead, gossip::Plaintext::Refuse, datagram, buffer);
    if (bytes) { return read_beacon(*bytes); }
  }
  return std::nullopt;
}

}  // namespace murmur::pairing
