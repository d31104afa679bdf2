#include "daemon/named/member_models.h"

#include <algorithm>
#include <utility>

#include "api/ollama/ollama.h"
#include "base/overloaded.h"
#include "base/text.h"

namespace murmur::daemon {
namespace asio = boost::asio;
namespace {

constexpr std::size_t kWarmConnectionsMax = 8;
constexpr std::size_t kOffersBytesMax = 1U << 20U;
/// One line holds all vectors of a request.
constexpr std::size_t kNewsBytesMax = 96U << 20U;

std::pair<std::string, std::string> protocol_header() {
  return {std::string(wire::kProtocolHeader), std::to_string(membership::kProtocol)};
}

}  // namespace

/// Turns the lines of one job's answer into calls of its sink.
struct MemberModels::Exchange {
  net::HttpClient client;
  http::ReplySink* sink;  // null once the job has ended or was abandoned
  bool is_plain;
  std::string line = {};

  void end(const std::variant<prompt::GenerationEnd, Failure>& how) {
    if (sink != nullptr) { std::exchange(sink, nullptr)->on_end(how); }
  }

  void take(std::string_view bytes) {
    while (sink != nullptr) {
      const std::size_t line_end = bytes.find('\n');
      line += bytes.substr(0, line_end);
      if (line.size() > kNewsBytesMax) { return client.abort(); }
      if (line_end == bytes.npos) { return; }
      bytes.remove_prefix(line_end + 1);
      if (line.empty()) { continue; }  // a sign of life
      std::visit(Overloaded{[&](const prompt::Delta& piece) {
                              // The replies to a plain request take nothing but events.
                              const bool is_notice = piece.truncated.any() && !piece.has_output();
                              if (!is_plain || piece.event || is_notice) { sink->on_piece(piece); }
                            },
                            [&](const moa::Progress& progress) { sink->on_progress(progress); },
                            [&](const auto& how) { end(how); }},
                 openai::read_news(std::exchange(line, {})));
    }
  }
};

MemberModels::MemberModels(NodeDriver& driver, const Cluster& cluster, const NodeLending& lending,
                           std::function<void()> on_news)
    : driver_(driver),
      cluster_(cluster),
      lending_(lending),
      on_news_(std::move(on_news)),
      arrived_by_(driver.loop().now() + (cluster.remembers_others() ? 10s : 0s)),
      tasks_(driver.loop().executor(), net::stop_for_bug) {}

void MemberModels::ask(bool all) {
  const Instant now = driver_.loop().now();
  const node::PeerTable& peers = driver_.loop().core().peers();
  std::map<std::string, KnownPtr> before = std::exchange(members_, {});
  for (LivingMember& it : lending_.members()) {
    if (!it.may_see_prompts || it.meta.has_feature(membership::kOwnWorkOnly)) { continue; }
    KnownPtr known = before[it.member.name];
    if (!known || known->who.meta.peer_url != it.meta.peer_url ||
        known->who.meta.public_key != it.meta.public_key) {
      known = std::make_shared<Known>();
    }
    const auto peer = peers.find(it.member.name);
    const bool is_in_doubt = peer && !peers.is_up(*peer, now) && !known->failing_since;
    const bool is_due =
        all || is_in_doubt || known->ask_at <= now || known->who.meta.model != it.meta.model;
    members_[it.member.name] = known;
    known->who = std::move(it);
    if (is_due && !std::exchange(known->is_asked, true)) { tasks_.spawn(fetch(known)); }
  }
}

bool MemberModels::is_asking() const {
  return std::ranges::any_of(members_, [&](const auto& it) {
    const Known& known = *it.second;
    // A new member refuses connections until it has heard of this node.
    const bool has_failed = known.failing_since && driver_.loop().now() > *known.failing_since + 2s;
    return known.is_asked && !has_failed && !known.who.is_suspect;
  });
}

bool MemberModels::is_away(const std::string& model) const {
  return std::ranges::any_of(last_offers_, [&](const auto& member) {
    return std::ranges::any_of(member.second,
                               [&](const auto& it) { return openai::is_called(it, model); });
  });
}

bool MemberModels::is_arriving() const { return driver_.loop().now() < arrived_by_; }

std::vector<wire::ModelOffer> MemberModels::offers() const {
  std::vector<wire::ModelOffer> all;
  for (const auto& [name, known] : members_) {
    for (wire::ModelOffer offer : known->offers) {
      offer.member = name;
      offer.power =
          static_cast<double>(known->who.meta.parameters) * known->who.meta.decode_tokens_per_s;
      // Such a member is tried last.
      if (known->failing_since || known->who.is_suspect) {
        offer.is_loaded = offer.fits_beside = false;
      }
      all.push_back(std::move(offer));
    }
  }
  return all;
}

net::HttpClient MemberModels::take_client(Known& member) const {
  if (member.idle.empty()) {
    return cluster_.client_for(driver_.loop().executor(), member.who.meta, {3s, 10s});
  }
  net::HttpClient client = std::move(member.idle.back());
  member.idle.pop_back();
  return client;
}

asio::awaitable<void> MemberModels::fetch(KnownPtr member) {
  const CoreLoop& loop = driver_.loop();
  const Instant begun = loop.now();
  net::HttpClient client = take_client(*member);
  net::HttpRequest request{.target = std::string(openai::kOffersPath),
                           .headers = {protocol_header()}};
  const auto response = co_await client.fetch(std::move(request), kOffersBytesMax);
  const lending::Member& who = member->who.member;
  bool is_blocked = false;
  if (response) {
    member->offers = openai::read_offers(response->body);
    last_offers_[who.name] = member->offers;
    member->failing_since.reset();
    member->ask_at = Instant::never();
    member->idle.push_back(std::move(client));
  } else {
    const Instant since = member->failing_since.value_or(begun);
    member->failing_since = since;
    member->ask_at = loop.now() + std::min<Duration>(loop.now() - since, 30s);
    member->idle.clear();
    const node::PeerInfo* const gossip = loop.core().cluster()->peer_info(who.name);
    is_blocked = gossip != nullptr && gossip->heard_at > std::max(since + 1s, begun + -5s) &&
                 response.error().message.find(say("cannot_connect").text()) != std::string::npos;
  }
  driver_.gossip().troubles().note_port(who.name, who.endpoint.port, is_blocked, loop.now());
  member->is_asked = false;
  on_news_();
}

std::function<void()> MemberModels::start(const std::string& member, const openai::NamedJob& job,
                                          http::ReplySink& sink) {
  const KnownPtr known = members_.at(member);
  const auto exchange = std::make_shared<Exchange>(
      Exchange{take_client(*known), &sink, !std::holds_alternative<wire::Propose>(job.work)});
  const ClientId client = std::visit([](const auto& it) { return it.client; }, job.work);
  const prompt::Custody text = std::visit([](const auto& it) { return it.custody; }, job.work);
  tasks_.spawn(run(known, exchange,
                   {.method = "POST",
                    .target = std::string(openai::kJobPath),
                    .headers = {{std::string(wire::kClientHeader), std::to_string(client.value)},
                                {prompt::kContextHeader, prompt::to_header({text})},
                                protocol_header()},
                    .body = openai::job_text(job)}));
  return [exchange] {
    if (std::exchange(exchange->sink, nullptr) != nullptr) { exchange->client.abort(); }
  };
}

asio::awaitable<void> MemberModels::run(KnownPtr member, std::shared_ptr<Exchange> exchange,
                                        net::HttpRequest request) {
  net::HttpTransfer transfer{.on_bytes = [&](std::string_view bytes) { exchange->take(bytes); }};
  const auto response = co_await exchange->client.transfer(std::move(request), std::move(transfer));
  if (response && response->status != 200) {
    exchange->end(openai::to_failure(response->status, response->body, response->retry_after));
  }
  if (exchange->sink != nullptr) { member->ask_at = {}; }
  exchange->end(Failure{FailureKind::EngineFailed,
                        say("about", printable(member->who.member.name),
                            response ? say("peer_stream_incomplete") : response.error().message)});
  if (response && member->idle.size() < kWarmConnectionsMax) {
    member->idle.push_back(std::move(exchange->client));
  }
}

}  // namespace murmur::daemon
