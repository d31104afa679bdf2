#pragma once

#include <cstddef>
#include <string>

// Names of simulated hosts. Hosts are numbered from 0, their names and nodes from 1.
namespace murmur::sim {

[[nodiscard]] inline std::string node_name(std::size_t host) {
  return "node-" + std::to_string(host + 1);
}
/// Returns the host with this name: 6 for "node-7". Requires a name of this form.
[[nodiscard]] inline std::size_t host_named(const std::string& name) {
  return std::stoul(name.substr(5)) - 1;
}
/// Returns the name of a model. Models are numbered like hosts.
[[nodiscard]] inline std::string model_name(std::size_t model) {
  return "model-" + std::to_string(model + 1);
}

}  // namespace murmur::sim
