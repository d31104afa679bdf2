#include "cli/ask/ask_input.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "answers/run/strategy.h"
#include "api/chat/plan_options.h"
#include "api/json/json_reader.h"
#include "base/result.h"
#include "base/text.h"
#include "base/text_decoder.h"
#include "cli/ask/upload.h"
#include "cli/options/options.h"
#include "platform/file.h"
#include "platform/text_files.h"

namespace murmur::cli {
namespace {

constexpr std::size_t kStdinBytesMax = 32U << 20U;
constexpr std::size_t kSchemaBytesMax = 1U << 20U;
// With JSON's escapes, more may be over a node's usual limit for a request.
constexpr std::size_t kPipedPromptBytesMax = 3U << 19U;

Result<AskInput> with_piped_prompt(Question question) {
  Result<std::string> text = read_text(platform::kInput, "standard input", kStdinBytesMax);
  if (!text) { return text.error(); }
  question.prompt = *std::move(text);
  if (const Result<void> good = check_prompt(question.prompt); !good) { return good.error(); }
  return AskInput{std::move(question)};
}

bool plan_reads_documents(const Question& question) {
  const auto strategy = moa::strategy_from(question.plan);
  return strategy ? strategy->reads_documents : !question.supervisor.empty();
}

Result<AskInput> with_piped_text(Question question) {
  if (const Result<void> good = check_prompt(question.prompt); !good) { return good.error(); }
  const Result<AttachedFile> piped = standard_input_file();
  if (!piped) { return piped.error(); }
  Question about_file = question;
  about_file.files.push_back(*piped);
  // As a prompt, the whole text would reach a supervisor.
  if (plan_reads_documents(question)) { return AskInput{about_file}; }
  const bool may_read = question.long_input != "refuse";
  if (may_read && piped->bytes->size() > kPipedPromptBytesMax) { return AskInput{about_file}; }
  const Result<std::string> text = decode_text(*piped->bytes);
  if (!text || text->starts_with("%PDF-")) { return AskInput{about_file}; }
  question.prompt += "\n\n" + *text;
  if (const Result<void> good = check_prompt(question.prompt); !good) { return good.error(); }
  if (!may_read || !may_be_read(question)) { return AskInput{std::move(question)}; }
  if (!question.files.empty()) { return AskInput{about_file}; }
  // The node would have to guess where the question ends and the text begins.
  question.long_input = "refuse";
  return AskInput{std::move(question), std::move(about_file)};
}

}  // namespace

Result<std::string> read_schema(const std::string& path) {
  const Result<std::string> text = read_text_file(path, kSchemaBytesMax);
  if (!text) { return Error{"--schema " + text.error().message}; }
  openai::JsonReader json(*text, {.depth = 64, .values = 100'000});
  if (json.problem()) { return Error{"--schema " + path + ": is not a JSON object"}; }
  return {boost::system::in_place_value, json.root().json()};
}

Result<AskInput> read_ask_input(const AskOptions& ask, Output& notes) {
  Question question = ask.question;
  if (!ask.schema_path.empty()) {
    Result<std::string> schema = read_schema(ask.schema_path);
    if (!schema) { return schema.error(); }
    question.schema = *std::move(schema);
  }
  Result<FoundFiles> found = find_files(ask.file_paths);
  if (!found) { return found.error(); }
  note_skipped(found->skipped, notes);
  question.files = std::move(found->files);
  if (!ask.reads_stdin) { return AskInput{std::move(question)}; }
  return trimmed(question.prompt).empty() ? with_piped_prompt(std::move(question))
                                          : with_piped_text(std::move(question));
}

bool is_too_long(const AskFailure& failure) {
  constexpr unsigned kContentTooLarge = 413;
  return failure.code == "context_length_exceeded" || failure.status == kContentTooLarge;
}

UnreadInputNotice::UnreadInputNotice(std::string command, std::string cure)
    : command_(std::move(command)),
      cure_(std::move(cure)),
      at_start_(pending_input(platform::kInput)) {
  if (at_start_ == PendingInput::Text || at_start_ == PendingInput::OpenPipe) { say(); }
}

UnreadInputNotice::~UnreadInputNotice() {
  if (at_start_ == PendingInput::OpenSocket &&
      pending_input(platform::kInput) == PendingInput::Text) {
    say();
  }
}

void UnreadInputNotice::say() const {
  (void)report(command_,
               "standard input is not read, so the model does not get its text; " + cure_ +
                   ", or add </dev/null to hide this note",
               kDone);
}

namespace {

/// The flag for a field of the API's `murmur` object.
struct PlanFlag {
  std::string_view field;
  std::string_view name;
  void (*unset)(Question& question);
};

constexpr std::array<PlanFlag, 6> kPlanFlags{{
    {"layers", "layers", [](Question& it) { it.layers.reset(); }},
    {"fan_out", "fan-out", [](Question& it) { it.fan_out.reset(); }},
    {"choice", "choose", [](Question& it) { it.choice.clear(); }},
    {"samples", "samples", [](Question& it) { it.samples.reset(); }},
    {"aggregator", "aggregator", [](Question& it) { it.aggregator.clear(); }},
    {"supervisor", "supervisor", [](Question& it) { it.supervisor.clear(); }},
}};

moa::Plan plan_of(const Question& question) {
  moa::Plan plan;
  // "local" is no strategy; it takes the same flags as the default one.
  plan.strategy.name = question.plan;
  plan.strategy = moa::strategy_from(question.plan).value_or(plan.strategy);
  return plan;
}

}  // namespace

std::optional<UnusedFlag> unused_flag(const Question& question) {
  if (question.plan.empty()) { return std::nullopt; }
  openai::RunOptions options;
  options.layers = question.layers;
  options.fan_out = question.fan_out;
  options.choice = moa::peer_choice_from(question.choice);
  options.samples = question.samples;
  options.aggregator = moa::aggregator_from(question.aggregator);
  options.supervisor = question.supervisor;
  const auto unused = openai::unused_option(plan_of(question), options);
  if (!unused) { return std::nullopt; }
  const auto* const flag = std::ranges::find(kPlanFlags, unused->field, &PlanFlag::field);
  MURMUR_ASSERT(flag != kPlanFlags.end());
  return UnusedFlag{std::string(flag->name), unused->why, flag->unset};
}

Result<void> check_plan_flags(const Question& question) {
  const std::optional<UnusedFlag> unused = unused_flag(question);
  if (!unused) { return {}; }
  return Error{"--" + unused->name + " " + unused->why};
}

}  // namespace murmur::cli
