#include "engine/turn_fitting.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

namespace murmur::engine {
namespace {

using TurnCut = openai::TruncatableChat::Cut;

boost::asio::awaitable<bool> cut_fits(TokenCounter& counter, const openai::TruncatableChat& chat,
                                      TurnCut cut, TurnBudget budget) {
  const std::size_t wanted = room_for_answer(budget.context_tokens, chat.max_tokens());
  const std::size_t room = budget.context_tokens - (cut.turns <= 2 ? wanted / 2 : wanted);
  std::string body = openai::body_in_shape(chat.body(cut), budget.shape);
  // A token has at least one byte, and the JSON around a message is longer than a template's marks.
  if (budget.template_tokens && body.size() + *budget.template_tokens <= room) { co_return true; }
  const auto counted = co_await counter.count_request(std::move(body));
  co_return (counted ? *counted : cut.estimated_tokens) <= room;
}

}  // namespace

std::size_t room_for_answer(std::size_t context_tokens, std::optional<std::size_t> max_tokens) {
  constexpr std::size_t kUsualTokens = 512;
  const std::size_t room = std::clamp(kUsualTokens, context_tokens / 8, context_tokens / 4);
  return std::min(room, max_tokens.value_or(room));
}

boost::asio::awaitable<TurnCut> fit_turns(TokenCounter& counter,
                                          const openai::TruncatableChat& chat, TurnBudget budget) {
  const std::vector<TurnCut> cuts = chat.cuts(budget.context_tokens / 4);
  const TurnCut whole = cuts.back();
  if (cuts.size() == 1 || budget.context_tokens == 0) { co_return whole; }
  // Most conversations fit, and need one count. Of a very long one, only the end is counted.
  if (whole.estimated_tokens <= budget.context_tokens) {
    const bool fits = co_await cut_fits(counter, chat, whole, budget);
    if (fits) { co_return whole; }
  }
  std::size_t best = 0;
  while (best + 1 < cuts.size()) {
    const bool fits = co_await cut_fits(counter, chat, cuts[best + 1], budget);
    if (!fits) { break; }
    ++best;
  }
  co_return cuts[best];
}

}  // namespace murmur::engine
