#include "api/documents/reading_text.h"

#include <algorithm>

#include "api/documents/markup_filter.h"

namespace murmur::openai {
namespace {

constexpr std::string_view kSourcesTitle = "Sources:";
constexpr std::string_view kClosestTitle = "Closest passages:";
constexpr std::string_view kNotePrefix = "Note: ";

/// Removes the first line from a text, and returns it.
std::string_view take_line(std::string_view& text) {
  const std::string_view line = text.substr(0, text.find('\n'));
  text.remove_prefix(std::min(text.size(), line.size() + 1));
  return line;
}

bool is_coverage(std::string_view line) {
  for (const std::string_view words : {"Read ", " of "}) {
    if (!line.starts_with(words)) { return false; }
    line.remove_prefix(words.size());
    const std::size_t digits = line.find_first_not_of("0123456789");
    if (digits == 0 || digits == std::string_view::npos) { return false; }
    line.remove_prefix(digits);
  }
  return line.starts_with(" part") && line.ends_with('.');
}

bool is_sources_text(std::string_view text) {
  std::string_view line = take_line(text);
  if (line == kSourcesTitle || line == kClosestTitle) {
    do { line = take_line(text); } while (line.starts_with('['));
  }
  if (!is_coverage(line)) { return false; }
  while (text.starts_with(kNotePrefix)) { take_line(text); }
  return text.empty();
}

}  // namespace

std::string place_of(const moa::Citation& citation) {
  if (citation.page > 0) { return citation.file + ", page " + std::to_string(citation.page); }
  if (citation.line > 0) { return citation.file + ", line " + std::to_string(citation.line); }
  return citation.heading.empty() ? citation.file : citation.file + ", under " + citation.heading;
}

std::string coverage_of(const moa::ReadingReport& report) {
  std::string text = "Read " + std::to_string(report.parts_read) + " of " +
                     std::to_string(report.parts) + (report.parts == 1 ? " part" : " parts");
  std::string_view separator = ": ";
  for (const moa::ReaderShare& reader : report.readers) {
    text.append(separator).append(reader.node).append(" ").append(std::to_string(reader.parts));
    separator = ", ";
  }
  return text + '.';
}

std::string_view title_of_citations(const moa::ReadingReport& report) {
  return report.found ? kSourcesTitle : kClosestTitle;
}

std::string sources_text(const moa::ReadingReport& report) {
  std::string text = "\n\n";
  if (!report.citations.empty()) { text.append(title_of_citations(report)).append("\n"); }
  std::size_t number = 0;
  for (const moa::Citation& citation : report.citations) {
    text += "[" + std::to_string(++number) + "] " + escaped_markup(place_of(citation)) + ": \"" +
            escaped_markup(citation.quote) + "\"\n";
  }
  text += escaped_markup(coverage_of(report));
  for (const Sentence& note : report.notes) {
    text.append("\n").append(kNotePrefix).append(escaped_markup(note));
  }
  return text;
}

std::string_view without_sources(std::string_view answer) {
  const std::string_view text = answer.substr(0, answer.find_last_not_of(" \r\n") + 1);
  const std::size_t start = text.rfind("\n\n");
  const bool has_sources = start != text.npos && is_sources_text(text.substr(start + 2));
  return has_sources ? answer.substr(0, start) : answer;
}

}  // namespace murmur::openai
