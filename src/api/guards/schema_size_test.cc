#include "api/guards/schema_size.h"

#include <gtest/gtest.h>

#include <string>

#include "api/chat/chat_request.h"

namespace murmur::openai {
namespace {

/// Returns the error for a schema, and checks that it is the same everywhere in a request.
std::string schema_error(const std::string& schema) {
  std::string told;
  for (const auto& [before, after] :
       {std::pair{R"({"json_schema":)", "}"}, std::pair{R"({"response_format":{"schema":)", "}}"},
        std::pair{R"({"response_format":{"json_schema":{"schema":)", "}}}"},
        std::pair{R"({"tools":[{"function":{"parameters":)", "}}]}"},
        std::pair{R"({"tools":[{"parameters":)", "}]}"},
        std::pair{R"({"tools":[{"input_schema":)", "}]}"}}) {
    const auto head = RequestBody(before + schema + after).head();
    const std::string here = head ? "taken" : head.error().message;
    const std::string what = here.substr(here.find(": ") == here.npos ? 0 : here.find(": ") + 2);
    EXPECT_TRUE(told.empty() || told == what) << before << " " << here;
    told = what;
  }
  return told;
}

/// Returns {"$defs":{"d0":DEFINITION, ...},"$ref":"#/$defs/d0"}, where NEXT in the definition
/// refers to the next one.
std::string chain(int length, const std::string& definition) {
  std::string schema = R"({"$ref":"#/$defs/d0","$defs":{)";
  for (int i = 0; i < length; ++i) {
    std::string text = definition;
    const std::string next = R"({"$ref":"#/$defs/d)" + std::to_string(i + 1) + "\"}";
    for (auto at = text.find("NEXT"); at != text.npos; at = text.find("NEXT")) {
      text.replace(at, 4, next);
    }
    schema += "\"d" + std::to_string(i) + "\":" + text + ",";
  }
  return schema + "\"d" + std::to_string(length) + R"(":{"type":"string"}}})";
}

TEST(SchemaSize, OnlyAToolMayHaveAMaximumBeyondTheBound) {
  const auto head_with = [](const std::string& before, int most, const std::string& after) {
    return RequestBody(before + R"({"maxLength":)" + std::to_string(most) + "}" + after).head();
  };
  EXPECT_TRUE(head_with(R"({"json_schema":)", 100'000, "}"));
  EXPECT_EQ(head_with(R"({"json_schema":)", 100'001, "}").error().message,
            "json_schema.maxLength: must be at most 100000");
  EXPECT_TRUE(head_with(R"({"tools":[{"input_schema":)", 524'288, "}]}"));
}

TEST(SchemaSize, AMinimumThatLlamaCppCannotRepeatIsRefused) {
  EXPECT_EQ(schema_error(R"({"minItems":2000})"), "taken");
  EXPECT_EQ(schema_error(R"({"minItems":2001})"), "must be at most 2000");
}

TEST(SchemaSize, OrdinarySchemasAreAccepted) {
  EXPECT_EQ(schema_error(R"({"type":"object","properties":{"name":{"type":"string","maxLength":200},
                        "tags":{"type":"array","items":{"type":["string","null"]},"maxItems":20}},
                        "required":["name"]})"),
            "taken");
  // An expression that contains expressions: a loop of $refs through objects.
  EXPECT_EQ(schema_error(R"({"$ref":"#/$defs/e","$defs":{"e":{"anyOf":[{"type":"number"},
                        {"type":"object","properties":{"left":{"$ref":"#/$defs/e"},
                         "right":{"$ref":"#/$defs/e"}}}]}}})"),
            "taken");
}

TEST(SchemaSize, ARefThatLeadsToItselfIsRefused) {
  EXPECT_EQ(schema_error(R"({"allOf":[{"$ref":"#/a"}],"a":{"$ref":"#/a"}})"), "refers to itself");
  EXPECT_EQ(schema_error(
                R"({"$ref":"#/a","a":{"anyOf":[{"$ref":"#/b"}]},"b":{"oneOf":[{"$ref":"#/a"}]}})"),
            "refers to itself");
}

TEST(SchemaSize, LevelsBehindRefsCount) {
  const std::string level = R"({"type":"object","properties":{"a":NEXT}})";
  EXPECT_EQ(schema_error(chain(100, level)), "taken");
  EXPECT_EQ(schema_error(chain(1'000, level)),
            "must have at most 1500 levels, including those behind each $ref");
}

TEST(SchemaSize, UnionsOfUnionsHaveABound) {
  EXPECT_EQ(schema_error(chain(8, R"({"anyOf":[NEXT,NEXT]})")), "taken");
  EXPECT_EQ(schema_error(chain(40, R"({"anyOf":[NEXT,NEXT]})")), "contains too many nested unions");
  EXPECT_EQ(schema_error(chain(1'000, "NEXT")), "contains too many nested unions");
}

TEST(SchemaSize, ListsOfTypesMultiply) {
  std::string schema = R"({"type":"string"})";
  for (int i = 0; i < 20; ++i) { schema = R"({"type":["array","array"],"items":)" + schema + "}"; }
  EXPECT_EQ(
      schema_error(schema),
      "must have at most 20000 values, counting those below a list of types once for each type");
}

TEST(SchemaSize, RepetitionsPropertiesNamesAndPatternsHaveABound) {
  std::string many = R"({"type":"object","properties":{)";
  std::string long_texts = many;
  for (int i = 0; i < 251; ++i) {
    const std::string name = (i == 0 ? "\"p" : ",\"p") + std::to_string(i) + "\":";
    many += name + "{}";
    if (i < 100) { long_texts += name + R"({"type":"string","maxLength":2000})"; }
  }
  EXPECT_EQ(schema_error(many + "}}"), "must have at most 250 members");
  EXPECT_EQ(schema_error(long_texts + "}}"),
            "repeats too much: minItems, maxItems, minLength and maxLength must add up to at most "
            "100000");
  EXPECT_EQ(schema_error(R"({"properties":{")" + std::string(501, '_') + R"(":{}}})"),
            "must have at most 500 bytes in a name");
  EXPECT_EQ(schema_error(R"({"type":"string","pattern":")" + std::string(2'001, 'a') + "\"}"),
            "must have at most 2000 bytes");
}

TEST(SchemaSize, AMinimumAboveItsMaximumIsRefused) {
  EXPECT_EQ(schema_error(R"({"type":"string","minLength":2,"maxLength":2})"), "taken");
  EXPECT_EQ(schema_error(R"({"type":"integer","minimum":3,"maximum":2})"),
            "must not be above maximum");
  EXPECT_EQ(schema_error(R"({"type":"string","minLength":5,"maxLength":2})"),
            "must not be above maxLength");
  EXPECT_EQ(schema_error(R"({"type":"array","minItems":5,"maxItems":2})"),
            "must not be above maxItems");
}

}  // namespace
}  // namespace murmur::openai
