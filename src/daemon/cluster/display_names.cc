#include "daemon/cluster/display_names.h"

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "base/printable.h"
#include "base/say.h"
#include "daemon/process/start.h"

namespace murmur::daemon {
namespace {

using http::PeerView;

std::string without_capitals(std::string_view name) {
  std::string small(name);
  for (char& c : small) {
    if (c >= 'A' && c <= 'Z') { c = static_cast<char>(c - 'A' + 'a'); }
  }
  return small;
}

bool are_alike(std::string_view one, std::string_view other) {
  return without_capitals(one) == without_capitals(other);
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
  void add(std::string_view name, const PeerView& by) {
    claims_[without_capitals(name)].insert(&by);
  }
  [[nodiscard]] bool has_rival(const PeerView& member) const {
    const auto found = claims_.find(without_capitals(member.display_name));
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

}  // namespace murmur::daemon
