#include "daemon/device/phone_link.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <sstream>
#include <utility>

#include "base/encoding.h"
#include "base/say.h"
#include "net/crypto/aes_gcm.h"
#include "net/endpoint.h"
#include "net/tls_issuing.h"
#include "platform/files.h"

namespace murmur::daemon {
namespace {

constexpr std::size_t kPhoneKeyBytes = 16;
constexpr std::size_t kPhoneFileBytesMax = 8192;
constexpr auto kFollowEvery = std::chrono::seconds(2);
constexpr std::chrono::days kUnusedMax{90};
constexpr std::chrono::hours kNoteUseEvery{1};
constexpr auto kReissueAfter = net::kIssuedLifetime - std::chrono::days(30);
/// The time for a router to tell its hardware address. The node's thread waits meanwhile.
constexpr auto kRouterPatience = std::chrono::milliseconds(500);
/// Begins the file of a link with HTTPS, so that a shortened file is not taken for one without.
constexpr std::string_view kSecureMark = "https ";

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
  const bool is_secure = text->starts_with(kSecureMark);
  std::istringstream words(text->substr(is_secure ? kSecureMark.size() : 0));
  words >> link.key >> link.port >> link.made_locked_out;
  if (is_secure) {
    words >> link.used_s >> link.issued_s >> link.address;
    for (std::string* const part : {&link.network, &link.authority, &link.certificate}) {
      std::getline(words >> std::ws, *part, part == &link.network ? '\n' : ';');
    }
  }
  const bool is_key = link.key.size() == 2 * kPhoneKeyBytes &&
                      link.key.find_first_not_of("0123456789abcdef") == std::string::npos;
  if (!words || !is_key) { return Error{file_ + " is damaged; make a new link on the page"}; }
  return link;
}

void PhoneLink::save(const Link& link) const {
  if (file_.empty()) { return; }
  std::string text = fmt::format("{} {} {:d}\n", link.key, link.port, link.made_locked_out);
  if (link.is_secure()) {
    text = fmt::format("{}{}{} {} {}\n{}\n{};\n{};\n", kSecureMark, text, link.used_s,
                       link.issued_s, link.address, link.network, link.authority, link.certificate);
  }
  if (const Result<void> saved = write_private_file(file_, text); !saved) {
    spdlog::warn("the link for phones will not survive a restart: {}",
                 saved.error().message.text());
  }
}

void PhoneLink::follow() {
  if (!link_ || stopped_) { return; }
  const std::chrono::seconds unused(process_.unix_time_s() - link_->used_s);
  const bool is_unused = link_->is_secure() && unused > kUnusedMax + kNoteUseEvery;
  if (is_unused || (!link_->made_locked_out && process_.is_locked_out())) {
    spdlog::warn("the link for phones is closed, because {}",
                 is_unused ? "nobody has used it for 90 days; the page's Devices makes a new one"
                           : "this device may have been removed");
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
  const Result<void> served = serve(link, {});
  if (!std::exchange(is_waiting_, !served) && !served) {
    spdlog::warn("the link for phones is not open yet: {}", served.error().message.text());
  }
  if (served && link.port != link_->port) {
    spdlog::warn("port {} is in use, so phones have to scan their link again", link_->port);
  }
  if (served && (link.port != link_->port || link.certificate != link_->certificate)) {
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

void PhoneLink::note_use() {
  const std::int64_t now_s = process_.unix_time_s();
  if (!link_ || stopped_ || std::chrono::seconds(now_s - link_->used_s) < kNoteUseEvery) { return; }
  link_->used_s = now_s;
  save(*link_);
}

std::string PhoneLink::address_for(const Link& link, Duration patience) const {
  std::vector<net::OwnAddress> own = process_.addresses();
  // Another address would cost the phones their chats and a warning.
  std::ranges::stable_sort(own, {}, [&](const auto& it) { return it.address != link.address; });
  const auto found = std::ranges::find_if(own, [&](const net::OwnAddress& it) {
    return !link.is_secure() || process_.network_name(it, patience) == link.network;
  });
  return found == own.end() ? "" : found->address;
}

Result<http::ServerConfig> PhoneLink::server_config(Link& link, const std::string& address) {
  http::ServerConfig config = process_.usual_server();
  config.address = address;
  config.port = link.port;
  config.keys = http::ApiKeys({link.key});
  config.keys.shared_owner = "phones";  // their batches outlive a link
  if (!link.is_secure()) { return config; }
  config.keys.on_use = [this] { note_use(); };
  const Error damaged{file_ + " is damaged; make a new link on the page"};
  const std::int64_t now_s = process_.unix_time_s();
  if (address != link.address || std::chrono::seconds(now_s - link.issued_s) > kReissueAfter) {
    const Result<std::string> issued = net::issue_certificate(link.authority, address, now_s);
    if (!issued) { return damaged; }
    link.certificate = *issued;
    link.address = address;
    link.issued_s = now_s;
  }
  const net::NamedPem pem{file_, link.certificate};
  const Result<net::TlsCertificatePtr> certificate = net::TlsCertificate::from_pem(pem, pem);
  if (!certificate) { return damaged; }
  config.certificate = *certificate;
  return config;
}

Result<void> PhoneLink::serve(Link& link, Duration patience) {
  std::string address = address_for(link, {});
  // The system may only have forgotten the router.
  if (address.empty()) { address = address_for(link, server_ ? kRouterPatience : patience); }
  if (address.empty() && !link.is_secure()) { return Error{say("no_network")}; }
  const bool is_due = std::chrono::seconds(process_.unix_time_s() - link.issued_s) > kReissueAfter;
  if (server_ && address == address_ && !(is_due && link.is_secure())) { return {}; }
  close_server();
  if (address.empty()) {
    return Error{"this device is not on the link's network; go back there, or renew the link"};
  }
  Result<http::ServerConfig> config = server_config(link, address);
  if (!config) { return config.error(); }
  auto server = process_.listen(*config);
  // Often the usual server has that port, at all addresses.
  if (!server && server.error().message == http::port_in_use(link.port).message) {
    config->port = 0;
    server = process_.listen(*config);
  }
  if (!server) { return server.error(); }
  link.port = server->port();
  server_.emplace(*std::move(server));
  address_ = address;
  origin_ = (config->certificate ? "https://" : "http://") +
            net::authority({.host = address, .port = link.port});
  spdlog::info("phones with the link can use this node at {}; the page's Devices closes it",
               origin_);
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
  return origin_ + "/#key=" + link_->key;
}

Result<std::string> PhoneLink::open() {
  if (stopped_) { return Error{say("node_stopping")}; }
  if (!link_) { return renew(); }
  Link link = *link_;
  if (const Result<void> served = serve(link, kRouterPatience); !served) { return served.error(); }
  save(link);
  link_ = std::move(link);
  follow_later();
  return Result<std::string>(boost::system::in_place_value, url());
}

Result<std::string> PhoneLink::renew() {
  if (stopped_) { return Error{say("node_stopping")}; }
  const std::vector<net::OwnAddress> own = process_.addresses();
  const bool stays = link_ && link_->is_secure() && server_;
  Link link = stays ? *link_ : Link();
  if (const Result<void> closed = close(); !closed) { return closed.error(); }
  if (own.empty()) { return Error{say("no_network")}; }
  link.key = to_hex(crypto::random_key().bytes().substr(0, kPhoneKeyBytes));
  link.port = preferred_port_;
  link.made_locked_out = process_.is_locked_out();
  link.used_s = process_.unix_time_s();
  if (!stays) {
    link.network = process_.network_name(own.front(), kRouterPatience);
    const std::string subnet = link.network.substr(0, link.network.find(' '));
    const Result<std::string> authority = net::make_authority(subnet, link.used_s);
    if (!authority) { return authority.error(); }
    link.authority = *authority;
  }
  link_ = std::move(link);
  Result<std::string> opened = open();
  if (!opened) { link_.reset(); }
  return opened;
}

bool PhoneLink::takes(const http::Request& request) const {
  return request.path == http::kPhoneCertificatePath && link_ && link_->is_secure() &&
         (request.method == "GET" || request.method == "HEAD");
}

boost::asio::awaitable<bool> PhoneLink::answer(http::Request /*request*/,
                                               http::Connection& connection) {
  return connection.respond(
      {.body = link_ ? net::public_part(link_->authority) : "",
       .content_type = "application/x-x509-ca-cert",  // which phones offer to install
       .more_headers = "Content-Disposition: inline; filename=\"murmur.crt\"\r\n"});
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
