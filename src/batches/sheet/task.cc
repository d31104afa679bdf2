#include "batches/sheet/task.h"

#include <algorithm>
#include <array>

#include "api/json/json_members.h"
#include "api/json/json_writer.h"
#include "base/text.h"
#include "base/text_encoding.h"

namespace murmur::sheet {
namespace {

using openai::Field;

constexpr std::array<std::string_view, 3> kFormatNames{"lines", "csv", "jsonl"};
constexpr std::array<std::string_view, 10> kTaskFields{
    "prompt", "format", "column",     "system",      "labels",
    "schema", "model",  "max_tokens", "temperature", "encoding"};
// Each request repeats these texts.
constexpr std::size_t kTaskTextBytesMax = 64U << 10U;
constexpr std::size_t kNameBytesMax = 200;
constexpr std::size_t kLabelsMax = 500;
constexpr std::size_t kPlaceholdersMax = 100;

std::string bounded_text(const Field& field, std::size_t bytes_max) {
  const std::string_view text = field.text().value_or("");
  if (text.size() > bytes_max) {
    field.complain("must have at most " + std::to_string(bytes_max) + " bytes");
    return {};
  }
  if (text.find('\0') != std::string_view::npos) { field.complain("must not hold NUL"); }
  return std::string(text);
}

Format read_format(const Field& field) {
  const auto* const found = std::ranges::find(kFormatNames, field.text().value_or("lines"));
  if (found != kFormatNames.end()) { return static_cast<Format>(found - kFormatNames.begin()); }
  field.complain("must be lines, csv or jsonl");
  return Format::Lines;
}

std::vector<std::string> read_labels(const Field& field) {
  std::vector<std::string> labels;
  for (const Field& item : field.items(kLabelsMax)) {
    const std::string label(trimmed(bounded_text(item, kNameBytesMax)));
    if (label.empty() || printable(label) != label) { item.complain("must be one line of text"); }
    if (std::ranges::find(labels, label) != labels.end()) {
      field.complain("must not have \"" + label + "\" twice");
    }
    labels.push_back(label);
  }
  if (labels.size() == 1) { field.complain("must name at least two labels, such as yes,no"); }
  return labels;
}

std::string read_schema(const Field& field) {
  if (!field.exists()) { return {}; }
  if (!field.is_object()) { field.complain("must be a JSON Schema, which is an object"); }
  constexpr std::array kShapes{"type",  "properties", "items", "enum", "const",
                               "anyOf", "oneOf",      "allOf", "$ref"};
  const auto is_given = [&](const char* word) { return field[word].exists(); };
  if (field.size() > 0 && std::ranges::none_of(kShapes, is_given)) {
    field.complain(R"(would allow any answer; write it like {"type": "object", "properties": )"
                   R"({"age": {"type": "integer"}}, "required": ["age"]})");
  }
  std::string schema = field.json();
  if (schema.size() > kTaskTextBytesMax) {
    field.complain("must have at most " + std::to_string(kTaskTextBytesMax) + " bytes");
  }
  return schema;
}

void check_placeholders(const Task& task, const Field& field) {
  const std::vector<PromptPart> parts = prompt_parts(task.prompt);
  if (parts.size() > kPlaceholdersMax + 1) {
    field.complain("must have at most " + std::to_string(kPlaceholdersMax) + " names in braces");
  }
  if (task.format != Format::Lines) { return; }
  for (const PromptPart& part : parts) {
    if (part.name.empty() || part.name == "line" || part.name == "text") { continue; }
    field.complain("names {" + part.name + "}, but a file of lines has no columns; write {line} " +
                   "for the line, or {{" + part.name + "}} to keep the braces");
  }
}

}  // namespace

Task read_task(const Field& object) {
  for (const std::string_view key : object.keys()) {
    if (std::ranges::find(kTaskFields, key) == kTaskFields.end()) {
      object[key].complain("is not a field of a task");
    }
  }
  Task task{.prompt = bounded_text(object["prompt"], kTaskTextBytesMax),
            .format = read_format(object["format"]),
            .column = bounded_text(object["column"], kNameBytesMax),
            .system = bounded_text(object["system"], kTaskTextBytesMax),
            .labels = read_labels(object["labels"]),
            .schema = read_schema(object["schema"]),
            .model = bounded_text(object["model"], kNameBytesMax),
            .temperature = object["temperature"].number(0, 2),
            .encoding = encoding_named(bounded_text(object["encoding"], kNameBytesMax))};
  if (task.encoding.starts_with("utf")) {
    object["encoding"].complain("is only for old encodings; Unicode is recognised without it");
  } else if (!task.encoding.empty() && !is_known_encoding(task.encoding)) {
    object["encoding"].complain("must be a name such as windows-1250, gb18030 or shift_jis");
  }
  if (const auto tokens = object["max_tokens"].whole_number(1, 1U << 20U)) {
    task.max_tokens = static_cast<std::uint32_t>(*tokens);
  }
  if (trimmed(task.prompt).empty()) { object["prompt"].complain("must not be empty"); }
  check_placeholders(task, object["prompt"]);
  if (task.format == Format::Lines && !task.column.empty()) {
    object["column"].complain("needs the format csv or jsonl: a file of lines has no columns");
  }
  if (!task.labels.empty() && !task.schema.empty()) {
    object["labels"].complain("cannot be combined with a schema; put them into it as an enum");
  }
  return task;
}

std::string task_json(const Task& task) {
  openai::JsonWriter out;
  out.begin_object().member("prompt", task.prompt);
  out.member("format", kFormatNames.at(static_cast<std::size_t>(task.format)));
  if (!task.column.empty()) { out.member("column", task.column); }
  if (!task.system.empty()) { out.member("system", task.system); }
  if (!task.labels.empty()) { openai::MemberWriter{out}("labels", task.labels); }
  if (!task.schema.empty()) { out.key("schema").raw(task.schema); }
  if (!task.model.empty()) { out.member("model", task.model); }
  if (!task.encoding.empty()) { out.member("encoding", task.encoding); }
  if (task.max_tokens) { out.member("max_tokens", *task.max_tokens); }
  if (task.temperature) { out.member("temperature", *task.temperature); }
  return out.end_object().take();
}

Result<Task> parse_task(std::string_view json) {
  openai::JsonReader reader(json, {.depth = 64, .values = 100'000});
  Task task = read_task(reader.root());
  if (reader.problem()) { return Error{reader.problem()->message}; }
  return task;
}

std::string_view media_type(Format format) {
  constexpr std::array<std::string_view, 3> kTypes{"text/plain; charset=utf-8",
                                                   "text/csv; charset=utf-8", "application/jsonl"};
  return kTypes.at(static_cast<std::size_t>(format));
}

namespace {

/// Returns the name if `text` begins with one in braces.
std::string_view name_in_braces(std::string_view text) {
  if (!text.starts_with('{')) { return {}; }
  const std::size_t end = text.find_first_of("{}\":\n", 1);
  if (end == std::string_view::npos || text[end] != '}' || text[1] == ' ') { return {}; }
  return text.substr(1, end - 1);
}

}  // namespace

std::vector<PromptPart> prompt_parts(std::string_view prompt) {
  std::vector<PromptPart> parts(1);
  while (!prompt.empty()) {
    const std::string_view name = name_in_braces(prompt);
    const std::string_view inner = prompt.front() == '{' ? name_in_braces(prompt.substr(1)) : "";
    if (!name.empty()) {
      parts.back().name = name;
      parts.emplace_back();
      prompt.remove_prefix(name.size() + 2);
    } else if (!inner.empty() && prompt.substr(inner.size() + 3).starts_with('}')) {
      parts.back().text += prompt.substr(1, inner.size() + 2);
      prompt.remove_prefix(inner.size() + 4);
    } else {
      parts.back().text += prompt.front();
      prompt.remove_prefix(1);
    }
  }
  return parts;
}

}  // namespace murmur::sheet
