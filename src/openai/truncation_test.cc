#include "openai/truncation.h"

#include <gtest/gtest.h>

#include <set>

#include "openai/json_reader.h"
#include "openai/json_writer.h"

namespace murmur::openai {
namespace {

/// Truncates a chat with a message of 100 bytes for each letter: system, user, assistant or tool.
/// Returns the messages that stay, as their letters and positions: "s0 u3".
std::string kept_of(std::string_view roles, std::size_t bytes_max) {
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
  const std::string body = truncated(out.take(), bytes_max).body;
  JsonReader reader(body, {});
  EXPECT_FALSE(reader.root()["truncation"].exists()) << "other servers may refuse it";
  std::string names;
  for (const Field& message : reader.root()["messages"].items(100)) {
    names.append(names.empty() ? "" : " ").append(*message["name"].text());
  }
  return names;
}

TEST(Truncation, IsOnlyForAClientThatAsksForIt) {
  EXPECT_TRUE(allows_truncation(R"({"truncation": "auto"})"));
  EXPECT_FALSE(allows_truncation(R"({"truncation": "disabled"})"));
  EXPECT_FALSE(allows_truncation(R"({"metadata": {"truncation": "auto"}})"));
}

TEST(Truncation, KeepsAConversationThatFits) { EXPECT_EQ(kept_of("suau", 400), "s0 u1 a2 u3"); }

TEST(Truncation, DropsWholeTurnsWithTheirToolResults) {
  EXPECT_EQ(kept_of("suatauau", 700), "s0 u5 a6 u7");
}

TEST(Truncation, NeverDropsTheSystemTextOrTheLastTurn) {
  EXPECT_EQ(kept_of("suauat", 0), "s0 u3 a4 t5");
}

TEST(Truncation, AGrowingConversationKeepsItsBeginningForSeveralTurns) {
  std::string roles = "u";
  std::set<std::string> beginnings;
  for (int turn = 0; turn < 19; ++turn) {
    const std::string kept = kept_of(roles += "au", 2000);
    beginnings.insert(kept.substr(0, kept.find(' ')));
  }
  EXPECT_EQ(beginnings, (std::set<std::string>{"u0", "u12", "u22"}));
}

}  // namespace
}  // namespace murmur::openai
