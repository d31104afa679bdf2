#include "server/http/client_identity.h"

#include <initializer_list>
#include <random>
#include <string>

#include "base/big_endian.h"
#include "base/client_id.h"
#include "base/hash.h"
#include "net/crypto/sha256.h"

namespace murmur::http {
namespace {

/// Returns a number above 0 that nobody outside this process can predict, or trace back to `parts`.
std::uint32_t pseudonym(std::initializer_list<std::string_view> parts) {
  static const std::string kSalt = [] {
    std::random_device device;
    return std::to_string(device()) + ' ' + std::to_string(device());
  }();
  crypto::Sha256 hash;
  hash.add(kSalt);
  for (const std::string_view part : parts) {
    hash.add("\n");  // no header has one
    hash.add(part);
  }
  return static_cast<std::uint32_t>(from_big_endian(hash.finish().substr(0, 4))) | 1U;
}

}  // namespace

ClientId client_of(const Request& request, net::ClientNetwork network,
                   std::string_view fingerprint) {
  const std::string address = std::to_string(static_cast<std::uint64_t>(network));
  const std::string key = request.is_guest ? "" : request.owner;
  const std::uint32_t party = !key.empty()           ? pseudonym({"key", key})
                              : !fingerprint.empty() ? pseudonym({"member", fingerprint})
                                                     : pseudonym({"address", address});
  // Proposals without a user of their own are those of the paper, and of older nodes.
  if (request.is_proposal && request.propose.client.empty()) { return client_id(party); }
  const std::uint32_t program = pseudonym({address, request.user_agent, request.authorization,
                                           request.api_key, request.propose.client});
  return client_id(party, program);
}

ClientId client_of_owner(std::string_view owner) { return client_id(pseudonym({"key", owner}), 1); }

prompt::Custody custody_of(const Request& request, std::string_view fingerprint) {
  constexpr std::size_t kKeyDigestDigits = 64;
  constexpr std::size_t kUnguessableBytes = 16;
  prompt::Custody custody{.audience = prompt::Audience::Helpers};
  if (request.is_proposal || !fingerprint.empty()) {
    custody = prompt::context_from(request.propose.context).custody;
    if (custody.asker == prompt::Asker::Own) { custody.asker = prompt::Asker::Member; }
    if (!custody.has_key) { custody.owner = 0; }
    custody.sources.add(prompt::source_of(prompt::kOfMembers));
    custody.sources.add(prompt::source_of(fingerprint));
    // On the port for users, the owner of the other node has named this one as a server.
    if (fingerprint.empty()) { custody.may_leave_home = true; }
    if (request.owner.size() != kKeyDigestDigits) { return custody; }
  }
  TraceHash owner;
  owner.add(request.owner);
  if (custody.has_key) { owner.add(custody.owner); }  // the keys of the node that has this key
  custody.has_key = request.owner.size() == kKeyDigestDigits;
  // Phones share one owner, and so do guests. The chat, or else the program, tells them apart.
  if (!custody.has_key && !request.owner.empty() && !request.owner.starts_with("account-")) {
    owner.add(request.chat.size() >= kUnguessableBytes
                  ? request.chat
                  : std::to_string(request.client.value) + ' ' + request.forwarded_for);
  } else if (!custody.has_key) {
    owner.add(request.user_agent + ' ' + request.authorization + request.api_key);  // the program
  }
  custody.owner = owner.value();
  if (!request.chat.empty()) { custody.sources.add(prompt::source_of_chat(request.chat)); }
  return custody;
}

}  // namespace murmur::http
