#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <variant>

#include "answers/prompt/generation.h"
#include "api/backends/server_dialect.h"
#include "api/chat/api_error.h"
#include "api/chat/chat_request.h"
#include "base/failure.h"
#include "base/ids.h"
#include "base/say.h"
#include "base/time.h"
#include "engine/control_names.h"
#include "engine/prompt_fitting.h"

namespace murmur::engine {

/// The model that an engine has loaded.
struct EngineInfo {
  std::string model;                 ///< its name for clients
  std::uint64_t parameters = 0;      ///< 0: unknown
  std::uint32_t context_tokens = 0;  ///< per slot
  std::string gpu;                   ///< the one it computes on; empty: it uses the processor
  std::string chat_template;         ///< the model's own; empty: llama.cpp's default is used
  /// How it names a selected proposal; set by its prompt template.
  prompt::SelectionMode selection_mode = prompt::SelectionMode::Number;
  bool aggregates = false;  ///< it was trained to make one answer of several proposals
  /// Its own route for Anthropic's messages cuts a long prompt without a word, as Ollama's does.
  bool cuts_messages = false;
  bool reads_ahead = false;  ///< a job with ProposalUse::ReadAhead shortens the later aggregation
  bool can_think = false;    ///< a request can switch its thinking on and off
  bool thinks = false;       ///< always, or if it is told to
  bool sees = false;         ///< it takes pictures
  bool context_is_automatic = false;  ///< the owner has not chosen its size
  bool reads_together = false;        ///< it is the bundled one, with all layers on the processor
  bool lacks_tools = false;           ///< it is known that the model would not see or call them
  bool helps_members = false;         ///< it can read or guess for them
  bool guesses = false;               ///< it is the bundled one, and checks guesses
  bool has_guesser = false;           ///< it has loaded a small model for that
  /// Set if the server has learned this from the template; otherwise the node guesses it.
  std::optional<openai::ThinkingControl> thinking = {};
  std::uint64_t extra_bytes = 0;   ///< the most that its prompt cache, projector and guesser take
  bool chats = true;               ///< it is no embedder or reranker
  int process = 0;                 ///< of a server that the node has started; otherwise 0
  std::string props = {};          ///< such a server's answer to GET /props
  double gpu_share = 1;            ///< of the weights, if it uses one; 1 if the server does not say
  bool has_states = false;         ///< it is the bundled one, with a prompt cache
  bool has_foreign_cache = false;  ///< it keeps prompts where Murmur neither parts nor erases them
  prompt::ModelPlace place = {};
  bool is_elsewhere = false;   ///< by --engine or --rpc, another machine computes for it
  bool decides_calls = false;  ///< if a chat leaves that open: the model's family is measured
};

/// A request to an engine that generates nothing, for example for a text's tokens or its
/// properties.
struct Query {
  std::string method = "GET";  ///< GET or POST
  std::string path;            ///< a path of llama-server's API
  std::shared_ptr<const std::string> body = nullptr;
};

/// Receives an engine's events, always on the node's thread and never from inside a call to the
/// engine.
class EngineSink {
 public:
  virtual ~EngineSink() = default;
  /// The engine accepts jobs; also called after a restart.
  virtual void on_engine_ready(const EngineInfo& info) = 0;
  /// The engine is gone and is being restarted, with growing pauses. Its jobs end with EngineFailed
  /// after this call, never before it: otherwise the node would give the next waiting job to a dead
  /// engine. A job that has generated nothing yet may start over, once, when the engine is back. A
  /// second loss without a ready in between means that the restart failed.
  virtual void on_engine_lost(const Sentence& reason) = 0;
  /// A piece without text or tokens means that the prompt is still being read.
  virtual void on_generated(JobId job, prompt::Delta delta) = 0;
  /// Called exactly once for each started job. The node sets the model and the times itself; an
  /// engine sets only `decode_time`, if it measures that.
  virtual void on_job_ended(JobId job, std::variant<prompt::GenerationEnd, Failure> end) = 0;
};

/// The interface to whatever generates text; for the node it is a device, like a disk. Asynchronous
/// and single-threaded. The sink is passed to the constructor and must outlive the engine.
class Engine {
 public:
  virtual ~Engine() = default;
  /// Starts a job. The node never has more jobs here than the engine has slots.
  virtual void start(JobId job, std::shared_ptr<const prompt::Generation> generation) = 0;
  /// Cancels a job. on_job_ended() still follows when the slot is free, with Failure{Cancelled}
  /// unless the job had already ended. Idempotent; ignores unknown ids, whose jobs are just ending.
  virtual void cancel(JobId job) = 0;

  using OnReply = std::function<void(std::variant<openai::EngineReply, Failure> reply)>;
  /// Answers a request that is not a job. Calls `on_reply` once, never from inside this function;
  /// what it uses must live until then. Fails beyond limits for number, time and bytes.
  virtual void query(Query query, OnReply on_reply) = 0;
};

/// How a server writes the answers of sibling jobs to a prompt that it reads once.
struct PromptSharing {
  std::uint32_t slots = 1;  ///< the most answers to one request; 1: every job has its own request
  /// How long a job waits for its siblings. Those from a peer come on connections of their own,
  /// some of which need a handshake first.
  Duration wait_max = std::chrono::milliseconds(50);
};

/// The features of an engine's server; the defaults are those of this build's own llama-server.
struct ServerTraits {
  std::string kind = "llama-server";
  openai::EngineFields fields;
  openai::ServerDialect dialect;
  Counting counting = Counting::Llama;
  /// Whether it ensures that a tool is called if `tool_choice` demands it.
  bool forces_calls = false;
  /// Whether it adapts a conversation to the model's chat template.
  bool fits_conversations = true;
  /// How long a cancelled job waits for its slot to become free. Zero: the server does not list
  /// slots, and a job ends with its connection. The node's own server is killed if it is stuck, so
  /// the wait needs no limit there, and the job that blocks the server stays known.
  Duration slot_free_max = Duration::max();
  PromptSharing sharing;
  /// The names that the node must break up in messages; null: the server keeps them text by itself,
  /// or they are not known.
  std::shared_ptr<const ControlNames> control_names = nullptr;
  openai::ThinkingControl thinking = {};
  bool owner_set_thinking = false;  ///< by an argument of the server; the node then leaves it alone
  openai::ModelHabits habits = {};
  std::string preset = {};  ///< see preset.h
};

}  // namespace murmur::engine
