#include "net/endpoint.h"

#include <gtest/gtest.h>

namespace murmur::net {
namespace {

std::string error_of(std::string_view url) {
  const auto endpoint = parse_endpoint(url);
  return endpoint ? "no error" : endpoint.error().message;
}

TEST(Endpoint, IsReadAsPeopleWriteIt) {
  EXPECT_EQ(parse_endpoint("http://pi.local:8080").value(), (Endpoint{"pi.local", 8080, "", ""}));
  EXPECT_EQ(parse_endpoint("pi.local:8080").value(), (Endpoint{"pi.local", 8080, "", ""}));
  EXPECT_EQ(parse_endpoint("10.0.0.2").value(), (Endpoint{"10.0.0.2", 80, "", ""}));
  EXPECT_EQ(parse_endpoint("[::1]:9000").value(), (Endpoint{"::1", 9000, "", ""}));
  EXPECT_EQ(parse_endpoint("HTTP://h:1").value(), (Endpoint{"h", 1, "", ""}));
}

TEST(Endpoint, KeepsTheBasePath) {
  EXPECT_EQ(parse_endpoint("http://h:1/api/llm/").value(), (Endpoint{"h", 1, "", "/api/llm"}));
  EXPECT_EQ(parse_endpoint("http://h:1/").value().base_path, "");
}

TEST(Endpoint, MayBeAUnixSocket) {
  EXPECT_EQ(parse_endpoint("unix:/run/a b.sock").value().socket_path, "/run/a b.sock");
  EXPECT_EQ(parse_endpoint("unix:///run/x.sock").value().socket_path, "/run/x.sock");
}

TEST(Endpoint, IsWrittenAsItIsRead) {
  for (const std::string url : {"http://h:81/v", "http://[::1]:9000", "unix:/run/x.sock"}) {
    EXPECT_EQ(to_string(parse_endpoint(url).value()), url);
  }
}

TEST(Endpoint, NamesItsHostInARequest) {
  EXPECT_EQ(authority(parse_endpoint("http://[::1]:9000/x").value()), "[::1]:9000");
  EXPECT_EQ(authority(parse_endpoint("unix:/x").value()), "localhost");
}

TEST(Endpoint, SaysWhatIsWrong) {
  EXPECT_NE(error_of("https://h:1").find("use http://, or a TLS proxy"), std::string::npos);
  EXPECT_NE(error_of("http://h:0").find("port"), std::string::npos);
  EXPECT_NE(error_of("http://h:65536").find("port"), std::string::npos);
  EXPECT_NE(error_of("http://:80").find("host"), std::string::npos);
  EXPECT_NE(error_of("http://u:p@h:1").find("password"), std::string::npos);
  EXPECT_NE(error_of("http://h:1/a?b=c").find("path"), std::string::npos);
  EXPECT_NE(error_of("unix:relative").find("unix:/path"), std::string::npos);
}

TEST(Endpoint, RefusesInvalidUrls) {
  using namespace std::string_view_literals;
  for (const std::string_view url :
       {""sv, "ftp://h"sv, "http://"sv, "h:port"sv, "a b"sv, "http://h:1\r\nX: y"sv, "[::1"sv,
        "::1"sv, "h\0:1"sv, "http://h:1/a b"sv, "unix:"sv, "unix:/a\0b"sv, "\xff\xfe"sv}) {
    EXPECT_NE(error_of(url), "no error") << url;
  }
  EXPECT_NE(error_of(std::string(5000, 'a')), "no error");
}

std::string read(std::string_view text) {
  const auto parsed = parse_host_port(text);
  if (!parsed) { return parsed.error().message; }
  return parsed->host + " " + (parsed->port ? std::to_string(*parsed->port) : "-");
}

TEST(HostPort, AreReadAsPeopleWriteThem) {
  EXPECT_EQ(read("10.0.0.7"), "10.0.0.7 -");
  EXPECT_EQ(read("10.0.0.7:7946"), "10.0.0.7 7946");
  EXPECT_EQ(read("attic.home:1"), "attic.home 1");
  EXPECT_EQ(read("[fe80::1]:65535"), "fe80::1 65535");
  EXPECT_EQ(read("[::1]"), "::1 -");
  EXPECT_EQ(read("::1"), "::1 -");
}

TEST(HostPort, RefusesInvalidText) {
  for (const char* text : {"", ":7946", "[::1", "[::1]7946", "[]:1", "a b:1", "a/b"}) {
    EXPECT_EQ(read(text), "expected HOST or HOST:PORT") << text;
  }
  for (const char* text : {"a:", "a:0", "a:65536", "a:1x", "a:-1", "[::1]:", "http://x"}) {
    EXPECT_EQ(read(text), "the port must be from 1 to 65535") << text;
  }
  EXPECT_FALSE(parse_host_port(std::string(300, 'a')));
}

TEST(HostPort, AListeningNodeMayUsePortZero) {
  EXPECT_EQ(parse_host_port("10.0.0.7:0", 0)->port, 0);
  EXPECT_FALSE(parse_host_port("10.0.0.7:-0", 0));
}

TEST(HostPort, AreWrittenAsTheyAreRead) {
  EXPECT_EQ(join_host_port("10.0.0.7", 7946), "10.0.0.7:7946");
  EXPECT_EQ(join_host_port("fe80::1", 1), "[fe80::1]:1");
}

TEST(GossipEndpoint, IsForNumericAddresses) {
  EXPECT_EQ(to_string(*gossip_endpoint("10.0.0.7", 7946)), "10.0.0.7:7946");
  EXPECT_EQ(to_string(*gossip_endpoint("fe80::1", 1)), "[fe80::1]:1");
  EXPECT_EQ(gossip_endpoint("attic", 1), std::nullopt);
  EXPECT_EQ(gossip_endpoint("", 1), std::nullopt);
  EXPECT_EQ(gossip_endpoint("fe80::1%1", 1), std::nullopt);
}

TEST(IsLoopback, OnlyLoopbackAddresses) {
  EXPECT_TRUE(is_loopback("127.0.0.1"));
  EXPECT_TRUE(is_loopback("127.9.9.9"));
  EXPECT_TRUE(is_loopback("::1"));
  EXPECT_FALSE(is_loopback("10.0.0.7"));
  EXPECT_FALSE(is_loopback("0.0.0.0"));
  EXPECT_FALSE(is_loopback("localhost"));
}

TEST(ServerUrl, DistinguishesHttpsFromHttpWithTheirUsualPorts) {
  const auto clear = parse_server_url("http://192.168.1.9:11434");
  ASSERT_TRUE(clear.has_value());
  EXPECT_FALSE(clear->is_secure);
  EXPECT_EQ(clear->endpoint.port, 11434);
  EXPECT_EQ(security_of(*clear).index(), 0U);

  const auto secure = parse_server_url("https://llm.example.org");
  ASSERT_TRUE(secure.has_value()) << secure.error().message;
  EXPECT_EQ(secure->endpoint.port, 443);
  EXPECT_EQ(secure->endpoint.base_path, "");
  EXPECT_EQ(to_string(*secure), "https://llm.example.org:443");
  const TransportSecurity security = security_of(*secure);
  ASSERT_TRUE(std::holds_alternative<TlsHost>(security));
  EXPECT_EQ(std::get<TlsHost>(security).name, "llm.example.org");
}

TEST(ServerUrl, DropsTheVersionThatEveryTargetHas) {
  EXPECT_EQ(parse_server_url("http://127.0.0.1:1234/v1")->endpoint.base_path, "");
  EXPECT_EQ(parse_server_url("http://127.0.0.1:1234/v1/")->endpoint.base_path, "");
  EXPECT_EQ(parse_server_url("https://a.example/proxy/v1")->endpoint.base_path, "/proxy");
  EXPECT_EQ(parse_server_url("http://127.0.0.1:1234/nav1")->endpoint.base_path, "/nav1");
  EXPECT_EQ(parse_server_url("https://a.example/v1/chat/completions")->endpoint.base_path, "");
  EXPECT_EQ(parse_server_url("http://a.example/models/v1")->endpoint.base_path, "/models");
}

TEST(ServerUrl, TellsWhereAKeyMayBeSent) {
  EXPECT_TRUE(keeps_secrets(*parse_server_url("https://a.example")));
  EXPECT_TRUE(keeps_secrets(*parse_server_url("http://127.0.0.1:1234")));
  EXPECT_TRUE(keeps_secrets(*parse_server_url("http://localhost:1234")));
  EXPECT_TRUE(keeps_secrets(*parse_server_url("unix:/run/engine.sock")));
  EXPECT_FALSE(keeps_secrets(*parse_server_url("http://192.168.1.9:1234")));
}

TEST(ServerUrl, RefusesInvalidUrls) {
  for (const char* const bad : {"", "ftp://a", "https://", "http://a:0", "https://a/?key=1"}) {
    EXPECT_FALSE(parse_server_url(bad).has_value()) << bad;
  }
}

}  // namespace
}  // namespace murmur::net
