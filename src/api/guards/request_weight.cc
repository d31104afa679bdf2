#include "api/guards/request_weight.h"

#include <algorithm>
#include <initializer_list>
#include <string_view>

namespace murmur::openai {
namespace {

/// With this size, the largest body that a node accepts by default fits into its empty queue.
constexpr std::size_t kTextBytesPerGeneration = 64U << 10U;
constexpr std::size_t kTextsPerGeneration = 64;

/// A list that contains numbers is one prompt, as tokens.
std::size_t prompts_in(const Field& prompt) {
  if (!prompt.is_list()) { return 1; }
  const auto entries = prompt.items(prompt.size());
  const bool is_one = std::any_of(entries.begin(), entries.end(),
                                  [](const Field& entry) { return entry.if_number().has_value(); });
  return is_one ? 1 : entries.size();
}

std::size_t texts_in(const Field& body) {
  std::size_t most = 1;
  for (const std::string_view name : {"input", "content", "documents", "texts"}) {
    const Field texts = body[name];
    if (texts.is_list() && texts.size() == 0) { texts.complain("must have at least one text"); }
    most = std::max(most, prompts_in(texts));
  }
  return most;
}

std::size_t answers_in(const Field& body) {
  constexpr double kMost = 1'000'000;  // more than any queue holds
  const double asked =
      std::max(body["n"].if_number().value_or(1), body["n_cmpl"].if_number().value_or(1));
  return static_cast<std::size_t>(std::clamp(asked, 1., kMost));
}

std::size_t quotient_up(std::size_t amount, std::size_t unit) { return (amount + unit - 1) / unit; }

}  // namespace

std::size_t count_generations(const Field& body, ApiFormat api_format, std::size_t body_bytes) {
  if (!body.is_object()) { return 1; }
  if (api_format == ApiFormat::Whole) {
    return std::max({quotient_up(body_bytes, kTextBytesPerGeneration),
                     quotient_up(texts_in(body), kTextsPerGeneration), std::size_t{1}});
  }
  const bool takes_list = api_format == ApiFormat::Text || api_format == ApiFormat::Native;
  const std::size_t prompts = takes_list ? prompts_in(body["prompt"]) : 1;
  return std::max<std::size_t>(1, prompts) * answers_in(body);
}

}  // namespace murmur::openai
