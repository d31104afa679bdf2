#include "lab/sim/world.h"

#include <algorithm>
#include <utility>

#include "base/overloaded.h"
#include "base/result.h"
#include "cluster/gossip/codec.h"
#include "lab/sim/names.h"

namespace murmur::sim {
namespace {

/// Hosts are numbered from 0, nodes from 1: 0 stays free for "none".
NodeId node_of(std::size_t host) { return NodeId{host + 1}; }

double own_share_of(const WorldOptions& options, std::size_t host) {
  return options.own_shares.empty() ? 0 : options.own_shares[host % options.own_shares.size()];
}

const EngineModel& model_of_engine(const WorldOptions& options, std::size_t host) {
  return options.engines[host % options.engines.size()];
}

node::EngineReady engine_of(const WorldOptions& options, std::size_t host) {
  constexpr std::uint64_t kBillion = 1'000'000'000;
  const std::size_t model = options.models == 0 ? host : host % options.models;
  return {.model = model_name(model),
          .context_tokens = 4096,
          .parameters = options.aggregates ? 0 : (model % 3 + 1) * kBillion,
          .aggregates = options.aggregates,
          .reads_ahead = model_of_engine(options, host).reads_ahead};
}

/// Returns what nodes know of a host without gossip.
node::PeerTraits traits_of(const WorldOptions& options, std::size_t host) {
  const EngineModel& engine = model_of_engine(options, host);
  const double mean_s = engine.mean_s(queueing::JobClass::Propose, 0);
  const double capacity = mean_s > 0 ? static_cast<double>(options.slots) / mean_s : 0;
  node::EngineReady ready = engine_of(options, host);
  node::PeerTraits traits{
      std::move(ready.model), {capacity, own_share_of(options, host)}, ready.parameters};
  traits.slots = static_cast<std::uint32_t>(options.slots);
  if (options.knows_speeds && engine.tokens) {
    traits.tokens_per_s = engine.tokens->decode_tokens_per_s.front();
    traits.prefill_tokens_per_s = engine.tokens->prefill_tokens_per_s.front();
  }
  return traits;
}

node::PeerDirectoryPtr directory_of(const WorldOptions& options,
                                    const std::vector<std::size_t>& hosts) {
  std::vector<node::PeerDirectory::Entry> entries;
  for (const std::size_t host : hosts) {
    entries.push_back({{node_of(host), node_name(host)}, traits_of(options, host)});
  }
  return std::make_shared<const node::PeerDirectory>(std::move(entries));
}

/// Returns one directory for all nodes, or one for each if there is a topology. With thousands of
/// nodes, a full list at each of them would fill the memory.
std::vector<node::PeerDirectoryPtr> directories_of(const WorldOptions& options) {
  if (options.gossip) { return {std::make_shared<const node::PeerDirectory>()}; }
  std::vector<node::PeerDirectoryPtr> directories;
  for (std::size_t host = 0; host < options.topology.size(); ++host) {
    std::vector<std::size_t> known = options.topology[host];
    known.push_back(host);  // for its own traits: it is not its own peer
    directories.push_back(directory_of(options, known));
  }
  if (!directories.empty()) { return directories; }
  std::vector<std::size_t> everybody(options.nodes);
  for (std::size_t host = 0; host < options.nodes; ++host) { everybody[host] = host; }
  return {directory_of(options, everybody)};
}

/// Returns a piece of a job's or a call's text. It is built in its place, because it is large.
template <class Piece, class Id>
node::Input piece_of(Id id, const std::string& text, std::uint32_t tokens) {
  node::Input input{std::in_place_type<Piece>};
  auto& [whose, delta] = std::get<Piece>(input);
  whose = id;
  delta.text = text;
  delta.tokens = tokens;
  return input;
}

bool counts_tokens(const EngineModel& engine) { return engine.tokens.has_value(); }

queueing::JobClass class_of(JobId job, const node::Effects& effects) {
  for (const node::Notice& notice : effects.notices) {
    const auto* started = std::get_if<node::JobStarted>(&notice);
    if (started != nullptr && started->job == job) { return started->job_class; }
  }
  return queueing::JobClass::Propose;  // a line of a batch, which is in no queue
}

}  // namespace

World::World(const WorldOptions& options)
    : options_(options),
      rng_(options.seed),
      hosts_(options.nodes, options.network, rng_.split()),
      calls_(hosts_),
      gossip_(hosts_),
      lengths_matter_(hosts_.network().throttles() ||
                      std::ranges::any_of(options.engines, counts_tokens)),
      questions_differ_(std::ranges::any_of(options.engines, &EngineModel::reads_ahead)),
      directories_(directories_of(options)),
      patience_rng_(options.seed ^ 0x9a71e) {
  MURMUR_ASSERT(options.nodes >= 1);
  MURMUR_ASSERT(!options.engines.empty());
  MURMUR_ASSERT(options.topology.empty() || options.topology.size() == options.nodes);
  nodes_.reserve(options.nodes);
  for (std::size_t host = 0; host < options.nodes; ++host) {
    Rng engine = rng_.split();
    Rng users = rng_.split();
    Node& added = nodes_.emplace_back(engine_model(host), engine, users);
    if (options.drift_ppm_max > 0) {
      const auto width = static_cast<std::uint64_t>(2 * options.drift_ppm_max + 1);
      const auto drawn = static_cast<std::int64_t>(rng_.below(width));
      added.clock = HostClock(drawn - options.drift_ppm_max);
    }
    start_node(host);
  }
}

void World::start_node(std::size_t host) {
  node::Setup setup;
  setup.self = {node_of(host), node_name(host)};
  setup.peers = directories_[host % directories_.size()];
  setup.queue_limits = options_.queue_limits;
  setup.slots = options_.slots;
  setup.reports_tasks = options_.reports_tasks;
  setup.seed = rng_.next();
  setup.records = &records_;
  setup.signatures = &signatures_;
  nodes_[host].core = std::make_unique<node::NodeCore>(std::move(setup));
  hosts_.start(host);
  hosts_.add(now(), host, engine_of(options_, host));
  if (options_.gossip) { gossip_.enter(host, *options_.gossip); }
  if (batches_) { batches_->on_restart(host); }
}

bool World::step() {
  if (!hosts_.has_events()) { return false; }
  hosts_.take_next([this](std::size_t host, event::Any& what) {
    std::visit([&](auto& happened) { on(host, happened); }, what);
    HostEngine& engine = nodes_[host].engine;
    if (!engine.has_changed()) { return; }
    if (const auto due = engine.next_due()) {
      hosts_.add(std::max(due->at, now()), host, event::JobDue{due->epoch});
    }
  });
  return true;
}

void World::run_until(Instant end) {
  while (!stopped_ && hosts_.has_events() && hosts_.next_at() <= end) { step(); }
  if (!stopped_) { hosts_.wait_until(end); }
}

void World::tell(std::size_t host, const node::Input& input) {
  ++events_;
  trace_.add(static_cast<std::uint64_t>(now().since_start().count()));
  trace_.add((std::uint64_t{host} << 8U) | input.index());
  Node& here = nodes_[host];
  effects_.clear();
  const Instant local = here.clock.local(now());
  here.core->step(local, input, effects_);
  for (const node::Action& action : effects_.actions) {
    trace_.add(action.index());
    perform(host, action);
  }
  const queueing::JobQueue& queue = here.core->queue();
  count_jobs(host, queue.waiting() + queue.running());
  arm(host);
  for (Observer* observer : observers_) {
    observer->on_step({now(), host, input, effects_, *here.core, local});
  }
}

void World::perform(std::size_t host, const node::Action& action) {
  std::visit(Overloaded{
                 [&](const node::StartJob& start) { start_job(host, start); },
                 [&](const node::CancelJob& cancel) { cancel_job(host, cancel); },
                 [&](const node::AskPeer& ask) { ask_peer(host, ask); },
                 [&](const node::CancelCall& cancel) { calls_.cancel(host, cancel); },
                 [&](const node::AttachPeer& attach) { gossip_.attach(host, attach); },
                 [&](const node::DetachPeer& detach) { gossip_.detach(host, detach.peer); },
                 [&](const node::GossipOrder& gossip) {
                   const auto* datagram = std::get_if<membership::SendDatagram>(&gossip.order);
                   if (datagram != nullptr) { trace_.add(datagram->bytes); }
                   std::visit([&](const auto& order) { gossip_.perform(host, order); },
                              gossip.order);
                 },
                 [&](const node::ReplyPiece& piece) { calls_.add_piece(host, piece); },
                 [&](const node::ReplyProposalPiece&) {},  // nobody watches
                 [&](const node::ReplyProgress&) {},
                 [&](const node::ReplyReading&) {},
                 [&](const node::RankTexts&) {},  // no simulated node has a reranker
                 [&](const node::DoWork&) {},     // or a large table
                 [&](const node::ReplyEnd& end) {
                   const bool answered = std::holds_alternative<prompt::GenerationEnd>(end.end);
                   const auto submitted_at = calls_.end(host, end);
                   if (submitted_at) { complete(host, end.request, *submitted_at, answered); }
                 },
             },
             action);
}

void World::count_jobs(std::size_t host, std::size_t jobs) {
  if (jobs == nodes_[host].jobs) { return; }
  job_seconds_ = job_seconds();
  jobs_since_ = now();
  jobs_ += jobs - nodes_[host].jobs;
  nodes_[host].jobs = jobs;
}

double World::job_seconds() const {
  return job_seconds_ + static_cast<double>(jobs_) * to_seconds(now() - jobs_since_);
}

/// Schedules the next wake. A wake that turns out to be too early schedules another one.
void World::arm(std::size_t host) {
  Node& here = nodes_[host];
  const Instant due = here.clock.world(here.core->next_deadline().at);
  if (due >= here.armed_for) { return; }
  here.armed_for = due;
  hosts_.add(std::max(due, now()), host, event::Wake{});
}

void World::on(std::size_t host, const event::Wake& /*wake*/) {
  Node& here = nodes_[host];
  if (now() < here.armed_for) { return; }  // an earlier one was armed after this one
  here.armed_for = Instant::never();
  if (here.core->next_deadline().at <= here.clock.local(now())) {
    tell(host, node::DeadlineReached{});
  } else {
    arm(host);
  }
}

// Users.

prompt::ConversationPtr World::conversation_of(std::uint32_t tokens) {
  const std::string text = text_of(tokens);
  if (questions_differ_ || !conversation_ || conversation_->front().content != text) {
    conversation_ = std::make_shared<const prompt::Conversation>(
        prompt::Conversation{{prompt::Role::User, text}});
  }
  return conversation_;
}

RequestId World::submitted(std::size_t host, Instant at) {
  const RequestId request = calls_.add_prompt(host, at);
  ++submitted_;
  ++open_prompts_;
  for (Observer* observer : observers_) { observer->on_submitted(host, request); }
  return request;
}

void World::submit(Instant at, std::size_t host, const moa::Plan& plan) {
  MURMUR_ASSERT(at >= now());
  MURMUR_ASSERT(!is_down(host));
  const RequestId request = submitted(host, at);
  hosts_.add(at, host, node::PromptSubmitted{request, {{conversation_of(1)}}, plan});
}

void World::start_users(Users users) {
  MURMUR_ASSERT(!users_);
  MURMUR_ASSERT(!users.arrivals.empty());
  users_ = std::move(users);
  for (std::size_t host = 0; host < nodes_.size(); ++host) {
    Node& here = nodes_[host];
    here.arrivals.emplace(users_->arrivals[host % users_->arrivals.size()]);
    const Instant at = here.arrivals->next(now(), here.user_rng);
    if (at < users_->until) { hosts_.add_for_host(at, host, event::Arrival{}); }
  }
}

void World::on(std::size_t host, const event::Arrival& /*arrival*/) {
  Node& here = nodes_[host];
  if (submitted_ >= users_->prompts_max) { return; }
  const Instant next = here.arrivals->next(now(), here.user_rng);
  if (next < users_->until) { hosts_.add_for_host(next, host, event::Arrival{}); }
  const auto tokens = static_cast<std::uint32_t>(users_->prompt_tokens.draw(here.user_rng));
  if (is_down(host)) { return; }
  const RequestId request = submitted(host, now());
  if (users_->patience) {
    const Duration patience = from_seconds(users_->patience->draw(patience_rng_));
    hosts_.add(now() + patience, host, event::HangUp{request});
  }
  tell(host, node::PromptSubmitted{request, {{conversation_of(tokens)}}, users_->plan});
}

void World::on(std::size_t host, const event::HangUp& hang_up) {
  const auto submitted_at = calls_.hang_up(host, hang_up.request);
  if (!submitted_at) { return; }  // it has its answer
  complete(host, hang_up.request, *submitted_at, false);
  tell(host, node::RequestAbandoned{hang_up.request});
}

void World::complete(std::size_t host, RequestId request, Instant submitted_at, bool answered) {
  --open_prompts_;
  const Completion completion{request, submitted_at, now(), answered, host};
  if (options_.keeps_completions) { completions_.push_back(completion); }
  for (Observer* observer : observers_) { observer->on_completed(completion); }
}

void World::start_batches(BatchLoad load) {
  MURMUR_ASSERT(!batches_);
  batches_ = std::make_unique<Batches>(*this, hosts_, calls_, observers_, std::move(load),
                                       options_.seed ^ 0xba7c4U);
  observe(*batches_);
}

// Engines.

void World::start_job(std::size_t host, const node::StartJob& start) {
  const auto* chat = std::get_if<prompt::ChatGeneration>(start.generation.get());
  const bool counts = lengths_matter_ && chat != nullptr;
  nodes_[host].engine.start(now(), start.job, class_of(start.job, effects_),
                            counts ? tokens_of(chat->prompt) : 1, counts ? &chat->prompt : nullptr);
}

void World::cancel_job(std::size_t host, const node::CancelJob& cancel) {
  // If it does not run, its end is on the agenda: its engine was lost.
  if (!nodes_[host].engine.cancel(now(), cancel.job)) { return; }
  // A piece was on its way when it was cancelled, as it may be from a real engine.
  hosts_.add(now(), host, node::Generated{cancel.job, {text_of(1), {}, 1, nullptr}});
  hosts_.add(now(), host, node::JobEnded{cancel.job, Failure{FailureKind::Cancelled, "cancelled"}});
}

/// All of the text comes with the last token: the theory does not depend on how it grows.
void World::on(std::size_t host, const event::JobDue& due) {
  const auto ended = nodes_[host].engine.end_next(now(), due.epoch);
  if (!ended) { return; }
  tell(host, piece_of<node::Generated>(ended->job, text_of(ended->completion_tokens),
                                       ended->completion_tokens));
  prompt::GenerationEnd done;
  done.usage = {ended->prompt_tokens, ended->completion_tokens};
  done.timings.decode_time = now() - ended->writes_since;
  tell(host, node::JobEnded{ended->job, std::move(done)});
}

void World::lose_engine(std::size_t host, bool is_lasting) {
  const std::vector<Engine::Running> running = nodes_[host].engine.lose_all();
  tell(host, node::EngineLost{"it crashed", is_lasting});
  for (const Engine::Running& job : running) {
    hosts_.add(now(), host,
               node::JobEnded{job.job, Failure{FailureKind::EngineFailed, "it crashed"}});
  }
}

// Calls.

void World::ask_peer(std::size_t host, const node::AskPeer& ask) {
  trace_.add(ask.peer.value);
  const std::size_t peer = gossip_.host_of(host, ask.peer);
  const RequestId request = calls_.ask(host, peer, ask);
  for (Observer* observer : observers_) { observer->on_called(host, ask.call, peer, request); }
}

void World::on(std::size_t host, const event::Reply& reply) {
  if (!calls_.close(host, reply.call)) { return; }  // it was cancelled
  std::visit(Overloaded{
                 [&](const prompt::GenerationEnd& end) {
                   tell(host, piece_of<node::ProposalText>(reply.call, reply.text, reply.tokens));
                   tell(host, node::ProposalEnded{reply.call, end, {}});
                 },
                 [&](const Failure& failure) {
                   tell(host, node::ProposalRefused{reply.call, failure, {}});
                 },
             },
             reply.end);
}

void World::on(std::size_t host, const event::CallBroken& broken) {
  if (!calls_.close(host, broken.call)) { return; }  // it was cancelled
  tell(host, node::PeerFailed{broken.call, broken.reason, {}});
}

// Gossip.

void World::on(std::size_t host, const event::Datagram& datagram) {
  const auto messages = decoder_.decode(datagram.bytes);
  tell(host, node::GossipHeard{membership::DatagramHeard{gossip_address(datagram.from), messages}});
}

void World::on(std::size_t host, const event::Visit& visit) {
  gossip_.note(visit);
  tell(host,
       node::GossipHeard{membership::VisitHeard{{}, *gossip::decode_stream_message(visit.bytes)}});
}

void World::on(std::size_t host, const event::Answer& answer) {
  if (!gossip_.close(host, answer.stream)) { return; }
  tell(host, node::GossipHeard{membership::CallAnswered{
                 answer.stream, *gossip::decode_stream_message(answer.bytes)}});
}

void World::on(std::size_t host, const event::Unanswered& unanswered) {
  if (!gossip_.close(host, unanswered.stream)) { return; }
  tell(host, node::GossipHeard{membership::CallFailed{unanswered.stream, "no answer"}});
}

// Faults.

void World::start_faults(std::vector<Fault> faults) {
  for (const Fault& fault : faults) {
    hosts_.add_for_host(fault.at, fault.host, event::FaultBegins{fault});
  }
}

void World::crash(std::size_t host) {
  for (const Calls::Prompt& prompt : calls_.break_all(host)) {
    complete(host, prompt.request, prompt.submitted_at, false);
  }
  hosts_.end(host);
  Node& here = nodes_[host];
  here.core.reset();
  (void)here.engine.lose_all();
  here.engine.clear_faults();
  here.engine.update_speed(now());
  here.armed_for = Instant::never();
  gossip_.clear(host);
  count_jobs(host, 0);
  for (Observer* observer : observers_) { observer->on_crash(now(), host); }
}

void World::on(std::size_t host, const event::FaultBegins& begins) {
  const Fault& fault = begins.fault;
  Node& here = nodes_[host];
  if (is_down(host) && fault.kind != FaultKind::Partition) { return; }  // what is down cannot fail
  switch (fault.kind) {
    case FaultKind::Crash: crash(host); break;
    case FaultKind::Slow: here.engine.slow_down(); break;
    case FaultKind::EngineStuck: here.engine.get_stuck(); break;
    case FaultKind::EngineCrash: lose_engine(host, false); break;
    case FaultKind::NoModel: lose_engine(host, true); break;
    case FaultKind::ClockJump:
      here.clock.jump(fault.lasts);
      here.armed_for = Instant::never();
      return arm(host);
    case FaultKind::Partition:
      ++partitions_;
      connect([border = host](std::size_t from, std::size_t to) {
        return (from <= border) == (to <= border);
      });
      break;
  }
  here.engine.update_speed(now());
  hosts_.add_for_host(now() + fault.lasts, host, event::FaultEnds{fault, hosts_.life(host)});
}

void World::on(std::size_t host, const event::FaultEnds& ends) {
  HostEngine& engine = nodes_[host].engine;
  if (ends.fault.kind == FaultKind::Partition) {
    if (--partitions_ == 0) { connect({}); }
    return;
  }
  if (ends.fault.kind == FaultKind::Crash) { return start_node(host); }
  if (ends.life != hosts_.life(host) || is_down(host)) { return; }  // it restarted meanwhile
  switch (ends.fault.kind) {
    case FaultKind::Slow: engine.recover(); break;
    case FaultKind::EngineStuck: engine.come_loose(); break;
    case FaultKind::NoModel:
    case FaultKind::EngineCrash: tell(host, engine_of(options_, host)); break;
    default: break;
  }
  engine.update_speed(now());
}

}  // namespace murmur::sim
