#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "answers/language/document.h"
#include "answers/language/search.h"
#include "answers/reading/prompts.h"
#include "answers/reading/request.h"
#include "answers/run/machine.h"
#include "answers/run/task.h"
#include "answers/trace/reading_report.h"
#include "base/say.h"
#include "base/time.h"

namespace murmur::moa {

/// One question about documents: all that the machines of its run share.
class Inquiry {
 public:
  /// Requires Plan::documents.
  explicit Inquiry(const RunView& run);

  [[nodiscard]] const Documents& documents() const { return *documents_; }
  [[nodiscard]] const document::Collection& collection() const { return collection_; }
  [[nodiscard]] const std::string& question() const { return question_; }
  /// Returns the question for those who lack the conversation. One of very few words, such as "List
  /// them all", comes with the question before it.
  [[nodiscard]] std::string request() const;
  [[nodiscard]] Wish wish() const { return wish_; }
  /// Returns whether the answer should come from the files, unlike advice, a draft or thanks.
  [[nodiscard]] bool wants_facts() const;
  /// Returns whether no answer has come since the newest file.
  [[nodiscard]] bool brings_file() const { return brings_file_; }
  /// Returns Documents::opening as words to put before the question, or an empty text.
  [[nodiscard]] std::string rules();
  /// Returns those, and the question with the instruction to answer from the text.
  [[nodiscard]] std::string last_question();
  /// Returns the system text and the earlier turns that there is room for.
  [[nodiscard]] const prompt::Conversation& earlier() const { return earlier_; }
  /// Returns the messages after the question: calls of tools, their results, or a begun answer.
  [[nodiscard]] const prompt::Conversation& later() const { return later_; }
  /// Return keys for ReadingMemory: of each of those turns and this one, and of the chat's file.
  [[nodiscard]] const std::vector<std::uint64_t>& turn_keys() const { return turn_keys_; }
  [[nodiscard]] std::uint64_t chat_key() const { return collection_.files()[0].document->hash; }
  /// Returns the question's terms and, with less weight, those of the exchange before it.
  [[nodiscard]] document::Query query() const;

  /// Returns whether the question has a long number or a code that stands in at most so many
  /// passages, but in one.
  [[nodiscard]] bool names_code(std::size_t passages_max) const;

  /// Returns the member that leads and writes the answer: the strongest that has not failed.
  [[nodiscard]] const Member& leader() const { return leaders_.front(); }
  /// Makes the next strongest member the leader. Returns false if there is none.
  bool replace_leader();
  void appoint(Member leader);

  /// Returns how many estimated tokens of a text the leader's context has room for.
  [[nodiscard]] std::size_t room() const;
  [[nodiscard]] bool fits() const { return collection_.tokens() <= room(); }
  /// Returns how long the leader takes to read these passages, if its speed is known.
  [[nodiscard]] std::optional<Duration> time_to_read(
      std::span<const document::Range> passages) const;
  /// Halves the room, because the model's tokenizer needed more than was estimated. Returns false
  /// if that was done too often.
  bool tighten();
  /// Returns the client's conversation with a text and this in place of its question.
  [[nodiscard]] prompt::Conversation conversation(std::string_view text,
                                                  std::string_view ask) const;

  /// Sets the report's language to that of a text, unless the question is clearly in another.
  void follow_language(std::string_view text);
  /// Adds a sentence to the report, unless it is there.
  void note(Sentence sentence);
  ReadingReport report;

 private:
  /// Returns whether only its meaning ties the question to the documents.
  [[nodiscard]] bool is_foreign() const;
  void keep_earlier_turns(const prompt::Conversation& all);
  [[nodiscard]] std::size_t room_in(std::size_t context, std::size_t taken) const;

  std::shared_ptr<const Documents> documents_;
  document::Collection collection_;
  std::string question_;
  std::string opening_;
  bool brings_file_;
  Wish wish_;
  std::vector<std::uint64_t> turn_keys_;
  std::vector<Member> leaders_;   // never empty
  prompt::Conversation earlier_;  // the system text and the turns that are kept
  prompt::Conversation later_;
  std::size_t answer_tokens_;
  unsigned tightened_ = 0;
};
using InquiryPtr = std::shared_ptr<Inquiry>;

[[nodiscard]] Citation citation_of(const document::Collection& collection, document::Quote quote);

/// Returns whether an engine refused the task because its context is too small.
[[nodiscard]] bool was_too_long(const TaskState& task);

/// Keeps count of which node has read which parts in one run, from Task::reads.
class ReadingLedger {
 public:
  explicit ReadingLedger(std::shared_ptr<const Documents> documents);

  /// Notes that the strategy means to have so many further parts read, in about this time.
  void expect(std::uint32_t parts, std::optional<Duration> time, Instant now);
  /// Takes an attempt that begins or has ended. Returns the news for a client that watches.
  [[nodiscard]] ReadingProgress note(const TaskState& attempt, Instant now);
  /// Adds the figures to a strategy's report.
  [[nodiscard]] ReadingReport complete(ReadingReport report) const;

 private:
  [[nodiscard]] std::optional<Duration> time_left(Instant now) const;

  std::shared_ptr<const Documents> documents_;
  document::Collection collection_;
  std::vector<bool> is_read_;  // by passage
  std::set<std::uint32_t> parts_read_;
  std::map<std::string, std::set<std::uint32_t>> parts_by_node_;
  Duration reading_time_{0};
  // The stage that expect() has begun.
  Instant since_;
  std::uint32_t expected_ = 0;
  std::set<std::uint32_t> done_;
  std::optional<Duration> expected_time_;
};

/// Has the leader of an inquiry do one task that the client does not see. It is repeated
/// with Allowances if it needs them. If the leader fails, the next one is asked.
class Consultation {
 public:
  void start(Inquiry& inquiry, Task task, Orders& orders);
  /// Call it in every step. Returns true while the task is open.
  [[nodiscard]] bool waits(Inquiry& inquiry, const RunView& run, Orders& orders);

  /// Returns the last attempt. Requires start().
  [[nodiscard]] const TaskState& reply() const { return *attempt_; }
  /// Returns whether the leader replied, even if with nothing.
  [[nodiscard]] bool has_reply() const;
  /// Returns why it did not.
  [[nodiscard]] Failure failure() const;

 private:
  Task task_;
  Allowances allowances_;
  TaskPtr attempt_;
};

}  // namespace murmur::moa
