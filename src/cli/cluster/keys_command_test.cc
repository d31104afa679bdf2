#include "cli/cluster/keys_command.h"

#include <gtest/gtest.h>
#include <stdlib.h>

#include <filesystem>
#include <optional>

#include "daemon/settings/data_folder.h"
#include "net/crypto/identity.h"

namespace murmur::cli {
namespace {

using http::KeyRotation;

TEST(KeysText, MarksTheKeyInUse) {
  EXPECT_EQ(listing_text({{{"5f0a", true}, {"77aa", false}}}), "* 5f0a\n  77aa\n");
}

TEST(KeysText, AChangeIsReportedStepByStep) {
  const KeyRotation whole{{{"ask", 3, 3, 3, {}}, {"replace", 3, 3, 3, {}}}, true};
  EXPECT_EQ(rotation_text(whole),
            "ready for a new key: 3 of 3 members\n"
            "use the new key: 3 of 3 members\n");
  EXPECT_EQ(rotation_failure(whole), "");
}

TEST(KeysText, MembersThatFailedAreNamedAndTheOldKeyStays) {
  const KeyRotation broken{{{"ask", 3, 2, 2, {"cellar: no\x1b answer"}}}};
  EXPECT_EQ(rotation_text(broken),
            "ready for a new key: 2 of 3 members\n"
            "  cellar: no answer\n");
  EXPECT_TRUE(rotation_failure(broken).starts_with("the old key is still in use"));
}

TEST(KeysText, MembersThatWereAwayAreNamed) {
  EXPECT_EQ(away_text({}), "");
  EXPECT_EQ(away_text({.complete = true, .away = {"attic", "p\x1bi"}}),
            "members that are away need a new join token to come back: attic, p i\n");
}

TEST(KeysText, AMemberThatMissesTheNewKeyHasToJoinAgain) {
  const KeyRotation broken{{{"ask", 2, 2, 2, {}}, {"replace", 2, 1, 1, {"cellar: gone"}}}};
  EXPECT_TRUE(rotation_failure(broken).starts_with("those devices missed the new key"));
  EXPECT_FALSE(rotation_failure({}).empty());
}

class NewToken : public testing::Test {
 protected:
  NewToken() {
    std::string pattern = testing::TempDir() + "murmur_token_XXXXXX";
    folder_.emplace(daemon::DataFolder::open(::mkdtemp(pattern.data())).value());
    view_ = {.self = "attic", .gossips = true, .encrypted = true};
    add("cellar", "10.0.0.8:7946", "alive");
    add("attic", "10.0.0.7:7946", "alive");
    view_.members.back().is_self = true;
    view_.members.back().fingerprint = crypto::fingerprint(folder_->identity()->public_key());
    gossip::Keyring ring;
    ring.add(key_).value();
    folder_->save_keyring(ring).value();
  }
  ~NewToken() override {
    std::error_code still_open;  // on Windows
    std::filesystem::remove_all(folder_->path(), still_open);
  }

  void add(std::string name, std::string address, std::string state) {
    view_.members.push_back(
        {.name = std::move(name), .address = std::move(address), .state = std::move(state)});
  }
  [[nodiscard]] std::string refusal() const {
    const auto token = new_token(view_, folder_->path());
    return token ? "made" : token.error().message;
  }

  const gossip::Key key_ = *gossip::Key::from_bytes("0123456789abcdef");
  std::optional<daemon::DataFolder> folder_;  // locked, as by a running node
  http::ClusterView view_;
};

TEST_F(NewToken, HasTheFoldersKeyAndLivingMembers) {
  add("gone", "10.0.0.9:7946", "dead");
  add("odd", "?", "alive");
  const auto token = new_token(view_, folder_->path());
  ASSERT_TRUE(token) << token.error().message;
  EXPECT_EQ(token->key, key_);
  ASSERT_EQ(token->seeds.size(), 2U);
  EXPECT_EQ(to_string(token->seeds[0]), "10.0.0.7:7946");
  EXPECT_EQ(to_string(token->seeds[1]), "10.0.0.8:7946");
}

TEST_F(NewToken, NamesLoopbackOnlyForANodeThatIsMeantToStayThere) {
  view_.members.erase(view_.members.begin());
  view_.members.front().address = "127.0.0.1:7946";
  EXPECT_TRUE(new_token(view_, folder_->path()).value().seeds.empty());
  folder_->save_last_start({.gossip_address = "127.0.0.1"}).value();
  EXPECT_EQ(new_token(view_, folder_->path()).value().seeds.size(), 1U);
}

TEST_F(NewToken, NamesAsManyMembersAsFit) {
  for (int i = 0; i < 20; ++i) { add("more", "10.0.1.7:" + std::to_string(7000 + i), "alive"); }
  EXPECT_EQ(new_token(view_, folder_->path())->seeds.size(), gossip::JoinToken::kSeedsMax);
}

TEST_F(NewToken, TheFolderOfAnotherNodeIsRefused) {
  view_.members[1].fingerprint = "another";
  EXPECT_NE(refusal().find("is not this node's folder"), std::string::npos) << refusal();
}

TEST_F(NewToken, ANodeThatMissedAChangeOfTheKeyHasNone) {
  view_.missed_key_change = true;
  EXPECT_NE(refusal().find("run murmur keys token on another device"), std::string::npos);
}

TEST_F(NewToken, IsInDoubtIfAllOtherMembersAreAway) {
  EXPECT_EQ(doubt_about_token(view_, folder_->path()), "");
  view_.members.front().state = "dead";
  EXPECT_EQ(doubt_about_token(view_, folder_->path()), "") << "there never was another member";
  folder_->save_known_members(std::vector{*gossip::Endpoint::from_bytes("\x0a\1\1\x08", 7946)})
      .value();
  EXPECT_NE(doubt_about_token(view_, folder_->path()).find("no other member answers now"),
            std::string::npos);
  view_.members.front().state = "alive";
  EXPECT_EQ(doubt_about_token(view_, folder_->path()), "");
}

TEST_F(NewToken, WithoutAClusterOrAKeyThereIsNone) {
  ASSERT_TRUE(folder_->forget_cluster());
  EXPECT_NE(refusal().find("has no key"), std::string::npos) << refusal();
  view_.members.clear();
  EXPECT_NE(refusal().find("still loading"), std::string::npos) << refusal();
  view_.gossips = false;
  EXPECT_NE(refusal().find("is not in a cluster"), std::string::npos) << refusal();
}

}  // namespace
}  // namespace murmur::cli
