#include "daemon/driver/node_driver.h"

#include <spdlog/spdlog.h>

#include <utility>

#include "base/overloaded.h"
#include "base/result.h"
#include "base/text.h"
#include "daemon/cluster/owner_limits.h"
#include "engine/state_folder.h"
#include "node/wire/headers.h"

namespace murmur::daemon {

void PeerLinks::attach(NodeId peer, std::unique_ptr<net::PeerClient> client) {
  clients_.emplace(peer, std::move(client));
}

void PeerLinks::close_idle() {
  for (const auto& [peer, client] : clients_) { client->close_idle(); }
}

void PeerLinks::perform(const node::AskPeer& ask) {
  calls_.emplace(ask.call, ask.peer);
  wire::Propose propose = ask.propose;
  if (engine::keeps_chats(states_folder_)) { propose.custody.asker = prompt::Asker::KeepingMember; }
  clients_.at(ask.peer)->ask(ask.call, propose);
}

void PeerLinks::perform(const node::CancelCall& cancel) {
  const auto call = calls_.find(cancel.call);
  MURMUR_ASSERT(call != calls_.end());
  clients_.at(call->second)->cancel(cancel.call);
  calls_.erase(call);
}

void PeerLinks::on_peer_load(CallId call, const wire::Load& load) {
  loop_.tell(node::PeerLoad{call, load});
}

void PeerLinks::on_proposal_text(CallId call, prompt::Delta delta) {
  loop_.tell(node::ProposalText{call, std::move(delta)});
}

void PeerLinks::on_proposal_ended(CallId call, prompt::GenerationEnd end, ByteCount bytes) {
  calls_.erase(call);
  loop_.tell(node::ProposalEnded{call, std::move(end), bytes});
}

void PeerLinks::on_proposal_refused(CallId call, Failure failure, ByteCount bytes) {
  calls_.erase(call);
  loop_.tell(node::ProposalRefused{call, std::move(failure), bytes});
}

void PeerLinks::on_peer_failed(CallId call, Sentence reason, ByteCount bytes) {
  calls_.erase(call);
  loop_.tell(node::PeerFailed{call, std::move(reason), bytes});
}

NodeDriver::NodeDriver(const boost::asio::any_io_executor& executor, node::Setup setup,
                       moa::Plan default_plan, Cluster* cluster)
    : cluster_(cluster),
      loop_(executor, std::move(setup), [this](const node::Effects& out) { carry_out(out); }),
      clients_(loop_, engine_, reranker_, metrics_, cluster, default_plan) {
  log_limits(loop_.core());
  if (cluster == nullptr) { return; }
  gossip_.emplace(loop_, *cluster);
  admin_.emplace(loop_, *cluster, *gossip_);
}

http::ClusterService& NodeDriver::cluster_service() {
  if (admin_) { return *admin_; }
  return no_cluster_;
}

void NodeDriver::carry_out(const node::Effects& effects) {
  for (const node::Action& action : effects.actions) { perform(action); }
  for (const node::Notice& notice : effects.notices) { observe(notice); }
  if (gossip_) { gossip_->step_ended(); }
}

void NodeDriver::perform(const node::Action& action) {
  std::visit(Overloaded{
                 [&](const node::StartJob& start) { engine_.perform(start); },
                 [&](const node::CancelJob& cancel) { engine_.perform(cancel); },
                 [&](const node::AskPeer& ask) { peers_.perform(ask); },
                 [&](const node::CancelCall& cancel) { peers_.perform(cancel); },
                 [&](const node::AttachPeer& found) { attach(found); },
                 [&](const node::DetachPeer& gone) { peers_.perform(gone); },
                 [&](const node::GossipOrder& gossip) { gossip_->perform(gossip.order); },
                 [&](const node::RankTexts& rank) { reranker_.perform(rank); },
                 [&](const node::DoWork& it) {
                   workers_.run(it.work, [this, run = it.run] { loop_.tell(node::WorkDone{run}); });
                 },
                 [&](const auto& reply) { clients_.perform(reply); },
             },
             action);
}

void NodeDriver::attach(const node::AttachPeer& found) {
  spdlog::debug("{} takes proposals at {}", printable(found.name), found.url);
  peers_.attach(found.peer, cluster_->client_for(loop_.executor(), found, peers_));
}

void NodeDriver::count_answer(std::string_view writer) {
  if (cluster_ == nullptr) { return; }
  cluster_->answers().add(writer == loop_.name() ? AnswerCounts::kOwn : writer);
}

void NodeDriver::observe(const node::Notice& notice) {
  std::visit(
      Overloaded{
          [](const node::JobQueued& queued) {
            spdlog::debug("job {} queued ({})", queued.job.value, to_string(queued.job_class));
          },
          [&](const node::JobStarted& started) {
            metrics_.note(started, loop_.now());
            spdlog::debug("job {} started after {:.1f} ms", started.job.value,
                          to_milliseconds(started.queue_wait));
          },
          [&](const node::JobFinished& finished) {
            metrics_.note(finished, loop_.now());
            spdlog::debug("job {} {}", finished.job.value,
                          finished.completed ? "completed" : "ended early");
          },
          [&](const node::RunEnded& ended) {
            if (ended.answered) { count_answer(ended.writer); }
            if (ended.is_background) { return; }  // its batch reports it
            metrics_.note(ended);
            spdlog::info("run {} {} after {:.3f} s{}", wire::to_hex(ended.run),
                         ended.answered ? "answered" : "ended without an answer",
                         to_seconds(ended.latency), printable(ended.mishaps));
          },
          [](const node::PeerMarkedDown& down) {
            spdlog::warn("no requests to peer {} for {:.0f} s: {}", printable(down.name),
                         to_seconds(down.backoff), printable(down.reason));
          },
          [](const node::ExamNews& exam) {
            spdlog::info(exam.is_over ? "the exam is over"
                                      : "examining the models in idle time, to learn which is "
                                        "good at what; --no-exam turns that off");
          },
          [](const node::ExamStuck& stuck) {
            spdlog::warn("cannot examine {} for now: {}", printable(stuck.name),
                         printable(stuck.reason));
          },
          [](const node::PlanUnstable& plan) { spdlog::warn("{}", plan.advice.text()); },
          [&](const node::GossipNews& gossip) {
            gossip_->observe(gossip.news);
            admin_->observe(gossip.news);
          },
          [](const node::TaskBegun&) {},
          [](const node::TaskEnded&) {},
      },
      notice);
}

}  // namespace murmur::daemon
