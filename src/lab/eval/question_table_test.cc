#include "lab/eval/question_table.h"

#include <gtest/gtest.h>

namespace murmur::eval {
namespace {

/// Returns "id|prompt|answer" for each question, or the error.
std::string table_read_as(std::string_view text) {
  const auto questions = parse_dataset(text);
  if (!questions) { return questions.error().message; }
  std::string all;
  for (const Question& question : *questions) {
    all += question.id + "|" + question.prompt + "|" +
           question.answer.value_or(question.why_ungraded) + "\n";
  }
  return all;
}

TEST(QuestionTable, EveryWayToSaveItGivesTheSameQuestions) {
  for (const char* const text : {
           "question,answer\n\"One, two?\",3\nHalf of 9?,4.5\n",
           "question\tanswer\nOne, two?\t3\nHalf of 9?\t4.5",
           "Question ;ANSWER;\nOne, two?;3;\n;;\n\nHalf of 9?;4,5;\n;;\n",
           "sep=|\nquestion|answer\nOne, two?|3\nHalf of 9?|4.5\n",
           "\"sep=;\"\nquestion;answer\nOne, two?;3\nHalf of 9?;4,5\n",
           "My quiz,\nSaved,today\n\nanswer, prompt\n\"3\", \"One, two?\"\n4.5, Half of 9?\n",
           ",notes,question,answer\n0,easy,\"One, two?\",3\n1,,Half of 9?,4.5\n",
       }) {
    EXPECT_EQ(table_read_as(text), "1|One, two?|3\n2|Half of 9?|4.5\n") << text;
  }
}

TEST(QuestionTable, AQuotedCellMayHaveQuotesAndLines) {
  const std::string text = "id,question,answer\na,\"Say \"\"hi\"\",\nplease\",hi\n";
  EXPECT_EQ(table_read_as(text), "a|Say \"hi\",\nplease|hi\n");
  EXPECT_EQ(table_read_as(text + "b,,x"), "line 4 has no prompt, instruction or question");
}

TEST(QuestionTable, QuotesAroundAPartOfACellAreText) {
  EXPECT_EQ(table_read_as("question\tanswer\n\"Hund\" means?\tdog\n"), "1|\"Hund\" means?|dog\n");
}

TEST(QuestionTable, ASingleColumnHasNoSeparator) {
  EXPECT_EQ(table_read_as("question\nOne, two; three?\n"), "1|One, two; three?|it has no answer\n");
}

TEST(QuestionTable, AnAmbiguousNumberIsNotGraded) {
  EXPECT_EQ(table_read_as("question;answer\na;1.234,5\nb;0,125\nc;1,250\n"),
            "1|a|1234.5\n2|b|0.125\n3|c|the comma in its answer 1,250 may mark decimals or "
            "thousands; write a point or no mark\n");
}

TEST(QuestionTable, NamesWhatIsWrong) {
  EXPECT_EQ(table_read_as("question,answer\nOne, two?,3\n"),
            "line 2 has 3 cells, but there are only 2 columns; put a text that contains \",\" in "
            "quotes");
  EXPECT_EQ(table_read_as("question,answer\n\"One,3\nTwo,4\n"),
            "line 2 has a quote that is never closed");
  EXPECT_EQ(table_read_as("question,answer,Answer\na,1,2\n"),
            "line 2 has two columns with the name answer");
  EXPECT_EQ(table_read_as("id,question\n1,a\n1,b\n"), "line 3 repeats the id 1 of an earlier line");
  EXPECT_EQ(table_read_as("question,answer\n"), "it contains no questions");
}

TEST(QuestionTable, RowsWithoutNamesAreNotSkippedAsTitles) {
  EXPECT_TRUE(table_read_as("1+1?,2\nWhat ends with ?,question\n2+2?,4\n")
                  .starts_with("it has neither JSON lines"));
}

}  // namespace
}  // namespace murmur::eval
