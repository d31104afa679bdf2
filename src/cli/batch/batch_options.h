#pragma once

#include <string>

#include "base/result.h"
#include "batches/sheet/task.h"
#include "cli/ask/node_address.h"
#include "cli/command.h"
#include "cli/options/options.h"

namespace murmur::cli {

struct BatchOptions {
  enum class Action { Run, List, Resume, Results, Cancel, Delete };
  Action action = Action::Run;
  std::string id;  ///< of the batch, for the last four actions
  NodeFlags node;

  std::string input;  ///< a file, a folder or "-"
  /// Lacks its format and schema. Without a prompt, the input has OpenAI's request lines.
  sheet::Task task;
  std::string format;  ///< empty: the input shows it
  std::string sheet;   ///< of a workbook; empty: it must have only one
  std::string schema;  ///< JSON, or the path of a file with it
  std::string models = "agreeing";
  std::string out;  ///< empty: standard output
  bool again = false;
};

[[nodiscard]] Result<BatchOptions, Stop> parse_batch(const CommandLine& line);

}  // namespace murmur::cli
