#include "api/backends/tool_choice.h"

#include <gtest/gtest.h>

#include <string>

#include "api/chat/chat_request.h"

namespace murmur::openai {
namespace {

constexpr std::string_view kTools = R"([{"type":"function","function":{"name":"add"}},)"
                                    R"({"type":"function","function":{"name":"stop"}}])";

std::string request_with(std::string_view choice, std::string_view tools = kTools) {
  return R"({"messages":[],"tools":)" + std::string(tools) + R"(,"tool_choice":)" +
         std::string(choice) + "}";
}

/// Returns the names of the tools that may be called.
std::string demanded_by(std::string_view choice) {
  const std::string body = request_with(choice);
  JsonReader reader(body, {});
  std::string names;
  for (const Field& tool : demanded_tools(reader.root())) {
    names.append(*tool["function"]["name"].text()).append(";");
  }
  EXPECT_FALSE(reader.problem());
  return names;
}

std::string choice_error(const std::string& body, ApiFormat api_format = ApiFormat::Chat) {
  const auto head = RequestBody(body).head(api_format);
  return head ? "taken" : head.error().message;
}

TEST(ToolChoice, DemandsACallInThreeForms) {
  EXPECT_EQ(demanded_by(R"("required")"), "add;stop;");
  EXPECT_EQ(demanded_by(R"({"type":"function","function":{"name":"stop"}})"), "stop;");
  EXPECT_EQ(demanded_by(R"({"type":"allowed_tools","allowed_tools":{"mode":"required","tools":)"
                        R"([{"type":"function","function":{"name":"add"}}]}})"),
            "add;");
}

TEST(ToolChoice, LeavesTheRestToTheModel) {
  for (const std::string_view choice :
       {R"("auto")", R"("none")", "null", R"({"type":"auto"})",
        R"({"type":"allowed_tools","allowed_tools":{"mode":"auto","tools":[]}})"}) {
    EXPECT_EQ(demanded_by(choice), "") << choice;
  }
}

TEST(ToolChoice, ADemandForAMissingToolIsRefused) {
  constexpr std::string_view kNone =
      "tool_choice: requires a call, but tools has no matching function";
  const std::string unknown = request_with(R"({"type":"function","function":{"name":"sub"}})");
  EXPECT_EQ(choice_error(unknown), kNone);
  EXPECT_EQ(choice_error(request_with(R"("required")", "[]")), kNone);
  EXPECT_EQ(choice_error(R"({"messages":[],"tool_choice":"required"})"), kNone);
  EXPECT_EQ(choice_error(request_with(R"("required")")), "taken");
  EXPECT_EQ(choice_error(unknown, ApiFormat::Responses), "taken") << "its tools look different";
}

}  // namespace
}  // namespace murmur::openai
