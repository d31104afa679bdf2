// ChatSession: /right and /wrong.
#include <chrono>

#include "api/json/json_writer.h"
#include "cli/ask/node_request.h"
#include "cli/chat/chat_session.h"

namespace murmur::cli {

void ChatSession::judge(bool is_right) {
  if (!last_answer_) { return fail("there is no answer yet"); }
  // The user would take the verdict to be about the question that failed or was stopped.
  if (conversation_.open_question()) { return fail("the last question has no answer; /retry"); }
  if (!last_answer_->report) {
    return fail("the node keeps no answers of the plan local; /plan chooses another one");
  }
  const Result<NodeAddress> node = find_node_(place_);
  if (!node) { return fail(node.error().message); }
  openai::JsonWriter body;
  body.begin_object().member("run", last_answer_->report->run).member("right", is_right);
  net::HttpRequest request = owner_post("/murmur/verdicts", body.end_object().take());
  net::HttpClient client = client_of(place_.context, *node, {.silence = std::chrono::seconds(10)});
  const auto response = fetch(place_, client, with_key(std::move(request), *node));
  if (!response) { return fail("no node answers: " + response.error().message); }
  if (response->status == 200) {
    return note(is_right ? "noted: the last answer was right" : "noted: the last answer was wrong");
  }
  fail(refusal_text(*response));
}

}  // namespace murmur::cli
