#include "cli/node/owner_options.h"

#include <algorithm>
#include <boost/algorithm/string/join.hpp>
#include <filesystem>
#include <string>
#include <string_view>

#include "base/key_spelling.h"
#include "base/text.h"
#include "daemon/settings/peer_option.h"
#include "daemon/settings/start.h"
#include "platform/text_files.h"

namespace murmur::cli {
namespace {

bool is_named_peer(const daemon::NodeConfig& config, const std::string& name) {
  return std::ranges::any_of(config.peers, [&](const std::string& text) {
    const auto peer = daemon::parse_peer_option(text);
    return peer && peer->name == name;
  });
}

Result<void> check_reader(const daemon::NodeConfig& config, const std::string& name) {
  const std::string flag = "--share-with \"" + printable(name) + "\"";
  if (name == daemon::kShareWithAll || name == daemon::kShareWithNone) {
    if (config.share_with.size() == 1) { return {}; }
    return Error{flag + " cannot be combined with other values; give only it, or only names"};
  }
  if (const Result<void> good = daemon::check_name(name); !good) {
    return Error{flag + ": a name " + good.error().message.text()};
  }
  if (name.find(',') != std::string::npos) { return Error{flag + ": give each name by itself"}; }
  if (config.cluster.enabled || name == config.name || is_named_peer(config, name)) { return {}; }
  return Error{flag + ": no peer has this name; give it one with --peer NAME=URL"};
}

/// Returns what this start says of a limit. Of a switch and its opposite, the one with priority
/// counts, and among equals the one that comes first in daemon::kLimits.
Given given_limit(const Options& options, const daemon::Limit& limit) {
  Given given = options.given(std::string(limit.flag));
  const Given lift = limit.is_switch() ? options.given(std::string(limit.lifted_by)) : Given();
  const bool yields = std::ranges::find(daemon::kLimits, limit.lifted_by, &daemon::Limit::flag) <
                      std::ranges::find(daemon::kLimits, limit.flag, &daemon::Limit::flag);
  const bool is_lifted = lift.from > given.from || (lift.from == given.from && yields);
  return lift.value == "true" && is_lifted ? Given{lift.from, "false"} : given;
}

/// Returns what the lines of a file say of a flag.
Given line_for(const std::string& flag, const std::vector<Setting>& lines) {
  const auto line = std::ranges::find_if(
      lines, [&](const Setting& it) { return is_same_key(it.key, flag.substr(2)); });
  if (line == lines.end() || line->values.empty()) { return {}; }
  return {Given::From::File, boost::join(line->values, ",")};
}

bool is_limiting(const daemon::Limit& limit, const std::string& value) {
  if (limit.is_switch()) { return value == "true"; }
  return limit.only_value.empty() ? value != limit.lifted_by : value == limit.only_value;
}

std::string kept_line(const daemon::Limit& limit, const std::string& value) {
  const std::string flag(limit.flag);
  const std::string lift(limit.lifted_by);
  return "keeps " + flag + (limit.is_switch() ? "" : " " + printable(value)) + " (" +
         (limit.is_switch() ? lift : flag + " " + lift) + " lifts it)";
}

}  // namespace

Result<std::vector<Setting>> read_settings(const std::string& path) {
  if (path.empty()) { return std::vector<Setting>(); }
  const Result<std::string> text = read_text_file(path, 1U << 20U);
  return text ? parse_flat_toml(*text) : text.error();
}

Result<void> keep_limits(Options& options, const daemon::KeptLimits& last,
                         daemon::NodeConfig& config) {
  using enum Given::From;
  daemon::KeptLimits& next = config.limits = {.values = last.values};
  // Without --config, the lines of the last one still count. A pipe cannot be read again.
  const std::string named = options.given("--config").value;
  std::error_code gone;
  const auto file = std::filesystem::canonical(named.empty() ? last.settings_path : named, gone);
  if (std::filesystem::is_regular_file(file, gone)) { next.settings_path = file.string(); }
  const auto lines = read_settings(named.empty() ? next.settings_path : "");
  if (!lines) {
    return Error{"cannot read the limits in " + next.settings_path + ": " + lines.error().message +
                 "; mend that file, or name another with --config"};
  }
  if (named.empty() && next.settings_path.empty() && !last.settings_path.empty()) {
    config.kept_lines = "drops the limits of " + last.settings_path + ", which is gone\n";
  }
  std::vector<Given> said;  // before set() changes a switch's opposite
  for (const daemon::Limit& limit : daemon::kLimits) {
    said.push_back(given_limit(options, limit));
  }
  for (std::size_t i = 0; i < said.size(); ++i) {
    const daemon::Limit& limit = daemon::kLimits.at(i);
    const std::string flag(limit.flag);
    Given& it = said[i];
    const bool is_given = it.from != Nowhere;
    if (!is_given && std::ranges::count(last.in_settings, flag) > 0) {
      it = line_for(flag, *lines);
    }
    if (it.from == Nowhere && !last.values.contains(flag)) { continue; }
    if (it.from == Nowhere) { it.value = last.values.at(flag); }
    if (!is_given || limit.is_switch()) {
      if (const Result<void> set = options.set(flag, it.value); !set) {
        return Error{set.error().message + "; that is from an earlier start, so give the flag now"};
      }
      it.value = options.given(flag).value;  // a switch has several spellings
    }
    if (it.from == File) { next.in_settings.push_back(flag); }
    if (it.from > File || (it.from == File && last.is_origin_unknown)) { next.values.erase(flag); }
    if (!is_limiting(limit, it.value)) { continue; }
    if (it.from > File) { next.values[flag] = it.value; }
    if (is_given) { continue; }
    const std::string origin = it.from == File ? " from " + next.settings_path : "";
    config.kept_lines += kept_line(limit, it.value) + origin + "\n";
  }
  if (next.in_settings.empty()) { next.settings_path.clear(); }
  config.asks_for_exam = config.asks_for_exam && !config.no_exam;
  config.lends_by_settings = options.given("--lend").from == File;
  return {};
}

void add_owner_flags(Options& options, daemon::NodeConfig& config) {
  options.add({"--work-for", "WHOM",
               "all: take the work of other nodes; self: answer only this node's own users; "
               "default: all"},
              choice_into(config.work_for, {"all", std::string(daemon::kWorkForSelf)}));
  options.add_list({"--share-with", "NAME",
                    "Device that may see this node's prompts, by its id in murmur peers; "
                    "repeatable; or all, or none; default: all"},
                   list_into(config.share_with), ',');
  options.add_list({"--allow-outside", "NAME",
                    "Device that may get this node's prompts although its engine is a server "
                    "outside the home; repeatable; or none; default: none"},
                   list_into(config.allowed_outside), ',');
  options.add_list({"--withhold", "MODEL",
                    "Model of this device that is not offered by name; repeatable; or all, or "
                    "none; default: none"},
                   list_into(config.withheld), ',');
}

Result<void> apply_owner_flags(daemon::NodeConfig& config) {
  for (std::string& name : config.allowed_outside) { name = std::string(trimmed(name)); }
  for (std::string& name : config.share_with) {
    name = std::string(trimmed(name));
    if (const Result<void> good = check_reader(config, name); !good) { return good; }
  }
  return {};
}

}  // namespace murmur::cli
