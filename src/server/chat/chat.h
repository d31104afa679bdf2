#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "server/chat/chat_run.h"
#include "server/chat/reply.h"
#include "server/http/routes.h"
#include "server/http/service.h"

namespace murmur::http {

/// The context of a chat completion: where it goes, and where its answer is written.
struct ChatPlace {
  NodeService* service;  ///< not null
  Outbox& out;
  const Limits& limits;
  const std::string& unknown_model;
  std::string id;          ///< of the request
  std::int64_t now_s = 0;  ///< Unix time
  DocumentService* documents = nullptr;  ///< null: a message that is too long stays an error
  /// The files that were taken out of the body. They require `documents`.
  std::vector<openai::AttachedFile> files = {};
  std::function<void()> on_files_read = [] {};
  ClientId client = {};  ///< start_chat() and start_relay() take it from the request
  std::string owner = {};  ///< see Request::owner
  prompt::Custody custody = {};  ///< start_chat() and start_relay() settle it
  bool may_travel = false;       ///< likewise: it names a model that a member may run
  std::optional<Duration> keep_alive = {};  ///< start_chat() and start_relay() set it
  std::function<void()> afterwards = [] {};  ///< likewise; see ActiveChat
};

/// A chat completion that the node has accepted. `reply` must live until the outbox has ended or
/// the request is abandoned.
struct ActiveChat {
  std::unique_ptr<Reply> reply;
  RequestId request;
  /// If set, it submits the request and abandons it, and `request` has no meaning.
  std::unique_ptr<ChatRun> run;
  NodeService* service = nullptr;  ///< that has `request`; null: the node's own
  /// Call it once the answer is complete. It applies a `keep_alive` that the jobs could not carry.
  std::function<void()> afterwards = [] {};
};

/// Returns whether this API of start_relay() can name a plan and demand tool calls.
[[nodiscard]] bool has_chat(openai::ApiFormat api_format);
/// Returns a function, for any thread, that tells whether a plan answers a request for a model.
[[nodiscard]] std::function<bool(const std::string&)> plan_test(openai::ApiFormat api_format,
                                                                NodeService::Status status,
                                                                std::string unknown_model);

/// Returns the plan that answers a request for a model, before the body's options change it.
/// Returns nothing if the local model answers, or nobody.
[[nodiscard]] std::optional<moa::Plan> plan_for(const std::string& model,
                                                openai::ApiFormat api_format,
                                                const NodeService::Status& status,
                                                const std::string& unknown_model,
                                                const moa::Plan& default_plan);

/// Parses a request for POST /v1/chat/completions and submits it to the node:
/// - with `Murmur-Run`: as a proposal for a peer, never as a run;
/// - model `murmur`, or `murmur:` and the name of a strategy: as a run with the node's default
/// plan, changed by the body's `murmur` object;
/// - `local` or the local model's own name: to the engine, with its body unchanged (the engine
/// ignores what it does not support, such as a `murmur` object);
/// - one of Status::models: likewise, to a device that has it;
/// - another model, or none: as if it had named `unknown_model`. If that is empty, none means
/// `murmur`, and another model gets a 404 that lists the available ones.
/// With files, the local model answers in a run that stays on this device.
/// The answer may have begun, or ended, in the outbox when this returns.
[[nodiscard]] Result<ActiveChat, Response> start_chat(Request request, ChatPlace place);

/// Does the same for another generating route of llama-server (relay_format() has its path).
/// OpenAI's responses, Anthropic's messages and Ollama's requests are translated into a chat
/// completion, and the answer back, if they name a plan, demand a tool call of the local model, or
/// contain something that llama-server does not support. Every other request goes to the local
/// model, even if it names no model. An unknown model counts as the local one unless
/// `unknown_model` is empty; a plan's name is refused.
[[nodiscard]] Result<ActiveChat, Response> start_relay(Request request, ChatPlace place);

}  // namespace murmur::http
