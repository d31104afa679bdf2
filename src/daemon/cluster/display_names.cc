#include "daemon/cluster/display_names.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "api/chat/api_error.h"
#include "base/key_spelling.h"
#include "base/say.h"
#include "base/text.h"
#include "cluster/membership/device_facts.h"
#include "daemon/settings/start.h"
#include "server/admin/cluster_json.h"

namespace murmur::daemon {
namespace {

using http::PeerView;

bool are_alike(std::string_view one, std::string_view other) {
  return lowered(one) == lowered(other);
}

bool is_present(const PeerView& member) {
  return member.state == "alive" || member.state == "suspect";
}

std::string plain_name(const PeerView& member) {
  return std::string(without_fingerprint(member.name, member.fingerprint));
}

std::string name_in_brackets(const PeerView& member) { return " (" + member.name + ")"; }

/// Returns the display name that the member would have if no other were like it.
std::string wanted_name(const PeerView& member) {
  if (!member.named) { return plain_name(member); }
  const std::string added = name_in_brackets(member);
  const std::string& shown = member.display_name;
  return shown.ends_with(added) ? shown.substr(0, shown.size() - added.size()) : shown;
}

/// Returns pointers to the members and to those that are away.
template <class View>
auto all_members(View& view) {
  std::vector<decltype(&view.members.front())> all;
  all.reserve(view.members.size() + view.away.size());
  for (auto& member : view.members) { all.push_back(&member); }
  for (auto& member : view.away) { all.push_back(&member); }
  return all;
}

/// Notes which members lay claim to which names.
class NameClaims {
 public:
  void add(std::string_view name, const PeerView& by) { claims_[lowered(name)].insert(&by); }
  [[nodiscard]] bool has_rival(const PeerView& member) const {
    const auto found = claims_.find(lowered(member.display_name));
    return found != claims_.end() && found->second.size() > found->second.count(&member);
  }

 private:
  std::map<std::string, std::set<const PeerView*>> claims_;
};

}  // namespace

void settle_display_names(http::ClusterView& view) {
  const std::vector<PeerView*> members = all_members(view);
  NameClaims all;
  NameClaims firm;  // a chosen name of a present member yields only to these
  for (PeerView* const member : members) {
    member->display_name = wanted_name(*member);
    all.add(member->name, *member);
    all.add(member->display_name, *member);
    firm.add(member->name, *member);
    if (member->named && is_present(*member)) { firm.add(member->display_name, *member); }
  }
  for (PeerView* const member : members) {
    if (!(member->named && is_present(*member) ? firm : all).has_rival(*member)) { continue; }
    member->display_name =
        member->named ? member->display_name + name_in_brackets(*member) : member->name;
  }
}

Result<PeerView> find_member(const http::ClusterView& view, std::string_view text) {
  std::vector<const PeerView*> meant;
  for (const PeerView* const member : all_members(view)) {
    if (member->name == text) { return *member; }
    if (are_alike(member->display_name, text) || are_alike(wanted_name(*member), text)) {
      meant.push_back(member);
    }
  }
  if (meant.size() == 1) { return *meant.front(); }
  if (meant.empty()) { return Error{say("no_such_member", printable(text))}; }
  std::vector<Sentence> choices;
  choices.reserve(meant.size());
  for (const PeerView* const member : meant) { choices.emplace_back(printable(member->name)); }
  return Error{say("member_ambiguous", printable(text), choices)};
}

const PeerView* holder_of(const http::ClusterView& view, std::string_view display_name,
                          std::string_view member) {
  const std::vector<const PeerView*> members = all_members(view);
  const auto holder = std::ranges::find_if(members, [&](const PeerView* other) {
    return other->name != member &&
           (are_alike(other->name, display_name) ||
            (is_present(*other) && are_alike(other->display_name, display_name)));
  });
  return holder == members.end() ? nullptr : *holder;
}

namespace {

using http::RenameRefusal;

RenameRefusal refusal_of(membership::NameFault fault) {
  if (fault == membership::NameFault::TooLong) {
    return {.why = RenameRefusal::Why::TooLong,
            .message = say("name_too_long", membership::DeviceFacts::kNameBytesMax)};
  }
  return {.why = RenameRefusal::Why::NotPrintable, .message = say("name_not_printable")};
}

/// Returns the display name that the member will have.
std::string shown_after(http::ClusterView view, const http::Renaming& order) {
  const auto member = std::ranges::find(view.members, order.member, &http::PeerView::name);
  member->display_name = order.display_name;
  member->named = !order.display_name.empty();
  settle_display_names(view);
  return member->display_name;
}

boost::asio::awaitable<void> send_name(net::HttpClient client, http::Renaming order,
                                       http::Renaming result, MemberRenaming::Done done) {
  constexpr unsigned kRenamed = 200;
  net::HttpRequest request{
      .method = "POST", .target = "/murmur/name", .headers = {}, .body = to_json(order)};
  const Result<net::HttpResponse> response = co_await client.fetch(std::move(request));
  if (response && response->status == kRenamed) {
    done(std::move(result));
    co_return;
  }
  const Sentence why = response ? openai::to_failure(response->status, response->body, "").message
                                : response.error().message;
  done(
      RenameRefusal{.message = say("rename_unconfirmed", printable(order.member), printable(why))});
}

}  // namespace

MemberRenaming::MemberRenaming(CoreLoop& loop, Cluster& cluster)
    : loop_(loop),
      cluster_(cluster),
      tasks_(loop.executor(), net::stop_for_bug) {}

void MemberRenaming::start(http::ClusterView view, const http::Renaming& wish, Done done) {
  const auto name = membership::to_display_name(wish.display_name);
  if (!name) { return done(refusal_of(name.error())); }
  const auto member = find_member(view, wish.member.empty() ? loop_.name() : wish.member);
  if (!member) { return done(RenameRefusal{.message = member.error().message}); }
  if (!member->renamable) {
    return done(
        RenameRefusal{.message = say("rename_member_away", printable(member->display_name))});
  }
  if (const auto* const holder = holder_of(view, *name, member->name)) {
    return done(RenameRefusal{.why = RenameRefusal::Why::Taken,
                              .message = say("name_taken", printable(holder->name))});
  }
  http::Renaming order{.member = member->name, .display_name = *name};
  http::Renaming result{.member = member->name,
                        .display_name = shown_after(std::move(view), order)};
  if (member->is_self) {
    const Result<void> renamed = rename_self(*name);
    if (!renamed) { return done(RenameRefusal{.message = renamed.error().message}); }
    return done(std::move(result));
  }
  const membership::NodeMeta& meta = *loop_.core().cluster()->peer_info(member->name)->meta;
  tasks_.spawn(send_name(cluster_.client_for(loop_.executor(), meta), std::move(order),
                         std::move(result), std::move(done)));
}

Result<void> MemberRenaming::obey(const http::Renaming& order) {
  if (order.member != loop_.name()) { return Error{"this is another member"}; }
  const auto name = membership::to_display_name(order.display_name);
  if (!name) { return Error{refusal_of(name.error()).message}; }
  return rename_self(*name);
}

Result<void> MemberRenaming::rename_self(const std::string& display_name) {
  if (auto kept = cluster_.keep_display_name(display_name); !kept) { return kept; }
  spdlog::info("this device is now shown as {}",
               display_name.empty() ? "its default name" : display_name);
  loop_.tell(node::DeviceRenamed{display_name});
  return {};
}

}  // namespace murmur::daemon
