#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "answers/prompt/generation.h"
#include "answers/run/strategy.h"
#include "answers/trace/reading_report.h"
#include "answers/trace/trace.h"
#include "api/chat/api_error.h"
#include "base/failure.h"
#include "base/ids.h"
#include "node/wire/headers.h"
#include "node/wire/load.h"
#include "node/wire/model_offer.h"

namespace murmur::http {

/// Receives the answer to a request. The service calls it on the node's thread until on_end(). It
/// is no longer called once the request is abandoned.
class ReplySink {
 public:
  virtual ~ReplySink() = default;
  virtual void on_piece(const prompt::Delta& delta) = 0;
  virtual void on_proposal_piece(const moa::ProposalPiece& /*piece*/) {}
  virtual void on_progress(const moa::Progress& /*progress*/) {}
  virtual void on_reading(const moa::ReadingNews& /*news*/) {}
  /// `trace` is null if it was not requested.
  virtual void on_end(const std::variant<prompt::GenerationEnd, Failure>& end,
                      const moa::RunTrace* trace = nullptr) = 0;
};

class NodeService;

/// The offers of all devices, by name, and the best one of each name first.
using ModelList = std::vector<wire::ModelOffer>;
using ModelListPtr = std::shared_ptr<const ModelList>;

/// The models that a client can name, on this device and on members.
class ModelService {
 public:
  /// The devices that may answer. The last two mean this one, for its user or for a member.
  enum class Reach : std::uint8_t { Anywhere, Here, ForMember };

  virtual ~ModelService() = default;
  /// Brings list() up to date, and then calls `done`, but not from inside this call.
  virtual void refresh(bool with_members, std::function<void()> done) = 0;
  [[nodiscard]] virtual ModelListPtr list() const = 0;
  /// Returns whether the node has started so recently that the list may lack models.
  [[nodiscard]] virtual bool is_incomplete() const = 0;
  /// Returns whether a name that is not listed belongs to a member that has gone away.
  [[nodiscard]] virtual bool is_away(const std::string& name) const = 0;
  [[nodiscard]] virtual ModelList offers_to_members() const = 0;
  /// Returns a service whose local model is this one. It lives as long as the node.
  [[nodiscard]] virtual NodeService& service_for(const wire::ModelOffer& model, Reach reach) = 0;
  /// Sets how long the model stays loaded on the device that has it, as a request's `keep_alive`.
  virtual void keep(const wire::ModelOffer& model, Reach reach, Duration stay) = 0;
  /// Ends every open request of those services with this failure.
  virtual void end_all(const Failure& failure) = 0;
};

/// The node, as its HTTP server asks it; ClusterService administers it. The daemon implements it
/// with NodeCore; all calls are on the node's thread. The sink must stay valid until on_end() or
/// abandon().
class NodeService {
 public:
  virtual ~NodeService() = default;

  virtual RequestId submit_prompt(prompt::ChatGeneration chat, moa::Plan plan, ReplySink& sink) = 0;
  virtual RequestId submit_plain(prompt::PlainGeneration plain, ReplySink& sink) = 0;
  virtual RequestId submit_proposal(wire::Propose propose, ReplySink& sink) = 0;
  /// Ends a request whose client hung up or reads too slowly: its sink is not called any more.
  virtual void abandon(RequestId request) = 0;
  /// Takes a user's verdict on the answer of a run; nothing takes a verdict back. `done` is called
  /// once, now or later: with a BadRequest if the node does not remember the run.
  virtual void judge(RunId run, std::optional<bool> is_right,
                     std::function<void(std::optional<Failure>)> done) = 0;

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
    Sentence why_no_model = {};         ///< set while the node answers only through other members
    /// The context that the answer of a plan can count on: the own one or, without a model, the
    /// smallest of the peers that are up. 0: unknown.
    [[nodiscard]] std::uint32_t plan_context_tokens() const {
      return peer_context_tokens > 0 ? peer_context_tokens : context_tokens;
    }
    std::uint32_t peer_context_tokens = 0;  ///< that smallest one; 0 while the node has a model
    /// Set if the owner has chosen no context. Longer texts are then looked up, although a context
    /// that has grown could hold them: reading them whole would take minutes.
    bool context_is_automatic = false;
    bool thinks = false;  ///< the local model does, at least if it is told to
    bool sees = false;    ///< the local model takes pictures
    bool peer_thinks = false;
    bool peer_sees = false;
    bool lacks_tools = false;  ///< the local model does
    bool peer_takes_tools = false;
    bool loads_on_demand = false;  ///< the local model may be out of memory until a job needs it
    bool has_foreign_cache = false;  ///< see engine::EngineInfo
    bool engine_is_elsewhere = false;  ///< likewise
    ModelListPtr models = std::make_shared<const ModelList>();
    [[nodiscard]] bool any_member_sees() const { return sees || peer_sees; }
  };
  [[nodiscard]] virtual Status status() const = 0;
  /// Returns null if it has no model but the local one.
  [[nodiscard]] virtual ModelService* models() { return nullptr; }
  /// Returns the service for a request that has named one of Status::models.
  [[nodiscard]] virtual NodeService& for_model(const wire::ModelOffer& model,
                                               ModelService::Reach reach) {
    return models()->service_for(model, reach);
  }
  /// Returns the metrics in Prometheus' text format.
  [[nodiscard]] virtual std::string metrics() const = 0;
  /// Returns the node's current load, for the peers that it answers.
  [[nodiscard]] virtual wire::Load load() const = 0;
  /// Returns the plan for requests that set no layers or fan_out.
  [[nodiscard]] virtual moa::Plan default_plan() const = 0;

  /// Sends the engine a request that generates nothing. `path` is one of its routes; an empty
  /// `body` means GET. The reply is the engine's own, errors included. `done` is called once, now
  /// or later; it may outlive the client.
  virtual void query(std::string path, std::shared_ptr<const std::string> body,
                     std::function<void(std::variant<openai::EngineReply, Failure>)> done) = 0;
};

}  // namespace murmur::http
