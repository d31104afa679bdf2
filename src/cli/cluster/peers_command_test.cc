#include "cli/cluster/peers_command.h"

#include <gtest/gtest.h>

#include "cli/terminal/layout.h"

namespace murmur::cli {
namespace {

using http::ClusterView;
using http::PeerView;

PeerView member(std::string name, std::string state = "alive") {
  return {.name = std::move(name),
          .address = "10.0.0.8:7946",
          .state = std::move(state),
          .model = "qwen3-0.6b",
          .decode_tokens_per_s = 31,
          .skills = {{"numbers", 0.82, 31}, {"facts", 0.5, 4}},
          .load = wire::Load{.waiting = 1, .running = 2, .offered_load = 0.305},
          .round_trip = 420us,
          .last_heard = 400ms};
}

ClusterView cluster() {
  PeerView self = member("zoo");
  self.is_self = true;
  self.round_trip.reset();
  self.last_heard.reset();
  PeerView agent{.name = "agent", .address = "10.0.0.9:7946", .state = "alive"};
  return {.self = "zoo",
          .gossips = true,
          .encrypted = true,
          .bytes_sent = 1200,
          .bytes_received = 870,
          .members = {member("gone", "left"), agent, self, member("cellar", "suspect")}};
}

std::string joined(const std::vector<std::string>& lines) {
  std::string text;
  for (const std::string& line : lines) { text += line + "\n"; }
  return text;
}

TEST(PeersTable, SaysWhoLendsToWhomAndWhereAModelStands) {
  ClusterView view{.self = "desk", .members = {member("desk"), member("pi"), member("tv")}};
  view.members[0].stands_on = {{"desk", 20}, {"pi", 1, 900'000'000}};
  view.members[1].lending = {.lease = http::ShareView{"desk", 1, 900'000'000}};
  view.members[1].display_name = "Kitchen";
  view.members[2].lending = {.offer_bytes = 500'000'000};
  view.members[2].missing_bytes = 300'000'000;
  view.members[1].model = view.members[2].model = "";
  const std::string text = joined(peers_lines(view, {}));
  EXPECT_NE(text.find("(no model)"), std::string::npos);
  EXPECT_NE(text.find("(lacks memory)"), std::string::npos);
  EXPECT_TRUE(
      text.ends_with("qwen3-0.6b of desk stands on desk (20 layers), Kitchen (1 layer)\n"
                     "the model of tv waits for 300.0 MB more memory\n"
                     "Kitchen lends 900.0 MB to desk for 1 layer\n"
                     "tv offers 500.0 MB of memory\n"))
      << text;
}

TEST(PeersTable, ShowsThisNodeThenLivingMembersThenTheOthers) {
  EXPECT_EQ(
      joined(peers_lines(cluster(), {.columns = 120})),
      "cluster of zoo: 4 members, 2 alive, 1 suspect, 1 left; encrypted; gossip 1.2 kB sent, 870 B "
      "received\n"
      "   name    address        state      model       tokens/s  best at      queue   rho      "
      "rtt  last seen\n"
      "*  zoo     10.0.0.8:7946  ● alive    qwen3-0.6b        31  numbers 82%      3  0.31        "
      "-          -\n"
      "   agent   10.0.0.9:7946  ● alive    (no model)         -  -                -     -        "
      "-          -\n"
      "   cellar  10.0.0.8:7946  ◐ suspect  qwen3-0.6b        31  numbers 82%      3  0.31  0.42 "
      "ms     0.40 s\n"
      "   gone    10.0.0.8:7946  ○ left     qwen3-0.6b        31  numbers 82%      -  0.31  0.42 "
      "ms     0.40 s\n");
}

TEST(PeersTable, NamesTheVersionsOfLivingMembersIfTheyDiffer) {
  ClusterView view = cluster();
  view.members[0].version = "0.0.1";  // it has left
  view.members[2].version = view.members[3].version = "0.2.0+g1a2b3c4";
  EXPECT_EQ(joined(peers_lines(view, {})).find("version"), std::string::npos);
  view.members[3].version = "0.1.0";
  EXPECT_TRUE(joined(peers_lines(view, {}))
                  .ends_with("\nversion 0.1.0: cellar\nversion 0.2.0+g1a2b3c4: zoo\n"));
}

TEST(PeersTable, SaysWhyAMemberIsPassedOver) {
  ClusterView view = cluster();
  view.members[3].outvoted = true;
  EXPECT_NE(joined(peers_lines(view, {.columns = 120})).find("(outvoted)"), std::string::npos);
}

TEST(PeersTable, FitsIntoTheScreen) {
  ClusterView view = cluster();
  for (int i = 0; i < 20; ++i) { view.members.push_back(member("node-" + std::to_string(i))); }
  for (std::size_t columns = 1; columns < 130; ++columns) {
    const auto lines = peers_lines(view, {.columns = columns, .rows = 10});
    EXPECT_EQ(lines.size(), 10U);
    for (const std::string& line : lines) { EXPECT_LE(display_width(line), columns) << line; }
  }
  EXPECT_EQ(peers_lines(view, {.rows = 10}).back(), "and 17 more");
}

ClusterView household() {
  PeerView laptop = member("laptop-0381");
  laptop.is_self = true;
  laptop.display_name = "客廳電腦";
  laptop.device_type = "laptop";
  laptop.memory_bytes = 16'700'000'000;
  laptop.answers = 3;
  laptop.answer_share = 0.75;
  return {.self = laptop.name, .gossips = true, .members = {member("old"), laptop}};
}

TEST(PeersTable, ShowsTheDevicesBelowOnANarrowScreenIfThereIsRoom) {
  const auto lines = peers_lines(household(), {});
  ASSERT_EQ(lines.size(), 8U);
  EXPECT_TRUE(lines[0].starts_with("cluster of 客廳電腦: ")) << lines[0];
  EXPECT_TRUE(lines[2].starts_with("*  客廳電腦  ● alive")) << lines[2];
  EXPECT_EQ(joined({lines.begin() + 4, lines.end()}),
            "\n"
            "   name      type     memory  share  id\n"
            "*  客廳電腦  laptop  16.7 GB    75%  laptop-0381\n"
            "   old       -             -      -  old\n");
  EXPECT_EQ(peers_lines(household(), {.rows = 8}).size(), 4U);
}

TEST(PeersTable, ForProgramsHasTheNamesThatNeverChangeAndTheDevicesLast) {
  const auto lines = peers_lines(household(), {.columns = 10'000, .for_programs = true});
  ASSERT_EQ(lines.size(), 4U);
  EXPECT_TRUE(lines[1].ends_with("last seen  type     memory  share  shown as")) << lines[1];
  EXPECT_TRUE(lines[2].starts_with("*  laptop-0381  10.0.0.8:7946")) << lines[2];
  EXPECT_TRUE(lines[2].ends_with("laptop  16.7 GB    75%  客廳電腦")) << lines[2];
}

TEST(PeersTable, DevicesAndSkillsFitIntoTheScreen) {
  for (const bool skills : {false, true}) {
    for (std::size_t columns = 1; columns < 170; ++columns) {
      const std::size_t rows = 4 + columns % 7;
      const auto lines =
          peers_lines(household(), {.columns = columns, .rows = rows, .skills = skills});
      EXPECT_LE(lines.size(), rows);
      for (const std::string& line : lines) { EXPECT_LE(display_width(line), columns) << line; }
    }
  }
  EXPECT_EQ(peers_lines(household(), {.skills = true}).size(), 6U);
}

TEST(PeersTable, ProblemsAreShownBelowIt) {
  ClusterView view = cluster();
  view.troubles = {"UDP does not get through to cellar"};
  EXPECT_EQ(peers_lines(view, {}).back(), "! UDP does not get through to cellar");
  EXPECT_EQ(peers_changes(cluster(), view),
            std::vector<std::string>{"! UDP does not get through to cellar"});
  EXPECT_TRUE(peers_changes(view, view).empty()) << "it was said";
}

TEST(PeersTable, ColoursAreOnlyForTheState) {
  const auto lines = peers_lines(cluster(), {.columns = 120, .colours = true});
  EXPECT_NE(lines[2].find("\x1b[32m● alive\x1b[0m"), std::string::npos) << lines[2];
  EXPECT_NE(lines[4].find("\x1b[33m◐ suspect\x1b[0m"), std::string::npos) << lines[4];
  EXPECT_TRUE(lines[5].starts_with("\x1b[2m")) << lines[5];
}

TEST(PeersTable, ANodesTextCannotControlTheTerminal) {
  ClusterView view = cluster();
  view.members[1].name = "a\x1b[2J\nb";
  for (const std::string& line : peers_lines(view, {.columns = 120})) {
    EXPECT_EQ(line.find_first_of("\x1b\n"), std::string::npos) << line;
  }
}

TEST(PeersTable, ANodeWithConfiguredPeersSaysThatItDoesNotGossip) {
  const auto lines = peers_lines({.self = "attic"}, {});
  ASSERT_EQ(lines.size(), 1U);
  EXPECT_TRUE(lines[0].starts_with("attic is not in a cluster")) << lines[0];
}

TEST(PeersTable, ANodeThatHasNotEnteredItsClusterIsLoading) {
  const auto lines = peers_lines({.self = "attic", .gossips = true}, {});
  ASSERT_EQ(lines.size(), 1U);
  EXPECT_TRUE(lines[0].starts_with("attic is still loading its model")) << lines[0];
}

TEST(PeersChanges, ListMembersThatJoinedLeftOrChanged) {
  EXPECT_EQ(peers_changes({}, cluster()).size(), 4U);
  EXPECT_EQ(peers_changes({}, cluster())[0], "zoo: alive at 10.0.0.8:7946, qwen3-0.6b");
  EXPECT_TRUE(peers_changes(cluster(), cluster()).empty());
  ClusterView later = cluster();
  later.members.erase(later.members.begin());  // gone
  later.members[2].state = "dead";
  later.members[2].address = "10.0.0.10:7946";
  EXPECT_EQ(joined(peers_changes(cluster(), later)),
            "cellar: suspect -> dead, 10.0.0.8:7946 -> 10.0.0.10:7946\ngone: forgotten\n");
}

}  // namespace
}  // namespace murmur::cli
