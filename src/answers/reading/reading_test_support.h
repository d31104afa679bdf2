#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "answers/language/document_test_support.h"
#include "answers/run/run_test_support.h"
#include "answers/trace/reading_report.h"
#include "base/say.h"

// A run with documents among members that reply by rules.
namespace murmur::moa::test {

/// A task as a member sees it.
struct Seen {
  std::string node;
  std::string prompt;  ///< all messages
  bool is_shown;

  [[nodiscard]] bool has(std::string_view words) const { return prompt.find(words) != prompt.npos; }
  [[nodiscard]] bool judges() const { return has("Reply Yes or No."); }
};
struct Reply {
  std::string text;
  double odds = 0;  ///< of the text as the first token; the rest is its opposite. 0: none are sent
  GenerationResult result = {};
};
inline Reply yes_if(bool is_so) { return {"Yes", is_so ? 0.98 : 0.02}; }
inline Reply failing(FailureKind kind) { return {"", 0, {.failure = Failure{kind, "no"}}}; }

/// Returns a text of about 60 parts with these paragraphs spread in it.
inline std::string handbook(const std::vector<std::string>& paragraphs) {
  std::string text = document::test::filler(120);
  for (const std::string& paragraph : paragraphs) {
    text += paragraph + " " + document::test::filler(static_cast<int>(120 / paragraphs.size()));
  }
  return text;
}

inline Plan plan_to_read(std::string_view strategy, std::string text) {
  return {.strategy = strategy_from(strategy).value(),
          .trace = TraceLevel::Stream,
          .documents = std::make_shared<const Documents>(
              Documents{{document::test::named("handbook.txt", {std::move(text)})}})};
}

/// Node-1 is asked, and the last member is the strongest. Each task takes a second.
class ReadingRun : public TestRun {
 public:
  ReadingRun(const Plan& plan, prompt::Conversation conversation, std::size_t members)
      : TestRun(plan, {}, std::move(conversation)) {
    std::vector<double> accuracies(members, 0.7);
    accuracies.back() = 0.8;
    cluster.all = members_with(accuracies);
    for (Member& member : cluster.all) {
      member.context_tokens = 4096;
      member.parameters = 1'000'000'000;
    }
  }
  ReadingRun(const Plan& plan, const std::string& question, std::size_t members)
      : ReadingRun(plan, prompt::Conversation{{prompt::Role::User, question}}, members) {}

  /// Plays the run to its end. Returns the answer's text, or the kind of failure.
  std::string play(const std::function<Reply(const Seen&)>& model) {
    std::string did;
    for (int second = 0; second < 5000 && !ending; ++second) {
      did = act(at(std::chrono::seconds(second)));
      for (const AttemptId id : std::vector(running)) { reply_to(id, model); }
    }
    return ending && std::holds_alternative<Answer>(*ending) ? seen + answer().text : did;
  }
  [[nodiscard]] const ReadingReport& report() const { return *answer().reading; }
  [[nodiscard]] std::string notes() const {
    std::string all;
    for (const Sentence& note : report().notes) { all += note; }
    return all;
  }
  [[nodiscard]] std::size_t count(const std::function<bool(const Seen&)>& is_so) const {
    return static_cast<std::size_t>(std::ranges::count_if(tasks, is_so));
  }

  std::vector<Seen> tasks;

 private:
  void reply_to(AttemptId id, const std::function<Reply(const Seen&)>& model) {
    const TaskState& state = *states.at(id);
    if (!state.is_open()) { return; }
    Seen task{state.node, "", state.is_shown()};
    for (const prompt::Message& it : *state.task.prompt.conversation) { task.prompt += it.content; }
    Reply reply = model(tasks.emplace_back(task));
    prompt::Delta delta{.text = reply.text};
    if (reply.odds > 0) { delta.odds = {{reply.text, reply.odds}, {" no", 1 - reply.odds}}; }
    send(id, delta);
    reply.result.end.usage = {100, 10};
    end(id, std::move(reply.result));
  }
};

}  // namespace murmur::moa::test
