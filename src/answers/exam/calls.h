#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string_view>

#include "answers/prompt/generation.h"

// The exam's part on tool calls. It shows whether a model gains if its engine decides before it
// calls (prompt::Sampling::decides_calls). Each case is asked without that help, and then with it.
// A model's marks are a text with one CallMark for each question that it has answered.
namespace murmur::moa {

enum class CallMark : char {
  Right = '+',
  Wrong = '-',
  FalseAction = '!',  ///< it called a tool that changes something, which the user did not want
};

/// The names of the exam's tools that an answer has called.
using ToolsCalled = std::set<std::string_view>;

[[nodiscard]] std::uint32_t call_question_count();
/// Requires number < call_question_count(). All questions have the same system text and tools.
[[nodiscard]] prompt::ChatGeneration call_question(std::uint32_t number);
/// Adds the tools that one event of an engine calls.
void add_tools_called(std::string_view event, ToolsCalled& called);
/// Marks the answer to a question by its tools. Arguments do not count.
[[nodiscard]] CallMark call_mark(std::uint32_t number, const ToolsCalled& called);

struct CallResult {
  std::uint32_t cases = 0;           ///< answered both ways
  std::uint32_t passed = 0;          ///< with the help
  std::uint32_t passed_without = 0;  ///< without it
  /// Whether the model gets the help. Empty while cases are left, and if the difference is unclear.
  std::optional<bool> verdict = {};
};
/// Takes any text. Unknown marks count as wrong.
[[nodiscard]] CallResult call_result(std::string_view marks);

}  // namespace murmur::moa
