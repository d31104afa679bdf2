#include "api/attachments/long_input.h"

#include <gtest/gtest.h>

#include <algorithm>

namespace murmur::openai {
namespace {

std::string filler(std::string_view unit) {
  std::string text;
  for (int i = 0; i < 100; ++i) { text += unit; }
  return text;
}
std::string filler_lines() { return filler("The grass is green. The sky is blue.\n"); }
std::string question_in(const std::string& message) { return split_question(message).question; }

TEST(QuestionSplit, AnInstructionWithAColonLeavesTheTextOnItsLines) {
  const QuestionSplit split = split_question("\nSummarize this:\n" + filler_lines());
  EXPECT_EQ(split.question, "Summarize this:");
  EXPECT_EQ(split.text, "\n\n" + filler_lines());
}

TEST(QuestionSplit, AnInstructionAndALastLineThatAsksAreTakenTogether) {
  const std::string instruction = "A number is hidden in the following text. Memorize it.";
  for (const std::string question :
       {"What is the number for x? The number for x is",
        "Question: Find all variables with the value 7.", "Question: Who won?\nAnswer:"}) {
    const std::string message = instruction + "\n" + filler_lines() + question;
    const QuestionSplit split = split_question(message);
    EXPECT_EQ(split.question, instruction + "\n\n" + question);
    EXPECT_EQ(split.text.find(question), std::string::npos);
    EXPECT_EQ(std::ranges::count(split.text, '\n'), std::ranges::count(message, '\n'));
  }
}

TEST(QuestionSplit, ATitleAndALastParagraphAreNoPartOfAClearQuestion) {
  EXPECT_EQ(question_in("Annual report\n\n" + filler_lines() + "\nWho signed?"), "Who signed?");
  EXPECT_EQ(question_in("Who signed?\n\n" + filler_lines() + "\nThe end."), "Who signed?");
}

TEST(QuestionSplit, ItFindsTheQuestionInOneLongLineOfAnyScript) {
  EXPECT_EQ(question_in(filler("台灣最高的山是玉山。") + "哪座山最高？"), "哪座山最高？");
  EXPECT_EQ(question_in("请总结：" + filler("台灣最高的山是玉山。")), "请总结：");
  EXPECT_EQ(question_in(filler("السماء زرقاء. ") + "ما لون السماء؟"), "ما لون السماء؟");
  EXPECT_EQ(question_in(filler("See http://a.example/?b=1. ") + "Which link? Be brief."),
            "Which link? Be brief.");
}

TEST(QuestionSplit, AGuessStaysInTheTextToo) {
  for (const std::string& message :
       {"list all colours\n" + filler_lines(), filler_lines() + "\nlist all colours"}) {
    const QuestionSplit split = split_question(message);
    EXPECT_EQ(split.question, "list all colours");
    EXPECT_EQ(split.text, message);
  }
}

TEST(LongMessage, RulesAtItsTopAreKeptApart) {
  const auto opening = [](const std::string& top) {
    const std::string text = top + std::string(3000, 'x') + ".\n\nWhat did it cost?";
    return split_long_message(prompt::Role::User, text).file.opening;
  };
  EXPECT_EQ(opening("You help me.\n\nRules:\n- Be brief.\n\nThe log:\n\n"),
            "Rules:\n- Be brief.\n\nThe log:");
  EXPECT_EQ(opening("You help me.\n\nBe brief.\n\nUse French.\n\n"), "Be brief.\n\nUse French.");
  EXPECT_EQ(opening(""), "");
}

TEST(QuestionSplit, OptionsStayWithTheirQuestion) {
  EXPECT_EQ(question_in(filler_lines() + "Which colour?\nA) green\nB) red"),
            "Which colour?\nA) green\nB) red");
}

TEST(QuestionSplit, ATableOrALogAloneHasNoQuestion) {
  EXPECT_EQ(question_in("id,name,price\n" + filler("17,a very long name of a thing,3.50\n")), "");
  EXPECT_EQ(question_in(filler("12:00 INFO: started\n")), "");
  EXPECT_EQ(question_in(filler(" \n")), "");
}

TEST(QuestionSplit, AMessageForASmallContextKeepsItsQuestion) {
  EXPECT_EQ(question_in(filler("red blue\n") + "Which is first?"), "Which is first?");
  EXPECT_EQ(split_question("Is this all of it?").text, "Is this all of it?");
}

TEST(LongInput, AnAgentGetsTheErrorByWhichItShortensItsConversation) {
  const auto reads = [](const std::string& system, const std::string& answer) {
    JsonReader reader(R"({"messages":[{"role":"system","content":")" + system +
                          R"("},{"role":"assistant","content":")" + answer + R"("}]})",
                      {});
    return reads_long_input(reader.root());
  };
  EXPECT_FALSE(reads("You have these tools: <ls>PATH</ls>", "Hello."));
  EXPECT_FALSE(reads("Antworte mit <lies>DATEI</lies>.", "<lies>a.py</lies>"));
  EXPECT_FALSE(reads(R"(Reply with {\"command\": NAME}.)", R"({\"command\": \"ls\"})"));
  EXPECT_FALSE(reads("Write Thought: and then Action: NAME", "Action: search"));
  EXPECT_TRUE(reads("You sell garden tools.", "Please paste the list."));
  EXPECT_TRUE(reads("You are a tool for summaries. <style>brief</style>", "<b>Go on.</b>"));
}

}  // namespace
}  // namespace murmur::openai
