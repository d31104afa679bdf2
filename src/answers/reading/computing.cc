#include "answers/reading/computing.h"

#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <utility>

#include "answers/language/words.h"
#include "answers/reading/choice.h"
#include "answers/reading/conclusion.h"
#include "answers/reading/prompts.h"
#include "answers/reading/table/question.h"
#include "answers/reading/transcript.h"
#include "answers/tuning.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

constexpr std::uint32_t kQueryTokens = 160;
constexpr std::size_t kRowsShown = 30;
constexpr std::size_t kRowsCited = 1;

/// Returns the newest questions of the chat, each with the beginning of its answer.
std::string chat_so_far(const Inquiry& inquiry) {
  constexpr std::size_t kChatBytes = 1000;
  std::string chat;
  for (const prompt::Message& message : inquiry.earlier()) {
    if (message.role == prompt::Role::User) {
      chat += folded(utf8_prefix(message.content, kChatBytes / 4)) + "\n";
    } else if (message.role == prompt::Role::Assistant && !chat.empty()) {
      chat.back() = ' ';
      chat += folded(utf8_prefix(message.content, kChatBytes / 10)) + "\n";
    }
    while (chat.size() > kChatBytes) { chat.erase(0, chat.find('\n') + 1); }
  }
  return chat;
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

class Computing final : public Machine {
 public:
  explicit Computing(InquiryPtr inquiry) : inquiry_(std::move(inquiry)) {}

  void step(const RunView& run, const Event& /*event*/, Orders& orders) override {
    while ((this->*stage_)(run, orders)) {}
  }

 private:
  // Each stage returns true if it has set the next one.
  using Stage = bool (Computing::*)(const RunView&, Orders&);

  bool go_on(Stage next) {
    stage_ = next;
    return true;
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

  /// Returns whether a model would see only some of the rows.
  [[nodiscard]] bool is_too_long() const {
    std::size_t bytes = 0;
    for (const table::Place& it : places_) { bytes += it.table->rows.end - it.table->rows.begin; }
    return !inquiry_->fits() &&
           (!has_prose_ || prompt::tokens_in(bytes) > kTuning.reading.wave_tokens);
  }

  /// Returns whether the sheet is complete.
  bool load_some() {
    const std::span<const document::Named> files = inquiry_->collection().files();
    document::ParsedTable& parsed = *files[places_[0].file].document->parsed;
    std::string key;
    for (const table::Place& it : places_) {
      key += std::to_string(it.file) + " " + std::to_string(it.table->rows.begin) + it.name + "\n";
    }
    if (parsed.key == key) {
      sheet_ = *parsed.sheet;
      return true;
    }
    if (!reader_) { reader_.emplace(files, places_); }
    if (!reader_->step()) { return false; }
    sheet_ = std::move(reader_->sheet());
    reader_.reset();
    // The cells of one file must not outlive it in another.
    if (places_.front().file == places_.back().file) {
      parsed = {key, std::make_shared<const table::Sheet>(sheet_)};
    }
    return true;
  }

  bool loading(const RunView& run, Orders& orders) {
    if (!load_some()) {
      orders.wake_at(run.now + 2ms);  // the node does other work
      return false;
    }
    if (sheet_.rows.empty()) { return leave(orders); }
    const bool continues = inquiry_->wish().continues;
    table::Cues cues = table::cues_in(inquiry_->question());
    cues.refers_back = cues.refers_back || continues;
    cues.stands_alone = cues.stands_alone && !continues;
    cues.calculates = inquiry_->wish().may_calculate;
    cues_ = cues;
    question_.emplace(inquiry_->question(), chat_so_far(*inquiry_), sheet_, cues);
    Transcript transcript(*inquiry_, run.cluster.memory());
    if (shows_table()) {
      transcript.show_all();
      messages_ = transcript.conversation(inquiry_->question() + "\n" + question_->instruction());
      orders.expect(inquiry_->collection().parts(), inquiry_->time_to_read(transcript.unread()));
    } else {
      messages_ = question_->conversation();
    }
    transcript.remember(run.cluster.memory());
    return ask(transcript.unread(), orders);
  }

  /// A longer table would take more time to read than its columns and the examples.
  [[nodiscard]] bool shows_table() const {
    return inquiry_->fits() && inquiry_->collection().tokens() <= kTuning.reading.wave_tokens;
  }

  bool ask_without_chat(Orders& orders) {
    const table::Question& alone = question_.emplace(inquiry_->question(), "", sheet_, cues_);
    messages_ = alone.conversation();
    if (shows_table()) {
      messages_ = {{prompt::Role::User, whole_file(inquiry_->collection(), places_[0].file) +
                                            inquiry_->question() + "\n" + alone.instruction()}};
    }
    return ask({}, orders);
  }

  bool ask(std::vector<document::Range> reads, Orders& orders) {
    Task task = task_for(messages_,
                         {.tokens_max = kQueryTokens, .form = grammar_form(question_->grammar())});
    task.reads = std::move(reads);
    writing_.start(*inquiry_, std::move(task), orders);
    return go_on(&Computing::checking);
  }

  bool checking(const RunView& run, Orders& orders) {
    if (writing_.waits(*inquiry_, run, orders)) { return false; }
    const TaskState& reply = writing_.reply();
    table::Verdict verdict = writing_.has_reply()
                                 ? question_->judge(reply.text)
                                 : table::Verdict{say("nobody_could_read", reply.detail)};
    if (verdict.fault.empty() || !best_) { best_ = verdict; }
    if (!run.obstacle() && verdict.may_be_stale) { return ask_without_chat(orders); }
    if (!run.obstacle() && !verdict.advice.empty() && !std::exchange(was_advised_, true)) {
      messages_.push_back({prompt::Role::Assistant, reply.text});
      messages_.push_back({prompt::Role::User, verdict.advice});
      return ask({}, orders);
    }
    return finish(*best_, run, orders);
  }

  bool finish(const table::Verdict& verdict, const RunView& run, Orders& orders) {
    if (verdict.fault.empty()) { return answer(verdict, run, orders); }
    const Wish wish = inquiry_->wish();
    const bool measures = std::ranges::any_of(verdict.formula.queries, &table::Query::measures) ||
                          (!has_prose_ && wish.request == Request::Calculation);
    if (measures && is_too_long()) { return refuse(verdict.fault, run, orders); }
    if (measures || wish.may_calculate) { inquiry_->note(say("numbers_unchecked", verdict.fault)); }
    return leave(orders);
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

  bool refuse(const Sentence& fault, const RunView& run, Orders& orders) {
    report_on_tables();
    inquiry_->report.found = false;
    end_with(inquiry_, {say("table_no_number", fault), {}, {}, say("table_not_computed")}, run,
             orders);
    return false;
  }

  bool answer(const table::Verdict& verdict, const RunView& run, Orders& orders) {
    const table::Sheet& sheet = sheet_;
    const table::Outcome& outcome = verdict.outcome;
    const table::Query& query = verdict.formula.queries.front();
    report_on_tables();
    for (const Sentence& note : outcome.notes) { inquiry_->note(note); }
    const auto unsure = std::ranges::count_if(outcome.rows, [&](std::uint32_t index) {
      const table::Sheet::Row& row = sheet.rows[index];
      const std::vector<document::Span>& words =
          inquiry_->collection().files()[row.file].document->source.unsure;
      const auto word = std::ranges::upper_bound(words, row.span.begin, {}, &document::Span::end);
      return word != words.end() && word->begin < row.span.end;
    });
    if (unsure > 0) { inquiry_->note(say("table_rows_unsure", unsure)); }
    std::vector<Sentence> first;
    for (const std::vector<table::Outcome::Value>& line : outcome.lines) {
      ResultLine& plain = inquiry_->report.result.emplace_back();
      for (const table::Outcome::Value& value : line) {
        plain.cells.push_back(value.plain);
        if (&line == outcome.lines.data()) { first.emplace_back(value.shown); }
      }
    }
    const Sentence rows = outcome.rows.size() == 1 ? say("table_one_row")
                                                   : say("table_row_count", outcome.rows.size());
    const bool is_single = outcome.line_count == 1 && !query.items.empty();
    Finding finding{
        .opening = is_single ? say("table_result", first, in_words(verdict.formula, sheet), rows)
                             : say("table_listing", in_words(query, sheet), rows),
        .items = is_single ? "" : lines_text(outcome, query, sheet),
        .reason = say("table_computed", 1U)};
    if (outcome.line_count > outcome.lines.size()) {
      inquiry_->note(say("table_more_lines", outcome.lines.size(), outcome.line_count));
    }
    if (is_single || query.measures()) {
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
    end_with(inquiry_, std::move(finding), run, orders);
    return false;
  }

  InquiryPtr inquiry_;
  Stage stage_ = &Computing::choosing;
  std::vector<table::Place> places_;
  std::size_t other_tables_ = 0;
  bool has_prose_ = false;
  std::optional<table::SheetReader> reader_;
  table::Sheet sheet_;
  table::Cues cues_;
  std::optional<table::Question> question_;
  prompt::Conversation messages_;
  Consultation writing_;
  bool was_advised_ = false;
  std::optional<table::Verdict> best_;  // the last one with a number, or else the first
};

}  // namespace

std::unique_ptr<Machine> compute(InquiryPtr inquiry) {
  return std::make_unique<Computing>(std::move(inquiry));
}

bool has_only_tables(const Inquiry& inquiry) {
  return std::ranges::all_of(inquiry.collection().files(), is_all_tables);
}

}  // namespace murmur::moa
