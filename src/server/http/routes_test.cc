#include "server/http/routes.h"

#include <gtest/gtest.h>

namespace murmur::http {
namespace {

Request request(std::string method, std::string_view target) {
  Request made;
  made.method = std::move(method);
  made.path = path_of(target);
  return made;
}

TEST(Routes, AQueryOrAnAbsoluteTargetHasTheSameRoute) {
  for (const char* target : {"/health", "/health?verbose=1", "http://127.0.0.1:80/health",
                             "http://127.0.0.1/health#x"}) {
    const auto endpoint = route(request("GET", target));
    ASSERT_TRUE(endpoint) << target;
    EXPECT_EQ(*endpoint, Endpoint::Health);
  }
}

TEST(Routes, AnUnknownPathIsNamed) {
  for (const char* target : {"/v1/nothing", "", "*"}) {
    const auto endpoint = route(request("GET", target));
    ASSERT_FALSE(endpoint) << target;
    EXPECT_EQ(endpoint.error().status, 404U);
  }
  EXPECT_NE(route(request("GET", "/v1/nothing")).error().body.find("/v1/nothing"),
            std::string::npos);
}

TEST(Routes, AnInvalidPathIsNotRepeated) {
  const auto endpoint = route(request("GET", "/\xff\xfe"));
  ASSERT_FALSE(endpoint);
  EXPECT_EQ(endpoint.error().body.find('\xff'), std::string::npos);
}

TEST(Routes, SlashesAndVersionsInBaseUrlsAreCorrected) {
  for (const char* path : {"//v1/chat/completions", "/v1/v1/chat/completions",
                           "/v1//chat/completions/", "/v1/chat/completions"}) {
    EXPECT_EQ(known_path(path), "/v1/chat/completions") << path;
  }
  EXPECT_EQ(known_path("/chat/completions"), "/chat/completions");
  EXPECT_EQ(known_path("/messages"), "/v1/messages");
  EXPECT_EQ(known_path("/v1/v1/messages"), "/v1/messages");
  EXPECT_EQ(known_path("/v1/tokenize"), "/tokenize");
  // Not /v1/completions, which is another route.
  EXPECT_EQ(known_path("/completions/"), "/completions");
  EXPECT_EQ(known_path("/v1/"), "/v1");
}

TEST(Routes, AmbiguousPathsStayUnchanged) {
  for (const char* path :
       {"/api/nothing", "/v1/nothing/", "/models/load", "*", "", "/v1/v1x", "/props"}) {
    EXPECT_EQ(known_path(path), path);
  }
}

TEST(Routes, OnlyAPathWithAMisplacedVersionGetsTheBaseUrl) {
  const auto has_base_url = [](const char* path) {
    const std::string body = route(request("POST", path)).error().body;
    return body.find("http://HOST:PORT/v1") != body.npos;
  };
  EXPECT_TRUE(has_base_url("/openai/v1/chat/completions"));
  EXPECT_TRUE(has_base_url("/v1/v1/nothing"));
  EXPECT_FALSE(has_base_url("/api/nothing"));
  EXPECT_FALSE(has_base_url("/v1/files"));
}

TEST(Routes, AWrongMethodIsAnsweredWithTheAllowedOnes) {
  const auto chat = route(request("GET", "/v1/chat/completions"));
  ASSERT_FALSE(chat);
  EXPECT_EQ(chat.error().status, 405U);
  EXPECT_EQ(chat.error().allow, "POST");
  const auto health = route(request("DELETE", "/health"));
  ASSERT_FALSE(health);
  EXPECT_EQ(health.error().allow, "GET, HEAD");
}

}  // namespace
}  // namespace murmur::http
