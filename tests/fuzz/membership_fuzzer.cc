// Feeds a stranger's messages to a member; the first byte selects the kind: a datagram, a
// note, or a stream message. The member must not crash or hang, must keep its
// invariants, and may only order a limited number of actions.
#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "cluster/gossip/codec.h"
#include "cluster/gossip/datagram.h"
#include "cluster/membership/membership.h"

namespace murmur::membership {
namespace {

gossip::Endpoint endpoint(char last) {
  const std::array<char, 4> address{10, 0, 0, last};
  return *gossip::Endpoint::from_bytes({address.data(), address.size()}, 7946);
}

/// Accepts every signature, so that the fuzzer reaches what lies behind the checks.
class Credulous final : public Signatures {
 public:
  std::string sign(std::string_view /*message*/) override {
    return std::string(gossip::kSignatureBytes, 's');
  }
  bool verify(std::string_view /*key*/, std::string_view /*message*/,
              std::string_view /*signature*/) override {
    return true;
  }
};

/// A member that knows three others. It runs for a few seconds after the input.
class Subject {
 public:
  Subject()
      : core_({lan(), "me", endpoint(1), facts(1), 5, 7, &signatures_}, pool_,
              std::vector<gossip::Alive>{{3, "edge-a", endpoint(2), meta("edge-a", 2), {}},
                                         {3, "edge-b", endpoint(3), meta("edge-b", 3), {}},
                                         {3, "pi", endpoint(4), meta("pi", 4), {}}}) {}

  void tell(const Input& input) {
    Effects out;
    core_.step(now_, input, out);
    core_.check_invariants();
    // One or two answers for each message of a datagram, and the actions of a deadline.
    MURMUR_ASSERT(out.actions.size() <= 2 * gossip::kMessagesMax);
  }
  void live_on() {
    for (int i = 0; i < 20; ++i) {
      now_ = std::max(now_, core_.next_deadline());
      tell(DeadlineReached{});
    }
  }

 private:
  static NodeMeta facts(char number) {
    return {.public_key = std::string(kPublicKeyBytes, number)};
  }
  static std::string meta(std::string_view name, char number) {
    Credulous signatures;
    return encode_node_meta(name, facts(number), signatures, Stamp{3, endpoint(number)});
  }

  Credulous signatures_;
  RecordPool pool_;
  Membership core_;
  Instant now_;
};

void datagram(std::string_view bytes) {
  static gossip::DatagramDecoder decoder;
  Subject subject;
  subject.tell(DatagramHeard{endpoint(2), decoder.decode(bytes)});
  subject.live_on();
}

void note(std::string_view bytes) {
  const std::vector<gossip::Message> one{gossip::User{bytes}};
  Subject subject;
  subject.tell(DatagramHeard{endpoint(2), one});
  subject.live_on();
}

void visit(std::string_view bytes) {
  const auto message = gossip::decode_stream_message(bytes);
  if (!message) { return; }
  Subject subject;
  subject.tell(VisitHeard{VisitId{1}, *message});
  subject.live_on();
}

}  // namespace
}  // namespace murmur::membership

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace membership = murmur::membership;
  using Target = void (*)(std::string_view);
  constexpr Target kTargets[] = {membership::datagram, membership::note, membership::visit};
  if (size == 0) { return 0; }
  const std::string_view bytes(reinterpret_cast<const char*>(data) + 1, size - 1);
  kTargets[data[0] % std::size(kTargets)](bytes);
  return 0;
}
