// The page that a browser gets, and the events that it follows.
#include "server/admin/page.h"

#include <gtest/gtest.h>

#include "server/http/test_support.h"

namespace murmur::http::testing {
namespace {

std::string get_as_browser(const std::string& path) {
  return "GET " + path + " HTTP/1.1\r\nHost: localhost\r\nAccept: text/html,*/*;q=0.8\r\n\r\n";
}

class PageTest : public ServerTest {
 protected:
  void SetUp() override {
    if (page_files().empty()) { GTEST_SKIP() << "built without npm, so there is no page"; }
  }
};

TEST_F(PageTest, ABrowserGetsThePageAndOthersAFewLines) {
  serve();
  Client client = connect();
  client.send(get_as_browser("/"));
  const Seen page = client.read_response();
  EXPECT_EQ(page.headers.at("content-type"), "text/html; charset=utf-8");
  EXPECT_EQ(page.headers.at("content-encoding"), "gzip");
  EXPECT_NE(page.headers.at("content-security-policy").find("script-src 'self'"),
            std::string::npos);
  client.send(get("/"));
  EXPECT_NE(client.read_response().body.find("Base URL for OpenAI's clients"), std::string::npos);
}

TEST_F(PageTest, ItsFilesMayBeKeptAndNeedNoKey) {
  config_.keys = ApiKeys({"correct-horse-battery"});
  serve();
  Client client = connect();
  for (const PageFile& file : page_files()) {
    client.send(get("/page/" + std::string(file.name)));
    const Seen seen = client.read_response();
    EXPECT_EQ(seen.status, 200U) << file.name;
    EXPECT_EQ(seen.body, file.gzip) << file.name;
  }
  client.send(get("/page/nothing.js"));
  EXPECT_EQ(client.read_response().status, 404U);
  for (const char* closed : {"/", "/murmur/events", "/murmur/peers"}) {
    Client refused = connect();
    refused.send(get(closed));
    EXPECT_EQ(refused.read_response().status, 401U) << closed;
  }
}

TEST_F(ServerTest, EventsTellOnlyWhatHasChanged) {
  cluster_.current = {.self = "n1", .gossips = true, .members = {{.name = "n1"}, {.name = "pi"}}};
  serve();
  Client client = connect();
  client.send(get("/murmur/events"));
  EXPECT_NE(client.read_until("event: health\ndata: {\"status\":\"ok\"").size(), 0U);
  EXPECT_NE(client.read_until("\"name\":\"pi\"").size(), 0U);
  client.read_until("\n\n");

  cluster_.current.members[0].last_heard = std::chrono::seconds(1);  // this always changes
  cluster_.current.members[1].state = "suspect";
  const std::string change = client.read_until("\n\n");
  EXPECT_EQ(change.find("\"name\":\"n1\""), std::string::npos);
  EXPECT_NE(change.find("\"state\":\"suspect\""), std::string::npos);

  cluster_.current.members.pop_back();
  EXPECT_NE(client.read_until("\"gone\":[\"pi\"]").size(), 0U);
  service_.current.draining = true;
  EXPECT_NE(client.read_until("\r\n0\r\n\r\n").size(), 0U) << "a stopping node ends them";
}

}  // namespace
}  // namespace murmur::http::testing
