#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"
#include "cli/ask/attached_file.h"
#include "cli/chat/conversation.h"
#include "net/http_client.h"

namespace murmur::cli {

/// A question for a node, with its options.
struct Question {
  std::string prompt;
  std::string system;        ///< empty: none
  std::vector<Turn> before;  ///< the earlier turns, oldest first
  /// A strategy's name, "local" (the node's own model alone), or empty: the node's default.
  std::string plan;
  std::string model = {};  ///< if set, it answers in place of the own one for the plan "local"
  std::optional<std::uint32_t> layers;
  std::optional<std::uint32_t> fan_out;
  std::string choice;  ///< "uniform", "capacity", "distinct", or empty: the node's default
  std::optional<std::uint32_t> samples;
  std::string aggregator;  ///< "own", "strongest", or empty: the node's default
  std::string kind;        ///< "number", "fact", "choice", "open", or empty: the node finds it
  std::optional<Duration> deadline;
  bool wait_for_all = false;  ///< also for proposals that take much longer than the others
  bool read_ahead = true;     ///< an idle aggregator may read the proposals as they end
  std::optional<std::uint32_t> max_tokens;
  std::optional<double> temperature;
  std::optional<std::uint32_t> seed;
  std::string think;  ///< "on", "off", or empty: the node decides
  enum class Trace { Off, Final, Stream } trace = Trace::Off;
  std::vector<AttachedFile> files;
  std::string supervisor;      ///< a member's name, or empty: the strongest
  std::string long_input;      ///< "read", "refuse", or empty: the node's default
  bool sources_apart = false;  ///< the node leaves the sources out of the answer's text
  std::string schema;          ///< a JSON object that describes the answer; empty: free text
};

/// Returns whether the question has files, or a prompt that a node may read like a file.
[[nodiscard]] bool may_be_read(const Question& question);
/// Returns whether a node would report its reading with the trace. `local` reads only files.
[[nodiscard]] inline bool shows_reading(const Question& question) {
  return question.plan == "local" ? !question.files.empty() : may_be_read(question);
}

/// Sets the options that a question needs if a node may read documents for it.
void prepare_reading(Question& question);
/// Returns the question that puts the files of `next` into a model's cache. Returns nothing unless
/// they are short texts, uploaded, and the plan reads them in one call.
[[nodiscard]] std::optional<Question> question_ahead(Question next);

/// Returns the body of `POST /v1/chat/completions`; requests a stream. Requires valid UTF-8,
/// and uploaded files.
[[nodiscard]] std::string chat_body(const Question& question);

/// Returns the request that sends a question to a node; the answer is a stream of events.
[[nodiscard]] net::HttpRequest chat_request(const Question& question);

}  // namespace murmur::cli
