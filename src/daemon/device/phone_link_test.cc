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
            .address = [this] { return address_; },
            .listen = [this](const std::string& address, std::uint16_t port,
                             const std::string& /*key*/) { return listen(address, port); },
            .url = [](const std::string& address,
                      std::uint16_t port) { return address + ":" + std::to_string(port); },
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

  ScratchFolder folder_ = ScratchFolder::make().value();
  std::string file_ = folder_.path() + "/phone";
  std::string address_ = "127.0.0.1";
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
  EXPECT_EQ(link_->url(), address_ + url.substr(url.find(':')));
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
