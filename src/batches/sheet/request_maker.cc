#include "batches/sheet/request_maker.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "api/json/json_writer.h"
#include "base/trim.h"
#include "platform/key_spelling.h"

namespace murmur::sheet {
namespace {

/// Returns the labels or the schema for the prompt. A grammar only restricts a model, which does
/// not see it.
std::string shown_form(const Task& task) {
  std::string form = task.schema;
  for (const std::string& label : task.labels) {
    form += (form.empty() ? "" : " | ") + openai::JsonWriter().value(label).take();
  }
  return form;
}

/// Labels are an enum and no grammar, because Ollama and LM Studio enforce only schemas.
std::string answer_schema(const Task& task) {
  if (task.labels.empty()) { return task.schema; }
  openai::JsonWriter out;
  out.begin_object().member("type", "string").key("enum").begin_array();
  for (const std::string& label : task.labels) { out.value(label); }
  return out.end_array().end_object().take();
}

/// Leaves room for a translation of the record, but ends a model that repeats itself.
std::uint64_t usual_tokens_max(const Task& task, std::size_t record_bytes) {
  constexpr std::size_t kAroundLabel = 16;
  constexpr std::size_t kLeast = 1024;
  constexpr std::size_t kMost = 4096;
  if (task.labels.empty()) { return std::min(kLeast + record_bytes / 2, kMost); }
  const auto size = [](const std::string& label) { return label.size(); };
  return kAroundLabel + std::ranges::max(task.labels, {}, size).size();
}

}  // namespace

RequestMaker::RequestMaker(const Task& task) : task_(task), answer_schema_(answer_schema(task)) {
  std::vector<PromptPart> parts = prompt_parts(trimmed(task.prompt));
  const std::string form = shown_form(task);
  const bool has_names = parts.size() > 1;
  if (!form.empty()) {
    std::string& first = parts.front().text;
    first = has_names ? form + "\n\n" + first : first + "\n" + form;
  }
  ending_ = std::move(parts.back().text);
  parts.pop_back();
  for (PromptPart& part : parts) { add_piece(std::move(part.text), part.name); }
  const auto is_column = [&](const std::string& name) { return is_same_key(name, task.column); };
  if (!has_names || (!task.column.empty() && std::ranges::none_of(names_, is_column))) {
    add_piece(std::exchange(ending_, {}) + "\n\n", task.column);
  }
}

void RequestMaker::add_piece(std::string text, const std::string& name) {
  if (name.empty() || task_.format == Format::Lines) {
    pieces_.push_back({std::move(text), 0});
    return;
  }
  const auto index = static_cast<std::size_t>(std::ranges::find(names_, name) - names_.begin());
  if (index == names_.size()) { names_.push_back(name); }
  pieces_.push_back({std::move(text), index});
}

std::size_t RequestMaker::bytes_taken(const std::vector<std::string>& texts) const {
  std::size_t bytes = 0;
  for (const Piece& piece : pieces_) { bytes += texts.at(piece.next).size(); }
  return bytes;
}

std::string RequestMaker::body(const std::vector<std::string>& texts) const {
  std::string content;
  for (const Piece& piece : pieces_) { content.append(piece.text).append(texts.at(piece.next)); }
  content += ending_;

  openai::JsonWriter out;
  out.begin_object().member("model", task_.model.empty() ? "murmur" : task_.model.c_str());
  out.key("messages").begin_array();
  if (!task_.system.empty()) {
    out.begin_object().member("role", "system").member("content", task_.system).end_object();
  }
  out.begin_object().member("role", "user").member("content", content).end_object().end_array();
  out.member("max_tokens", task_.max_tokens ? std::uint64_t{*task_.max_tokens}
                                            : usual_tokens_max(task_, bytes_taken(texts)));
  if (task_.temperature || !answer_schema_.empty()) {
    out.member("temperature", task_.temperature.value_or(0));
  }
  if (!answer_schema_.empty()) {
    out.key("response_format").begin_object().member("type", "json_schema");
    out.key("json_schema").begin_object().member("name", "answer");
    out.key("schema").raw(answer_schema_).end_object().end_object();
  }
  // Thoughts would use up the tokens before the answer begins.
  out.key("chat_template_kwargs").begin_object().member("enable_thinking", false).end_object();
  return out.end_object().take();
}

}  // namespace murmur::sheet
