#include "cli/ask/answer_reader.h"

#include <utility>

#include "api/attachments/reading_json.h"
#include "api/chat/truncation.h"
#include "api/json/json_members.h"
#include "base/text.h"
#include "cli/terminal/layout.h"

namespace murmur::cli {
namespace {

using openai::Field;
using openai::JsonReader;
using openai::MemberReader;

/// The last chunk has the whole trace.
constexpr JsonReader::Limits kEventLimits{.depth = 32, .values = 1'000'000};
constexpr std::size_t kExcerptBytes = 300;

constexpr auto kPieceMembers = [](auto& piece, const auto& member) {
  member("layer", piece.layer);
  member("seat", piece.seat);
  member("node", piece.node);
  member("text", piece.text);
};
constexpr auto kPrefillMembers = [](auto& prefill, const auto& member) {
  member("processed", prefill.processed);
  member("total", prefill.total);
  member("seconds_left", prefill.seconds_left);
};
constexpr auto kProgressMembers = [](auto& progress, const auto& member) {
  member("layer", progress.layer);
  member("seat", progress.seat);
  member("node", progress.node);
  member("state", progress.state);
  member("busy", progress.busy);
  member("loading", progress.loading);
  member("prompt_progress", progress.prefill, kPrefillMembers);
};
constexpr auto kUsageMembers = [](auto& usage, const auto& member) {
  member("prompt_tokens", usage.prompt_tokens);
  member("completion_tokens", usage.completion_tokens);
};

}  // namespace

Result<AnswerEvent> parse_answer_event(std::string_view text) {
  JsonReader json(text, kEventLimits);
  if (json.problem()) { return Error{"the node's stream is not JSON"}; }
  const Field chunk = json.root();
  AnswerEvent event;
  if (chunk["error"].exists()) {
    event.error = error_message(text);
    event.error_code = error_member(text, "code");
    return event;
  }
  const Field choice = chunk["choices"].first();
  MemberReader{choice}("finish_reason", event.finish_reason);
  MemberReader{choice["delta"]}("content", event.text);
  MemberReader{choice["delta"]}("reasoning_content", event.reasoning);
  const Field murmur = chunk["murmur"];
  MemberReader{murmur}("proposal", event.proposal, kPieceMembers);
  MemberReader{murmur}("progress", event.progress, kProgressMembers);
  if (murmur["path"].exists()) { event.report = read_run_report(murmur); }
  if (const Field reading = murmur["reading"]; reading.is_object()) {
    event.reading = Reading{openai::read_reading_report(reading), reading.json()};
  }
  if (const Field progress = murmur["reading_progress"]; progress.is_object()) {
    event.reading_progress = openai::read_reading_progress(progress);
  }
  MemberReader{chunk}("usage", event.usage, kUsageMembers);
  event.messages_not_read = openai::read_truncated(chunk).messages;
  return event;
}

std::string error_member(std::string_view body, std::string_view name) {
  JsonReader json(body, kEventLimits);
  std::string text;
  MemberReader{json.root()["error"]}(name, text);
  return text;
}

std::string error_message(std::string_view body) {
  JsonReader json(body, kEventLimits);
  const Field error = json.root()["error"];
  for (const Field& message : {error["message"], error}) {
    if (message.is_text() && message.size() > 0) { return std::string(*message.text()); }
  }
  const std::string line = one_line(body.substr(0, kExcerptBytes));
  return line.empty() ? "no reason was given" : line;
}

namespace {

constexpr std::size_t kAnswerBytesMax = 64U << 20U;
constexpr std::string_view kLastEvent = "[DONE]";

}  // namespace

std::string why_empty(const Answer& answer) {
  if (answer.reasoning.empty()) { return "the answer is empty: the model wrote no text"; }
  return answer.finish_reason == "length"
             ? "the answer is empty: the model's thoughts used up its tokens; raise --max-tokens "
               "or the node's --ctx, or add --think off"
             : "the answer is empty: the model ended within its thoughts; try --think off";
}

AnswerReader::AnswerReader(AnswerView& view, std::function<Duration()> elapsed)
    : view_(view),
      elapsed_(std::move(elapsed)) {}

bool AnswerReader::take(std::string_view data) {
  began_ = true;
  if (data == kLastEvent) {
    done_ = true;
    return true;
  }
  Result<AnswerEvent> event = parse_answer_event(data);
  if (!event) {
    error_ = event.error().message;
    return false;
  }
  if (!event->error.empty()) {
    error_ = event->error;
    error_code_ = event->error_code;
    return false;
  }
  const Duration now = elapsed_();
  if (event->proposal) { view_.on_proposal(*event->proposal, now); }
  if (event->progress) {
    view_.on_progress(*event->progress, now);
    // The thoughts of a writer that was replaced do not belong to the answer.
    if (event->progress->layer == 0 && answer_.text.empty() &&
        std::exchange(writer_, event->progress->node) != event->progress->node) {
      answer_.reasoning.clear();
    }
  }
  if (event->reading_progress) { view_.on_reading(*event->reading_progress, now); }
  take_text(*event, now);
  if (!event->finish_reason.empty()) {
    answer_.finish_reason = event->finish_reason;
    answer_.latency = now;
  }
  if (event->messages_not_read > 0) { answer_.messages_not_read = event->messages_not_read; }
  if (event->usage) { answer_.usage = event->usage; }
  if (event->report) { answer_.report = std::move(event->report); }
  if (event->reading) { answer_.reading = std::move(event->reading); }
  return error_.empty();
}

void AnswerReader::take_text(const AnswerEvent& event, Duration now) {
  if (event.text.empty() && event.reasoning.empty()) { return; }
  if (answer_.text.size() + answer_.reasoning.size() > kAnswerBytesMax) {
    error_ = "the answer is too long and was cut off";
    return;
  }
  answer_.reasoning += event.reasoning;
  if (!event.reasoning.empty()) { view_.on_thought(now); }
  if (event.text.empty()) { return; }
  if (answer_.text.empty()) { answer_.ttft = now; }
  answer_.text += event.text;
  view_.on_text(event.text, now);
}

Result<Answer> AnswerReader::finish() {
  if (!error_.empty()) { return Error{error_}; }
  if (answer_.finish_reason.empty() || !done_) { return Error{"the node broke off its answer"}; }
  return std::move(answer_);
}

}  // namespace murmur::cli
