#include "documents/text/text_builder.h"

#include <unicode/uchar.h>

#include <algorithm>
#include <numeric>
#include <utility>

#include "base/say.h"
#include "base/text.h"
#include "documents/extract.h"
#include "documents/text/characters.h"
#include "documents/text/marks.h"

namespace murmur::extract {
namespace {

constexpr std::size_t kHeadingBytesMax = 300;
constexpr std::size_t kFileNameBytesMax = 100;

bool is_space(char32_t c) { return c == ' ' || c == '\t' || c == '\n' || c == 0xA0; }
bool is_numeral(char32_t c) { return u_isdigit(static_cast<UChar32>(c)) != 0; }

/// Returns whether a raised text only ends a word, as in 1st, 2e or Mme.
bool is_raised_ending(std::string_view text) {
  return is_among(text.substr(0, text.find(' ')),
                  "st nd rd th e er re ère ème es o a os as me lle de ste");
}

/// Returns the columns in which any row has text.
std::vector<std::size_t> used_columns(const Grid& grid) {
  std::vector<bool> is_used;
  for (const Grid::Row& row : grid.rows()) {
    is_used.resize(std::max(is_used.size(), row.size()));
    for (std::size_t i = 0; i < row.size(); ++i) { is_used[i] = is_used[i] || !row[i].empty(); }
  }
  std::vector<std::size_t> columns;
  for (std::size_t i = 0; i < is_used.size(); ++i) {
    if (is_used[i]) { columns.push_back(i); }
  }
  return columns;
}

std::string line_of_row(const Grid::Row& row, const std::vector<std::size_t>& columns,
                        const Grid::Row& names) {
  std::string line;
  for (const std::size_t column : columns) {
    if (column != columns.front()) { line += line.empty() ? "|" : " |"; }
    if (column >= row.size() || row[column].empty()) { continue; }
    if (!line.empty()) { line += ' '; }
    const bool is_named = column < names.size() && !names[column].empty();
    for (const char c : folded(is_named ? names[column] + ": " + row[column] : row[column])) {
      if (c == '|') { line += '\\'; }
      line += c;
    }
  }
  return line;
}

}  // namespace

void TextBuilder::add(std::string_view text, const TextStyle& style) {
  if (style.is_hidden) { return; }
  const SignFont font = sign_font(style.font);
  std::string clean = cleaned(text);
  const std::string_view bare = trimmed(clean);
  if (style.height == TextStyle::Height::Raised && !bare.starts_with('[') &&
      !bare.starts_with('(') && bare.find_first_of("+-*/", 1) != bare.npos) {
    clean =
        "(" + std::string(bare) + (clean.ends_with(' ') ? ") " : ")");  // or it would have no end
  }
  for (std::string_view rest = clean; !rest.empty();) {
    const std::string_view here = rest;
    char32_t c = take_character(rest);
    if (is_space(c) && !style.is_verbatim) {
      ask_for(Gap::Space);
      continue;
    }
    c = shown_sign(c, font);
    if (c == 0) {
      ++symbols_;
      c = kReplacement;
    }
    if (style.height != flow_.height || style.is_struck != flow_.is_struck) {
      change_style(style, here);
    }
    write_gap();
    append_character(flow_.source.text, c);
  }
}

void TextBuilder::change_style(const TextStyle& style, std::string_view text) {
  using enum TextStyle::Height;
  std::string& written = flow_.source.text;
  if (style.is_struck != flow_.is_struck) {
    if (flow_.is_struck) { written += ']'; }
    ask_for(Gap::Space);
    if (style.is_struck) {
      write_gap();
      written += "[struck out: ";
    }
    flow_.is_struck = style.is_struck;
  }
  if (std::exchange(flow_.height, style.height) == style.height) { return; }
  if (style.height == Lowered &&
      (written.ends_with('/') || written.ends_with("⁄"))) {  // a fraction
    const std::size_t mark = written.find_last_not_of("0123456789/⁄");
    if (mark != written.npos && written[mark] == '^') { written[mark] = ' '; }
  }
  const bool joins_digits =
      is_numeral(last_character(written)) && is_numeral(first_character(text));
  if (style.height == Raised && !is_raised_ending(text) && !text.starts_with('[')) {
    write_gap();
    written += '^';
  } else if (joins_digits && flow_.gap == Gap::None) {
    written += style.height == Lowered ? '_' : ' ';
  }
}

void TextBuilder::add_paragraph(std::string_view text) {
  end_paragraph();
  add(text);
  end_paragraph();
}

void TextBuilder::add_margin(const std::string& kind, const std::string& text) {
  const bool is_page_number =
      text.size() < 8 && text.find_first_not_of("0123456789 -/") == std::string::npos;
  if (is_page_number || !margins_.insert(text).second) { return; }
  add_paragraph("Page " + kind + ": " + text);
}

void TextBuilder::begin_item(std::string label) {
  if (!flow_.label.empty() && !label.empty()) { write_gap(); }  // an item that begins with a list
  if (!flow_.heading) { end_line(); }
  flow_.label = std::move(label);
}

void TextBuilder::begin_heading(unsigned level) {
  end_heading();
  end_paragraph();
  flow_.level = std::clamp(level, 1U, 250U);
}

void TextBuilder::end_heading() {
  if (flow_.level == 0) { return; }
  const std::optional<std::uint32_t> begin = std::exchange(flow_.heading, std::nullopt);
  end_paragraph();
  if (begin && *begin < size() && size() - *begin <= kHeadingBytesMax) {
    flow_.source.headings.push_back({*begin, size()});
    flow_.source.levels.push_back(static_cast<std::uint8_t>(flow_.level));
  }
  flow_.level = 0;
}

void TextBuilder::add_heading(std::string_view text, unsigned level) {
  begin_heading(level);
  add(text);
  end_heading();
}

void TextBuilder::begin_page() {
  end_paragraph();
  ++flow_.pages;
}

document::Span TextBuilder::write_row(const Grid::Row& row, const std::vector<std::size_t>& columns,
                                      const Grid::Row& names) {
  std::string line = line_of_row(row, columns, {});
  // A passage from the middle of such a row could not count its columns.
  if (line.size() > document::kRowBytesMax) { line = line_of_row(row, columns, names); }
  end_line();
  write_gap();
  const std::uint32_t begin = size();
  flow_.source.text += cleaned(line);
  table_bytes_ += size() - begin;
  return flow_.source.rows.emplace_back(document::Span{begin, size()});
}

void TextBuilder::add_values(std::size_t row, std::string_view lines) {
  if (trimmed(lines).empty()) { return; }
  flow_.source.values.append(row - flow_.valued_rows, '\n').append(lines);
  flow_.valued_rows = row + static_cast<std::size_t>(std::ranges::count(lines, '\n'));
}

void TextBuilder::add_table(Grid grid, bool continues) {
  std::vector<Grid::Head> heads = grid.heads();
  grid.fill_merged(document::kDitto);
  has_full_grid_ = has_full_grid_ || grid.is_full();
  std::vector<std::size_t> columns = used_columns(grid);
  std::vector<document::Table>& tables = flow_.source.tables;
  document::Span header;
  if (continues) {
    header = flow_.header;
    heads.clear();
  }
  if (grid.columns > 0) {
    columns.resize(grid.columns);
    std::iota(columns.begin(), columns.end(), 0);
  }
  end_heading();
  end_paragraph();
  Grid::Row names;
  auto head = heads.begin();
  bool is_open = false;
  for (std::size_t i = 0; i < grid.rows().size() && !is_full(); ++i) {
    const Grid::Row& row = grid.rows()[i];
    if (row.empty()) { continue; }
    if (head != heads.end() && i >= head->first) {
      if (i == head->first && is_open) { end_paragraph(); }
      const document::Span span = write_row(row, columns, {});
      header = {i == head->first ? span.begin : header.begin, span.end};
      names = row;
      is_open = false;
      if (i + 1 == head->end) { ++head; }
      continue;
    }
    const document::Span span = write_row(row, columns, names);
    std::string values;
    for (const std::size_t column : columns) { values.append(grid.value(i, column)) += '\t'; }
    add_values(flow_.source.rows.size() - 1, values + "\n");
    if (grid.hidden_rows.contains(i)) { flow_.source.hidden.push_back(span.begin); }
    if (!std::exchange(is_open, true)) { tables.push_back({header, span}); }
    tables.back().rows.end = span.end;
  }
  if (grid.rows().size() > 1) { flow_.header = header; }
  end_paragraph();
}

void TextBuilder::add_file(const std::string& name, const Result<document::Source>& file) {
  const std::string shown(utf8_prefix(printable(name), kFileNameBytesMax));
  if (!file) { return note(say("part_not_read", shown, file.error().message)); }
  for (const Sentence& gap : file->gaps) { note(say("about", shown, gap)); }
  add_heading(shown, 1);
  write_gap();
  document::Source& all = flow_.source;
  const auto moved = [by = size()](document::Span it) {
    return document::Span{it.begin + by, it.end + by};
  };
  for (std::size_t i = 0; i < file->headings.size(); ++i) {
    all.headings.push_back(moved(file->headings[i]));
    all.levels.push_back(static_cast<std::uint8_t>(file->levels[i] + 1));
  }
  for (const auto& [header, rows, separator] : file->tables) {
    all.tables.push_back({header.end > 0 ? moved(header) : header, moved(rows), separator});
  }
  add_values(all.rows.size(), file->values);
  for (const std::uint32_t row : file->hidden) { all.hidden.push_back(row + size()); }
  for (const document::Span word : file->unsure) { all.unsure.push_back(moved(word)); }
  for (const document::Span row : file->rows) { all.rows.push_back(moved(row)); }
  all.text += file->text;
  end_paragraph();
}

std::string TextBuilder::line_of(const std::function<void()>& fill) {
  Flow outer = std::exchange(flow_, {});
  fill();
  const std::string_view close = flow_.is_struck ? "]" : "";
  const Flow inner = std::exchange(flow_, std::move(outer));
  std::string line;
  for (std::string_view rest = inner.source.text; !rest.empty();) {
    const std::string_view piece = trimmed(take_until(rest, '\n'));
    if (piece.empty()) { continue; }
    // Two numbers must not read as one, nor two rows of a table in the cell.
    const bool joins_digits =
        is_numeral(last_character(line)) && is_numeral(first_character(piece));
    if (!line.empty()) { line += joins_digits || !inner.source.rows.empty() ? "; " : " "; }
    line += piece;
  }
  return line.append(close);
}

void TextBuilder::skip_picture() {
  ++pictures_;
  ask_for(Gap::Space);
}

void TextBuilder::note(Sentence gap) { gaps_.push_back(std::move(gap)); }

std::vector<Sentence> TextBuilder::gaps() const {
  std::vector<Sentence> gaps = gaps_;
  if (pictures_ > 0) {
    gaps.push_back(pictures_ == 1 ? say("picture_not_read") : say("pictures_not_read", pictures_));
  }
  if (symbols_ > 0) { gaps.push_back(say("symbols_not_read", symbols_)); }
  return gaps;
}

bool TextBuilder::is_full() const {
  return has_full_grid_ ||
         size() > std::min(table_bytes_ + (4 * document::kTokensMax), document::kTextBytesMax);
}

Result<document::Source> TextBuilder::finish() {
  if (is_full()) { return too_much_text(); }
  end_heading();
  end_paragraph();
  document::Source& source = flow_.source;
  source.pages.insert(source.pages.end(), flow_.pages, size());
  source.gaps = gaps();
  return std::move(source);
}

void TextBuilder::ask_for(Gap gap) {
  if (gap >= Gap::Line && std::exchange(flow_.is_struck, false)) { flow_.source.text += ']'; }
  if (!flow_.label.empty() && flow_.level == 0) { return; }  // the item's line is still empty
  flow_.gap = std::max(flow_.gap, flow_.heading ? Gap::Space : gap);
}

void TextBuilder::write_gap() {
  std::string& text = flow_.source.text;
  const Gap gap = std::exchange(flow_.gap, Gap::None);
  if (gap == Gap::None && !text.empty()) { return; }
  if (!text.empty()) { text += gap == Gap::Paragraph ? "\n\n" : gap == Gap::Line ? "\n" : " "; }
  flow_.source.pages.insert(flow_.source.pages.end(), std::exchange(flow_.pages, 0), size());
  if (flow_.level > 0 && !flow_.heading) { flow_.heading = size(); }
  if (!flow_.label.empty()) { text += cleaned(std::exchange(flow_.label, {})) + ' '; }
}

std::uint32_t TextBuilder::size() const {
  return static_cast<std::uint32_t>(flow_.source.text.size());
}

}  // namespace murmur::extract
