#include "documents/pdf/stacks.h"

#include <algorithm>
#include <cmath>
#include <optional>
#include <tuple>
#include <utility>

#include "documents/pdf/tables.h"

namespace murmur::extract {
namespace {

/// Returns whether texts of several rows begin where this one does, or stand on both sides of an
/// empty strip through the gap before it. The spaces of justified lines rarely meet like that.
bool begins_column(const PdfRows& rows, std::size_t row, std::size_t text) {
  constexpr int kRowsMin = 3;
  const float size = rows[row][text].box.height();
  float left = rows[row][text - 1].box.right;
  float right = rows[row][text].box.left;
  const auto has_its_edge = [&](const PdfRow& other) {
    return std::ranges::any_of(
        other, [&](const PdfLine& it) { return std::abs(it.box.left - right) < 0.05F * size; });
  };
  if (right - left > 2 * size || std::ranges::count_if(rows, has_its_edge) >= kRowsMin) {
    return true;
  }
  int count = 1;
  const auto passes = [&](const PdfRow& other) {
    float from = left;
    float to = right;
    for (const PdfLine& it : other) {
      if (it.box.right <= from || it.box.left >= to) { continue; }
      const bool is_left = it.box.left - from < to - it.box.right;
      (is_left ? from : to) = is_left ? it.box.right : it.box.left;
    }
    if (to - from < 0.5F * size) { return false; }
    std::tie(left, right) = std::pair(from, to);
    count += other.front().box.left < left && other.back().box.right > right ? 1 : 0;
    return true;
  };
  for (std::size_t i = row; count < kRowsMin && i > 0 && passes(rows[i - 1]); --i) {}
  for (std::size_t i = row + 1; count < kRowsMin && i < rows.size() && passes(rows[i]); ++i) {}
  return count >= kRowsMin;
}

/// Returns the rows with the texts of each column joined.
PdfRows joined_within_columns(const PdfRows& rows) {
  PdfRows joined(rows.size());
  for (std::size_t row = 0; row < rows.size(); ++row) {
    for (std::size_t i = 0; i < rows[row].size(); ++i) {
      const PdfLine& text = rows[row][i];
      if (i == 0 || text.words.empty() || joined[row].back().words.empty() ||
          is_figure(text.text) || begins_column(rows, row, i)) {
        joined[row].push_back(text);
        continue;
      }
      std::vector<PdfWord> words = std::move(joined[row].back().words);
      words.insert(words.end(), text.words.begin(), text.words.end());
      joined[row].back() = line_of(words);
    }
  }
  return joined;
}

bool are_stacked(const Box& a, const Box& b) { return a.left < b.right && b.left < a.right; }

/// A stack ends where a line has several texts directly above or below it.
void add_stacks(const PdfRows& rows, PdfPage& page) {
  std::vector<std::size_t> open;  // the stacks of the page that may go on
  for (const PdfRow& row : rows) {
    std::vector<std::size_t> next;
    for (const PdfLine& line : row) {
      const auto is_above = [&](std::size_t it) {
        return are_stacked(page[it].lines.back().box, line.box);
      };
      const auto above = std::ranges::find_if(open, is_above);
      const auto is_below = [&](const PdfLine& it) {
        return are_stacked(page[*above].lines.back().box, it.box);
      };
      const bool goes_on =
          std::ranges::count_if(open, is_above) == 1 && std::ranges::count_if(row, is_below) == 1 &&
          page[*above].lines.back().box.width() < 3 * line.box.width() + 12 * line.size;
      next.push_back(goes_on ? *above : page.size());
      if (!goes_on) { page.emplace_back(); }
    }
    std::erase_if(open, [&](std::size_t stack) {
      return std::ranges::any_of(row, [&](const PdfLine& it) {
        return are_stacked(page[stack].lines.back().box, it.box);
      });
    });
    for (std::size_t i = 0; i < row.size(); ++i) { page[next[i]].lines.push_back(row[i]); }
    open.insert(open.end(), next.begin(), next.end());
  }
}

/// Parts a block's lines that reach over a column of short texts from those that stand beside it.
void part_at_intruders(PdfPage& page) {
  std::vector<Box> cells;
  for (const PdfBlock& block : page) {
    for (const PdfLine& it : block.lines) {
      if (it.box.width() < 12 * it.size) { cells.push_back(it.box); }
    }
  }
  for (PdfBlock& block : std::exchange(page, {})) {
    float edge = block.box().right;
    for (const PdfLine& line : block.lines) {
      for (const Box& it : cells) {
        if (it.left > line.box.right && it.is_level_with(line.box)) {
          edge = std::min(edge, it.left);
        }
      }
    }
    std::optional<bool> was_wide;
    for (PdfLine& line : block.lines) {
      const bool is_wide = line.box.right > edge;
      if (std::exchange(was_wide, is_wide) != is_wide) { page.emplace_back(); }
      page.back().lines.push_back(std::move(line));
    }
  }
}

}  // namespace

void part_into_stacks(PdfPage& page) {
  for (PdfBlock& block : std::exchange(page, {})) {
    const auto are_level = [](const PdfLine& a, const PdfLine& b) {
      return a.box.right <= b.box.left && a.box.shared_height(b.box) > 0;
    };
    const bool is_upright = std::ranges::count(block.lines, 0.0F, &PdfLine::size) > 0;
    if (is_upright || std::ranges::adjacent_find(block.lines, are_level) == block.lines.end()) {
      page.push_back(std::move(block));
    } else {
      add_stacks(joined_within_columns(rows_of(std::move(block.lines))), page);
    }
  }
  part_at_intruders(page);
}

}  // namespace murmur::extract
