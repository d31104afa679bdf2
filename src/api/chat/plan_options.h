#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "answers/run/strategy.h"
#include "api/chat/chat_request.h"

namespace murmur::openai {

/// Returns the plan with a request's options in place of its own values.
[[nodiscard]] moa::Plan with_options(moa::Plan plan, const RunOptions& options);

/// An option of a request that would have no effect.
struct UnusedOption {
  std::string_view field;  ///< its name in the `murmur` object
  std::string why;         ///< the rest of a sentence that begins with the option's name
};

/// Returns the first of the options that this plan would ignore. Options that only permit something
/// (`wait_for_all`, `read_ahead`) suit every plan.
[[nodiscard]] std::optional<UnusedOption> unused_option(const moa::Plan& plan,
                                                        const RunOptions& options);

/// The same for the local model, when it reads a request's files alone.
[[nodiscard]] std::optional<UnusedOption> unused_by_local(const RunOptions& options);

/// Returns the plan for a request that names none: a supervisor implies `minions`, unless the
/// node's default has a supervisor.
[[nodiscard]] moa::Plan with_implied_strategy(moa::Plan plan, const RunOptions& options);

}  // namespace murmur::openai
