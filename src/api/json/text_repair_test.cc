#include "api/json/text_repair.h"

#include <gtest/gtest.h>

namespace murmur::openai {
namespace {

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
