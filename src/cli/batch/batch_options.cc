#include "cli/batch/batch_options.h"

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include <boost/algorithm/string/split.hpp>
#include <filesystem>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "base/text.h"
#include "cli/ask/ask_options.h"

namespace murmur::cli {
namespace {

using BatchAction = BatchOptions::Action;

constexpr const char* kBatchSummary =
    "Applies a prompt to each line of a file, each row of a table, each JSON line or\n"
    "each file of a folder, and writes the results in the same order. The node keeps the\n"
    "batch: after Ctrl-C it goes on, and the same command picks it up again. Without a\n"
    "prompt, FILE has the request lines of OpenAI's Batch API.";
constexpr const char* kBatchExample =
    "murmur batch \"Translate into French:\" lines.txt --out french.txt\n"
    "murmur batch \"Is this review happy?\" reviews.csv --column text --labels yes,no\n"
    "murmur batch \"Summarise this in one sentence:\" letters/ --out summaries.csv\n"
    "murmur batch --list";

/// Splits at commas, including those that Chinese and Japanese keyboards type.
std::vector<std::string> split_labels(std::string text) {
  if (text.find(',') == std::string::npos) {
    for (const char* const comma : {"，", "、"}) { boost::replace_all(text, comma, ","); }
  }
  std::vector<std::string> labels;
  boost::split(labels, text, [](char it) { return it == ','; });
  for (std::string& label : labels) { label = std::string(trimmed(label)); }
  return labels;
}

void add_task_flags(Options& options, BatchOptions& batch) {
  options.add({"-o,--out", "FILE", "Where the results go; default: standard output"},
              text_into(batch.out));
  options.add({"--column", "NAME",
               "Column or JSON field with the text; default: those that the prompt names as "
               "{name}, or else all"},
              text_into(batch.task.column));
  const auto set_labels = [&batch](const std::string& text) -> Result<void> {
    batch.task.labels = split_labels(text);
    return {};
  };
  options.add({"--labels", "A,B,C", "The only answers that are allowed"}, {set_labels, ""});
  options.add({"--schema", "FILE", "JSON schema that each answer must follow; or the JSON itself"},
              text_into(batch.schema));
  options.add({"--models", "WHICH",
               "agreeing (weaker models take part if a sample agrees with the best one), any or "
               "best"},
              choice_into(batch.models, {"agreeing", "any", "best"}));
  options.add({"--format", "NAME", "lines, csv or jsonl; default: by the file's name and content"},
              choice_into(batch.format, {"lines", "csv", "jsonl"}));
  options.add({"--sheet", "NAME", "Sheet of an XLSX or ODS workbook that has several"},
              text_into(batch.sheet));
  options.add({"--encoding", "NAME",
               "Encoding of a file that is not Unicode, such as windows-1250; default: a guess"},
              text_into(batch.task.encoding));
  options.add({"--system", "TEXT", "System prompt"}, text_into(batch.task.system));
  options.add({"--max-tokens", "N",
               "Maximum length of each answer; default: 1024 to 4096, by the record's length"},
              integer_into(batch.task.max_tokens, 1, 1U << 20U));
  options.add({"--temperature", "T", "Sampling temperature; default with labels or a schema: 0"},
              real_into(batch.task.temperature, 0, 2));
  options.add_switch("--again", batch.again, "Run it anew, although the same batch has finished");
}

Result<void> take_prompt_and_input(const std::vector<std::string>& words, BatchOptions& batch) {
  if (words.empty()) { return Error{"a prompt and a file are missing"}; }
  if (words.size() > 2) {
    return Error{
        "takes one prompt, in quotes, and one file; for several files name their folder, and put "
        "commas between labels"};
  }
  batch.input = words.back();
  std::error_code error;
  const bool is_there = batch.input == "-" || std::filesystem::exists(batch.input, error) || error;
  if (words.size() == 2) {
    if (!is_there && std::filesystem::exists(words.front(), error)) {
      return Error{"the prompt comes first, and then the file"};
    }
    batch.task.prompt = words.front();
    if (!is_valid_utf8(batch.task.system)) { return Error{"--system is not well-formed UTF-8"}; }
    return check_prompt(batch.task.prompt);
  }
  if (!is_there) {
    return Error{"\"" + batch.input + "\" is not a file; after a prompt, name a file, a folder, " +
                 "or - for standard input"};
  }
  const bool has_task = task_json(batch.task) != task_json(sheet::Task{}) ||
                        !batch.schema.empty() || !batch.format.empty();
  if (has_task || std::filesystem::is_directory(batch.input, error)) {
    return Error{"a prompt is missing before " + batch.input};
  }
  return {};
}

}  // namespace

Result<BatchOptions, Stop> parse_batch(const CommandLine& line) {
  BatchOptions batch;
  Options options({"batch", kBatchSummary, "[FLAGS] [PROMPT] FILE|FOLDER|-", kBatchExample});
  add_task_flags(options, batch);
  bool lists = false;
  options.add_switch("--list", lists, "List the node's batches");
  std::vector<BatchAction> actions;
  const auto id_for = [&](BatchAction action) {
    const auto set = [&batch, &actions, action](const std::string& id) -> Result<void> {
      if (id.empty()) { return Error{"must be the id of a batch; --list shows them"}; }
      batch.id = id;
      actions.push_back(action);
      return {};
    };
    return FlagValue{set, ""};
  };
  options.add({"--resume", "ID", "Wait for a batch, and write its results"},
              id_for(BatchAction::Resume));
  options.add({"--results", "ID", "Write a batch's results so far"}, id_for(BatchAction::Results));
  options.add({"--cancel", "ID", "Stop a batch; its results so far stay"},
              id_for(BatchAction::Cancel));
  options.add({"--delete", "ID", "Remove a batch and its text from the node"},
              id_for(BatchAction::Delete));
  add_node_flags(options, batch.node);

  Result<Arguments, Stop> arguments = options.parse(line);
  if (!arguments) { return arguments.error(); }
  std::vector<std::string> words = std::move(arguments->words);
  words.insert(words.end(), arguments->after_dashes.begin(), arguments->after_dashes.end());
  if (lists) { actions.push_back(BatchAction::List); }
  if (actions.size() + (words.empty() ? 0U : 1U) > 1) {
    return options.wrong_usage(
        "--list, --resume, --results, --cancel and --delete each stand alone, without a prompt");
  }
  if (batch.out == "-") { batch.out.clear(); }
  if (!actions.empty()) {
    batch.action = actions.front();
  } else if (const Result<void> good = take_prompt_and_input(words, batch); !good) {
    return options.wrong_usage(good.error().message);
  }
  return batch;
}

}  // namespace murmur::cli
