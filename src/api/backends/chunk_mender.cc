#include "api/backends/chunk_mender.h"

#include "api/backends/engine_event.h"
#include "api/calls/request.h"
#include "api/chat/api_error.h"
#include "api/chat/chat_translation.h"
#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "base/say.h"

namespace murmur::openai {

void ChunkMender::part_thoughts(bool have_begun) {
  std::string opening = have_begun ? "<think>" : "";
  std::string none;
  thoughts_.emplace().apply(opening, none);
}

std::string ChunkMender::mended(std::string_view chunk) {
  JsonReader reader(chunk, kTranslationLimits);
  const Field choices = reader.root().child("choices");
  const Field choice = choices.child("0");
  const std::string_view reason = choice.child("finish_reason").if_text().value_or("");
  const auto finish = finish_named(reason);
  if (!reason.empty() && !finish) {
    return to_json({.status = 500, .message = say("engine_broke_off"), .type = "server_error"});
  }
  if (!choice.is_object() || choices.size() != 1) { return std::string(chunk); }
  MemberEdit ending;
  if (finish == prompt::FinishReason::Length && reason != "length" && reason != "content_filter") {
    ending.set("finish_reason", R"("length")");
  }
  // Some parsers for thoughts take no budget, so the server may part them after all.
  for (const char* const name : {"reasoning", "reasoning_content"}) {
    if (!choice.child("delta").child(name).if_text().value_or("").empty()) { thoughts_.reset(); }
  }
  MemberEdit delta;
  if (thoughts_) {
    const std::string_view text = choice.child("delta").child("content").if_text().value_or("");
    prompt::Delta piece{.text = std::string(text)};
    thoughts_->apply(piece.text, piece.reasoning);
    if (finish) { piece.text += thoughts_->rest(); }
    if (piece.text != text) { delta.set("content", JsonWriter().value(piece.text).take()); }
    if (!piece.reasoning.empty()) {
      delta.set("reasoning_content", JsonWriter().value(piece.reasoning).take());
    }
  }
  if (!delta.empty()) { return calls::with_delta(chunk, choice, delta, ending); }
  if (ending.empty()) { return std::string(chunk); }
  return MemberEdit().set("choices", "[" + ending.apply(choice.json()) + "]").apply(chunk);
}

}  // namespace murmur::openai
