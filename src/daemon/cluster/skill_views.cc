#include "daemon/cluster/skill_views.h"

#include <algorithm>
#include <functional>
#include <vector>

#include "answers/run/plan.h"
#include "base/rng.h"

namespace murmur::daemon {
namespace {

const char* exam_in_words(node::ExamState state) {
  if (state == node::ExamState::Off) { return "off"; }
  return state == node::ExamState::Open ? "open" : "done";
}

}  // namespace

SkillViews::SkillViews(const node::NodeCore& core, Instant now)
    : core_(core),
      examinees_(core.examiner().examinees(now)) {
  const moa::Plan usual;
  for (const document::Script script : core.members().scripts()) {
    Rng rng(0);
    std::vector<moa::Member> members = core.members().available(now, {}, script, rng);
    for (moa::Member& member : members) {
      member.seconds -= member.wait_seconds;
      member.busy = false;
    }
    for (const moa::Wanted kind : moa::kKinds) {
      const std::vector<std::size_t> panel =
          choose_panel(members, kind, usual.fan_out, usual.strategy.effort, false);
      for (std::size_t place = 0; place < panel.size(); ++place) {
        places_[{members[panel[place]].source().node, {kind, script}}] = place;
      }
    }
  }
}

http::SkillView SkillViews::view_of(const moa::Source& member, moa::Topic topic,
                                    const moa::Skill& skill) const {
  const bool is_examined = skill.exam.answers > 0;
  http::SkillView view{.kind = std::string(moa::in_words(topic.kind)),
                       .accuracy = is_examined ? core_.reliability().accuracy_in_exam(member, topic)
                                               : skill.accuracy,
                       .checked = skill.checked,
                       .examined = skill.exam.answers,
                       .passed = skill.exam.right,
                       .judged = skill.verdicts.answers,
                       .script = std::string(to_string(topic.script))};
  if (const auto place = places_.find({member.node, topic}); place != places_.end()) {
    view.role = place->second == 0 ? "answers" : "votes";
  }
  return view;
}

void SkillViews::rate(const moa::Source& member, http::PeerView& view) const {
  const moa::Reliability& reliability = core_.reliability();
  for (const document::Script script : core_.members().scripts()) {
    const moa::Skills skills = reliability.of(member, core_.members().own_source(), script);
    auto& views = script == document::Script::Latin ? view.skills : view.other_scripts;
    for (const moa::Wanted kind : moa::kKinds) {
      const moa::Skill& skill = skills[kind];
      if (skill.checked + skill.exam.answers + skill.verdicts.answers == 0) { continue; }
      views.push_back(view_of(member, {kind, script}, skill));
    }
  }
  std::ranges::stable_sort(view.skills, std::greater(), &http::SkillView::accuracy);
  view.exam = exam_in_words(core_.examiner().state_of(member, examinees_));
  view.outvoted = reliability.claim_of(member) == moa::Claim::Refuted;
}

}  // namespace murmur::daemon
