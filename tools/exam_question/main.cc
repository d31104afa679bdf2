// Prints or grades one question of the exam, for research/exam.py.

#include <algorithm>
#include <iostream>
#include <iterator>
#include <string>
#include <string_view>
#include <vector>

#include "answers/exam/generated.h"

namespace {

constexpr std::string_view kUsage =
    "usage: exam_question print|grade SEED SCRIPT open|fact|number|choice NUMBER\n"
    "print writes max_tokens and the prompt, or nothing if there is no such question.\n"
    "grade reads an answer, and writes 1 if it is right and 0 if not.\n";

bool is_count(const std::string& text) {
  return !text.empty() && text.size() < 10 && text.find_first_not_of("0123456789") == text.npos;
}

}  // namespace

int main(int argc, char** argv) {
  namespace document = murmur::document;
  namespace moa = murmur::moa;
  std::vector<std::string> words(argv + 1, argv + argc);
  words.resize(5);
  const auto* script = std::ranges::find_if(
      document::kScripts, [&](document::Script it) { return to_string(it) == words[2]; });
  const auto kind = moa::wanted_from(words[3]);
  if ((words[0] != "print" && words[0] != "grade") || !is_count(words[1]) || !is_count(words[4]) ||
      script == document::kScripts.end() || !kind) {
    std::cerr << kUsage;
    return 2;
  }
  const moa::Topic topic{*kind, *script};
  const auto question = moa::generated_questions(std::stoul(words[1]))(
      topic, static_cast<std::uint32_t>(std::stoul(words[4])));
  if (!question) { return 0; }
  if (words[0] == "print") {
    std::cout << question->max_tokens << '\n' << question->prompt;
  } else {
    std::cout << question->is_right(std::string(std::istreambuf_iterator<char>(std::cin), {}));
  }
  return 0;
}
