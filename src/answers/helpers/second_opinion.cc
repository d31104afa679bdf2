#include "answers/helpers/second_opinion.h"

#include <unicode/uchar.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <numeric>
#include <set>

#include "answers/helpers/candidates.h"
#include "answers/helpers/relay.h"
#include "answers/language/words.h"
#include "answers/trust/vote.h"
#include "answers/tuning.h"
#include "answers/votes/final_answer.h"
#include "answers/votes/plain_text.h"
#include "answers/votes/vocabulary.h"
#include "base/hash.h"
#include "base/numbers.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

constexpr std::size_t kDisputesMax = 8;
constexpr std::size_t kGuessesShown = 5;
constexpr std::size_t kOpinionBytesShown = 200;

bool wants_verdict(const RunView& run) {
  return run.plan.wants_verdict && !run.plan.background && !run.plan.wait_for_all;
}

/// Counts the messages since the last answer, because the writer has read the others.
bool takes_long_to_read(const prompt::Conversation& conversation, const Member& writer) {
  constexpr double kTokensMin = 400;
  constexpr double kSecondsMin = 2;
  std::size_t bytes = 0;
  for (const prompt::Message& message : conversation) {
    bytes = message.role == prompt::Role::Assistant ? 0 : bytes + message.content.size();
  }
  return static_cast<double>(prompt::tokens_in(bytes)) >
         std::max(kTokensMin, kSecondsMin * writer.read_per_s);
}

std::uint64_t key_of_dispute(const RunView& run) {
  TraceHash hash;
  hash.add(run.plan.client.value);
  for (const prompt::Message& message : *run.conversation) {
    hash.add(message.content);
    for (const std::string& picture : message.pictures) { hash.add(picture); }
  }
  return hash.value();
}

std::string_view opening_of(std::string_view text) {
  const std::vector<document::Span> sentences = document::sentences_in(text);
  return sentences.empty() ? text : text.substr(0, sentences[0].end);
}

/// Returns the words in these places of a text, in the form in which they are compared.
std::set<std::string> words_at(std::string_view text, const std::vector<document::Span>& places) {
  std::set<std::string> words;
  for (const document::Span it : places) { words.insert(document::comparable(it.in(text))); }
  return words;
}

bool has_words(std::string_view text, std::string_view words) {
  return std::ranges::includes(words_at(text, document::atoms_in(text)),
                               words_at(words, document::atoms_in(words)));
}

/// Returns whether a text has a word, perhaps inflected. "C" and "12" must stand alone.
bool mentions(std::string_view comparable_text, std::string_view word) {
  return comparable_text.find(document::comparable(word)) != comparable_text.npos &&
         (word.size() > 2 || has_words(comparable_text, word));
}

bool is_name(std::string_view word) {
  const auto first = static_cast<UChar32>(first_code_point(word).code);
  return u_isupper(first) != 0 || u_isdigit(first) != 0;
}

/// Holds the words that the first sentence of an answer adds to the question.
struct Claims {
  std::vector<document::Span> names;  ///< their single words, and numbers
  std::vector<document::Span> words;  ///< the others, without the shortest
};

Claims claims_of(std::string_view text, const RunView& run) {
  const std::string asked = document::comparable(prompt::question_of(*run.conversation));
  const std::vector<document::Span> words = document::words_in(opening_of(text));
  const auto is_new_name = [&](document::Span word) {
    return is_name(word.in(text)) && !mentions(asked, word.in(text));
  };
  const auto is_short = [](document::Span word) { return word.end - word.begin < 4; };
  Claims claims;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string_view word = words[i].in(text);
    // Any first word has a capital, and articles and pronouns are short.
    const bool may_be_plain =
        i == 0 && words.size() > 1 && word.size() < 6 && !is_new_name(words[1]);
    if (is_new_name(words[i]) && !may_be_plain) {
      claims.names.push_back(words[i]);
    } else if (!mentions(asked, word)) {
      // Without spaces, a name that the dictionary lacks falls into single signs.
      const bool goes_on = !claims.words.empty() && claims.words.back().end == words[i].begin &&
                           is_short(words[i - 1]) && is_short(words[i]);
      if (!goes_on) { claims.words.push_back(words[i]); }
      claims.words.back().end = words[i].end;
    }
  }
  std::erase_if(claims.words, is_short);
  return claims;
}

/// Returns the new names and numbers of a longer text, if it reports facts. A year is the sign of
/// that: the names in a story or a program are improbable too, but not wrong.
std::vector<document::Span> details_of(std::string_view text, const RunView& run) {
  const std::string_view question = prompt::question_of(*run.conversation);
  std::set<std::string> known = words_at(question, document::words_in(question));
  std::vector<document::Span> details;
  bool has_year = false;
  for (const document::Span sentence : document::sentences_in(text)) {
    bool is_prose = false;  // first words and headings have capitals anyway
    for (const document::Span place : document::words_in(sentence.in(text))) {
      const std::string_view word = place.in(sentence.in(text));
      const bool is_new = known.insert(document::comparable(word)).second;
      const int number = as_number<int>(word).value_or(0);
      const bool is_year = number > 1000 && number < 2100;
      has_year = has_year || (is_year && is_new);
      is_prose = is_prose || is_year || !is_name(word);
      if (is_new && is_prose && is_name(word)) {
        details.push_back({sentence.begin + place.begin, sentence.begin + place.end});
      }
    }
  }
  if (!has_year || text.find("```") != text.npos) { details.clear(); }
  return details;
}

std::vector<document::Span> whole_names(const std::vector<document::Span>& words) {
  std::vector<document::Span> names;
  for (const document::Span word : words) {
    if (names.empty() || word.begin > names.back().end + 1) { names.push_back(word); }
    names.back().end = word.end;
  }
  return names;
}

/// Returns the claims that the writer found improbable, and that a second text does not make too.
std::vector<Sentence> guesses_of(const TaskState& writer, std::string_view second,
                                 const RunView& run) {
  std::string text;
  std::vector<double> odds;  // of each piece, at its last byte
  for (const prompt::TokenOdds& piece : writer.opening) {
    odds.resize(text.append(piece.token).size(), 1);
    odds.back() = piece.probability;
  }
  std::vector<Sentence> guesses;
  const auto add_below = [&](double limit, const std::vector<document::Span>& spans) {
    for (const document::Span it : spans) {
      const double all =
          std::accumulate(odds.begin() + it.begin, odds.begin() + it.end, 1.0, std::multiplies());
      // Code may have corrected a number.
      const bool is_shown = writer.text.find(it.in(text)) != std::string::npos;
      if (all < limit && is_shown && !has_words(opening_of(second), it.in(text))) {
        guesses.emplace_back(std::string(it.in(text)));
      }
    }
  };
  if (kind_of(run) == Wanted::Fact) {
    const Claims claims = claims_of(text, run);
    add_below(kTuning.checking.name_odds, whole_names(claims.names));
    if (guesses.empty()) { add_below(kTuning.checking.word_odds, claims.words); }
  } else {
    add_below(kTuning.checking.word_odds, whole_names(details_of(text, run)));
  }
  if (guesses.size() > kGuessesShown) {
    guesses.resize(kGuessesShown);
    guesses.emplace_back("\u2026");
  }
  return guesses;
}

bool is_rounding_of(std::string_view rounded, std::string_view exact) {
  const std::optional<double> one = as_number<double>(rounded);
  const std::optional<double> other = as_number<double>(exact);
  const std::size_t decimals = rounded.size() - std::min(rounded.find('.'), rounded.size() - 1) - 1;
  return one && other && std::abs(*one - *other) <= 0.02 * std::abs(*other) &&
         std::abs(*one - *other) < 0.5001 / std::pow(10, std::max<std::size_t>(decimals, 2));
}

/// Returns whether two texts may use the question's own words to opposite ends, as in "Mozart was
/// born first" and "Beethoven was born first".
bool may_take_sides(std::array<std::string_view, 2> texts, const RunView& run) {
  const std::string_view question = prompt::question_of(*run.conversation);
  const std::set<std::string> asked = words_at(question, document::atoms_in(question));
  const std::vector<document::Span> sentences = document::sentences_in(question);
  const bool is_choice = std::ranges::any_of(sentences, [&](document::Span it) {
    const bool asks = sentences.size() == 1 || document::has_question_mark(it.in(question));
    return asks && has_alternatives(plain(it.in(question)));
  });
  // A reasoning uses them in any order, and so does the choice of a listed option.
  if (kind_of(run) != Wanted::Fact && (!is_choice || !run.asked.options.empty())) { return false; }
  std::array<std::set<std::string>, 2> all;
  std::array<std::vector<std::string>, 2> repeated;
  for (std::size_t i = 0; i < texts.size(); ++i) {
    for (const document::Span span : document::atoms_in(texts.at(i))) {
      const std::string_view word = span.in(texts.at(i));
      const auto [key, is_new] = all.at(i).insert(document::comparable(word));
      const bool is_their_name = is_name(word) && question.find(word, 1) != question.npos;
      if (is_new && asked.contains(*key) && (is_choice || is_their_name)) {
        repeated.at(i).push_back(*key);
      }
    }
  }
  const auto [one, other] = std::ranges::mismatch(repeated[0], repeated[1]);
  const bool only_adds =
      std::ranges::includes(all[0], all[1]) || std::ranges::includes(all[1], all[0]);
  return (one != repeated[0].end() && other != repeated[1].end()) || (is_choice && !only_adds) ||
         has_denial(plain(texts[0])) != has_denial(plain(texts[1]));
}

/// Returns whether two texts give the same answer, or nothing if that cannot be told.
std::optional<bool> say_the_same(std::string_view one, std::string_view other, const RunView& run) {
  const bool is_fact = kind_of(run) == Wanted::Fact;
  const std::array texts{is_fact ? opening_of(one) : one, is_fact ? opening_of(other) : other};
  const std::vector<std::string> finals = final_answers(texts, run.asked);
  const bool are_read = !finals[0].empty() && !finals[1].empty();
  if (are_read && finals[0] == finals[1]) { return true; }
  if (!is_fact) {
    if (!are_read) { return std::nullopt; }
    return is_rounding_of(finals[0], finals[1]) || is_rounding_of(finals[1], finals[0]);
  }
  if (folded(texts[0]) == folded(texts[1])) { return true; }
  // Each may add a detail, such as a year, so they differ only if they share no claim.
  const std::array all{claims_of(texts[0], run), claims_of(texts[1], run)};
  const std::array names{words_at(texts[0], all[0].names), words_at(texts[1], all[1].names)};
  const std::array words{words_at(texts[0], all[0].words), words_at(texts[1], all[1].words)};
  const auto& claims = names[0].empty() && names[1].empty() ? words : names;
  if (claims[0].empty() || claims[1].empty()) { return std::nullopt; }
  // If each has a word that the other lacks, that word may be the answer.
  if (claims[0] == claims[1] &&
      (std::ranges::includes(words[0], words[1]) || std::ranges::includes(words[1], words[0]))) {
    return true;
  }
  const bool overlap =
      std::ranges::any_of(claims[0], [&](const auto& it) { return claims[1].contains(it); });
  return overlap ? std::nullopt : std::optional(false);
}

/// Returns a text as a proposal that belongs to no run, and holds no prompt.
TaskPtr as_ballot(const TaskState& text, const Member& member, Wanted kind) {
  auto ballot = std::make_shared<TaskState>();
  static_cast<ProposalTrace&>(*ballot) = static_cast<const ProposalTrace&>(text);
  ballot->task.member = member;
  ballot->begin(member, kind, text.asked_at);
  ballot->equations = text.equations;
  return ballot;
}

void remember_dispute(const RunView& run, const TaskState& writer, const TaskState& opinion) {
  Dispute dispute{key_of_dispute(run)};
  const std::vector<Member> members = run.cluster.members();
  for (const TaskState* const text : {&writer, &opinion}) {
    const auto member = std::ranges::find(members, text->proposer, &Member::node);
    if (member != members.end()) {
      dispute.texts.push_back(as_ballot(*text, *member, kind_of(run)));
    }
  }
  std::vector<Dispute>& disputes = run.cluster.disputes();
  disputes.insert(disputes.begin(), std::move(dispute));
  disputes.resize(std::min(disputes.size(), kDisputesMax));
}

}  // namespace

prompt::AnswerFormPtr SecondOpinion::form_for(const RunView& run, const Member& writer) {
  const bool may_have_facts = kind_of(run) == Wanted::Fact || kind_of(run) == Wanted::Anything;
  if (!wants_verdict(run) || !may_have_facts || !writer.runs_own_engine) { return nullptr; }
  return std::make_shared<const prompt::AnswerForm>(
      prompt::AnswerForm{R"("logprobs":true,"top_logprobs":1)"});
}

std::optional<Member> idle_beside(const Member& writer, std::vector<Member> members,
                                  const RunView& run) {
  // By Theorem 1 of the paper, queues stay bounded only while each run can have two members.
  const bool has_room = 2 * run.cluster.runs_at_once() <= members.size();
  if (!has_room || run.plan.background || run.plan.strategy.effort == Effort::Fast) {
    return std::nullopt;
  }
  const Wanted kind = kind_of(run);
  // A member that has the writer's model does more for a long text by helping to read it.
  const bool is_long = takes_long_to_read(*run.conversation, writer);
  std::erase_if(members, [&](const Member& it) {
    if (is_long && it.runs_own_engine && it.model == writer.model) { return true; }
    const double behind =
        log_odds(writer.skills[kind].expected()) - log_odds(it.skills[kind].expected());
    const std::uint32_t peers = (writer.own ? 0U : 1U) + (it.own ? 0U : 1U);
    const bool is_slow = it.write_per_s > 0 && writer.write_per_s > 2 * it.write_per_s;
    return it.node == writer.node || it.busy || it.jobs > 0 || it.claim == Claim::Refuted ||
           behind > kTuning.checking.good_enough || peers > run.plan.fan_out || is_slow;
  });
  if (members.empty()) { return std::nullopt; }
  return by_strength(std::move(members), kind).front();
}

Instant end_of_patience(const TaskState& writer, const RunView& run) {
  const Duration patience = std::max(
      kTuning.checking.wait_min,
      from_seconds(kTuning.checking.wait_share * to_seconds(writer.ended_at - writer.asked_at)));
  return std::min(writer.ended_at + patience, run.deadline);
}

void SecondOpinion::start(const RunView& run, Orders& orders, const Member& writer,
                          std::vector<Member> members) {
  const Wanted kind = kind_of(run);
  if (!wants_verdict(run) || kind == Wanted::Anything) { return; }
  const std::optional<Member> second = idle_beside(writer, std::move(members), run);
  if (!second) { return; }
  Task task{.prompt = {run.conversation},
            .sampling = run.sampling_for(1, 1),
            .member = second,
            .votes = false,
            .is_opinion = true,
            .live = true};
  // The likeliest text of the same model would only be the same text.
  // A reasoning is drawn as in a vote, in which it may count later.
  const double temperature =
      kind == Wanted::Fact ? kTuning.checking.temperature : kTuning.texts.temperature;
  task.sampling.temperature = second->model == writer.model ? temperature : 0;
  task.sampling.is_default_temperature = false;
  if (kind == Wanted::Fact) { task.sampling.max_tokens = kTuning.checking.fact_tokens; }
  opinion_ = orders.start(std::move(task));
}

bool SecondOpinion::waits(const RunView& run, Orders& orders, const TaskState& writer) const {
  if (!opinion_ || !opinion_->is_open()) { return false; }
  const bool has_enough =
      kind_of(run) == Wanted::Fact && opening_of(opinion_->text).size() + 1 < opinion_->text.size();
  const bool is_wanted = writer.outcome == ProposalOutcome::Done && !has_enough;
  const Instant limit = is_wanted ? end_of_patience(writer, run) : run.now;
  return waits_until(limit, opinion_, CancelReason::Needless, run, orders);
}

Ending SecondOpinion::judged(Ending ending, const RunView& run, const TaskState& writer) const {
  auto* const answer = std::get_if<Answer>(&ending);
  const bool is_fact = kind_of(run) == Wanted::Fact;
  const auto has_answer = [&](const TaskState& it) {
    return !declines(it.text) && (it.outcome == ProposalOutcome::Done ||
                                  (is_fact && opening_of(it.text).size() + 1 < it.text.size()));
  };
  if (answer == nullptr || writer.continued_bytes > 0 || declines(writer.text)) { return ending; }
  const bool has_opinion = opinion_ && opinion_->proposer != writer.proposer;
  const std::vector<Sentence> guesses = guesses_of(writer, has_opinion ? opinion_->text : "", run);
  if (!guesses.empty()) { answer->remarks.push_back(say("writer_unsure", guesses)); }
  if (!has_opinion || !has_answer(writer)) { return ending; }
  // A reasoning that goes on and on is a sign of a hard problem. A slow member is not.
  if (!is_fact && opinion_->outcome != ProposalOutcome::Done &&
      opinion_->text.size() > writer.text.size()) {
    answer->remarks.push_back(say("second_unfinished", opinion_->node));
  }
  if (!has_answer(*opinion_)) { return ending; }
  const std::optional<bool> agrees = say_the_same(writer.text, opinion_->text, run);
  const auto gist = [&](std::string_view text) { return is_fact ? opening_of(text) : text; };
  const bool is_doubted = std::ranges::any_of(answer->remarks, [](const Sentence& it) {
    constexpr SentenceCode<2> kCorrected = "number_corrected";
    return it.coded() == nullptr || it.coded()->wording != kCorrected.wording;
  });
  if (agrees == true && !is_doubted &&
      !may_take_sides({gist(writer.text), gist(opinion_->text)}, run)) {
    answer->checks.push_back(say("second_agrees", opinion_->node));
  }
  if (agrees != false) { return ending; }
  const std::string said = is_fact
                               ? folded(utf8_prefix(opening_of(opinion_->text), kOpinionBytesShown))
                               : final_answer(opinion_->text, run.asked).value_or("");
  answer->remarks.push_back(is_fact ? say("second_differs", opinion_->node, said)
                                    : say("second_result_differs", opinion_->node, said));
  if (!is_fact) { remember_dispute(run, writer, *opinion_); }
  return ending;
}

std::vector<TaskPtr> take_dispute(const RunView& run) {
  std::vector<Dispute>& disputes = run.cluster.disputes();
  const auto found = std::ranges::find(disputes, key_of_dispute(run), &Dispute::key);
  if (found == disputes.end()) { return {}; }
  std::vector<TaskPtr> texts = std::move(found->texts);
  disputes.erase(found);
  return texts;
}

}  // namespace murmur::moa
