// Tests every parser of text from strangers; the first byte selects it. None may crash, hang or
// read beyond the end. The values of accepted texts must be within the limits.
#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "answers/prompt/prompt_template.h"
#include "answers/trust/repetition.h"
#include "answers/trust/vote.h"
#include "answers/votes/final_answer.h"
#include "api/backends/engine_event.h"
#include "api/chat/api_error.h"
#include "api/chat/chat_chunk.h"
#include "api/chat/chat_request.h"
#include "api/streams/answer_assembler.h"
#include "api/streams/sse.h"
#include "api/streams/stream_assembler.h"
#include "base/result.h"
#include "base/text.h"
#include "node/wire/headers.h"

namespace murmur {
namespace {

void chat_request(std::string_view text) {
  const auto request = openai::RequestBody(text).chat();
  if (!request) { return; }
  MURMUR_ASSERT(request->chat.prompt.conversation && !request->chat.prompt.conversation->empty());
  MURMUR_ASSERT(request->murmur.layers.value_or(0) <= wire::kLayersMax);
  MURMUR_ASSERT(request->murmur.fan_out.value_or(0) <= openai::kFanOutMax);
  for (const prompt::Message& message : *request->chat.prompt.conversation) {
    MURMUR_ASSERT(is_valid_utf8(message.content));
  }
}

void request_head(std::string_view text) {
  const auto head = openai::RequestBody(text).head(openai::ApiFormat::Text);
  if (!head) { return; }
  MURMUR_ASSERT(head->generations >= 1);
  (void)openai::streaming_body(text);
}

void chunk(std::string_view text) {
  const auto parsed = openai::parse_chunk(text);
  if (!parsed || !parsed->report) { return; }
  MURMUR_ASSERT(parsed->report->timings.queue_wait >= Duration::zero());
}

void event_stream(std::string_view text) {
  openai::SseParser parser(4096);
  openai::StreamAssembler assembler;
  while (!text.empty()) {
    const std::string_view piece = text.substr(0, 1 + text.size() / 3);
    text.remove_prefix(piece.size());
    const auto fed = parser.feed(piece, [&](std::string_view data) {
      MURMUR_ASSERT(data.size() <= 4096);
      (void)assembler.add(data);
    });
    if (!fed) { return; }
  }
  (void)assembler.finish();
}

/// Feeds an engine's events to the assemblers of all API formats, in any order.
void api_formats(std::string_view text) {
  constexpr openai::ApiFormat kStreaming[] = {openai::ApiFormat::Text, openai::ApiFormat::Native,
                                              openai::ApiFormat::Responses,
                                              openai::ApiFormat::Messages};
  for (const openai::ApiFormat api_format : kStreaming) {
    openai::SseParser parser(4096);
    const auto assembler = openai::make_assembler(api_format, "{}");
    (void)parser.feed(text, [&](std::string_view data) {
      (void)openai::parse_engine_event(api_format, parser.event_name(), data);
      (void)assembler->add(data);
    });
    (void)assembler->finish();
  }
}

void headers(std::string_view text) {
  const std::string half(text.substr(0, text.size() / 2));
  const std::string rest(text.substr(half.size()));
  wire::Propose propose;
  (void)wire::decode_headers({.run = half, .layer = rest, .time_left_ms = rest, .live = half},
                             propose);
  MURMUR_ASSERT(propose.layer >= 1 && propose.layer <= wire::kLayersMax);
}

void prompt_template(std::string_view text) {
  const auto parsed = prompt::PromptTemplate::parse(text);
  if (parsed) { (void)parsed->render("{{text}}", {"{{question}}", "b"}); }
}

void answer(std::string_view text) {
  for (const auto wanted :
       {moa::Wanted::Anything, moa::Wanted::Fact, moa::Wanted::Number, moa::Wanted::Option}) {
    (void)moa::final_answer(text, {wanted, " what is it "});
  }
  (void)moa::final_answer(text, moa::asked_by(text));
  const std::array<std::string_view, 2> halves{text.substr(0, text.size() / 2),
                                               text.substr(text.size() / 2)};
  for (const auto wanted : moa::kClosedKinds) {
    (void)moa::final_answers(halves, {wanted, " was ist а 一 б 二 ", {" 一 ", " 二 "}});
  }
  (void)moa::first_sentence_gives(text, "42");
  const prompt::Proposals offered{"41", std::string(text)};
  for (const auto selection_mode : {prompt::SelectionMode::Number, prompt::SelectionMode::Text}) {
    MURMUR_ASSERT(moa::selected_index(text, offered, selection_mode).value_or(0) < offered.size());
  }
  moa::LoopWatch().push(text);
}

void error_body(std::string_view text) { (void)openai::to_failure(429, text, text); }

}  // namespace
}  // namespace murmur

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using Target = void (*)(std::string_view);
  constexpr Target kTargets[] = {
      murmur::chat_request, murmur::request_head, murmur::chunk,
      murmur::event_stream, murmur::headers,      murmur::prompt_template,
      murmur::answer,       murmur::error_body,   murmur::api_formats};
  if (size == 0) { return 0; }
  const std::string_view text(reinterpret_cast<const char*>(data) + 1, size - 1);
  kTargets[data[0] % std::size(kTargets)](text);
  return 0;
}
