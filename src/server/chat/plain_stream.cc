#include <algorithm>
#include <utility>

#include "api/streams/answer_assembler.h"
#include "api/streams/sse.h"
#include "base/assert.h"
#include "server/chat/engine_event.h"
#include "server/chat/reply.h"

namespace murmur::http {
namespace {

class PlainStream final : public Reply {
 public:
  PlainStream(Outbox& out, PlainStreamOptions stream_options)
      : Reply(out, stream_options.api_format),
        options_(stream_options) {}

  void add(const prompt::Delta& delta) override {
    MURMUR_ASSERT(delta.event != nullptr);  // a plain generation consists of events
    const std::string& json = *delta.event;
    if (!options_.prefill_progress && is_progress_event(json)) { return; }
    if (is_chat() && !options_.usage && is_usage_event(json)) { return; }
    const bool is_first = !std::exchange(has_begun_, true);
    if (is_first && is_message() && json.find("\"message_start\"") == json.npos) {
      pass_on("message_start", std::string(openai::kMessageStart));
    }
    pass_on(delta.event_name, json);
  }

 private:
  [[nodiscard]] bool is_message() const {
    return options_.api_format == openai::ApiFormat::Messages;
  }
  [[nodiscard]] bool is_chat() const { return options_.api_format == openai::ApiFormat::Chat; }

  /// Returns whether the stream ends with [DONE]; those of the other APIs do not.
  [[nodiscard]] bool says_done() const {
    return is_chat() || options_.api_format == openai::ApiFormat::Text;
  }

  void finish(const prompt::GenerationEnd&, const moa::RunTrace*) override {
    if (says_done()) { out_.append(openai::kSseDone); }
    out_.end();
  }

  /// Inside a stream, the engine's report of a failure is an event like the others.
  void fail(const Failure& failure) override {
    if (!out_.started()) {
      out_.end(engine_failure_response(failure, options_.api_format));
      return;
    }
    pass_on(is_message() ? "error" : "",
            engine_failure_response(failure, options_.api_format).body);
    out_.end();
  }

  void pass_on(std::string_view name, const std::string& json) {
    const std::string before = name.empty() ? "data: " : event_line(name) + "data: ";
    if (json.find('\n') == json.npos) {
      event(before, json, "\n\n");
      return;
    }
    // Some engines pretty-print their JSON, but a line break would end the event's field. JSON
    // strings contain no line breaks, so a space means the same.
    std::string line = json;
    std::replace(line.begin(), line.end(), '\n', ' ');
    event(before, line, "\n\n");
  }

  static std::string event_line(std::string_view name) {
    return "event: " + std::string(name) + "\n";
  }

  PlainStreamOptions options_;
  bool has_begun_ = false;
};

}  // namespace

std::unique_ptr<Reply> make_plain_stream(Outbox& out, PlainStreamOptions stream_options) {
  return std::make_unique<PlainStream>(out, stream_options);
}

}  // namespace murmur::http
