#include "net/peer/proposal_reader.h"

#include <utility>

#include "api/chat/api_error.h"
#include "api/chat/chat_chunk.h"
#include "base/say.h"

namespace murmur::net {
namespace {

/// Returns whether the server itself refused the request. A proxy's error page does not count, nor
/// does a redirect.
bool is_refusal(const HttpResponse& response) {
  if (response.status < 400) { return false; }
  if (response.status == 429 || response.status == 503) { return true; }
  const std::size_t first = response.body.find_first_not_of(" \t\r\n");
  return first != std::string::npos && response.body[first] == '{';
}

}  // namespace

std::optional<prompt::Delta> ProposalReader::read(std::string_view data, Duration since_asked) {
  if (!wants_more() || data == "[DONE]") { return std::nullopt; }
  auto chunk = openai::parse_chunk(data);
  if (!chunk) {
    nonsense_ = "sent an invalid event: " + chunk.error().message;
    return std::nullopt;
  }
  if (chunk->error) {
    failure_ = openai::to_failure(*chunk->error);
    return std::nullopt;
  }
  if (!chunk->model.empty()) { model_ = std::move(chunk->model); }
  if (chunk->finish) { finish_ = chunk->finish; }
  if (chunk->usage) { usage_ = chunk->usage; }
  truncated_.add(chunk->truncated);
  if (chunk->prefill) {
    return prompt::Delta{.prefill = chunk->prefill, .truncated = chunk->truncated};
  }
  const bool is_report = chunk->report.has_value();
  if (is_report) { report_ = std::move(chunk->report); }
  const bool passes_event = formed_ && !is_report;
  prompt::Delta delta{.text = std::move(chunk->text), .truncated = chunk->truncated};
  if (is_answer_) { delta.reasoning = std::move(chunk->reasoning); }
  if (delta.text.empty() && delta.reasoning.empty() && !passes_event) {
    return is_answer_ && !is_report ? std::optional(delta) : std::nullopt;
  }
  if (!first_text_) { first_text_ = since_asked; }
  ++pieces_;
  delta.tokens = 1;  // peers that do not coalesce send one token at a time
  if (passes_event) {
    delta.event = std::make_shared<const std::string>(data);
    delta.odds = std::move(chunk->odds);
  }
  return delta;
}

CallEnd ProposalReader::end(const Result<HttpResponse>& response, Duration since_asked) const {
  if (failure_) { return *failure_; }
  if (!nonsense_.empty()) { return PeerLost{nonsense_}; }
  // Complete, even if the connection broke later.
  if (finish_) { return proposal_end(since_asked); }
  if (!response) { return PeerLost{response.error().message}; }
  if (is_refusal(*response)) {
    return openai::to_failure(response->status, response->body, response->retry_after);
  }
  if (response->status >= 200 && response->status < 300) {
    return PeerLost{say("peer_stream_incomplete")};
  }
  return PeerLost{"answered with HTTP status " + std::to_string(response->status)};
}

prompt::GenerationEnd ProposalReader::proposal_end(Duration since_asked) const {
  prompt::GenerationEnd end;
  if (report_) {
    end = *report_;
  } else {
    // Not a murmur node: use what was measured here.
    const Duration ttft = first_text_.value_or(since_asked);
    end.usage = usage_.value_or(prompt::Usage{.completion_tokens = pieces_});
    end.timings = {.ttft = ttft, .service_time = since_asked, .decode_time = since_asked - ttft};
  }
  end.finish = *finish_;
  end.truncated = truncated_;
  if (end.model.empty()) { end.model = model_; }
  return end;
}

}  // namespace murmur::net
