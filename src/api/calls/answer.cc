#include "api/calls/answer.h"

#include <algorithm>
#include <utility>

#include "api/calls/schema.h"

namespace murmur::calls {
namespace {

bool is_whole(const Call& call) {
  return call.arguments.empty() || !JsonReader(call.arguments, kCallLimits).problem();
}

std::string with_cached_tokens(const std::string& chunk, std::size_t tokens) {
  JsonReader reader(chunk, kCallLimits);
  const Field usage = reader.root().child("usage");
  if (!usage.child("prompt_tokens_details").is_object()) { return chunk; }
  const std::string details = MemberEdit()
                                  .set("cached_tokens", std::to_string(tokens))
                                  .apply(usage["prompt_tokens_details"].json());
  const std::string changed =
      MemberEdit().set("prompt_tokens_details", details).apply(usage.json());
  return MemberEdit().set("usage", changed).apply(chunk);
}

}  // namespace

std::string Answer::typed(const Call& call) const {
  const auto tool = std::ranges::find(rules_.tools, call.name, name_of);
  if (tool == rules_.tools.end()) { return call.arguments; }
  return with_schema_types(call.arguments, parameters_of(*tool).json());
}

std::string Answer::all_calls() const {
  std::string list;
  for (std::size_t i = 0; i < calls_.size(); ++i) {
    list += (i == 0 ? "" : ",") + to_json(calls_[i], i);
  }
  return list;
}

std::string Answer::take_pieces(const std::vector<Field>& pieces) {
  constexpr std::uint64_t kIndexMax = 1000;
  std::string passed;
  for (const Field& piece : pieces) {
    const std::size_t index = piece["index"].whole_number(0, kIndexMax).value_or(0);
    if (index > 0 && rules_.takes_one_call) { continue; }
    if (index >= calls_.size()) { calls_.resize(index + 1); }
    Call& call = calls_[index];
    const std::string_view more = piece["function"].child("arguments").if_text().value_or("");
    const bool is_start = call.arguments.empty();
    if (call.id.empty()) { call.id = piece["id"].if_text().value_or(""); }
    if (call.name.empty()) { call.name = name_of(piece); }
    call.arguments += more;
    bytes_ += more.size();
    if (is_start) { call.arguments = typed(call); }  // only if it has come whole
    const bool is_changed = is_start && call.arguments != more;
    passed += (passed.empty() ? "" : ",") + (is_changed ? to_json(call, index) : piece.json());
  }
  if (has_streamed_) { return passed; }
  has_streamed_ = bytes_ >= rules_.held_bytes;
  if (!has_streamed_) { return ""; }
  return rules_.held_bytes == 0 ? passed : all_calls();
}

std::vector<std::string> Answer::take(std::string_view given) {
  std::string chunk = numbers_.apply(given);
  JsonReader reader(chunk, kCallLimits);
  const Field cached =
      reader.root().child("usage").child("prompt_tokens_details").child("cached_tokens");
  if (cached.exists()) { cached_tokens_ = cached.count(0, UINT32_MAX); }
  const Field choice = reader.root().child("choices").child("0");
  if (choice.is_object()) {
    const Field delta = choice["delta"];
    MemberEdit edit;
    if (rules_.has_role && delta.child("role").exists()) { edit.remove("role"); }
    if (const Field pieces = delta.child("tool_calls"); pieces.size() > 0) {
      const std::string passed = take_pieces(pieces.entries());
      passed.empty() ? edit.remove("tool_calls") : edit.set("tool_calls", "[" + passed + "]");
    }
    // While it reads, llama.cpp gives the end of the prompt as content.
    const bool is_reading = reader.root().child("prompt_progress").exists();
    const std::string_view words = is_reading ? "" : delta.child("content").if_text().value_or("");
    text_ += words;
    const bool holds = rules_.drops_words || (text_.size() < rules_.held_words && !has_streamed_);
    if (holds && !words.empty()) { edit.remove("content"); }
    if (!holds && std::exchange(sent_, text_.size()) + words.size() < text_.size()) {
      edit.set("content", JsonWriter().value(text_).take());
    }
    MemberEdit ending;
    if (finish_reason_.empty()) {
      finish_reason_ = choice["finish_reason"].if_text().value_or("");
      // A text in `stop` may have cut it.
      if (!finish_reason_.empty() && !calls_.empty() && !is_whole(calls_.back())) {
        finish_reason_ = "length";
        ending.set("finish_reason", R"("length")");
      }
    }
    if (!edit.empty() || !ending.empty()) { chunk = with_delta(chunk, choice, edit, ending); }
  }
  if (finish_reason_.empty() || reader.root().child("error").exists()) { return {chunk}; }
  end_.push_back(std::move(chunk));
  if (!has_streamed_ && end_.size() == 1) {
    if (finish_reason_ == "length") {
      std::erase_if(calls_, [](const Call& it) { return it.arguments.empty() || !is_whole(it); });
    }
    for (Call& it : calls_) { it.arguments = is_whole(it) ? typed(it) : it.arguments; }
  }
  return {};
}

std::vector<std::string> Answer::rest(std::optional<std::size_t> cached_tokens) {
  std::vector<std::string> chunks = std::exchange(end_, {});
  MemberEdit held;
  if (!rules_.drops_words && sent_ < text_.size()) {
    held.set("content", JsonWriter().value(text_).take());
  }
  if (!has_streamed_ && !calls_.empty()) { held.set("tool_calls", "[" + all_calls() + "]"); }
  if (!held.empty() && !chunks.empty()) {
    MemberEdit edit;
    edit.set("choices", R"([{"index":0,"finish_reason":null,"delta":)" + held.apply("{}") + "}]");
    chunks.insert(chunks.begin(), edit.remove("usage").remove("timings").apply(chunks.front()));
  }
  if (cached_tokens && cached_tokens < cached_tokens_) {
    for (std::string& it : chunks) { it = with_cached_tokens(it, *cached_tokens); }
  }
  return chunks;
}

}  // namespace murmur::calls
