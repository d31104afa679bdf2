#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "answers/prompt/generation.h"
#include "answers/trace/reading_report.h"
#include "api/attachments/reading_json.h"
#include "api/chat/api_error.h"
#include "api/chat/chat_chunk.h"
#include "api/chat/chat_request.h"
#include "api/json/json_reader.h"
#include "api/json/json_writer.h"

namespace murmur::openai {

/// Writes an answer as the events of an API other than chat completions. The answer is a sequence
/// of blocks, each a text, a thinking model's reasoning, or a tool call. Calls wait for the end and
/// come whole: no event can take one back, and clients complete half a call and run it.
class AnswerWriter {
 public:
  /// Called for each event with its name and its JSON without line breaks.
  using OnEvent = std::function<void(std::string_view name, const std::string& json)>;

  AnswerWriter(CompletionHead head, OnEvent on_event)
      : head_(std::move(head)),
        on_event_(std::move(on_event)) {}
  virtual ~AnswerWriter() = default;
  AnswerWriter(const AnswerWriter&) = delete;
  AnswerWriter& operator=(const AnswerWriter&) = delete;

  /// Adds a piece of text, or an engine's chunk of a chat completion or an older completion.
  void add(const prompt::Delta& delta);
  struct End {
    prompt::FinishReason finish = prompt::FinishReason::Stop;
    prompt::Usage usage;
    const moa::RunTrace* trace = nullptr;  ///< null: not requested
    prompt::Timings timings = {};          ///< of the generation that wrote the answer
    const moa::ReadingReport* reading = nullptr;  ///< null: it is not about documents
    std::vector<NativeCitation> citations = {};
  };
  /// Leaves out an unfinished call, and then gives Length as the reason.
  void end(End end);
  /// Writes an event that adds nothing to the answer, for clients that time their wait for events.
  virtual void show_life() {}
  /// Ends an incomplete answer with an error.
  virtual void fail(const ApiError& error) = 0;
  /// Returns the answer's size so far.
  [[nodiscard]] std::size_t bytes() const { return bytes_; }

 protected:
  enum class Kind { Notes, Text, Call };
  struct Block {
    Kind kind = Kind::Text;
    std::size_t index = 0;      ///< its position in the answer
    std::uint64_t call = 0;     ///< its number among the tool calls
    std::string call_id = {};   ///< for tool calls
    std::string tool = {};      ///< the called tool's name
    std::string text = {};      ///< everything so far; for a tool call its arguments
    bool is_cut = false;        ///< it ended at the token limit
    std::string logprobs = {};  ///< of all its tokens: the entries of a list, as JSON
    std::vector<NativeCitation> citations = {};  ///< set before the last text is closed
  };

  /// Holds the rest of the engine's chunk, beside the piece that is being added.
  struct Extras {
    std::string logprobs;  ///< the entries of a list, as JSON
    std::string timings;   ///< llama-server's object, as JSON; empty: none
  };

  virtual void begin() = 0;
  virtual void open(const Block& block) = 0;
  virtual void grow(const Block& block, std::string_view piece) = 0;
  virtual void close(const Block& block) = 0;
  virtual void conclude(const End& end) = 0;
  /// Called with llama-server's `prompt_progress`, as JSON, if the client asked for it.
  virtual void report_progress(const std::string& /*progress*/) {}

  /// Limits the alternatives for each token in log-probabilities to the request's `top_logprobs`.
  void limit_alternatives(const Field& request);
  [[nodiscard]] const Extras& extras() const { return extras_; }
  /// Returns the engine's latest timings, as JSON; empty if it has sent none.
  [[nodiscard]] const std::string& timings() const { return timings_; }

  /// Writes the member `murmur`, if there is a trace or a report of reading.
  static void write_murmur(JsonWriter& out, const End& end);

  void begin_once();
  void emit(std::string_view name, const std::string& json) { on_event_(name, json); }
  [[nodiscard]] const CompletionHead& head() const { return head_; }
  [[nodiscard]] const std::vector<Block>& blocks() const { return blocks_; }
  [[nodiscard]] bool has_calls() const;

 private:
  void read_extras(std::string_view chunk);
  void add_piece(Kind kind, std::string_view piece);
  void add_block(Block block);
  void add_calls(std::string_view chunk);
  void add_completion(std::string_view chunk);
  void close_last();

  CompletionHead head_;
  OnEvent on_event_;
  std::vector<Block> blocks_;
  std::vector<Block> calls_;  // not written yet
  Extras extras_;
  std::string timings_;
  std::size_t alternatives_max_ = 0;
  std::size_t bytes_ = 0;
  bool has_begun_ = false;
};

/// Returns the writer for ApiFormat::Messages or ApiFormat::Responses, or for OllamaChat or
/// OllamaPrompt, whose events have no names. `request` is the valid body that is answered, in the
/// same API; `head.id` has no prefix.
[[nodiscard]] std::unique_ptr<AnswerWriter> make_answer_writer(ApiFormat api_format,
                                                               CompletionHead head,
                                                               std::string_view request,
                                                               AnswerWriter::OnEvent on_event);

// One for each API (messages.cc, responses.cc, ollama.cc).

[[nodiscard]] std::unique_ptr<AnswerWriter> make_messages_writer(CompletionHead head,
                                                                 AnswerWriter::OnEvent on_event);
[[nodiscard]] std::unique_ptr<AnswerWriter> make_responses_writer(CompletionHead head,
                                                                  std::string_view request,
                                                                  AnswerWriter::OnEvent on_event);
[[nodiscard]] std::unique_ptr<AnswerWriter> make_ollama_writer(ApiFormat api_format,
                                                               CompletionHead head,
                                                               std::string_view request,
                                                               AnswerWriter::OnEvent on_event);

}  // namespace murmur::openai
