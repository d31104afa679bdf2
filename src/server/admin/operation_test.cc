#include "server/admin/operation.h"

#include <gtest/gtest.h>

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include "server/http/test_support.h"

// The owner's operations, over real connections.
namespace murmur::http::testing {
namespace {

constexpr std::string_view kJson = "Content-Type: application/json\r\n";

class OperationTest : public ServerTest {};

TEST_F(OperationTest, PeersAreAllMembersThatTheNodeKnows) {
  cluster_.current.self = "attic";
  cluster_.current.gossips = true;
  cluster_.current.members = {
      {.name = "attic", .state = "alive", .is_self = true, .load = wire::Load{}},
      {.name = "\xff", .state = "dead"}};
  serve();
  Client client = connect();
  client.send(get("/murmur/peers"));
  const auto body = json_of(client.read_response());
  EXPECT_EQ(body.at("self"), "attic");
  EXPECT_EQ(body.at("members").at(0).at("self"), true);
  EXPECT_EQ(body.at("members").at(0).at("load").at("waiting"), 0);
  EXPECT_EQ(body.at("members").at(0).at("round_trip_ms"), nullptr);
  EXPECT_EQ(body.at("members").at(1).at("name"), "\xef\xbf\xbd") << "bytes that are no text";
  EXPECT_EQ(body.at("members").at(1).at("load"), nullptr);
}

TEST_F(OperationTest, LeavingIsAnsweredWhenItIsDone) {
  serve();
  Client client = connect();
  client.send(post_nothing("/murmur/leave", kJson));
  ASSERT_TRUE(eventually([&] { return cluster_.leaving != nullptr; }));
  cluster_.leaving(Result<void>());
  const Seen seen = client.read_response();
  EXPECT_EQ(seen.status, 200U);
  EXPECT_EQ(json_of(seen).at("left"), true);
}

TEST_F(OperationTest, TheNodesOwnErrorIsReturned) {
  serve();
  Client client = connect();
  client.send(post_nothing("/murmur/keys/rotate", kJson));
  ASSERT_TRUE(eventually([&] { return cluster_.rotating != nullptr; }));
  cluster_.rotating(Error{"this node is not in a cluster"});
  const Seen seen = client.read_response();
  EXPECT_EQ(seen.status, 409U);
  EXPECT_EQ(json_of(seen).at("error").at("code"), "cluster_refused");
  EXPECT_EQ(json_of(seen).at("error").at("message"), "this node is not in a cluster");
}

TEST_F(OperationTest, AKeyChangeIsReportedStepByStep) {
  serve();
  Client client = connect();
  client.send(post_nothing("/murmur/keys/rotate", kJson));
  ASSERT_TRUE(eventually([&] { return cluster_.rotating != nullptr; }));
  cluster_.rotating(KeyRotation{{{"install", 3, 2, 1, {"cellar: the keyring is full"}}}});
  const auto step = json_of(client.read_response()).at("steps").at(0);
  EXPECT_EQ(step.at("what"), "install");
  EXPECT_EQ(step.at("members"), 3);
  EXPECT_EQ(step.at("answered"), 2);
  EXPECT_EQ(step.at("done"), 1);
  EXPECT_EQ(step.at("failures").at(0), "cellar: the keyring is full");
}

TEST_F(OperationTest, KeysAreListedByFingerprint) {
  serve();
  Client client = connect();
  client.send(get("/murmur/keys"));
  ASSERT_TRUE(eventually([&] { return cluster_.listing != nullptr; }));
  cluster_.listing(KeyListing{{{"5f0a", true}}});
  const auto body = json_of(client.read_response());
  EXPECT_EQ(body.at("keys").at(0).at("fingerprint"), "5f0a");
  EXPECT_EQ(body.at("keys").at(0).at("primary"), true);
}

TEST_F(OperationTest, ADeviceIsAdmittedByItsDigits) {
  cluster_.current.join_requests = {{"pi", "123456"}};
  serve();
  Client client = connect();
  client.send(get("/murmur/peers"));
  const auto request = json_of(client.read_response()).at("join_requests").at(0);
  EXPECT_EQ(request.at("name"), "pi");
  EXPECT_EQ(request.at("digits"), "123456");
  client.send(post_to("/murmur/admit", R"({"digits":"123456"})"));
  EXPECT_EQ(json_of(client.read_response()).at("admitted"), "pi");
  EXPECT_EQ(cluster_.admitted, "123456");
  cluster_.admission = Error{"no device with these digits is waiting"};
  client.send(post_to("/murmur/admit", R"({"digits":"654321"})"));
  EXPECT_EQ(client.read_response().status, 409U);
  for (const char* body : {"{}", R"({"digits":123456})", "digits=123456"}) {
    client.send(post_to("/murmur/admit", body));
    const Seen seen = client.read_response();
    EXPECT_EQ(seen.status, 400U) << body;
    EXPECT_EQ(json_of(seen).at("error").at("param"), "digits");
  }
}

TEST_F(OperationTest, AMemberIsRemovedByName) {
  serve();
  Client client = connect();
  client.send(post_to("/murmur/remove", R"({"member":"old laptop"})"));
  ASSERT_TRUE(eventually([&] { return cluster_.removing != nullptr; }));
  EXPECT_EQ(cluster_.removed, "old laptop");
  cluster_.removing(Removal{"old laptop", 2, {"attic: no answer"}, {"cellar"}});
  const auto body = json_of(client.read_response());
  EXPECT_EQ(body.at("members"), 2);
  EXPECT_EQ(body.at("failures").at(0), "attic: no answer");
  EXPECT_EQ(body.at("away").at(0), "cellar");
}

TEST_F(OperationTest, AMemberIsRenamed) {
  serve();
  Client client = connect();
  cluster_.renamed = Renaming{"pi-0381", "Küche"};
  client.send(post_to("/murmur/rename", R"({"member":"pi","display_name":"Küche "})"));
  EXPECT_EQ(client.read_response().body, R"({"member":"pi-0381","display_name":"Küche"})");
  EXPECT_EQ(cluster_.new_name, (Renaming{"pi", "Küche "}));
  cluster_.renamed = RenameRefusal{RenameRefusal::Why::Taken, "desk has this name"};
  client.send(post_to("/murmur/rename", R"({"display_name":"desk"})"));
  EXPECT_EQ(code_of(client.read_response()), "name_taken");
  for (const char* body : {"{}", R"({"display_name":7})", R"({"member":7,"display_name":""})"}) {
    client.send(post_to("/murmur/rename", body));
    EXPECT_EQ(code_of(client.read_response()), "invalid_value") << body;
  }
  client.send(post_nothing("/murmur/rename", ""));
  EXPECT_EQ(client.read_response().status, 415U);
  client.send(post_to("/murmur/name", R"({"member":"attic","display_name":"x"})"));
  EXPECT_EQ(client.read_response().status, 404U) << "only members may order it";
  EXPECT_EQ(cluster_.new_name, (Renaming{"", "desk"}));
}

TEST_F(OperationTest, APeersPortTakesANewNameButRenamesNobodyElse) {
  config_.proposals_only = true;
  serve();
  Client peer = connect();
  peer.send(post_to("/murmur/name", R"({"member":"attic","display_name":"Dach"})"));
  EXPECT_EQ(peer.read_response().status, 200U);
  peer.send(post_to("/murmur/rename", R"({"member":"pi","display_name":"x"})"));
  EXPECT_EQ(peer.read_response().status, 403U);
  EXPECT_EQ(cluster_.new_name, (Renaming{"attic", "Dach"}));
}

TEST_F(OperationTest, LookingAtThePhonesLinkOpensNothing) {
  serve();
  Client client = connect();
  const auto url_after = [&](const std::string& request) {
    client.send(request);
    return json_of(client.read_response()).at("url");
  };
  EXPECT_EQ(url_after(get("/murmur/phone")), "");
  EXPECT_EQ(url_after(post_to("/murmur/phone", "{}")), "http://10.0.0.7:8411/#key=secret");
  EXPECT_EQ(url_after(post_to("/murmur/phone/renew", "{}")), "http://10.0.0.7:8411/#key=new");
  EXPECT_EQ(url_after(get("/murmur/phone")), "http://10.0.0.7:8411/#key=new");
}

TEST_F(OperationTest, OnlyMembersCanBringANewKey) {
  serve();
  Client user = connect();
  user.send(post_to("/murmur/key", R"({"removed":"pi","key":"AAAA"})"));
  EXPECT_EQ(user.read_response().status, 404U);
  EXPECT_EQ(cluster_.new_key.key, "");
}

TEST_F(OperationTest, APeersPortTakesANewKey) {
  config_.proposals_only = true;
  serve();
  Client peer = connect();
  peer.send(post_to("/murmur/key", R"({"key":"AAAA"})"));
  EXPECT_EQ(peer.read_response().status, 400U) << "who was removed?";
  peer.send(post_to("/murmur/key", R"({"removed":"pi","key":"AAAA"})"));
  EXPECT_EQ(peer.read_response().status, 200U);
  EXPECT_EQ(cluster_.new_key.removed, "pi");
  EXPECT_EQ(cluster_.new_key.key, "AAAA");
  peer.send(post_to("/murmur/key", R"({"removed":"","key":"BBBB"})"));
  EXPECT_EQ(peer.read_response().status, 200U);
  EXPECT_EQ(cluster_.new_key.key, "BBBB");
}

TEST_F(OperationTest, ASlowOperationTimesOutAndTheConnectionStaysOpen) {
  limits_.operation = std::chrono::milliseconds(20);
  serve();
  Client client = connect();
  client.send(post_nothing("/murmur/leave", kJson));
  const Seen seen = client.read_response();
  EXPECT_EQ(seen.status, 504U);
  EXPECT_EQ(code_of(seen), "deadline_exceeded");
  cluster_.leaving(Result<void>());  // late: nobody waits for it
  client.send(get("/health"));
  EXPECT_EQ(client.read_response().status, 200U);
}

TEST_F(OperationTest, AClientThatHangsUpStopsNothing) {
  serve();
  Client client = connect();
  client.send(post_nothing("/murmur/keys/rotate", kJson));
  ASSERT_TRUE(eventually([&] { return cluster_.rotating != nullptr; }));
  client.close();
  EXPECT_TRUE(eventually([&] { return server_->connections() == 0; }));
  cluster_.rotating(KeyRotation{});  // nobody waits for it
}

TEST_F(OperationTest, AWebPageCannotTriggerOne) {
  serve();
  Client client = connect();
  client.send(post_nothing("/murmur/leave", ""));
  EXPECT_EQ(client.read_response().status, 415U);
  client.send(post_nothing("/murmur/leave", "Content-Type: text/plain\r\n"));
  EXPECT_EQ(client.read_response().status, 415U);
  client.send(post_nothing("/murmur/leave", "Origin: http://attacker.example\r\n"));
  EXPECT_EQ(client.read_response().status, 403U);
  EXPECT_EQ(cluster_.leaving, nullptr);
}

TEST_F(OperationTest, OnlyAnOwnersAccountOnThisMachineMayStartOne) {
  Request request;
  request.method = "GET";
  request.path = "/murmur/keys";
  const auto code = [&] { return operation_refusal(request).value_or(openai::ApiError{}).code; };
  EXPECT_EQ(code(), "not_this_machine");
  request.is_here = true;
  EXPECT_EQ(code(), "not_owner");
  request.account = 61502;
  EXPECT_EQ(code(), "not_owner");
  request.account = 0;
  EXPECT_FALSE(operation_refusal(request));
}

TEST_F(OperationTest, APeersPortHasNone) {
  config_.proposals_only = true;
  serve();
  Client client = connect();
  for (const char* path : {"/murmur/peers", "/murmur/keys"}) {
    client.send(get(path));
    EXPECT_EQ(client.read_response().status, 403U) << path;
  }
  for (const char* path : {"/murmur/leave", "/murmur/keys/rotate"}) {
    client.send(post_nothing(path, kJson));
    EXPECT_EQ(client.read_response().status, 403U) << path;
  }
  EXPECT_EQ(cluster_.leaving, nullptr);
}

}  // namespace
}  // namespace murmur::http::testing
