#include "answers/reading/computing.h"

#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <utility>

#include "answers/reading/conclusion.h"
#include "answers/reading/prompts.h"
#include "answers/reading/readers.h"
#include "answers/reading/table/question.h"
#include "answers/reading/text/words.h"
#include "answers/tuning.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

constexpr std::uint32_t kQueryTokens = 160;
constexpr std::size_t kQueryWritersMax = 3;
constexpr std::size_t kRowsShown = 30;
constexpr std::size_t kRowsCited = 1;

Task query_task(prompt::Conversation conversation, const table::Question& question) {
  return task_for(std::move(conversation),
                  {.tokens_max = kQueryTokens, .form = grammar_form(question.grammar())});
}

Task telling_calculation(std::string_view question) {
  using enum prompt::Role;
  prompt::Conversation messages{{System,
                                 "Does a question need a calculation over many rows of a table "
                                 "(calculate), or can the answer be read in one place (read)?"}};
  for (const auto& [example, kind] : std::to_array<std::pair<const char*, const char*>>(
           {{"What did we spend on food in total?", "calculate"},
            {"When is the rent due?", "read"},
            {"Wie viele Mitglieder wohnen in Bonn?", "calculate"},
            {"这个文件是关于什么的？", "read"},
            {"How much is the deposit?", "read"},
            {"Which words occur most often?", "read"},
            {"哪个城市的平均价格最高？", "calculate"},
            {"Summarise the sheet", "read"},
            {"top 5 clubs by points", "calculate"}})) {
    messages.push_back({User, example});
    messages.push_back({Assistant, kind});
  }
  messages.push_back({User, std::string(utf8_prefix(question, 600))});
  return task_for(std::move(messages), {.form = odds_form()});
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
  Computing(InquiryPtr inquiry, bool is_doubted, std::unique_ptr<Machine> otherwise)
      : inquiry_(std::move(inquiry)),
        is_doubted_(is_doubted),
        otherwise_(std::move(otherwise)) {}

  void step(const RunView& run, const Event& /*event*/, Orders& orders) override {
    while ((this->*stage_)(run, orders)) {}
  }

 private:
  // Each stage returns true if it has set the next one.
  using Stage = bool (Computing::*)(const RunView&, Orders&);

  /// The work of one model.
  struct Ballot {
    Task task;
    TaskPtr attempt;
    std::optional<table::Verdict> verdict = {};
    bool was_advised = false;
  };

  bool go_on(Stage next) {
    stage_ = next;
    return true;
  }

  bool leave(Orders& orders) {
    orders.hand_over(std::move(otherwise_));
    return false;
  }

  bool choosing(const RunView& run, Orders& orders) {
    const document::Collection& collection = inquiry_->collection();
    std::vector<std::vector<table::Place>> tables = table::tables_of(collection);
    if (tables.empty()) { return leave(orders); }
    has_only_tables_ = std::ranges::all_of(collection.files(), is_all_tables);
    const document::Query query = inquiry_->query();
    const bool has_choice = tables.size() > 1 || !has_only_tables_;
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
    if (best->first == 0 && !is_all_tables(collection.files()[places_[0].file])) {
      return leave(orders);
    }
    return has_only_tables_ && !is_doubted_ && !run.plan.formed ? go_on(&Computing::loading)
                                                                : ask_for_kind(orders);
  }

  bool ask_for_kind(Orders& orders) {
    kind_.start(*inquiry_, telling_calculation(inquiry_->request()), orders);
    return go_on(&Computing::telling);
  }

  bool telling(const RunView& run, Orders& orders) {
    if (kind_.waits(*inquiry_, run, orders)) { return false; }
    is_calculation_ = odds_of(kind_.reply(), "calculate") > odds_of(kind_.reply(), "read");
    if (!is_calculation_) { return leave(orders); }
    return fault_.empty() ? go_on(&Computing::loading) : refuse(run, orders);
  }

  bool loading(const RunView& run, Orders& orders) {
    if (!reader_) { reader_.emplace(inquiry_->collection().files(), places_); }
    if (!reader_->step()) {
      orders.wake_at(run.now + 2ms);  // the node does other work
      return false;
    }
    if (reader_->sheet().rows.empty()) { return leave(orders); }
    question_.emplace(inquiry_->question(), inquiry_->question_before(), reader_->sheet());
    return go_on(&Computing::probing);
  }

  /// One member of each model is asked, because equal models write equal queries.
  bool probing(const RunView& run, Orders& orders) {
    if (probes_.waits(run, orders)) { return false; }
    std::vector<Member> members = by_strength(run.cluster.members(), run.asked.wanted);
    members.insert(members.begin(), inquiry_->leader());
    std::set<std::string> models;
    for (const Member& member : members) {
      const bool is_able =
          run.cluster.memory().aptitude_of(member.model).queries.value_or(models.empty());
      if (!models.insert(member.model).second || !is_able || ballots_.size() == kQueryWritersMax) {
        continue;
      }
      Task task = query_task(question_->conversation(), *question_);
      task.member = member;
      task.live = true;
      ballots_.push_back({task, orders.start(task)});
    }
    return go_on(&Computing::voting);
  }

  /// Returns false once the ballot has ended.
  bool waits_for(Ballot& ballot, const RunView& run, Orders& orders) {
    const TaskState& reply = *ballot.attempt;
    const Instant limit =
        reply.own ? run.deadline : std::min(run.deadline, reply.asked_at + time_believed(run.plan));
    if (reply.is_open() && run.now < limit) {
      orders.wake_at(limit);
      return true;
    }
    orders.cancel(ballot.attempt);
    if (ballot.verdict || run.is_out_of_time()) { return false; }
    if (has_replied(reply)) {
      table::Verdict verdict = question_->judge(reply.text);
      if (verdict.advice.empty() || std::exchange(ballot.was_advised, true)) {
        ballot.verdict = std::move(verdict);
        return false;
      }
      prompt::Conversation messages = question_->conversation();
      messages.push_back({prompt::Role::Assistant, reply.text});
      messages.push_back({prompt::Role::User, verdict.advice});
      ballot.task.prompt.conversation =
          std::make_shared<const prompt::Conversation>(std::move(messages));
    } else if (reply.failure != FailureKind::BadRequest || !make_plain(ballot.task)) {
      return false;
    }
    ballot.attempt = orders.start(ballot.task);
    orders.wake_at(run.now + time_believed(run.plan));
    return true;
  }

  bool voting(const RunView& run, Orders& orders) {
    bool waits = false;
    for (Ballot& ballot : ballots_) { waits = waits_for(ballot, run, orders) || waits; }
    if (waits) { return false; }
    std::vector<const Ballot*> valid;
    std::vector<Sentence> queries;
    for (const Ballot& ballot : ballots_) {
      if (!ballot.verdict || !ballot.verdict->fault.empty()) { continue; }
      valid.push_back(&ballot);
      queries.emplace_back(ballot.attempt->node + ": " +
                           in_words(ballot.verdict->query, reader_->sheet()));
    }
    // If the strongest finds that the question does not fit, a weaker one has only guessed.
    const auto first =
        std::ranges::find_if(ballots_, [](const Ballot& it) { return it.verdict.has_value(); });
    if (first == ballots_.end()) {
      fault_ = ballots_.empty() ? say("table_nobody")
                                : say("nobody_could_read", ballots_[0].attempt->detail);
    } else if (!first->verdict->fault.empty() &&
               (first->verdict->advice.empty() || valid.empty())) {
      fault_ = first->verdict->fault;
      is_calculation_ = is_calculation_ || first->verdict->query.measures();
    } else {
      for (const Ballot* ballot : valid) {
        const auto agreeing = static_cast<std::size_t>(std::ranges::count_if(
            valid, [&](const Ballot* it) { return it->verdict->agrees_with(*ballot->verdict); }));
        if (2 * agreeing > valid.size()) { return answer(*ballot->verdict, agreeing, run, orders); }
      }
      fault_ = say("table_disagree", queries);
      return refuse(run, orders);
    }
    // Beside prose, the answer may stand in the text.
    if (!has_only_tables_ && !is_all_tables(inquiry_->collection().files()[places_[0].file])) {
      inquiry_->note(say("table_no_number", fault_));
      return leave(orders);
    }
    return is_calculation_ ? refuse(run, orders) : ask_for_kind(orders);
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

  bool refuse(const RunView& run, Orders& orders) {
    report_on_tables();
    inquiry_->report.found = false;
    end_with(inquiry_, {say("table_no_number", fault_), {}, {}, say("table_not_computed")}, run,
             orders);
    return false;
  }

  bool answer(const table::Verdict& verdict, std::size_t agreeing, const RunView& run,
              Orders& orders) {
    const table::Sheet& sheet = reader_->sheet();
    const table::Outcome& outcome = verdict.outcome;
    const table::Query& query = verdict.query;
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
    Finding finding{.opening = is_single ? say("table_result", first, in_words(query, sheet), rows)
                                         : say("table_listing", in_words(query, sheet), rows),
                    .items = is_single ? "" : lines_text(outcome, query, sheet),
                    .reason = say("table_computed", agreeing)};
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
  bool is_doubted_;
  std::unique_ptr<Machine> otherwise_;
  Stage stage_ = &Computing::choosing;
  std::vector<table::Place> places_;
  std::size_t other_tables_ = 0;
  bool has_only_tables_ = false;
  bool is_calculation_ = false;  // as far as is known
  Consultation kind_;
  std::optional<table::SheetReader> reader_;
  std::optional<table::Question> question_;
  Readers probes_{Craft::Query};
  std::vector<Ballot> ballots_;  // the strongest first
  Sentence fault_;
};

/// Questions with their results.
constexpr auto kQueryProbes = std::to_array<std::pair<std::string_view, std::string_view>>(
    {{"What is the total weight of the pears from Ghent?", "19"},
     {"How many crates weigh more than 8?", "3"},
     {"Which town has the highest average weight?", "Turin"}});

table::Sheet probe_sheet() {
  document::Source source{.text =
                              "fruit|town|weight\npear|Ghent|12\nplum|Ghent|5\npear|Turin|9\npear|"
                              "Ghent|7\nplum|Turin|20\n"};
  for (std::uint32_t at = 0; at < source.text.size(); at = source.rows.back().end + 1) {
    source.rows.push_back({at, static_cast<std::uint32_t>(source.text.find('\n', at))});
  }
  source.tables = {{source.rows[0], {source.rows[1].begin, source.rows.back().end}}};
  const std::array files{
      document::Named{"", std::make_shared<const document::Document>(document::index(source))}};
  table::SheetReader reader(files, table::tables_of(document::Collection(files)).front());
  while (!reader.step()) {}
  return reader.sheet();
}

}  // namespace

std::unique_ptr<Machine> compute(InquiryPtr inquiry, bool is_doubted,
                                 std::unique_ptr<Machine> otherwise) {
  return std::make_unique<Computing>(std::move(inquiry), is_doubted, std::move(otherwise));
}

std::vector<Task> query_probes() {
  const table::Sheet sheet = probe_sheet();
  std::vector<Task> tasks;
  for (const auto& [text, result] : kQueryProbes) {
    const table::Question question(text, "", sheet);
    tasks.push_back(query_task(question.conversation(), question));
  }
  return tasks;
}

bool writes_queries(const std::vector<TaskPtr>& replies) {
  const table::Sheet sheet = probe_sheet();
  return std::ranges::equal(kQueryProbes, replies, [&](const auto& probe, const TaskPtr& reply) {
    const table::Verdict verdict = table::Question(probe.first, "", sheet).judge(reply->text);
    return verdict.fault.empty() && verdict.outcome.lines[0][0].plain == probe.second;
  });
}

}  // namespace murmur::moa
