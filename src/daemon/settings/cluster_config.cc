#include "daemon/settings/cluster_config.h"

#include "net/endpoint.h"

namespace murmur::daemon {

bool ClusterConfig::is_for_loopback() const {
  return !follows_address && net::is_loopback(wanted_address.empty() ? address : wanted_address);
}

bool ClusterConfig::is_offline() const { return net::is_loopback(address) && !is_for_loopback(); }

}  // namespace murmur::daemon
