#include "daemon/cluster/display_names.h"

#include <gtest/gtest.h>

#include <utility>
#include <vector>

namespace murmur::daemon {
namespace {

using Names = std::vector<std::string>;

/// Returns a living member with the default name for this host.
http::PeerView on_host(const std::string& host, const std::string& digits,
                       const std::string& chosen = "") {
  return {.name = host + "-" + digits,
          .state = "alive",
          .fingerprint = digits + "ffff",
          .display_name = chosen,
          .named = !chosen.empty()};
}

http::ClusterView settled(std::vector<http::PeerView> members,
                          std::vector<http::PeerView> away = {}) {
  for (http::PeerView& member : away) { member.state.clear(); }
  http::ClusterView view{.members = std::move(members), .away = std::move(away)};
  settle_display_names(view);
  return view;
}

Names shown_in(const http::ClusterView& view) {
  Names names;
  for (const auto* list : {&view.members, &view.away}) {
    for (const http::PeerView& member : *list) { names.push_back(member.display_name); }
  }
  return names;
}

std::string meant_by(const http::ClusterView& view, std::string_view text) {
  const auto member = find_member(view, text);
  return member ? member->name : member.error().message.text();
}

TEST(DisplayNames, LackOnlyTheDigitsOfTheMembersOwnFingerprint) {
  const auto view = settled({on_host("desk", "0381"),
                             {.name = "pi-2024", .fingerprint = "0381ffff"},
                             {.name = "-0381", .fingerprint = "0381ffff"},
                             {.name = "agent-"},
                             on_host("laptop", "23ab", "客廳電腦")});
  EXPECT_EQ(shown_in(view), (Names{"desk", "pi-2024", "-0381", "agent-", "客廳電腦"}));
}

TEST(DisplayNames, KeepTheDigitsIfTwoHostsAreAlike) {
  EXPECT_EQ(shown_in(settled({on_host("pi", "0381")}, {on_host("Pi", "23ab")})),
            (Names{"pi-0381", "Pi-23ab"}));
  EXPECT_EQ(shown_in(settled({on_host("pi", "0381"), on_host("pi", "23ab", "Kitchen")})),
            (Names{"pi", "Kitchen"}));
}

TEST(DisplayNames, ThatWereChosenTwiceAreToldApart) {
  auto view = settled({on_host("a", "0381", "Laptop"), on_host("b", "23ab", "laptop")});
  EXPECT_EQ(shown_in(view), (Names{"Laptop (a-0381)", "laptop (b-23ab)"}));
  settle_display_names(view);
  EXPECT_EQ(shown_in(view), (Names{"Laptop (a-0381)", "laptop (b-23ab)"}));
}

TEST(DisplayNames, PassToTheDeviceThatReplacesAnother) {
  const http::PeerView old = on_host("old", "23ab", "Laptop");
  EXPECT_EQ(holder_of(settled({on_host("new", "0381")}, {old}), "Laptop", "new-0381"), nullptr);
  EXPECT_EQ(shown_in(settled({on_host("new", "0381", "Laptop")}, {old})),
            (Names{"Laptop", "Laptop (old-23ab)"}));
}

TEST(DisplayNames, CannotPassForAnotherMembersName) {
  const auto view = settled({on_host("a", "0381", "desk-23ab"), on_host("desk", "23ab")});
  EXPECT_EQ(shown_in(view), (Names{"desk-23ab (a-0381)", "desk"}));
  EXPECT_EQ(meant_by(view, "desk-23ab"), "desk-23ab");
}

TEST(DisplayNames, NameAMemberOnlyIfNoOtherCouldBeMeant) {
  const auto view = settled({on_host("pi", "0381"), on_host("pi", "23ab"), on_host("desk", "7777")},
                            {on_host("x", "9999", "Annas Laptop")});
  EXPECT_EQ(meant_by(view, "desk"), "desk-7777");
  EXPECT_EQ(meant_by(view, "annas laptop"), "x-9999");
  EXPECT_EQ(meant_by(view, "pi"), "several members are called pi; name one of pi-0381, pi-23ab");
  EXPECT_EQ(meant_by(view, "Anna"), "the cluster has no member Anna; murmur peers lists the names");
}

TEST(DisplayNames, OfOtherMembersAreTaken) {
  const auto view = settled({on_host("pi", "0381", "Kitchen"), on_host("desk", "23ab")});
  EXPECT_EQ(holder_of(view, "kitchen", "desk-23ab"), view.members.data());
  EXPECT_EQ(holder_of(view, "pi-0381", "desk-23ab"), view.members.data());
  EXPECT_EQ(holder_of(view, "kitchen", "pi-0381"), nullptr);
}

}  // namespace
}  // namespace murmur::daemon
