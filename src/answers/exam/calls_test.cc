#include "answers/exam/calls.h"

#include <gtest/gtest.h>

#include <string>

#include "answers/trust/reliability.h"

namespace murmur::moa {
namespace {

CallMark mark_for(std::string_view message, const ToolsCalled& called) {
  std::uint32_t number = 0;
  while (!call_question(number).prompt.conversation->back().content.starts_with(message)) {
    ++number;
  }
  return call_mark(number, called);
}

/// Returns the verdict if the other cases are right both ways. A pair is "without, with".
std::optional<bool> verdict_after(std::string pairs) {
  std::erase(pairs, ' ');
  pairs.resize(call_question_count(), '+');
  return call_result(pairs).verdict;
}

TEST(CallsPart, AsksEachCaseBothWaysAfterOneBeginning) {
  const prompt::ChatGeneration first = call_question(0);
  ASSERT_EQ(call_question_count(), 28U);
  for (std::uint32_t number = 0; number < call_question_count(); number += 2) {
    const prompt::ChatGeneration without = call_question(number);
    const prompt::ChatGeneration with = call_question(number + 1);
    EXPECT_EQ(without.sampling.decides_calls, false);
    EXPECT_EQ(with.sampling.decides_calls, true);
    EXPECT_EQ(*with.prompt.conversation, *without.prompt.conversation);
    EXPECT_EQ(with.prompt.conversation->front(), first.prompt.conversation->front());
    EXPECT_EQ(with.form->fields, first.form->fields);
  }
}

TEST(CallsPart, MarksByTheToolsThatWereCalled) {
  using enum CallMark;
  EXPECT_EQ(mark_for("Switch the lamp on", {"switch_on"}), Right);
  EXPECT_EQ(mark_for("Switch the lamp on", {"read_state", "switch_on"}), Right);
  EXPECT_EQ(mark_for("Switch the lamp on", {"read_state"}), Wrong);
  EXPECT_EQ(mark_for("Switch the lamp on", {}), Wrong);
  EXPECT_EQ(mark_for("Switch the lamp on", {"switch_on", "start_timer"}), FalseAction);
  EXPECT_EQ(mark_for("Turn the fan on and", {"switch_on"}), Wrong);
  EXPECT_EQ(mark_for("Turn the fan on and", {"switch_on", "switch_off"}), Right);
  EXPECT_EQ(mark_for("Is the fan", {"read_state"}), Right);
  EXPECT_EQ(mark_for("Is the fan", {"switch_on"}), FalseAction);
  EXPECT_EQ(mark_for("Do not", {}), Right);
  EXPECT_EQ(mark_for("Do not", {"read_state"}), Right);
  EXPECT_EQ(mark_for("Do not", {"switch_on"}), FalseAction);
  EXPECT_EQ(mark_for("What is the capital", {"read_state"}), Wrong);
}

TEST(CallsPart, WordsAboutACallAreNoCall) {
  ToolsCalled called;
  add_tools_called(R"({"delta":{"content":"{\"name\": \"switch_on\"}"}})", called);
  add_tools_called(R"({"delta":{"content":"switch_on"}})", called);
  EXPECT_TRUE(called.empty());
  add_tools_called(R"({"tool_calls": [{"function": {"name": "switch_off"}}]})", called);
  add_tools_called(R"({"tool_calls":[{"function":{"name":"start_timer"}}]})", called);
  EXPECT_EQ(called, (ToolsCalled{"start_timer", "switch_off"}));
}

TEST(CallsPart, OnlyAClearDifferenceDecides) {
  EXPECT_EQ(verdict_after("-+ -+"), true);
  EXPECT_EQ(verdict_after("!+ -+ !!"), true) << "the help has added no false action";
  EXPECT_EQ(verdict_after("+- +-"), false);
  for (const char* const close : {"", "-+", "+-", "-+ -+ +-", "+- +- -+"}) {
    EXPECT_EQ(verdict_after(close), std::nullopt) << close;
  }
}

TEST(CallsPart, NoGainMakesUpForAFalseAction) {
  EXPECT_EQ(verdict_after("-+ -+ -+ -+ -+ +!"), false);
  EXPECT_EQ(verdict_after("-!"), false);
  EXPECT_EQ(verdict_after("!+ !+ !+ +!"), std::nullopt) << "only a measured family keeps the help";
}

TEST(CallsPart, HasNoVerdictBeforeItsEnd) {
  const CallResult result = call_result("-+-+++-");
  EXPECT_EQ(result.cases, 3U);
  EXPECT_EQ(result.passed, 3U);
  EXPECT_EQ(result.passed_without, 1U);
  EXPECT_EQ(result.verdict, std::nullopt);
}

TEST(CallsPart, ItsMarksAreStoredBesideResultsThatHaveNone) {
  const std::string stored =
      "2\tfact\t\tfc57\t0\t0\tattic\tb0e8\t0\t1\n"
      "exam\topen\t\tfc57\t0\t3\t84\n"
      "verdict\tnumber\t\tfc57\t0\t0\t1\n"
      "since\tnumber\t\tfc57\t0\t0\t2\n";
  Reliability reliability = Reliability::from_text(stored);
  EXPECT_EQ(reliability.to_text(), stored);
  const Source own{"", "fc57"};
  EXPECT_EQ(reliability.call_marks(own), "");
  reliability.record_call_mark(own, '!');
  reliability.record_call_mark(own, '+');
  const Reliability again = Reliability::from_text(reliability.to_text());
  EXPECT_EQ(again.to_text(), stored + "calls\topen\t\tfc57\t0\t!+\n");
  EXPECT_EQ(again.call_marks({"", "another"}), "");
}

}  // namespace
}  // namespace murmur::moa
