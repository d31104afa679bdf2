#include "node/batch/terms.h"

namespace murmur::batch {

std::string_view to_string(Models models) {
  switch (models) {
    case Models::Agreeing: return "agreeing";
    case Models::Any: return "any";
    case Models::Best: return "best";
  }
  return {};
}

std::optional<Models> models_from(std::string_view name) {
  for (const Models models : {Models::Agreeing, Models::Any, Models::Best}) {
    if (to_string(models) == name) { return models; }
  }
  return std::nullopt;
}

std::string_view to_string(MemberState state) {
  switch (state) {
    case MemberState::Working: return "working";
    case MemberState::Sampling: return "sampling";
    case MemberState::LeftOut: return "left_out";
    case MemberState::Busy: return "busy";
    case MemberState::Away: return "away";
  }
  return {};
}

}  // namespace murmur::batch
