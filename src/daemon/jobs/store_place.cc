#include "daemon/jobs/store_place.h"

#include <filesystem>
#include <string>
#include <system_error>

#include "daemon/device/data_folder.h"

namespace murmur::daemon {

jobs::StoreConfig store_place(const NodeConfig& config) {
  std::string data = config.cluster.data_folder;
  const bool is_nameless = config.port == 0 && data.empty() && !config.cluster.enabled;
  jobs::StoreConfig store{.is_temporary = config.temporary_store || is_nameless,
                          .bytes_max = static_cast<std::int64_t>(config.store_bytes)};
  if (data.empty()) {
    const Result<std::string> usual = default_data_folder();
    if (!usual) { return store; }
    data = *usual;
  }
  const std::string of_port = data + "/jobs/" + std::to_string(config.port);
  const std::string of_cluster = data + "/jobs/cluster";
  std::error_code ignored;
  const bool is_members = config.cluster.enabled && (std::filesystem::exists(of_cluster, ignored) ||
                                                     !std::filesystem::exists(of_port, ignored));
  store.folder = is_members ? of_cluster : of_port;
  return store;
}

}  // namespace murmur::daemon
