#include "api/attachments/markup_filter.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "api/calls/request.h"
#include "api/chat/chat_translation.h"
#include "api/json/json_writer.h"
#include "base/text.h"

namespace murmur::openai {
namespace {

constexpr std::size_t kLookAheadBytes = 2048;
constexpr std::size_t kFenceMarksMin = 3;

bool is_ascii_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }
bool is_in_word(char c) { return is_ascii_letter(c) || static_cast<unsigned char>(c) >= 0x80U; }
bool ends_line(char c) { return c == '\n' || c == '\r'; }

/// Returns how often the first character of a text is repeated at its start.
std::size_t length_of_run(std::string_view text) {
  return text.empty() ? 0 : std::min(text.find_first_not_of(text.front()), text.size());
}

/// Returns the position after the run of backticks that closes the one at the start, or 0.
std::size_t end_of_code_span(std::string_view line) {
  const std::size_t marks = length_of_run(line);
  for (std::size_t at = line.find('`', marks); at != std::string_view::npos;) {
    const std::size_t run = length_of_run(line.substr(at));
    if (run == marks) { return at + run; }
    at = line.find('`', at + run);
  }
  return 0;
}

/// Returns whether a text has a bar at which some renderer would end a table's cell.
bool may_end_cell(std::string_view text) {
  for (std::size_t at = text.find('|'); at != text.npos; at = text.find('|', at + 1)) {
    const std::string_view before = text.substr(0, at);
    if (!before.ends_with('\\') || before.ends_with(R"(\\)")) { return true; }
  }
  return false;
}

}  // namespace

std::string MarkupFilter::add(std::string_view piece) {
  held_ += piece;
  return release(false);
}

std::string MarkupFilter::finish() {
  std::string rest = release(true);
  if (!fence_.empty()) { rest += '\n' + std::exchange(fence_, {}); }
  return rest;
}

std::string MarkupFilter::release(bool is_end) {
  std::string_view rest = held_;
  while (!rest.empty()) {
    const bool opens_span = rest.front() == '`' && fence_.empty() && !is_escaped_;
    if (!at_line_start_ && !opens_span) {
      pass_text(rest.front());
      rest.remove_prefix(1);
      continue;
    }
    const std::string_view ahead = utf8_prefix(rest, kLookAheadBytes);
    const std::string_view line = ahead.substr(0, ahead.find_first_of("\r\n"));
    const bool is_whole = is_end || line.size() < rest.size();
    const bool was_at_start = at_line_start_;
    const std::size_t used = was_at_start ? pass_fence(line, is_whole) : pass_span(line, is_whole);
    if (used == 0 && was_at_start == at_line_start_) { break; }
    rest.remove_prefix(used);
    // A line that is too long to see must not go on: its rest could make it no fence.
    if (was_at_start && used > 0 && !rest.empty() && !ends_line(rest.front())) { pass_text('\n'); }
  }
  held_.erase(0, held_.size() - rest.size());
  return std::exchange(out_, {});
}

std::size_t MarkupFilter::pass_fence(std::string_view line, bool is_whole) {
  const std::string_view text = line.substr(std::min(line.find_first_not_of(" \t"), line.size()));
  const bool has_marks = text.starts_with('`') || text.starts_with('~');
  const std::string_view marks = text.substr(0, has_marks ? length_of_run(text) : 0);
  const std::string_view after = text.substr(marks.size());
  if (!is_whole && (after.empty() || marks.size() >= kFenceMarksMin)) { return 0; }
  at_line_start_ = false;
  if (marks.size() < kFenceMarksMin) { return 0; }
  const bool opens = fence_.empty() && (marks.front() == '~' || after.find('`') == after.npos);
  const bool closes = !fence_.empty() && marks.starts_with(fence_) && trimmed(after).empty();
  if (!opens && !closes) { return 0; }
  fence_ = opens ? marks : "";
  out_ += text;
  return line.size();
}

std::size_t MarkupFilter::pass_span(std::string_view line, bool is_whole) {
  const std::size_t end = end_of_code_span(line);
  if (!is_whole && (end == 0 || end == line.size())) { return 0; }
  // At the limit of what can be seen, more backticks may follow.
  if (end == 0 || end + 4 > kLookAheadBytes) {
    const std::size_t marks = length_of_run(line);
    for (std::size_t i = 0; i < marks; ++i) { out_ += "\\`"; }
    previous_ = '`';
    return marks;
  }
  const std::string_view span = line.substr(0, end);
  // A table is cut into cells, and a label or a bare URL is read, before code spans are found.
  if (!may_end_cell(span) && !may_define_ && !may_be_address_ && previous_ != '`') {
    out_ += span;
    previous_ = '`';
    word_end_.clear();
    return end;
  }
  // A backtick that lost its partner would pair with the next span, and lay that one's code open.
  for (const char byte : span) {
    if (byte == '`' && !is_escaped_) { pass_text('\\'); }
    pass_text(byte);
  }
  return end;
}

void MarkupFilter::follow_word(char byte) {
  constexpr std::string_view kWebPrefix = "www.";
  word_end_ += byte == 'W' ? 'w' : byte;
  if (word_end_.size() > kWebPrefix.size()) { word_end_.erase(0, 1); }
  // An address in angle brackets may contain backticks, too.
  const bool begins = word_end_ == kWebPrefix || word_end_.ends_with("://") || byte == '<';
  may_be_address_ = (may_be_address_ || begins) && byte != ' ' && !ends_line(byte);
}

void MarkupFilter::pass_text(char byte) {
  const bool begins_tag = is_ascii_letter(byte) || byte == '/' || byte == '!' || byte == '?';
  const bool is_markup = (previous_ == '<' && begins_tag) || (previous_ == '!' && byte == '[') ||
                         (previous_ == ']' && (byte == '(' || (byte == ':' && may_define_)));
  if (is_markup && fence_.empty()) { out_ += ' '; }
  out_ += byte;
  if (previous_ == ']' && !is_after_escape_) { may_define_ = false; }
  if (byte == '[' && !line_has_words_) { may_define_ = true; }
  line_has_words_ = (line_has_words_ || is_in_word(byte)) && !ends_line(byte);
  is_after_escape_ = is_escaped_;
  is_escaped_ = byte == '\\' && !is_escaped_;
  at_line_start_ = ends_line(byte);
  follow_word(byte);
  previous_ = byte;
}

std::string escaped_markup(std::string_view text) {
  const std::string line = printable(folded(text));
  std::string out;
  for (std::size_t i = 0; i < line.size(); ++i) {
    const char byte = line[i];
    const char before = i == 0 ? ' ' : line[i - 1];
    const char after = line[i + 1];  // NUL at the end
    const bool is_markup = std::string_view("\\`*[]~").find(byte) != std::string_view::npos ||
                           (byte == '_' && !(is_ascii_letter(before) && is_ascii_letter(after))) ||
                           (byte == '&' && (is_ascii_letter(after) || after == '#')) ||
                           (byte == '(' && before == ']');
    if (is_markup) { out += '\\'; }
    out += byte == '<' ? std::string("&lt;") : std::string(1, byte);
  }
  return out;
}

namespace {

constexpr std::size_t kFieldsBytesMax = 600;
constexpr std::size_t kDescriptionBytesMax = 100;

/// Adds "name (description)" for each property in a schema, at any depth and in its definitions.
void list_properties(const Field& schema, std::vector<std::string>& fields) {
  for (const Field& entry : schema.entries()) { list_properties(entry, fields); }
  if (!schema.is_object()) { return; }
  for (const std::string_view group : {"properties", "$defs", "definitions"}) {
    const Field members = schema.child(group);
    if (!members.is_object()) { continue; }
    for (const std::string_view name : members.keys()) {
      const Field about = members.child(name).child("description");
      const std::string words = about.is_text() ? folded(*about.text()) : "";
      std::string field = folded(name);
      if (!words.empty()) {
        field.append(" (").append(utf8_prefix(words, kDescriptionBytesMax)) += ')';
      }
      if (group == "properties") { fields.push_back(std::move(field)); }
      list_properties(members.child(name), fields);
    }
  }
  for (const std::string_view inner : {"items", "prefixItems", "anyOf", "oneOf", "allOf"}) {
    list_properties(schema.child(inner), fields);
  }
}

std::string fields_in_words(const Field& request, const std::vector<Field>& tools) {
  const Field format = request.child("response_format");
  std::vector<std::string> fields;
  list_properties(format.child("json_schema").child("schema"), fields);
  list_properties(format.child("schema"), fields);
  list_properties(request.child("json_schema"), fields);
  for (const Field& tool : tools) {
    list_properties(tool.child("function").child("parameters"), fields);
  }
  std::string words;
  for (const std::string& field : fields) {
    if (words.size() + field.size() > kFieldsBytesMax) { continue; }
    words.append(words.empty() ? "" : ", ").append(field);
  }
  return words;
}

}  // namespace

ReadingForm reading_form(const prompt::AnswerFormPtr& form) {
  if (form == nullptr) { return {}; }
  const std::string json = '{' + form->fields + '}';
  JsonReader reader(json, kTranslationLimits);
  const Field request = reader.root();
  const std::vector<Field> demanded = calls::demanded_tools(request);
  ReadingForm reading{.form = form,
                      .withholds_tools = request.child("tools").exists() && demanded.empty(),
                      .fields = fields_in_words(request, demanded)};
  if (!reading.withholds_tools) { return reading; }
  const std::string rest =
      MemberEdit().remove("tools").remove("tool_choice").remove("parallel_tool_calls").apply(json);
  const prompt::AnswerForm kept{rest.substr(1, rest.size() - 2), form->choices};
  const bool is_free = kept.fields.empty() && kept.choices == 1;
  reading.form = is_free ? nullptr : std::make_shared<const prompt::AnswerForm>(kept);
  return reading;
}

std::string_view field_against_filter(const prompt::AnswerFormPtr& form) {
  if (form == nullptr) { return {}; }
  const std::string json = '{' + form->fields + '}';
  JsonReader reader(json, kTranslationLimits);
  const Field request = reader.root();
  const bool has_shape =
      request.child("response_format").exists() || request.child("grammar").exists() ||
      request.child("json_schema").exists() || !calls::demanded_tools(request).empty();
  if (has_shape) { return {}; }
  if (form->choices > 1) { return "n"; }
  return request.child("logprobs").exists() ? "logprobs" : "";
}

}  // namespace murmur::openai
