#include "cli/ask/ask_options.h"

#include <algorithm>
#include <limits>

#include "api/chat/chat_request.h"
#include "base/text.h"
#include "cli/ask/ask_input.h"
#include "cli/options/flag_value.h"
#include "node/wire/headers.h"

namespace murmur::cli {
namespace {

const char* const kAskExample =
    "murmur ask \"Name three rivers.\" -M 2 -k 3 --trace\n"
    "murmur ask --file lease.pdf \"When does the lease end?\"\n"
    "murmur ask \"Summarise this in two sentences:\" - <notes.txt";

// Joins the words to the prompt. A "-" among them stands for standard input, which is appended.
void take_words(const std::vector<std::string>& words, bool dash_means_stdin, AskOptions& ask) {
  for (const std::string& word : words) {
    if (dash_means_stdin && word == "-") {
      ask.reads_stdin = true;
      continue;
    }
    if (!ask.question.prompt.empty()) { ask.question.prompt += ' '; }
    ask.question.prompt += word;
  }
}

std::vector<std::string> plans_for_questions() {
  std::vector<std::string> names = plan_names();
  names.emplace_back("local");
  return names;
}

}  // namespace

Question::Trace trace_for(const AskOptions& ask, bool is_terminal) {
  // With the local model alone there is no run to report.
  if (ask.question.plan == "local" && ask.question.model.empty()) { return Question::Trace::Off; }
  if (is_terminal && !ask.json) { return Question::Trace::Stream; }
  return Question::Trace::Final;  // it has the remarks
}

void take_prompt(const Arguments& arguments, AskOptions& ask) {
  take_words(arguments.words, true, ask);
  take_words(arguments.after_dashes, false, ask);
}

std::string plan_help() { return alternatives(plans_for_questions()); }
FlagValue plan_into(Question& question) {
  FlagValue value = choice_into(question.plan, plans_for_questions());
  value.set = [set = std::move(value.set)](const std::string& text) {
    constexpr std::string_view kPrefix = "murmur:";  // as in the API's names of models
    return set(text.starts_with(kPrefix) ? text.substr(kPrefix.size()) : text);
  };
  return value;
}
FlagValue layers_into(Question& question) {
  return integer_into(question.layers, 0, wire::kLayersMax);
}
FlagValue fan_out_into(Question& question) {
  return integer_into(question.fan_out, 0, openai::kFanOutMax);
}
FlagValue samples_into(Question& question) {
  return integer_into(question.samples, 1, moa::kSamplesMax);
}
FlagValue aggregator_into(Question& question) {
  return choice_into(question.aggregator, {"own", "strongest"});
}

void add_plan_flag(Options& options, Question& question) {
  options.add(
      {"--plan", "NAME",
       plan_help() + " (the node's own model alone); default: the node's plan, or local for run"},
      plan_into(question));
}

void add_model_flag(Options& options, Question& question) {
  options.add({"--model", "NAME", "A model of any device, which answers in place of a plan"},
              text_into(question.model));
}

void add_document_flags(Options& options, Question& question, std::vector<std::string>& paths) {
  options.add_list({"--file", "PATH",
                    "A document that the devices read for the answer, or a folder of them; "
                    "repeatable"},
                   list_into(paths));
  FlagValue library = list_into(paths);
  library.set = [set = std::move(library.set)](const std::string& name) {
    return set(std::string(kLibraryScheme) + name);
  };
  options.add_list({"--library", "NAME", "A folder that murmur library keeps; repeatable"},
                   std::move(library));
  options.add({"--supervisor", "NAME",
               "Member that leads the plans minions and minion; default: the strongest"},
              text_into(question.supervisor));
  options.add({"--long-input", "WHAT",
               "For a prompt that is longer than the context: read (as a document) or refuse; "
               "default: read"},
              choice_into(question.long_input, {"read", "refuse"}));
}

bool has_piped_file(const AskOptions& ask) {
  return std::ranges::find(ask.file_paths, "-") != ask.file_paths.end();
}

Result<void> settle_prompt(AskOptions& ask, bool stdin_is_terminal) {
  if (has_piped_file(ask) && ask.reads_stdin) {
    return Error{"--file - reads standard input, so the prompt cannot have a \"-\" too"};
  }
  if (ask.question.prompt.empty() && !ask.reads_stdin) {
    if (stdin_is_terminal || has_piped_file(ask)) { return Error{"a prompt is missing"}; }
    ask.reads_stdin = true;
  }
  return ask.reads_stdin ? Result<void>() : check_prompt(ask.question.prompt);
}

void add_question_flags(Options& options, Question& question) {
  options.add({"-M,--layers", "N", "Layers of proposals; 0: the node's own model alone"},
              layers_into(question));
  options.add({"-k,--fan-out", "N", "Other nodes asked in each layer"}, fan_out_into(question));
  options.add({"--choose", "HOW", kChooseHelp},
              choice_into(question.choice, {"uniform", "capacity", "distinct"}));
  options.add({"--samples", "N", kSamplesHelp}, samples_into(question));
  options.add({"--aggregator", "WHO", kAggregatorHelp}, aggregator_into(question));
  options.add({"--kind", "KIND",
               "The answer that you want: number, fact or choice (the devices can vote), or open "
               "(it streams); default: read from the prompt"},
              choice_into(question.kind, {"number", "fact", "choice", "open"}));
  options.add({"--deadline", "SECONDS", "Time limit for the whole answer"},
              seconds_into(question.deadline));
  options.add({"--max-tokens", "N", "Maximum length of each proposal and of the answer"},
              integer_into(question.max_tokens, 1, 1U << 20U));
  options.add({"--temperature", "T", "Sampling temperature; 0: always the likeliest token"},
              real_into(question.temperature, 0, 2));
  options.add({"--think", "WHEN",
               "For a model that can think before it answers: on or off; default: where its exam "
               "shows a gain"},
              choice_into(question.think, {"on", "off"}));
  options.add({"--seed", "N", "Seed for sampling"},
              integer_into(question.seed, 0, std::numeric_limits<std::uint32_t>::max()));
  options.add({"--system", "TEXT", "System prompt"}, text_into(question.system));
}

Result<void> settle_model(Question& question) {
  if (!question.model.empty() && !std::exchange(question.plan, "local").empty()) {
    return Error{"--model answers in place of a plan, so leave out --plan"};
  }
  return check_plan_flags(question);
}

Result<void> check_prompt(const std::string& prompt) {
  if (trimmed(prompt).empty()) { return Error{"the prompt is empty"}; }
  if (!is_valid_utf8(prompt)) { return Error{"the prompt is not well-formed UTF-8"}; }
  if (prompt.find('\0') != std::string::npos) { return Error{"the prompt has a NUL byte"}; }
  return {};
}

Result<AskOptions, Stop> parse_ask(const CommandLine& line, bool stdin_is_terminal) {
  AskOptions ask;
  Options options(
      {"ask",
       "Asks a node and prints its answer as it is written. With \"-\", standard input is\n"
       "appended to the prompt. Without a prompt, standard input is the prompt. With\n"
       "--file (\"-\": standard input), the answer comes from documents, with its sources.",
       "[FLAGS] [PROMPT]... [-]", kAskExample});
  add_node_flags(options, ask.node);
  add_plan_flag(options, ask.question);
  add_model_flag(options, ask.question);
  add_document_flags(options, ask.question, ask.file_paths);
  options.add({"--schema", "FILE", "JSON schema that the answer must follow"},
              text_into(ask.schema_path));
  options.add({"--out", "FILE", "Save the answer, such as a translation, once it is complete"},
              text_into(ask.out_path));
  add_question_flags(options, ask.question);
  options.add_switch("--trace", ask.trace,
                     "After the answer, show the proposals and how fast each node was");
  options.add_switch("--json", ask.json,
                     "Print one JSON object instead: answer, path, proposals, usage");

  const Result<Arguments, Stop> arguments = options.parse(line);
  if (!arguments) { return arguments.error(); }
  if (const auto good = settle_model(ask.question); !good) {
    return options.wrong_usage(good.error().message);
  }
  take_prompt(*arguments, ask);
  if (const auto good = settle_prompt(ask, stdin_is_terminal); !good) {
    return options.wrong_usage(good.error().message);
  }
  return ask;
}

}  // namespace murmur::cli
