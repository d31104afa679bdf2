#include "cli/node/stop_node.h"

#include <poll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <string>

#include "cli/ask/node_health.h"
#include "models/names.h"

namespace murmur::cli {

Result<void> stop_node(const daemon::RunningNode& node) {
  if (node.pid == 0) {
    return Error{"the node at " + node.url +
                 " belongs to another user; to stop the system's node: sudo systemctl stop murmur"};
  }
  const auto process = static_cast<int>(::syscall(SYS_pidfd_open, node.pid, 0U));
  if (process < 0 || ::kill(node.pid, SIGTERM) != 0) {
    return Error{"process " + std::to_string(node.pid) +
                 " cannot be stopped: " + std::strerror(errno)};
  }
  pollfd ended{process, POLLIN, 0};
  constexpr int kSilentMilliseconds = 2000;
  if (::poll(&ended, 1, kSilentMilliseconds) == 0) {
    Output(STDERR_FILENO).write("waiting for the node to finish its answers\n");
  }
  while (::poll(&ended, 1, -1) < 0 && errno == EINTR) {}
  ::close(process);
  return {};
}

bool make_room(std::uint16_t port) {
  const Result<std::string> folder = daemon::running_nodes_folder();
  if (!folder) { return false; }
  for (const daemon::RunningNode& node : daemon::running_nodes(*folder)) {
    if (!node.stops_when_idle || !node.url.ends_with(":" + std::to_string(port))) { continue; }
    const Result<NodeAddress> address = node_address({.url = node.url});
    boost::asio::io_context context;
    const Interrupt interrupt(context);
    Output output(STDOUT_FILENO);
    const NodeHealth health =
        address ? fetch_health({context, interrupt, output}, *address) : NodeHealth();
    // A node that is still loading has a user who waits for it.
    const bool is_idle = health.status == "ok" && health.jobs == 0;
    if (!is_idle) { return false; }
    output.write("stopping the idle node of murmur run with " +
                 models::stem_of(models::base_name(node.source)) + ", which has port " +
                 std::to_string(port) + "\n");
    return stop_node(node).has_value();
  }
  return false;
}

}  // namespace murmur::cli
