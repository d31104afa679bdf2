#include "cli/ask/ask_input.h"

#include <unistd.h>

#include <utility>

#include "answers/run/strategy.h"
#include "api/json/json_reader.h"
#include "base/trim.h"
#include "cli/ask/upload.h"
#include "platform/read_text.h"

namespace murmur::cli {
namespace {

constexpr std::size_t kStdinBytesMax = 32U << 20U;
constexpr std::size_t kSchemaBytesMax = 1U << 20U;
// With JSON's escapes, more may be over a node's usual limit for a request.
constexpr std::size_t kPipedPromptBytesMax = 3U << 19U;

Result<AskInput> with_piped_prompt(Question question) {
  Result<std::string> text = read_text(STDIN_FILENO, "standard input", kStdinBytesMax);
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

}  // namespace murmur::cli
