// Changing the keys of a cluster: requests from others, and requests to all.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "base/encoding.h"
#include "cluster/gossip/serf_messages.h"
#include "cluster/membership/rules_test_support.h"

namespace murmur::membership {
namespace {

using gossip::Query;

constexpr std::string_view kNewKey = "another key.....";

// Requests from others.

struct Answered {
  bool done = false;
  std::string message;
  std::vector<std::string> keys;
  std::string primary;
};

/// A node that knows one agent, which asks it to change its keys.
class Keys : public Rules {
 protected:
  explicit Keys(bool keyed = true) : Rules("meta", keyed) { know_alice(); }

  void hear_query(std::string_view name, std::string_view payload,
                  const gossip::Endpoint& from = endpoint(2)) {
    const Query query{.time = ++time_,
                      .id = 77,
                      .from = from,
                      .from_node = "alice",
                      .timeout = 5s,
                      .name = name,
                      .payload = payload};
    sent_.clear();
    gossip::append_serf_message(query, sent_);
    hear(gossip::User{sent_});
  }
  static std::string request(std::string_view key) {
    std::string payload;
    gossip::append_key_request(key, payload);
    return payload;
  }
  [[nodiscard]] std::optional<ChangeKeys> ordered() const {
    for (const Action& action : out_.actions) {
      if (const auto* order = std::get_if<ChangeKeys>(&action)) { return *order; }
    }
    return std::nullopt;
  }
  /// Returns the answer of the last step to alice.
  [[nodiscard]] std::optional<Answered> answered() const {
    for (const Action& action : out_.actions) {
      const auto* order = std::get_if<SendDatagram>(&action);
      if (order == nullptr) { continue; }
      const auto user = std::get<gossip::User>(*gossip::decode_message(order->bytes));
      EXPECT_LE(user.bytes.size(), KeyChanges::kResponseBytesMax);
      const auto response =
          std::get<gossip::QueryResponse>(*gossip::decode_serf_message(user.bytes));
      EXPECT_EQ(order->to, endpoint(2));
      EXPECT_EQ(response.id, 77U);
      EXPECT_EQ(response.time, time_);
      const auto keys = *gossip::decode_key_response(response.payload);
      return Answered{keys.done,
                      std::string(keys.message),
                      {keys.keys.begin(), keys.keys.end()},
                      std::string(keys.primary_key)};
    }
    return std::nullopt;
  }

  /// Returns the node's own query, as it is sent next.
  [[nodiscard]] Query query_sent() {
    pass(lan().gossip_interval);
    for (const Action& action : out_.actions) {
      const auto* order = std::get_if<SendDatagram>(&action);
      if (order == nullptr) { continue; }
      for (const gossip::Message& message : decoder_.decode(order->bytes)) {
        const auto* user = std::get_if<gossip::User>(&message);
        if (user == nullptr) { continue; }
        const auto said = *gossip::decode_serf_message(user->bytes);
        if (const auto* query = std::get_if<Query>(&said)) { return *query; }
      }
    }
    ADD_FAILURE() << "no query went out";
    return {};
  }

  gossip::DatagramDecoder decoder_;
  gossip::LamportTime time_ = 0;
  std::string sent_;
};

class KeysWithoutAKey : public Keys {
 protected:
  KeysWithoutAKey() : Keys(false) {}
};

TEST_F(Keys, AChangeIsOrderedAndThenAnswered) {
  const std::vector<std::pair<std::string_view, KeyChange>> kinds = {
      {gossip::kInstallKeyQuery, KeyChange::Install},
      {gossip::kUseKeyQuery, KeyChange::Use},
      {gossip::kRemoveKeyQuery, KeyChange::Remove}};
  for (const auto& [name, change] : kinds) {
    hear_query(name, request(kNewKey));
    const auto order = ordered();
    ASSERT_TRUE(order.has_value()) << name;
    EXPECT_EQ(order->change, change);
    EXPECT_EQ(order->key, kNewKey);
    EXPECT_FALSE(answered().has_value());
    tell(KeysChanged{.request = order->request, .done = true});
    EXPECT_TRUE(answered().value().done);
    tell(KeysChanged{.request = order->request, .done = true});
    EXPECT_FALSE(answered().has_value()) << "one answer to one question";
  }
}

TEST_F(Keys, AnswersWhyAChangeFailed) {
  hear_query(gossip::kUseKeyQuery, request(kNewKey));
  tell(KeysChanged{.request = ordered()->request, .message = "no such key"});
  EXPECT_FALSE(answered().value().done);
  EXPECT_EQ(answered()->message, "no such key");
}

TEST_F(Keys, AListNamesAllKeys) {
  hear_query(gossip::kListKeysQuery, request(""));
  const auto order = ordered();
  ASSERT_TRUE(order.has_value());
  EXPECT_EQ(order->change, KeyChange::List);
  tell(KeysChanged{.request = order->request,
                   .done = true,
                   .keys = {"first key", "second key"},
                   .primary = "first key"});
  const Answered answer = answered().value();
  EXPECT_TRUE(answer.done);
  EXPECT_EQ(answer.keys, (std::vector{to_base64("first key"), to_base64("second key")}));
  EXPECT_EQ(answer.primary, to_base64("first key"));
}

TEST_F(Keys, AListThatIsTooLongForADatagramIsCut) {
  hear_query(gossip::kListKeysQuery, "");
  tell(KeysChanged{.request = ordered()->request,
                   .done = true,
                   .keys = std::vector<std::string>(40, std::string(32, 'k')),
                   .primary = std::string(32, 'k')});
  const Answered answer = answered().value();
  EXPECT_TRUE(answer.done);
  EXPECT_EQ(answer.keys.size(), 17U);
  EXPECT_EQ(answer.message, "truncated key list response, showing first 17 of 40 keys");
}

TEST_F(Keys, AnInvalidRequestIsRefusedAtOnce) {
  const std::string whole = request(kNewKey);
  for (std::size_t size = 0; size < whole.size(); ++size) {
    hear_query(gossip::kInstallKeyQuery, whole.substr(0, size));
    EXPECT_FALSE(ordered().has_value()) << size;
    EXPECT_FALSE(answered().value().done) << size;
  }
  hear_query(gossip::kInstallKeyQuery, request("too short"));
  EXPECT_FALSE(ordered().has_value());
  EXPECT_EQ(answered().value().message, "a key has 16, 24 or 32 bytes, not 9");
}

TEST_F(KeysWithoutAKey, NothingIsChangedWithoutAKeyring) {
  hear_query(gossip::kInstallKeyQuery, request(kNewKey));
  EXPECT_FALSE(ordered().has_value());
  EXPECT_EQ(answered().value().message, "No keyring to modify (encryption not enabled)");
  hear_query(gossip::kListKeysQuery, request(""));
  EXPECT_FALSE(ordered().has_value());
  EXPECT_EQ(answered().value().message, "Keyring is empty (encryption not enabled)");
}

TEST_F(Keys, ARequestThatIsReplayedChangesNothing) {
  hear_query(gossip::kInstallKeyQuery, request(kNewKey));
  ASSERT_TRUE(ordered().has_value());
  hear(gossip::User{sent_});
  EXPECT_FALSE(ordered().has_value());
}

TEST_F(Keys, ARequestFromANonMemberChangesNothing) {
  hear_query(gossip::kInstallKeyQuery, request(kNewKey), endpoint(66));
  EXPECT_TRUE(out_.actions.empty());
}

TEST_F(Keys, AnAskerThatGaveUpGetsNoAnswer) {
  hear_query(gossip::kInstallKeyQuery, request(kNewKey));
  const KeyRequestId request = ordered()->request;
  pass(5s + 1ms);
  tell(KeysChanged{.request = request, .done = true});
  EXPECT_FALSE(answered().has_value());
}

TEST_F(Keys, ASlowDriverIsNotOverloaded) {
  for (std::size_t i = 0; i < KeyChanges::kPendingMax; ++i) {
    hear_query(gossip::kInstallKeyQuery, request(kNewKey));
    EXPECT_TRUE(ordered().has_value());
  }
  hear_query(gossip::kInstallKeyQuery, request(kNewKey));
  EXPECT_FALSE(ordered().has_value());
  EXPECT_EQ(answered().value().message, "too many changes at a time");
}

TEST_F(Keys, OnlyMembersAnswerAndOnlyOnce) {
  tell(KeyListWanted{});
  const KeyRequestId own = ordered()->request;
  const Query query = query_sent();
  const auto answer_as = [&](std::string_view name, std::uint32_t id) {
    std::string payload;
    gossip::append_key_response({.done = true}, payload);
    std::string bytes;
    gossip::append_serf_message(gossip::QueryResponse{query.time, id, name, 0, payload}, bytes);
    hear(gossip::User{bytes});
  };
  answer_as("eve", query.id);
  answer_as("me", query.id);
  answer_as("alice", query.id + 1);
  tell(KeysChanged{.request = own, .done = true});
  EXPECT_FALSE(told<KeysListed>());
  answer_as("alice", query.id);
  ASSERT_TRUE(told<KeysListed>());
  EXPECT_EQ(std::get<KeysListed>(out_.notices.at(0)).answered, 2U);
}

// Requests to all.

class KeysOfAll : public testing::Test {
 protected:
  KeysOfAll() : cluster_(lan()) {
    cluster_.keyed = true;
    cluster_.grow(5);
  }

  /// Asks all members, and waits for the end.
  KeysListed ask(std::size_t asker = 0) {
    const std::size_t before = cluster_.count<KeysListed>(asker);
    cluster_.tell(asker, KeyListWanted{});
    EXPECT_TRUE(
        cluster_.run_until([&] { return cluster_.count<KeysListed>(asker) > before; }, 10s));
    return last(asker);
  }
  KeysListed last(std::size_t asker) {
    KeysListed found;
    for (const Notice& notice : cluster_.notices[asker]) {
      if (const auto* ended = std::get_if<KeysListed>(&notice)) { found = *ended; }
    }
    return found;
  }

  Cluster cluster_;
};

TEST_F(KeysOfAll, AreCountedByAList) {
  cluster_.ring(3).add(*gossip::Key::from_bytes(kNewKey)).value();
  const KeysListed ended = ask();
  EXPECT_EQ(ended.done, 5U);
  EXPECT_EQ(ended.keys.at(to_base64(Cluster::kFirstKey)), 5U);
  EXPECT_EQ(ended.keys.at(to_base64(kNewKey)), 1U);
}

TEST_F(KeysOfAll, ASilentMemberIsAwaitedAsLongAsBySerf) {
  cluster_.kill(4);
  const Instant asked = cluster_.now();
  const KeysListed ended = ask();
  EXPECT_EQ(cluster_.now() - asked, query_timeout(lan(), 5));
  EXPECT_EQ(query_timeout(lan(), 5), 3200ms);
  EXPECT_EQ(ended.members, 5U);
  EXPECT_EQ(ended.answered, 4U);
  EXPECT_EQ(ended.done, 4U);
}

TEST_F(KeysOfAll, AreListedByOneQueryAtATime) {
  cluster_.kill(4);
  cluster_.tell(0, KeyListWanted{});
  cluster_.tell(0, KeyListWanted{});
  EXPECT_EQ(last(0).failures, std::vector<std::string>{"the members are being asked already"});
  cluster_.run_for(5s);
  EXPECT_EQ(last(0).answered, 4U);
}

TEST_F(KeysOfAll, AreNotListedByANodeThatLeaves) {
  cluster_.tell(1, LeaveWanted{});
  EXPECT_EQ(ask(1).failures, std::vector<std::string>{"this node is leaving"});
}

TEST(KeysOfNobody, CannotBeListed) {
  Cluster cluster(lan());
  cluster.grow(2);
  cluster.tell(0, KeyListWanted{});
  const auto& ended = std::get<KeysListed>(cluster.notices[0].back());
  EXPECT_EQ(ended.failures,
            std::vector<std::string>{"Keyring is empty (encryption not enabled)"});
}

}  // namespace
}  // namespace murmur::membership
