#include "lab/eval/recording.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

namespace murmur::eval {
namespace {

std::string complaint_about(std::string_view text) {
  const auto recording = parse_recording(text);
  return recording ? "accepted" : recording.error().message;
}

TEST(Recording, AcceptsPlainTexts) {
  const auto recording = parse_recording(
      R"({"id":"a","skill":"sums","question":"1+1?","answer":"2","answers":{"x":"2","y":"It is 3."}})"
      "\n\n"
      R"({"question":"2+2?","answer":4,"answers":{"y":"5","x":"4"}})");
  ASSERT_TRUE(recording.has_value()) << recording.error().message;
  ASSERT_EQ(recording->models.size(), 2U);
  EXPECT_EQ(recording->models[1].name, "y");
  ASSERT_EQ(recording->questions.size(), 2U);
  EXPECT_EQ(recording->questions[0].question.skill, "sums");
  EXPECT_EQ(recording->questions[0].answers[1].front().text, "It is 3.");
  EXPECT_FALSE(recording->questions[0].answers[1].front().seconds);
  EXPECT_EQ(recording->questions[1].question.id, "3");
  EXPECT_EQ(recording->questions[1].answers[0].front().text, "4") << "by name, not by order";
}

TEST(Recording, ReadsWhatItWrites) {
  const Recording written{
      .models = {{"x", "ab12"}, {"y", "", true, 135}},
      .hardware = "a processor, 2 cores",
      .questions = {{.question = {.id = "a", .skill = "sums", .prompt = "1+1?", .answer = "2"},
                     .answers = {{{"2", 1.5, 3}, {"\"3\"\n", 2.5, 4}}, {{"", 0.25, 0}}}},
                    {.question = {.id = "b", .prompt = "Which?", .accepted = {"this", "that"}},
                     .answers = {{{"this"}}, {{"none"}}}}}};
  const auto read = parse_recording(to_json_lines(written));
  ASSERT_TRUE(read.has_value()) << read.error().message;
  EXPECT_EQ(read->hardware, written.hardware);
  EXPECT_EQ(read->models[0].hash, "ab12");
  EXPECT_FALSE(read->models[0].aggregates);
  EXPECT_TRUE(read->models[1].aggregates);
  EXPECT_EQ(read->models[1].parameters, 135U);
  ASSERT_EQ(read->questions.size(), 2U);
  EXPECT_EQ(read->questions[0].question.id, "a");
  EXPECT_EQ(read->questions[0].question.answer, "2");
  const std::vector<RecordedAnswer>& twice = read->questions[0].answers[0];
  ASSERT_EQ(twice.size(), 2U);
  EXPECT_EQ(twice[1].text, "\"3\"\n");
  EXPECT_EQ(twice[1].seconds, 2.5);
  EXPECT_EQ(twice[1].tokens, 4U);
  EXPECT_FALSE(read->questions[1].question.answer);
  EXPECT_EQ(read->questions[1].question.accepted, written.questions[1].question.accepted);
  EXPECT_EQ(to_json_lines(*read), to_json_lines(written));
}

TEST(Recording, LeavesOutWhatCannotBeCompared) {
  const auto recording =
      parse_recording(R"({"question":"1+1?","answer":"2","answers":{"x":"2","y":"2"}})"
                      "\n"
                      R"({"question":"1+2?","answer":"3","answers":{"x":"3"}})"
                      "\n"
                      R"({"question":"1+3?","answers":{"x":"4","y":"4"}})");
  ASSERT_TRUE(recording.has_value()) << recording.error().message;
  EXPECT_EQ(recording->questions.size(), 1U);
  ASSERT_EQ(recording->left_out.size(), 2U);
  EXPECT_EQ(recording->left_out[0].line, 2U);
  EXPECT_EQ(recording->left_out[0].reason, "it has no text of y");
  EXPECT_EQ(recording->left_out[1].reason, "it has no answer");
}

TEST(Recording, KeysMayHaveOtherCapitals) {
  const auto recording =
      parse_recording(R"({"Question":"1+1?","Answer":"2","Answers":{"x":{"Text":"2","Tokens":7}}})"
                      "\n"
                      R"({"question":"1+2?","answer":"3","answers":{"X":"3","late":"4"}})");
  ASSERT_TRUE(recording.has_value()) << recording.error().message;
  ASSERT_EQ(recording->questions.size(), 2U);
  EXPECT_EQ(recording->questions[0].answers[0][0].tokens, 7U);
  EXPECT_EQ(recording->questions[1].answers[0][0].text, "3");
  EXPECT_EQ(recording->other_models, std::set<std::string>{"late"});
}

TEST(Recording, SaysWhichLineIsWrong) {
  const std::string good = R"({"question":"1+1?","answer":"2","answers":{"x":"2"}})"
                           "\n";
  EXPECT_EQ(complaint_about(good + "[]"), "line 2 is not a JSON object");
  EXPECT_EQ(complaint_about(good + R"({"question":"1+1?"})"), "line 2 has no answers of models");
  for (const char* const seconds : {"-1", "1e300", "\"fast\""}) {
    EXPECT_EQ(complaint_about(R"({"question":"1+1?","answer":"2","answers":{"x":{"text":"2",)"
                              R"("seconds":)" +
                              std::string(seconds) + "}}}"),
              "line 1 has impossible seconds or tokens");
  }
}

TEST(Recording, AnyOfSeveralAnswersIsRight) {
  const RecordedQuestion question{
      .question = {.prompt = "Which island?", .accepted = {"isle of sheppey", "?"}}};
  EXPECT_TRUE(is_right("It is the Isle of Sheppey, in Kent.", question));
  EXPECT_FALSE(is_right("It is the Isle of Wight.", question));
}

TEST(Recording, SeveralFilesMustHaveTheSameModels) {
  const std::string folder = testing::TempDir() + "murmur_recordings";
  std::filesystem::create_directories(folder);
  const auto file = [&folder](const std::string& name, const std::string& model) {
    std::ofstream(folder + "/" + name)
        << R"({"question":"1+1?","answer":"2","answers":{")" + model << R"(":"2"}})";
    return folder + "/" + name;
  };
  const std::string first = file("first", "x");
  const auto both = load_recordings({first, file("second", "x")});
  ASSERT_TRUE(both.has_value()) << both.error().message;
  EXPECT_EQ(both->questions.size(), 2U);
  const auto mixed = load_recordings({first, file("third", "y")});
  ASSERT_FALSE(mixed.has_value());
  EXPECT_EQ(mixed.error().message,
            folder + "/third: no question has a right answer and answers of all of x");
  std::filesystem::remove_all(folder);
}

}  // namespace
}  // namespace murmur::eval
