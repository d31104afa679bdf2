#include "api/calls/schema.h"

#include <algorithm>
#include <array>
#include <boost/json.hpp>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "api/json/exact_json.h"
#include "api/json/json_reader.h"

namespace murmur::calls {
namespace {

namespace json = boost::json;

constexpr std::string_view kDefinitions = "#/$defs/";

/// Calls `visit` with each schema directly within `schema`, and with its name if it is a property.
template <class Object, class Visit>
void visit_children(Object& schema, const Visit& visit) {
  for (const char* const keyword : {"properties", "patternProperties", "$defs"}) {
    auto* const named = schema.if_contains(keyword);
    if (named == nullptr || !named->is_object()) { continue; }
    for (auto& it : named->get_object()) { visit(it.value(), keyword[0] == '$' ? "" : it.key()); }
  }
  for (const char* const keyword :
       {"items", "prefixItems", "additionalProperties", "contains", "propertyNames", "anyOf",
        "oneOf", "allOf", "not", "if", "then", "else"}) {
    auto* const child = schema.if_contains(keyword);
    if (child != nullptr && child->is_array()) {
      for (auto& it : child->get_array()) { visit(it, ""); }
    } else if (child != nullptr && !(child->is_bool() && keyword[0] == 'a')) {
      visit(*child, "");
    }
  }
}

json::array& list_at(json::object& schema, std::string_view keyword) {
  json::value& it = schema[keyword];
  if (!it.is_array()) { it = it.is_null() ? json::array() : json::array(1, it); }
  return it.get_array();
}

/// Rewrites the forms of draft 4, of draft 2020 and of OpenAPI as those of draft 7.
void settle_drafts(json::object& part) {
  for (const auto& [exclusive, bound] :
       {std::pair{"exclusiveMinimum", "minimum"}, std::pair{"exclusiveMaximum", "maximum"}}) {
    if (flag_at(part, exclusive) && part.contains(bound)) {
      part[exclusive] = part.at(bound);
      part.erase(bound);
    } else if (part.contains(exclusive) && part.at(exclusive).is_bool()) {
      part.erase(exclusive);
    }
  }
  if (part.contains("prefixItems")) {
    part["items"] = json::value(part.at("prefixItems"));
    part.erase("prefixItems");
  }
  if (flag_at(part, "nullable") && part.contains("type") && !part.contains("enum")) {
    list_at(part, "type").emplace_back("null");
  }
}

/// Lists the properties that are only required, and opens an object that has none.
void settle_properties(json::object& part) {
  json::value* const properties = part.if_contains("properties");
  if (properties == nullptr || !properties->is_object()) { return; }
  if (properties->get_object().empty()) { part.emplace("additionalProperties", true); }
  if (!part.contains("required")) { return; }
  for (const json::value& name : list_at(part, "required")) {
    if (name.is_string()) { part.at("properties").get_object().emplace(name.get_string(), true); }
  }
}

class Simplifier {
 public:
  Simplifier(const json::value& root, std::string_view prefix) : root_(root), prefix_(prefix) {}

  json::object run() {
    json::object plain = simplified(root_, 0);
    json::object definitions;
    for (std::size_t i = 0; i < targets_.size(); ++i) {  // each one may add more
      definitions[prefix_ + std::to_string(i)] = simplified(*targets_[i], 0);
    }
    if (!definitions.empty()) { plain["$defs"] = std::move(definitions); }
    return plain;
  }

 private:
  json::object simplified(const json::value& given, std::size_t depth) {
    if (given == false) { return {{"not", json::object()}}; }
    if (!given.is_object() || depth > kDepthMax) { return {}; }
    json::object part = given.get_object();
    for (const char* const keyword : {"$defs", "definitions"}) {
      for (const auto& it : object_at(part, keyword)) {
        misplaced_.emplace("#/" + std::string(keyword) + "/" + std::string(it.key()), it.value());
      }
    }
    const json::value* const target = find(text_at(part, "$ref"));
    for (const char* const keyword : {"$defs", "definitions", "$ref", "$id", "id", "$schema"}) {
      part.stable_erase(keyword);
    }
    if (target != nullptr) {
      const auto known = numbers_.emplace(target, targets_.size());
      if (known.second) { targets_.push_back(target); }
      part["$ref"] = std::string(kDefinitions) + prefix_ + std::to_string(known.first->second);
    }
    settle_drafts(part);
    settle_properties(part);
    visit_children(part, [&](json::value& it, auto) { it = simplified(it, depth + 1); });
    return part;
  }

  [[nodiscard]] const json::value* find(const std::string& reference) const {
    if (!reference.starts_with('#')) { return nullptr; }
    boost::system::error_code error;
    const json::value* const target = root_.find_pointer(reference.substr(1), error);
    const auto other = misplaced_.find(reference);
    return target != nullptr || other == misplaced_.end() ? target : &other->second;
  }

  const json::value& root_;
  std::string prefix_;
  /// Programs that paste one schema into another leave its definitions where no reference leads.
  std::map<std::string, json::value> misplaced_;
  std::map<const json::value*, std::size_t> numbers_;
  std::vector<const json::value*> targets_;
};

/// Returns the members of a class like \d; empty: `letter` stands for none.
std::string_view class_members(char letter) {
  switch (letter) {
    case 'd': return "0-9";
    case 'w': return "_0-9A-Za-z";  // a "-" may follow, which must not make a range
    case 's': return " ";           // JSON has no other white space within a string
    default: return "";
  }
}

/// Writes out the classes \d, \w and \s, such as [0-9] for \d, and drops needless backslashes
/// within brackets. llama.cpp's grammars know neither, and would accept any string instead.
void write_out_classes(json::object& part) {
  constexpr std::string_view kNeedNoEscape = ".,:;@+*?/()|${}#%&=!'<>~`_";
  const std::string pattern = text_at(part, "pattern");
  std::string text;
  bool in_brackets = false;
  for (std::size_t i = 0; i < pattern.size(); ++i) {
    if (pattern[i] != '\\' || i + 1 == pattern.size()) {
      if (pattern[i] == '[' || pattern[i] == ']') { in_brackets = pattern[i] == '['; }
      text += pattern[i];
    } else if (const std::string members(class_members(pattern[++i])); !members.empty()) {
      text += in_brackets ? members : "[" + members + "]";
    } else {
      const bool is_needless = in_brackets && kNeedNoEscape.find(pattern[i]) != std::string::npos;
      text.append(is_needless ? "" : "\\").push_back(pattern[i]);
    }
  }
  if (!text.empty()) { part["pattern"] = text; }
}

/// Adds `part` and all that it refers to or offers as alternatives.
void collect_forms(const json::object& part, const json::object& root,
                   std::set<const json::object*>& forms) {
  if (forms.size() > kDepthMax || !forms.insert(&part).second) { return; }
  if (const json::object* const target = target_of(part, root)) {
    collect_forms(*target, root, forms);
  }
  for (const char* const keyword : {"anyOf", "oneOf", "allOf"}) {
    const json::value* const list = part.if_contains(keyword);
    if (list == nullptr || !list->is_array()) { continue; }
    for (const json::value& it : list->get_array()) { collect_forms(it.get_object(), root, forms); }
  }
}

bool has_type(const json::object& part, const json::value& value) {
  const auto is_named = [&](const json::value& type) {
    if (openai::kept_number(value)) { return type == "number"; }
    if (value.is_number()) { return type == "integer" || type == "number"; }
    return type == (value.is_bool() ? "boolean" : to_string(value.kind()));
  };
  const json::value* const type = part.if_contains("type");
  if (type == nullptr) {  // without a type, only a list of alternatives restricts it
    return std::ranges::none_of(std::array{"$ref", "anyOf", "oneOf", "allOf"},
                                [&](const char* it) { return part.contains(it); });
  }
  return type->is_array() ? std::ranges::any_of(type->get_array(), is_named) : is_named(*type);
}

void give_types(json::value& value, const std::vector<const json::object*>& parts,
                const json::object& root) {
  std::set<const json::object*> forms;
  for (const json::object* const it : parts) { collect_forms(*it, root, forms); }
  const auto fits = [&](const json::value& it) {
    return std::ranges::any_of(forms, [&](const auto* form) { return has_type(*form, it); });
  };
  if (forms.empty()) { return; }
  if (!fits(value) && (value.is_number() || openai::kept_number(value))) {
    if (fits("")) { value = openai::write_exactly(value); }
  } else if (!fits(value) && value.is_string()) {
    openai::ExactJson inner = openai::parse_exactly(value.get_string(), kDepthMax);
    if (!inner.error && fits(inner.value)) { value = std::move(inner.value); }
  }
  const auto give = [&](json::value& child, const auto& part_in) {
    std::vector<const json::object*> its_parts;
    for (const json::object* const form : forms) {
      const json::object& part = part_in(*form);
      if (!part.empty()) { its_parts.push_back(&part); }
    }
    give_types(child, its_parts, root);
  };
  if (value.is_object()) {
    for (auto& it : value.get_object()) {
      give(it.value(), [&](const json::object& form) -> const json::object& {
        return object_at(object_at(form, "properties"), it.key());
      });
    }
  } else if (value.is_array()) {
    for (json::value& it : value.get_array()) {
      give(
          it, [](const json::object& form) -> const auto& { return object_at(form, "items"); });
    }
  }
}

void describe(const json::value& part, std::string_view name, std::string& lines) {
  if (!part.is_object()) { return; }
  if (const std::string text = text_at(part.get_object(), "description"); !text.empty()) {
    lines.append("- ").append(name).append(name.empty() ? "" : ": ").append(text).append("\n");
  }
  visit_children(part.get_object(), [&](const json::value& child, std::string_view own) {
    describe(child, own.empty() ? name : own, lines);
  });
}

json::object parse_plain(std::string_view schema, std::string_view prefix = {}) {
  return plain_schema(openai::parse_exactly(schema, kDepthMax).value, prefix);
}

}  // namespace

json::object plain_schema(const json::value& schema, std::string_view prefix) {
  return Simplifier(schema, prefix).run();
}

const json::object* target_of(const json::object& part, const json::object& root) {
  const std::string reference = text_at(part, "$ref");
  if (reference.empty()) { return nullptr; }
  return &object_at(object_at(root, "$defs"), reference.substr(kDefinitions.size()));
}

void change_parts(json::object& schema, const std::function<void(json::object&)>& change) {
  change(schema);
  visit_children(schema, [&](json::value& it, auto) { change_parts(it.get_object(), change); });
}

std::string schema_for_grammar(std::string_view schema, std::string_view prefix) {
  json::object plain = parse_plain(schema, prefix);
  change_parts(plain, write_out_classes);
  return openai::write_exactly(plain);
}

std::string with_schema_types(std::string arguments, std::string_view schema) {
  const openai::ExactJson given = openai::parse_exactly(arguments, kDepthMax);
  if (!given.value.is_object()) { return arguments; }
  const json::object plain = parse_plain(schema);
  json::value typed = given.value;
  give_types(typed, {&plain}, plain);
  return typed == given.value ? arguments : openai::write_exactly(typed);
}

std::string descriptions_in(std::string_view schema) {
  std::string lines;
  describe(parse_plain(schema), "", lines);
  return lines;
}

}  // namespace murmur::calls
