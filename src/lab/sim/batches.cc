#include "lab/sim/batches.h"

#include <algorithm>
#include <variant>

#include "base/result.h"
#include "lab/sim/names.h"
#include "lab/sim/world.h"

namespace murmur::sim {

Batches::Batches(const World& world, Hosts& hosts, Calls& calls,
                 const std::vector<Observer*>& observers, BatchLoad load, std::uint64_t seed)
    : world_(world),
      hosts_(hosts),
      calls_(calls),
      observers_(observers),
      load_(std::move(load)),
      rng_(seed),
      conversation_(std::make_shared<const prompt::Conversation>(
          1, prompt::Message{prompt::Role::User, text_of(100)})) {
  for (std::size_t index = 0; index < load_.batches.size(); ++index) {
    const BatchPlan& plan = load_.batches[index];
    stored_.emplace_back(batch::BatchId{index + 1}, plan);
    schedule(plan.at, plan.host, false, [this, index] {
      stored_[index].is_accepted = true;
      open(index);
    });
    if (plan.cancelled_at == Instant::never()) { continue; }
    schedule(plan.cancelled_at, plan.host, false, [this, index] {
      stored_[index].is_cancelled = true;
      open(index);
    });
  }
}

void Batches::schedule(Instant at, std::size_t host, bool in_this_life,
                       std::function<void()> what) {
  scheduled_.emplace(++last_key_, std::move(what));
  if (in_this_life) { return hosts_.add(at, host, event::BatchDue{last_key_}); }
  hosts_.add_for_host(at, host, event::BatchDue{last_key_});
}

void Batches::on(const event::BatchDue& due) { scheduled_.extract(due.key).mapped()(); }

/// The pump ignores a batch that it has already.
void Batches::open(std::size_t index) {
  const StoredBatch& batch = stored_[index];
  const std::size_t host = batch.plan->host;
  if (!batch.is_accepted || batch.has_ended || !hosts_.runs(host)) { return; }
  tell(host, batch.opened(hosts_.now()));
  if (batch.is_cancelled) { tell(host, batch::BatchCancelled{batch.id}); }
}

void Batches::on_restart(std::size_t host) {
  for (std::size_t index = 0; index < stored_.size(); ++index) {
    if (stored_[index].plan->host == host) { open(index); }
  }
}

void Batches::on_crash(Instant /*at*/, std::size_t host) { origins_.erase(host); }

std::size_t Batches::open() const {
  return static_cast<std::size_t>(std::ranges::count(stored_, false, &StoredBatch::has_ended));
}

std::optional<batch::Progress> Batches::progress(std::size_t index) const {
  const std::size_t host = stored_.at(index).plan->host;
  const auto origin = origins_.find(host);
  if (origin == origins_.end()) { return std::nullopt; }
  return origin->second.pump.progress(world_.clock(host).local(hosts_.now()), stored_[index].id);
}

void Batches::tell(std::size_t host, const batch::Fact& fact) {
  Origin& origin = origins_[host];
  const HostClock& clock = world_.clock(host);
  batch::Orders orders;
  origin.pump.step(clock.local(hosts_.now()), fact, orders);
  for (const batch::Order& order : orders) {
    std::visit([&](const auto& it) { perform(host, it); }, order);
  }
  MURMUR_ASSERT(origin.pump.next_deadline() > clock.local(hosts_.now()));
  const Instant due = std::max(clock.world(origin.pump.next_deadline()), hosts_.now());
  if (due >= origin.armed_for) { return; }
  origin.armed_for = due;
  schedule(due, host, true, [this, host, due] {
    if (origins_.at(host).armed_for != due) { return; }
    origins_.at(host).armed_for = Instant::never();
    tell(host, batch::TimeCame{});
  });
}

void Batches::tell_soon(std::size_t host, batch::Fact fact, Duration delay) {
  schedule(hosts_.now() + delay, host, true,
           [this, host, fact = std::move(fact)] { tell(host, fact); });
}

void Batches::report(batch::BatchId batch, decltype(BatchNews::what) what) {
  const BatchNews news{hosts_.now(), batch.value - 1, std::move(what)};
  for (Observer* observer : observers_) { observer->on_batch(news); }
}

// The node.

void Batches::perform(std::size_t host, const batch::ListMembers& order) {
  const Instant local = world_.clock(host).local(hosts_.now());
  batch::MembersListed listed{order.batch, world_.core(host).background_members(local, {})};
  report(order.batch, listed);
  tell_soon(host, std::move(listed));
}

void Batches::perform(std::size_t host, const batch::StartLine& order) {
  Origin& origin = origins_.at(host);
  MURMUR_ASSERT(origin.kept.contains({order.batch, order.line}));
  const RequestId request = calls_.next_request(host);
  origin.requests.emplace(request, order);
  if (order.reach == batch::Reach::OwnModel) {
    return hosts_.add(hosts_.now(), host, node::PlainSubmitted{request, {.is_background = true}});
  }
  moa::Plan plan =
      order.reach == batch::Reach::AllMembers ? stored(order.batch).plan->plan : moa::Plan{};
  plan.streams = false;
  plan.background = moa::Background{order.members};
  hosts_.add(hosts_.now(), host, node::PromptSubmitted{request, {{conversation_}}, plan});
}

void Batches::perform(std::size_t host, const batch::StopLine& order) {
  auto& requests = origins_.at(host).requests;
  const auto found = std::ranges::find_if(
      requests, [&](const auto& it) { return it.second.attempt == order.attempt; });
  MURMUR_ASSERT(found != requests.end());
  hosts_.add(hosts_.now(), host, node::RequestAbandoned{found->first});
  requests.erase(found);
}

void Batches::on_step(const Step& step) {
  const auto origin = origins_.find(step.host);
  if (origin == origins_.end()) { return; }
  for (const node::Action& action : step.effects.actions) {
    const auto* const reply = std::get_if<node::ReplyEnd>(&action);
    if (reply == nullptr || !origin->second.requests.contains(reply->request)) { continue; }
    schedule(step.at, step.host, true,
             [this, host = step.host, request = reply->request, end = reply->end] {
               end_attempt(host, request, end);
             });
  }
}

void Batches::end_attempt(std::size_t host, RequestId request,
                          const std::variant<prompt::GenerationEnd, Failure>& end) {
  Origin& origin = origins_.at(host);
  const auto taken = origin.requests.extract(request);
  if (taken.empty()) { return; }  // it was stopped meanwhile
  const batch::StartLine& order = taken.mapped();
  origin.last_result = {hosts_.life(host), order.attempt};
  if (const auto* failure = std::get_if<Failure>(&end)) {
    origin.last_result.error = failure->kind;
    return tell(host, batch::AttemptEnded{order.attempt, *failure});
  }
  const std::string& model = std::get<prompt::GenerationEnd>(end).model;
  origin.last_result.model = model;
  batch::Answer answer;
  if (order.is_compared) {
    answer.comparable = stored(order.batch).answer(order.line, load_.habit_of(model), model);
  }
  tell(host, batch::AttemptEnded{order.attempt, std::move(answer)});
}

// The store.

void Batches::use_store(std::size_t host, std::function<void()> what) {
  Instant& free_at = origins_.at(host).store_free_at;
  free_at = std::max(free_at, hosts_.now()) + from_seconds(load_.store_s.draw(rng_));
  schedule(free_at, host, true, std::move(what));
}

void Batches::write(std::size_t host, batch::WriteId id, std::function<void()> commit) {
  use_store(host, [this, host, id, commit = std::move(commit)] {
    const bool is_full = std::ranges::any_of(load_.full_disks, [&](const FullDisk& disk) {
      return disk.host == host && disk.from <= hosts_.now() && hosts_.now() < disk.until;
    });
    // If only the flush fails, the data may be there all the same.
    if (!is_full || rng_.below(10) == 0) { commit(); }
    tell_soon(host, batch::WriteEnded{id, is_full ? "the disk is full" : ""},
              from_seconds(load_.store_s.draw(rng_)));
  });
}

void Batches::perform(std::size_t host, const batch::ReadLines& order) {
  use_store(host, [this, host, order] {
    // Other facts may overtake the lines, so that some of them have a result when they come.
    const Instant at = hosts_.now() + from_seconds(load_.store_s.draw(rng_));
    schedule(at, host, true, [this, host, read = stored(order.batch).read(order)] {
      auto& kept = origins_.at(host).kept;
      for (const batch::Line& line : read.lines) { kept.try_emplace({read.batch, line.number}); }
      tell(host, read);
    });
  });
}

void Batches::perform(std::size_t host, const batch::ForgetLine& order) {
  const std::size_t forgotten = origins_.at(host).kept.erase({order.batch, order.line});
  MURMUR_ASSERT(forgotten == 1);
}

void Batches::perform(std::size_t host, const batch::StoreResult& order) {
  Origin& origin = origins_.at(host);
  std::optional<LineResult>& kept = origin.kept.at({order.batch, order.line});
  if (origin.last_result.attempt == order.attempt) { kept = origin.last_result; }
  MURMUR_ASSERT(kept && kept->attempt == order.attempt);
  write(host, order.write, [this, order, result = *kept] {
    stored(order.batch).results.try_emplace(order.line, StoredBatch::Result{order.member, result});
    report(order.batch, BatchNews::Stored{order.line, result});
  });
}

void Batches::perform(std::size_t host, const batch::StoreMemory& order) {
  write(host, order.write, [this, order] {
    stored(order.batch).memory = order.memory;
    report(order.batch, order);
  });
}

void Batches::perform(std::size_t host, const batch::EndBatch& order) {
  write(host, order.write, [this, order] {
    stored(order.batch).has_ended = true;
    report(order.batch, order);
  });
}

}  // namespace murmur::sim
