#include "daemon/device/writer_context.h"

#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <boost/json/serialize.hpp>
#include <optional>
#include <utility>

#include "answers/trust/panel.h"
#include "api/chat/api_error.h"
#include "net/asio.h"

namespace murmur::daemon {
namespace {

/// Returns the member that `auto` gives a request with tools while all are idle.
std::optional<moa::Member> writer_of_calls(const CoreLoop& loop) {
  Rng rng(0);
  auto members = loop.core().members().available(loop.now(), {}, document::Script::Latin, rng);
  std::erase_if(members, [](const moa::Member& it) { return it.lacks_tools; });
  for (moa::Member& it : members) {
    it.seconds -= std::exchange(it.wait_seconds, 0);
    it.busy = false;
  }
  const auto panel = choose_panel(members, moa::Wanted::Anything, 1, moa::Effort::Balanced, false);
  return panel.empty() ? std::nullopt : std::optional(members[panel.front()]);
}

}  // namespace

boost::asio::awaitable<void> widen_writer(NodeDriver& driver, const Cluster* cluster,
                                          const NodeLending* lending, std::uint32_t tokens,
                                          http::OnArranged done) {
  using Json = Result<std::string>;
  CoreLoop& loop = driver.loop();
  const std::optional<moa::Member> writer = writer_of_calls(loop);
  const bool may_delegate = driver.clients().default_plan().strategy.chooses_members ||
                            loop.core().why_no_model() != nullptr;
  if (!writer || writer->own || !may_delegate) {
    co_return done(Json(boost::system::in_place_value, "{}"));
  }
  std::uint32_t context = writer->context_tokens;
  std::string why_not = "it is no member of this cluster";
  const auto members = lending != nullptr ? lending->members() : std::vector<LivingMember>();
  for (const LivingMember& it : members) {
    if (it.member.name != writer->name || context >= tokens) { continue; }
    net::HttpClient client = cluster->client_for(loop.executor(), it.meta, {3s, 900s});
    net::HttpRequest request{.method = "POST",
                             .target = std::string(http::kContextPath),
                             .body = R"({"tokens":)" + std::to_string(tokens) + "}"};
    const auto reply = co_await client.fetch(std::move(request));
    if (!reply || reply->status != 200) {
      why_not = (reply ? openai::to_failure(reply->status, reply->body, "").message
                       : reply.error().message)
                    .text();
      break;
    }
    why_not = "the model was not trained for more";
    // Plans pass the member over until gossip has brought the news.
    boost::asio::steady_timer pause(loop.executor());
    for (const Instant end = loop.now() + 15s;
         context <= writer->context_tokens && loop.now() < end;) {
      co_await net::sleep_for(pause, 100ms);
      const node::PeerTable& peers = loop.core().peers();
      const auto peer = peers.find(writer->name);
      if (peer && peers.is_up(*peer, loop.now())) { context = peers.traits(*peer).context_tokens; }
    }
  }
  boost::json::object result{{"writer", writer->name}, {"context_tokens", context}};
  if (context < tokens) { result["why_not"] = why_not; }
  done(Json(boost::system::in_place_value, serialize(result)));
}

}  // namespace murmur::daemon
