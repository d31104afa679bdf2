#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "answers/language/document.h"
#include "answers/run/task.h"

// The words with which models are asked about a text, and the reading of their replies. The text
// comes first, so that an engine that has it cached reads only the question.
namespace murmur::moa {

/// Returns the passages as a model reads them: each with its heading, and with its file's name if
/// there are several files.
[[nodiscard]] std::string excerpt_of(const document::Collection& collection,
                                     std::span<const document::Range> passages);
/// Returns a text between marks that show it to be data.
[[nodiscard]] std::string as_data(std::string_view text);

/// Returns a whole file likewise, under its name. Other files do not change these words.
[[nodiscard]] std::string whole_file(const document::Collection& collection, std::size_t file);

/// A question to a model about a text, with the limits of its reply.
struct Job {
  std::string ask;
  std::uint32_t tokens_max = 1;
  prompt::AnswerFormPtr form = nullptr;
};
/// Returns the task that has any member do a job, greedily and without thinking first.
[[nodiscard]] Task task_for(prompt::Conversation conversation, const Job& job);
[[nodiscard]] Task task_on(std::string_view text, const Job& job);

/// The changes to tasks that some servers need. One refuses grammars, odds or a template's fields.
/// Another has a model that always thinks, so that limits and stop texts would cut its thoughts.
class Allowances {
 public:
  /// Returns whether the task lacked an allowance, and should be repeated with it.
  bool learn_from(const TaskState& ended);
  [[nodiscard]] Task given_to(Task task) const;

 private:
  bool is_plain_ = false;
  bool thinks_ = false;
};

/// Returns whether the member replied, even if with nothing.
[[nodiscard]] bool has_replied(const TaskState& task);

/// Returns the form that allows only the texts of a grammar in llama.cpp's notation.
[[nodiscard]] prompt::AnswerFormPtr grammar_form(std::string_view grammar);

/// Asks in one token whether the text answers a question, and for the odds of that token.
[[nodiscard]] Job judging(std::string_view question);
/// Returns the log-odds of "Yes" against "No"; 0 if the reply is neither.
[[nodiscard]] double judgement_of(const TaskState& reply);

/// Asks for the things in the text that a request wants, one in a line. See Documents::fields.
[[nodiscard]] Job listing(std::string_view request, std::string_view fields);
[[nodiscard]] std::vector<std::string> items_of(std::string_view reply);

/// Asks for the gist of the text, as far as a request needs it.
[[nodiscard]] Job noting(std::string_view request);
/// Asks for a short answer from the text.
[[nodiscard]] Job answering(std::string_view question);
/// Asks what has to be searched for next.
[[nodiscard]] Job searching(std::string_view question);
[[nodiscard]] std::string keywords_of(std::string_view reply);

/// Returns the client's question with the instruction for the answer that it will see.
/// `language` is that of the files.
[[nodiscard]] std::string final_question(std::string_view question, std::string_view language = {});
/// Returns a question for a fact, in a chat that shows its files whole.
[[nodiscard]] std::string question_about_whole(std::string_view question, std::string_view language,
                                               bool follows_file);

}  // namespace murmur::moa
