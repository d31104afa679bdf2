#include "ahead.h"

#include <algorithm>
#include <array>
#include <ctime>
#include <utility>

#include "platform/power.h"

namespace murmur::states {
namespace {

constexpr std::size_t kPromptsMax = 4;

std::string local_date(const std::string& format, std::int64_t time_s) {
  const auto time = static_cast<std::time_t>(time_s);
  std::array<char, 100> text{};
  // NOLINTNEXTLINE(concurrency-mt-unsafe): as llama.cpp does; a race costs one reading
  const std::tm* const local = std::localtime(&time);
  return {text.data(), std::strftime(text.data(), text.size(), format.c_str(), local)};
}

}  // namespace

std::string with_new_date(std::string prompt, std::string_view chat_template, std::int64_t then_s,
                          std::int64_t now_s) {
  constexpr std::size_t kHeadBytes = 1000;  // later dates are the user's
  constexpr std::string_view kCall = "strftime_now(";
  std::vector<std::string> formats;
  if (chat_template.find("date_string") != std::string::npos) { formats = {"%d %b %Y"}; }
  for (std::size_t at = 0; (at = chat_template.find(kCall, at)) != std::string::npos;) {
    at += kCall.size();
    const std::string_view rest = chat_template.substr(at);
    if (rest.size() > 1) { formats.emplace_back(rest.substr(1, rest.find(rest[0], 1) - 1)); }
  }
  for (const std::string& format : formats) {
    const std::string old = local_date(format, then_s);
    if (const std::size_t at = prompt.find(old); at < kHeadBytes) {
      return prompt.replace(at, old.size(), local_date(format, now_s));
    }
  }
  return prompt;
}

void ReadingAhead::add(Summary prompt) {
  const std::scoped_lock lock(mutex_);
  prompts_.push_front(std::move(prompt));
  if (prompts_.size() > kPromptsMax) { prompts_.pop_back(); }
}

void ReadingAhead::clear() {
  const std::scoped_lock lock(mutex_);
  prompts_.clear();
}

void ReadingAhead::follow_date() {
  constexpr std::int64_t kRecentS = std::int64_t{48} * 3600;
  const std::int64_t now_s = unix_time_s();
  const std::string today = local_date("%F", now_s);
  if (today == today_ || platform::runs_on_battery()) { return; }
  today_ = today;
  const llama_vocab* const words = llama_model_get_vocab(slots_.model().weights);
  std::vector<Holding> all = slots_.holdings();
  std::ranges::sort(all, {}, [](const Holding& it) { return it.summary.used_at_s; });
  for (const auto& [it, id, slot, is_busy] : all) {
    if (it.label.is_background || it.used_at_s < now_s - kRecentS || it.tokens.empty() ||
        local_date("%F", it.read_at_s) == today || std::ranges::min(it.tokens) < 0) {
      continue;
    }
    const std::string old = common_detokenize(words, it.tokens, true);
    const std::string text = with_new_date(old, chat_template_, it.read_at_s, now_s);
    if (text == old) { continue; }
    add({.tokens = common_tokenize(words, text, false, true),
         .label = it.label,
         .read_at_s = now_s,
         .used_at_s = it.used_at_s});
  }
}

bool ReadingAhead::step(const Read& read) {
  constexpr double kStepS = 0.5;
  follow_date();
  std::unique_lock lock(mutex_);
  if (prompts_.empty()) { return false; }
  const Summary whole = prompts_.front();
  lock.unlock();
  std::uint64_t largest = 0;
  for (const Holding& it : slots_.holdings()) { largest = std::max(largest, it.summary.bytes); }
  // The chat as it is must not be lost for a guess.
  const bool has_room = slots_.store().has_room_for_two(largest);
  const std::size_t present = slots_.present_for(whole);
  bool goes_on = has_room && present + 2 < whole.tokens.size();
  if (goes_on) {
    const auto more = static_cast<std::size_t>(std::clamp(kStepS / slots_.token_s(), 32.0, 256.0));
    Summary part = whole;
    part.tokens.resize(std::min(whole.tokens.size(), present + more));
    read(part);
    goes_on = part.tokens.size() < whole.tokens.size() && slots_.present_for(whole) > present;
  }
  lock.lock();
  if (!goes_on) {
    std::erase_if(prompts_, [&](const Summary& it) { return it.tokens == whole.tokens; });
    std::fprintf(stderr, "states: %s %zu tokens ahead\n", has_room ? "has read" : "no room to read",
                 whole.tokens.size());
  }
  return true;
}

}  // namespace murmur::states
