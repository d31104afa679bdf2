#include "answers/language/pieces.h"

#include <unicode/uchar.h>

#include <algorithm>
#include <utility>

#include "answers/language/characters.h"
#include "answers/language/markup.h"
#include "answers/language/sentences.h"
#include "answers/language/words.h"
#include "answers/prompt/token_estimate.h"
#include "base/csv.h"
#include "base/mime.h"
#include "base/text.h"

namespace murmur::document {
namespace {

/// A longer paragraph is cut between sentences. Small models leave sentences out of long ones.
constexpr std::size_t kPieceTokens = 120;
constexpr std::size_t kPieceBytesMax = 1200;
/// A shorter line has not been wrapped.
constexpr std::size_t kWrappedLettersMin = 55;

/// Returns false for figures, codes and addresses, which stay as they are.
bool has_words(std::string_view text) {
  const bool is_one_token = std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~'; });
  if (is_one_token && (text.find("://") != text.npos || text.find('@') != text.npos)) {
    return false;
  }
  std::size_t letters = 0;
  std::size_t digits = 0;
  while (!text.empty()) {
    const CodePoint sign = first_code_point(text);
    letters += u_isalpha(static_cast<UChar32>(sign.code)) != 0 ? sign.size : 0;
    digits += u_isdigit(static_cast<UChar32>(sign.code)) != 0 ? 1U : 0U;
    text.remove_prefix(sign.size);
  }
  return letters > (digits > 0 ? 3 : 1);
}

/// Returns the size of the indentation, and of the marks of a heading, a quotation or a list.
std::size_t marks_size(std::string_view line) {
  std::size_t size = std::min(line.find_first_not_of(" \t"), line.size());
  const std::string_view word = line.substr(size, line.find(' ', size) - size);
  const bool is_number = !begins_with_day(line.substr(size)) && word.size() > 1 &&
                         word.size() < 9 && word.find_first_not_of("0123456789.)") == word.npos &&
                         (word.ends_with('.') || word.ends_with(')'));
  const bool is_mark =
      is_number || word == "•" || (!word.empty() && word.find_first_not_of("#>*+-") == word.npos);
  size += word.size();
  return is_mark && size < line.size() ? size + marks_size(line.substr(size)) : size - word.size();
}

/// Returns the stretches of markup, with the spaces between neighbours.
std::vector<Span> marks_in(std::string_view text, std::string_view roles) {
  std::vector<Span> marks;
  for (std::uint32_t at = 0; at < text.size(); ++at) {
    if (roles[at] != kMarkup) { continue; }
    if (marks.empty() || !trimmed(Span{marks.back().end, at}.in(text)).empty()) {
      marks.push_back({at, at});
    }
    marks.back().end = at + 1;
  }
  return marks;
}

/// A quote as `separator` stands for a part of a cell in quotes.
std::string escaped_cell(std::string_view text, std::uint32_t separator) {
  if (separator == 0) { return std::string(text); }
  if (separator != '|' && separator != '"') {
    const std::string signs{static_cast<char>(separator), '"', '\n'};
    return text.find_first_of(signs) == text.npos ? std::string(text) : csv_quoted(text);
  }
  std::string placed;
  for (const char c : text) {
    if (c == static_cast<char>(separator)) { placed += c == '|' ? '\\' : '"'; }
    placed += c;
  }
  return placed;
}

class PieceCutter {
 public:
  PieceCutter(const Document& document, std::string_view name)
      : source_(document.source),
        roles_(source_.has_lines ? roles_of_bytes(source_.text, name)
                                 : std::string(source_.text.size(), kProse)),
        at_(line_start(source_.text, document.passages.front().span.begin)),
        end_(document.passages.back().span.end) {}

  std::vector<Piece> cut() {
    while (at_ < end_) {
      const auto row =
          std::ranges::lower_bound(source_.rows, line().empty() ? at_ : at_ + 1, {}, &Span::end);
      if (!has_prose(at_)) {
        keep(line().size());
      } else if (row != source_.rows.end() && row->begin < at_ + line().size()) {
        add_row(*row);
      } else {
        add_paragraph();
      }
      if (at_ < end_) { keep(1); }
    }
    pieces_.push_back({std::move(before_), "", end_ - 1});
    return std::move(pieces_);
  }

 private:
  [[nodiscard]] std::string_view line(std::uint32_t from) const {
    const std::string_view rest = Span{std::min(from, end_), end_}.in(source_.text);
    return rest.substr(0, rest.find('\n'));
  }
  [[nodiscard]] std::string_view line() const { return line(at_); }

  void keep(std::size_t bytes) {
    before_.append(source_.text, at_, bytes);
    at_ += static_cast<std::uint32_t>(bytes);
  }

  [[nodiscard]] std::string_view roles(std::size_t from, std::size_t count) const {
    return std::string_view(roles_).substr(std::min(from, roles_.size()), count);
  }
  [[nodiscard]] bool has_prose(std::uint32_t from) const {
    return roles(from, line(from).size()).find(kProse) != std::string_view::npos;
  }

  void add(std::string_view text, std::string_view roles, std::uint32_t separator = 0) {
    Piece piece{std::exchange(before_, {}), std::string(text), at_, separator,
                marks_in(text, roles)};
    // A model needs to see marks only if they stand between words.
    std::vector<Piece> parts = between_marks(piece);
    std::string prose;
    for (std::size_t i = 0; i < text.size(); ++i) { prose += roles[i] == kProse ? text[i] : ' '; }
    if (parts.size() > 2 ||
        (parts.size() == 2 && words_in(prose).size() > words_in(parts[0].text).size())) {
      // It may move or drop emphasis.
      std::erase_if(piece.marks,
                    [&](Span it) { return it.in(text).find_first_not_of("*_~ ") == text.npos; });
      pieces_.push_back(std::move(piece));
      return;
    }
    before_ = std::move(parts.back().before);
    if (parts.size() == 2) { pieces_.push_back(std::move(parts[0])); }
  }

  void add_row(Span row) {
    const auto table = std::ranges::upper_bound(source_.tables, row.begin, {},
                                                [](const Table& it) { return it.rows.end; });
    const std::uint32_t separator = table == source_.tables.end() ? '|' : table->separator;
    if (row.begin > at_) { keep(row.begin - at_); }
    if (is_table_rule(row.in(source_.text))) { return keep(row.end - at_); }
    const std::vector<std::string> cells = cells_in(row.in(source_.text), separator);
    std::size_t next = 0;  // in the row
    const bool is_made = !source_.has_lines && separator == '|';
    for (std::size_t i = 0; i < cells.size(); ++i) {
      if (i > 0 || is_made) { before_ += static_cast<char>(separator); }
      const std::string_view gap = separator == '|' && (is_made || !cells[i].empty()) ? " " : "";
      before_ += gap;
      const auto cell =
          std::string_view(cells[i]).substr(cells[i].starts_with(kDitto) ? kDitto.size() : 0);
      // A cell with escapes does not stand in its row as it is.
      const std::size_t at = separator == '|' ? row.in(source_.text).find(cell, next) : cell.npos;
      next = at == cell.npos ? next : at + cell.size();
      add(cell,
          at == cell.npos ? roles_of_bytes(cell, "")
                          : std::string(roles(row.begin + at, cell.size())),
          separator);
      before_ += gap;
    }
    if (is_made) { before_ += '|'; }
    const bool begins_table =
        row.begin < 2 || Span{row.begin - 2, row.begin}.in(source_.text) == "\n\n";
    if (is_made && begins_table) {
      before_ += "\n|";
      for (std::size_t i = 0; i < cells.size(); ++i) { before_ += " --- |"; }
    }
    at_ = row.end;
  }

  void add_paragraph() {
    const auto heading = std::ranges::lower_bound(source_.headings, at_, {}, &Span::begin);
    const bool is_heading =
        heading != source_.headings.end() && heading->begin < at_ + line().size();
    if (is_heading && !source_.has_lines) {
      before_ +=
          std::string(std::min<std::size_t>(headings_at(source_, heading->begin).size(), 6), '#') +
          " ";
    }
    keep(marks_size(line()));
    std::string text(line());
    std::string its_roles(roles(at_, text.size()));
    auto end = static_cast<std::uint32_t>(at_ + text.size());
    for (std::size_t last = moa::code_point_count(text);
         source_.has_lines && !is_heading && last >= kWrappedLettersMin;) {
      const std::string_view next = trimmed(line(end + 1));
      if (!has_words(next) || marks_size(next) > 0 || !has_prose(end + 1) ||
          next.find_first_of("<|") == 0 || next.starts_with("[^") || source_.text[end - 1] == ' ' ||
          text.ends_with('\\') || last > 2 * kWrappedLettersMin ||
          std::ranges::binary_search(source_.rows, end + 1, {}, &Span::begin)) {
        break;
      }
      text.append(" ").append(next);
      its_roles.append(1, kProse).append(
          roles(static_cast<std::size_t>(next.data() - source_.text.data()), next.size()));
      last = moa::code_point_count(line(end + 1));
      end += static_cast<std::uint32_t>(line(end + 1).size() + 1);
    }
    add_sentences(text, its_roles);
    at_ = end;
  }

  void add_sentences(std::string_view text, std::string_view roles) {
    std::size_t begin = 0;
    const auto flush = [&](std::size_t end) {
      while (begin < end) {
        const std::size_t blank = std::min(text.find_first_not_of(" \t", begin), end);
        before_ += text.substr(begin, blank - begin);
        std::string_view part = utf8_prefix(text.substr(blank, end - blank), kPieceBytesMax);
        if (blank + part.size() < end) { part = part.substr(0, part.rfind(' ')); }
        part = trimmed(part);
        add(part, roles.substr(blank, part.size()));
        begin = blank + part.size();
      }
    };
    std::size_t end = 0;
    for (const Span sentence : sentences_in(text)) {
      if (prompt::estimated_tokens(text.substr(begin, sentence.end - begin)) > kPieceTokens) {
        flush(end);
      }
      end = sentence.end;
    }
    flush(text.size());
  }

  const Source& source_;
  std::string roles_;
  std::uint32_t at_;
  std::uint32_t end_;
  std::string before_;
  std::vector<Piece> pieces_;
};

}  // namespace

std::vector<Piece> pieces_to_rewrite(const Named& file) {
  return PieceCutter(*file.document, file.name).cut();
}

std::string text_around(const Source& source, const Piece& piece) {
  constexpr std::size_t kAroundBytes = 160;
  const std::string_view text = source.text;
  const Table* const table = table_at(source, piece.byte);
  const std::string header(table == nullptr ? ""
                                            : utf8_prefix(table->header.in(text), kAroundBytes));
  const std::string_view rest = utf8_prefix(text.substr(piece.byte), kAroundBytes);
  return (header.empty() ? "" : header + "\n") +
         std::string(table == nullptr ? rest : rest.substr(0, rest.find('\n')));
}

bool keeps_marks(const Piece& piece, std::string_view text) {
  return std::ranges::all_of(piece.marks, [&](Span mark) {
    const std::size_t at = text.find(mark.in(piece.text));
    if (at != text.npos) { text.remove_prefix(at + mark.end - mark.begin); }
    return at != text.npos;
  });
}

std::vector<Piece> between_marks(const Piece& piece) {
  // The parts of a CSV cell share one pair of quotes.
  const bool is_quoted = !piece.marks.empty() && piece.separator != 0 && piece.separator != '|';
  const std::uint32_t separator = is_quoted ? '"' : piece.separator;
  const char* const quote = is_quoted ? "\"" : "";
  std::vector<Piece> parts{{piece.before + quote, "", piece.byte, separator}};
  const auto keep = [&](std::string_view text) {
    parts.back().before += escaped_cell(text, separator);
  };
  const auto add = [&](std::string_view text) {
    const std::string_view words = trimmed(text);
    if (!has_words(words)) { return keep(disarmed(text)); }
    const auto begin = static_cast<std::size_t>(words.data() - text.data());
    keep(text.substr(0, begin));
    parts.back().text = folded(words);
    parts.push_back({std::string(text.substr(begin + words.size())), "", piece.byte, separator});
  };
  std::uint32_t at = 0;
  for (const Span mark : piece.marks) {
    add(Span{std::exchange(at, mark.end), mark.begin}.in(piece.text));
    keep(mark.in(piece.text));
  }
  add(std::string_view(piece.text).substr(at));
  parts.back().before += quote;
  return parts;
}

std::string in_place_of(const Piece& piece, std::string_view text) {
  std::string placed;
  // New words must not form a link with the marks beside them, or shift the ends of code.
  const auto add = [&](std::string_view words) {
    if ((placed.empty() ? piece.before : placed).ends_with(']') && words.find_first_of("(:") == 0) {
      placed += ' ';
    }
    for (const char c : disarmed(words)) { placed.append(c == '`' ? "\\" : "") += c; }
  };
  for (const Span span : piece.marks) {
    const std::string_view mark = span.in(piece.text);
    add(take_before(text, mark));
    placed.append(placed.ends_with('!') && mark[0] == '[' ? " " : "").append(mark);
  }
  add(text);
  return escaped_cell(placed, piece.separator);
}

}  // namespace murmur::document
