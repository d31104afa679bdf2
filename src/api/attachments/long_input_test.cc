#include "api/attachments/long_input.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "api/json/json_writer.h"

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

/// Returns whether a first request may be read, whose long system message has `text` within it.
bool reads_system(std::string_view text) {
  std::string filler;
  while (filler.size() < 5000) { filler += "Be kind to the people who ask.\n"; }
  JsonWriter body;
  body.begin_object().member("system", filler + std::string(text) + "\n" + filler).end_object();
  const std::string json = body.take();
  return reads_long_input(JsonReader(json, {}).root());
}

TEST(LongInput, AnAgentIsKnownBeforeItsFirstCall) {
  for (const char* agent : {
           "## ls\nLists a folder.\nUsage:\n<ls>\n<path>here</path>\n</ls>",
           "To look at a file, write <read><path>P</path></read>.",
           "<read_file><path>P</path></read_file>",
           "Return <tool_call>{...}</tool_call> for each function.",
           "<function=NAME><parameter=KEY>VALUE</parameter></function>",
           "Functions take this form: {\"name\": NAME, \"arguments\": {...}}",
           "Respond in JSON. An example:\n{\n  \"thought\": \"...\",\n  \"command\": \"ls\"\n}",
           "Reply with {\"tool\": \"ls\", \"input\": \".\"} and wait.",
           "Each tool is used like this: {\"action\": \"open\", \"path\": \"a\"}",
           "Thought: why\nAction: the name\nAction Input: its input\nObservation: the result",
           "a.py\n<<<<<<< SEARCH\nold\n=======\nnew\n>>>>>>> REPLACE",
           "Your response must have exactly ONE bash code block.",
           "To use a tool, reply with the line CALL name(arguments).",
           "Antworte mit <lies>DATEI</lies>, um eine Datei zu sehen.",
           "你可以使用工具：<search>关键词</search>",
       }) {
    EXPECT_FALSE(reads_system(agent)) << agent;
  }
  JsonReader adds(R"({"input":[{"type":"additional_tools","tools":[{"name":"ls"}]}]})", {});
  EXPECT_FALSE(reads_long_input(adds.root()));
}

TEST(LongInput, AHandbookIsReadDespiteItsToolsAndMarkup) {
  for (const char* handbook : {
           "We sell garden tools: <ul><li>rakes</li><li><b>spades</b></li></ul>",
           "Answer with the section's number.\n<section><title>Tools</title>Clean them.</section>",
           "Our tools: [{\"tool\": \"rake\", \"price\": 9}, {\"tool\": \"spade\", \"price\": 12}]",
           "Our tools: <tool>rake</tool><tool>spade</tool>",
           "Fault: the tool is hot.\nAction: switch it off.",
           "If you borrow a tool, return it. There is a tool called a dibber.",
           "Send {\"action\": \"create\", \"id\": 3}. The server responds with {\"ok\": true}.",
           "Install the following tools:\n```bash\napt install git\n```",
           "Reply with <answer>...</answer> after <think>...</think>.",
           "Reply with {\"section\": 3, \"text\": \"...\"}.",
           "Set <read_timeout>30</read_timeout> in the file.",
       }) {
    EXPECT_TRUE(reads_system(handbook)) << handbook;
  }
}

}  // namespace
}  // namespace murmur::openai
