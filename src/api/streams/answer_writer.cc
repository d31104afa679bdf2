#include "api/streams/answer_writer.h"

#include <algorithm>
#include <utility>

#include "api/attachments/reading_json.h"
#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "api/ollama/ollama.h"
#include "api/streams/answer_assembler.h"

namespace murmur::openai {
namespace {

constexpr JsonReader::Limits kPieceLimits{.depth = 32, .values = 200'000};
constexpr std::uint64_t kCallsMax = 128;

/// Writes the members that a token has in the log-probabilities of every API.
void write_token(JsonWriter& out, const Field& token) {
  // llama-server writes the logarithm of 0 as null. OpenAI's number for it is this one.
  constexpr const char* kImpossible = "-9999";
  out.member("token", token["token"].text().value_or(""));
  out.key("logprob").raw(token["logprob"].if_number() ? token["logprob"].json() : kImpossible);
  out.key("bytes").raw(token["bytes"].is_list() ? token["bytes"].json() : "[]");
}

std::string logprob_entry(const Field& token, std::size_t alternatives_max) {
  JsonWriter out;
  write_token(out.begin_object(), token);
  out.key("top_logprobs").begin_array();
  const std::vector<Field> others = token["top_logprobs"].items(token["top_logprobs"].size());
  for (std::size_t i = 0; i < std::min(others.size(), alternatives_max); ++i) {
    write_token(out.begin_object(), others[i]);
    out.end_object();
  }
  return out.end_array().end_object().take();
}

void append_entries(std::string& entries, std::string_view more) {
  if (!entries.empty() && !more.empty()) { entries += ','; }
  entries += more;
}

}  // namespace

void AnswerWriter::add(const prompt::Delta& delta) {
  if (delta.event) { read_extras(*delta.event); }
  add_piece(Kind::Notes, delta.reasoning);
  add_piece(Kind::Text, delta.text);
  if (delta.event) {
    add_calls(*delta.event);
    add_completion(*delta.event);
  }
}

void AnswerWriter::limit_alternatives(const Field& request) {
  alternatives_max_ = request["top_logprobs"].whole_number(0, UINT32_MAX).value_or(0);
}

void AnswerWriter::read_extras(std::string_view chunk) {
  extras_.timings.clear();
  const auto has = [&](std::string_view name) { return chunk.find(name) != chunk.npos; };
  if (!has("\"logprobs\"") && !has("\"timings\"") && !has("\"prompt_progress\"")) { return; }
  JsonReader reader(chunk, kPieceLimits);
  const Field root = reader.root();
  const Field tokens = root["choices"].first()["logprobs"]["content"];
  for (const Field& token : tokens.items(tokens.size())) {
    const std::string entry = logprob_entry(token, alternatives_max_);
    bytes_ += entry.size();
    append_entries(extras_.logprobs, entry);
  }
  if (root["timings"].is_object()) { timings_ = extras_.timings = root["timings"].json(); }
  if (root["prompt_progress"].is_object()) {
    begin_once();
    report_progress(root["prompt_progress"].json());
  }
}

void AnswerWriter::end(End end) {
  begin_once();
  const bool is_cut = end.finish == prompt::FinishReason::Length;
  if (!blocks_.empty()) { blocks_.back().is_cut = is_cut && calls_.empty(); }
  if (!blocks_.empty() && blocks_.back().kind == Kind::Text) {
    blocks_.back().citations = end.citations;
  }
  for (Block& call : calls_) {
    if (!is_whole_call(call.text, is_cut && &call == &calls_.back())) {
      end.finish = prompt::FinishReason::Length;
      continue;
    }
    if (call.text.empty()) { call.text = "{}"; }
    add_block(std::move(call));
    grow(blocks_.back(), blocks_.back().text);
  }
  close_last();
  conclude(end);
}

void AnswerWriter::write_murmur(JsonWriter& out, const End& end) {
  const std::string murmur = murmur_json(end.trace, end.reading);
  if (!murmur.empty()) { out.key("murmur").raw(murmur); }
}

bool AnswerWriter::has_calls() const {
  return std::any_of(blocks_.begin(), blocks_.end(),
                     [](const Block& block) { return block.kind == Kind::Call; });
}

void AnswerWriter::begin_once() {
  if (!std::exchange(has_begun_, true)) { begin(); }
}

void AnswerWriter::close_last() {
  if (!blocks_.empty()) { close(blocks_.back()); }
}

void AnswerWriter::add_block(Block block) {
  close_last();
  block.index = blocks_.size();
  if (block.kind == Kind::Call && block.call_id.empty()) {
    block.call_id = "call_" + head_.id + "_" + std::to_string(block.index);
  }
  open(blocks_.emplace_back(std::move(block)));
}

/// Extends the open block if the piece belongs to it; otherwise opens a new one.
void AnswerWriter::add_piece(Kind kind, std::string_view piece) {
  if (piece.empty()) { return; }
  begin_once();
  if (blocks_.empty() || blocks_.back().kind != kind) { add_block({.kind = kind}); }
  bytes_ += piece.size();
  blocks_.back().text += piece;
  append_entries(blocks_.back().logprobs, extras_.logprobs);
  grow(blocks_.back(), piece);
  extras_.logprobs.clear();
}

void AnswerWriter::add_calls(std::string_view chunk) {
  if (chunk.find("\"tool_calls\"") == chunk.npos) { return; }
  JsonReader reader(chunk, kPieceLimits);
  for (const Field& call :
       reader.root()["choices"].first()["delta"]["tool_calls"].items(kCallsMax)) {
    begin_once();
    const std::uint64_t number = call["index"].whole_number(0, kCallsMax).value_or(0);
    const std::string id(call["id"].text().value_or(""));
    // Some servers send each tool call in one piece, without an index.
    auto known = std::find_if(calls_.rbegin(), calls_.rend(), [&](const Block& it) {
      return it.call == number && (id.empty() || it.call_id == id);
    });
    if (known == calls_.rend()) {
      const std::string tool(call["function"]["name"].text().value_or(""));
      calls_.push_back({.kind = Kind::Call, .call = number, .call_id = id, .tool = tool});
      bytes_ += id.size() + tool.size();
      known = calls_.rbegin();
    }
    const std::string_view piece = call["function"]["arguments"].text().value_or("");
    bytes_ += piece.size();
    known->text += piece;
    append_entries(known->logprobs, std::exchange(extras_.logprobs, {}));
  }
}

/// The text of an older completion, and of llama.cpp's own, is only in its event.
void AnswerWriter::add_completion(std::string_view chunk) {
  const bool is_older = chunk.find("\"text_completion\"") != chunk.npos;
  if (!is_older && chunk.find("\"tokens_predicted\"") == chunk.npos) { return; }
  JsonReader reader(chunk, kPieceLimits);
  const Field text = is_older ? reader.root()["choices"].first()["text"] : reader.root()["content"];
  add_piece(Kind::Text, text.text().value_or(""));
}

std::unique_ptr<AnswerWriter> make_answer_writer(ApiFormat api_format, CompletionHead head,
                                                 std::string_view request,
                                                 AnswerWriter::OnEvent on_event) {
  if (is_ollama(api_format)) {
    return make_ollama_writer(api_format, std::move(head), request, std::move(on_event));
  }
  if (api_format == ApiFormat::Messages) {
    return make_messages_writer(std::move(head), std::move(on_event));
  }
  return make_responses_writer(std::move(head), request, std::move(on_event));
}

}  // namespace murmur::openai
