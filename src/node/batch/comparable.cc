#include "node/batch/comparable.h"

#include <cstddef>

#include "answers/votes/asked.h"
#include "answers/votes/final_answer.h"
#include "answers/votes/plain_text.h"
#include "base/trim.h"
#include "node/batch/normal_json.h"

namespace murmur::batch {
namespace {

/// A longer string is prose. Names, addresses and titles are shorter.
constexpr std::size_t kJsonStringBytesMax = 120;

/// Returns the answer without a model's thoughts before it, and without a code fence around it.
std::string_view bare_answer(std::string_view answer) {
  constexpr std::string_view kThoughtsEnd = "</think>";
  constexpr std::string_view kFence = "```";
  const std::size_t thoughts_end = answer.rfind(kThoughtsEnd);
  if (thoughts_end != std::string_view::npos) {
    answer.remove_prefix(thoughts_end + kThoughtsEnd.size());
  }
  answer = trimmed(answer);
  const std::size_t line_end = answer.find('\n');
  if (!answer.starts_with(kFence) || !answer.ends_with(kFence) ||
      line_end == std::string_view::npos) {
    return answer;
  }
  return trimmed(answer.substr(line_end, answer.size() - kFence.size() - line_end));
}

/// Returns the label that the text is. Labels such as "A" and "a", or "C" and "C++", stay apart.
std::optional<std::string> label_named(std::string_view text, std::span<const std::string> labels) {
  const auto loose = [](std::string_view words) {
    return std::string(moa::without_punctuation(moa::plain(words)));
  };
  for (const std::string& label : labels) {
    if (text == label || text == '"' + label + '"') { return label; }
  }
  const std::string wanted = loose(text);
  for (const std::string& label : labels) {
    if (!wanted.empty() && loose(label) == wanted) { return label; }
  }
  return std::nullopt;
}

}  // namespace

std::optional<std::string> comparable(const moa::Asked& asked, std::string_view answer,
                                      std::span<const std::string> labels) {
  const std::string_view bare = bare_answer(answer);
  if (auto label = label_named(bare, labels)) { return label; }
  if (bare.starts_with('{') || bare.starts_with('[')) {
    if (const std::optional<NormalJson> json = normal_json(bare)) {
      if (json->string_bytes_max > kJsonStringBytesMax) { return std::nullopt; }
      return json->form;
    }
  }
  std::optional<std::string> form = moa::final_answer(answer, asked);
  if (!form) { return std::nullopt; }
  return label_named(*form, labels).value_or(*form);
}

std::optional<std::string> comparable(std::string_view question, std::string_view answer,
                                      std::span<const std::string> labels) {
  return comparable(moa::asked_by(question), answer, labels);
}

}  // namespace murmur::batch
