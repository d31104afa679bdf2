#include "models/members/member_search.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <filesystem>
#include <memory>
#include <optional>
#include <thread>
#include <utility>

#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "base/result.h"
#include "base/text.h"
#include "engine/gguf_check.h"
#include "models/names.h"
#include "models/pull_plan.h"
#include "platform/sockets.h"

namespace murmur::models {
namespace {

using SearchClock = std::chrono::steady_clock;

constexpr std::size_t kSearchedMembersMax = 64;
constexpr std::size_t kManifestsMax = 1000;  // of one member
/// A node that has just started first looks for its cluster.
constexpr Duration kMemberListWait = std::chrono::seconds(12);
constexpr Duration kSearchWait = std::chrono::seconds(5);
constexpr Duration kSearchWaitAfterFind = std::chrono::seconds(2);
/// A member refuses a node that has just joined until gossip has told it of that node.
constexpr Duration kAskAgainAfter = std::chrono::milliseconds(400);
constexpr Duration kSearchStep = std::chrono::milliseconds(10);

std::vector<MemberSource> list_members(const std::string& address,
                                       const std::function<bool()>& go_on) {
  RelayCall call(address, "{}");
  std::vector<MemberSource> members;
  const auto end = SearchClock::now() + kMemberListWait;
  while (!call.has_ended() && SearchClock::now() < end && go_on()) {
    call.receive(kSearchStep);
    while (const auto line = call.take_line()) {
      openai::JsonReader reader(*line, {});
      MemberSource member{printable(reader.root()["name"].text().value_or("")),
                          std::string(reader.root()["fingerprint"].text().value_or(""))};
      if (members.size() < kSearchedMembersMax) { members.push_back(std::move(member)); }
    }
  }
  return members;
}

/// Returns nothing if the line is not a list of models. Leaves out invalid manifests.
std::optional<std::vector<Manifest>> read_manifests(const std::string& line) {
  openai::JsonReader reader(line, {.values = 100'000});
  const openai::Field models = reader.root()["models"];
  if (!models.is_list()) { return std::nullopt; }
  std::vector<Manifest> manifests;
  for (const openai::Field& model : models.items(kManifestsMax)) {
    if (auto manifest = manifest_from_json(model.json())) {
      manifests.push_back(*std::move(manifest));
    }
  }
  return manifests;
}

/// The question to one member.
struct Inquiry {
  MemberSource member;
  std::unique_ptr<RelayCall> call = {};  // null between two tries
  SearchClock::time_point ask_at = {};
  bool is_answered = false;

  /// Asks, or takes what has arrived. Does not wait.
  void advance(const std::string& address, const std::string& request) {
    if (is_answered || SearchClock::now() < ask_at) { return; }
    if (!call) { call = std::make_unique<RelayCall>(address, relayed(member, request)); }
    call->receive(Duration::zero());
    const auto line = call->take_line();
    if (!line && !call->has_ended()) { return; }
    call.reset();
    ask_at = SearchClock::now() + kAskAgainAfter;
    if (auto manifests = line ? read_manifests(*line) : std::nullopt) {
      member.manifests = *std::move(manifests);
      is_answered = true;
    }
  }
};

}  // namespace

std::string relayed(const MemberSource& member, const std::string& request) {
  openai::JsonWriter json;
  json.begin_object().member("member", member.fingerprint).key("request").raw(request).end_object();
  return json.take();
}

std::vector<MemberSource> search_members(const std::string& address, const std::string& source,
                                         const std::function<bool()>& go_on) {
  std::vector<Inquiry> inquiries;
  for (MemberSource& member : list_members(address, go_on)) {
    inquiries.push_back({std::move(member)});
  }
  const std::string request =
      openai::JsonWriter().begin_object().member("source", source).end_object().take();
  bool is_found = false;
  auto end = SearchClock::now() + kSearchWait;
  while (!std::ranges::all_of(inquiries, &Inquiry::is_answered) && SearchClock::now() < end &&
         go_on()) {
    std::this_thread::sleep_for(kSearchStep);
    for (Inquiry& inquiry : inquiries) {
      inquiry.advance(address, request);
      is_found = is_found || !inquiry.member.manifests.empty();
    }
    if (is_found) { end = std::min(end, SearchClock::now() + kSearchWaitAfterFind); }
  }
  std::vector<MemberSource> members;
  for (Inquiry& inquiry : inquiries) {
    if (inquiry.is_answered || is_found) { members.push_back(std::move(inquiry.member)); }
  }
  return members;
}

std::optional<MemberSource> ask_member(const std::string& address, const MemberReference& wanted,
                                       const std::function<bool()>& go_on) {
  constexpr Duration kSilenceMax = std::chrono::seconds(30);
  std::vector<MemberSource> members = list_members(address, go_on);
  const auto member = std::ranges::find(members, wanted.member, &MemberSource::name);
  if (member == members.end()) { return std::nullopt; }
  const std::string request =
      openai::JsonWriter().begin_object().member("model", wanted.model).end_object().take();
  RelayCall call(address, relayed(*member, request));
  std::optional<std::string> line;
  for (auto heard_at = SearchClock::now();
       !line && !call.has_ended() && SearchClock::now() < heard_at + kSilenceMax && go_on();) {
    if (call.receive(kSearchStep)) { heard_at = SearchClock::now(); }
    line = call.take_line();
  }
  if (auto manifests = line ? read_manifests(*line) : std::nullopt) {
    member->manifests = *std::move(manifests);
  }
  return std::move(*member);
}

namespace {

constexpr std::uint64_t kCopyBytesMax = std::uint64_t{1} << 50U;  // sums must not overflow

bool is_usable(const Manifest& manifest) {
  const auto is_word = [](const std::string& text) { return text.empty() || is_model_name(text); };
  return is_word(manifest.quant) && is_word(manifest.revision) &&
         std::ranges::all_of(manifest.files, [](const ManifestFile& file) {
           return !file.sha256.empty() && file.bytes > 0 && file.bytes <= kCopyBytesMax;
         });
}

/// `stored` is the manifest for this device, without files.
PullPlan plan_copy(Manifest stored, const Manifest& original) {
  PullPlan plan{std::move(stored), {}};
  const std::string& name = plan.manifest.name;
  const std::size_t parts = original.files.size() - (original.has_projector() ? 1 : 0);
  for (const ManifestFile& file : original.files) {
    const std::size_t i = plan.files.size();
    plan.files.push_back({"", i < parts ? local_file(name, i, parts) : engine::projector_file(name),
                          file.bytes, file.sha256});
  }
  return plan;
}

/// Returns the one that a pull would take if the repository had no others; null if none fits.
const Manifest* choose_manifest(const HubReference& wanted, std::vector<const Manifest*> among) {
  std::ranges::stable_sort(among, {}, [](const Manifest* it) { return it->bytes(); });
  Listing listing;
  for (const Manifest* manifest : among) {
    const HubFile all_files{manifest->name + ".gguf", manifest->bytes(), ""};
    listing.models.push_back({manifest->name, manifest->quant, {all_files}});
  }
  mark_accessories(listing.models);
  const auto chosen = choose(listing, wanted.repo, wanted.quant);
  if (!chosen) { return nullptr; }
  return *std::ranges::find(among, chosen->stem, &Manifest::name);
}

bool agrees(const PullPlan& of_hub, const Manifest& manifest) {
  const Manifest& listed = of_hub.manifest;
  const bool is_same_source = listed.repo.empty()
                                  ? manifest.source() == listed.source()
                                  : is_same_name(manifest.source(), listed.source());
  if (!is_same_source || !is_usable(manifest)) { return false; }
  if (of_hub.converts()) { return manifest.revision == listed.revision; }
  return std::ranges::equal(of_hub.files, manifest.files,
                            [](const PlannedFile& wanted, const ManifestFile& file) {
                              return wanted.bytes.value_or(file.bytes) == file.bytes &&
                                     (wanted.sha256.empty() || wanted.sha256 == file.sha256);
                            });
}

}  // namespace

std::vector<PullPlan> plan_copies(const HubReference& wanted,
                                  const std::vector<MemberSource>& members,
                                  const std::string& name) {
  std::vector<const Manifest*> choices;  // one of each member
  for (const MemberSource& member : members) {
    std::vector<const Manifest*> usable;
    for (const Manifest& manifest : member.manifests) {
      if (is_same_name(manifest.repo, wanted.repo) && is_usable(manifest)) {
        usable.push_back(&manifest);
      }
    }
    if (const Manifest* const choice = choose_manifest(wanted, usable)) {
      choices.push_back(choice);
    }
  }
  const Manifest* const best = choose_manifest(wanted, choices);
  std::stable_partition(choices.begin(), choices.end(), [best](const Manifest* it) {
    return best == nullptr || it->quant == best->quant;
  });
  std::vector<PullPlan> plans;
  for (const Manifest* choice : choices) {
    plans.push_back(plan_copy({.name = name.empty() ? choice->name : name,
                               .repo = wanted.repo,
                               .quant = choice->quant,
                               .revision = choice->revision,
                               .is_public = choice->is_public},
                              *choice));
  }
  return plans;
}

std::optional<PullPlan> plan_same(const Manifest& manifest, const std::string& name) {
  if (!is_usable(manifest) || printable(manifest.source()) != manifest.source()) {
    return std::nullopt;
  }
  Manifest stored = manifest;
  stored.files.clear();
  if (!name.empty()) { stored.name = name; }
  return plan_copy(std::move(stored), manifest);
}

std::vector<PullPlan> plan_copies(const PullPlan& of_hub,
                                  const std::vector<MemberSource>& members) {
  std::vector<PullPlan> plans;
  if (std::ranges::all_of(of_hub.files, &PlannedFile::is_identified)) { return plans; }
  for (const MemberSource& member : members) {
    for (const Manifest& manifest : member.manifests) {
      if (!agrees(of_hub, manifest)) { continue; }
      Manifest stored = of_hub.manifest;
      stored.revision = manifest.revision;
      plans.push_back(plan_copy(std::move(stored), manifest));
    }
  }
  return plans;
}

namespace {

constexpr std::size_t kRelayReadBytes = 256U << 10U;
constexpr std::size_t kRelayLineBytesMax = 4U << 20U;

}  // namespace

std::optional<std::string> relay_address(const std::string& models_folder) {
  // The models folder itself may not exist yet. The numbers are the same for all paths to it.
  const std::filesystem::path data_folder = std::filesystem::path(models_folder).parent_path();
  const auto status = platform::status_of(data_folder.string());
  if (!status) { return std::nullopt; }
  return platform::loose_place("murmur-models-" + status->identity);
}

RelayCall::RelayCall(const std::string& address, const std::string& request) {
  platform::error_code ignored;
  socket_ = platform::connect_local(address, ignored);
  const std::string line = request + "\n";
  if (socket_ >= 0 && !platform::send_all(socket_, line.data(), line.size())) { close(); }
}

void RelayCall::close() {
  if (socket_ >= 0) { platform::close_socket(std::exchange(socket_, -1)); }
}

bool RelayCall::receive(Duration wait) {
  if (received_.size() > kRelayLineBytesMax) { close(); }
  if (has_ended()) { return false; }
  piece_.resize(kRelayReadBytes);
  const std::int64_t count = platform::receive_within(socket_, piece_, wait);
  if (count < 0) { close(); }
  if (count > 0) { received_.append(piece_, 0, static_cast<std::size_t>(count)); }
  return count > 0;
}

std::optional<std::string> RelayCall::take_line() {
  received_.erase(0, received_.find_first_not_of('\n'));
  const std::size_t end = received_.find('\n');
  if (end == std::string::npos) { return std::nullopt; }
  std::string line = received_.substr(0, end);
  received_.erase(0, end + 1);
  return line;
}

std::string RelayCall::take_bytes() { return std::exchange(received_, {}); }

}  // namespace murmur::models
