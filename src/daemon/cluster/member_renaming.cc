#include "daemon/cluster/member_renaming.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "api/chat/api_error.h"
#include "base/printable.h"
#include "base/say.h"
#include "cluster/membership/device_facts.h"
#include "daemon/cluster/display_names.h"
#include "server/admin/cluster_json.h"

namespace murmur::daemon {
namespace {

using http::RenameRefusal;

RenameRefusal refusal_of(membership::NameFault fault) {
  if (fault == membership::NameFault::TooLong) {
    return {.why = RenameRefusal::Why::TooLong,
            .message = say("name_too_long", membership::DeviceFacts::kNameBytesMax)};
  }
  return {.why = RenameRefusal::Why::NotPrintable, .message = say("name_not_printable")};
}

Sentence why_not_renamable(const http::PeerView& member) {
  const std::string name = printable(member.display_name);
  if (member.state != "alive") { return say("rename_member_away", name); }
  return member.trusted ? say("rename_member_too_old", name) : say("rename_member_unsigned", name);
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
  if (!member->renamable) { return done(RenameRefusal{.message = why_not_renamable(*member)}); }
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
