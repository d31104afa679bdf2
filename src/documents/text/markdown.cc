#include "documents/text/markdown.h"

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <utility>

#include "base/text.h"
#include "documents/text/characters.h"

namespace murmur::extract {
namespace {

using document::is_table_rule;

constexpr std::size_t kTitleBytesMax = 300;

/// Returns the beginning of `line` that consists of `mark`.
std::string_view run_of(char mark, std::string_view line) {
  return line.substr(0, line.find_first_not_of(mark));
}

/// Returns the title in a line such as "## Title ##", or an empty text.
std::string_view title_after_hashes(std::string_view line) {
  const std::size_t level = run_of('#', line).size();
  if (level == 0 || level > 6 || line.find_first_of(" \t") != level) { return {}; }
  line.remove_prefix(level);
  const std::string_view open = line.substr(0, line.find_last_not_of('#') + 1);
  return trimmed(open.ends_with(' ') ? open : line);
}

bool is_underline(std::string_view line) {
  return line.size() >= 2 && (run_of('=', line) == line || run_of('-', line) == line);
}

void skip_front_matter(std::string_view& rest) {
  const std::size_t end = rest.starts_with("---\n") ? rest.find("\n---\n") : std::string_view::npos;
  if (end != std::string_view::npos) { rest.remove_prefix(end + 5); }
}

/// Skips the code or comment that `line` opens, and returns whether it opens one.
bool skip_block(std::string_view line, std::string_view& rest) {
  if (line.starts_with("<!--")) {
    while (!contains(line, "-->") && !rest.empty()) { line = take_until(rest, '\n'); }
    return true;
  }
  if (line.starts_with("- ") || line.starts_with("* ")) { line.remove_prefix(2); }
  const std::string_view fence = run_of(line.starts_with('~') ? '~' : '`', line);
  if (fence.size() < 3 || contains(line.substr(fence.size()), "`")) { return false; }
  while (!rest.empty()) {
    line = trimmed(take_until(rest, '\n'));
    if (line.starts_with(fence) && run_of(fence[0], line) == line) { break; }
  }
  return true;
}

document::Span span_of(std::string_view part, std::string_view text) {
  const auto begin = static_cast<std::uint32_t>(part.data() - text.data());
  return {begin, begin + static_cast<std::uint32_t>(part.size())};
}

}  // namespace

void find_markdown_tables(document::Source& source) {
  std::string_view above;
  for (std::string_view rest = source.text; !rest.empty();) {
    const std::string_view line = trimmed(take_until(rest, '\n'));
    const std::string_view names = std::exchange(above, line);
    if (!is_table_rule(line) || !contains(names, "|") || is_table_rule(names)) { continue; }
    document::Table table{span_of(names, source.text), span_of(line, source.text)};
    source.rows.push_back(table.header);
    for (std::string_view row = line; contains(row, "|"); row = trimmed(take_until(rest, '\n'))) {
      table.rows.end = source.rows.emplace_back(span_of(row, source.text)).end;
    }
    source.tables.push_back(table);
    above = {};
  }
}

void find_markdown_headings(document::Source& source) {
  const std::string_view text = source.text;
  std::string_view rest = text;
  skip_front_matter(rest);
  std::string_view lone_line;  // the line before, if it began a paragraph
  bool is_in_paragraph = false;
  while (!rest.empty()) {
    const std::string_view whole = take_until(rest, '\n');
    const std::string_view line = trimmed(whole);
    const bool is_code =
        skip_block(line, rest) || whole.starts_with("    ") || whole.starts_with('\t');
    const std::string_view title = is_underline(line) ? lone_line : title_after_hashes(line);
    if (!is_code && !title.empty() && title.size() <= kTitleBytesMax) {
      source.headings.push_back(span_of(title, text));
      const std::size_t level = line[0] == '-' ? 2 : run_of('#', line).size();
      source.levels.push_back(static_cast<std::uint8_t>(std::max<std::size_t>(level, 1)));
    }
    const bool is_prose = !is_code && !line.empty() && title.empty();
    const bool may_be_title = is_prose && !is_in_paragraph && !contains("-*>|", line.substr(0, 1));
    lone_line = may_be_title ? line : std::string_view();
    is_in_paragraph = is_prose;
  }
}

}  // namespace murmur::extract
