#include "models/members/member_search.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <thread>
#include <utility>

#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "base/printable.h"
#include "models/members/relay_call.h"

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

}  // namespace murmur::models
