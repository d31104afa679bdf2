#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "net/own_networks.h"
#include "server/http/route_family.h"
#include "server/http/server.h"

namespace murmur::daemon {

/// The link by which phones use the page: a key, and one more server that needs it. The link has
/// HTTPS, and is served only on the network on which it was made. It lasts through restarts until
/// it is closed, or is not used for 90 days. One thread.
///
/// A link of a release before 0.3 has none of these rules until it is renewed, because a phone
/// keeps its chats under the link's address.
class PhoneLink final : public http::RouteFamily {
 public:
  /// The functions that it needs from the node's process.
  struct Process {
    /// Returns this device's addresses, first the one at which other devices reach it.
    std::function<std::vector<net::OwnAddress>()> addresses;
    std::function<std::string(const net::OwnAddress&, Duration)> network_name = net::network_name;
    std::function<std::int64_t()> unix_time_s = http::unix_time_s;
    /// Returns the settings of the node's usual server for users.
    std::function<http::ServerConfig()> usual_server;
    /// Opens one more server for users. The error says why it cannot.
    std::function<Result<http::Server>(http::ServerConfig)> listen;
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
  /// Returns whether there is a link that waits for its network.
  [[nodiscard]] bool is_elsewhere() const { return link_ && link_->is_secure() && !server_; }
  /// Makes a link unless there is one, and returns url().
  [[nodiscard]] Result<std::string> open();
  /// Replaces the link by one for the present network, and returns url(). On the same network the
  /// certificate stays.
  [[nodiscard]] Result<std::string> renew();
  /// Ends the link now. The error says that a restart would bring it back.
  [[nodiscard]] Result<void> close();

  [[nodiscard]] std::optional<http::Server>& server() { return server_; }

  // The route from which programs download the certificate of the link's authority.
  [[nodiscard]] bool takes(const http::Request& request) const override;
  [[nodiscard]] boost::asio::awaitable<bool> answer(http::Request request,
                                                    http::Connection& connection) override;

 private:
  struct Link {
    std::string key;
    std::uint16_t port = 0;
    bool made_locked_out = false;
    // A link of a release before 0.3 has none of the rest.
    std::string network = {};    ///< see net::network_name()
    std::int64_t used_s = 0;     ///< Unix time
    std::string authority = {};  ///< with its key, like `certificate`
    std::string address = {};    ///< that `certificate` names
    std::int64_t issued_s = 0;
    std::string certificate = {};

    [[nodiscard]] bool is_secure() const { return !network.empty(); }
  };

  [[nodiscard]] Result<Link> read() const;
  /// Only logs a failure: the link works until the node stops.
  void save(const Link& link) const;
  /// Returns this device's address for a link; empty: it has none on the link's network.
  [[nodiscard]] std::string address_for(const Link& link, Duration patience) const;
  /// Serves the link at the present address. Notes a new certificate in it, and another port if its
  /// own is in use.
  [[nodiscard]] Result<void> serve(Link& link, Duration patience);
  [[nodiscard]] Result<http::ServerConfig> server_config(Link& link, const std::string& address);
  void note_use();
  void close_server();
  void follow_later();

  Process process_;
  boost::asio::steady_timer timer_;
  std::string file_;
  std::uint16_t preferred_port_ = 0;
  std::optional<Link> link_;
  std::optional<http::Server> server_;
  std::string address_;  // of server_
  std::string origin_;   // likewise
  bool stopped_ = false;
  bool is_waiting_ = false;  // it has logged why it cannot serve the link
};

}  // namespace murmur::daemon
