#include "net/response_parser.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace murmur::net {
namespace {

TEST(ResponseBody, EachLineOfAJsonStreamIsAnEventWhereverTheBytesAreSplit) {
  constexpr std::string_view kStream = "{\"a\":1}\n\n{\"b\":2}\n{\"c\":3}\n";
  for (std::size_t cut = 0; cut <= kStream.size(); ++cut) {
    std::vector<std::string> events;
    const auto note = [&](std::string_view, std::string_view data) {
      events.emplace_back(data);
      return true;
    };
    ResponseBody body(100, note, nullptr);
    body.begin({.status = 200, .content_type = "application/x-ndjson"});
    EXPECT_TRUE(body.take(kStream.substr(0, cut)));
    EXPECT_TRUE(body.take(kStream.substr(cut)));
    EXPECT_EQ(events, (std::vector<std::string>{R"({"a":1})", R"({"b":2})", R"({"c":3})"}));
    EXPECT_EQ(std::move(body).text(), "");
  }
}

TEST(ResponseBody, ALineWithoutAnEndHasALimit) {
  ResponseBody body(
      4, [](std::string_view, std::string_view) { return true; }, nullptr);
  body.begin({.status = 200, .content_type = "application/x-ndjson"});
  EXPECT_TRUE(body.take("{}\n"));
  EXPECT_TRUE(body.take("{   "));
  EXPECT_FALSE(body.take(" "));
}

}  // namespace
}  // namespace murmur::net
