#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "answers/prompt/custody.h"

namespace murmur::prompt {

/// Leads an engine through its node to the engines of other members.
struct Tickets {
  std::string place = {};               ///< the node's socket
  std::vector<std::string> words = {};  ///< one for each member, without commas or spaces

  friend bool operator==(const Tickets&, const Tickets&) = default;
};

/// The other engines that take part in a job.
struct Helpers {
  Tickets partners = {};  ///< may help to read its prompt
  Tickets guessers = {};
  Tickets holders = {};  ///< may have its state
  Tickets writer = {};   ///< if set, the job is to help that engine, and nothing else

  friend bool operator==(const Helpers&, const Helpers&) = default;
};

/// All that a node tells its engine about a job, beside the request. A member is told the custody.
struct JobContext {
  Custody custody = {.asker = Asker::Member};
  Helpers helpers = {};
  bool is_background = false;  ///< the engine may drop its prompt as soon as it is cancelled

  friend bool operator==(const JobContext&, const JobContext&) = default;
};

inline constexpr const char* kContextHeader = "Murmur-Context";

/// Returns the header's value: a word `name=value` for each field that differs from its default.
[[nodiscard]] std::string to_header(const JobContext& context);
/// Reads that. A field whose word is missing or invalid keeps its default.
[[nodiscard]] JobContext context_from(std::string_view header);

}  // namespace murmur::prompt
