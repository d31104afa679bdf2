#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "answers/prompt/generation.h"
#include "answers/prompt/prompt_template.h"
#include "base/failure.h"
#include "base/ids.h"
#include "base/result.h"
#include "base/say.h"
#include "base/time.h"
#include "net/endpoint.h"
#include "net/http_client.h"
#include "net/tls_identity.h"
#include "node/wire/headers.h"
#include "node/wire/load.h"

namespace murmur::net {

/// Receives the results of the calls to one peer, on the executor's thread, never from inside a
/// call to the client.
class PeerSink {
 public:
  virtual ~PeerSink() = default;
  /// The peer's load, from its answer's header; comes before anything else of the call. Not called
  /// if the header is missing or invalid.
  virtual void on_peer_load(CallId call, const wire::Load& load) = 0;
  virtual void on_proposal_text(CallId call, prompt::Delta delta) = 0;
  // Exactly one of these ends a call that was not cancelled.
  virtual void on_proposal_ended(CallId call, prompt::GenerationEnd end, ByteCount bytes) = 0;
  virtual void on_proposal_refused(CallId call, Failure failure, ByteCount bytes) = 0;
  virtual void on_peer_failed(CallId call, Sentence reason, ByteCount bytes) = 0;
};

struct PeerConfig {
  Endpoint endpoint;
  /// Empty: a murmur node, which answers with its local model. Otherwise the model to request from
  /// any OpenAI-compatible server.
  std::string model;
  /// A murmur node sends a sign of life every few seconds while it works; silence for this long
  /// means that it is gone or stopped.
  Duration silence_max = std::chrono::seconds(10);
  Duration connect_timeout = std::chrono::seconds(3);  ///< TLS's handshake included
  /// Uses TLS, and accepts only the node with this identity. Empty: no encryption, for loopback and
  /// servers that are not murmur nodes.
  std::optional<TlsPeer> tls;
};

/// Asks one peer for proposals, over connections that are kept open. Closing a call's connection
/// tells the peer that the call is cancelled.
class PeerClient {
 public:
  /// `sink` must outlive the client.
  PeerClient(boost::asio::any_io_executor executor, PeerConfig config,
             prompt::PromptTemplates templates, PeerSink& sink);
  ~PeerClient();

  void ask(CallId call, const wire::Propose& propose);
  /// Cancels the call; the sink gets nothing more of it. Idempotent.
  void cancel(CallId call);
  /// Closes the kept connections, because the address from which they were made may be gone.
  void close_idle();

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

/// The peer is unreachable, or its answer is unusable.
struct PeerLost {
  Sentence reason;
};
/// How a call to a peer ended: with a proposal, with its refusal, or not properly.
using CallEnd = std::variant<prompt::GenerationEnd, Failure, PeerLost>;

/// Parses one peer's answer, event by event. An invalid event ends the call; the length of the text
/// is limited by the core. Times count from the start of the call.
class ProposalReader {
 public:
  /// `model_asked` is the model's name if the answer has none.
  explicit ProposalReader(std::string model_asked, const wire::Propose& propose = {})
      : model_(std::move(model_asked)),
        formed_(propose.form != nullptr),
        is_answer_(propose.is_answer),
        is_keyed_(propose.custody.has_key) {}

  /// Returns what this event adds to the proposal, if anything. If the proposal is an answer
  /// (wire::Propose::is_answer), this may be thoughts, or nothing but a sign of work.
  [[nodiscard]] std::optional<prompt::Delta> read(std::string_view data, Duration since_asked);
  /// Returns false once nothing useful can follow.
  [[nodiscard]] bool wants_more() const { return !failure_ && nonsense_.empty(); }

  /// Returns how the call ended, once the exchange has ended with `response`.
  [[nodiscard]] CallEnd end(const Result<HttpResponse>& response, Duration since_asked) const;

 private:
  [[nodiscard]] prompt::GenerationEnd proposal_end(Duration since_asked) const;

  std::string model_;
  bool formed_;  // so the events themselves are needed
  bool is_answer_;
  bool is_keyed_;  // so another program's count of cached tokens could tell of another key's text
  std::optional<prompt::FinishReason> finish_;
  std::optional<prompt::Usage> usage_;
  std::optional<prompt::GenerationEnd> report_;
  prompt::Truncated truncated_;
  std::optional<Duration> first_text_;
  std::uint32_t pieces_ = 0;
  std::optional<Failure> failure_;
  std::string nonsense_;  // what is wrong with an event
};

}  // namespace murmur::net
