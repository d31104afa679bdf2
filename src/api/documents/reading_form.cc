#include "api/documents/reading_form.h"

#include <algorithm>
#include <memory>
#include <vector>

#include "api/backends/tool_choice.h"
#include "api/chat/chat_translation.h"
#include "api/json/member_edit.h"
#include "base/trim.h"
#include "base/utf8.h"

namespace murmur::openai {
namespace {

constexpr std::size_t kFieldsBytesMax = 600;
constexpr std::size_t kDescriptionBytesMax = 100;

/// Adds "name (description)" for each property in a schema, at any depth and in its definitions.
void list_properties(const Field& schema, std::vector<std::string>& fields) {
  if (schema.is_list()) {
    for (const Field& entry : schema.items(schema.size())) { list_properties(entry, fields); }
  }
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
  const std::vector<Field> demanded = demanded_tools(request);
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
  const bool has_shape = request.child("response_format").exists() ||
                         request.child("grammar").exists() ||
                         request.child("json_schema").exists() || !demanded_tools(request).empty();
  if (has_shape) { return {}; }
  if (form->choices > 1) { return "n"; }
  return request.child("logprobs").exists() ? "logprobs" : "";
}

}  // namespace murmur::openai
