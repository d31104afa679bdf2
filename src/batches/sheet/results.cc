#include "batches/sheet/results.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "base/csv.h"
#include "base/key_spelling.h"
#include "base/text.h"

namespace murmur::sheet {
namespace {

constexpr openai::JsonReader::Limits kResultLimits{.depth = 80, .values = kRecordBytesMax};

/// The three things that a record gains.
struct Outcome {
  std::string result;  ///< JSON if the task has a schema; empty: there is none
  std::string model;
  std::string error;
};

Outcome outcome_of(const Task& task, const Record& record, const Answer& given) {
  if (record.kind == Record::Kind::Bad) { return {.error = record.problem.message}; }
  Answer answer = checked_answer(task, given);
  answer.text = to_valid_utf8(answer.text);
  switch (answer.state) {
    case Answer::State::Done: return {answer.text, answer.model, {}};
    case Answer::State::Failed: return {{}, answer.model, answer.text};
    case Answer::State::CutOff:
      // A part of a label or of JSON must not pass for a result.
      if (task.labels.empty() && task.schema.empty()) {
        return {answer.text, answer.model, "cut off"};
      }
      return {{}, answer.model, "cut off: " + answer.text};
    case Answer::State::Unfinished: break;
  }
  return {.error = "unfinished"};
}

/// Returns `name`, or "name_2" and so on if that is taken, and adds it to the taken names.
std::string take_free_name(const std::string& name, std::vector<std::string>& taken) {
  std::string free = name;
  const auto is_same = [&](const std::string& other) { return is_same_key(other, free); };
  for (std::size_t number = 2; std::ranges::any_of(taken, is_same); ++number) {
    free = name + "_" + std::to_string(number);
  }
  taken.push_back(free);
  return free;
}

std::string result_line(const Outcome& outcome) {
  std::string line = outcome.result;
  if (!outcome.error.empty()) { line += " [error: " + outcome.error + "]"; }
  return printable(folded(line));
}

std::string result_object(const Task& task, const Record& record, const Outcome& outcome) {
  openai::JsonReader json(record.text, kResultLimits);
  const std::vector<std::string_view> keys = json.root().keys();
  std::vector<std::string> taken(keys.begin(), keys.end());
  openai::JsonWriter out;
  out.begin_object().raw_members(
      trimmed(std::string_view(record.text).substr(1, record.text.size() - 2)));
  const auto add = [&](const std::string& name, const std::string& text, bool is_json) {
    out.key(take_free_name(name, taken));
    if (text.empty()) {
      out.null();
    } else {
      is_json ? out.raw(text) : out.value(text);
    }
  };
  add("result", outcome.result, !task.schema.empty());
  add("model", outcome.model, false);
  add("error", outcome.error, false);
  return out.end_object().take();
}

std::vector<std::string> added_names(const Layout& layout) {
  std::vector<std::string> names = layout.properties;
  if (names.empty()) { names.emplace_back("result"); }
  names.insert(names.end(), {"model", "error"});
  std::vector<std::string> taken = layout.columns;
  for (std::string& name : names) { name = take_free_name(name, taken); }
  return names;
}

std::string cell_of_field(const openai::Field& field) {
  if (!field.exists()) { return {}; }
  return field.is_text() ? std::string(*field.text()) : field.json();
}

std::vector<std::string> added_cells(const Reader& reader, const Outcome& outcome) {
  std::vector<std::string> cells;
  if (reader.task().schema.empty()) {
    cells.push_back(outcome.result);
  } else {
    openai::JsonReader json("{\"\":" + outcome.result + "}", kResultLimits);
    const openai::Field value = json.root().child("");
    for (const std::string& name : reader.layout().properties) {
      cells.push_back(cell_of_field(value.child(name)));
    }
    if (cells.empty()) { cells.push_back(cell_of_field(value)); }
  }
  cells.insert(cells.end(), {outcome.model, outcome.error});
  return cells;
}

std::string result_row(const Layout& layout, const Record& record,
                       const std::vector<std::string>& added) {
  std::string row = record.text;
  for (const std::string& cell : added) {
    const bool in_quotes = layout.quotes_all || cell.find(layout.separator) != std::string::npos;
    (row += layout.separator) += csv_text_cell(cell, in_quotes);
  }
  return row + record.surplus;
}

std::string result_without_ends(const Reader& reader, const Record& record, const Answer& answer) {
  const Task& task = reader.task();
  if (record.kind == Record::Kind::Filler) { return record.text; }
  if (record.kind == Record::Kind::Header) {
    return result_row(reader.layout(), record, added_names(reader.layout()));
  }
  const Outcome outcome = outcome_of(task, record, answer);
  if (task.format == Format::Lines) { return result_line(outcome); }
  if (task.format == Format::JsonLines) { return result_object(task, record, outcome); }
  return result_row(reader.layout(), record, added_cells(reader, outcome));
}

}  // namespace

std::string result_text(const Reader& reader, const Record& record, const Answer& answer) {
  const Layout& layout = reader.layout();
  const char* const mark = layout.has_mark && record.line == 1 ? "\xEF\xBB\xBF" : "";
  return mark + result_without_ends(reader, record, answer) + layout.line_end;
}

namespace {

constexpr openai::JsonReader::Limits kAnswerLimits{.depth = 80, .values = 1U << 20U};

std::string text_if_any(const openai::Field& field) {
  return field.is_text() ? std::string(*field.text()) : std::string();
}

Answer answer_in(const openai::Field& body) {
  const openai::Field choice = body.child("choices").child("0");
  if (!choice.exists()) {
    const std::string message = text_if_any(body.child("error").child("message"));
    return {Answer::State::Failed, message.empty() ? "the response has no answer" : message};
  }
  const std::string reason = text_if_any(choice.child("finish_reason"));
  const bool is_cut = reason == "length" || reason == "content_filter";
  return {is_cut ? Answer::State::CutOff : Answer::State::Done,
          text_if_any(choice.child("message").child("content")), text_if_any(body.child("model"))};
}

/// Returns the one JSON value that `text` is, without white space; the text of a string if `bare`.
std::optional<std::string> json_value(const std::string& text, bool bare) {
  openai::JsonReader json("{\"\":[" + text + "]}", kAnswerLimits);
  const openai::Field list = json.root().child("");
  if (json.root().size() != 1 || !list.is_list() || list.size() != 1) { return std::nullopt; }
  const openai::Field value = list.child("0");
  return bare && value.is_text() ? std::string(*value.text()) : value.json();
}

/// Also accepts a label without quotes or in other capitals, from an engine that enforces nothing.
std::optional<std::string> label_of(const Task& task, const std::string& text) {
  const std::string bare = json_value(text, true).value_or(text);
  auto found = std::ranges::find(task.labels, bare);
  if (found == task.labels.end()) {
    found = std::ranges::find_if(
        task.labels, [&](const std::string& label) { return is_same_key(label, bare); });
  }
  if (found == task.labels.end()) { return std::nullopt; }
  return *found;
}

}  // namespace

Answer answer_of_result_line(std::string_view line) {
  openai::JsonReader json(line, kAnswerLimits);
  const openai::Field body = json.root().child("response").child("body");
  return answer_in(body.exists() ? body : json.root());
}

Answer checked_answer(const Task& task, Answer answer) {
  answer.text = std::string(trimmed(answer.text));
  if (answer.state != Answer::State::Done && answer.state != Answer::State::CutOff) {
    return answer;
  }
  const bool has_form = !task.labels.empty() || !task.schema.empty();
  if (has_form) {
    auto valid = task.labels.empty() ? json_value(answer.text, false) : label_of(task, answer.text);
    if (valid) {
      // A model may fill its tokens with spaces after a value that is closed, and so whole.
      if (answer.text.find_last_of("\"]}") + 1 == answer.text.size()) {
        answer.state = Answer::State::Done;
      }
      answer.text = *std::move(valid);
      return answer;
    }
  }
  if (answer.state == Answer::State::CutOff || (!has_form && !answer.text.empty())) {
    return answer;
  }
  const char* const fault = task.labels.empty() ? "is not JSON: " : "is none of the labels: ";
  answer.text = answer.text.empty() ? "the answer is empty" : "the answer " + (fault + answer.text);
  answer.state = Answer::State::Failed;
  return answer;
}

}  // namespace murmur::sheet
