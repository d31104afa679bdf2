#include "net/eviction.h"

#include <algorithm>
#include <boost/asio/ip/address_v4.hpp>
#include <boost/asio/ip/address_v6.hpp>
#include <map>

#include "base/result.h"

namespace murmur::net {

ClientNetwork network_of(const boost::asio::ip::address& address) {
  namespace ip = boost::asio::ip;
  if (address.is_v4()) { return ClientNetwork{address.to_v4().to_uint()}; }
  const ip::address_v6 v6 = address.to_v6();
  // A socket that listens on "::" reports IPv4 clients as mapped addresses.
  if (v6.is_v4_mapped()) { return ClientNetwork{ip::make_address_v4(ip::v4_mapped, v6).to_uint()}; }
  std::uint64_t prefix = 0;  // never collides with an IPv4 address: ::/32 is reserved
  const auto bytes = v6.to_bytes();
  for (std::size_t i = 0; i < sizeof prefix; ++i) { prefix = (prefix << 8U) | bytes[i]; }
  return ClientNetwork{prefix};
}

std::size_t choose_to_close(const std::vector<EvictionCandidate>& candidates) {
  MURMUR_ASSERT(!candidates.empty());
  std::map<ClientNetwork, std::size_t> totals;
  for (const EvictionCandidate& each : candidates) { totals[each.client] += each.amount; }
  const auto goes_first = [&totals](const EvictionCandidate& a, const EvictionCandidate& b) {
    const std::size_t total_a = totals.at(a.client);
    const std::size_t total_b = totals.at(b.client);
    return total_a != total_b ? total_a > total_b : a.moved_at < b.moved_at;
  };
  const auto chosen = std::min_element(candidates.begin(), candidates.end(), goes_first);
  return static_cast<std::size_t>(chosen - candidates.begin());
}

}  // namespace murmur::net
