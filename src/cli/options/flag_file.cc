#include "cli/options/flag_file.h"

#include <algorithm>
#include <optional>

#include "cli/options/flat_toml.h"
#include "cli/options/nearest_name.h"
#include "platform/key_spelling.h"
#include "platform/read_text.h"

namespace murmur::cli {
namespace {

/// Returns the keys that a file may have.
std::vector<std::string> keys_of(const CLI::App& app) {
  std::vector<std::string> keys;
  for (const CLI::Option* option : app.get_options()) {
    if (!option->get_configurable()) { continue; }
    for (const std::string& name : option->get_lnames()) { keys.push_back(name); }
  }
  return keys;
}

/// Returns the flag with this name, else one whose name has other capitals, else null.
const CLI::Option* option_named(const std::string& key, const CLI::App& app) {
  if (const auto* const exact = app.get_option_no_throw((key.size() == 1 ? "-" : "--") + key)) {
    return exact;
  }
  const auto is_key = [&key](const std::string& name) { return is_same_key(name, key); };
  for (const CLI::Option* option : app.get_options()) {
    if (std::ranges::any_of(option->get_lnames(), is_key)) { return option; }
    if (std::ranges::any_of(option->get_snames(), is_key)) { return option; }
  }
  return nullptr;
}

Result<const CLI::Option*> option_of(const std::string& key, const CLI::App& app) {
  const CLI::Option* const option = option_named(key, app);
  if (option == nullptr) {
    return Error{"there is no key " + key + did_you_mean(key, keys_of(app))};
  }
  if (!option->get_configurable()) { return Error{key + " cannot be set in a file"}; }
  return option;
}

/// Returns whether a switch is on; nothing if the value is not one for a switch.
std::optional<bool> switch_state(const Setting& setting, FlagFileKind kind) {
  if (setting.values.size() != 1) { return std::nullopt; }
  const std::string& value = setting.values.front();
  if (value == "true" || value == "false") { return value == "true"; }
  if (kind == FlagFileKind::Scenario) { return std::nullopt; }
  // The spellings of CLI11, as in the environment: 1, "yes", "off"; "" and "{}" mean on.
  bool is_on = true;
  const bool is_known = value.empty() || value == "{}" || CLI::detail::lexical_cast(value, is_on);
  return is_known ? std::optional(is_on) : std::nullopt;
}

Result<std::vector<std::string>> words_of(const Setting& setting, const CLI::Option& option,
                                          FlagFileKind kind) {
  if (setting.values.empty() && kind == FlagFileKind::Configuration) {
    return std::vector<std::string>();
  }
  const std::string flag = "--" + option.get_lnames().front();
  const bool is_switch = option.get_items_expected_max() == 0;
  if (is_switch) {
    const std::optional<bool> is_on = switch_state(setting, kind);
    if (!is_on) { return Error{setting.key + " must be true or false"}; }
    return *is_on ? std::vector{flag} : std::vector<std::string>();
  }
  if (setting.values.empty()) { return Error{setting.key + " must not be an empty list"}; }
  if (setting.values.size() > 1 && option.get_items_expected_max() < 2) {
    return Error{setting.key + " takes one value, not a list"};
  }
  std::vector<std::string> words;
  for (const std::string& value : setting.values) {
    if (value.empty()) { return Error{setting.key + " must not be empty"}; }
    words.push_back(flag + "=" + value);
  }
  return words;
}

}  // namespace

Result<std::vector<FlagInFile>> read_flag_file(const std::string& path, const CLI::App& app,
                                               FlagFileKind kind) {
  constexpr std::size_t kBytesMax = std::size_t{1} << 20U;
  const Result<std::string> content = read_text_file(path, kBytesMax);
  if (!content) { return content.error(); }
  const auto settings = parse_flat_toml(*content);
  if (!settings) { return Error{path + ": " + settings.error().message}; }
  std::vector<FlagInFile> flags;
  for (const Setting& setting : *settings) {
    const std::string place = path + ": " + in_line(setting, "");
    const auto option = option_of(setting.key, app);
    if (!option) { return Error{place + option.error().message}; }
    const auto is_repeated = [&setting](const Setting& earlier) {
      return earlier.line < setting.line && is_same_key(earlier.key, setting.key);
    };
    if (std::ranges::any_of(*settings, is_repeated)) {
      return Error{place + "the key " + setting.key + " is given twice"};
    }
    flags.push_back({*option, words_of(setting, **option, kind), place});
  }
  return flags;
}

}  // namespace murmur::cli
