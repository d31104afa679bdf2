#include "daemon/jobs/pump_loop.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <utility>
#include <variant>

#include "api/batches/batch_line.h"
#include "api/chat/api_error.h"
#include "api/json/sentence_json.h"
#include "batches/sheet/task.h"
#include "node/batch/comparable.h"
#include "server/http/client_identity.h"
#include "server/http/server_context.h"

namespace murmur::daemon {
namespace {

batch::Reach reach_of(http::LineNeeds::Kind kind) {
  switch (kind) {
    case http::LineNeeds::Kind::OneMember: return batch::Reach::OneMember;
    case http::LineNeeds::Kind::Several: return batch::Reach::AllMembers;
    case http::LineNeeds::Kind::Named: return batch::Reach::Named;
    case http::LineNeeds::Kind::OwnModel: break;
  }
  return batch::Reach::OwnModel;
}

jobs::BatchStatus status_after(batch::Ending ending) {
  switch (ending) {
    case batch::Ending::Cancelled: return jobs::BatchStatus::Cancelled;
    case batch::Ending::Expired: return jobs::BatchStatus::Expired;
    case batch::Ending::Completed: break;
  }
  return jobs::BatchStatus::Completed;
}

/// Sums each member's lines over its models.
std::vector<batch::Share> shares_so_far(const jobs::BatchRecord& record) {
  std::vector<batch::Share> shares;
  for (const jobs::MemberShare& stored : record.shares) {
    if (shares.empty() || shares.back().name != stored.member) {
      shares.push_back({stored.member, stored.model});
    }
    shares.back().lines += static_cast<std::uint32_t>(stored.lines);
  }
  return shares;
}

std::vector<std::string> labels_of(const jobs::BatchRecord& record) {
  const Result<sheet::Task> task = sheet::parse_task(record.task);
  return task ? task->labels : std::vector<std::string>();
}

jobs::LineResult result_of(const std::string& batch_id, const jobs::LineRecord& line,
                           const http::Answered& answered, const std::string& asked_member) {
  const std::string& member = answered.member.empty() ? asked_member : answered.member;
  const openai::ResultHead head{batch_id, static_cast<std::uint64_t>(line.number), line.custom_id};
  const http::Response& response = answered.response;
  return {
      .is_success = !answered.failure,
      .text = openai::result_line(head, {response.status, response.body, member, answered.model}),
      .member = member,
      .model = answered.model,
      .input_tokens = answered.usage.prompt_tokens,
      .output_tokens = answered.usage.completion_tokens};
}

}  // namespace

PumpLoop::PumpLoop(http::AnswerPlace place, jobs::Store& store, ListMembers list_members,
                   std::function<void(const std::string&)> on_end)
    : place_(std::move(place)),
      store_(store),
      list_members_(std::move(list_members)),
      on_end_(std::move(on_end)) {}

void PumpLoop::open(const jobs::OpenBatch& stored, moa::Topic topic) {
  const jobs::BatchRecord& record = stored.record;
  const ClientId client = http::client_of_owner(record.owner);
  const batch::BatchId id = batch_ids_.next();
  batches_.emplace(
      id, RunningBatch{record.id, record.endpoint, labels_of(record), topic, client, record.owner});
  // A clock that was set wrongly must not overflow the duration.
  const std::int64_t seconds_left =
      std::clamp<std::int64_t>(record.expires_at - http::unix_time_s(), 0, jobs::kKeepSeconds);
  tell(batch::BatchOpened{
      .batch = id,
      .models = batch::models_from(record.models).value_or(batch::Models::Agreeing),
      .lines_left = static_cast<std::uint32_t>(record.total - record.completed - record.failed),
      .last_line = static_cast<batch::LineNumber>(record.total),
      .time_left = std::chrono::seconds(seconds_left),
      .client = client,
      .memory = stored.memory,
      .shares = shares_so_far(record)});
}

void PumpLoop::cancel(const std::string& id) {
  if (const auto open = find(id)) { tell(batch::BatchCancelled{*open}); }
}

void PumpLoop::remove(const std::string& id) {
  if (const auto open = find(id)) { tell(batch::BatchRemoved{*open}); }
}

void PumpLoop::stop() {
  is_stopped_ = true;
  timer_.cancel();
  // From the last one, so that no line that waits starts for a moment.
  while (!attempts_.empty()) { attempts_.erase(std::prev(attempts_.end())); }
  writes_.flush();
}

std::optional<batch::Progress> PumpLoop::progress(const std::string& id) const {
  const auto open = find(id);
  return open ? pump_.progress(now(), *open) : std::nullopt;
}

PumpLoop::ReadNeeds PumpLoop::needs_reader() const {
  return [status = place_.service.status(), plan = place_.service.default_plan(),
          unknown = place_.unknown_model](const std::string& endpoint, const std::string& body) {
    return http::line_needs(endpoint, body, status, plan, unknown);
  };
}

Instant PumpLoop::now() const { return Instant(std::chrono::steady_clock::now() - started_at_); }

std::optional<batch::BatchId> PumpLoop::find(const std::string& id) const {
  for (const auto& [key, running] : batches_) {
    if (running.id == id) { return key; }
  }
  return std::nullopt;
}

void PumpLoop::tell(batch::Fact fact) {
  if (is_stopped_) { return; }
  inbox_.push_back(std::move(fact));
  if (std::exchange(is_stepping_, true)) { return; }
  for (; !inbox_.empty(); inbox_.pop_front()) { step(inbox_.front()); }
  is_stepping_ = false;
  arm_timer();
}

void PumpLoop::step(const batch::Fact& fact) {
  batch::Orders orders;
  pump_.step(now(), fact, orders);
  for (const batch::Order& order : orders) {
    std::visit([this](const auto& it) { perform(it); }, order);
  }
  if (const auto* ended = std::get_if<batch::AttemptEnded>(&fact)) {
    attempts_.erase(ended->attempt);
  } else if (const auto* removed = std::get_if<batch::BatchRemoved>(&fact)) {
    batches_.erase(removed->batch);
  }
}

void PumpLoop::arm_timer() {
  const Instant next = pump_.next_deadline();
  if (std::exchange(armed_for_, next) == next) { return; }
  timer_.cancel();
  if (next == Instant::never()) { return; }
  timer_.expires_at(started_at_ + next.since_start());
  timer_.async_wait([this](const boost::system::error_code& ec) {
    if (ec) { return; }
    armed_for_ = Instant::never();
    tell(batch::TimeCame{});
  });
}

void PumpLoop::perform(const batch::ListMembers& order) {
  tell(batch::MembersListed{order.batch, list_members_(batches_.at(order.batch).topic),
                            place_.service.status().node});
}

// A line's number for the pump is its position plus 1.
void PumpLoop::perform(const batch::ReadLines& order) {
  const RunningBatch& running = batches_.at(order.batch);
  store_.run(
      jobs::Access::Read,
      [order, id = running.id, endpoint = running.endpoint,
       read_needs = needs_reader()](jobs::Database& database) {
        std::vector<HeldLine> lines;
        for (jobs::LineRecord& line :
             jobs::read_open_lines(database, id, order.after, order.count_max, order.bytes_max)) {
          http::LineNeeds needs = read_needs(endpoint, line.input);
          lines.push_back({std::move(line), std::move(needs)});
        }
        return lines;
      },
      [this, id = order.batch](Result<std::vector<HeldLine>, jobs::Fault> read) {
        on_read(id, std::move(read));
      });
}

void PumpLoop::on_read(batch::BatchId id, Result<std::vector<HeldLine>, jobs::Fault> read) {
  const auto running = batches_.find(id);
  if (running == batches_.end()) { return; }
  if (!read) { return tell(batch::LinesRead{id, {}, read.error().message}); }
  batch::LinesRead fact{id, {}};
  for (HeldLine& line : *read) {
    const auto number = static_cast<batch::LineNumber>(line.record.position + 1);
    fact.lines.push_back(
        {number, static_cast<std::uint32_t>(line.record.input.size()), reach_of(line.needs.kind)});
    running->second.lines.try_emplace(number, std::move(line));
  }
  tell(std::move(fact));
}

void PumpLoop::perform(const batch::ForgetLine& order) {
  batches_.at(order.batch).lines.erase(order.line);
}

void PumpLoop::perform(const batch::StartLine& order) {
  const RunningBatch& running = batches_.at(order.batch);
  http::AnswerOrder request{.owner = running.owner,
                            .path = running.endpoint,
                            .body = running.lines.at(order.line).record.input,
                            .id = jobs::new_id(""),
                            .background = moa::Background{order.members},
                            .client = running.client};
  attempts_[order.attempt].pending = http::start_answer(
      place_, std::move(request),
      [this, order](http::Answered answered) { on_answered(order, std::move(answered)); });
}

void PumpLoop::on_answered(const batch::StartLine& order, http::Answered answered) {
  batch::AttemptEnded ended{order.attempt, batch::Answer{.writer = answered.member}};
  if (answered.failure) {
    const http::Response& response = answered.response;
    ended.end =
        Failure{*answered.failure, openai::to_failure(response.status, response.body, "").message};
  } else if (order.is_compared) {
    const RunningBatch& running = batches_.at(order.batch);
    std::get<batch::Answer>(ended.end).comparable =
        batch::comparable(running.lines.at(order.line).needs.asked, answered.text, running.labels);
  }
  attempts_.at(order.attempt).answered = std::move(answered);
  tell(std::move(ended));
}

void PumpLoop::perform(const batch::StopLine& order) { attempts_.erase(order.attempt); }

void PumpLoop::perform(const batch::StoreResult& order) {
  RunningBatch& running = batches_.at(order.batch);
  jobs::LineRecord& line = running.lines.at(order.line).record;
  if (!line.result) {
    line.result =
        result_of(running.id, line, attempts_.at(order.attempt).answered.value(), order.member);
  }
  writes_.add(
      [id = running.id, position = line.position, result = *line.result](jobs::Database& database) {
        jobs::add_result(database, id, position, result);
      },
      [this, write = order.write, is_success = line.result->is_success](const Sentence& failure) {
        if (failure.empty()) { ++(is_success ? counts_.completed : counts_.failed); }
        tell(batch::WriteEnded{write, failure});
      });
}

void PumpLoop::perform(const batch::StoreMemory& order) {
  writes_.add([id = batches_.at(order.batch).id, memory = order.memory](
                  jobs::Database& database) { jobs::keep_memory(database, id, memory); },
              [this, write = order.write](const Sentence& failure) {
                tell(batch::WriteEnded{write, failure});
              });
}

void PumpLoop::perform(const batch::EndBatch& order) {
  const std::string id = batches_.at(order.batch).id;
  writes_.add(
      [id, ending = status_after(order.ending),
       progress = last_progress_json(order.progress)](jobs::Database& database) {
        jobs::begin_finalizing(database, id, ending, progress, http::unix_time_s());
      },
      [this, id, write = order.write](const Sentence& failure) {
        if (!failure.empty()) { return tell(batch::WriteEnded{write, failure}); }
        on_end_(id);  // the pump hears of it by remove(), so that progress() lasts until then
      });
}

openai::BatchProgress shown_progress(const batch::Progress& progress) {
  openai::BatchProgress shown{progress.lines_per_second, progress.seconds_left, progress.trouble};
  for (const batch::Share& share : progress.members) {
    shown.members.push_back({.name = share.name,
                             .model = share.model,
                             .lines = share.lines,
                             .state = std::string(to_string(share.state)),
                             .reason = share.reason,
                             .agreed = share.agreed,
                             .compared = share.compared});
  }
  return shown;
}

std::string last_progress_json(const batch::Progress& progress) {
  openai::JsonWriter out;
  out.begin_object().member("lines_per_second", progress.lines_per_second);
  out.key("members").begin_array();
  for (const batch::Share& share : progress.members) {
    out.begin_object().member("name", share.name).member("model", share.model);
    out.member("state", to_string(share.state));
    out.member("agreed", share.agreed).member("compared", share.compared);
    if (!share.reason.empty()) { openai::write_sentence(out.key("reason"), share.reason); }
    out.end_object();
  }
  return out.end_array().end_object().take();
}

openai::BatchProgress parse_last_progress(std::string_view json) {
  constexpr std::size_t kValuesMax = 100'000;
  constexpr std::uint64_t kCountMax = std::numeric_limits<std::uint32_t>::max();
  openai::JsonReader reader(json, {.values = kValuesMax});
  const openai::Field root = reader.root();
  openai::BatchProgress progress{root["lines_per_second"].if_number().value_or(0)};
  progress.cut_off = root["cut_off"].whole_number(0, kCountMax).value_or(0);
  progress.unusable = root["unusable"].whole_number(0, kCountMax).value_or(0);
  for (const openai::Field& member : root["members"].items(kValuesMax)) {
    const openai::Field reason = member["reason"];
    progress.members.push_back(
        {.name = std::string(member["name"].text().value_or("")),
         .model = std::string(member["model"].text().value_or("")),
         .state = std::string(member["state"].text().value_or("")),
         .reason = reason.exists() ? openai::read_sentence(reason) : Sentence(),
         .agreed = member["agreed"].whole_number(0, kCountMax).value_or(0),
         .compared = member["compared"].whole_number(0, kCountMax).value_or(0)});
  }
  return progress;
}

}  // namespace murmur::daemon
