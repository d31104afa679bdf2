#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "answers/prompt/prompt_template.h"
#include "base/failure.h"
#include "base/ids.h"
#include "base/sentence.h"
#include "net/endpoint.h"
#include "net/http_client.h"
#include "net/tls_identity.h"
#include "node/wire/load.h"
#include "node/wire/propose.h"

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

}  // namespace murmur::net
