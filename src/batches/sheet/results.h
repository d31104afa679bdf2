#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "batches/sheet/reader.h"

// To write results, read the input again, and pass every record, of any kind, to result_text().

namespace murmur::sheet {

/// The outcome of a record's request.
struct Answer {
  enum class State : std::uint8_t { Unfinished, Done, CutOff, Failed };
  State state = State::Unfinished;
  std::string text = {};  ///< the model's text; if Failed, the error's message
  std::string model = {};
};

/// Reads a line of a batch's output file or error file.
[[nodiscard]] Answer answer_of_result_line(std::string_view line);

/// Returns an answer in the form that results have: a label bare, JSON compact, a text trimmed. A
/// Done answer that is empty, is none of the task's labels or is not JSON becomes Failed.
[[nodiscard]] Answer checked_answer(const Task& task, Answer answer);

/// Returns a record that `reader` gave, with its answer and its line end, in the input's format.
/// Only a Request uses `answer`; pass {} if there is none yet.
[[nodiscard]] std::string result_text(const Reader& reader, const Record& record,
                                      const Answer& answer);

}  // namespace murmur::sheet
