#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "answers/prompt/generation.h"
#include "base/failure.h"
#include "base/result.h"
#include "base/sentence.h"
#include "base/time.h"
#include "net/http_client.h"
#include "node/wire/propose.h"

namespace murmur::net {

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
        is_answer_(propose.is_answer) {}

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
