#include "server/http/gate.h"

#include <gtest/gtest.h>

#include "server/http/test_support.h"

namespace murmur::http {
namespace {

Request post_to(std::string host) {
  Request request;
  request.method = "POST";
  request.path = "/v1/chat/completions";
  request.host = std::move(host);
  return request;
}

unsigned status(const Request& request, bool on_loopback = true) {
  const auto refused = refusal(request, on_loopback);
  return refused ? refused->status : 200;
}

TEST(Gate, OnLoopbackTheHostIsAnAddressOrLocalhost) {
  for (const char* host :
       {"127.0.0.1:8080", "localhost", "LOCALHOST:1", "[::1]:80", "[::1]", "192.168.1.7", ""}) {
    EXPECT_EQ(status(post_to(host)), 200U) << host;
  }
  for (const char* host :
       {"attacker.example", "attacker.example:8080", "localhost.attacker.example",
        "127.0.0.1.attacker.example", "[", "[::1", ":", " "}) {
    EXPECT_EQ(status(post_to(host)), 403U) << host;
  }
}

TEST(Gate, OnLoopbackNamesThatNoWebSiteCanHaveAreAccepted) {
  for (const char* host : {"host.docker.internal:8411", "host.containers.internal",
                           "Host.Docker.Internal", "murmur.localhost:8411"}) {
    EXPECT_EQ(status(post_to(host)), 200U) << host;
  }
  for (const char* host : {"host.docker.internal.attacker.example", "docker.internal",
                           "host.attacker.example", "notlocalhost"}) {
    EXPECT_EQ(status(post_to(host)), 403U) << host;
  }
}

TEST(Gate, TheOwnersNamesAreAcceptedAndTheRefusalOfOthersSaysHow) {
  const std::vector<std::string> own{"llm.home.lan"};
  EXPECT_FALSE(refusal(post_to("LLM.home.lan:8411"), true, {}, own));
  const auto refused = refusal(post_to("Desk.tail1234.ts.net:8411"), true, {}, own);
  ASSERT_TRUE(refused);
  EXPECT_EQ(refused->code, "host_not_allowed");
  EXPECT_TRUE(refused->message.ends_with("start the node with --host-name desk.tail1234.ts.net"));
}

TEST(Gate, AHostNameHasNoSchemeAndNoPort) {
  EXPECT_EQ(parse_host_name("Desk.Example").value(), "desk.example");
  for (const char* text : {"", "*", "http://desk", "desk:8411", "desk/v1", "d\xc3\xa9sk"}) {
    EXPECT_FALSE(parse_host_name(text)) << text;
  }
}

TEST(Gate, OnOtherAddressesAnyHostIsAccepted) {
  EXPECT_EQ(status(post_to("node7.example"), /*on_loopback=*/false), 200U);
}

TEST(Gate, APageOfAnotherOriginIsRefused) {
  Request request = post_to("localhost:8080");
  request.origin = "http://localhost:8080";
  EXPECT_EQ(status(request), 200U);
  for (const char* origin : {"http://attacker.example", "null", "http://localhost:9090",
                             "localhost:8080", "://", "http://"}) {
    request.origin = origin;
    EXPECT_EQ(status(request), 403U) << origin;
  }
}

TEST(Gate, ABrowserMustSendJson) {
  Request request = post_to("localhost");
  request.is_from_browser = true;
  for (const char* type : {"application/json", "application/json; charset=utf-8",
                           "Application/JSON ;charset=utf-8", ""}) {
    request.content_type = type;
    EXPECT_EQ(status(request), 200U) << type;
  }
  for (const char* type : {"text/plain", "application/x-www-form-urlencoded", "application/json2",
                           "text/plain; application/json", ";"}) {
    request.content_type = type;
    EXPECT_EQ(status(request), 415U) << type;
  }
}

TEST(Gate, OtherProgramsMaySendAnyType) {
  Request request = post_to("localhost");
  request.content_type = "application/x-www-form-urlencoded";  // curl -d
  EXPECT_EQ(status(request), 200U);
}

}  // namespace
}  // namespace murmur::http

namespace murmur::http::testing {
namespace {

// Which requests are accepted with keys, and what the others get.

const std::string kKey = "correct-horse-battery-staple";
const std::string kBearer = "Authorization: Bearer " + kKey + "\r\n";

std::string error_of(std::string_view text) {
  const auto keys = parse_api_keys(text);
  return keys ? "" : keys.error().message;
}

TEST(ApiKeyFile, HasOneKeyALineAndComments) {
  const auto keys = parse_api_keys("# ours\n\n  0123456789abcdef \r\n#x\nfedcba9876543210");
  ASSERT_TRUE(keys) << keys.error().message;
  EXPECT_EQ(*keys, (std::vector<std::string>{"0123456789abcdef", "fedcba9876543210"}));
}

TEST(ApiKeyFile, ErrorsNameTheLineAndNoKey) {
  EXPECT_TRUE(error_of("# nothing\n").starts_with("it contains no key"));
  EXPECT_TRUE(error_of("").starts_with("it contains no key"));
  EXPECT_EQ(error_of("0123456789abcdef\n0123456789abcde"),
            "line 2: a key must have 16 to 512 characters; this one has 15");
  EXPECT_EQ(error_of("two words in one line"),
            "line 1: a key must consist of visible ASCII characters, without spaces");
  EXPECT_NE(error_of(std::string(513, 'x')), "");
  EXPECT_NE(error_of("0123456789abcd\xc3\xa4\xc3\xa4"), "");
}

TEST(ApiKeys, HoldOnlyTheKeysTheyWereGiven) {
  EXPECT_FALSE(ApiKeys().needed());
  const ApiKeys keys({kKey, "another-key-of-ours"});
  EXPECT_TRUE(keys.needed());
  EXPECT_TRUE(keys.hold(kKey));
  EXPECT_TRUE(keys.hold("another-key-of-ours"));
  for (const std::string& wrong : {std::string(), kKey + "x", kKey.substr(1), " " + kKey}) {
    EXPECT_FALSE(keys.hold(wrong)) << wrong;
  }
}

class KeyedServer : public ServerTest {
 protected:
  KeyedServer() { config_.keys = ApiKeys({kKey}); }
  Seen answer_to(const std::string& request) {
    Client client = connect();
    client.send(request);
    return client.read_response();
  }
};

TEST_F(KeyedServer, EveryRouteButHealthIs401WithoutAKey) {
  serve();
  for (const std::string& request :
       {get("/v1/models"), get("/metrics"), get("/murmur/peers"), get("/murmur/keys"),
        get("/nowhere"), post(chat("murmur")), post(chat("local"), kProposeHeaders),
        post_nothing("/murmur/leave", "Content-Type: application/json\r\n")}) {
    const Seen seen = answer_to(request);
    EXPECT_EQ(seen.status, 401U) << request;
    EXPECT_EQ(seen.headers.at("www-authenticate"), "Bearer");
    EXPECT_NE(seen.body.find("\"invalid_api_key\""), std::string::npos) << seen.body;
    EXPECT_NE(seen.body.find("\"authentication_error\""), std::string::npos) << seen.body;
    EXPECT_NE(seen.body.find("requires a key"), std::string::npos) << seen.body;
  }
  EXPECT_EQ(service_.prompts + service_.proposals, 0U);
  EXPECT_FALSE(cluster_.leaving);
}

TEST_F(KeyedServer, AKeyIsAcceptedInEitherHeader) {
  serve();
  for (const std::string& header :
       {kBearer, "authorization: bearer   " + kKey + "\r\n", "x-api-key: " + kKey + "\r\n",
        "Authorization: Bearer not-a-key-of-this-node\r\nX-Api-Key: " + kKey + "\r\n"}) {
    EXPECT_EQ(answer_to("GET /v1/models HTTP/1.1\r\nHost: localhost\r\n" + header + "\r\n").status,
              200U)
        << header;
  }
}

TEST_F(KeyedServer, AWrongKeyIsRefusedAndNotRepeated) {
  serve();
  for (const std::string& header :
       {std::string("Authorization: Bearer wrong-wrong-wrong-wrong\r\n"),
        "Authorization: Basic " + kKey + "\r\n", "Authorization: " + kKey + "\r\n",
        "Authorization: Bearer " + kKey + "x\r\n", std::string("X-Api-Key:\r\n") + "x: y\r\n"}) {
    const Seen seen = answer_to("GET /v1/models HTTP/1.1\r\nHost: localhost\r\n" + header + "\r\n");
    EXPECT_EQ(seen.status, 401U) << header;
    EXPECT_EQ(seen.body.find("wrong-wrong"), std::string::npos);
  }
}

TEST_F(KeyedServer, AnthropicsRouteHasAnthropicsFormOfErrors) {
  serve();
  const Seen seen = answer_to(
      "POST /v1/messages HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
      "Content-Length: 2\r\n\r\n{}");
  EXPECT_EQ(seen.status, 401U);
  EXPECT_NE(seen.body.find("\"authentication_error\""), std::string::npos) << seen.body;
}

TEST_F(KeyedServer, ABodyWithoutAKeyIsNotWaitedFor) {
  serve();
  Client client = connect();
  client.send(
      "POST /v1/chat/completions HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1000\r\n\r\n");
  EXPECT_EQ(client.read_response().status, 401U);
  EXPECT_TRUE(client.sees_close());
}

TEST_F(KeyedServer, HealthWithoutAKeyTellsOnlyWhetherTheNodeIsWell) {
  serve();
  const Seen strangers = answer_to(get("/health"));
  EXPECT_EQ(strangers.status, 200U);
  EXPECT_EQ(strangers.body, R"({"status":"ok"})");
  const Seen owners = answer_to("GET /health HTTP/1.1\r\nHost: localhost\r\n" + kBearer + "\r\n");
  EXPECT_NE(owners.body.find("\"n1\""), std::string::npos) << owners.body;
  service_.current.draining = true;
  EXPECT_EQ(answer_to(get("/v1/health")).status, 503U);
}

// Pages of other origins may use the node only if its owner names them.

const std::string kPage = "Origin: https://app.example\r\n";
const std::string kOtherPage = "Origin: https://app.example.attacker.example\r\n";
const std::string kPreflight =
    "Access-Control-Request-Method: POST\r\n"
    "Access-Control-Request-Headers: authorization,content-type,x-stainless-os\r\n";

TEST(Origin, IsASchemeAHostAndAPort) {
  EXPECT_EQ(*parse_origin("HTTPS://App.Example"), "https://app.example");
  EXPECT_EQ(*parse_origin("http://localhost:3000"), "http://localhost:3000");
  EXPECT_EQ(*parse_origin("http://[::1]:3000"), "http://[::1]:3000");
  EXPECT_EQ(*parse_origin("tauri://localhost"), "tauri://localhost");
  for (const char* wrong : {"*", "null", "", "app.example", "https://", "://x", "https://x/",
                            "https://x/y", "https://x y", "https://*.x", "https://x\r\nA: b"}) {
    EXPECT_FALSE(parse_origin(wrong)) << wrong;
  }
}

class CrossOrigin : public ServerTest {
 protected:
  CrossOrigin() { config_.origins = AllowedOrigins({"https://app.example"}); }
  Seen answer_to(const std::string& request) {
    Client client = connect();
    client.send(request);
    return client.read_response();
  }
  Seen preflight(const std::string& path, const std::string& origin) {
    return answer_to("OPTIONS " + path + " HTTP/1.1\r\nHost: localhost\r\n" + origin + kPreflight +
                     "\r\n");
  }
};

TEST_F(CrossOrigin, AnAllowedPageMaySendRequestsAndReadTheAnswer) {
  service_.at_once = [](ReplySink& sink) {
    sink.on_piece({.text = "Blue."});
    sink.on_end(prompt::GenerationEnd{});
  };
  serve();
  for (const char* more : {"", ",\"stream\":true"}) {
    const Seen seen = answer_to(post(chat("murmur", more), kPage));
    EXPECT_EQ(seen.status, 200U);
    EXPECT_NE(seen.body.find("Blue."), std::string::npos);
    EXPECT_EQ(seen.headers.at("access-control-allow-origin"), "https://app.example");
    EXPECT_EQ(seen.headers.at("vary"), "Origin");
    EXPECT_EQ(seen.headers.count("access-control-allow-credentials"), 0U);
  }
}

TEST_F(CrossOrigin, ItsPreflightNeedsNoKey) {
  config_.keys = ApiKeys({"a-key-that-nobody-has"});
  serve();
  const Seen seen = preflight("/v1/chat/completions", kPage);
  EXPECT_EQ(seen.status, 200U);
  EXPECT_EQ(seen.body, "");
  EXPECT_EQ(seen.headers.at("access-control-allow-origin"), "https://app.example");
  EXPECT_EQ(seen.headers.at("access-control-allow-methods"), "GET, HEAD, POST, DELETE");
  EXPECT_EQ(seen.headers.at("access-control-allow-headers"),
            "authorization,content-type,x-stainless-os");
  const Seen without_key = answer_to(post(chat("murmur"), kPage));
  EXPECT_EQ(without_key.status, 401U);
  EXPECT_EQ(without_key.headers.at("access-control-allow-origin"), "https://app.example");
}

TEST_F(CrossOrigin, AnyOtherPageIsStillRefused) {
  serve();
  for (const Seen& seen : {preflight("/v1/chat/completions", kOtherPage),
                           preflight("/v1/chat/completions", "Origin: null\r\n"),
                           answer_to(post(chat("murmur"), kOtherPage))}) {
    EXPECT_EQ(seen.status, 403U);
    EXPECT_EQ(seen.headers.count("access-control-allow-origin"), 0U);
    EXPECT_EQ(seen.headers.at("vary"), "Origin");
  }
  EXPECT_EQ(service_.prompts, 0U);
}

TEST_F(CrossOrigin, TheOwnersRoutesAreClosedToAllPages) {
  serve();
  EXPECT_EQ(preflight("/murmur/leave", kPage).status, 403U);
  EXPECT_EQ(answer_to(post_nothing("/murmur/leave", kPage)).status, 403U);
  EXPECT_EQ(answer_to("GET /murmur/peers HTTP/1.1\r\nHost: localhost\r\n" + kPage + "\r\n").status,
            403U);
  EXPECT_FALSE(cluster_.leaving);
}

TEST_F(CrossOrigin, ARebindingPageIsRefusedEvenWithAnAllowedOrigin) {
  serve();
  EXPECT_EQ(answer_to("GET /v1/models HTTP/1.1\r\nHost: app.example\r\n" + kPage + "\r\n").status,
            403U);
}

TEST_F(CrossOrigin, WithoutAllowedPagesThereAreNoOriginHeaders) {
  config_.origins = {};
  serve();
  const Seen refused = preflight("/v1/chat/completions", kPage);
  EXPECT_EQ(refused.status, 403U);
  EXPECT_EQ(refused.headers.count("vary"), 0U);
  EXPECT_EQ(answer_to(get("/health")).headers.count("vary"), 0U);
}

}  // namespace
}  // namespace murmur::http::testing
