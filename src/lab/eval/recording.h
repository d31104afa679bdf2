#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "lab/eval/dataset.h"

namespace murmur::eval {

/// A model's answer to a question, alone.
struct RecordedAnswer {
  std::string text;
  std::optional<double> seconds = {};  ///< that the model took; empty: not known
  std::uint32_t tokens = 0;            ///< that it wrote; 0: not known
  bool is_likeliest = false;           ///< it is known to be drawn at temperature 0
};

/// A question and the answers of each model.
struct RecordedQuestion {
  Question question;
  /// In the order of Recording::models; each model has at least one. Further ones were drawn with
  /// other seeds.
  std::vector<std::vector<RecordedAnswer>> answers = {};
};

struct RecordedModel {
  std::string name;
  std::string hash = {};         ///< of its file; empty: not known
  bool aggregates = false;       ///< it was trained to write one answer from several proposals
  std::uint64_t parameters = 0;  ///< 0: not known, unless its name gives them
  std::uint32_t slots = 1;       ///< of its node in a replay
};

/// The answers of several models to the same questions.
struct Recording {
  std::vector<RecordedModel> models;
  std::string hardware = {};  ///< on which they answered; empty: not known
  std::vector<RecordedQuestion> questions = {};
  std::vector<Ungraded> left_out = {};  ///< further questions of its files
  /// Models that the first line does not name. Their answers are not used.
  std::set<std::string> other_models = {};
};

/// Returns whether a model's text is right.
[[nodiscard]] bool is_right(std::string_view text, const RecordedQuestion& question);

/// Parses JSON lines, each with a question as in a dataset, and with `answers`: an object that has,
/// for each model, a text, or an object with text, seconds, tokens and temperature, or a list of
/// these. `answer` can be a list of texts that are right. Questions without a right answer, or
/// without an answer of each model, are in `left_out`. A line without `answers` may describe the
/// `models` (by name: hash, parameters, aggregates and slots) and the `hardware`. The error names
/// the line.
[[nodiscard]] Result<Recording> parse_recording(std::string_view text);
/// Returns a text that parse_recording() reads.
[[nodiscard]] std::string to_json_lines(const Recording& recording);

/// Reads several files with answers of the same models as one recording. The error names the file.
[[nodiscard]] Result<Recording> load_recordings(const std::vector<std::string>& paths);

}  // namespace murmur::eval
