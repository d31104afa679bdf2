#include "daemon/cluster/owner_limits.h"

#include <spdlog/spdlog.h>

#include <string>

#include "base/say.h"
#include "base/text.h"

namespace murmur::daemon {
namespace {

bool gets_prompts(const CoreLoop& loop, const std::string& name) {
  const node::NodeCore& core = loop.core();
  if (!core.sharing().names() || name == loop.name() || core.peers().find(name)) { return true; }
  const auto* const holder = core.cluster()->membership().names().find(name);
  return holder != nullptr && core.sharing().includes(name, holder->key);
}

}  // namespace

std::vector<Sentence> audience_troubles(const CoreLoop& loop) {
  const node::NodeCore& core = loop.core();
  const auto& names = core.sharing().names();
  std::vector<Sentence> troubles;
  if (!names || core.cluster() == nullptr) { return troubles; }
  for (const std::string& name : *names) {
    if (gets_prompts(loop, name)) { continue; }
    const bool is_known = core.cluster()->membership().names().find(name) != nullptr;
    troubles.push_back(is_known ? say("audience_key_changed", printable(name))
                                : say("audience_unknown", printable(name)));
  }
  return troubles;
}

void show_limits(const CoreLoop& loop, http::ClusterView& view) {
  view.own_work_only = loop.core().own_work_only();
  const auto& names = loop.core().sharing().names();
  if (!names) { return; }
  view.restricts_prompts = true;
  view.share_with.assign(names->begin(), names->end());
  for (auto* const members : {&view.members, &view.away}) {
    for (http::PeerView& member : *members) {
      member.prompts_withheld = member.prompts_withheld || !gets_prompts(loop, member.name);
    }
  }
}

void log_limits(const node::NodeCore& core) {
  if (core.own_work_only()) { spdlog::info("this device takes no work of others (--work-for)"); }
  const auto& names = core.sharing().names();
  if (!names) { return; }
  std::string list;
  for (const std::string& name : *names) { list += (list.empty() ? "" : ", ") + printable(name); }
  spdlog::info("other devices that may see this one's prompts (--share-with): {}",
               list.empty() ? "none" : list);
}

}  // namespace murmur::daemon
