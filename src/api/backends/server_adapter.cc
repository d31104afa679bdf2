#include "api/backends/server_adapter.h"

#include <utility>

#include "api/chat/chat_translation.h"
#include "api/json/member_edit.h"

namespace murmur::openai {
namespace {

bool forbids_parallel_calls(std::string_view body) {
  if (body.find(R"("parallel_tool_calls")") == std::string_view::npos) { return false; }
  return JsonReader(body, kTranslationLimits).root()["parallel_tool_calls"].json() == "false";
}

}  // namespace

Result<PlainRequest, Failure> ServerAdapter::adapt(PlainRequest request,
                                                   const ServerDialect& dialect,
                                                   const Stamp& stamp) {
  *this = {};
  const ApiFormat format = request.api_format;
  auto body = in_dialect(std::move(request.body), format, dialect);
  if (!body) { return body.error(); }
  wants_one_call_ =
      format == ApiFormat::Chat && !limits_calls(dialect.kind) && forbids_parallel_calls(*body);
  const bool is_completion = format == ApiFormat::Chat || format == ApiFormat::Text;
  if (dialect.kind == ServerKind::Ollama && is_completion) {
    body = to_ollama_body(*body, format);
    if (!body) { return body.error(); }
    request.path = ollama_route(format);
    ollama_.emplace(format, stamp.id, stamp.now_s);
  }
  request.body = *std::move(body);
  return request;
}

std::vector<std::string> ServerAdapter::events_of(std::string_view event) {
  std::vector<std::string> events = ollama_ ? ollama_->of(event) : std::vector{std::string(event)};
  if (wants_one_call_) { events.front() = without_later_calls(std::move(events.front())); }
  return events;
}

std::string ServerAdapter::refusal_of(std::string body, unsigned status) const {
  return ollama_ ? from_ollama_error(std::move(body), status) : body;
}

std::string ServerAdapter::without_later_calls(std::string chunk) {
  JsonReader reader(chunk, kTranslationLimits);
  const Field choice = reader.root()["choices"].first();
  const std::vector<Field> pieces = choice["delta"]["tool_calls"].items(kEntriesMax);
  if (pieces.empty() || reader.problem()) { return chunk; }
  std::string kept;
  for (const Field& piece : pieces) {
    // Only the first piece of a call has an id. Some servers give all calls the same index.
    if (!first_call_) { first_call_ = piece["id"].json(); }
    const bool has_other_id = piece["id"].size() > 0 && piece["id"].json() != *first_call_;
    is_past_first_call_ = is_past_first_call_ || has_other_id;
    if (!is_past_first_call_) { kept.append(kept.empty() ? "" : ",").append(piece.json()); }
  }
  MemberEdit delta;
  if (kept.empty()) {
    delta.remove("tool_calls");
  } else {
    delta.set("tool_calls", "[" + kept + "]");
  }
  const std::string changed =
      MemberEdit().set("delta", delta.apply(choice["delta"].json())).apply(choice.json());
  return MemberEdit().set("choices", "[" + changed + "]").apply(chunk);
}

}  // namespace murmur::openai
