#include "sources.h"

#include <algorithm>
#include <cstdio>
#include <utility>

namespace murmur::guessing {
namespace {

constexpr auto kCallAgainAfter = std::chrono::seconds(3);
constexpr auto kUselessFor = std::chrono::minutes(1);
// A member's share of steps with a right guess: at first, to need no other guesser, and to be kept.
constexpr double kFirstShare = 0.5;
constexpr double kGoodShare = 0.2;
constexpr double kShareMin = 0.02;
/// A model on this device may waste this part of the time, to see whether it has become useful.
constexpr double kTrialShare = 0.015;
constexpr double kCreditMax = 32;
constexpr double kLossMax = 4;  // steps, within one answer
// The tokens that a guesser is sent of a long text, at least; start_in_window() may skip some. The
// writer waits for its own small model.
constexpr std::size_t kMemberWindow = 2048;
constexpr std::size_t kOwnWindow = 192;

/// The beginning moves in strides, so that a guesser's cache serves a chat's next turn.
std::span<const Token> end_of(std::span<const Token> text, std::size_t window) {
  const std::size_t stride = window / 2;
  return text.subspan((std::max(text.size(), window) - window) / stride * stride);
}

class OwnText final : public Source {
 public:
  using Source::Source;
  Line draft(const Step& step) override { return line_from_text(step.text); }
  Workshop::Record& record() override { return shop().of_text; }
};

/// Drafts in the target's own time, and so only while that pays.
class OwnModel : public Source {
 public:
  using Source::Source;

  Line draft(const Step& step) final {
    record().credit = std::min(record().credit + kTrialShare, kCreditMax);
    const bool may_try = has_drafted_ ? gain_ > -kLossMax : record().credit > 0;
    const bool is_due = prepare(step) && may_try && !step.is_served && shop().costs.seconds(1) > 0;
    if (!is_due && !shop().is_forced) { return {}; }
    const Clock::time_point began = Clock::now();
    Line line = run(step);
    earn(-std::min(in_steps(to_seconds(Clock::now() - began)), kCreditMax));
    has_drafted_ = true;
    return line;
  }
  void accept(std::size_t checked, std::size_t hits) final {
    earn(static_cast<double>(1 + hits) - in_steps(shop().costs.seconds(1 + checked)));
  }

 protected:
  /// Sees every step. Returns whether it could draft soon enough.
  virtual bool prepare(const Step& step) = 0;
  virtual Line run(const Step& step) = 0;

  /// Returns whether one more token is worth the time to draft and to verify it.
  bool may_grow(const Line& line, const Step& step, double draft_s) {
    constexpr double kNextChance = 0.7;
    if (line.empty() || line.size() >= step.most) { return false; }
    const StepCosts& costs = shop().costs;
    return record().rates.reach_of(line).back() * kNextChance >=
           in_steps(draft_s + costs.seconds(line.size() + 2) - costs.seconds(line.size() + 1));
  }

 private:
  [[nodiscard]] double in_steps(double seconds) const {
    return seconds / std::max(shop().costs.seconds(1), 1e-6);
  }
  void earn(double steps) {
    record().credit += steps;
    if (has_drafted_) { gain_ += steps; }
  }

  bool has_drafted_ = false;
  double gain_ = 0;  // in steps of this answer, without the prefill
};

class OwnHead final : public OwnModel {
 public:
  using OwnModel::OwnModel;
  Workshop::Record& record() override { return shop().of_head; }

 protected:
  bool prepare(const Step& step) override {
    shop().head->follow(step.text, step.written);
    return step.written > 0;
  }
  Line run(const Step& step) override {
    return shop().head->draft(step, [&, began = Clock::now()](const Line& line) {
      const double each_s = to_seconds(Clock::now() - began) / static_cast<double>(line.size());
      return shop().is_forced ? line.size() < step.most : may_grow(line, step, each_s);
    });
  }
};

class SmallModel final : public OwnModel {
 public:
  using OwnModel::OwnModel;
  Workshop::Record& record() override { return shop().of_small_model; }

 protected:
  bool prepare(const Step& step) override {
    constexpr std::size_t kReadPerWritten = 12;  // so a short answer does not wait for the reading
    if (step.written == 0) { told_ = 0; }
    return end_of(step.text, kOwnWindow).size() <= kReadPerWritten * step.answered;
  }
  Line run(const Step& step) override {
    const std::unique_lock lock(shop().guesser_mutex, std::try_to_lock);
    if (!lock) { return {}; }
    const Vocabulary vocabulary(shop().model);
    Guesser& guesser = *shop().guesser;
    const std::size_t told = std::exchange(told_, step.text.size());
    if (std::exchange(shop().guesser_task, step.task) != step.task || told == 0 ||
        told + kOwnWindow < step.text.size()) {
      guesser.start(vocabulary.pieces_of(end_of(step.text, kOwnWindow)));
    } else {
      guesser.confirm(vocabulary.pieces_of(std::span(step.text).subspan(told)));
    }
    Line line;
    while (guesser.step(1, [] { return true; })) {
      if (guesser.is_behind()) { continue; }
      line = vocabulary.adopted(line_after(guesser.tree(), ""));
      if (!may_grow(line, step, guesser.costs().seconds(1))) { break; }
    }
    return line;
  }

 private:
  std::size_t told_ = 0;  // tokens
};

}  // namespace

std::vector<std::unique_ptr<Source>> own_sources(Workshop& shop) {
  std::vector<std::unique_ptr<Source>> all;
  if (shop.guesses_from_text) { all.push_back(tool_calls(shop)); }
  if (shop.guesses_from_text) { all.push_back(std::make_unique<OwnText>(shop)); }
  if (shop.head) { all.push_back(std::make_unique<OwnHead>(shop)); }
  if (shop.small_model) { all.push_back(std::make_unique<SmallModel>(shop)); }
  return all;
}

Members::Members(Workshop& shop, std::string place, std::vector<std::string> tickets)
    : Source(shop),
      place_(std::move(place)),
      tickets_(std::move(tickets)) {}

void Members::call(std::span<const Token> text) {
  if (call_ || Clock::now() < next_call_at_) { return; }
  const auto useful = std::ranges::find_if(tickets_, [this](const std::string& it) {
    return shop().members[it].useless_until <= Clock::now();
  });
  if (useful == tickets_.end()) { return; }
  std::ranges::rotate(tickets_, useful);
  call_.emplace(place_, tickets_[0])
      .tell(Vocabulary(shop().model).pieces_of(end_of(text, kMemberWindow)));
  told_ = text.size();
  next_call_at_ = Clock::now() + kCallAgainAfter;
  share_ = kFirstShare;
}

Line Members::draft(const Step& step) {
  const bool was_right = step.written > 0 && step.text[step.text.size() - step.written] == drafted_;
  // It need not keep up with another source's hits. One that is still reading has more time.
  if (call_ && (was_right || step.written == 1)) {
    share_ += (call_->has_answered() ? 0.06 : 0.01) * ((was_right ? 1 : 0) - share_);
  }
  const bool is_useless = share_ < kShareMin && !shop().is_forced;
  if (call_ && (is_useless || call_->is_over() || step.text.size() < told_)) {
    std::fprintf(stderr, "guessing: a member is %s\n", is_useless ? "of no use" : "gone or busy");
    if (is_useless) { record().useless_until = Clock::now() + kUselessFor; }
    call_.reset();
    std::ranges::rotate(tickets_, tickets_.begin() + 1);
  }
  call(step.text);
  if (!call_) { return {}; }
  const Vocabulary vocabulary(shop().model);
  call_->tell(
      vocabulary.pieces_of(std::span(step.text).subspan(std::exchange(told_, step.text.size()))));
  Line line = vocabulary.adopted(call_->line(std::chrono::seconds(shop().is_forced ? 10 : 0)));
  drafted_ = line.empty() ? -1 : line[0].piece.token;
  return line;
}

void Members::accept(std::size_t /*checked*/, std::size_t hits) {
  const std::scoped_lock lock(helpers_mutex_);
  if (hits > 0) { helpers_[tickets_[0]] += hits; }
}

bool Members::are_useful() { return call_ && call_->has_answered() && share_ >= kGoodShare; }

std::map<std::string, std::size_t> Members::helpers() {
  const std::scoped_lock lock(helpers_mutex_);
  return helpers_;
}

}  // namespace murmur::guessing
