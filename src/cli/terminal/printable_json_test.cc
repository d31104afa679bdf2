#include "cli/terminal/printable_json.h"

#include <gtest/gtest.h>

#include <boost/json/parse.hpp>

namespace murmur::cli {
namespace {

TEST(PrintableJson, EscapesControlsAndKeepsTheValue) {
  const std::string json = "{\"a\":\"\u009b31m\x7f \u2028 é川🙂?\"}\n";
  EXPECT_EQ(printable_json(json), "{\"a\":\"\\u009b31m\\u007f \\u2028 é川🙂?\"}\n");
  EXPECT_EQ(boost::json::parse(printable_json(json)), boost::json::parse(json));
}

TEST(PrintableJson, ReplacesBrokenBytes) {
  EXPECT_EQ(printable_json("\"a\x9b\xc3\""), R"("a\ufffd\ufffd")");
}

}  // namespace
}  // namespace murmur::cli
