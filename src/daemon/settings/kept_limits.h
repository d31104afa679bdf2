#pragma once

#include <array>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace murmur::daemon {

/// A flag by which an owner limits what a member of a cluster keeps, uses or does.
struct Limit {
  std::string_view flag;
  std::string_view lifted_by;        ///< a value of the flag or, for a switch, the opposite switch
  std::string_view old_key = {};     ///< its line in the `last_start` of releases before 0.3
  std::string_view only_value = {};  ///< if set, each other value lifts it too

  [[nodiscard]] constexpr bool is_switch() const { return lifted_by.starts_with("--"); }
};

/// The limits that a device remembers. --lend and --keep-chats are consents with files of their
/// own, because the page changes them too.
inline constexpr auto kLimits = std::to_array<Limit>({
    {"--work-for", "all", "work_for"},
    {"--share-with", "all", "share_with"},
    {"--allow-outside", "none"},
    {"--withhold", "none", "withhold"},
    {"--no-exam", "--exam"},
    {"--exam", "--no-exam"},
    {"--threads", "0", "threads"},
    {"--memory", "auto", "memory"},
    {"--gpu", "auto", "gpu"},
    {"--gpu-memory", "auto", "gpu_memory"},
    {"--guesser", "auto", "", "off"},
    {"--reranker", "auto", "", "none"},
    {"--prompt-cache-mb", "auto"},
    {"--prompt-disk-mb", "8192"},
    {"--temporary-store", "--no-temporary-store"},
    {"--store-mb", "4096"},
    {"--queue-jobs", "auto"},
    {"--queue-mb", "auto"},
    {"--max-body-mb", "4"},
});

/// The limits that a start hands on to the next one.
struct KeptLimits {
  /// The value of each flag that the command line or the environment has set; "true" for a switch.
  std::map<std::string, std::string> values;
  std::string settings_path;             ///< the last --config; empty: none
  std::vector<std::string> in_settings;  ///< the flags that follow their lines in that file
  /// A release before 0.3 has noted `values`, so they may have come from a file.
  bool is_origin_unknown = false;
};

}  // namespace murmur::daemon
