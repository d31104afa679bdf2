#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/rng.h"
#include "base/time.h"
#include "net/task_group.h"
#include "server/admin/cluster_service.h"
#include "server/admin/device_service.h"
#include "server/http/document_service.h"
#include "server/http/gate.h"
#include "server/http/service.h"

namespace murmur::http {

/// The limits on what clients can take from a node, and the timing of its answers.
struct Limits {
  /// At this limit a new one replaces another (room.h), or gets 503 if all clients wait for the
  /// node.
  std::size_t connections = 1024;
  std::size_t header_bytes = 16U << 10U;
  std::size_t body_bytes = 4U << 20U;  ///< without the files in it
  /// A user's chat with its files. Holds the largest file in base64.
  std::size_t file_body_bytes = 74U << 20U;
  /// Total size of the complete bodies whose files are not read yet. One more gets 503.
  std::size_t file_bytes_in_all = 160U << 20U;
  /// Total size of incomplete requests and of answers that clients are slow to read. At this limit
  /// the server closes connections (room.h). Must hold `body_bytes` twice, `file_body_bytes`,
  /// and the largest answer.
  std::size_t held_bytes_in_all = 128U << 20U;
  /// Bytes written by the node and not yet taken by the client. A client that lets more than this
  /// pile up reads too slowly, and its request is abandoned.
  std::size_t unsent_bytes = 1U << 20U;
  /// The longest answer that is assembled for a client without a stream.
  std::size_t answer_bytes = 16U << 20U;

  Duration idle = std::chrono::seconds(75);  ///< between two requests of one connection
  /// From a request's first byte to its last, and again for each further `body_bytes`; then 408.
  Duration receive = std::chrono::seconds(30);
  Duration send = std::chrono::seconds(30);  ///< for each write
  /// An owner's request that other nodes take part in.
  Duration operation = std::chrono::seconds(120);
  Duration linger = std::chrono::seconds(2);  ///< time for a client to read why it was refused

  /// A stream that is silent for this long sends a comment. A peer takes ten seconds of silence for
  /// a failure, so this must be well below that.
  Duration sign_of_life = std::chrono::seconds(2);
  /// An answer in one piece that takes longer than this begins early: with its head, then with
  /// white space until it is ready. Many proxies wait 60 seconds for the next byte, Node's fetch
  /// 300.
  Duration whole_silence = std::chrono::seconds(20);
  /// Pieces of a proposal are collected up to this size; if the origin watches, up to this age.
  std::size_t coalesce_bytes = 512;
  Duration coalesce_time = std::chrono::milliseconds(200);
};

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
  std::function<void(const std::string& line)> on_failed = [](const std::string&) {};
  /// When the next request that lacks a valid key may be logged.
  std::chrono::steady_clock::time_point logs_stranger_at = {};

  bool stopping = false;
  /// Set by Server::give_up(), which wakes the families: they end their answers with it.
  std::optional<Failure> given_up = {};
  std::size_t held_bytes = 0;  ///< by all sessions; limited by Limits::held_bytes_in_all
  std::size_t file_bytes = 0;  ///< likewise; limited by Limits::file_bytes_in_all
  std::set<Session*> sessions;
};

}  // namespace murmur::http
