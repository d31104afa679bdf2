#include "api/json/json_reader.h"

#include <gtest/gtest.h>

namespace murmur::openai {
namespace {

/// Returns the problem of `text` as a whole.
std::string json_problem(std::string_view text, const JsonReader::Limits& limits = {}) {
  JsonReader reader(text, limits);
  reader.refuse_nul();
  return reader.problem() ? reader.problem()->message : "";
}

TEST(JsonReader, AcceptsAnObject) { EXPECT_EQ(json_problem(R"({"a":[1,"\ud83d\ude00"]})"), ""); }

TEST(JsonReader, SaysWhereTheSyntaxErrorIs) {
  EXPECT_EQ(json_problem(R"({"a":tru})"), "the body is not valid JSON: syntax error at byte 5");
  EXPECT_NE(json_problem(""), "");
  EXPECT_NE(json_problem(R"({"a":1)"), "");
  EXPECT_NE(json_problem(R"({"a":1}{})"), "");
  EXPECT_NE(json_problem(R"({"a":1,})"), "");
  EXPECT_NE(json_problem("{\"a\":\"\x01\"}"), "");
}

TEST(JsonReader, RefusesAnythingButAnObject) {
  EXPECT_EQ(json_problem("[1]"), "the body must be a JSON object");
  EXPECT_EQ(json_problem("null"), "the body must be a JSON object");
}

TEST(JsonReader, RefusesInvalidUtf8AndLoneSurrogates) {
  EXPECT_EQ(json_problem("{\"a\":\"\xff\"}"), "the body is not valid UTF-8");
  EXPECT_EQ(json_problem("{\"a\":\"\xed\xa0\x80\"}"), "the body is not valid UTF-8");
  EXPECT_NE(json_problem(R"({"a":"\ud800"})"), "");
  EXPECT_NE(json_problem(R"({"a":"\ud800x"})"), "");
  EXPECT_NE(json_problem(R"({"a":"\udc00"})"), "");
}

TEST(JsonReader, RefusesNulInNamesAndValues) {
  EXPECT_EQ(json_problem(R"({"a":{"b":["x","\u0000"]}})"), "a.b[1]: must not hold NUL");
  EXPECT_EQ(json_problem(R"({"a":{"\u0000":1}})"), "a: must not hold NUL");
  EXPECT_EQ(json_problem(R"({"a":"\\u0000"})"), "");  // a backslash and five letters
}

TEST(JsonReader, BoundsDepth) {
  const auto nested = [](std::size_t depth) {
    return R"({"a":)" + std::string(depth, '[') + std::string(depth, ']') + "}";
  };
  EXPECT_EQ(json_problem(nested(7), {.depth = 8}), "");
  EXPECT_EQ(json_problem(nested(8), {.depth = 8}),
            "the body must not be nested deeper than 8 levels");
  EXPECT_NE(json_problem(nested(1'000'000)), "");
}

TEST(JsonReader, BoundsTheNumberOfValues) {
  EXPECT_EQ(json_problem(R"({"a":[1,2,",[{\","]})", {.values = 5}), "");
  EXPECT_EQ(json_problem(R"({"a":[1,2,3,4]})", {.values = 5}),
            "the body must not hold more than 5 values");
}

TEST(JsonReader, KeepsTheFirstProblem) {
  JsonReader reader(R"({"a":1,"b":[0,{"c":2}]})", {});
  const Field root = reader.root();
  EXPECT_FALSE(root["b"].items(2)[1]["c"].text());
  EXPECT_FALSE(root["a"].text());
  EXPECT_EQ(reader.problem()->path, "b[1].c");
  EXPECT_EQ(reader.problem()->message, "b[1].c: must be text");
}

TEST(JsonReader, NullCountsAsAbsent) {
  JsonReader reader(R"({"a":null})", {});
  const Field a = reader.root()["a"];
  EXPECT_FALSE(a.exists());
  EXPECT_FALSE(a["b"].first()["c"].whole_number(1, 2));
  EXPECT_FALSE(reader.problem());
}

TEST(JsonReader, AcceptsWholeNumbersInAnyNotation) {
  JsonReader reader(R"({"a":5,"b":5.0,"c":5e0,"d":18446744073709551615})", {});
  for (const char* name : {"a", "b", "c"}) {
    EXPECT_EQ(reader.root()[name].whole_number(0, 5), 5U) << name;
  }
  EXPECT_EQ(reader.root()["d"].whole_number(0, UINT64_MAX), UINT64_MAX);
  EXPECT_FALSE(reader.problem());
}

TEST(JsonReader, RefusesNumbersOutOfRange) {
  for (const char* number : {"-1", "9", "2.5", "-0.5", "1e300", "99999999999999999999", "\"3\""}) {
    JsonReader reader(R"({"a":)" + std::string(number) + "}", {});
    EXPECT_FALSE(reader.root()["a"].whole_number(0, 8)) << number;
    EXPECT_EQ(reader.problem()->message, "a: must be a whole number from 0 to 8");
  }
}

TEST(JsonReader, WritesAValueAsJson) {
  constexpr std::string_view kText = R"({"a":[1,-2,0.7,true,null,"x\n"],"b":{}})";
  JsonReader reader(kText, {});
  EXPECT_EQ(reader.root().json(), kText);
  EXPECT_EQ(reader.root()["c"].json(), "null");
}

TEST(JsonReader, ANumberKeepsItsText) {
  for (const std::string number :
       {"-3.4809672832489014", "-122.41941550000001", "89490200001234567891", "200000.00", "19.99",
        "-9223372036854775809", "18446744073709551615", "1E+2", "0.00001", "-0", "-0.0", "1e999"}) {
    JsonReader reader(R"({ "a": [ )" + number + R"( , {"b":)" + number + "}]}", {});
    EXPECT_EQ(reader.root()["a"].json(), "[" + number + R"(,{"b":)" + number + "}]");
  }
}

TEST(JsonReader, ANumberHasTheNearestDoubleAsItsValue) {
  JsonReader reader(R"({"a":-3.4809672832489014,"huge":-1e999,"tiny":1e-999})", {});
  EXPECT_EQ(reader.root()["a"].if_number(), -3.4809672832489014);
  EXPECT_LT(reader.root()["huge"].if_number().value_or(0), -1e308);
  EXPECT_EQ(reader.root()["tiny"].if_number(), 0.0);
}

TEST(JsonReader, ANumberIsNoTextAndATextIsNoNumber) {
  JsonReader reader(R"({"number":1.5,"text":"\u00ff1.5"})", {});
  EXPECT_FALSE(reader.root()["text"].if_number());
  EXPECT_EQ(reader.root()["number"].size(), 0U);
  EXPECT_FALSE(reader.root()["number"].text());
  EXPECT_EQ(reader.problem()->message, "number: must be text");
  EXPECT_TRUE(JsonReader("{\"a\":\"\xff-1.5\"}", {}).problem());
}

TEST(JsonReader, APathWithAClientsNamesStaysShort) {
  const std::string name(100'000, 'x');
  EXPECT_LT(json_problem("{\"" + name + R"(":"\u0000"})").size(), 300U);
}

}  // namespace
}  // namespace murmur::openai
