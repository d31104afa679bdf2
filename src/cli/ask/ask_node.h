#pragma once

#include <boost/asio/io_context.hpp>
#include <string>

#include "base/result.h"
#include "cli/ask/answer_reader.h"
#include "cli/ask/node_address.h"
#include "cli/ask/question.h"
#include "cli/terminal/command_context.h"
#include "cli/terminal/output.h"

namespace murmur::cli {

struct AskFailure {
  std::string message;
  bool unreachable = false;  ///< there was no answer at all
  unsigned status = 0;       ///< of the node's refusal; 0: there was none
  std::string code = {};     ///< in its error object
};

/// Returns why a node refused a request, and what the user can do.
[[nodiscard]] std::string refusal_text(const net::HttpResponse& response);

/// Sends a question to a node and shows the answer as it arrives. Runs the context until the end,
/// so that everything else on it goes on. Breaking off closes the connection, which cancels the
/// request at the node.
[[nodiscard]] Result<Answer, AskFailure> ask_node(AskPlace place, const NodeAddress& node,
                                                  const Question& question, AnswerView& view);

/// Sends a question whenever the context runs, and ignores its answer and errors. Destroying the
/// returned client cancels it.
[[nodiscard]] net::HttpClient ask_in_background(AskPlace place, const NodeAddress& node,
                                                const Question& question);

}  // namespace murmur::cli
