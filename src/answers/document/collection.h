#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "answers/document/document.h"

namespace murmur::document {

/// Consecutive passages or parts of a collection, by their numbers.
struct Range {
  std::uint32_t first = 0;
  std::uint32_t end = 0;

  friend auto operator<=>(const Range&, const Range&) = default;
};

/// A place as people name it.
struct Place {
  std::uint32_t page = 0;  ///< from 1; 0: the file has no pages
  std::uint32_t line = 0;  ///< from 1; 0: its lines are not those of the file
  std::string_view heading;
};

/// Several documents as one: their passages and parts are numbered through all files, from 0.
class Collection {
 public:
  /// The files must outlive it.
  explicit Collection(std::span<const Named> files);

  [[nodiscard]] std::span<const Named> files() const { return files_; }
  [[nodiscard]] std::uint32_t passages() const { return first_passage_.back(); }
  [[nodiscard]] std::uint32_t parts() const { return first_part_.back(); }
  [[nodiscard]] std::uint64_t tokens() const { return tokens_; }

  /// Returns the index of the file that has this passage.
  [[nodiscard]] std::size_t file_of(std::uint32_t passage) const;
  [[nodiscard]] Range passages_of_file(std::size_t file) const;
  /// Returns whether the file's name has this term. The name of a single file tells nothing.
  [[nodiscard]] bool is_named(std::size_t file, Term term) const;
  [[nodiscard]] const Source& source_of(std::uint32_t passage) const;
  /// Its `part` is counted within its file.
  [[nodiscard]] const Passage& at(std::uint32_t passage) const;
  [[nodiscard]] std::uint32_t part_of(std::uint32_t passage) const;
  [[nodiscard]] Range passages_of_part(std::uint32_t part) const;

  /// Returns the text of passages. Requires at least one, and that all are of one file.
  [[nodiscard]] std::string_view text_of(Range passages) const;
  [[nodiscard]] std::string_view text_of(std::uint32_t passage) const {
    return text_of({passage, passage + 1});
  }
  [[nodiscard]] std::uint64_t tokens_of(Range passages) const;

 private:
  std::span<const Named> files_;
  std::vector<std::uint32_t> first_passage_{0};  // of each file, and the total
  std::vector<std::uint32_t> first_part_{0};
  std::vector<std::vector<Term>> names_;
  std::uint64_t tokens_ = 0;
};

/// Returns how many parts have some of these passages.
[[nodiscard]] std::size_t parts_in(const Collection& collection, std::span<const Range> passages);

/// Returns the last heading that begins at this byte or before it, or an empty text.
[[nodiscard]] std::string_view heading_at(const Source& source, std::uint32_t byte);
/// Takes time in proportion to `byte`, because it counts lines.
[[nodiscard]] Place place_of(const Source& source, std::uint32_t byte);

}  // namespace murmur::document
