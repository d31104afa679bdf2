#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "answers/prompt/generation.h"
#include "base/result.h"
#include "base/time.h"

namespace murmur::engine {

/// The event after the text of an answer.
enum class ScriptEnd {
  Stop,    ///< the job completes
  Length,  ///< the job completes, cut at its limit
  Fail,    ///< the job fails with `message`
  Hang,    ///< nothing more; only a cancellation ends the job
  Crash,   ///< the engine is lost with all its jobs, and is ready again after `restart`
};

/// One rule of a script: which prompts it answers, and how.
struct ScriptRule {
  std::string when;  ///< text in the last user message; empty: any
  std::string answer;
  bool echo = false;  ///< answer with the last user message as the model would read it
  ScriptEnd end = ScriptEnd::Stop;
  std::string message;      ///< for Fail
  Duration ttft{0};         ///< from the start to the first token
  double tokens_per_s = 0;  ///< 0: all at once
  Duration restart{0};      ///< for Crash: how long the engine is away
  /// For the answer's first token, if the request asks for log-probabilities.
  std::vector<prompt::TokenOdds> odds = {};
};

/// Answers and timings for an engine without a model.
struct Script {
  std::string model = "scripted";
  std::uint32_t context_tokens = 4096;
  bool aggregates = true;  ///< it joins proposals, as well as its rules do
  /// The jobs' durations, in the order in which the jobs start, repeated after the last one. The
  /// text then comes in one piece at the end. Empty: the rules set the timing.
  std::vector<Duration> service_times;
  std::vector<ScriptRule> rules;

  /// Returns the first rule that matches; null if none does.
  [[nodiscard]] const ScriptRule* match(std::string_view last_user_message) const;
};

/// Parses a script in JSON:
///
///   {"model": "tiny-1b", "context_tokens": 4096, "aggregates": false,
///    "defaults": {"tokens_per_s": 50, "ttft_ms": 100},
///    "rules": [{"when": "capital", "answer": "Paris."},
///              {"when": "slow", "answer": "well ...", "tokens_per_s": 2},
///              {"when": "broken", "answer": "half an", "fail": "out of memory"},
///              {"when": "boom", "crash": true, "restart_ms": 500},
///              {"echo": true}]}
///
/// Instead of the rules' timings, "service_ms" at the top lists the durations of successive jobs,
/// for queueing experiments: {"service_ms": [100, 87.5, 240], "rules": [{"answer": "yes"}]}.
///
/// A rule may have: "when"; "answer" or "echo"; at most one of "finish" ("stop", "length"), "fail"
/// (message), "hang" and "crash" (true), which follows the answer; "tokens_per_s", "ttft_ms" and
/// "restart_ms", also in "defaults"; "odds", such as {"Yes": 0.9, "No": 0.1}. Anything else is an
/// error that names its place.
[[nodiscard]] Result<Script> parse_script(std::string_view json);
/// Reads a script from a file; the error names the file.
[[nodiscard]] Result<Script> load_script(const std::string& path);

}  // namespace murmur::engine
