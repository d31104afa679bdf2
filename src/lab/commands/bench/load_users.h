#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cli/ask/answer_reader.h"
#include "cli/demo/local_nodes.h"
#include "lab/sim/load_plan.h"
#include "net/http_client.h"

namespace murmur::study {

/// The questions of the users.
struct LoadQuestions {
  std::vector<std::string> prompts;  ///< used in turn; not empty
  std::optional<std::uint32_t> max_tokens;
};

/// How a user's prompt ended.
struct PromptEnd {
  enum class How { Answered, Refused, Failed, BrokenOff } how = How::Failed;
  std::string failure;  ///< the reason for Failed
  /// The generations for it: each one's node, counted from 0, and its seconds.
  std::vector<std::pair<std::size_t, double>> services;
};

/// The users of all nodes; each may have any number of running prompts.
class LoadUsers {
 public:
  /// All arguments must outlive this object.
  LoadUsers(cli::CommandContext& command, const cli::LocalNodes& nodes, const sim::LoadPlan& plan,
            const LoadQuestions& questions)
      : command_(command),
        nodes_(nodes),
        plan_(plan),
        questions_(questions) {}

  /// Runs one prompt of the user of node `node` to its end. This object must outlive it.
  [[nodiscard]] boost::asio::awaitable<PromptEnd> ask(std::size_t node);
  [[nodiscard]] std::size_t under_way() const { return clients_.size(); }
  /// Ends all running prompts at once, and all later ones immediately.
  void break_off();

 private:
  [[nodiscard]] net::HttpRequest next_request();

  cli::CommandContext& command_;
  const cli::LocalNodes& nodes_;
  const sim::LoadPlan& plan_;
  const LoadQuestions& questions_;
  std::set<net::HttpClient*> clients_;
  std::size_t asked_ = 0;
  bool broken_off_ = false;
};

}  // namespace murmur::study
