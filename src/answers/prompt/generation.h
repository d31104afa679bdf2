#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "answers/prompt/job_context.h"
#include "base/ids.h"
#include "base/time.h"

namespace murmur::prompt {

enum class Role { System, User, Assistant, Tool };

[[nodiscard]] std::string_view to_string(Role role);
/// Returns the role with this name, or nothing. "developer" is OpenAI's newer word for system.
[[nodiscard]] std::optional<Role> role_from(std::string_view name);

struct Message {
  Role role = Role::User;
  std::string content;  ///< UTF-8
  /// The message's other fields (tool calls and their ids), for the model's template. Only engines
  /// read them.
  std::string fields = {};
  std::vector<std::string> pictures = {};  ///< as data URLs
  /// For each picture, the bytes of `content` before it. Empty: all come before the text.
  std::vector<std::size_t> picture_places = {};
  friend bool operator==(const Message&, const Message&) = default;
};

/// The most pictures in a conversation, and the bytes of their files together.
inline constexpr std::size_t kPicturesMax = 4;
inline constexpr std::size_t kPictureBytesMax = 24U << 20U;

/// System text, history and the question, oldest first.
using Conversation = std::vector<Message>;
/// Shared, not copied: one conversation sits in the prompts of k+1 proposers over M layers.
using ConversationPtr = std::shared_ptr<const Conversation>;

/// Returns the last user message, or an empty text if there is none.
[[nodiscard]] std::string_view question_of(const Conversation& conversation);

[[nodiscard]] bool has_pictures(const Conversation& conversation);

/// Returns the bytes of all text and pictures, which count towards the queue's byte limit.
[[nodiscard]] std::size_t text_bytes(const Conversation& conversation);

}  // namespace murmur::prompt

namespace murmur::openai {
struct PlainRequest;  // opaque here
}

namespace murmur::prompt {

/// The texts of the previous layer's proposals, in the order in which the run recorded them.
using Proposals = std::vector<std::string>;
using ProposalsPtr = std::shared_ptr<const Proposals>;

/// How a model uses the proposals in its prompt.
enum class ProposalUse {
  Aggregate,  ///< write one answer
  Select,     ///< name the best
  /// Read the prompt for Aggregate up to the end of these proposals, and write nothing. An engine
  /// that keeps what it has read then has less to read when further proposals follow.
  ReadAhead,
};

/// How a model names the proposal that it selects. Its prompt template asks for one of these.
enum class SelectionMode {
  Number,  ///< by its number, from 1
  Text,    ///< by repeating it: the prompt template shows no numbers
};

/// The input of a model, as typed parts. Rendering needs the model's own template and fitting needs
/// its tokenizer, so the engine does both. Without proposals, it is the plain conversation.
struct Prompt {
  ConversationPtr conversation;  ///< never null
  ProposalsPtr proposals;        ///< null in the first layer
  ProposalUse use = ProposalUse::Aggregate;
};

/// Returns about how many tokens a text of so many bytes has. English has four bytes per token.
[[nodiscard]] constexpr std::size_t tokens_in(std::size_t bytes) { return bytes / 4; }

[[nodiscard]] std::size_t text_bytes(const Prompt& prompt);

/// How to choose the next token and when to stop. The engine's defaults apply to empty fields.
struct Sampling {
  std::optional<std::uint32_t> max_tokens;
  std::optional<double> temperature;  ///< >= 0
  std::optional<double> top_p;        ///< in [0, 1]
  std::optional<std::uint32_t> seed;
  std::vector<std::string> stop;
  // The client's further fields, which every model that is asked gets. Only engines read them.
  std::string sampler_fields = {};   ///< for the choice of tokens
  std::string template_fields = {};  ///< for the chat template
  bool truncates = false;  ///< the oldest turns are dropped if the context has no room for them
  /// How many jobs with this very prompt are sent to one node together, this one included. Its
  /// engine may read the prompt once for all of them.
  std::uint32_t siblings = 1;
  /// The client has not chosen the temperature, so an engine may take its model's own sampling.
  bool is_default_temperature = false;
  /// Whether the engine's job decides between acting, looking up and answering before it calls a
  /// tool. Empty: only if the model's family is measured. It is not sent to peers: the node that
  /// has the engine fills it in from its exam, unless the client has asked for a model by name.
  std::optional<bool> decides_calls = {};
};

/// Tells a model that can think to do so, for at most `tokens`. Requires no template_fields.
void allow_thoughts(Sampling& sampling, std::uint32_t tokens);

/// The form that a client requires of its answer, beyond text: tools, a grammar, log-probabilities.
/// Only the model that writes the whole answer gets it.
struct AnswerForm {
  std::string fields;         ///< the client's, which only engines read
  std::uint32_t choices = 1;  ///< how many answers
  bool offers_tools = false;  ///< the model decides whether to call one, so it must see them
};
using AnswerFormPtr = std::shared_ptr<const AnswerForm>;
inline constexpr std::uint32_t kChoicesMax = 16;

/// A chat generation that the node composed: a proposal, a refinement, an aggregation.
struct ChatGeneration {
  Prompt prompt;
  Sampling sampling;
  /// Null if any text will do. Otherwise every piece carries the engine's event, as in a plain
  /// generation, and the `choices` answers are written one after the other.
  AnswerFormPtr form = nullptr;
  bool is_background = false;  ///< if cancelled, the engine may drop its prompt to stop sooner
  Custody custody = {};
  Helpers helpers = {};
};

/// A client's own request for the local model. Only the API and the engine read it.
struct PlainGeneration {
  std::shared_ptr<const openai::PlainRequest> request;
  std::size_t bytes = 0;
  std::size_t generations = 1;  ///< how many it asks for at once: see generations_in()
  ClientId client = {};
  bool is_background = false;  ///< see moa::Background
  bool is_for_member = false;  ///< so it waits behind the owner's jobs
  Custody custody = {};
  Helpers helpers = {};
};

using Generation = std::variant<ChatGeneration, PlainGeneration>;

[[nodiscard]] std::size_t text_bytes(const Generation& generation);
[[nodiscard]] JobContext context_of(const Generation& generation);
/// Returns how many answers the engine has to generate, which is what the queue counts. A plain
/// request may list many prompts.
[[nodiscard]] std::size_t generations_in(const Generation& generation);
/// Returns the same for a chat with this form, which may be null.
[[nodiscard]] std::size_t generations_in(const AnswerFormPtr& form);

/// How much of its prompt an engine has read.
struct Prefill {
  std::uint32_t processed = 0;     ///< tokens, including those from its cache
  std::uint32_t total = 0;         ///< 0: the job has just left the queue
  std::uint32_t seconds_left = 0;  ///< predicted; 0: not known
};

/// The parts of a client's input that the model did not get.
struct Truncated {
  std::uint32_t messages = 0;     ///< the oldest of a conversation, for want of room in the context
  std::uint32_t tokens = 0;       ///< the ends of texts to embed, likewise
  std::uint32_t attachments = 0;  ///< pictures and files of earlier turns that it cannot read
  std::uint32_t tools = 0;        ///< those offered to a model that cannot call any

  [[nodiscard]] bool any() const { return *this != Truncated{}; }
  /// Adds what another model of the same run did not get: keeps the larger of each number.
  void add(const Truncated& other);

  friend bool operator==(const Truncated&, const Truncated&) = default;
};

/// A token that a model could have written, and how probable it was.
struct TokenOdds {
  std::string token;
  double probability = 0;  ///< in [0, 1]
};
/// The most alternatives that a piece lists.
inline constexpr std::size_t kOddsMax = 20;

/// A piece of generated output, as soon as the engine has it.
struct Delta {
  std::string text;
  std::string reasoning;     ///< a thinking model's notes: shown, but no part of the answer
  std::uint32_t tokens = 0;  ///< how many tokens this piece stands for
  /// The engine's own event (tool calls, log-probabilities), which only the API reads. It is in
  /// every piece of a plain generation and of one with an AnswerForm, and in no other.
  std::shared_ptr<const std::string> event;
  std::string event_name;    ///< empty if the event has none
  std::uint32_t choice = 0;  ///< which of AnswerForm::choices it belongs to
  /// Set in pieces that come while the engine reads the prompt. They have no text and no event.
  std::optional<Prefill> prefill = {};
  /// Set once, no later than in the first piece with output, if the prompt was truncated.
  Truncated truncated = {};
  /// The alternatives to its first token, if a form asked for `top_logprobs`.
  std::vector<TokenOdds> odds = {};
  bool is_disarmed = false;  ///< its only links and tags are those that code copied from a file

  /// Returns whether it has something for the client to read.
  [[nodiscard]] bool has_output() const { return !text.empty() || !reasoning.empty() || event; }
};

enum class FinishReason {
  Stop,    ///< the model ended its answer, or a stop string was met
  Length,  ///< cut at max_tokens or at the end of the context
};

struct Usage {
  std::uint32_t prompt_tokens = 0;
  std::uint32_t completion_tokens = 0;
  std::uint32_t cached_tokens = 0;  ///< among those of the prompt
};

/// How long one job took. Measured where the job ran, so that no two clocks are ever compared.
struct Timings {
  Duration queue_wait{0};    ///< arrival in the queue to start
  Duration ttft{0};          ///< arrival in the queue to first token
  Duration service_time{0};  ///< start to end
  Duration decode_time{0};   ///< first token to end
};

/// The tokens of an answer that a member has guessed rightly.
struct Guessed {
  std::string node;
  std::uint32_t tokens = 0;
};

/// How a complete generation ended, and what it took.
struct GenerationEnd {
  std::string model;  ///< which wrote it
  FinishReason finish = FinishReason::Stop;
  Usage usage;
  Timings timings;
  bool prompt_cut = false;  ///< proposals or turns of its prompt were cut to fit the context
  Truncated truncated = {};
  std::vector<std::string> read_with = {};  ///< the members that helped to read its prompt
  std::vector<Guessed> guessed_by = {};
};

/// Returns the decode speed over the tokens after the first, or 0 if there were fewer than two.
[[nodiscard]] double tokens_per_s(const Usage& usage, const Timings& timings);

}  // namespace murmur::prompt
