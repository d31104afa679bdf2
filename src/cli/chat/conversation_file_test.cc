#include "cli/chat/conversation_file.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "platform/scratch_folder.h"

namespace murmur::cli {
namespace {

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
