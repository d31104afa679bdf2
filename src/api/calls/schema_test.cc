#include "api/calls/schema.h"

#include <gtest/gtest.h>

#include <boost/json.hpp>
#include <string>

#include "api/calls/mismatch.h"

namespace murmur::calls {
namespace {

std::string with_field(const std::string& schema) {
  return R"({"type":"object","properties":{"v":)" + schema + "}}";
}

std::string problem(const std::string& value, const std::string& schema,
                    Rigour rigour = Rigour::Whole) {
  return mismatch_of(R"({"v":)" + value + "}", with_field(schema), rigour).value_or("fits");
}

TEST(Schema, EachReferenceLeadsToTheDefinitions) {
  EXPECT_EQ(boost::json::parse(
                schema_for_grammar(
                    R"({"properties":{"tree":{"$ref":"#"},"lost":{"$ref":"#/no"},"any":true,
                    "pasted":{"$ref":"#/$defs/N","$defs":{"N":{"type":"null"}}}}})",
                    "t"))
                .at("properties"),
            boost::json::parse(R"({"tree":{"$ref":"#/$defs/t0"},"lost":{},"any":{},
                                   "pasted":{"$ref":"#/$defs/t1"}})"));
}

TEST(Schema, ValuesThatLookLikeKeywordsStay) {
  const std::string schema =
      R"({"properties":{"pattern":{"const":{"pattern":"\\d","$ref":"#"}},"id":{"maximum":0.10}}})";
  EXPECT_EQ(schema_for_grammar(schema), schema);
}

TEST(Schema, ArgumentsGetTheirTypes) {
  const auto typed = [](const std::string& value, const std::string& schema) {
    return with_schema_types(R"({"v": )" + value + "}", with_field(schema));
  };
  EXPECT_EQ(typed(R"("30")", R"({"type":"integer"})"), R"({"v":30})");
  EXPECT_EQ(typed(R"("19.90")", R"({"anyOf":[{"type":"number"},{"type":"null"}]})"),
            R"({"v":19.90})");
  EXPECT_EQ(typed(R"("true")", R"({"type":"boolean"})"), R"({"v":true})");
  EXPECT_EQ(typed("420", R"({"type":"string"})"), R"({"v":"420"})");
  EXPECT_EQ(typed(R"("[\"1\"]")", R"({"type":"array","items":{"type":"integer"}})"),
            R"({"v":[1]})");
  for (const auto& [value, schema] : {std::pair{R"("0420")", R"({"type":"string"})"},
                                      {R"("0420")", R"({"type":"integer"})"},
                                      {R"("30")", R"({"type":["integer","string"]})"},
                                      {R"("30")", R"({"description":"Anything."})"},
                                      {R"("2.5")", R"({"type":"integer"})"},
                                      {R"("30 s")", R"({"type":"integer"})"}}) {
    EXPECT_EQ(typed(value, schema), R"({"v": )" + std::string(value) + "}") << schema;
  }
}

TEST(Mismatch, NamesThePlaceAndTheKeyword) {
  for (const auto& [keyword, value, right, schema] :
       {std::tuple{"maximum", "85", "0.85", R"({"maximum":1})"},
        {"exclusiveMinimum", "0", "0.1", R"({"minimum":0,"exclusiveMinimum":true})"},
        {"pattern", R"("unknown")", R"("D-12345")", R"({"pattern":"[0-9]{5}"})"},
        {"pattern", R"("abcd")", R"("abc1")", R"({"pattern":"^(?=.*\\d)\\w{4}$"})"},
        {"pattern", R"("äöü")", R"("äö")", R"({"pattern":"^\\D{2}$"})"},
        {"multipleOf", "19.995", "1234567890.12", R"({"multipleOf":0.01})"},
        {"uniqueItems", "[1,1]", "[1,2]", R"({"uniqueItems":true})"},
        {"maxLength", R"("äöü")", R"("äö")", R"({"oneOf":[{"maxLength":2}]})"}}) {
    for (const Rigour rigour : {Rigour::Whole, Rigour::Limits}) {
      EXPECT_TRUE(problem(value, schema, rigour).starts_with("at /v, by \"" + std::string(keyword)))
          << problem(value, schema, rigour);
      EXPECT_EQ(problem(right, schema, rigour), "fits") << schema;
    }
  }
}

TEST(Mismatch, FollowsReferences) {
  const std::string tree = R"({"properties":{"n":{"maximum":9},"twigs":{"items":{"$ref":"#"}}}})";
  EXPECT_TRUE(mismatch_of(R"({"twigs":[{"twigs":[{"n":10}]}]})", tree, Rigour::Limits)
                  .value_or("")
                  .starts_with("at /twigs/0/twigs/0/n, by"));
}

TEST(Mismatch, LeavesAMissingArgumentOfAFreeCallToTheProgram) {
  const std::string schema = R"({"type":"object","required":["a"],"properties":{"a":{}}})";
  EXPECT_NE(problem("{}", schema), "fits");
  EXPECT_EQ(problem("{}", schema, Rigour::Limits), "fits");
  EXPECT_EQ(problem("null", R"({"type":"string","nullable":true})"), "fits");
  EXPECT_EQ(problem(R"("10:00:00Z")", R"({"oneOf":[{"format":"date"},{"format":"time"}]})"),
            "fits");
}

TEST(Mismatch, EndsWhateverTheSchema) {
  EXPECT_EQ(problem("1", R"({"allOf":[{"$ref":"#/properties/v"},{"$ref":"#/properties/v"}]})"),
            "fits");
  EXPECT_EQ(problem('"' + std::string(60, 'a') + "b\"", R"({"pattern":"^(a+)+$"})"), "fits");
  EXPECT_EQ(
      problem('"' + std::string(200'000, '1') + '"', R"({"pattern":"^\\d+$","format":"date"})"),
      "fits");
  EXPECT_EQ(problem("1", R"({"type":"float"})"), "fits");
  std::string doubling = R"({"$ref":"#/$defs/30","$defs":{"0":{"pattern":"(a+)+b|$"})";
  for (int i = 1; i <= 30; ++i) {
    const std::string half = R"({"$ref":"#/$defs/)" + std::to_string(i - 1) + "\"}";
    doubling.append(",\"" + std::to_string(i)).append(R"(":{"allOf":[)");
    doubling.append(half).append(",").append(half).append("]}");
  }
  EXPECT_FALSE(mismatch_of(R"("aaaaaaaaaaaaaaaa")", doubling + "}}", Rigour::Whole));
}

}  // namespace
}  // namespace murmur::calls
