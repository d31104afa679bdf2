#include "daemon/cluster/cluster_admin.h"

#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "base/encoding.h"
#include "cluster/gossip/decode_error.h"
#include "daemon/driver/node_driver.h"
#include "platform/files.h"

namespace murmur::daemon {
namespace {

/// Returns the error's message, or "done".
template <class T>
std::string outcome_of(const Result<T>& result) {
  return result ? "done" : result.error().message;
}

/// Nodes without an engine that gossip on loopback, all on the test's thread.
class AdministeredNodes : public testing::Test {
 protected:
  static constexpr std::uint16_t kUnusedPeerPort = 1;  // announced, but no test calls a peer

  struct Node {
    std::unique_ptr<Cluster> cluster;
    std::unique_ptr<NodeDriver> driver;
  };

  AdministeredNodes() {
    std::string pattern = testing::TempDir() + "murmur_admin_XXXXXX";
    root_ = ::mkdtemp(pattern.data());
  }
  ~AdministeredNodes() override {
    nodes_.clear();  // Windows removes no open file
    std::error_code still_open;
    std::filesystem::remove_all(root_, still_open);
  }

  /// Opens a node's folder and ports, as while its model is loading.
  void open(const std::string& name, ClusterConfig config = {}) {
    config.enabled = true;
    config.start = ClusterConfig::Start::Up;
    config.gossip_port = 0;
    config.profile = "local";
    config.data_folder = folder(name);
    Node& node = nodes_[name];
    node.cluster = Cluster::open(io_.get_executor(), config, net::stop_for_bug).value();
    node::Setup setup{.self = {NodeId{1}, name},
                      .records = &node.cluster->records(),
                      .signatures = &node.cluster->signatures()};
    node.driver = std::make_unique<NodeDriver>(io_.get_executor(), std::move(setup), moa::Plan{},
                                               node.cluster.get());
    node.cluster->keep({.name = name}).value();
  }
  void enter(const std::string& name, ClusterConfig config = {}) {
    open(name, std::move(config));
    link(name).enter(kUnusedPeerPort);
  }
  /// Makes a cluster of attic and desk.
  void enter_two() {
    enter("attic");
    enter("desk", {.token = cluster("attic").token()});
    link("desk").join({cluster("attic").endpoint()});
    run_until([&] { return !link("attic").is_alone() && !link("desk").is_alone(); });
  }

  void run_until(const std::function<bool()>& is_so) {
    const auto give_up_at = std::chrono::steady_clock::now() + std::chrono::seconds(60);
    while (!is_so() && io_.run_one_until(give_up_at) > 0) {}
    ASSERT_TRUE(is_so());
  }
  /// Starts an operation with a callback, and returns its result.
  template <class T, class Start>
  Result<T> finished(Start start) {
    const auto result = std::make_shared<std::optional<Result<T>>>();
    start([result](Result<T> end) { result->emplace(std::move(end)); });
    run_until([&] { return result->has_value(); });
    return result->value_or(Error{"it did not end"});
  }
  Result<void> leave(const std::string& node) {
    return finished<void>([&](auto done) { admin(node).leave(done); });
  }
  Result<http::KeyListing> list_keys() {
    return finished<http::KeyListing>([&](auto done) { admin("attic").list_keys(done); });
  }
  Result<http::KeyRotation> rotate_key() {
    return finished<http::KeyRotation>([&](auto done) { admin("attic").rotate_key(done); });
  }
  Result<http::Removal> remove(const std::string& member) {
    return finished<http::Removal>([&](auto done) { admin("attic").remove_member(member, done); });
  }

  [[nodiscard]] std::string folder(const std::string& node) const { return root_ + "/" + node; }
  Cluster& cluster(const std::string& node) { return *nodes_.at(node).cluster; }
  GossipLink& link(const std::string& node) { return nodes_.at(node).driver->gossip(); }
  ClusterAdmin& admin(const std::string& node) { return nodes_.at(node).driver->admin(); }
  std::string key(const std::string& node) {
    return std::string(cluster(node).keys().primary().bytes());
  }
  /// Returns "NAME STATE" for each member that attic lists.
  std::vector<std::string> members() {
    std::vector<std::string> lines;
    for (const http::PeerView& member : admin("attic").view().members) {
      lines.push_back(member.name + " " + member.state);
    }
    return lines;
  }

  std::string root_;
  boost::asio::io_context io_;
  std::map<std::string, Node> nodes_;
};

TEST_F(AdministeredNodes, ALoadingNodeTrustsNobody) {
  open("attic");
  EXPECT_FALSE(link("attic").trusts(cluster("attic").fingerprint()));
}

TEST_F(AdministeredNodes, ALoadingNodeRefusesOperationsAndSaysWhy) {
  open("attic");
  for (const std::string& said :
       {outcome_of(list_keys()), outcome_of(rotate_key()), outcome_of(remove("desk")),
        outcome_of(admin("attic").admit("123456")),
        outcome_of(admin("attic").take_new_key({.removed = "desk"}))}) {
    EXPECT_NE(said.find("still loading"), std::string::npos) << said;
  }
  EXPECT_TRUE(admin("attic").view().gossips);
  EXPECT_TRUE(members().empty());
}

TEST_F(AdministeredNodes, ALoadingNodeCanLeaveAtOnce) {
  open("attic");
  ASSERT_TRUE(std::filesystem::exists(folder("attic") + "/keyring.json"));
  bool stops = false;
  admin("attic").when_left([&] { stops = true; });
  EXPECT_TRUE(leave("attic"));
  EXPECT_TRUE(stops);
  EXPECT_FALSE(std::filesystem::exists(folder("attic") + "/keyring.json"));
}

TEST_F(AdministeredNodes, ANodeReportsThatItMissedAChangeOfTheKey) {
  enter("desk");
  open("attic");
  nodes_.erase("attic");
  const gossip::Endpoint desk = cluster("desk").endpoint();
  DataFolder::open(folder("attic")).value().save_known_members(std::vector{desk}).value();
  enter("attic");
  link("attic").join({desk});
  link("attic").on_call_failed(
      {membership::StreamId{1}, std::string(to_string(gossip::DecodeError::CannotDecrypt))});
  const http::ClusterView view = admin("attic").view();
  ASSERT_EQ(view.troubles.size(), 1U);
  EXPECT_NE(view.troubles.front().find("murmur leave and then murmur join"), std::string::npos);
  EXPECT_TRUE(view.missed_key_change);
}

TEST_F(AdministeredNodes, AClusterWithoutAKeyHasNothingToChangeAndNobodyToAdmit) {
  enter("attic", {.encrypted = false});
  EXPECT_EQ(outcome_of(list_keys()), "this cluster has no key");
  EXPECT_EQ(outcome_of(rotate_key()), "this cluster has no key");
  const std::string open = "this cluster has no key, so every device can join it";
  EXPECT_EQ(outcome_of(admin("attic").admit("123456")), open);
  EXPECT_EQ(outcome_of(remove("desk")), open);
  EXPECT_EQ(outcome_of(admin("attic").take_new_key({.removed = "desk"})), open);
}

TEST_F(AdministeredNodes, AMemberThatJoinsIsListedTrustedAndSavedAtOnce) {
  enter_two();
  EXPECT_EQ(members(), (std::vector<std::string>{"attic alive", "desk alive"}));
  const http::ClusterView view = admin("desk").view();
  ASSERT_EQ(view.members.size(), 2U);
  EXPECT_EQ(view.members[0].fingerprint, cluster("attic").fingerprint());
  EXPECT_FALSE(view.members[0].is_self);
  EXPECT_TRUE(view.members[1].is_self);
  EXPECT_TRUE(link("attic").trusts(cluster("desk").fingerprint()));
  EXPECT_TRUE(cluster("attic").remembers(cluster("desk").endpoint()));
}

TEST_F(AdministeredNodes, ARotationChangesNothingIfOnlyGossipReachesAMember) {
  enter_two();
  const std::string before = key("attic");
  const http::KeyRotation rotation = rotate_key().value();
  EXPECT_FALSE(rotation.complete);
  ASSERT_EQ(rotation.steps.size(), 1U);
  EXPECT_EQ(rotation.steps[0].done, 1U);
  EXPECT_EQ(key("attic"), before);
  EXPECT_EQ(key("desk"), before);
}

TEST_F(AdministeredNodes, ARotationRemovesNobody) {
  enter_two();
  const std::string fresh(32, 'k');
  EXPECT_TRUE(admin("attic").take_new_key({"", to_base64(fresh)}));
  EXPECT_EQ(key("attic"), fresh);
  EXPECT_EQ(members(), (std::vector<std::string>{"attic alive", "desk alive"}));
  EXPECT_TRUE(link("attic").trusts(cluster("desk").fingerprint()));
}

TEST_F(AdministeredNodes, AFailedMemberIsNotTrustedOnceTheKeyHasChanged) {
  enter_two();
  const std::string desk = cluster("desk").fingerprint();
  EXPECT_TRUE(cluster("desk").replace_keys(*gossip::Key::from_bytes(std::string(32, 'k'))));
  run_until([&] { return members().back() == "desk dead"; });
  EXPECT_TRUE(link("attic").trusts(desk));
  EXPECT_TRUE(rotate_key().value().complete);
  EXPECT_FALSE(link("attic").trusts(desk));
  EXPECT_TRUE(cluster("desk").replace_keys(cluster("attic").keys().primary()));
  link("desk").join({cluster("attic").endpoint()});
  run_until([&] { return link("attic").trusts(desk); });
}

TEST_F(AdministeredNodes, ARemovedMemberDoesNotGetTheNewKey) {
  enter_two();
  EXPECT_EQ(remove("desk").value(), (http::Removal{.removed = "desk", .members = 1}));
  EXPECT_NE(key("attic"), key("desk"));
  EXPECT_EQ(members(), (std::vector<std::string>{"attic alive", "desk removed"}));
  EXPECT_FALSE(link("attic").trusts(cluster("desk").fingerprint()));
}

TEST_F(AdministeredNodes, ANewNameReachesTheOthersWhoCanRemoveTheMemberByIt) {
  enter_two();
  EXPECT_FALSE(admin("desk").take_new_name({.member = "attic", .display_name = "Dach"}));
  EXPECT_FALSE(admin("desk").take_new_name({.member = "desk", .display_name = "a\nb"}));
  EXPECT_TRUE(admin("desk").take_new_name({.member = "desk", .display_name = "客廳電腦"}));
  run_until([&] { return admin("attic").view().members[1].display_name == "客廳電腦"; });
  cluster("attic").answers().add("desk");
  EXPECT_EQ(remove("客廳電腦").value().removed, "desk");
  EXPECT_EQ(admin("attic").view().answers, 0U);
}

TEST_F(AdministeredNodes, CountsOfAnswersAreSavedAtMostOnceAMinute) {
  open("attic");
  const auto saved_after_an_answer_at = [&](Duration time) {
    cluster("attic").answers().add("desk");
    cluster("attic").remember_answers(Instant(time));
    return read_file(folder("attic") + "/answers", 100).value();
  };
  EXPECT_EQ(saved_after_an_answer_at(5s), "1\tdesk\n");
  EXPECT_EQ(saved_after_an_answer_at(64s), "1\tdesk\n");
  EXPECT_EQ(saved_after_an_answer_at(65s), "3\tdesk\n");
}

TEST_F(AdministeredNodes, ANodeWithANewKeyHasNoLinkForPhones) {
  open("attic");
  const std::string file = cluster("attic").phone_file();
  ASSERT_TRUE(write_private_file(file, "a link"));
  nodes_.erase("attic");
  open("attic");
  EXPECT_TRUE(std::filesystem::exists(file));
  nodes_.erase("attic");
  std::filesystem::remove(folder("attic") + "/keyring.json");  // as `leave` of a release does
  open("attic");
  EXPECT_FALSE(std::filesystem::exists(file));
}

TEST_F(AdministeredNodes, OnlyAnotherMemberCanBeRemoved) {
  enter("attic");
  const std::string before = key("attic");
  EXPECT_EQ(outcome_of(remove("attic")), "this is the device itself: murmur leave takes it out");
  EXPECT_EQ(outcome_of(remove("dsek")),
            "the cluster has no member dsek; murmur peers lists the names");
  EXPECT_EQ(key("attic"), before);
}

TEST_F(AdministeredNodes, ANodeTakesPartInOneRemovalAtATime) {
  enter_two();
  bool ended = false;
  admin("attic").remove_member("desk", [&](const auto& /*removal*/) { ended = true; });
  EXPECT_EQ(outcome_of(admin("attic").take_new_key({.removed = "pi"})),
            "it is changing the key itself");
  EXPECT_EQ(outcome_of(remove("desk")), "another member is being removed");
  run_until([&] { return ended; });
}

TEST_F(AdministeredNodes, OnlyAValidOrderAboutAnotherMemberChangesTheKey) {
  enter("attic");
  const std::string before = key("attic");
  const std::string fresh(32, 'k');
  EXPECT_TRUE(admin("attic").take_new_key({.removed = "desk"}));  // only a question
  EXPECT_FALSE(admin("attic").take_new_key({"attic", to_base64(fresh)}));
  EXPECT_FALSE(admin("attic").take_new_key({"desk", "not base64!"}));
  EXPECT_FALSE(admin("attic").take_new_key({"desk", to_base64("short")}));
  EXPECT_EQ(key("attic"), before);
  EXPECT_TRUE(admin("attic").take_new_key({"desk", to_base64(fresh)}));
  EXPECT_EQ(key("attic"), fresh);
}

TEST_F(AdministeredNodes, ANodeLeavesOnceAndTheOthersHearOfIt) {
  enter_two();
  EXPECT_TRUE(leave("desk"));
  EXPECT_EQ(outcome_of(leave("desk")), "this node is already leaving");
  run_until([&] { return link("attic").is_alone(); });
  EXPECT_EQ(members(), (std::vector<std::string>{"attic alive", "desk left"}));
}

}  // namespace
}  // namespace murmur::daemon
