#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "documents/markup/parser.h"

// The styles and list numbers of a Word document (ECMA-376, part 1, sections 17.7 and 17.9).
namespace murmur::extract {

/// The properties of a paragraph or a style that matter for its text.
struct ParagraphFormat {
  std::string style;  ///< the one that it inherits from
  std::optional<bool> is_heading;
  std::optional<std::string> list;
  std::optional<std::size_t> level;

  /// Takes note of an element, if it sets one of these.
  void read(const Element& element);
};

/// Reads styles.xml.
class WordStyles final : public MarkupHandler {
 public:
  bool open(const Element& element) override;
  /// Returns the format with all that it inherits.
  [[nodiscard]] ParagraphFormat resolved(ParagraphFormat format) const;

 private:
  std::map<std::string, ParagraphFormat> styles_;
  ParagraphFormat* open_ = nullptr;
};

/// Reads numbering.xml, and then counts the items of the lists.
class WordLists final : public MarkupHandler {
 public:
  static constexpr std::size_t kLevels = 9;

  bool open(const Element& element) override;
  /// Returns the label of a list's next item, such as "4.2" or "-"; empty: it has none.
  [[nodiscard]] std::string next_label(const std::string& list, std::size_t level);

 private:
  struct Level {
    std::string format;
    std::string pattern;  ///< such as "%1.%2"
    std::int64_t start = 1;
    std::optional<std::int64_t> count;
  };
  using Levels = std::array<Level, kLevels>;
  struct List {
    std::string definition;
    std::map<std::size_t, std::int64_t> restarts;  ///< by level; each applies once
  };

  std::map<std::string, Levels> definitions_;
  std::map<std::string, List> lists_;
  Levels* open_definition_ = nullptr;
  List* open_list_ = nullptr;
  std::size_t open_level_ = 0;
};

}  // namespace murmur::extract
