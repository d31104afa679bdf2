#include "answers/reading/computing.h"

#include <algorithm>
#include <array>
#include <optional>
#include <ranges>
#include <set>
#include <tuple>
#include <utility>

#include "answers/helpers/candidates.h"
#include "answers/helpers/second_opinion.h"
#include "answers/language/words.h"
#include "answers/reading/choice.h"
#include "answers/reading/conclusion.h"
#include "answers/reading/prompts.h"
#include "answers/reading/table/read/meanings.h"
#include "answers/reading/table/read/prices.h"
#include "answers/reading/table/review/review.h"
#include "answers/reading/table/word/statement.h"
#include "answers/reading/table/word/translations.h"
#include "answers/reading/transcript.h"
#include "answers/tuning.h"
#include "base/hash.h"
#include "base/numbers.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

constexpr std::uint32_t kQueryTokens = 160;
constexpr std::uint32_t kSentenceTokens = 100;
constexpr std::uint32_t kPlainTokens = 48;
constexpr std::string_view kPlainAsk =
    "Reply with the answer alone, in a few words. Reply NONE if the table does not say it.";
constexpr std::size_t kCalculationBytes = 300;
constexpr std::size_t kRowsShown = 30;
constexpr std::size_t kRowsCited = 1;
/// A table of this size takes a few milliseconds.
constexpr std::size_t kQuickTableBytes = 32U << 10U;

/// Returns the cues of a question in a chat.
table::Cues cues_of_turn(const std::string& question) {
  table::Cues cues = table::cues_in(question);
  cues.continues = wish_of({{prompt::Role::User, question}}, false).continues;
  cues.refers_back = cues.refers_back || cues.continues;
  cues.stands_alone = cues.stands_alone && !cues.continues;
  return cues;
}

/// Returns the turns on which a question leans, the newest first, with the beginning of each
/// answer.
std::vector<table::Turn> turns_before(const Inquiry& inquiry, const table::Cues& cues) {
  constexpr std::size_t kChatBytes = 1000;
  std::vector<table::Turn> turns;
  if (cues.stands_alone) { return turns; }
  std::string answer;
  std::size_t bytes = 0;
  for (const prompt::Message& message : inquiry.earlier() | std::views::reverse) {
    if (message.role == prompt::Role::Assistant) {
      answer = folded(utf8_prefix(message.content, kChatBytes / 10));
    }
    if (message.role != prompt::Role::User) { continue; }
    table::Turn turn{folded(utf8_prefix(message.content, kChatBytes / 4)),
                     std::exchange(answer, {})};
    bytes += turn.question.size() + turn.answer.size();
    if (bytes > kChatBytes) { break; }
    turns.push_back(std::move(turn));
    // "And in May?" changes one question, but "those two" may mean several.
    if (cues.continues && !cues_of_turn(turns.back().question).refers_back) { break; }
  }
  return turns;
}

/// Returns whether a file is hardly more than its tables.
bool is_all_tables(const document::Named& file) {
  const document::Source& source = file.document->source;
  std::size_t bytes = 0;
  for (const document::Span row : source.rows) { bytes += row.end - row.begin + 1; }
  return !source.tables.empty() && 5 * bytes >= 4 * source.text.size();
}

/// Returns how well a question fits some tables, by their header and name, and by their rows.
double fit_of(const std::vector<table::Place>& places, const document::Collection& collection,
              const document::Query& query, const std::vector<document::Hit>& hits) {
  std::string words(
      places[0].table->header.in(collection.files()[places[0].file].document->source.text));
  double by_rows = 0;
  for (const table::Place& place : places) {
    words += " " + place.name;
    for (const document::Hit hit : hits) {
      const document::Span span = collection.at(hit.passage).span;
      if (collection.file_of(hit.passage) == place.file && span.end > place.table->rows.begin &&
          span.begin < place.table->rows.end) {
        by_rows = std::max(by_rows, hit.score);
      }
    }
  }
  const document::Query named = document::Query().add(words);
  double fit = by_rows;
  for (const auto& [term, weight] : query.terms()) {
    fit += named.terms().contains(term) ? weight : 0;
  }
  return fit;
}

std::vector<ResultLine> plain_lines(const table::Outcome& outcome) {
  std::vector<ResultLine> lines;
  for (const std::vector<table::Outcome::Value>& line : outcome.lines) {
    lines.emplace_back();
    for (const table::Outcome::Value& value : line) { lines.back().cells.push_back(value.plain); }
  }
  return lines;
}

bool has_code(const Sentence& sentence, std::string_view code) {
  return sentence.coded() != nullptr && sentence.coded()->wording->code == code;
}

/// Returns whether a query lacks a word of its question. A model's sentence would claim that word.
bool leaves_word_out(const table::Verdict& verdict) {
  const auto says_so = [](const Sentence& it) {
    return has_code(it, "table_word_unused") || has_code(it, "table_word_ignored");
  };
  return std::ranges::any_of(verdict.doubts, says_so) ||
         std::ranges::any_of(verdict.notes, says_so);
}

bool is_sound(const table::Verdict& it) { return it.fault.empty() && it.advice.empty(); }
bool is_flawless(const table::Verdict& it) { return is_sound(it) && it.doubts.empty(); }

/// Returns whether a second query only says less clearly what the first one does: it sums prices
/// without the first's quantities, or it lists all groups and the first has their winner.
bool leads_to(const table::Verdict& second, const table::Verdict& first) {
  const std::vector<table::Item>& items = second.formula.queries[0].items;
  if (!second.rival.empty()) {
    return !items.empty() && !items[0].counts() && agree(first, second.rival[0]);
  }
  const table::Query& sorted = first.formula.queries[0];
  const auto& lines = second.outcome.lines;
  if (first.outcome.line_count != 1 || !sorted.order || items.size() != 2 || lines.size() < 2 ||
      lines.size() < second.outcome.line_count) {
    return false;
  }
  const auto rank = [&](const auto& line) {
    const double value = as_number<double>(line[1].plain).value_or(0);
    return sorted.descends ? value : -value;
  };
  return items[1].column == sorted.order->column &&
         std::ranges::max(lines, {}, rank)[0].plain == first.outcome.lines[0][0].plain;
}

/// The things that slow steps work on. A step holds them, and so may outlast its run.
struct Desk {
  std::vector<document::Named> files;
  std::vector<table::Place> places;
  table::Sheet sheet;
  std::optional<table::Question> question;
  table::Verdict verdict;              ///< of the last review
  std::optional<table::Verdict> best;  ///< the last one with a number, or else the first
  std::vector<std::string> attempts;
  std::string sentence;  ///< the model's for the result, if it is apt

  /// Takes the attempt with the fewest flaws, once code has mended what the model has not.
  void mend_attempts() {
    const auto flaws = [](const table::Verdict& it) {
      return std::tuple(!it.fault.empty(), !it.advice.empty(), it.doubts.size());
    };
    table::Question last = *question;
    last.is_last_try = true;
    for (const std::string& attempt : attempts | std::views::reverse) {
      table::Verdict mended = review(last, attempt);
      if (is_sound(mended) && flaws(mended) < flaws(*best)) { best = std::move(mended); }
    }
  }
};

class Computing final : public Machine {
 public:
  explicit Computing(InquiryPtr inquiry) : inquiry_(std::move(inquiry)) {}

  void step(const RunView& run, const Event& event, Orders& orders) override {
    is_working_ = is_working_ && event.kind != Event::Kind::Done;
    is_overdue_ = run.is_out_of_time() && !is_working_ && best_;
    while (!is_working_ && (this->*stage_)(run, orders)) {}
    if (is_working_) { orders.wake_at(run.now + 1min); }  // no task may be open
  }

 private:
  // Each stage returns true if it has set the next one.
  using Stage = bool (Computing::*)(const RunView&, Orders&);

  bool go_on(Stage next) {
    stage_ = next;
    return true;
  }

  /// Goes on after work whose time grows with the table.
  bool go_on_after(std::function<void(Desk&)> work, Stage next, Orders& orders) {
    is_working_ = table_bytes() > kQuickTableBytes && !is_overdue_;
    if (is_working_) {
      orders.work([desk = desk_, work = std::move(work)] { work(*desk); });
    } else {
      work(*desk_);
    }
    return go_on(next);
  }

  bool go_on_after_review(std::string query, Stage next, Orders& orders) {
    return go_on_after(
        [query = std::move(query)](Desk& it) { it.verdict = review(*it.question, query); }, next,
        orders);
  }

  bool leave(Orders& orders) {
    orders.hand_over(way_without_table(inquiry_, inquiry_->fits()));
    return false;
  }

  bool choosing(const RunView& /*run*/, Orders& orders) {
    const document::Collection& collection = inquiry_->collection();
    std::vector<std::vector<table::Place>> tables = table::tables_of(collection);
    if (tables.empty()) { return leave(orders); }
    const document::Query query = inquiry_->query();
    const bool has_choice = tables.size() > 1 || !has_only_tables(*inquiry_);
    const auto hits = has_choice ? search(collection, query, kTuning.reading.reranked)
                                 : std::vector<document::Hit>();
    std::vector<std::pair<double, std::size_t>> fits;  // the larger of two that fit equally
    for (const std::vector<table::Place>& places : tables) {
      fits.emplace_back(fit_of(places, collection, query, hits),
                        places[0].table->rows.end - places[0].table->rows.begin);
    }
    const auto best = std::ranges::max_element(fits);
    places_ = std::move(tables[static_cast<std::size_t>(best - fits.begin())]);
    other_tables_ = tables.size() - 1;
    // One without a header may be the next page of this one.
    const document::Source& source = collection.files()[places_[0].file].document->source;
    other_tables_ += static_cast<std::size_t>(
        std::ranges::count_if(source.tables, [&](const document::Table& it) {
          return it.header.end == 0 && it.rows.begin > places_[0].table->rows.begin &&
                 it.rows.in(source.text).find('\n') != std::string_view::npos;
        }));
    has_prose_ = !is_all_tables(collection.files()[places_[0].file]);
    // Beside prose, the answer may stand in the text.
    const bool needs_rows = !has_prose_ || best->first > 0 || is_too_long();
    return needs_rows ? go_on(&Computing::loading) : leave(orders);
  }

  [[nodiscard]] std::size_t table_bytes() const {
    std::size_t bytes = 0;
    for (const table::Place& it : places_) { bytes += it.table->rows.end - it.table->rows.begin; }
    return bytes;
  }

  /// Returns whether a model would see only some of the rows.
  [[nodiscard]] bool is_too_long() const {
    return !inquiry_->fits() &&
           (!has_prose_ || prompt::tokens_in(table_bytes()) > kTuning.reading.wave_tokens);
  }

  [[nodiscard]] const document::Document& first_file() const {
    return *desk_->files[places_[0].file].document;
  }

  [[nodiscard]] std::string key_of_places() const {
    std::string key;
    for (const table::Place& it : places_) {
      key += std::to_string(it.file) + " " + std::to_string(it.table->rows.begin) + it.name + "\n";
    }
    return key;
  }

  bool loading(const RunView& /*run*/, Orders& orders) {
    const std::span<const document::Named> files = inquiry_->collection().files();
    desk_->files.assign(files.begin(), files.end());
    if (first_file().parsed->key != key_of_places()) {
      return go_on_after([](Desk& it) { it.sheet = table::read_sheet(it.files, it.places); },
                         &Computing::keeping, orders);
    }
    return go_on_after([kept = first_file().parsed->sheet](Desk& it) { it.sheet = *kept; },
                       &Computing::labelling, orders);
  }

  bool keeping(const RunView& /*run*/, Orders& /*orders*/) {
    // The cells of one file must not outlive it in another.
    if (places_.front().file == places_.back().file &&
        sheet_.bytes() <= document::parsed_bytes_max(first_file().source)) {
      first_file().parsed->key = key_of_places();
      first_file().parsed->sheet = std::make_shared<const table::Sheet>(sheet_);
    }
    return go_on(&Computing::labelling);
  }

  bool labelling(const RunView& /*run*/, Orders& orders) {
    if (sheet_.rows.empty()) { return leave(orders); }
    meanings_.emplace(sheet_);
    prices_.emplace(sheet_);
    return label(*meanings_, orders) ? go_on(&Computing::labelling_values) : ask_for_prices(orders);
  }

  /// Returns false if the model need not be asked for these labels.
  bool label(const auto& asked, Orders& orders) {
    if (asked.empty() || !labels(asked).empty()) { return false; }
    writing_.start(*inquiry_,
                   task_for(asked.conversation(), {.tokens_max = 2 * kQueryTokens,
                                                   .form = grammar_form(asked.grammar())}),
                   orders);
    return true;
  }

  /// Returns the labels, which a file keeps for its next questions.
  std::string& labels(const auto& asked) {
    constexpr std::size_t kKeptMax = 16;
    auto& kept = first_file().parsed->labels;
    TraceHash hash;
    hash.add(asked.grammar() + inquiry_->leader().model_name);
    if (kept.size() >= kKeptMax && !kept.contains(hash.value())) { kept.clear(); }
    return kept[hash.value()];
  }

  bool labelling_values(const RunView& run, Orders& orders) {
    if (writing_.waits(*inquiry_, run, orders)) { return false; }
    if (writing_.has_reply()) { labels(*meanings_) = meanings_->labels_in(writing_.reply().text); }
    return ask_for_prices(orders);
  }

  bool ask_for_prices(Orders& orders) {
    return go_on(label(*prices_, orders) ? &Computing::labelling_prices : &Computing::preparing);
  }

  bool labelling_prices(const RunView& run, Orders& orders) {
    if (writing_.waits(*inquiry_, run, orders)) { return false; }
    if (writing_.has_reply()) { labels(*prices_) = prices_->labels_in(writing_.reply().text); }
    return go_on(&Computing::preparing);
  }

  bool preparing(const RunView& run, Orders& orders) {
    table::Cues cues = cues_of_turn(inquiry_->question());
    cues.calculates = inquiry_->wish().may_calculate;
    std::vector<table::Turn> chat = turns_before(*inquiry_, cues);
    if (cues.continues && !chat.empty()) {
      cues.spending = cues.spending || table::cues_in(chat.back().question).spending;
      // The model is to change that calculation, whose sentence may not tell it.
      const prompt::Conversation& all = *run.conversation;
      const std::string_view line = table::calculation_in(all[all.size() - 2].content);
      if (!line.empty()) { chat[0].answer = utf8_prefix(line, kCalculationBytes); }
    }
    auto prepare = [meanings = *meanings_, of_values = labels(*meanings_), prices = *prices_,
                    of_prices = labels(*prices_), asked = inquiry_->question(), chat,
                    cues](Desk& it) {
      meanings.apply(of_values, it.sheet);
      prices.apply(of_prices, it.sheet);
      it.question.emplace(asked, chat, it.sheet, cues);
    };
    return go_on_after(std::move(prepare), &Computing::querying, orders);
  }

  bool querying(const RunView& run, Orders& orders) {
    Transcript(*inquiry_, run.cluster.memory()).remember(run.cluster.memory());
    ask(orders);
    if (auto idle =
            idle_beside(inquiry_->leader(), candidates_among(run.cluster.members(), run), run)) {
      Task task = query_task(true);
      task.member = std::move(idle);
      task.is_opinion = task.live = true;
      opinion_ = orders.start(std::move(task));
    }
    return true;
  }

  [[nodiscard]] Task query_task(bool is_second, const table::Verdict& failed = {}) const {
    return task_for(conversation_for(*question_, is_second, failed.advice),
                    {.tokens_max = kQueryTokens,
                     .form = grammar_form(grammar_for(*question_, is_second, failed.shape))});
  }

  bool ask(Orders& orders, const table::Verdict& failed = {}) {
    writing_.start(*inquiry_, query_task(false, failed), orders);
    return go_on(&Computing::checking);
  }

  /// Returns whether the previous answer shows this calculation, although its question was another.
  [[nodiscard]] bool repeats(const table::Verdict& verdict, const RunView& run) const {
    const prompt::Conversation& chat = *run.conversation;
    return verdict.fault.empty() && chat.size() > 2 &&
           !table::stands_in(inquiry_->question(), chat[chat.size() - 3].content) &&
           table::shows_calculation(chat[chat.size() - 2].content, in_words(verdict.formula));
  }

  bool checking(const RunView& run, Orders& orders) {
    if (writing_.waits(*inquiry_, run, orders)) { return false; }
    patience_ = std::max(patience_, end_of_patience(writing_.reply(), run));
    if (writing_.has_reply()) {
      return go_on_after_review(writing_.reply().text, &Computing::judging, orders);
    }
    desk_->verdict = {say("nobody_could_read", writing_.reply().detail)};
    return go_on(&Computing::judging);
  }

  bool judging(const RunView& run, Orders& orders) {
    const TaskState& reply = writing_.reply();
    const table::Verdict& verdict = desk_->verdict;
    said_none_ = trimmed(reply.text).ends_with("NONE");
    // Without the chat, the model has nothing to copy.
    if (!question_->earlier.empty() && !run.obstacle() && repeats(verdict, run)) {
      question_ = table::Question(inquiry_->question(), {}, sheet_, question_->cues);
      return ask(orders);
    }
    if (verdict.fault.empty() || !best_) { best_ = verdict; }
    if (writing_.has_reply()) { desk_->attempts.push_back(reply.text); }
    if (!run.obstacle() && !verdict.advice.empty() && !std::exchange(was_advised_, true)) {
      return ask(orders, verdict);
    }
    return is_flawless(*best_)
               ? go_on(&Computing::seeking_opinion)
               : go_on_after(&Desk::mend_attempts, &Computing::seeking_opinion, orders);
  }

  bool seeking_opinion(const RunView& run, Orders& orders) {
    if (best_->is_declined) { return give_up(*best_, run, orders); }
    // A second query could not find the next row.
    const bool has_rowid = writing_.reply().text.contains("rowid") && desk_->verdict.fault.empty();
    if (has_rowid && opinion_) {
      orders.cancel(std::exchange(opinion_, nullptr), CancelReason::Needless);
    }
    if (!opinion_ && !has_rowid && best_->fault.empty() && !run.obstacle() &&
        run.plan.strategy.effort != Effort::Fast) {
      // The leader has its first prompt in the cache, so only the query takes time.
      Task task = query_task(true);
      task.prompt = query_task(false).prompt;
      task.member = inquiry_->leader();
      opinion_ = orders.start(std::move(task));
      patience_ = run.deadline;
    }
    return go_on(&Computing::comparing);
  }

  bool comparing(const RunView& run, Orders& orders) {
    if (opinion_ && opinion_->is_open() && run.now < patience_) {
      orders.wake_at(patience_);
      return false;
    }
    return opinion_ && opinion_->outcome == ProposalOutcome::Done
               ? go_on_after_review(opinion_->text, &Computing::weighing, orders)
               : go_on(&Computing::deciding);
  }

  bool weighing(const RunView& run, Orders& /*orders*/) {
    if (!repeats(desk_->verdict, run)) { compare(std::move(desk_->verdict)); }
    return go_on(&Computing::deciding);
  }

  bool deciding(const RunView& run, Orders& orders) {
    if (opinion_) { orders.cancel(opinion_, CancelReason::Needless); }
    if (!best_->fault.empty()) { return give_up(*best_, run, orders); }
    if (!best_->rival.empty() && !second_reading_) {
      is_undecided_ = true;
      best_->doubts = {say("table_readings_differ")};
      second_reading_.emplace(inquiry_->leader().name, best_->rival[0]);
    }
    if (repeats(*best_, run)) {
      const std::string asked = document::comparable(inquiry_->question());
      for (const table::Column& it : sheet_.columns) {
        if (table::stands_in(document::comparable(it.name), asked) &&
            !table::stands_in(it.name, in_words(best_->formula))) {
          return refuse(say("table_value_unused", it.name), run, orders);
        }
      }
      inquiry_->note(say("table_same_query"));
    }
    if (!best_->doubts.empty()) { inquiry_->note(best_->doubts.front()); }
    const table::Statement statement = statement_of(*best_);
    is_worded_ = statement.is_short() && !leaves_word_out(*best_) && !is_undecided_ &&
                 !run.plan.formed && !run.obstacle();
    if (is_worded_) {
      writing_.start(
          *inquiry_,
          task_for(statement.conversation(),
                   {.tokens_max = kSentenceTokens, .form = grammar_form(statement.grammar())}),
          orders);
    }
    return go_on(&Computing::wording);
  }

  /// A second query counts only if code finds nothing wrong with it. It replaces one that has a
  /// flaw.
  void compare(table::Verdict second) {
    const bool has_first = best_->fault.empty();
    if (has_first && second.fault.empty() && leads_to(second, *best_)) { return; }
    if (has_first && second.fault.empty() && agree(*best_, second)) {
      if (opinion_->node == inquiry_->leader().name) { return; }  // that shows too little
      best_->doubts.clear();
      agreeing_ = 2;
    } else if (has_first && second.is_declined &&
               (second.advice.empty() || second.formula.queries.empty())) {
      best_->doubts = {say("table_second_declined", opinion_->node)};
      // The first has taken all rows for something that the question names, and no row has.
      if (!second.formula.queries.empty() && best_->formula.queries[0].where.empty()) {
        best_ = std::move(second);
      }
    } else if (is_sound(second) &&
               (second.doubts.empty() || !has_first || !best_->doubts.empty())) {
      std::string other = opinion_->node;
      is_undecided_ = is_sound(*best_) && best_->doubts.size() == second.doubts.size();
      if (!is_sound(*best_) || best_->doubts.size() > second.doubts.size()) {
        std::swap(*best_, second);
        other = inquiry_->leader().name;
      }
      if (!has_first) { return; }
      best_->doubts = {say("table_readings_differ")};
      second_reading_.emplace(other, std::move(second));
    }
  }

  [[nodiscard]] table::Statement statement_of(const table::Verdict& verdict) const {
    return {inquiry_->request(), language_, verdict, sheet_};
  }

  bool wording(const RunView& run, Orders& orders) {
    if (writing_.waits(*inquiry_, run, orders)) { return false; }
    const TaskState& reply = writing_.reply();
    const std::string said = is_worded_ && reply.outcome == ProposalOutcome::Done ? reply.text : "";
    if (inquiry_->turn_keys().size() == 1) { inquiry_->follow_language(said); }
    if (said.empty()) { return go_on(&Computing::concluding); }
    const auto check = [said](Desk& it) {
      const bool is_apt = table::misnomer_in(document::comparable(said), it.best->formula,
                                             it.best->outcome, it.sheet)
                              .empty();
      it.sentence = is_apt ? said : "";
    };
    return go_on_after(check, &Computing::concluding, orders);
  }

  bool concluding(const RunView& run, Orders& orders) {
    Finding finding = finding_of(*best_, desk_->sentence);
    if (is_undecided_) {
      begin_with_both(second_reading_->second, finding);
    } else if (second_reading_) {
      const auto& [node, second] = *second_reading_;
      const Sentence line = say("table_second_reading", node, in_words(second.formula));
      finding.opening = finding.opening + "\n\n" + table::translated(line, language_) +
                        statement_of(second).arrow();
    }
    finding.reason = say("table_computed", agreeing_);
    end_with(inquiry_, std::move(finding), run, orders);
    return false;
  }

  void begin_with_both(const table::Verdict& other, Finding& finding) {
    ReadingReport& report = inquiry_->report;
    report.other_result = plain_lines(other.outcome);
    for (const Sentence& note : other.notes) {
      if (!has_code(note, "table_parts") && std::ranges::count(best_->notes, note) == 0) {
        inquiry_->note(say("about", in_words(other.formula), note));
      }
    }
    report.opening =
        say("table_two_results", statement_of(*best_).result(), in_words(best_->formula),
            statement_of(other).result(), in_words(other.formula));
    finding.opening = table::translated(report.opening, language_) + "\n\n" + finding.opening;
  }

  /// A model may still find a fact in the rows, or in the prose beside them. It may not calculate.
  bool give_up(const table::Verdict& verdict, const RunView& run, Orders& orders) {
    if (opinion_) { orders.cancel(opinion_, CancelReason::Needless); }
    const Wish wish = inquiry_->wish();
    const bool measures = std::ranges::any_of(verdict.formula.queries, &table::Query::measures) ||
                          (!has_prose_ && wish.request == Request::Calculation);
    const bool is_final =
        is_too_long()
            ? measures &&
                  std::ranges::none_of(question_->mentions, &table::Question::Mention::is_one_row)
            : verdict.is_declined && (measures || wish.may_calculate) && has_only_tables(*inquiry_);
    for (const Sentence& note : verdict.notes) { inquiry_->note(note); }
    // A model that has said NONE, and reads anyway, mostly makes an answer up.
    const bool may_read = inquiry_->fits() && !run.obstacle() && (!said_none_ || was_advised_);
    if (is_final) { return may_read ? read(run, orders) : refuse(verdict.fault, run, orders); }
    inquiry_->note(say("numbers_unchecked", verdict.fault));
    return leave(orders);
  }

  /// Has the leader answer from the rows, since the cause of the fault may be the query's alone.
  bool read(const RunView& run, Orders& orders) {
    Transcript transcript(*inquiry_, run.cluster.memory());
    transcript.show_all();
    const std::string ask = "Question: " + inquiry_->question() + "\n" + std::string(kPlainAsk);
    writing_.start(
        *inquiry_,
        task_for(transcript.conversation(ask),
                 {.tokens_max = kPlainTokens, .form = grammar_form(R"(root ::= [^\n*]+)")}),
        orders);
    return go_on(&Computing::reading);
  }

  bool reading(const RunView& run, Orders& orders) {
    if (writing_.waits(*inquiry_, run, orders)) { return false; }
    const std::string said(trimmed(writing_.reply().text));
    const bool is_answer = writing_.reply().outcome == ProposalOutcome::Done &&
                           !document::comparable(said).starts_with("none") && !reports_miss(said);
    return refuse(best_->fault, run, orders, is_answer ? said : "");
  }

  void report_on_tables() {
    ReadingReport& report = inquiry_->report;
    report.way = "table";
    const document::Collection& collection = inquiry_->collection();
    std::vector<Sentence> names;
    std::vector<document::Range> read;
    for (const table::Place& place : places_) {
      if (std::ranges::count(names, place.name, &Sentence::text) == 0 &&
          names.size() < kRowsShown) {
        names.emplace_back(place.name);
      }
      read.push_back({collection.passage_at(place.file, place.table->rows.begin),
                      collection.passage_at(place.file, place.table->rows.end - 1) + 1});
      report.tokens_read += collection.tokens_of(read.back());
    }
    report.parts_read = static_cast<std::uint32_t>(parts_in(collection, read));
    if (names.size() > 1 || places_.front().table->header != places_.back().table->header) {
      inquiry_->note(say("table_joined", names));
    }
    if (other_tables_ > 0) { inquiry_->note(say("table_chosen", names, other_tables_)); }
  }

  /// `read` is what the model finds in the rows by itself, if anything.
  bool refuse(const Sentence& fault, const RunView& run, Orders& orders,
              const std::string& read = "") {
    report_on_tables();
    inquiry_->report.found = false;
    inquiry_->report.opening = say("table_no_number", fault);
    Finding finding{.opening = table::translated(inquiry_->report.opening, language_),
                    .reason = say("table_not_computed")};
    if (!read.empty()) {
      finding.items = "\n\n" +
                      table::translated("Unchecked, as the model reads the table:", {}, language_) +
                      " " + read;
      inquiry_->note(say("numbers_unchecked", fault));
    }
    end_with(inquiry_, std::move(finding), run, orders);
    return false;
  }

  Finding finding_of(const table::Verdict& verdict, std::string_view said) {
    const table::Sheet& sheet = sheet_;
    const table::Outcome& outcome = verdict.outcome;
    const table::Query& query = verdict.formula.queries.front();
    report_on_tables();
    for (const Sentence& note : verdict.notes) { inquiry_->note(note); }
    const auto unsure = std::ranges::count_if(outcome.rows, [&](std::uint32_t index) {
      const table::Sheet::Row& row = sheet.rows[index];
      const std::vector<document::Span>& words =
          inquiry_->collection().files()[row.file].document->source.unsure;
      const auto word = std::ranges::upper_bound(words, row.span.begin, {}, &document::Span::end);
      return word != words.end() && word->begin < row.span.end;
    });
    if (unsure > 0) { inquiry_->note(say("table_rows_unsure", unsure)); }
    inquiry_->report.result = plain_lines(outcome);
    std::vector<Sentence> first;
    if (!outcome.lines.empty()) {
      for (const table::Outcome::Value& value : outcome.lines[0]) {
        first.emplace_back(value.shown);
      }
    }
    const Sentence rows = outcome.rows.size() == 1 ? say("table_one_row")
                                                   : say("table_row_count", outcome.rows.size());
    const bool is_single = outcome.line_count == 1 && !query.items.empty();
    const Sentence words = in_words(verdict.formula);
    inquiry_->report.opening =
        is_single ? say("table_result", first, words, rows) : say("table_listing", words, rows);
    const table::Statement statement = statement_of(verdict);
    Finding finding{.opening = table::translated(say("table_calculated", words, rows), language_)};
    if (statement.is_short()) {
      finding.opening = (is_undecided_ ? "" : statement.sentence(said) + "\n\n") + finding.opening +
                        statement.arrow();
    } else {
      finding.items = lines_text(outcome, query, sheet, language_);
    }
    if (outcome.line_count > outcome.lines.size()) {
      inquiry_->note(say("table_more_lines", outcome.lines.size(), outcome.line_count));
    }
    if (statement.is_short() || query.measures()) {
      finding.items += rows_text(outcome, kRowsShown, sheet);
      if (outcome.rows.size() > kRowsShown) {
        inquiry_->note(say("table_more_lines", kRowsShown, outcome.rows.size()));
      }
    }
    for (std::size_t i = 0; i < std::min(kRowsCited, outcome.rows.size()); ++i) {
      const table::Sheet::Row& row = sheet.rows[outcome.rows[i]];
      const std::uint32_t passage = inquiry_->collection().passage_at(row.file, row.span.begin);
      const document::Span within = inquiry_->collection().at(passage).span;
      finding.quotes.push_back({passage,
                                {std::clamp(row.span.begin, within.begin, within.end),
                                 std::clamp(row.span.end, within.begin, within.end)}});
    }
    return finding;
  }

  InquiryPtr inquiry_;
  Stage stage_ = &Computing::choosing;
  std::shared_ptr<Desk> desk_ = std::make_shared<Desk>();
  bool is_overdue_ = false;  // a result must come in this step
  bool is_working_ = false;  // then the desk is not to be touched
  std::vector<table::Place>& places_ = desk_->places;
  table::Sheet& sheet_ = desk_->sheet;
  std::optional<table::Question>& question_ = desk_->question;
  std::optional<table::Verdict>& best_ = desk_->best;
  std::size_t other_tables_ = 0;
  bool has_prose_ = false;
  Consultation writing_;
  std::optional<table::Meanings> meanings_;
  std::optional<table::Prices> prices_;
  const std::string& language_ = inquiry_->report.language;
  TaskPtr opinion_;                                                       // the second query
  Instant patience_;                                                      // with that
  std::optional<std::pair<std::string, table::Verdict>> second_reading_;  // and its node
  unsigned agreeing_ = 1;
  bool is_worded_ = false;     // the leader was asked for a sentence
  bool is_undecided_ = false;  // between the two queries
  bool was_advised_ = false;
  bool said_none_ = false;
};

}  // namespace

std::unique_ptr<Machine> compute(InquiryPtr inquiry) {
  return std::make_unique<Computing>(std::move(inquiry));
}

bool has_only_tables(const Inquiry& inquiry) {
  return std::ranges::all_of(inquiry.collection().files(), is_all_tables);
}

}  // namespace murmur::moa
