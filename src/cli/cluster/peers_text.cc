#include "cli/cluster/peers_text.h"

#include <algorithm>
#include <cstdint>

#include "cli/terminal/units.h"

namespace murmur::cli {
namespace {

class LendingText {
 public:
  LendingText(const http::ClusterView& view, bool for_programs)
      : view_(view),
        for_programs_(for_programs) {}

  [[nodiscard]] std::string of_head(const http::PeerView& head) const {
    const std::string model =
        (head.model.empty() ? "the model" : head.model) + " of " + name_of(head.name);
    if (head.missing_bytes > 0) {
      return model + " waits for " + bytes_text(head.missing_bytes) + " more memory";
    }
    std::string parts;
    for (const http::ShareView& share : head.stands_on) {
      parts += (parts.empty() ? "" : ", ") + name_of(share.member) + " (" +
               counted(share.layers, "layer") + ")";
    }
    return parts.empty() ? parts : model + " stands on " + parts;
  }

  [[nodiscard]] std::string of_lender(const http::PeerView& lender) const {
    if (!lender.lending) { return {}; }
    const auto& lease = lender.lending->lease;
    if (!lease) {
      return name_of(lender.name) + " offers " + bytes_text(lender.lending->offer_bytes) +
             " of memory";
    }
    return name_of(lender.name) + " lends " + bytes_text(lease->bytes) + " to " +
           name_of(lease->member) + " for " + counted(lease->layers, "layer");
  }

 private:
  [[nodiscard]] std::string name_of(const std::string& name) const {
    const auto member = std::ranges::find(view_.members, name, &http::PeerView::name);
    if (member == view_.members.end()) { return "an unknown member"; }
    return for_programs_ || member->display_name.empty() ? name : member->display_name;
  }

  const http::ClusterView& view_;
  bool for_programs_;
};

}  // namespace

std::vector<std::string> lending_lines(const http::ClusterView& view, bool for_programs) {
  const LendingText text(view, for_programs);
  std::vector<std::string> lines;
  lines.reserve(2 * view.members.size());
  for (const http::PeerView& member : view.members) { lines.push_back(text.of_head(member)); }
  for (const http::PeerView& member : view.members) { lines.push_back(text.of_lender(member)); }
  std::erase(lines, "");
  return lines;
}

namespace {

using http::SkillView;

/// With fewer answers, an estimate is little more than a guess.
constexpr std::uint64_t kRatedAnswersMin = 6;
constexpr double kGoodAccuracyMin = 0.6;
constexpr const char* kInExam = "exam...";

bool is_in_exam(const http::PeerView& member) {
  return member.exam == "open" && (member.state == "alive" || member.state == "suspect");
}

bool is_rated(const SkillView& skill) {
  return skill.examined + skill.checked + skill.judged >= kRatedAnswersMin;
}

bool is_good(const SkillView& skill) {
  // An estimate starts from the model's size, and may still be high after a few failures.
  const bool mostly_failed =
      skill.examined > skill.checked + skill.judged && 2 * skill.passed < skill.examined;
  return is_rated(skill) && skill.accuracy >= kGoodAccuracyMin && !mostly_failed;
}

std::string accuracy_text(const SkillView& skill) { return decimal(100 * skill.accuracy, 0) + "%"; }

}  // namespace

std::string best_skill_text(const http::PeerView& member) {
  if (member.outvoted) { return "(outvoted)"; }
  const auto best = std::ranges::find_if(member.skills, is_good);
  if (best != member.skills.end()) { return best->kind + " " + accuracy_text(*best); }
  if (is_in_exam(member)) { return kInExam; }
  return std::ranges::any_of(member.skills, is_rated) ? "(weak)" : "-";
}

Table skills_table(const std::vector<http::PeerView>& members,
                   const std::vector<std::string>& names) {
  using enum Table::Align;
  Table table({{"name", Left},
               {"kind", Left},
               {"script", Left},
               {"right", Right},
               {"exam", Right},
               {"compared", Right},
               {"judged", Right},
               {"role", Left}});
  for (std::size_t i = 0; i < members.size(); ++i) {
    const http::PeerView& member = members[i];
    for (const auto* const skills : {&member.skills, &member.other_scripts}) {
      for (const SkillView& skill : *skills) {
        table.add({names[i], skill.kind, skill.script, accuracy_text(skill),
                   std::to_string(skill.passed) + "/" + std::to_string(skill.examined),
                   std::to_string(skill.checked), std::to_string(skill.judged), skill.role});
      }
    }
    if (is_in_exam(member) || (member.skills.empty() && member.other_scripts.empty())) {
      table.add({names[i], is_in_exam(member) ? kInExam : "-", "", "", "", "", "", ""});
    }
    if (const auto& help = member.call_help) {
      const std::string of_all = "/" + std::to_string(help->examined);
      table.add({names[i], "calls alone", "", "", std::to_string(help->passed_without) + of_all, "",
                 "", help->is_on ? "" : "in use"});
      table.add({names[i], "calls helped", "", "", std::to_string(help->passed) + of_all, "", "",
                 help->is_on ? "in use" : ""});
    }
  }
  return table;
}

}  // namespace murmur::cli
