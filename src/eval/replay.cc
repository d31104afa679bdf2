#include "eval/replay.h"

#include <algorithm>
#include <map>
#include <memory>
#include <string_view>
#include <utility>
#include <variant>

#include "base/assert.h"
#include "moa/run/run.h"
#include "moa/trust/repeat_filter.h"

namespace murmur::eval {
namespace {

constexpr double kUsualSeconds = 1;  // if it is not known how long a model took

/// Plays one run: proposals end when the recorded model would have finished them.
class Player {
 public:
  Player(const RecordedQuestion& question, moa::Run& run, std::vector<moa::Member> members)
      : question_(question),
        run_(run),
        members_(std::move(members)) {}

  Replayed play() {
    while (true) {
      if (!run_.due(now_)) {
        wait();
        continue;
      }
      ends_.clear();
      run_.close_layer();
      moa::Step step = run_.next(now_, {.members = members_});
      if (const auto* ask = std::get_if<moa::Ask>(&step)) {
        open(*ask);
      } else if (const auto* task = std::get_if<moa::Generate>(&step)) {
        write(*task);
      } else {
        return finish(step);
      }
    }
  }

 private:
  void open(const moa::Ask& ask) {
    run_.open_layer(ask.members, now_, ask);
    for (std::size_t seat = 0; seat < ask.members.size(); ++seat) {
      const RecordedAnswer& answer = begin(ask.members[seat].node.value);
      ends_.push_back({now_ + from_seconds(answer.seconds.value_or(kUsualSeconds)), seat, &answer});
    }
  }

  void write(const moa::Generate& task) {
    const auto own = std::ranges::find(members_, true, &moa::Member::own);
    MURMUR_ASSERT(task.path == moa::AnswerPath::Alone);  // no other text is recorded
    const RecordedAnswer& text = begin(own->node.value);
    run_.begin_text(task, own->name);
    run_.text_started(now_);
    now_ = now_ + from_seconds(text.seconds.value_or(kUsualSeconds));
    said_ += run_.push_text(text.text, now_);
    run_.end_text({});
  }

  void wait() {
    const auto next = std::ranges::min_element(ends_, {}, &End::at);
    if (next == ends_.end() || next->at >= run_.deadline()) {
      now_ = run_.deadline();
      return;
    }
    const End end = *next;
    ends_.erase(next);
    now_ = end.at;
    const std::string_view taken = run_.append(end.seat, end.answer->text, now_);
    if (run_.shows_layer()) { said_ += run_.show(taken, now_); }
    if (run_.pending(end.seat)) { run_.end(end.seat, {}, now_); }
  }

  Replayed finish(const moa::Step& step) {
    result_.seconds = to_seconds(now_ - Instant());
    if (const auto* last = std::get_if<moa::Answer>(&step)) {
      result_.right = is_right(said_ + last->text, question_);
      result_.path = to_string(last->path);
    } else {
      result_.path = to_string(std::get<Failure>(step).kind);
    }
    return result_;
  }

  /// Returns the model's next answer to the question, or its first one again, and counts it.
  const RecordedAnswer& begin(std::size_t model) {
    const auto& answers = question_.answers[model];
    const RecordedAnswer& answer = answers[begun_[model]++ % answers.size()];
    ++result_.texts;
    result_.tokens += answer.tokens;
    return answer;
  }

  struct End {
    Instant at;
    std::size_t seat;
    const RecordedAnswer* answer;
  };
  const RecordedQuestion& question_;
  moa::Run& run_;
  std::vector<moa::Member> members_;
  std::vector<End> ends_;
  std::map<std::size_t, std::size_t> begun_;  // how many texts each model has begun
  Instant now_;
  std::string said_;
  Replayed result_;
};

double mean_seconds(const Recording& recording, std::size_t model) {
  double sum = 0;
  for (const RecordedQuestion& question : recording.questions) {
    sum += question.answers[model].front().seconds.value_or(kUsualSeconds);
  }
  return sum / static_cast<double>(recording.questions.size());
}

std::vector<moa::Member> members_of(const Recording& recording, std::size_t asked) {
  std::vector<moa::Member> members;
  for (std::size_t model = 0; model < recording.models.size(); ++model) {
    const auto& [name, hash, aggregates, parameters] = recording.models[model];
    members.push_back({.node = NodeId{model},
                       .name = name,
                       .own = model == asked,
                       .model = hash.empty() ? name : hash,
                       .parameters = parameters > 0 ? parameters : moa::parameters_in(name),
                       .seconds = mean_seconds(recording, model)});
  }
  return members;
}

}  // namespace

bool can_replay(const moa::Strategy& strategy) { return strategy.chooses_members; }

std::vector<Replayed> replay(const Recording& recording, std::size_t asked,
                             const Setting& setting) {
  MURMUR_ASSERT(can_replay(setting.strategy));
  const moa::Plan plan{.strategy = setting.strategy,
                       .layers = setting.layers,
                       .fan_out = setting.fan_out,
                       .layer_deadline = std::chrono::hours(24)};  // as live nodes get it in eval
  moa::RepeatFilter repeats;
  moa::Reliability reliability;
  std::vector<moa::Member> members = members_of(recording, asked);
  std::vector<Replayed> replayed;
  for (const RecordedQuestion& question : recording.questions) {
    for (moa::Member& member : members) { member.rate(reliability); }
    auto conversation = std::make_shared<const prompt::Conversation>(
        1, prompt::Message{prompt::Role::User, question.question.prompt});
    moa::Run run(RunId{replayed.size() + 1}, plan, std::move(conversation), {}, Instant());
    replayed.push_back(Player(question, run, members).play());
    reliability.record(run.asked().wanted, repeats.apply(run.asked(), run.opinions()));
  }
  return replayed;
}

}  // namespace murmur::eval
