#include "api/guards/request_bounds.h"

#include <gtest/gtest.h>

#include <string>

#include "api/chat/chat_request.h"

namespace murmur::openai {
namespace {

/// Returns the error for a body with this one member, and checks that it names the field.
std::string told_of(std::string_view name, std::string_view value) {
  std::string body = "{\"";
  body.append(name).append("\":").append(value).append("}");
  const auto head = RequestBody(body).head();
  if (head) { return "taken"; }
  EXPECT_EQ(head.error().status, 400U);
  EXPECT_EQ(head.error().code, "bad_request");
  EXPECT_TRUE(head.error().param.starts_with(name)) << head.error().param;
  return head.error().message.text().substr(head.error().param.size() + 2);
}

std::string list_of(std::size_t count, std::string_view entry) {
  std::string list = "[";
  for (std::size_t i = 0; i < count; ++i) { list.append(i == 0 ? "" : ",").append(entry); }
  return list + "]";
}

std::string repeated(std::size_t times, std::string_view text) {
  std::string all;
  for (std::size_t i = 0; i < times; ++i) { all += text; }
  return all;
}

std::string quoted(const std::string& text) { return '"' + text + '"'; }

TEST(RequestBounds, ANumberThatCostsMemoryForEachJobHasAMaximum) {
  for (const char* name : {"repeat_last_n", "dry_penalty_last_n"}) {
    EXPECT_EQ(told_of(name, "1048576"), "taken");
    EXPECT_EQ(told_of(name, "2147483647"), "must be at most 1048576");
    EXPECT_EQ(told_of(name, "1e9"), "must be at most 1048576");
    EXPECT_EQ(told_of(name, "-1"), "taken");
  }
  for (const char* name : {"n_probs", "logprobs", "top_logprobs"}) {
    EXPECT_EQ(told_of(name, "20"), "taken");
    EXPECT_EQ(told_of(name, "151936"), "must be at most 100");
  }
  EXPECT_EQ(told_of("logprobs", "true"), "taken");
}

TEST(RequestBounds, AListThatIsSearchedForEachTokenHasAMaximum) {
  EXPECT_EQ(told_of("stop", list_of(100, R"("a")")), "taken");
  EXPECT_EQ(told_of("stop", list_of(101, R"("a")")), "must have at most 100 entries");
  EXPECT_EQ(told_of("stop", quoted(std::string(200, 'a'))), "taken");
  EXPECT_EQ(told_of("samplers", list_of(51, R"("top_k")")), "must have at most 50 entries");
  EXPECT_EQ(told_of("samplers", quoted(std::string(51, 'k'))), "must have at most 50 bytes");
  EXPECT_EQ(told_of("logit_bias", list_of(10'001, "[1,1]")), "must have at most 10000 entries");
  EXPECT_EQ(told_of("dry_sequence_breakers", list_of(21, R"("a")")),
            "must have at most 20 entries");
}

TEST(RequestBounds, AGrammarHasADepthANumberOfRulesAndALength) {
  const auto told = [](const std::string& grammar) { return told_of("grammar", quoted(grammar)); };
  const auto nested = [](std::size_t depth) {
    return "root ::= " + repeated(depth, "(") + "[a-z]" + repeated(depth, ")");
  };
  EXPECT_EQ(told(nested(100)), "taken");
  EXPECT_EQ(told(nested(101)), "must have at most 100 nested brackets");
  EXPECT_EQ(told(nested(50'000)), "must have at most 100 nested brackets");
  EXPECT_EQ(told("root ::= [a-z]" + repeated(2'000, "\\nr ::= r")),
            "must have at most 2000 rules, alternatives and brackets");
  EXPECT_EQ(told("root ::= ([a-z]?){0,2000} ([a-z]?){0,2000} ([a-z]?){0,2000}"),
            "must have at most 2000 rules, alternatives and brackets");
  EXPECT_EQ(told("root ::= \\\"" + std::string(1'000, 'a') + "\\\" {2000}"),
            "must have at most 200000 characters, counting repetitions in full");
  EXPECT_EQ(told("root ::= [a-z]{1,3} [a-z]{2} [a-z]{4,}"), "taken");
  EXPECT_EQ(told("root ::= [a-z]{3,1}"), "has a repetition {m,n} with m > n");
  for (const std::string count : {"{200001}", "{ 2001 ,}", "{99999999999999999999999}"}) {
    EXPECT_EQ(told("root ::= [a-z]" + count), "has a repetition {m} or {m,n} with m > 2000");
  }
  EXPECT_EQ(told("root ::= [a-z]{2000} [a-z]{1,5000}"), "taken");
  EXPECT_EQ(told("%llguidance {}"), "must be GBNF: this engine does not support llguidance");
}

TEST(RequestBounds, JsonWithinATextHasAMaximumDepth) {
  const auto told = [](std::size_t depth) {
    const std::string arguments =
        quoted(repeated(depth, "[") + "\\\"[[[\\\"" + repeated(depth, "]"));
    const std::string call = R"([{"tool_calls":[{"function":{"arguments":)" + arguments + "}}]}]";
    return told_of("messages", call);
  };
  EXPECT_EQ(told(64), "taken");
  EXPECT_EQ(told(65), "must have at most 64 levels");
}

TEST(RequestBounds, LlamaServersInternalFieldsAreRefused) {
  EXPECT_EQ(told_of("grammar_triggers", R"([{"type":99,"value":""}])"),
            "is internal to llama-server and cannot be set");
  EXPECT_EQ(told_of("chat_parser", R"("{}")"), "is internal to llama-server and cannot be set");
  EXPECT_EQ(told_of("chat_format", "999"), "is internal to llama-server and cannot be set");
}

TEST(RequestBounds, ApplyToRunsToo) {
  const std::string body =
      R"({"messages":[{"role":"user","content":"Why?"}],"grammar":")" + repeated(101, "(") + "\"}";
  const auto request = RequestBody(body).chat();
  ASSERT_FALSE(request);
  EXPECT_EQ(request.error().param, "grammar");
}

std::size_t weight(std::string_view body, ApiFormat api_format = ApiFormat::Text) {
  const auto head = RequestBody(body).head(api_format);
  EXPECT_TRUE(head.has_value()) << head.error().message;
  return head->generations;
}

/// Returns a list of `count` equal entries.
std::string array_of(std::size_t count, std::string_view entry) {
  std::string list = "[";
  for (std::size_t i = 0; i < count; ++i) { list.append(i == 0 ? "" : ",").append(entry); }
  return list + "]";
}

std::string texts(std::size_t count, std::size_t bytes) {
  return R"({"input":)" + array_of(count, '"' + std::string(bytes, 'x') + '"') + "}";
}

TEST(RequestWeight, EachPromptOfAListIsAGeneration) {
  EXPECT_EQ(weight(R"({"prompt":"a"})"), 1U);
  EXPECT_EQ(weight(R"({"prompt":["a","b","c"]})"), 3U);
  EXPECT_EQ(weight(R"({"prompt":[[1,2],[3]]})", ApiFormat::Native), 2U);
  EXPECT_EQ(weight(R"({"prompt":)" + array_of(60'000, R"("a")") + "}"), 60'000U);
  EXPECT_EQ(weight(R"({"prompt":[]})"), 1U);
}

TEST(RequestWeight, AListOfTokensIsOnePrompt) {
  EXPECT_EQ(weight(R"({"prompt":[1,2,3]})"), 1U);
  EXPECT_EQ(weight(R"({"prompt":["a",2,"b"]})"), 1U);
}

TEST(RequestWeight, EachAnswerIsAGenerationToo) {
  EXPECT_EQ(weight(R"({"messages":[],"n":4})", ApiFormat::Chat), 4U);
  EXPECT_EQ(weight(R"({"prompt":["a","b"],"n_cmpl":4})", ApiFormat::Native), 8U);
  EXPECT_EQ(weight(R"({"n":-1})", ApiFormat::Chat), 1U);
  EXPECT_EQ(weight(R"({"n":1e300})", ApiFormat::Chat), 1'000'000U);
}

TEST(RequestWeight, AConversationOfAnyLengthIsOneGeneration) {
  EXPECT_EQ(weight(R"({"input":[{"role":"user"},{"role":"user"}]})", ApiFormat::Responses), 1U);
}

TEST(RequestWeight, TextsToEmbedCountByBytesAndByNumber) {
  constexpr std::size_t kQueue = 64;  // the node's default
  EXPECT_EQ(weight(texts(1, 100), ApiFormat::Whole), 1U);
  EXPECT_EQ(weight(texts(300, 200), ApiFormat::Whole), 5U);
  // The maximum of OpenAI's clients.
  EXPECT_LE(weight(texts(2'048, 2'000), ApiFormat::Whole), kQueue);
  EXPECT_GT(weight(texts(100'000, 1), ApiFormat::Whole), kQueue);
}

TEST(RequestWeight, AnEmptyListOfTextsIsRefusedByItsName) {
  const auto head = RequestBody(R"({"input":[]})").head(ApiFormat::Whole);
  ASSERT_FALSE(head.has_value());
  EXPECT_EQ(head.error().message, "input: must have at least one text");
}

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
