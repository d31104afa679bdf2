#include "daemon/device/phone_link.h"

#include <spdlog/spdlog.h>

#include <chrono>
#include <filesystem>
#include <sstream>
#include <utility>

#include "base/encoding.h"
#include "base/say.h"
#include "net/crypto/aes_gcm.h"
#include "platform/files.h"

namespace murmur::daemon {
namespace {

constexpr std::size_t kPhoneKeyBytes = 16;
constexpr std::size_t kPhoneFileBytesMax = 4096;
constexpr auto kFollowEvery = std::chrono::seconds(2);

}  // namespace

PhoneLink::PhoneLink(const boost::asio::any_io_executor& executor, Process process)
    : process_(std::move(process)),
      timer_(executor) {}

void PhoneLink::resume(std::string file, std::uint16_t usual_port) {
  file_ = std::move(file);
  preferred_port_ = usual_port;
  std::error_code ignored;
  if (!std::filesystem::exists(file_, ignored)) { return; }
  Result<Link> saved = read();
  if (!saved) {
    return spdlog::warn("the link for phones is closed: {}", saved.error().message.text());
  }
  link_ = *std::move(saved);
  follow();
}

Result<PhoneLink::Link> PhoneLink::read() const {
  const Result<std::string> text = read_private_file(file_, kPhoneFileBytesMax);
  if (!text) { return text.error(); }
  Link link;
  std::istringstream words(*text);
  words >> link.key >> link.port >> link.made_locked_out;
  const bool is_key = link.key.size() == 2 * kPhoneKeyBytes &&
                      link.key.find_first_not_of("0123456789abcdef") == std::string::npos;
  if (!words || !is_key) { return Error{file_ + " is damaged; make a new link on the page"}; }
  return link;
}

void PhoneLink::save(const Link& link) const {
  if (file_.empty()) { return; }
  const std::string text =
      link.key + " " + std::to_string(link.port) + (link.made_locked_out ? " 1\n" : " 0\n");
  if (const Result<void> saved = write_private_file(file_, text); !saved) {
    spdlog::warn("the link for phones will not survive a restart: {}",
                 saved.error().message.text());
  }
}

void PhoneLink::follow() {
  if (!link_ || stopped_) { return; }
  if (!link_->made_locked_out && process_.is_locked_out()) {
    spdlog::warn("the link for phones is closed, because this device may have been removed");
    if (const Result<void> closed = close(); !closed) {
      spdlog::warn("{}", closed.error().message.text());
    }
    return;
  }
  if (link_->made_locked_out && process_.has_company()) {
    link_->made_locked_out = false;  // so the next lock-out closes it
    save(*link_);
  }
  Link link = *link_;
  const Result<void> served = serve(link);
  if (!std::exchange(is_waiting_, !served) && !served) {
    spdlog::warn("the link for phones is not open yet: {}", served.error().message.text());
  }
  if (served && link.port != link_->port) {
    spdlog::warn("port {} is in use, so phones have to scan their link again", link_->port);
    save(link);
    link_ = std::move(link);
  }
  follow_later();
}

void PhoneLink::follow_later() {
  timer_.expires_after(kFollowEvery);
  timer_.async_wait([this](const boost::system::error_code& ec) {
    if (!ec) { follow(); }
  });
}

void PhoneLink::stop() { stopped_ = true; }

Result<void> PhoneLink::serve(Link& link) {
  const std::string address = process_.address();
  if (address.empty()) { return Error{say("no_network")}; }
  if (server_ && address == address_) { return {}; }
  auto server = process_.listen(address, link.port, link.key);
  // Often the usual server has that port, at all addresses.
  if (!server && server.error().message == http::port_in_use(link.port).message) {
    server = process_.listen(address, 0, link.key);
  }
  if (!server) { return server.error(); }
  close_server();
  link.port = server->port();
  server_.emplace(*std::move(server));
  address_ = address;
  spdlog::info("phones with the link can use this node at {}; the page's Devices closes it",
               process_.url(address, link.port));
  return {};
}

void PhoneLink::close_server() {
  if (!server_) { return; }
  server_->abort();  // frees the port at once
  process_.retire(*std::move(server_));
  server_.reset();
}

std::string PhoneLink::url() const {
  if (!link_ || !server_) { return ""; }
  // Browsers do not send what follows #, so the key stays out of every log.
  return process_.url(address_, link_->port) + "/#key=" + link_->key;
}

Result<std::string> PhoneLink::open() {
  if (stopped_) { return Error{say("node_stopping")}; }
  Link link = link_ ? *link_
                    : Link{.key = to_hex(crypto::random_key().bytes().substr(0, kPhoneKeyBytes)),
                           .port = preferred_port_,
                           .made_locked_out = process_.is_locked_out()};
  if (const Result<void> served = serve(link); !served) { return served.error(); }
  save(link);
  link_ = std::move(link);
  follow_later();
  return Result<std::string>(boost::system::in_place_value, url());
}

Result<std::string> PhoneLink::renew() {
  if (const Result<void> closed = close(); !closed) { return closed.error(); }
  return open();
}

Result<void> PhoneLink::close() {
  if (link_) { preferred_port_ = link_->port; }
  link_.reset();
  if (!stopped_) {
    close_server();
  } else if (server_) {
    server_->abort();  // the process may be waiting for this object
  }
  std::error_code ec;
  if (!file_.empty()) { std::filesystem::remove(file_, ec); }
  if (!ec) { return {}; }
  return Error{say("phone_link_stays", file_, ec.message())};
}

}  // namespace murmur::daemon
