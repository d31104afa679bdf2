#include "answers/exam/calls.h"

#include <memory>
#include <string>
#include <vector>

#include "answers/exam/table.h"

namespace murmur::moa {
namespace exam {

extern const std::string_view kCallCasesText;  // questions/calls.txt

}  // namespace exam
namespace {

constexpr std::string_view kLookupTool = "read_state";  // the others change something
/// A table of `name | description | parameter | its type`.
constexpr std::string_view kCallTools = R"(
  switch_on | Switches a device on | device | string
  switch_off | Switches a device off | device | string
  read_state | Tells whether a device is on | device | string
  start_timer | Starts a timer | minutes | integer)";

/// Returns the rows of `message | tools that it needs | a tool that it allows`.
std::vector<exam::Row> call_cases() {
  std::vector<exam::Row> rows = exam::rows_of(exam::kCallCasesText);
  std::erase_if(rows, [](const exam::Row& it) { return it.size() < 2; });  // remarks
  return rows;
}

prompt::AnswerFormPtr form_with_call_tools() {
  std::string tools;
  for (const exam::Row& tool : exam::rows_of(kCallTools)) {
    exam::Blanks blanks;
    for (char name = 'a'; const std::string_view cell : tool) { blanks[name++] = cell; }
    tools += tools.empty() ? "" : ",";
    tools += exam::filled(
        R"({"type":"function","function":{"name":"{a}","description":"{b}","parameters":)"
        R"({"type":"object","properties":{"{c}":{"type":"{d}"}},"required":["{c}"]}}})",
        blanks);
  }
  return std::make_shared<const prompt::AnswerForm>(
      prompt::AnswerForm{.fields = R"("tools":[)" + tools + "]", .offers_tools = true});
}

}  // namespace

std::uint32_t call_question_count() {
  static const auto kCount = static_cast<std::uint32_t>(2 * call_cases().size());
  return kCount;
}

prompt::ChatGeneration call_question(std::uint32_t number) {
  constexpr std::uint32_t kTokensOfTwoCalls = 128;
  const prompt::Conversation messages{
      {prompt::Role::System, "You help in a flat with a lamp, a fan and a heater. Be brief."},
      {prompt::Role::User, std::string(call_cases().at(number / 2).at(0))}};
  return {{std::make_shared<const prompt::Conversation>(messages)},
          {.max_tokens = kTokensOfTwoCalls, .temperature = 0, .decides_calls = number % 2 == 1},
          form_with_call_tools()};
}

void add_tools_called(std::string_view event, ToolsCalled& called) {
  std::string json(event);
  std::erase(json, ' ');
  // A model's own words cannot match, because JSON escapes their quotes.
  for (const exam::Row& tool : exam::rows_of(kCallTools)) {
    const std::string member = R"("name":")" + std::string(tool.at(0)) + '"';
    if (json.find(member) != std::string::npos) { called.insert(tool.at(0)); }
  }
}

CallMark call_mark(std::uint32_t number, const ToolsCalled& called) {
  const exam::Row row = call_cases().at(number / 2);
  ToolsCalled unwanted = called;
  bool is_complete = true;
  for (const std::string_view tool : exam::parts_between(row.at(1), ' ')) {
    if (tool != "none" && unwanted.erase(tool) == 0) { is_complete = false; }
  }
  if (row.size() > 2) { unwanted.erase(row[2]); }
  if (unwanted.size() > unwanted.count(kLookupTool)) { return CallMark::FalseAction; }
  return is_complete && unwanted.empty() ? CallMark::Right : CallMark::Wrong;
}

// Another file of the same model, or another processor, can tip a close case. So one case decides
// nothing, and the model's family then does: a measured one keeps the help, and no other gets it.
// False actions are the exception, because no gain makes up for one. A single added one bars the
// verdict "on", and the help is off for any family if it adds more of them than it prevents.
CallResult call_result(std::string_view marks) {
  constexpr std::uint32_t kClearDifference = 2;  // cases
  marks = marks.substr(0, call_question_count());
  CallResult result;
  std::uint32_t added = 0;
  std::uint32_t prevented = 0;
  for (; marks.size() >= 2; marks.remove_prefix(2), ++result.cases) {
    const CallMark without{marks[0]};
    const CallMark with{marks[1]};
    if (with == CallMark::Right) { ++result.passed; }
    if (without == CallMark::Right) { ++result.passed_without; }
    if (with == CallMark::FalseAction && without != with) { ++added; }
    if (without == CallMark::FalseAction && without != with) { ++prevented; }
  }
  if (2 * result.cases < call_question_count()) { return result; }
  if (added > prevented || result.passed + kClearDifference <= result.passed_without) {
    result.verdict = false;
  } else if (added == 0 && result.passed >= result.passed_without + kClearDifference) {
    result.verdict = true;
  }
  return result;
}

}  // namespace murmur::moa
