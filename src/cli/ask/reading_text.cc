#include "cli/ask/reading_text.h"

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

std::string cited_place(const moa::Citation& citation) {
  std::string place = citation.file;
  if (citation.page > 0) {
    place += ", page " + std::to_string(citation.page);
  } else if (citation.line > 0) {
    place += ", line " + std::to_string(citation.line);
  }
  if (!citation.heading.empty()) { place += " (" + citation.heading + ")"; }
  return one_line(place);
}

std::string readers_line(const moa::ReadingReport& report) {
  std::string line = "Read " + std::to_string(report.parts_read) + " of " +
                     std::to_string(report.parts) + (report.parts == 1 ? " part" : " parts");
  for (const moa::ReaderShare& share : report.readers) {
    line += &share == &report.readers.front() ? ": " : ", ";
    line += std::to_string(share.parts) + " by " + share.node;
  }
  return one_line(line) + ".\n";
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
  if (!report.citations.empty()) { text = report.found ? "Sources:\n" : "Closest passages:\n"; }
  for (const moa::Citation& citation : report.citations) {
    text += "  " + cited_place(citation) + "\n" + indented("\"" + citation.quote + "\"", columns);
  }
  text += readers_line(report);
  if (report.supervisor) { text += supervisor_line(*report.supervisor); }
  for (const std::string& note : report.notes) { text += "Note: " + one_line(note) + "\n"; }
  return text;
}

}  // namespace murmur::cli
