// Gives the datagrams of the pairing protocol to a member and to a device that wants to join.
// Neither may crash, and only a person can admit a device.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "net/crypto/aes_gcm.h"
#include "net/crypto/key_agreement.h"
#include "net/pairing/pairing.h"

namespace murmur::pairing {
namespace {

void hear(std::string_view datagram) {
  if (const auto message = parse_datagram(datagram)) {
    MURMUR_ASSERT(to_datagram(*message) == datagram);
  }
  const gossip::JoinToken token{*gossip::Key::from_bytes(std::string(32, 'k')), {}};
  crypto::RandomNonces nonces;
  Admitter admitter([] { return "desk"; }, nonces);
  const std::string nonce(kPairingNonceBytes, 'n');
  Joiner joiner("pi", crypto::AgreementKey::from_secret(std::string(32, 's')), nonce);
  for (const Duration time : {0s, 2s, 4s}) {
    const Instant now(time);
    std::vector<std::string> calls = joiner.call(now);
    calls.emplace_back(datagram);
    for (const std::string& said : calls) {
      const auto answer = admitter.hear(now, 1, said, token);
      if (answer) { joiner.hear(now, *answer); }
    }
    joiner.hear(now, datagram);
  }
  MURMUR_ASSERT(admitter.requests(Instant(4s)).size() <= Admitter::kDevicesMax);
  for (const FoundCluster& cluster : joiner.found()) { MURMUR_ASSERT(!cluster.token); }
}

}  // namespace
}  // namespace murmur::pairing

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  murmur::pairing::hear({reinterpret_cast<const char*>(data), size});
  return 0;
}
