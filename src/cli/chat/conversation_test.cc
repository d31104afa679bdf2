#include "cli/chat/conversation.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "platform/files.h"

namespace murmur::cli {
namespace {

const Turn kRiver{"A river?", "Elbe"};
const Turn kLonger{"A longer one?", "Rhine"};

TEST(Conversation, OnlyAnAnsweredQuestionIsPartOfIt) {
  Conversation conversation;
  conversation.ask("A river?");
  EXPECT_TRUE(conversation.turns().empty());
  EXPECT_TRUE(conversation.before_question().empty());
  conversation.answer("Elbe");
  EXPECT_EQ(conversation.turns(), std::vector{kRiver});
  EXPECT_FALSE(conversation.open_question().has_value());
}

TEST(Conversation, AQuestionFollowsAllTurns) {
  Conversation conversation("", {kRiver, kLonger});
  conversation.ask("And Asia's?");
  EXPECT_EQ(conversation.before_question(), (std::vector{kRiver, kLonger}));
}

TEST(Conversation, AskingAgainHidesTheOldAnswerAndReplacesItWithTheNewOne) {
  Conversation conversation("", {kRiver, kLonger});
  ASSERT_TRUE(conversation.ask_again());
  EXPECT_EQ(conversation.open_question(), "A longer one?");
  EXPECT_EQ(conversation.before_question(), std::vector{kRiver});
  EXPECT_EQ(conversation.turns(), (std::vector{kRiver, kLonger}));
  conversation.answer("Danube");
  EXPECT_EQ(conversation.turns(), (std::vector{kRiver, Turn{"A longer one?", "Danube"}}));
}

TEST(Conversation, AFailedRetryKeepsTheOldAnswer) {
  Conversation conversation("", {kRiver});
  ASSERT_TRUE(conversation.ask_again());
  conversation.ask("A longer one?");
  EXPECT_EQ(conversation.before_question(), std::vector{kRiver});
  conversation.answer("Rhine");
  EXPECT_EQ(conversation.turns(), (std::vector{kRiver, kLonger}));
}

TEST(Conversation, AQuestionWithoutAnAnswerIsAskedAgainFirst) {
  Conversation conversation("", {kRiver});
  conversation.ask("A longer one?");
  ASSERT_TRUE(conversation.ask_again());
  EXPECT_EQ(conversation.open_question(), "A longer one?");
  conversation.answer("Rhine");
  EXPECT_EQ(conversation.turns(), (std::vector{kRiver, kLonger}));
}

TEST(Conversation, WithoutAQuestionThereIsNothingToAskAgain) {
  Conversation conversation;
  EXPECT_FALSE(conversation.ask_again());
  EXPECT_FALSE(conversation.open_question().has_value());
}

TEST(Conversation, UndoRemovesTheLastTurnAndAnOpenQuestion) {
  Conversation conversation("", {kRiver, kLonger});
  conversation.ask("lost");
  EXPECT_EQ(conversation.undo(), kLonger);
  EXPECT_EQ(conversation.turns(), std::vector{kRiver});
  ASSERT_TRUE(conversation.ask_again());
  EXPECT_EQ(conversation.open_question(), "A river?");
  EXPECT_EQ(conversation.undo(), kRiver);
  EXPECT_EQ(conversation.undo(), std::nullopt);
}

TEST(Conversation, ClearKeepsTheSystemText) {
  Conversation conversation("Be brief.", {kRiver});
  conversation.ask("lost");
  conversation.clear();
  EXPECT_TRUE(conversation.turns().empty());
  EXPECT_FALSE(conversation.ask_again());
  EXPECT_EQ(conversation.system(), "Be brief.");
}

const std::string kLines =
    "{\"role\":\"system\",\"content\":\"Be brief.\"}\n"
    "{\"role\":\"user\",\"content\":\"A \\\"river\\\"?\"}\n"
    "{\"role\":\"assistant\",\"content\":\"Elbe\\nRhine\"}\n";

std::string conversation_error(std::string_view text) {
  const auto conversation = parse_conversation(text);
  return conversation ? "no error" : conversation.error().message;
}

TEST(ConversationText, IsALineForEachMessage) {
  EXPECT_EQ(conversation_text({"Be brief.", {{"A \"river\"?", "Elbe\nRhine"}}}), kLines);
  EXPECT_EQ(conversation_text({}), "");
}

TEST(ConversationText, ReadsWhatItWrote) {
  const auto conversation = parse_conversation(kLines);
  ASSERT_TRUE(conversation.has_value()) << conversation.error().message;
  EXPECT_EQ(conversation->system(), "Be brief.");
  EXPECT_EQ(conversation->turns(), (std::vector<Turn>{{"A \"river\"?", "Elbe\nRhine"}}));
  EXPECT_TRUE(parse_conversation("")->turns().empty());
}

TEST(ConversationText, AnArrayOfMessagesIsAcceptedToo) {
  const auto conversation = parse_conversation(
      "\n [{\"role\": \"user\", \"content\": \"A river?\"},\n"
      "   {\"role\": \"assistant\", \"content\": \"Elbe\"}]\n");
  ASSERT_TRUE(conversation.has_value()) << conversation.error().message;
  EXPECT_EQ(conversation->turns(), (std::vector<Turn>{{"A river?", "Elbe"}}));
}

TEST(ConversationText, TheInvalidMessageIsNamed) {
  EXPECT_EQ(conversation_error(R"({"role":"assistant","content":"Elbe"})"),
            "message 1 has the role \"assistant\" out of turn");
  EXPECT_EQ(conversation_error(kLines + kLines), "message 4 has the role \"system\" out of turn");
  EXPECT_EQ(conversation_error(R"({"role":"user","content":"A river?"})"),
            "its last question has no answer");
  EXPECT_EQ(conversation_error(kLines + "7\n"),
            "message 4 is not an object with a text as its \"content\"");
  EXPECT_EQ(conversation_error(kLines + R"({"role":"user","content":[]})"),
            "message 4 is not an object with a text as its \"content\"");
  EXPECT_TRUE(conversation_error(kLines + "oh").starts_with("message 4 is not JSON"));
  EXPECT_TRUE(conversation_error("[").starts_with("it is not JSON"));
}

namespace fs = std::filesystem;

const Conversation kTalk{"Be brief.", {{"A river?", "Elbe"}}};

class ConversationFile : public testing::Test {
 protected:
  [[nodiscard]] std::string path(const char* name) const { return folder.path() + "/" + name; }
  ScratchFolder folder = ScratchFolder::make().value();
};

TEST_F(ConversationFile, IsReadableOnlyByItsOwnerAndKeepsEverything) {
  ASSERT_TRUE(save_conversation(path("a"), kTalk, false).has_value());
  EXPECT_EQ(fs::status(path("a")).permissions(), fs::perms::owner_read | fs::perms::owner_write);
  const auto loaded = load_conversation(path("a"));
  ASSERT_TRUE(loaded.has_value());
  EXPECT_EQ(loaded->turns(), kTalk.turns());
  EXPECT_EQ(loaded->system(), "Be brief.");
}

TEST_F(ConversationFile, AnotherFileIsReplacedOnlyOnRequest) {
  std::ofstream(path("a")) << "precious";
  const auto refused = save_conversation(path("a"), kTalk, false);
  ASSERT_FALSE(refused.has_value());
  EXPECT_NE(refused.error().message.find("already exists"), std::string::npos);
  EXPECT_EQ(fs::file_size(path("a")), 8U);
  EXPECT_TRUE(save_conversation(path("a"), kTalk, true).has_value());
  EXPECT_TRUE(load_conversation(path("a")).has_value());
}

TEST_F(ConversationFile, ALinkIsNotReplaced) {
  fs::create_symlink("elsewhere", path("link"));
  EXPECT_FALSE(save_conversation(path("link"), kTalk, true).has_value());
  EXPECT_TRUE(fs::is_symlink(path("link")));
}

TEST_F(ConversationFile, AnInvalidFileIsNamed) {
  EXPECT_NE(load_conversation(path("none")).error().message.find("/none"), std::string::npos);
  std::ofstream(path("b")) << "{}";
  EXPECT_NE(load_conversation(path("b")).error().message.find("/b: message 1"), std::string::npos);
}

}  // namespace
}  // namespace murmur::cli
