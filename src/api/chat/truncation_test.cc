#include "api/chat/truncation.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "api/json/json_reader.h"
#include "api/json/json_writer.h"

namespace murmur::openai {
namespace {

/// Returns a chat with a message of 25 tokens for each letter: system, user, assistant or tool.
TruncatableChat chat_of_roles(std::string_view roles) {
  JsonWriter out;
  out.begin_object().member("truncation", "auto").key("messages").begin_array();
  for (std::size_t i = 0; i < roles.size(); ++i) {
    for (const char* role : {"system", "user", "assistant", "tool"}) {
      if (role[0] != roles[i]) { continue; }
      out.begin_object().member("role", role).member("name", roles[i] + std::to_string(i));
      out.member("content", std::string(80, 'x')).end_object();
    }
  }
  out.end_array().end_object();
  return TruncatableChat(out.take());
}

/// Returns the messages that each cut keeps, as their letters and positions: "s0 u3".
std::vector<std::string> kept_of(std::string_view roles, std::size_t block_tokens) {
  const TruncatableChat chat = chat_of_roles(roles);
  std::vector<std::string> all;
  for (const TruncatableChat::Cut& cut : chat.cuts(block_tokens)) {
    const std::string body = chat.body(cut);
    JsonReader reader(body, {});
    EXPECT_FALSE(reader.root()["truncation"].exists()) << "other servers may refuse it";
    const std::vector<Field> messages = reader.root()["messages"].items(100);
    EXPECT_EQ(cut.dropped, roles.size() - messages.size());
    EXPECT_EQ(cut.estimated_tokens, 25 * messages.size());
    std::string& names = all.emplace_back();
    for (const Field& message : messages) {
      names.append(names.empty() ? "" : " ").append(*message["name"].text());
    }
  }
  return all;
}

TEST(Truncation, IsOnlyForAClientThatAsksForIt) {
  EXPECT_TRUE(allows_truncation(R"({"truncation": "auto"})"));
  EXPECT_FALSE(allows_truncation(R"({"truncation": "disabled"})"));
  EXPECT_FALSE(allows_truncation(R"({"metadata": {"truncation": "auto"}})"));
}

TEST(Truncation, DropsWholeTurnsWithTheirToolResultsButNeverTheSystemTextOrTheLastTurn) {
  EXPECT_EQ(kept_of("suatauat", 1),
            (std::vector<std::string>{"s0 u5 a6 t7", "s0 u1 a2 t3 a4 u5 a6 t7"}));
}

TEST(Truncation, AGrowingConversationKeepsItsBeginningsForSeveralTurns) {
  for (const char* roles : {"uauauauauauauau", "uauauauauauauauau"}) {
    std::vector<std::string> beginnings;
    for (const std::string& kept : kept_of(roles, 150)) {
      beginnings.insert(beginnings.begin(), kept.substr(0, kept.find(' ')));
    }
    beginnings.resize(3);
    EXPECT_EQ(beginnings, (std::vector<std::string>{"u0", "u6", "u12"}));
  }
}

TEST(Truncation, IsToldInAHeaderAndInAMemberThatPeersRead) {
  const prompt::Truncated truncated{.messages = 4, .attachments = 1};
  EXPECT_EQ(to_header(truncated), "messages=4, attachments=1");
  const std::string json = with_truncated(R"({"id":1})", truncated);
  EXPECT_EQ(json, R"({"murmur_truncated":{"messages":4,"attachments":1},"id":1})");
  EXPECT_EQ(read_truncated(JsonReader(json, {}).root()), truncated);
}

}  // namespace
}  // namespace murmur::openai
