#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "base/result.h"
#include "server/http/server.h"

namespace murmur::daemon {

/// The link by which phones use the page: a key, and one more server that needs it. The link lasts
/// through restarts and changes of the network until it is closed. One thread.
class PhoneLink {
 public:
  /// The functions that it needs from the node's process.
  struct Process {
    /// Returns the address at which other devices reach this one; empty: it is in no network.
    std::function<std::string()> address;
    /// Opens one more server for users, which needs the key. The error says why it cannot.
    std::function<Result<http::Server>(const std::string& address, std::uint16_t port,
                                       const std::string& key)>
        listen;
    std::function<std::string(const std::string& address, std::uint16_t port)> url;
    /// Keeps a closed server until its connections have ended.
    std::function<void(http::Server server)> retire;
    /// Returns whether this device seems to have been removed from its cluster.
    std::function<bool()> is_locked_out;
    /// Returns whether another member of its cluster is there.
    std::function<bool()> has_company;
  };

  PhoneLink(const boost::asio::any_io_executor& executor, Process process);

  /// Opens the link that is saved in `file` again, as soon as the device is in a network. Call it
  /// first. With an empty `file`, links end with the node. A new link prefers `usual_port`.
  void resume(std::string file, std::uint16_t usual_port);
  /// Moves the server to the device's present address. Closes a link that the device had before it
  /// was locked out, because the device may have another owner now. Also runs by itself.
  void follow();
  /// Leaves the server and the file as they are from now on, because the node stops.
  void stop();

  /// Returns the address to open on a phone, which contains the key; empty while none is served.
  [[nodiscard]] std::string url() const;
  /// Makes a link unless there is one, and returns url().
  [[nodiscard]] Result<std::string> open();
  /// Replaces the key, and returns url().
  [[nodiscard]] Result<std::string> renew();
  /// Ends the link now. The error says that a restart would bring it back.
  [[nodiscard]] Result<void> close();

  [[nodiscard]] std::optional<http::Server>& server() { return server_; }

 private:
  struct Link {
    std::string key;
    std::uint16_t port = 0;
    bool made_locked_out = false;
  };

  [[nodiscard]] Result<Link> read() const;
  /// Only logs a failure: the link works until the node stops.
  void save(const Link& link) const;
  /// Serves the link at the present address, and notes another port in it if its own is in use.
  [[nodiscard]] Result<void> serve(Link& link);
  void close_server();
  void follow_later();

  Process process_;
  boost::asio::steady_timer timer_;
  std::string file_;
  std::uint16_t preferred_port_ = 0;
  std::optional<Link> link_;
  std::optional<http::Server> server_;
  std::string address_;  // of server_
  bool stopped_ = false;
  bool is_waiting_ = false;  // it has logged why it cannot serve the link
};

}  // namespace murmur::daemon
