#pragma once

#include <cstddef>
#include <cstdint>

#include "base/time.h"

namespace murmur::moa {

/// The numbers that shape how a node asks, waits, learns and chooses. Other values would work too,
/// with other results. Bounds on memory and on parsing are not among them: they stand beside the
/// code that they protect.
struct Tuning {
  /// The texts that members write.
  struct Texts {
    /// The temperature if the client sets none, as in the paper's same-model experiment. Except
    /// with `moa`, an engine that knows its model's own sampling takes that.
    /// A text that decides, such as a synthesis, is drawn at 0 instead.
    double temperature = 0.7;
    /// The token limit of a proposal if the client sets none: enough for a long answer, or for a
    /// short one after some reasoning.
    std::uint32_t proposal_tokens = 2048;
    /// The most thoughts of a model that Murmur lets think: 85 s at 12 tokens a second.
    std::uint32_t thought_tokens = 1024;
    std::size_t usual_tokens = 200;  ///< the length of an answer, where nothing better is known
    /// The most room that a member's context needs for the answer. Many clients ask for more than
    /// they need.
    std::size_t room_tokens_max = 1000;
    /// The beginning of a synthesis that is held back while a draft can replace it. More: fewer bad
    /// answers, but a later first word.
    std::size_t held_bytes = 256;
    std::size_t loop_bytes = 256;  ///< a text that has repeated itself for so long is cut
    /// The same for a text that nothing can replace. At most 1,024, the tail that LoopWatch keeps.
    std::size_t endless_bytes = 1000;
  } texts;

  /// How long a run waits for members (docs/decisions/0011-a-layer-waits-in-proportion.md).
  struct Waiting {
    /// The least time that a layer stays open if at most half of its proposals have come, times the
    /// missing over the usable ones. They may be only the quick ones, such as a phone's tiny model.
    Duration with_few = 30s;
    /// The same if more than half have come. They show how long a proposal takes, but not to
    /// fractions of a second.
    Duration with_most = 1s;
    /// A member never gets more than this many times the time that the others took, or that it was
    /// expected to take.
    double slower_max = 5;
    /// A member whose log-odds are that much greater is clearly better: 55% against 50%.
    double clearly_better = 0.2;
    double best_is_slower = 3.75;  ///< how much slower than the others the best member may be
    double speed_margin = 1.125;   ///< a member may take this much longer than its speed suggests
    /// A member that says that it works, but shows nothing, gets this many layer deadlines.
    int work_believed = 5;
    Duration for_busy_min = 5s;  ///< a busy member may have become free a moment ago
    Duration fast_max = 10s;     ///< for a member to begin, if the client is in a hurry
  } waiting;

  /// How tasks are given to members (run/scheduler.h).
  struct Scheduling {
    /// The most tasks of a run that wait for a member or run at one. More: better use of very many
    /// slots; fewer: less memory.
    std::size_t window = 64;
    std::uint32_t failures_max = 3;   ///< a task ends after this many failed attempts
    std::uint32_t refusals_max = 20;  ///< and after this many full queues
    /// A member rests after a failure or a full queue, twice as long each time in a row.
    Duration rest_min = 1s;
    Duration rest_max = 30s;
    Duration absence_max = 10s;  ///< how long a task waits while no member has its model
    /// A task is repeated on an idle member if it would take this many times as long where it is.
    /// Less: shorter runs, more work in vain.
    double repeat_if_slower = 1.25;
    /// Each further text in a batch slows all by this share. It is nearly 0 on a GPU and up to 1 on
    /// a small processor. This is a first guess; the measured pace corrects it.
    double batch_cost = 0.3;
    double pace_weight = 0.3;  ///< of the newest task in a member's measured pace
    /// A member without a measured pace is taken to be like the last measured one, but at most this
    /// many times as slow as it claims.
    double inherited_pace_max = 4;
    double unknown_write_per_s = 10;  ///< tokens, of a member that has not been measured
    double read_over_write = 8;       ///< how much faster such a member reads
    double cached_share = 0.9;        ///< of a prompt with an excerpt that its member read before
    /// Such a prompt waits this many times the time to read it before it goes to another member.
    double reading_again_cost = 4;
  } scheduling;

  /// Votes among reasonings (helpers/poll.h).
  struct Poll {
    std::size_t ballots_best = 8;   ///< the most texts of `best`. More: slower on hard questions.
    std::size_t ballots_again = 2;  ///< further ones that `auto` draws if no two agree
    /// A shorter text is no reasoning. Samples of those only approach their model's likeliest one.
    std::size_t reasoning_tokens = 40;
    std::size_t sure_lead = 4;  ///< this many more reasonings agree than disagree
    std::size_t stop_lead = 2;  ///< with this lead, a further round rarely changes the result
    double round_texts = 3;     ///< a round of `best` has time for this many usual texts
    double good_enough = 0.4;   ///< log-odds behind the best model: 10 points at an accuracy of 50%
  } poll;

  /// The check of a streamed answer (helpers/second_opinion.h).
  struct Checking {
    double good_enough = 0.8;  ///< log-odds behind the writer. More: more false alarms.
    double temperature = 1;    ///< of a member with the writer's model. Less: it repeats mistakes.
    std::uint32_t fact_tokens = 64;  ///< enough for a first sentence
    double wait_share = 0.75;        ///< of the writer's time, which the verdict may take after it
    Duration wait_min = 1s;
    double name_odds = 0.5;   ///< a less probable name or number is called a guess
    double word_odds = 0.25;  ///< the same for other words, which share their odds with synonyms
  } checking;

  /// How samples and proposals are joined.
  struct Joining {
    /// The most texts in one step of `self-moa-seq`: the synthesis so far and three new samples, as
    /// in the Self-MoA paper.
    std::size_t window = 4;
    std::size_t template_tokens = 100;  ///< the room for the instruction around them
    std::size_t writers_max = 3;        ///< members that may try to write one synthesis
    /// An unfinished proposal is read ahead in steps of at least this many bytes. Less: more jobs,
    /// each with some overhead.
    std::size_t read_step_bytes = 48;
  } joining;

  /// How documents are read (docs/documents.md).
  struct Reading {
    std::size_t usual_context = 4096;  ///< tokens, of a member that has not told its own
    std::size_t answer_tokens = 400;   ///< the room that is kept for the answer
    unsigned tightenings_max = 3;      ///< how often that room is halved if a prompt is too long

    // Searching.
    std::size_t hits = 96;          ///< passages that one search returns
    std::size_t reranked = 32;      ///< the first of them. Each costs a twentieth of reading it.
    double reranker_weight = 0.7;   ///< of its best passage, beside BM25's
    Duration ranking_time = 30s;    ///< the longest wait for the reranker
    std::size_t code_passages = 3;  ///< a list about a code in so few passages is looked up
    double earlier_weight = 0.3;    ///< of the words of the last question and its answer
    double follow_up_weight = 1.5;  ///< of the words that the leader asks for

    // Looking up.
    /// The passages that the leader reads at once. More: more answers are among them, but a small
    /// model picks the wrong one more often, and the time grows in proportion.
    std::size_t wave_tokens = 800;
    std::size_t waves_fast = 2;
    std::size_t waves = 3;
    std::size_t waves_best = 12;
    /// A question with less than this share of its words in the documents may be foreign to them.
    double words_known = 0.6;

    // Reading everything.
    /// The parts in one job. More: fewer notes to write, but a reader overlooks more.
    std::uint32_t parts_at_once = 2;
    std::uint32_t usual_reply_tokens = 30;  ///< for the time left; a batch writes faster than one
    double item_in_text = 0.7;        ///< the share of an item's words that its passages must have
    std::size_t notes_tokens = 2000;  ///< the most that the leader writes a summary from
    std::size_t fold_tokens = 700;    ///< the notes that a reader joins into one
    std::size_t summary_citations = 5;
    std::size_t list_citations = 20;

    // Supervisors.
    std::size_t job_waves = 2;  ///< that are read for one job; more readers read one each
  } reading;

  /// The trade between a good answer and a quick one, for one Effort.
  struct Trade {
    /// A member that takes twice as long needs odds of being right that are better by this power of
    /// two. Odds keep their ratio when questions get easier; accuracies do not.
    double price_of_time;
    double gain_wanted;  ///< the gain in accuracy for which others are asked too
  };
  /// These numbers choose the members that a run asks (trust/panel.h).
  struct Choice {
    Trade fast{0.5, 1};
    Trade balanced{0.1, 0.02};
    Trade best{0.01, 0.002};
    /// This node's own model is preferred to one whose odds are up to 2% better: 2^0.03.
    double price_of_network = 0.03;
    double quick_seconds = 2;  ///< nobody waits for an answer that comes within this time
    double halvings_max = 6;   ///< a member that claims to be very fast is not preferred to all
    /// The trace says why a member was not asked if its accuracy is this much higher.
    double noticeably_more = 0.02;
    /// Under load, a member takes a better one's work if its accuracy is at most this much lower.
    double nearly_as_good = 0.03;
    /// A state crosses a home's network in about a tenth of the time in which a processor reads it.
    double spared_by_fetching = 0.9;
    double unknown_read_per_s = 50;
  } choice;

  /// How a node learns the reliability of models (trust/reliability.h, trust/panel.h).
  struct Learning {
    /// The accuracy that a size suggests; also that of an unknown size. Models of 0.135 B and 1.5 B
    /// had about 15% and 47% right in our recordings.
    double accuracy_at_one_billion = 0.4;
    double log_odds_per_tenfold = 1.5;
    /// A model of this many times the size comes first until the evidence against it is clear.
    double clearly_larger = 1.5;
    /// Any number of compared answers count as at most this many of the exam, because models that
    /// share their mistakes confirm each other.
    double agreement_worth = 20;
    /// Until both have done the exam's first round, another model counts as better than this
    /// node's if it leads by this many standard deviations. Afterwards any lead counts.
    double caution_deviations = 0.6;
    /// The catalogue's better model is ahead by these log-odds, until it is behind in the exam by
    /// so many standard deviations.
    double ranked_ahead = 0.4;
    double ranked_deviations = 1;
    double caution_max = 0.6;  ///< in log-odds: the lead that 2.5 times the size suggests
    /// So many further answers of a model make up for one that the user has called wrong. Many
    /// users judge only the wrong ones.
    std::uint32_t answers_to_forgive = 4;
    /// Each further answer of the same model counts this much: it tends to repeat its mistakes.
    double same_model_weight = 0.5;
    double share_compared = 0.05;  ///< of the questions, once all models are known
    /// A model is new until it was asked this many questions of a topic.
    std::uint32_t questions_while_new = 10;
  } learning;

  /// The standard deviations of the terms of a model's log-odds, before any evidence
  /// (trust/estimate.h). More: evidence moves the term faster.
  struct Spreads {
    double general = 1;
    double kind = 0.8;
    double script = 0.7;
    double liking = 0.7;    ///< how far the user's verdicts may differ from all other evidence
    double ease = 1.5;      ///< of the user's questions
    double exam_ease = 10;  ///< so wide that the exam only compares models
  } spreads;

  /// The exam (exam/schedule.h).
  struct Exam {
    std::uint32_t round = 6;           ///< questions of a topic: one of each depth
    std::uint32_t questions_max = 84;  ///< of each topic, for models whose order stays unclear
    double clear_deviations = 2.5;     ///< a lead of so many standard deviations is clear
    /// A member does not have the model that it names if it is so far behind another that does.
    double impostor_deviations = 2.5;
    double promise_kept = 0.25;  ///< with less of what its size promises, a claim is refuted
    /// A model that can think answers so many questions of a topic with thoughts, and without.
    std::uint32_t thinking_questions = 12;
    double thinking_deviations = 1;  ///< by which thinking must lead, for the time that it takes
    std::uint32_t thinking_tokens = 2048;  ///< more for a model that thinks before it answers
    Duration quiet = 3s;  ///< after other work, because a user's next question may follow
    Duration pause = 1s;  ///< before a busy member is asked again; doubles after each failure
    Duration pause_max = 3600s;
    Duration pause_if_busy_max = 16s;
    std::uint32_t failures_to_report = 5;  ///< in a row; then the log gives the reason
    Duration answer_time = 900s;           ///< the longest wait for one answer
  } exam;
};

inline constexpr Tuning kTuning{};

}  // namespace murmur::moa
