#pragma once

#include <string>
#include <vector>

#include "batches/sheet/prompt_parts.h"
#include "batches/sheet/task.h"

namespace murmur::sheet {

/// Makes the chat requests of a task. They begin with all that they share, so that an engine reads
/// that only once. Adds no word of its own, because a prompt may be in any language.
class RequestMaker {
 public:
  explicit RequestMaker(const Task& task);

  /// Returns the columns or fields that the task names, each once. If there is none, a request
  /// needs the whole record.
  [[nodiscard]] const std::vector<std::string>& names() const { return names_; }

  // Both require a text for each of names(), or one text if there are no names.

  /// Returns how many bytes of these texts the request would have.
  [[nodiscard]] std::size_t bytes_taken(const std::vector<std::string>& texts) const;
  [[nodiscard]] std::string body(const std::vector<std::string>& texts) const;

 private:
  struct Piece {
    std::string text;
    std::size_t next = 0;  ///< the index of the record's text that follows
  };

  void add_piece(std::string text, const std::string& name);

  std::vector<std::string> names_;
  std::vector<Piece> pieces_;
  std::string ending_;
  Task task_;
  std::string answer_schema_;
};

}  // namespace murmur::sheet
