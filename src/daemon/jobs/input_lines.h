#pragma once

#include <memory>
#include <optional>
#include <string_view>

#include "api/batches/batch_line.h"
#include "batches/jobs/stored_batches.h"

namespace murmur::daemon {

/// The requests in a batch's input file, be they request lines or the records of a task. It is used
/// like openai::BatchReader.
class InputLines {
 public:
  virtual ~InputLines() = default;

  virtual void add(std::string_view bytes) = 0;
  virtual void finish() = 0;
  [[nodiscard]] virtual std::optional<openai::BatchLine> next() = 0;
  [[nodiscard]] virtual std::optional<openai::BatchError> failure() const = 0;
};

[[nodiscard]] std::unique_ptr<InputLines> input_lines(const jobs::BatchRecord& batch);

}  // namespace murmur::daemon
