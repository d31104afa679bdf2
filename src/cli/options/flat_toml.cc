#include "cli/options/flat_toml.h"

#include <toml++/toml.h>

#include <algorithm>
#include <utility>

#include "cli/options/strict_toml.h"

namespace murmur::cli {
namespace {

/// Requires a text or a truth value: to_strict_toml() lets no other value pass.
std::string text_of_node(const toml::node& node) {
  if (node.is_boolean()) { return node.value_or(false) ? "true" : "false"; }
  return node.value_or(std::string());
}

std::vector<Setting> settings_in(const toml::table& table) {
  std::vector<Setting> settings;
  for (const auto& [key, node] : table) {
    Setting setting{.key = std::string(key.str()), .line = key.source().begin.line};
    if (const toml::array* const list = node.as_array()) {
      for (const toml::node& item : *list) { setting.values.push_back(text_of_node(item)); }
    } else {
      setting.values.push_back(text_of_node(node));
    }
    settings.push_back(std::move(setting));
  }
  std::ranges::sort(settings, {}, &Setting::line);
  return settings;
}

std::string cause_of(const toml::parse_error& error) {
  std::string cause(error.description());
  // It begins like "Error while parsing key-value pair: ".
  if (const std::size_t colon = cause.find(": "); colon != std::string::npos) {
    cause.erase(0, colon + 2);
  }
  if (cause.starts_with("expected value") || cause == "encountered end-of-file") {
    return "a value is missing";
  }
  const bool is_escape = cause.starts_with("unknown escape") || cause.starts_with("expected hex");
  return is_escape ? cause + "; write a text with backslashes in 'single quotes'" : cause;
}

}  // namespace

std::string in_line(const Setting& setting, const std::string& message) {
  return "line " + std::to_string(setting.line) + ": " + message;
}

Result<std::vector<Setting>> parse_flat_toml(std::string_view text) {
  const Result<std::string> strict = to_strict_toml(text);
  if (!strict) { return strict.error(); }
  try {
    return settings_in(toml::parse(*strict));
  } catch (const toml::parse_error& error) {
    return Error{"line " + std::to_string(error.source().begin.line) + ": " + cause_of(error)};
  }
}

}  // namespace murmur::cli
