#include "cluster/membership/queries.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <string_view>

#include "cluster/membership/rumour_queue.h"

namespace murmur::membership {
namespace {

// The subject of rumours for the query that this node sends to all members.
constexpr std::string_view kQuery = "query";
constexpr Duration kAnswersPeriod = std::chrono::seconds(1);

}  // namespace

bool Queries::handle(Instant now, const gossip::Query& query, Effects& out) {
  if (!serf_relay_.take(query)) { return false; }
  const bool goes_on = (query.flags & gossip::Query::kNoBroadcast) == 0;
  // A filter may exclude this node, which does not evaluate Go's regular expressions.
  if (!query.filters.empty()) { return goes_on; }
  if (view_.leaving || !is_member_at(query.from) || !may_answer(now)) { return goes_on; }
  if ((query.flags & gossip::Query::kWantsAck) != 0) {
    std::string receipt;
    gossip::append_serf_message(
        gossip::QueryResponse{query.time, query.id, view_.name, gossip::Query::kWantsAck, {}},
        receipt);
    Dissemination::send_bare(query.from, gossip::User{receipt}, out);
  }
  const auto change = key_change_of(query.name);
  if (change) { key_changes_.handle(now, query, *change, out); }
  return goes_on;
}

void Queries::handle(const gossip::QueryResponse& response, Effects& out) {
  const bool is_member = view_.table.find(response.from) != nullptr;
  if (is_member && !view_.is_self(response.from)) { key_changes_.handle(response, out); }
  drop_ended_query();
}

void Queries::handle(Instant now, const KeysChanged& changed, Effects& out) {
  key_changes_.handle(now, changed, out);
  drop_ended_query();
}

void Queries::end_if_due(Instant now, Effects& out) {
  key_changes_.end_if_due(now, out);
  drop_ended_query();
}

bool Queries::is_member_at(const gossip::Endpoint& endpoint) const {
  const auto& members = view_.table.members();
  return std::any_of(members.begin(), members.end(), [&](const Member& member) {
    const Record& record = *member.record;
    return !member.gone() && record.endpoint == endpoint && !view_.is_self(record.name);
  });
}

bool Queries::may_answer(Instant now) {
  if (now - answers_since_ >= kAnswersPeriod) {
    answers_since_ = now;
    answers_ = 0;
  }
  return ++answers_ <= kAnswersMax;
}

/// Stops sending a query that is over, so that new members do not get it.
void Queries::drop_ended_query() {
  if (!key_changes_.asks()) { dissemination_.own_words().drop(kQuery); }
}

void Queries::ask(Instant now, Effects& out) {
  if (view_.leaving) { return KeyChanges::refuse("this node is leaving", out); }
  const std::size_t members = view_.table.present();
  const Duration timeout = query_timeout(view_.config, members);
  gossip::Query query{.time = serf_relay_.clocks().queries,
                      .id = static_cast<std::uint32_t>(view_.rng.next()),
                      .from = view_.self().record->endpoint,
                      .from_node = view_.name,
                      .timeout = timeout};
  if (!key_changes_.begin({query.time, query.id, members, now + timeout}, out)) { return; }
  std::string payload;
  gossip::append_key_request("", payload);
  query.name = gossip::kListKeysQuery;
  query.payload = payload;
  (void)serf_relay_.take(query);  // so that it is recognised when it comes back
  std::string bytes;
  gossip::append_serf_message(query, bytes);
  dissemination_.own_words().add(kQuery, encoded(gossip::User{bytes}));
}

}  // namespace murmur::membership
