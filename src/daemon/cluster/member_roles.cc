#include "daemon/cluster/member_roles.h"

#include <algorithm>
#include <cmath>
#include <optional>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "answers/trace/trace.h"
#include "answers/tuning.h"
#include "answers/votes/asked.h"
#include "base/say.h"
#include "cluster/membership/node_meta.h"
#include "models/catalogue.h"

namespace murmur::daemon {
namespace {

constexpr std::uint32_t kFirstQuestions = moa::kTuning.exam.round * moa::kWantedCount;

bool has_model(const Helper& helper) { return !helper.view->model.empty(); }

bool is_in_first_round(const Helper& helper) {
  return has_model(helper) && helper.view->exam == "open" && helper.exam_answers < kFirstQuestions;
}

/// Returns the parameters that a device gets through in a second, whatever its model; 0: not known.
/// A row of a batch is read and then answered, so both speeds count.
double power_of(const http::PeerView& device) {
  return static_cast<double>(device.parameters) *
         std::sqrt(device.prefill_tokens_per_s * device.decode_tokens_per_s);
}

/// Returns the percentage of a batch that `helper` would take beside the members that have `model`,
/// in steps of five. Returns nothing if a speed is not known.
std::optional<std::uint64_t> batch_percent(const Helper& helper, std::span<const Helper> all,
                                           const std::string& model) {
  double sum = 0;
  for (const Helper& other : all) {
    if (&other != &helper && other.model != model) { continue; }
    if (power_of(*other.view) <= 0) { return std::nullopt; }
    sum += power_of(*other.view);
  }
  return 5 * std::clamp<std::uint64_t>(
                 static_cast<std::uint64_t>(std::lround(20 * power_of(*helper.view) / sum)), 1, 19);
}

/// Returns the kinds of questions in which a member has this role.
std::vector<Sentence> kinds_with_role(const http::PeerView& member, std::string_view role) {
  std::vector<Sentence> kinds;
  for (const moa::Wanted kind : moa::kKinds) {
    const auto skill =
        std::ranges::find(member.skills, moa::in_words(kind), &http::SkillView::kind);
    if (skill != member.skills.end() && skill->role == role) {
      kinds.push_back(moa::say_kind(kind));
    }
  }
  return kinds;
}

Sentence what_it_adds(const Helper& helper, const Helper& best, std::span<const Helper> all) {
  if (!has_model(helper)) { return say("adds_no_model"); }
  if (helper.model == best.model && std::ranges::count(all, best.model, &Helper::model) > 1) {
    const auto percent = batch_percent(helper, all, best.model);
    return percent ? say("adds_equal", *percent) : say("adds_equal_unmeasured");
  }
  if (is_in_first_round(helper)) {
    return say("adds_untested", helper.exam_answers, kFirstQuestions);
  }
  if (helper.exam_answers == 0) { return say("adds_unexamined"); }
  const std::vector<Sentence> kinds = kinds_with_role(*helper.view, "answers");
  if (2 * kinds.size() > moa::kWantedCount) { return say("adds_most"); }
  if (!kinds.empty()) { return say("adds_kinds", kinds); }
  // In a tie, the asked device answers although another one is a little ahead.
  const Helper& writer = *std::ranges::max_element(all, {}, [&](const Helper& it) {
    return std::tuple(&it != &helper, kinds_with_role(*it.view, "answers").size(), &it == &best);
  });
  const std::string& name = writer.view->display_name;
  const bool votes = !kinds_with_role(*helper.view, "votes").empty();
  return votes ? say("adds_votes", name) : say("adds_standby", name);
}

void tell_of_guesses(const Helper& helper, const Helper& best, std::span<const Helper> all) {
  using membership::Guessing;
  const auto writer = std::ranges::find_if(all, [&](const Helper& it) {
    return &it != &helper && it.model == best.model &&
           Guessing{it.view->guessing} != Guessing::None;
  });
  http::PeerView& view = *helper.view;
  if (writer == all.end() || view.own_work_only || view.prompts_withheld) { return; }
  if (may_guess(Guessing{view.guessing}, view.parameters, writer->view->parameters)) {
    view.adds = say("adds_guesses", view.adds, writer->view->display_name);
  }
}

}  // namespace

void describe_roles(std::span<const Helper> helpers) {
  if (helpers.size() < 2) { return; }
  const Helper& best = *std::ranges::max_element(helpers, {}, [](const Helper& it) {
    return std::pair(has_model(it) && !it.view->outvoted, it.strength);
  });
  const auto generation = [](const Helper& it) { return it.view->engine_generation; };
  const Helper& newest = *std::ranges::max_element(helpers, {}, generation);
  for (const Helper& helper : helpers) {
    const bool is_older = generation(helper) < generation(newest);
    if (!has_model(best) && !is_older) { continue; }
    helper.view->adds = what_it_adds(helper, best, helpers);
    const auto limits = models::architecture_for(&helper == &best ? best.view->model : "");
    if (limits.has_large_state) { helper.view->adds = say("adds_recurrent", helper.view->adds); }
    if (limits.has_experts) { helper.view->adds = say("adds_experts", helper.view->adds); }
    if (is_older) {
      helper.view->could_add = say("could_upgrade", newest.view->display_name);
    } else {
      tell_of_guesses(helper, best, helpers);
    }
  }
}

}  // namespace murmur::daemon
