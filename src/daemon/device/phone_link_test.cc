#include "daemon/device/phone_link.h"

#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>
#include <filesystem>
#include <list>

#include "daemon/driver/node_driver.h"
#include "platform/files.h"

namespace murmur::daemon {
namespace {

/// A link with real servers on loopback.
class SavedPhoneLink : public testing::Test {
 protected:
  SavedPhoneLink() { restart(); }

  void restart() {
    if (link_ && link_->server()) {
      link_->server()->abort();
      servers_.push_back(*std::move(link_->server()));
    }
    link_.emplace(
        io_.get_executor(),
        PhoneLink::Process{
            .addresses =
                [this] {
                  return std::vector<net::OwnAddress>(address_.empty() ? 0 : 1,
                                                      {.address = address_});
                },
            .network_name = [this](const net::OwnAddress&,
                                   Duration) { return "127.0.0.0/255.0.0.0 " + router_; },
            .unix_time_s = [this] { return now_s_; },
            .usual_server = [] { return http::ServerConfig(); },
            .listen =
                [this](const http::ServerConfig& config) {
                  served_ = config;
                  return listen(config.address, config.port);
                },
            .retire = [this](http::Server server) { servers_.push_back(std::move(server)); },
            .is_locked_out = [this] { return is_locked_out_; },
            .has_company = [this] { return !is_locked_out_; }});
    link_->resume(file_, 0);
  }
  Result<http::Server> listen(const std::string& address, std::uint16_t port) {
    return http::Server::listen(io_.get_executor(), {.address = address, .port = port},
                                driver_.clients(), driver_.cluster_service());
  }
  static std::string place_of(const std::string& url) { return url.substr(0, url.find('#')); }
  static std::string key_of(const std::string& url) { return url.substr(url.find('#')); }
  void pass(int days) {
    now_s_ += std::int64_t{days} * 24 * 3600;
    link_->follow();
  }
  [[nodiscard]] bool use(const std::string& url) const {
    return served_.keys.hold(url.substr(url.find('=') + 1));
  }

  ScratchFolder folder_ = ScratchFolder::make().value();
  std::string file_ = folder_.path() + "/phone";
  std::string address_ = "127.0.0.1";
  std::string router_ = "home";
  std::int64_t now_s_ = 1'800'000'000;
  http::ServerConfig served_;
  bool is_locked_out_ = false;
  boost::asio::io_context io_;
  NodeDriver driver_{io_.get_executor(), {.self = {NodeId{1}, "attic"}}, moa::Plan{}, nullptr};
  std::list<http::Server> servers_;
  std::optional<PhoneLink> link_;
};

TEST_F(SavedPhoneLink, IsTheSameAfterARestartUntilItIsClosed) {
  EXPECT_EQ(link_->url(), "");
  const std::string url = link_->open().value();
  EXPECT_EQ(link_->open().value(), url);
  restart();
  EXPECT_EQ(link_->url(), url);
  EXPECT_TRUE(link_->close());
  restart();
  EXPECT_EQ(link_->url(), "");
  EXPECT_NE(key_of(link_->open().value()), key_of(url));
}

TEST_F(SavedPhoneLink, GetsANewKeyAtTheSamePort) {
  const std::string before = link_->open().value();
  const std::string after = link_->renew().value();
  EXPECT_EQ(place_of(after), place_of(before));
  EXPECT_NE(key_of(after), key_of(before));
  restart();
  EXPECT_EQ(link_->url(), after);
}

TEST_F(SavedPhoneLink, WaitsForTheNetworkAndFollowsIt) {
  const std::string url = link_->open().value();
  address_ = "";
  restart();
  EXPECT_EQ(link_->url(), "");
  address_ = "127.0.0.1";
  link_->follow();
  EXPECT_EQ(link_->url(), url);
  address_ = "127.0.0.2";
  link_->follow();
  EXPECT_EQ(link_->url(), "https://" + address_ + url.substr(url.rfind(':')));
}

TEST_F(SavedPhoneLink, WaitsOnAnotherNetworkWithTheSameAddressUntilItIsRenewed) {
  const std::string url = link_->open().value();
  router_ = "hotel";
  link_->follow();
  EXPECT_FALSE(link_->server());
  restart();
  EXPECT_TRUE(link_->is_elsewhere());
  EXPECT_FALSE(link_->open());
  router_ = "home";
  link_->follow();
  EXPECT_EQ(link_->url(), url);
  router_ = "new";
  link_->follow();
  EXPECT_NE(key_of(link_->renew().value()), key_of(url));
  EXPECT_FALSE(link_->is_elsewhere());
}

TEST_F(SavedPhoneLink, EndsAfterNinetyDaysWithoutItsKey) {
  const std::string url = link_->open().value();
  pass(89);
  EXPECT_TRUE(use(url));
  restart();
  pass(90);
  EXPECT_EQ(link_->url(), url);
  EXPECT_FALSE(use("#key=wrong"));
  restart();
  pass(1);
  EXPECT_EQ(link_->url(), "");
  EXPECT_FALSE(std::filesystem::exists(file_));
}

TEST_F(SavedPhoneLink, GetsANewCertificateBeforeItsOwnExpires) {
  const std::string url = link_->open().value();
  const net::TlsCertificatePtr first = served_.certificate;
  for (int days = 80; days <= 800; days += 80) {
    EXPECT_EQ(served_.certificate, first);
    pass(80);
    EXPECT_TRUE(use(url));
  }
  EXPECT_NE(served_.certificate, first);
  EXPECT_EQ(link_->url(), url);
}

TEST_F(SavedPhoneLink, OfAnEarlierReleaseStaysAsItIsUntilItIsRenewed) {
  ASSERT_TRUE(write_private_file(file_, std::string(32, 'a') + " 0 0\n"));
  restart();
  const std::string url = link_->url();
  EXPECT_TRUE(url.starts_with("http://127.0.0.1:")) << url;
  router_ = "hotel";
  pass(400);
  EXPECT_EQ(link_->open().value(), url);
  restart();
  EXPECT_EQ(link_->url(), url);
  EXPECT_TRUE(link_->renew().value().starts_with("https://127.0.0.1:"));
}

TEST_F(SavedPhoneLink, IsNeverServedWithoutEncryptionFromAShortenedFile) {
  ASSERT_TRUE(link_->open());
  const std::string whole = read_file(file_, 8192).value();
  for (const std::size_t size : {whole.find('\n') + 1, whole.size() / 2, whole.size() - 99}) {
    ASSERT_TRUE(write_private_file(file_, whole.substr(0, size)));
    restart();
    EXPECT_EQ(link_->url(), "") << size;
  }
}

TEST_F(SavedPhoneLink, KeepsItsKeyIfItsPortIsTaken) {
  const std::string before = link_->open().value();
  const std::uint16_t port = link_->server()->port();
  link_->server()->abort();
  servers_.push_back(listen(address_, port).value());
  restart();
  const std::string after = link_->url();
  EXPECT_NE(place_of(after), place_of(before));
  EXPECT_EQ(key_of(after), key_of(before));
  restart();
  EXPECT_EQ(link_->url(), after);
}

TEST_F(SavedPhoneLink, EndsWhenTheDeviceIsLockedOutUnlessItWasMadeSince) {
  ASSERT_TRUE(link_->open());
  is_locked_out_ = true;
  link_->follow();
  EXPECT_EQ(link_->url(), "");
  EXPECT_FALSE(std::filesystem::exists(file_));
  const std::string url = link_->open().value();
  restart();
  EXPECT_EQ(link_->url(), url);
  for (const bool is_locked_out : {false, true}) {
    is_locked_out_ = is_locked_out;
    link_->follow();
  }
  EXPECT_EQ(link_->url(), "") << "the next lock-out ends it";
}

TEST_F(SavedPhoneLink, StaysClosedIfItsFileIsDamagedOrOthersCanReadIt) {
  ASSERT_TRUE(link_->open());
  std::filesystem::permissions(file_, std::filesystem::perms::others_read,
                               std::filesystem::perm_options::add);
  restart();
  EXPECT_EQ(link_->url(), "");
  const std::string key(32, 'a');
  for (const std::string& text : {std::string(), std::string("a 0 0\n"), key, key + " 99999 0\n"}) {
    ASSERT_TRUE(write_private_file(file_, text));
    restart();
    EXPECT_EQ(link_->url(), "") << text;
  }
}

}  // namespace
}  // namespace murmur::daemon
