#include "api/backends/conversation_shape.h"

#include <gtest/gtest.h>

namespace murmur::openai {
namespace {

constexpr std::string_view kOdd =
    R"([{"role":"user","content":"a"},{"role":"assistant","content":""},)"
    R"({"role":"user","content":[{"type":"text","text":"b"}]},{"role":"developer","content":"c"}])";

TEST(ConversationShape, JoinsNeighboursAndMovesSystemTexts) {
  EXPECT_EQ(*messages_in_shape(kOdd, Shape::Alternating),
            R"([{"role":"user","content":[{"type":"text","text":"a"},{"type":"text","text":"b"}]},)"
            R"({"role":"developer","content":"c"}])");
  EXPECT_EQ(
      *messages_in_shape(kOdd, Shape::SystemFirst),
      R"([{"role":"system","content":"c"},)"
      R"({"role":"user","content":[{"type":"text","text":"a"},{"type":"text","text":"b"}]}])");
  EXPECT_EQ(*messages_in_shape(R"([{"role":"system","content":"c"},{"role":"user","content":"a"}])",
                               Shape::NoSystem),
            R"([{"role":"user","content":"c\n\na"}])");
}

TEST(ConversationShape, ASystemTextAfterAnAnswerChangesNothingBeforeIt) {
  const std::string chat = R"([{"role":"system","content":"s"},{"role":"user","content":"a"},)"
                           R"({"role":"assistant","content":"b"},)";
  const std::string late = R"({"role":"developer","content":"late"})";
  const std::string result = R"({"role":"tool","content":"9"})";
  const auto shaped = [&](const std::string& rest) {
    return *messages_in_shape(chat + rest + "]", Shape::SystemFirst);
  };
  EXPECT_EQ(shaped(late), chat + R"({"role":"user","content":"late"}])");
  EXPECT_EQ(shaped(late + R"(,{"role":"user","content":"c"})"),
            chat + R"({"role":"user","content":"late\n\nc"}])");
  EXPECT_EQ(shaped(result + "," + late), chat + R"({"role":"tool","content":"9\n\nlate"}])");
  EXPECT_EQ(shaped(late + "," + result), shaped(result + "," + late));
}

TEST(ConversationShape, DescribesToolCallsInWords) {
  EXPECT_EQ(*messages_in_shape(
                R"([{"role":"user","content":"a"},{"role":"assistant","content":null,"tool_calls":)"
                R"([{"function":{"name":"add","arguments":"{\"a\": 4}"}}]},)"
                R"({"role":"tool","tool_call_id":"c","content":"9"}])",
                Shape::NoTools),
            R"([{"role":"user","content":"a"},)"
            R"({"role":"assistant","content":"I call the tool add with {\"a\":4}"},)"
            R"({"role":"user","content":"The tool's result:\n\n9"}])");
}

TEST(ConversationShape, RefusesInvalidConversations) {
  for (const std::string_view messages : {"5", "[5]", "[{}]", R"([{"role":"user"}])"}) {
    EXPECT_FALSE(messages_in_shape(messages, Shape::Alternating)) << messages;
  }
}

TEST(ConversationShape, OffersOnlyShapesThatChangeSomething) {
  const std::string odd = R"({"model":"m","messages":)" + std::string(kOdd) + "}";
  EXPECT_EQ(next_shape(odd, Shape::AsItIs), Shape::Alternating);
  EXPECT_EQ(next_shape(odd, Shape::SystemFirst), Shape::NoSystem);
  EXPECT_EQ(next_shape(odd, Shape::NoSystem), std::nullopt);
  const std::string plain = R"({"messages":[{"role":"user","content":"a"}],"top_k":5})";
  EXPECT_EQ(next_shape(plain, Shape::AsItIs), std::nullopt);
  EXPECT_EQ(next_shape(R"({"prompt":"a"})", Shape::AsItIs), std::nullopt);
  EXPECT_EQ(body_in_shape(plain, Shape::AsItIs), plain);
  EXPECT_EQ(body_in_shape(plain, Shape::NoSystem),
            R"({"messages":[{"role":"user","content":"a"}],"top_k":5})");
}

}  // namespace
}  // namespace murmur::openai
