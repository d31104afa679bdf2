#include "daemon/process/running_nodes.h"

#include <algorithm>
#include <boost/json.hpp>
#include <filesystem>
#include <tuple>
#include <utility>

#include "api/json/json_reader.h"
#include "daemon/settings/data_folder.h"
#include "daemon/settings/node_config.h"
#include "platform/files.h"
#include "platform/process.h"

namespace murmur::daemon {
namespace {

namespace fs = std::filesystem;
namespace json = boost::json;

constexpr std::size_t kEntryBytesMax = 65536;
constexpr const char* kEntryEnd = ".json";

std::string lock_of(const std::string& entry) { return entry + ".lock"; }

void remove_files(const std::string& entry) {
  std::error_code ignored;
  fs::remove(entry, ignored);
  fs::remove(lock_of(entry), ignored);
}

Result<void> write_entry(const std::string& path, const RunningNode& node) {
  const json::object object{{"pid", node.pid},           {"url", node.url},
                            {"source", node.source},     {"since", node.since_s},
                            {"data", node.data_folder},  {"stops_when_idle", node.stops_when_idle},
                            {"stopping", node.stopping}, {"ctx", node.context_tokens}};
  return write_private_file(path, json::serialize(object));
}

/// Returns nothing if the process has ended, or if the file is not an entry.
std::optional<RunningNode> read_entry(const std::string& path) {
  const auto lock = FileLock::take(lock_of(path));
  if (!lock) { return std::nullopt; }
  if (*lock) {
    remove_files(path);
    return std::nullopt;
  }
  const Result<std::string> text = read_private_file(path, kEntryBytesMax);
  if (!text) { return std::nullopt; }
  const auto entry = parse_object(*text);
  if (!entry) { return std::nullopt; }
  RunningNode node{static_cast<int>(count_at(*entry, "pid")), text_at(*entry, "url"),
                   text_at(*entry, "source"), static_cast<std::int64_t>(count_at(*entry, "since")),
                   text_at(*entry, "data")};
  node.stops_when_idle = flag_at(*entry, "stops_when_idle");
  node.context_tokens = static_cast<std::uint32_t>(count_at(*entry, "ctx"));
  node.stopping = flag_at(*entry, "stopping");
  return node.pid > 0 ? std::optional(std::move(node)) : std::nullopt;
}

}  // namespace

Result<RunningNodeEntry> RunningNodeEntry::write(const std::string& folder,
                                                 const RunningNode& node) {
  if (const auto made = make_private_folders(folder); !made) { return made.error(); }
  const std::string path = folder + "/" + std::to_string(node.pid) + kEntryEnd;
  auto lock = FileLock::take(lock_of(path));
  if (!lock) { return lock.error(); }
  if (!*lock) { return Error{"another process holds " + lock_of(path)}; }
  if (const auto written = write_entry(path, node); !written) { return written.error(); }
  return RunningNodeEntry(path, node, **std::move(lock));
}

void RunningNodeEntry::note_stop() {
  node_.stopping = true;
  (void)write_entry(path_, node_);
}

RunningNodeEntry::RunningNodeEntry(RunningNodeEntry&& other) noexcept
    : path_(std::exchange(other.path_, {})),
      node_(std::move(other.node_)),
      lock_(std::move(other.lock_)) {}

RunningNodeEntry::~RunningNodeEntry() {
  if (!path_.empty()) { remove_files(path_); }
}

std::vector<RunningNode> running_nodes(const std::string& folder) {
  std::vector<std::string> entries;
  std::error_code none;
  for (const fs::directory_entry& file : fs::directory_iterator(folder, none)) {
    if (file.path().extension() == kEntryEnd) { entries.push_back(file.path().string()); }
  }
  std::vector<RunningNode> nodes;
  for (const std::string& entry : entries) {
    if (auto node = read_entry(entry)) { nodes.push_back(*std::move(node)); }
  }
  std::ranges::sort(nodes, {}, [](const RunningNode& it) { return std::tie(it.since_s, it.pid); });
  return nodes;
}

std::optional<FileLock> hold_node(const std::string& folder, int pid) {
  auto lock = FileLock::take(folder + "/" + std::to_string(pid) + ".held-" +
                             std::to_string(platform::own_process_id()));
  return lock ? *std::move(lock) : std::nullopt;
}

bool is_held(const std::string& folder, int pid) {
  bool has_holder = false;
  std::error_code none;
  for (const fs::directory_entry& file : fs::directory_iterator(folder, none)) {
    if (!file.path().extension().string().starts_with(".held-")) { continue; }
    const auto lock = FileLock::take(file.path().string());
    if (lock && *lock) { fs::remove(file.path(), none); }  // its process has ended
    has_holder = has_holder || (lock && !*lock && file.path().stem() == std::to_string(pid));
  }
  return has_holder;
}

Result<std::string> running_nodes_folder() {
  Result<std::string> data = default_data_folder();
  if (data) { *data += "/nodes"; }
  return data;
}

std::string phone_file_at(std::uint16_t port) {
  const auto folder = running_nodes_folder();
  return port == 0 || !folder ? "" : *folder + "/" + std::to_string(port) + ".phone";
}

std::string way_around(std::uint16_t port) {
  const std::string hint = "; choose another with --port or --host";
  const auto folder = running_nodes_folder();
  if (port == 0 || !folder) { return hint; }
  for (const RunningNode& node : running_nodes(*folder)) {
    if (!node.url.ends_with(":" + std::to_string(port))) { continue; }
    const std::string model = std::filesystem::path(node.source).filename().string();
    const std::string which = model == kNoModel ? "" : " with " + model;
    return hint + ", or end your node" + which + " there: murmur stop " + node.url;
  }
  return hint;
}

}  // namespace murmur::daemon
