#pragma once

#include <string>
#include <vector>

#include "answers/trust/panel.h"

namespace murmur::moa::test {

/// Returns members with these accuracies for any question, each with a model of its own. The first
/// is this node.
inline std::vector<Member> members_with(const std::vector<double>& accuracies) {
  std::vector<Member> members;
  for (const double accuracy : accuracies) {
    Member member{NodeId{members.size() + 1}, "node-" + std::to_string(members.size() + 1)};
    member.own = members.empty();
    member.model = member.name;
    member.seconds = 10;
    for (const Wanted kind : {Wanted::Anything, Wanted::Fact, Wanted::Number, Wanted::Option}) {
      member.skills[kind] = {accuracy, 5000, 5000};
    }
    members.push_back(std::move(member));
  }
  return members;
}

}  // namespace murmur::moa::test
