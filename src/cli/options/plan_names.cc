#include "cli/options/plan_names.h"

#include <algorithm>

#include "answers/run/strategy.h"

namespace murmur::cli {

std::vector<std::string> plan_names() {
  std::vector<std::string> names;
  for (const moa::Strategy* strategy : moa::kStrategies) { names.emplace_back(strategy->name); }
  std::ranges::sort(names);
  return names;
}

std::string plan_summaries() {
  std::string text;
  for (const std::string& name : plan_names()) {
    text.append(text.empty() ? "" : "; ").append(name).append(": ");
    text.append(moa::strategy_from(name)->summary);
  }
  return text;
}

std::string alternatives(const std::vector<std::string>& words) {
  std::string text;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const bool last = i + 1 == words.size();
    text.append(i == 0 ? "" : last ? " or " : ", ").append(words[i]);
  }
  return text;
}

}  // namespace murmur::cli
