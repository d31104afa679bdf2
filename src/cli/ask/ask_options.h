#pragma once

#include <string>
#include <vector>

#include "cli/ask/node_address.h"
#include "cli/ask/question.h"
#include "cli/command.h"
#include "cli/options/options.h"

namespace murmur::cli {

struct AskOptions {
  std::string command = "ask";  ///< the command that the user typed, for errors
  NodeFlags node;
  Question question;                    ///< without the text from standard input
  bool reads_stdin = false;             ///< append standard input to the prompt
  std::vector<std::string> file_paths;  ///< "-": standard input
  std::string schema_path;
  std::string out_path;
  bool trace = false;
  bool json = false;
};

/// Parses the command line of `murmur ask`. `stdin_is_terminal` means that there is nothing to read
/// if the prompt is missing.
[[nodiscard]] Result<AskOptions, Stop> parse_ask(const CommandLine& line, bool stdin_is_terminal);

/// Returns how much of its run the node must report: what the options show, and for a terminal the
/// growing proposals.
[[nodiscard]] Question::Trace trace_for(const AskOptions& ask, bool is_terminal);

/// Joins the words to the prompt, and appends standard input if one of them is "-".
void take_prompt(const Arguments& arguments, AskOptions& ask);

/// Returns whether standard input is one of the files.
[[nodiscard]] bool has_piped_file(const AskOptions& ask);
/// Makes standard input the prompt if there is none, and checks the prompt.
[[nodiscard]] Result<void> settle_prompt(AskOptions& ask, bool stdin_is_terminal);

/// Adds --file, --supervisor and --long-input.
void add_document_flags(Options& options, Question& question, std::vector<std::string>& paths);
/// Adds the flags that ask, chat and demo share: all except those for the plan.
void add_question_flags(Options& options, Question& question);
/// Adds --plan as in ask and chat.
void add_plan_flag(Options& options, Question& question);
void add_model_flag(Options& options, Question& question);
/// Sets the plan for --model, and checks that the other flags suit the plan.
[[nodiscard]] Result<void> settle_model(Question& question);

/// Returns what plan_into() takes, for help: "auto, best, ... or local".
[[nodiscard]] std::string plan_help();

// The settings of a question's plan, which can also be changed during a chat.
[[nodiscard]] FlagValue plan_into(Question& question);
[[nodiscard]] FlagValue layers_into(Question& question);
[[nodiscard]] FlagValue fan_out_into(Question& question);
[[nodiscard]] FlagValue samples_into(Question& question);
[[nodiscard]] FlagValue aggregator_into(Question& question);

/// Refuses prompts that a node would refuse: empty, not UTF-8, or with a NUL.
[[nodiscard]] Result<void> check_prompt(const std::string& prompt);

}  // namespace murmur::cli
