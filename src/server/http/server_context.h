#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/rng.h"
#include "net/task_group.h"
#include "server/admin/cluster_service.h"
#include "server/admin/device_service.h"
#include "server/http/api_keys.h"
#include "server/http/cross_origin.h"
#include "server/http/document_service.h"
#include "server/http/limits.h"
#include "server/http/service.h"

namespace murmur::http {

class JobService;
class RouteFamily;
class Session;

[[nodiscard]] inline std::int64_t unix_time_s() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::seconds>(now).count();
}

/// The state that the connections of one server share. Must outlive them all.
struct ServerContext {
  NodeService& service;
  ClusterService& cluster;
  DeviceService* device;  ///< null only if `proposals_only`
  DocumentService* documents;  ///< null: it accepts no files
  /// The thread that parses large bodies; empty without `documents`.
  boost::asio::any_io_executor worker;
  Limits limits;
  net::TaskGroup& tasks;
  bool on_loopback = true;
  bool is_secure = false;  ///< users connect by HTTPS
  bool proposals_only = false;
  ApiKeys keys;
  AllowedOrigins origins;
  std::vector<std::string> host_names;
  std::string unknown_model;
  std::int64_t started_s = 0;  ///< Unix time: the date that clients are told of models
  Rng ids;
  JobService* jobs = nullptr;  ///< null: it stores nothing
  std::vector<RouteFamily*> families = {};

  bool stopping = false;
  /// Set by Server::give_up(), which wakes the families: they end their answers with it.
  std::optional<Failure> given_up = {};
  std::size_t held_bytes = 0;  ///< by all sessions; limited by Limits::held_bytes_in_all
  std::size_t file_bytes = 0;  ///< likewise; limited by Limits::file_bytes_in_all
  std::set<Session*> sessions;
};

}  // namespace murmur::http
