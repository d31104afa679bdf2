#include "batches/sheet/record_maker.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "base/key_spelling.h"
#include "base/say.h"
#include "base/text.h"
#include "batches/sheet/reader.h"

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

namespace {

/// Returns the field with this name, or else the one that it leads to as a path such as "user.bio".
std::optional<openai::Field> field_named(const openai::Field& object, std::string_view name) {
  const std::vector<std::string_view> keys = object.keys();
  auto key = std::ranges::find(keys, name);
  if (key == keys.end()) {
    key = std::ranges::find_if(keys, [name](auto other) { return is_same_key(other, name); });
  }
  if (key != keys.end()) { return object[*key]; }
  openai::Field field = object;
  for (std::size_t from = 0; from <= name.size();) {
    const std::size_t end = std::min(name.find('.', from), name.size());
    field = field.child(name.substr(from, end - from));
    from = end + 1;
  }
  if (!field.exists()) { return std::nullopt; }
  return field;
}

std::string text_of_field(const openai::Field& field) {
  if (!field.exists()) { return {}; }
  std::string text = field.is_text() ? std::string(*field.text()) : field.json();
  std::erase(text, '\0');
  return text;
}

/// Returns a cell as the file has it. A stray quote gets quotes, or it would swallow the results.
std::string copy_of_cell(const CsvRow& row, std::size_t index) {
  const std::string_view source = row.sources[index];
  const bool is_stray = row.cells[index].starts_with('"') && row.cells[index] == trimmed(source);
  return is_stray ? csv_quoted(source) : std::string(source);
}

/// Returns the text of a row that was split although its table has only one column.
std::string joined_cells(const CsvRow& row, char separator) {
  std::string text(row.sources.front());
  for (std::size_t i = 1; i < row.sources.size(); ++i) { (text += separator) += row.sources[i]; }
  return text;
}

/// Returns a line for each cell with text, after the name of its column.
std::string named_cells(const CsvRow& row, const Layout& layout) {
  if (layout.columns.size() == 1) { return row.cells.front(); }
  std::string text;
  for (std::size_t i = 0; i < used_cells(row); ++i) {
    if (trimmed(row.cells[i]).empty()) { continue; }
    if (!text.empty()) { text += '\n'; }
    if (!layout.columns[i].empty()) { text += layout.columns[i] + ": "; }
    text += row.cells[i];
  }
  return text;
}

}  // namespace

void spoil(Record& record, Sentence message, std::string field) {
  record.kind = Record::Kind::Bad;
  record.body.clear();
  record.problem = {.field = std::move(field), .message = std::move(message)};
}

Sentence too_long() { return say("sheet_too_long", kRecordBytesMax >> 20U); }

void RecordMaker::fill(Record& record, const std::vector<std::string>& texts) const {
  if (std::ranges::all_of(texts, [](const std::string& text) { return trimmed(text).empty(); })) {
    const std::string name = names().empty() ? "" : names().front();
    return spoil(record, say("sheet_empty_field", name), name);
  }
  if (requests_.bytes_taken(texts) > 2 * kRecordBytesMax) { return spoil(record, too_long()); }
  record.kind = Record::Kind::Request;
  if (makes_bodies_) { record.body = requests_.body(texts); }
}

Record RecordMaker::of_line(std::string_view line) const {
  Record record;
  if (!trimmed(line).empty()) { fill(record, {std::string(trimmed(line))}); }
  return record;
}

Record RecordMaker::of_json(std::string_view line) const {
  Record record{.text = std::string(trimmed(openai::repair_text(std::string(line))))};
  if (record.text.empty()) { return record; }
  openai::JsonReader json(record.text, {.depth = 64, .values = kRecordBytesMax});
  if (json.problem()) {
    record.text = openai::JsonWriter().begin_object().member("input", line).end_object().take();
    spoil(record, say("sheet_not_object"));
    return record;
  }
  std::vector<std::string> texts;
  for (const std::string& name : names()) {
    const std::optional<openai::Field> field = field_named(json.root(), name);
    if (!field) {
      spoil(record, say("sheet_no_field", name), name);
      return record;
    }
    texts.push_back(text_of_field(*field));
  }
  // Written anew, other scripts are letters for the model and no escapes.
  if (texts.empty()) { texts.push_back(json.root().json()); }
  fill(record, texts);
  return record;
}

Record copy_of_row(const CsvRow& row, const Layout& layout) {
  Record record;
  const std::size_t columns = layout.columns.size();
  for (std::size_t i = 0; i < std::max(columns, used_cells(row)); ++i) {
    std::string& place = i < columns ? record.text : record.surplus;
    if (i > 0) { place += layout.separator; }
    if (i < row.cells.size()) { place += copy_of_cell(row, i); }
  }
  return record;
}

Record RecordMaker::of_row(const CsvRow& row, const Layout& layout,
                           const std::vector<std::size_t>& wanted) const {
  const std::size_t used = used_cells(row);
  if (used == 0) { return {.text = joined_cells(row, layout.separator)}; }
  const std::size_t columns = layout.columns.size();
  const bool is_one_text = columns == 1 && used > 1;
  Record record = is_one_text ? Record{.text = csv_quoted(joined_cells(row, layout.separator))}
                              : copy_of_row(row, layout);
  // Programs that write tabs often quote nothing, so there a quote may just be text.
  if (row.has_stray_quote && layout.separator != '\t') {
    spoil(record, say("sheet_open_quote"));
  } else if (is_one_text) {
    const std::size_t count = std::max<std::size_t>(wanted.size(), 1);
    fill(record, std::vector<std::string>(count, joined_cells(row, layout.separator)));
  } else if (used > columns) {
    spoil(record, say("sheet_many_cells", used, columns));
  } else if (wanted.empty()) {
    fill(record, {named_cells(row, layout)});
  } else {
    std::vector<std::string> texts;
    texts.reserve(wanted.size());
    for (const std::size_t i : wanted) { texts.push_back(i < used ? row.cells[i] : ""); }
    fill(record, texts);
  }
  return record;
}

}  // namespace murmur::sheet
