#include "cli/ask/reading_text.h"

#include "api/documents/reading_text.h"
#include "cli/terminal/text_width.h"
#include "cli/terminal/word_wrap.h"

namespace murmur::cli {
namespace {

/// Breaks a text into indented lines, so that no quotation can pose as a line of ours.
std::string indented(const std::string& text, std::size_t columns) {
  constexpr std::string_view kIndent = "    ";
  const std::size_t room = columns > 2 * kIndent.size() ? columns - kIndent.size() : columns;
  WordWrap wrap;
  std::string wrapped = wrap.add(one_line(text), room);
  wrapped += wrap.finish(room);
  std::string lines(kIndent);
  for (const char c : wrapped) {
    lines += c;
    if (c == '\n') { lines += kIndent; }
  }
  return lines + "\n";
}

std::string supervisor_line(const moa::Supervision& it) {
  return one_line("Supervised by " + it.node + " (" + it.model + ") in " +
                  std::to_string(it.rounds) + (it.rounds == 1 ? " round" : " rounds") +
                  "; it read " + std::to_string(it.usage.prompt_tokens) + " tokens and wrote " +
                  std::to_string(it.usage.completion_tokens)) +
         ".\n";
}

}  // namespace

std::string reading_text(const moa::ReadingReport& report, std::size_t columns) {
  std::string text;
  if (!report.citations.empty()) { text.append(openai::title_of_citations(report)).append("\n"); }
  for (const moa::Citation& citation : report.citations) {
    text += "  " + one_line(openai::place_of(citation)) + "\n";
    text += indented("\"" + citation.quote + "\"", columns);
  }
  text += one_line(openai::coverage_of(report)) + "\n";
  if (report.supervisor) { text += supervisor_line(*report.supervisor); }
  for (const Sentence& note : report.notes) { text += "Note: " + one_line(note) + "\n"; }
  return text;
}

}  // namespace murmur::cli
