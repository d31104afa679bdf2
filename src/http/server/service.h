#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "api/chat/api_error.h"
#include "base/failure.h"
#include "base/ids.h"
#include "base/result.h"
#include "http/admin/cluster_view.h"
#include "moa/run/plan.h"
#include "moa/run/trace.h"
#include "prompt/generation.h"
#include "wire/load.h"
#include "wire/propose.h"

namespace murmur::http {

/// Receives the answer to a request. The service calls it on the node's thread until on_end(). It
/// is no longer called once the request is abandoned.
class ReplySink {
 public:
  virtual ~ReplySink() = default;
  virtual void on_piece(const prompt::Delta& delta) = 0;
  virtual void on_proposal_piece(const moa::ProposalPiece& /*piece*/) {}
  virtual void on_progress(const moa::Progress& /*progress*/) {}
  /// `trace` is null if it was not requested.
  virtual void on_end(const std::variant<prompt::GenerationEnd, Failure>& end,
                      const moa::RunTrace* trace = nullptr) = 0;
};

/// The node, as its HTTP server uses it. The daemon implements it with NodeCore; all calls are on
/// the node's thread. The sink must stay valid until on_end() or abandon().
class NodeService {
 public:
  virtual ~NodeService() = default;

  virtual RequestId submit_prompt(prompt::ChatGeneration chat, moa::Plan plan, ReplySink& sink) = 0;
  virtual RequestId submit_plain(prompt::PlainGeneration plain, ReplySink& sink) = 0;
  virtual RequestId submit_proposal(wire::Propose propose, ReplySink& sink) = 0;
  /// Ends a request whose client hung up or reads too slowly: its sink is not called any more.
  virtual void abandon(RequestId request) = 0;

  struct Status {
    std::string node;                  ///< this node's name
    std::string local_model;           ///< empty until the engine is first ready
    std::uint64_t parameters = 0;      ///< of the local model; 0: unknown
    std::uint32_t context_tokens = 0;  ///< per slot; 0: unknown
    bool engine_ready = false;
    bool draining = false;
    std::size_t queue_waiting = 0;
    std::size_t queue_running = 0;
    std::size_t slots = 1;
    std::vector<std::string> peers_up;
    std::vector<std::string> peers_down;
    bool engine_cuts_messages = false;  ///< so they are sent to it as chat completions
  };
  [[nodiscard]] virtual Status status() const = 0;
  /// Returns the metrics in Prometheus' text format.
  [[nodiscard]] virtual std::string metrics() const = 0;
  /// Returns the node's current load, for the peers that it answers.
  [[nodiscard]] virtual wire::Load load() const = 0;
  /// Returns the plan for requests that set no layers or fan_out.
  [[nodiscard]] virtual moa::Plan default_plan() const = 0;

  /// Returns all members that this node knows; if it does not gossip, only its own name.
  [[nodiscard]] virtual ClusterView cluster() const = 0;

  // Operations that take a while. `done` is called once, now or later; it may outlive the client.
  // The error is for the client, for example that this node does not gossip.

  /// Leaves the cluster and deletes its keys. After `done` the node stops by itself, once its
  /// running requests have ended.
  virtual void leave(std::function<void(Result<void>)> done) = 0;
  virtual void list_keys(std::function<void(Result<KeyListing>)> done) = 0;
  /// Creates a new key, then installs it, makes it primary and removes all others, each step on
  /// every member. Stops after the first step that failed on any member.
  virtual void rotate_key(std::function<void(Result<KeyRotation>)> done) = 0;
  /// Admits the device that shows these digits, and returns its name. The error says why not.
  [[nodiscard]] virtual Result<std::string> admit(std::string_view digits) = 0;
  /// Removes a member for good: the others get a new key, without it.
  virtual void remove_member(std::string name, std::function<void(Result<Removal>)> done) = 0;
  /// Obeys a member that removes another one. The error says why not.
  [[nodiscard]] virtual Result<void> take_new_key(const NewKey& order) = 0;
  /// Sends the engine a request that generates nothing. `path` is one of its routes; an empty
  /// `body` means GET. The reply is the engine's own, errors included.
  virtual void query(std::string path, std::shared_ptr<const std::string> body,
                     std::function<void(std::variant<openai::EngineReply, Failure>)> done) = 0;
};

}  // namespace murmur::http
