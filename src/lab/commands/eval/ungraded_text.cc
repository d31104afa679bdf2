#include "lab/commands/eval/ungraded_text.h"

#include <algorithm>

#include "cli/terminal/layout.h"

namespace murmur::study {

std::string ungraded_text(const std::vector<eval::Ungraded>& ungraded, std::uint64_t graded) {
  constexpr std::size_t kNamedMax = 10;
  constexpr std::size_t kIdColumnsMax = 60;
  if (ungraded.empty()) { return {}; }
  std::string text = std::to_string(ungraded.size()) +
                     (ungraded.size() == 1 ? " question" : " questions") + " cannot be graded; " +
                     (graded == 0 ? "there is no accuracy"
                                  : "the accuracy is that of " + std::to_string(graded) +
                                        (graded == 1 ? " other" : " others")) +
                     ":\n";
  const std::size_t named = std::min(ungraded.size(), kNamedMax);
  for (std::size_t i = 0; i < named; ++i) {
    const eval::Ungraded& question = ungraded[i];
    const std::string file = question.file.empty() ? "" : question.file + ", ";
    text += "  " +
            cli::one_line(cli::cut_end(question.id, kIdColumnsMax) + " (" + file + "line " +
                          std::to_string(question.line) + "): " + question.reason) +
            "\n";
  }
  if (named == ungraded.size()) { return text; }
  return text + "  and " + std::to_string(ungraded.size() - named) +
         " more; --json lists them all\n";
}

}  // namespace murmur::study
