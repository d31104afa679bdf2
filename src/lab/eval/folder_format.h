#pragma once

#include <boost/json/fwd.hpp>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "lab/eval/trial.h"

namespace murmur::eval {

/// The formats of an evaluation's folder. Murmur opens all of them.
enum class FolderFormat {
  /// The subject is the first line of trials.jsonl, in words. Nodes are numbers from 0.
  SubjectInTrials = 1,
  /// The subject is in evaluation.json. As in format 1, the trials know a question by
  /// Question::exact_id and Question::exact_skill.
  ExactKeys = 2,
  /// evaluation.json has "format": 3. The trials know a question by its id and skill.
  Current = 3
};

/// Describes the trials of a folder that is not open yet.
struct StoredEvaluation {
  FolderFormat format = FolderFormat::Current;
  std::string version;  ///< of the Murmur that began it
  std::size_t nodes = 0;
};

/// Returns nothing for a folder without trials, or without a subject that can be read.
[[nodiscard]] std::optional<StoredEvaluation> stored_evaluation(const std::string& folder);

/// Returns the subject in a folder's evaluation.json, or nothing if that is not a JSON object.
[[nodiscard]] std::optional<boost::json::object> read_subject_file(const std::string& folder);

/// Returns the first line of format 1 as the object of evaluation.json, or nothing if it is another
/// line. The temperature has only six decimals.
[[nodiscard]] std::optional<boost::json::object> parse_format1_subject(std::string_view line);

/// Parses a trial of format 1, which knows neither its texts nor its missing proposals.
[[nodiscard]] Result<Trial> parse_format1_trial(std::string_view json_line);

}  // namespace murmur::eval
