#include "answers/reading/text/pieces.h"

#include <unicode/uchar.h>

#include <algorithm>
#include <utility>

#include "answers/prompt/token_estimate.h"
#include "answers/reading/text/words.h"
#include "base/text.h"

namespace murmur::document {
namespace {

/// A longer paragraph is cut between sentences. Small models leave sentences out of long ones.
constexpr std::size_t kPieceTokens = 120;
constexpr std::size_t kPieceBytesMax = 1200;
/// A shorter line has not been wrapped.
constexpr std::size_t kWrappedBytesMin = 55;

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

class PieceCutter {
 public:
  explicit PieceCutter(const Document& document)
      : source_(document.source),
        at_(line_start(source_.text, document.passages.front().span.begin)),
        end_(document.passages.back().span.end) {}

  std::vector<Piece> cut() {
    while (at_ < end_) {
      const auto row =
          std::ranges::lower_bound(source_.rows, line().empty() ? at_ : at_ + 1, {}, &Span::end);
      const std::string_view content = trimmed(line());
      if (row != source_.rows.end() && row->begin < at_ + line().size()) {
        add_row(*row);
      } else if (opens_code(content)) {
        keep_code();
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

  void add(std::string_view text, std::uint32_t separator = 0) {
    Piece piece{"", std::string(text), at_, separator};
    if (!has_words(text)) { return void(before_ += in_place_of(piece, text)); }
    piece.before = std::exchange(before_, {});
    piece.text = folded(text);
    pieces_.push_back(std::move(piece));
  }

  /// Tildes also underline titles and part scenes, so only backticks count, and only if they close.
  [[nodiscard]] bool opens_code(std::string_view content) const {
    return source_.has_lines && content.starts_with("```") &&
           content.find('`', content.find_first_not_of('`')) == content.npos &&
           source_.text.find("```", at_ + line().size()) < end_;
  }

  void keep_code() {
    keep(line().size());
    for (bool is_closed = false; !is_closed && at_ < end_;) {
      is_closed = line(at_ + 1).find("```") != std::string_view::npos;
      keep(1 + line(at_ + 1).size());
    }
  }

  void add_row(Span row) {
    const auto table = std::ranges::upper_bound(source_.tables, row.begin, {},
                                                [](const Table& it) { return it.rows.end; });
    const std::uint32_t separator = table == source_.tables.end() ? '|' : table->separator;
    if (row.begin > at_) { keep(row.begin - at_); }
    if (is_table_rule(row.in(source_.text))) { return keep(row.end - at_); }
    const std::vector<std::string> cells = cells_in(row.in(source_.text), separator);
    const bool is_made = !source_.has_lines && separator == '|';
    for (std::size_t i = 0; i < cells.size(); ++i) {
      if (i > 0 || is_made) { before_ += static_cast<char>(separator); }
      const std::string_view gap = separator == '|' && (is_made || !cells[i].empty()) ? " " : "";
      before_ += gap;
      add(std::string_view(cells[i]).substr(cells[i].starts_with(kDitto) ? kDitto.size() : 0),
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
    auto end = static_cast<std::uint32_t>(at_ + text.size());
    for (std::size_t last = text.size();
         source_.has_lines && !is_heading && last >= kWrappedBytesMin;) {
      const std::string_view next = trimmed(line(end + 1));
      if (!has_words(next) || marks_size(next) > 0 || next.find_first_of("`~|") == 0 ||
          last > 2 * kWrappedBytesMin ||
          std::ranges::binary_search(source_.rows, end + 1, {}, &Span::begin)) {
        break;
      }
      text.append(" ").append(next);
      last = line(end + 1).size();
      end += static_cast<std::uint32_t>(last + 1);
    }
    add_sentences(text);
    at_ = end;
  }

  void add_sentences(std::string_view text) {
    std::size_t begin = 0;
    const auto flush = [&](std::size_t end) {
      while (begin < end) {
        const std::size_t blank = std::min(text.find_first_not_of(" \t", begin), end);
        before_ += text.substr(begin, blank - begin);
        std::string_view part = utf8_prefix(text.substr(blank, end - blank), kPieceBytesMax);
        if (blank + part.size() < end) { part = part.substr(0, part.rfind(' ')); }
        part = trimmed(part);
        add(part);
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
  std::uint32_t at_;
  std::uint32_t end_;
  std::string before_;
  std::vector<Piece> pieces_;
};

}  // namespace

std::vector<Piece> pieces_to_rewrite(const Document& document) {
  return PieceCutter(document).cut();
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

std::string in_place_of(const Piece& piece, std::string_view text) {
  const auto separator = static_cast<char>(piece.separator);
  const std::string signs{separator, '"', '\n'};
  const bool is_quoted =
      separator != 0 && separator != '|' && text.find_first_of(signs) != text.npos;
  std::string placed;
  for (const char c : text) {
    if (is_quoted ? c == '"' : c == '|' && separator == '|') { placed += is_quoted ? '"' : '\\'; }
    placed += c;
  }
  return is_quoted ? '"' + placed + '"' : placed;
}

}  // namespace murmur::document
