#include "api/json/json_writer.h"

#include <gtest/gtest.h>

#include <cmath>
#include <limits>

namespace murmur::openai {
namespace {

std::string written(std::string_view text) { return JsonWriter().value(text).take(); }

TEST(JsonWriter, PutsCommasOnlyBetweenMembersAndEntries) {
  JsonWriter out;
  out.begin_object().key("a").begin_array().value(true).null().end_array();
  out.key("b").begin_object().end_object().member("c", "x").end_object();
  EXPECT_EQ(out.take(), R"({"a":[true,null],"b":{},"c":"x"})");
}

TEST(JsonWriter, WritesNumbersAsPeopleDo) {
  JsonWriter out;
  out.begin_array().value(0.7).value(2.0).value(std::int64_t{-5});
  out.value(std::numeric_limits<std::uint64_t>::max()).end_array();
  EXPECT_EQ(out.take(), "[0.7,2,-5,18446744073709551615]");
}

TEST(JsonWriter, WritesNullForInfinityAndNan) {
  JsonWriter out;
  out.begin_array().value(std::nan("")).value(HUGE_VAL).end_array();
  EXPECT_EQ(out.take(), "[null,null]");
}

TEST(JsonWriter, EscapesControlCharactersAndQuotes) {
  EXPECT_EQ(written("\"\\\n\r\t/"), R"("\"\\\n\r\t/")");
  EXPECT_EQ(written(std::string_view("\0\x1f", 2)), R"("\u0000\u001f")");
  EXPECT_EQ(written("\xc3\xa9\xf0\x9f\x98\x80"), "\"\xc3\xa9\xf0\x9f\x98\x80\"");
}

TEST(JsonWriter, ReplacesInvalidUtf8AndKeepsTheRest) {
  EXPECT_EQ(written("a\xff\xc3\xa9\xc3"), "\"a\xef\xbf\xbd\xc3\xa9\xef\xbf\xbd\"");
  EXPECT_EQ(written("\xed\xa0\x80"), "\"\xef\xbf\xbd\xef\xbf\xbd\xef\xbf\xbd\"");  // a surrogate
}

TEST(TextRepair, LeavesValidTextsUnchanged) {
  for (const char* json :
       {R"({"a":"\ud83d\ude00 \\ud83d \n"})", "{\"a\":\"\xc3\xa9\"}", "", "\\"}) {
    EXPECT_EQ(repair_text(json), json);
  }
}

TEST(TextRepair, ReplacesInvalidBytes) {
  EXPECT_EQ(repair_text("{\"a\":\"gr\xfc\xdf\"}"), "{\"a\":\"gr\xef\xbf\xbd\xef\xbf\xbd\"}");
}

TEST(TextRepair, ReplacesHalvesOfASurrogatePair) {
  EXPECT_EQ(repair_text(R"(["\ud83d","\uDE00x\ud83d\u0041","\\\ud83d"])"),
            R"(["\ufffd","\ufffdx\ufffd\u0041","\\\ufffd"])");
}

TEST(TextRepair, DropsAByteOrderMark) { EXPECT_EQ(repair_text("\xef\xbb\xbf{}"), "{}"); }

}  // namespace
}  // namespace murmur::openai
