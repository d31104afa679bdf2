#include "documents/pdf/layout.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <utility>

namespace murmur::extract {
namespace {

/// The searches below compare all pairs, so fuller pages, such as maps, stay in Poppler's order.
constexpr std::size_t kLinesSearchedMax = 2000;

bool is_level(const Box& a, const Box& b) {
  return a.shared_height(b) > 0.5F * std::min(a.height(), b.height());
}

/// Returns the line that closely follows a list's marker, or null.
PdfLine* line_after(const PdfLine& marker, PdfPage& page) {
  for (PdfBlock& block : page) {
    for (PdfLine& line : block.lines) {
      const float gap = line.box.left - marker.box.right;
      if (&line != &marker && !line.text.empty() && is_level(line.box, marker.box) && gap > 0 &&
          gap < 2.5F * line.size && !is_list_marker(line.text)) {
        return &line;
      }
    }
  }
  return nullptr;
}

void attach_markers(PdfPage& page) {
  for (PdfBlock& block : page) {
    for (PdfLine& marker : block.lines) {
      PdfLine* const line = is_list_marker(marker.text) ? line_after(marker, page) : nullptr;
      if (line == nullptr) { continue; }
      line->text = std::exchange(marker.text, {}) + " " + line->text;
      line->begins_item = true;
    }
  }
  for (PdfBlock& block : page) {
    std::erase_if(block.lines, [](const PdfLine& line) { return line.text.empty(); });
  }
  std::erase_if(page, [](const PdfBlock& block) { return block.lines.empty(); });
}

struct Region {
  std::vector<PdfLine> lines;
  std::vector<bool> is_continued;  ///< for each line: the next one goes on with it
  Box box;                         ///< of its first block
  bool is_taken = false;

  /// Prose has several long lines, most of which are wrapped.
  [[nodiscard]] bool is_prose() const {
    const auto wrapped = static_cast<std::size_t>(std::ranges::count(is_continued, true));
    return lines[0].size == 0 ||
           (wrapped >= 2 && 2 * wrapped >= lines.size() && box.width() > 12 * lines[0].size);
  }
};

std::vector<Region> regions_of(PdfPage page) {
  std::vector<Region> regions;
  for (PdfBlock& block : page) {
    const Box box = block.box();
    if (!regions.empty() && continues_sentence(regions.back().lines.back(), block.lines[0])) {
      regions.back().is_continued.back() = true;
    } else {
      regions.push_back({.box = box});
    }
    Region& region = regions.back();
    if (box.left < region.box.right) { region.box.include(box); }
    for (std::size_t i = 0; i < block.lines.size(); ++i) {
      region.is_continued.push_back(i + 1 < block.lines.size() &&
                                    is_wrapped(block.lines[i], block.lines[i + 1], box));
    }
    std::ranges::move(block.lines, std::back_inserter(region.lines));
  }
  return regions;
}

PdfParagraph paragraph_of(const Region& region, const LineJoiner& joiner) {
  std::string text;
  float size = region.lines[0].size;
  for (std::size_t i = 0; i < region.lines.size(); ++i) {
    size = std::min(size, region.lines[i].size);
    if (i > 0 && region.is_continued[i - 1]) {
      joiner.append(text, region.lines[i].text);
    } else {
      text += (i > 0 ? "\n" : "") + region.lines[i].text;
    }
  }
  return {{std::move(text)}, size};
}

/// Returns the gaps between columns of prose, each a little taller than its columns.
std::vector<Box> gutters_between(const std::vector<Region>& regions) {
  std::vector<const Region*> prose;
  for (const Region& region : regions) {
    if (region.is_prose()) { prose.push_back(&region); }
  }
  std::vector<Box> gutters;
  for (const Region* left : prose) {
    for (const Region* right : prose) {
      if (left->box.right > right->box.left || left->box.shared_height(right->box) <= 0) {
        continue;
      }
      const float margin = 3 * left->lines[0].size;
      gutters.push_back({left->box.right, std::min(left->box.top, right->box.top) - margin,
                         right->box.left, std::max(left->box.bottom, right->box.bottom) + margin});
    }
  }
  return gutters;
}

bool share_rows(const Box& a, const Box& b, const std::vector<Box>& gutters) {
  const Box& left = a.left < b.left ? a : b;
  const Box& right = a.left < b.left ? b : a;
  if (left.right > right.left || !is_level(a, b)) { return false; }
  return std::ranges::none_of(gutters, [&](const Box& gutter) {
    return gutter.shared_height(a) > 0 && left.right < gutter.right && right.left > gutter.left;
  });
}

/// Takes a region, and those that stand beside it as further cells.
std::vector<const Region*> take_neighbours(Region& first, std::vector<Region*>& candidates,
                                           const std::vector<Box>& gutters) {
  std::vector<const Region*> group{&first};
  first.is_taken = true;
  for (std::size_t i = 0; i < group.size(); ++i) {
    for (Region* other : candidates) {
      if (other->is_taken || !share_rows(group[i]->box, other->box, gutters)) { continue; }
      other->is_taken = true;
      group.push_back(other);
    }
  }
  return group;
}

struct Cell {
  const Region* region;
  Box box;
  std::string text;
};
using CellRow = std::vector<Cell>;

std::vector<CellRow> rows_by_height(const std::vector<const Region*>& group) {
  CellRow cells;
  for (const Region* region : group) {
    for (const PdfLine& line : region->lines) { cells.push_back({region, line.box, line.text}); }
  }
  std::ranges::stable_sort(cells, {}, [](const Cell& cell) { return cell.box.top; });
  std::vector<CellRow> rows;
  for (Cell& cell : cells) {
    if (rows.empty() || !is_level(rows.back()[0].box, cell.box)) { rows.emplace_back(); }
    rows.back().push_back(std::move(cell));
  }
  for (CellRow& row : rows) {
    std::ranges::stable_sort(row, {}, [](const Cell& cell) { return cell.box.left; });
  }
  return rows;
}

/// If a row has only further lines of some cells above it, adds them there and returns true.
bool extend_cells(CellRow& above, const CellRow& row, const LineJoiner& joiner) {
  const auto cell_above = [&above](const Cell& cell) {
    return std::ranges::find(above, cell.region, &Cell::region);
  };
  const auto has_one = [&](const Cell& cell) { return cell_above(cell) != above.end(); };
  if (row.size() >= above.size() || !std::ranges::all_of(row, has_one)) { return false; }
  for (const Cell& cell : row) { joiner.append(cell_above(cell)->text, cell.text); }
  return true;
}

void add_rows(const std::vector<const Region*>& group, const LineJoiner& joiner,
              std::vector<PdfParagraph>& paragraphs) {
  std::vector<CellRow> rows;
  for (CellRow& row : rows_by_height(group)) {
    if (rows.empty() || !extend_cells(rows.back(), row, joiner)) { rows.push_back(std::move(row)); }
  }
  for (CellRow& row : rows) {
    PdfParagraph& paragraph = paragraphs.emplace_back();
    paragraph.size = row[0].region->lines[0].size;
    for (Cell& cell : row) { paragraph.cells.push_back(std::move(cell.text)); }
  }
}

}  // namespace

std::vector<PdfParagraph> paragraphs_of(PdfPage page, const LineJoiner& joiner) {
  std::size_t lines = 0;
  for (const PdfBlock& block : page) { lines += block.lines.size(); }
  const bool is_searched = lines <= kLinesSearchedMax;
  if (is_searched) { attach_markers(page); }
  std::vector<Region> regions = regions_of(std::move(page));
  const std::vector<Box> gutters = is_searched ? gutters_between(regions) : std::vector<Box>();
  std::vector<Region*> candidates;
  for (Region& region : regions) {
    // Prose beside other prose is a column of the page; beside short texts, it is a cell.
    const auto borders = [&region](const Box& gutter) {
      return gutter.left == region.box.right || gutter.right == region.box.left;
    };
    const bool is_column =
        region.is_prose() && (region.lines.size() > 5 || region.lines[0].size == 0 ||
                              std::ranges::any_of(gutters, borders));
    if (is_searched && !is_column) { candidates.push_back(&region); }
  }
  std::vector<PdfParagraph> paragraphs;
  for (Region& region : regions) {
    if (region.is_taken) { continue; }
    const bool may_be_cell = std::ranges::binary_search(candidates, &region);
    const std::vector<const Region*> group =
        may_be_cell ? take_neighbours(region, candidates, gutters) : std::vector<const Region*>();
    if (group.size() > 1) {
      add_rows(group, joiner, paragraphs);
    } else {
      paragraphs.push_back(paragraph_of(region, joiner));
    }
  }
  return paragraphs;
}

}  // namespace murmur::extract
