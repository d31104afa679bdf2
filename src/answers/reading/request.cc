#include "answers/reading/request.h"

#include <algorithm>
#include <climits>
#include <string>

#include "answers/kind/kind.h"
#include "answers/kind/sentence_model.h"
#include "answers/language/sentences.h"
#include "answers/language/words.h"
#include "base/text.h"

namespace murmur::moa {

/// The contents of requests.bin and replies.bin. The build defines them.
extern const std::string_view kRequestWeights;
extern const std::string_view kReplyWeights;

namespace {

constexpr std::size_t kRequestBytesMax = 600;
constexpr std::size_t kReplyOpeningBytes = 160;
constexpr std::size_t kTranslateThat = kRequestHeadings.size() - 2;
constexpr std::size_t kMoreOfTheSame = kRequestHeadings.size() - 1;
/// The log-odds by which a class must beat those that an ordinary turn serves.
constexpr int kClearLead = SentenceModel::kScale / 2;

constexpr std::size_t class_for(Request request) { return static_cast<std::size_t>(request); }

using RequestScores = std::array<int, kRequestHeadings.size()>;

RequestScores scores_of_message(std::string_view message) {
  message = utf8_prefix(message, kRequestBytesMax);
  RequestScores scores{};
  if (document::words_in(message).empty()) {
    scores.at(class_for(Request::Talk)) = INT_MAX;
    return scores;
  }
  score_sentence(kRequestWeights, as_one_sentence(message), scores);
  for (const Request it : {Request::Fact, Request::Calculation, Request::Work}) {
    scores.at(class_for(it)) += kClearLead;
  }
  // "How often" asks for a fact as often as for a count.
  if (document::quoted_in(message).empty()) {
    scores.at(class_for(Request::Mentions)) -= 2 * kClearLead;
  }
  return scores;
}

}  // namespace

Wish wish_of(const prompt::Conversation& conversation, bool brings_file) {
  Wish wish;
  for (auto message = conversation.rbegin(); message != conversation.rend(); ++message) {
    if (message->role != prompt::Role::User) { continue; }
    const RequestScores scores = scores_of_message(message->content);
    const auto found = static_cast<std::size_t>(std::ranges::max_element(scores) - scores.begin());
    wish.may_calculate =
        scores.at(class_for(Request::Calculation)) + (3 * kClearLead) > scores.at(found);
    wish.may_summarise =
        found == class_for(Request::Calculation) &&
        scores.at(class_for(Request::Summary)) + (3 * kClearLead) > scores.at(found);
    if (found == kMoreOfTheSame || (wish.continues && found == class_for(Request::Talk))) {
      wish.continues = true;
      continue;
    }
    if (found == kTranslateThat) {
      wish.request = brings_file ? Request::Translation : Request::Revision;
    } else {
      wish.request = static_cast<Request>(found);
    }
    // After a summary or a translation, "And the deposit?" asks for a fact.
    const bool can_repeat = brings_file || wish.request == Request::Calculation ||
                            wish.request == Request::List || wish.request == Request::Mentions;
    if (wish.continues && !can_repeat) { wish.request = Request::Fact; }
    break;
  }
  return wish;
}

std::string_view question_repeated_in(const prompt::Conversation& conversation) {
  bool is_repeated = false;
  for (auto it = conversation.rbegin(); conversation.size() > 2 && it != conversation.rend();
       ++it) {
    if (it->role != prompt::Role::User) { continue; }
    const RequestScores scores = scores_of_message(it->content);
    if (scores.at(kMoreOfTheSame) < std::ranges::max(scores)) {
      return is_repeated ? std::string_view(it->content) : "";
    }
    is_repeated = true;
  }
  return {};
}

bool has_opening(std::string_view reply) {
  return reply.size() >= kReplyOpeningBytes || document::sentences_in(reply).size() > 1;
}

bool reports_miss(std::string_view reply) {
  reply = utf8_prefix(reply, kReplyOpeningBytes);
  const std::vector<document::Span> sentences = document::sentences_in(reply);
  if (sentences.empty()) { return false; }
  std::array<int, kReplyHeadings.size()> scores{};
  score_sentence(kReplyWeights, as_one_sentence(sentences.front().in(reply)), scores);
  return scores[1] > scores[0] + (2 * kClearLead);
}

}  // namespace murmur::moa
