#include "daemon/device/erasures.h"

#include <boost/asio/steady_timer.hpp>
#include <utility>

#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "base/mime.h"
#include "base/numbers.h"
#include "daemon/cluster/cluster.h"
#include "engine/state_folder.h"
#include "net/asio.h"
#include "platform/files.h"

namespace murmur::daemon {
namespace {

/// Has a line "SOURCE MEMBER" for each erasure that a member has not confirmed.
constexpr const char* kOwedFile = "/erasures";
constexpr std::size_t kOwedBytesMax = 16U << 20U;

}  // namespace

Erasures::Erasures(NodeDriver& driver, const NodeConfig& config, const StartPlan& plan)
    : driver_(driver),
      config_(config),
      plan_(plan),
      tasks_(driver.loop().executor(), net::stop_for_bug) {}

void Erasures::join(const Cluster& cluster, const NodeLending& lending) {
  cluster_ = &cluster;
  lending_ = &lending;
  if (const auto text = read_file(cluster.data_folder() + kOwedFile, kOwedBytesMax)) {
    saved_ = *text;
  }
  for (std::string_view rest = saved_; !rest.empty();) {
    std::string_view line = take_before(rest, "\n");
    const auto source = as_number<prompt::Source>(take_before(line, " "));
    if (source) { owed_[std::string(line)].insert(*source); }
  }
  tasks_.spawn(keep_telling());
}

void Erasures::erase(const http::EraseOrder& order, const http::OnErased& done) {
  http::Erased result;
  std::vector<engine::Erasure> erasures(order.sources.begin(), order.sources.end());
  if (order.is_everything) { erasures = {std::nullopt}; }
  for (const engine::Erasure& it : erasures) {
    const Result<void> erased = engine::erase_states(plan_.states.folder, it);
    if (!erased) { result.failure = erased.error().message; }
  }
  const engine::EngineInfo& own = driver_.engine().info();
  if ((own.chats && own.has_foreign_cache) || !config_.engine_program.empty() ||
      (plan_.states.folder.empty() && own.process != 0)) {
    result.foreign_caches.emplace_back(driver_.loop().name());
  }
  if (order.is_from_member) { return done(std::move(result)); }
  for (const PeerOption& it : plan_.peers) { result.foreign_caches.emplace_back(it.name); }
  if (cluster_ == nullptr) { return done(std::move(result)); }
  // Gossip does not say who has read a text, so all members are told.
  for (const auto& [name, holder] :
       driver_.loop().core().cluster()->membership().names().holders()) {
    if (name == driver_.loop().name()) { continue; }
    std::set<prompt::Source>& owed = owed_[name];
    owed.insert(order.sources.begin(), order.sources.end());
    if (order.is_everything || owed.size() > http::EraseOrder::kSourcesMax) {
      owed = {prompt::source_of(cluster_->fingerprint())};  // all texts of this device have it
    }
  }
  tasks_.spawn(tell_all(std::move(result), done));
}

boost::asio::awaitable<void> Erasures::tell_all(http::Erased result, http::OnErased done) {
  net::TaskGroup calls(driver_.loop().executor(), net::stop_for_bug);
  for (LivingMember& it : lending_->members()) {
    if (owed_.contains(it.member.name)) { calls.spawn(tell(std::move(it))); }
  }
  co_await calls.drained();
  const membership::NameBook& names = driver_.loop().core().cluster()->membership().names();
  std::erase_if(owed_, [&](const auto& it) { return names.find(it.first) == nullptr; });
  save();
  for (const auto& [name, sources] : owed_) { result.unreached.emplace_back(name); }
  for (const std::string& name : with_foreign_cache_) {
    if (names.find(name) != nullptr) { result.foreign_caches.emplace_back(name); }
  }
  done(std::move(result));
}

boost::asio::awaitable<void> Erasures::tell(LivingMember member) {
  const std::string& name = member.member.name;
  if (!owed_.contains(name)) { co_return; }
  const std::set<prompt::Source> sources = owed_.at(name);
  openai::JsonWriter body;
  body.begin_object().key("sources").begin_array();
  for (const prompt::Source it : sources) { body.value(it); }
  net::HttpClient client = cluster_->client_for(driver_.loop().executor(), member.meta, {3s, 5s});
  net::HttpRequest request{.method = "POST",
                           .target = std::string(http::kErasePath),
                           .body = body.end_array().end_object().take()};
  const auto response = co_await client.fetch(std::move(request));
  if (!response || response->status != 200) { co_return; }
  with_foreign_cache_.erase(name);
  if (openai::JsonReader(response->body, {}).root()["foreign_cache"].json() == "true") {
    with_foreign_cache_.insert(name);
  }
  std::erase_if(owed_[name], [&](prompt::Source it) { return sources.contains(it); });
  if (owed_[name].empty()) { owed_.erase(name); }
}

boost::asio::awaitable<void> Erasures::keep_telling() {
  boost::asio::steady_timer pause(driver_.loop().executor());
  while (!driver_.loop().draining()) {
    if (!owed_.empty()) {
      auto telling = tell_all({}, [](const http::Erased&) {});
      co_await std::move(telling);
    }
    co_await net::sleep_for(pause, 2s);
  }
}

/// On a full disk the orders last only as long as the node, which tries again while it has any.
void Erasures::save() {
  std::string text;
  for (const auto& [name, sources] : owed_) {
    for (const prompt::Source it : sources) { text += std::to_string(it) + ' ' + name + '\n'; }
  }
  if (text != saved_ && write_private_file(cluster_->data_folder() + kOwedFile, text)) {
    saved_ = std::move(text);
  }
}

}  // namespace murmur::daemon
