#include "node/queueing/service_times.h"

#include <algorithm>
#include <cmath>

#include "base/result.h"

namespace murmur::queueing {
namespace {

/// Weight of the newest measurement: about the last ten jobs count.
constexpr double kWeight = 0.2;

void blend(std::optional<Duration>& average, Duration measured) {
  if (!average) {
    average = measured;
    return;
  }
  const double blended = (1 - kWeight) * static_cast<double>(average->count()) +
                         kWeight * static_cast<double>(measured.count());
  average = Duration(static_cast<std::int64_t>(blended));
}

}  // namespace

void ServiceTimes::record(JobClass job_class, Duration service_time) {
  blend(by_class_[static_cast<std::size_t>(job_class)], service_time);
  blend(overall_, service_time);
}

std::optional<Duration> ServiceTimes::estimate(JobClass job_class) const {
  const auto& own = by_class_[static_cast<std::size_t>(job_class)];
  return own ? own : overall_;
}

double offered_load(std::uint32_t layers, std::uint32_t fan_out, double arrival_rate_per_s,
                    Duration service_time_mean) {
  MURMUR_ASSERT(arrival_rate_per_s >= 0);
  MURMUR_ASSERT(service_time_mean >= Duration::zero());
  const double jobs_per_prompt = (fan_out + 1.0) * layers + 1.0;
  return to_seconds(service_time_mean) * jobs_per_prompt * arrival_rate_per_s;
}

namespace {

constexpr double kJobWeight = 0.1;  // of the newest job: about the last twenty count
constexpr std::uint32_t kReadTokensMin = 32;
constexpr std::uint32_t kWrittenTokensMin = 8;
constexpr Duration kLately = std::chrono::seconds(2);
constexpr double kBreak = 2;

/// A job counts by its tokens, so a short or cold first one soon fades. `seen` sums them.
void blend(double& average, double& seen, std::uint32_t tokens, Duration time) {
  constexpr double kUsualTokens = 64;
  if (time <= Duration::zero()) { return; }
  seen += tokens;
  const double weight = std::max(tokens / seen, kJobWeight * std::min(tokens / kUsualTokens, 1.0));
  average = (1 - weight) * average + weight * tokens / to_seconds(time);
}

}  // namespace

void TokenSpeeds::begin() {
  decode_before_ = decode_;
  tokens_lately_ = 0;
  time_lately_ = Duration::zero();
}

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
  if (prompt_tokens >= kReadTokensMin) {
    blend(prefill_, tokens_read_, prompt_tokens, prefill_time);
  }
  if (completion_tokens > kWrittenTokensMin) {  // the first token is part of the prefill
    blend(decode_, tokens_written_, completion_tokens - 1, decode_time);
    decode_before_ = decode_;
  }
  decode_ = decode_before_;
  best_decode_ = std::max(best_decode_, decode_);
}

TokenSpeeds TokenSpeeds::after(Duration idle) const {
  constexpr Duration kForgottenAfter = std::chrono::minutes(10);
  TokenSpeeds speeds = *this;
  if (idle > kForgottenAfter) { speeds.decode_ = std::max(decode_, best_decode_); }
  return speeds;
}

void ArrivalRate::record(Instant now, double amount) {
  weight_ = per_second(now) + amount / to_seconds(memory_);
  updated_at_ = now;
}

double ArrivalRate::per_second(Instant now) const {
  return weight_ * std::exp(-to_seconds(now - updated_at_) / to_seconds(memory_));
}

}  // namespace murmur::queueing
