#include "daemon/cluster/cluster.h"

#include <gtest/gtest.h>
#include <stdlib.h>

#include <boost/asio/io_context.hpp>
#include <filesystem>

namespace murmur::daemon {
namespace {

gossip::Endpoint member_of_home(char last) {
  return *gossip::Endpoint::from_bytes(std::string("\x0a\0\0", 3) + last, 7946);
}

class ClusterTest : public testing::Test {
 protected:
  ClusterTest() {
    std::string pattern = testing::TempDir() + "murmur_cluster_XXXXXX";
    root_ = ::mkdtemp(pattern.data());
  }
  ~ClusterTest() override {
    std::error_code still_open;  // on Windows
    std::filesystem::remove_all(root_, still_open);
  }

  std::unique_ptr<Cluster> open(const std::string& node, ClusterConfig config = {}) {
    config.enabled = true;
    config.start = ClusterConfig::Start::Up;
    config.data_folder = root_ + "/" + node;
    return Cluster::open(io_.get_executor(), config, [](const char*) {}).value();
  }
  /// Prepares the folder of a node that has been in a cluster with a second member and two keys.
  void was_in_cluster(const std::string& node) {
    gossip::Keyring ring;
    for (const char letter : {'a', 'b'}) {
      ring.add(*gossip::Key::from_bytes(std::string(32, letter))).value();
    }
    DataFolder folder = DataFolder::open(root_ + "/" + node).value();
    folder.save_keyring(ring).value();
    folder.save_known_members(std::vector{member_of_home('\x07')}).value();
  }

  std::string root_;
  boost::asio::io_context io_;
};

TEST_F(ClusterTest, ANodeComesBackWithItsNameAndPort) {
  std::uint16_t port = 0;
  {
    const auto first = open("desk", {.gossip_port = 0});
    EXPECT_NE(first->usual_name(), "desk");
    port = first->endpoint().port();
    ASSERT_TRUE(first->keep({.name = "desk"}));
  }
  const auto again = open("desk");
  EXPECT_EQ(again->usual_name(), "desk");
  EXPECT_EQ(again->endpoint().port(), port);
}

TEST_F(ClusterTest, ASecondNodeOnTheSameMachineTakesAFreePort) {
  const auto first = open("desk");
  EXPECT_NE(open("second")->endpoint().port(), first->endpoint().port());
}

TEST_F(ClusterTest, ConfiguredSeedsComeBeforeRememberedOnes) {
  was_in_cluster("desk");
  EXPECT_EQ(open("desk", {.seeds = {"attic:7946"}})->seeds(),
            (std::vector<std::string>{"attic:7946", "10.0.0.7:7946"}));
  EXPECT_EQ(open("desk", {.seeds = {"10.0.0.7:7946"}})->seeds().size(), 1U);
}

TEST_F(ClusterTest, DoesNotLookForMembersThatMissedANewKey) {
  was_in_cluster("desk");
  const auto cluster = open("desk");
  EXPECT_TRUE(cluster->remembers(member_of_home('\x07')));
  ASSERT_TRUE(cluster->replace_keys(*gossip::Key::from_bytes(std::string(32, 'n'))));
  EXPECT_FALSE(cluster->remembers_others());
}

}  // namespace
}  // namespace murmur::daemon
