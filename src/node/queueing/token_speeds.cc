#include "node/queueing/token_speeds.h"

namespace murmur::queueing {
namespace {

constexpr double kJobWeight = 0.1;  // of the newest job: about the last twenty count
constexpr std::uint32_t kTokensMin = 8;
constexpr Duration kLately = std::chrono::seconds(2);
constexpr double kBreak = 2;

void blend(double& average, std::uint32_t tokens, Duration time) {
  if (tokens < kTokensMin || time <= Duration::zero()) { return; }
  const double speed = tokens / to_seconds(time);
  average = average == 0 ? speed : (1 - kJobWeight) * average + kJobWeight * speed;
}

}  // namespace

void TokenSpeeds::wrote(std::uint32_t tokens, Duration time) {
  tokens_lately_ += tokens;
  time_lately_ += time;
  if (time_lately_ < kLately) { return; }
  const double speed = tokens_lately_ / to_seconds(time_lately_);
  if (speed > kBreak * decode_ || speed < decode_ / kBreak) { decode_ = speed; }
  tokens_lately_ = 0;
  time_lately_ = Duration::zero();
}

void TokenSpeeds::record(std::uint32_t prompt_tokens, Duration prefill_time,
                         std::uint32_t completion_tokens, Duration decode_time) {
  blend(prefill_, prompt_tokens, prefill_time);
  // The first token counts as part of the prefill.
  blend(decode_, completion_tokens > 0 ? completion_tokens - 1 : 0, decode_time);
}

}  // namespace murmur::queueing
