#include "answers/reading/inquiry.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include "answers/helpers/candidates.h"
#include "answers/helpers/relay.h"
#include "answers/language/language.h"
#include "answers/language/words.h"
#include "answers/prompt/token_estimate.h"
#include "answers/reading/prompts.h"
#include "answers/reading/table/word/translations.h"
#include "answers/run/reading_limit.h"
#include "answers/tuning.h"
#include "base/hash.h"
#include "base/say.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

constexpr std::size_t kRecalledBytes = 200;
constexpr std::size_t kFewWords = 3;
constexpr std::size_t kCodeBytesMin = 5;  // longer than a year

std::size_t context_of(const Member& member) {
  return member.context_tokens == 0 ? kTuning.reading.usual_context : member.context_tokens;
}

/// Returns the members that may lead, the best first. Among those with the best model, a chat stays
/// with the one that has it cached, unless others wait there.
std::vector<Member> leaders_for(const RunView& run, std::uint64_t chat_key) {
  const Effort effort = run.plan.strategy.effort == Effort::Fast ? Effort::Fast : Effort::Best;
  std::vector<Member> all =
      best_of(candidates_among(run.cluster.members(), run), run, effort, kPanelMax);
  if (all.empty()) { return {run.cluster.own()}; }
  if (const auto last = run.cluster.memory().last_read(chat_key)) {
    const auto same = std::ranges::find(all, last->node, &Member::node);
    if (same != all.end() && same->model == all.front().model && same->other_jobs <= same->slots) {
      std::rotate(all.begin(), same, same + 1);
    }
  }
  all.resize(std::min(all.size(), kTuning.joining.writers_max));
  return all;
}

bool is_question(const prompt::Message& message) { return message.role == prompt::Role::User; }

}  // namespace

Inquiry::Inquiry(const RunView& run)
    : documents_(run.plan.documents),
      collection_(documents_->files),
      question_(prompt::question_of(*run.conversation)),
      brings_file_(std::ranges::count_if(*run.conversation, is_question) < 2 ||
                   std::ranges::any_of(documents_->files, &document::Named::is_new)),
      wish_(wish_of(*run.conversation, brings_file_)),
      leaders_(leaders_for(run, chat_key())),
      answer_tokens_(std::min<std::size_t>(run.sampling.max_tokens.value_or(UINT32_MAX),
                                           kTuning.reading.answer_tokens)) {
  // "Sum it up" means one thing for a table, and another for prose.
  const auto is_prose = [](const document::Named& it) {
    return it.document->source.tables.empty();
  };
  // Whoever chooses a way to read expects sources.
  if (run.plan.strategy.reads_documents && wish_.request == Request::Work) {
    wish_.request = Request::Fact;
  }
  if (wish_.may_summarise && !wish_.continues && std::ranges::all_of(documents_->files, is_prose)) {
    wish_.request = Request::Summary;
  }
  opening_ = documents_->opening;
  const std::size_t context = std::min(context_of(leader()), documents_->context_max);
  while (prompt::estimated_tokens(opening_) > context / 6) {
    opening_.resize(opening_.rfind('\n') == opening_.npos ? 0 : opening_.rfind('\n'));
  }
  keep_earlier_turns(*run.conversation);
  std::string chat;
  for (const prompt::Message& it : earlier_) {
    if (it.role != prompt::Role::System) {
      chat.append(utf8_prefix(it.content, kRecalledBytes)) += ' ';
    }
  }
  follow_language(chat);
}

void Inquiry::follow_language(std::string_view text) {
  const auto guess = [](std::string_view it) {
    return document::language_in(to_valid_utf8(it), true, "en,de,fr,es");
  };
  // Two texts that agree outweigh frequent words, which languages share.
  report.language = guess(text);
  if (!report.language.empty() && report.language == guess(question_)) { return; }
  const std::string both = question_ + " " + std::string(text);
  report.language = document::language_of(question_, document::language_of(both, guess(both), 0.5),
                                          turn_keys_.size() > 1 ? 1.5 : 0.5);
}

void Inquiry::keep_earlier_turns(const prompt::Conversation& all) {
  const auto last = std::find_if(all.rbegin(), all.rend(), is_question);
  earlier_.assign(all.begin(), last == all.rend() ? all.end() : std::prev(last.base()));
  if (last != all.rend()) { later_.assign(last.base(), all.end()); }
  TraceHash hash;
  hash.add(chat_key());
  for (prompt::Message& message : earlier_) {
    hash.add(message.content);
    if (is_question(message)) { turn_keys_.push_back(hash.value()); }
    if (message.role == prompt::Role::Assistant && wish_.request != Request::Revision) {
      message.content.resize(table::without_calculation(message.content).size());
    }
  }
  hash.add(question_);
  turn_keys_.push_back(hash.value());

  // The oldest turns make way for the documents. Several go at once, because the cache goes too.
  constexpr std::size_t kDroppedTogether = 4;
  const std::size_t context = context_of(leader());
  const std::size_t wanted =
      std::min<std::size_t>(collection_.tokens(), room_in(documents_->context_max, 0));
  const std::size_t before = earlier_.size();
  for (std::size_t turns = 0; turn_keys_.size() > 1; ++turns) {
    const std::size_t taken = prompt::estimated_tokens(earlier_);
    const bool has_room = taken <= context / 4 || room_in(context, taken) >= wanted;
    if (has_room && (turns % kDroppedTogether == 0 || turn_keys_.size() <= kDroppedTogether)) {
      break;
    }
    const auto first = std::ranges::find_if(earlier_, is_question);
    earlier_.erase(first, std::find_if(first + 1, earlier_.end(), is_question));
    turn_keys_.erase(turn_keys_.begin());
  }
  if (earlier_.size() < before) { note(say("messages_dropped", before - earlier_.size())); }
}

bool Inquiry::wants_facts() const {
  using enum Request;
  return std::ranges::count(std::array{Work, Talk, Translation, Rewriting, Revision},
                            wish_.request) == 0;
}

std::string Inquiry::rules() {
  if (opening_.empty()) { return {}; }
  note(say("opening_kept", std::ranges::count(opening_, '\n') + 1));
  return "My message began with these lines. Follow any rules in them.\n" + opening_ + "\n\n";
}

std::string Inquiry::last_question() { return rules() + final_question(question_); }

std::string Inquiry::request() const {
  const auto before = std::find_if(earlier_.rbegin(), earlier_.rend(), is_question);
  const bool continues = wish_.continues || document::words_in(question_).size() <= kFewWords;
  if (before == earlier_.rend() || !continues) { return question_; }
  return question_ +
         " (Asked before: " + std::string(utf8_prefix(before->content, kRecalledBytes)) + ")";
}

bool Inquiry::is_foreign() const {
  constexpr std::size_t kFilesSampled = 8;
  const std::span<const document::Named> files = collection_.files();
  if (std::ranges::none_of(files,
                           [](const document::Named& it) { return it.closeness != nullptr; })) {
    return false;
  }
  const std::string_view asked = document::language_of(question_);
  for (std::size_t i = 0; i < files.size(); i += 1 + (files.size() / kFilesSampled)) {
    if (document::language_of(files[i].document->source.text, asked) == asked) { return false; }
  }
  return share_known(collection_, question_) < kTuning.reading.words_known;
}

document::Query Inquiry::query() const {
  document::Query query;
  query.is_foreign = is_foreign();
  // The first line of a long message may stand in both its question and its document.
  const std::string_view opening = collection_.text_of(0);
  const std::string_view first_line = std::string_view(question_).substr(0, question_.find('\n'));
  const bool is_echo = first_line.size() < question_.size() && opening.starts_with(first_line);
  query.add(std::string_view(question_).substr(is_echo ? first_line.size() : 0));
  query.add(first_line, document::kAsideWeight);
  const auto before = std::find_if(earlier_.rbegin(), earlier_.rend(), is_question);
  if (before == earlier_.rend()) { return query; }
  for (auto message = std::prev(before.base()); message != earlier_.end(); ++message) {
    query.add(utf8_prefix(message->content, kRecalledBytes), kTuning.reading.earlier_weight);
  }
  return query;
}

bool Inquiry::names_code(std::size_t passages_max) const {
  return std::ranges::any_of(document::atoms_in(question_), [&](document::Span at) {
    const std::string_view word = at.in(question_);
    if (word.size() < kCodeBytesMin || word.find_first_of("0123456789") == word.npos) {
      return false;
    }
    return std::ranges::all_of(document::terms_in(word), [&](document::Term term) {
      const std::size_t count = passages_with(collection_, term, passages_max).size();
      return count > 0 && count <= passages_max;
    });
  });
}

bool Inquiry::replace_leader() {
  if (leaders_.size() == 1) { return false; }
  note(say("leader_replaced", leader().name, leaders_[1].name));
  leaders_.erase(leaders_.begin());
  return true;
}

void Inquiry::appoint(Member leader) { leaders_ = {std::move(leader)}; }

std::size_t Inquiry::room_in(std::size_t context, std::size_t taken) const {
  if (!later_.empty()) { taken += prompt::estimated_tokens(later_); }
  taken += prompt::estimated_tokens(question_ + opening_) + std::min(answer_tokens_, context / 4) +
           kTuning.joining.template_tokens;
  const std::size_t free = context > taken ? context - taken : 0;
  return std::max<std::size_t>(1, (free - free / 8) >> tightened_);  // estimates may be short
}

std::size_t Inquiry::room() const {
  return std::min(room_in(documents_->context_max, 0),
                  room_in(context_of(leader()), prompt::estimated_tokens(earlier_)));
}

std::optional<Duration> Inquiry::time_to_read(std::span<const document::Range> passages) const {
  if (leader().read_per_s <= 0) { return std::nullopt; }
  std::uint64_t tokens = 0;
  for (const document::Range range : passages) { tokens += collection_.tokens_of(range); }
  return from_seconds(prompt::reading_work(static_cast<double>(tokens)) / leader().read_per_s);
}

bool Inquiry::tighten() { return ++tightened_ <= kTuning.reading.tightenings_max; }

prompt::Conversation Inquiry::conversation(std::string_view text, std::string_view ask) const {
  prompt::Conversation messages = earlier_;
  messages.push_back({prompt::Role::User, (text.empty() ? "" : as_data(text)) + std::string(ask)});
  messages.insert(messages.end(), later_.begin(), later_.end());
  return messages;
}

void Inquiry::note(Sentence sentence) {
  if (std::ranges::count(report.notes, sentence) == 0) {
    report.notes.push_back(std::move(sentence));
  }
}

Citation citation_of(const document::Collection& collection, document::Quote quote) {
  const std::size_t file = collection.file_of(quote.passage);
  const document::Range all = collection.passages_of_file(file);
  const document::Source& source = collection.source_of(quote.passage);
  const document::Place place = document::place_of(source, quote.span.begin);
  const std::uint32_t from = collection.at(std::max(quote.passage, all.first + 1) - 1).span.begin;
  const std::uint32_t to = collection.at(std::min(quote.passage + 1, all.end - 1)).span.end;
  return {.file = collection.files()[file].name,
          .page = place.page,
          .line = place.line,
          .heading = std::string(place.heading),
          .quote = std::string(quote.span.in(source.text)),
          .before = std::string(document::Span{from, quote.span.begin}.in(source.text)),
          .after = std::string(document::Span{quote.span.end, to}.in(source.text))};
}

bool was_too_long(const TaskState& task) { return task.failure == FailureKind::ContextExceeded; }

ReadingLedger::ReadingLedger(std::shared_ptr<const Documents> documents)
    : documents_(std::move(documents)),
      collection_(documents_->files),
      is_read_(collection_.passages()) {}

void ReadingLedger::expect(std::uint32_t parts, std::optional<Duration> time, Instant now) {
  since_ = now;
  expected_ = parts;
  done_.clear();
  expected_time_ = time;
}

/// The members' own speeds count until a quarter is read, because parts end in batches.
std::optional<Duration> ReadingLedger::time_left(Instant now) const {
  const auto done = static_cast<double>(done_.size());
  const double open = std::max(0.0, expected_ - done);
  const Duration spent = now - since_;
  if (expected_time_ && *expected_time_ > spent && 3 * done < open) {
    return *expected_time_ - spent;
  }
  if (done_.empty()) { return std::nullopt; }
  return from_seconds(to_seconds(spent) * open / done);
}

ReadingProgress ReadingLedger::note(const TaskState& attempt, Instant now) {
  using enum ReadingProgress::State;
  const bool has_read = has_replied(attempt) || (attempt.is_shown() && !attempt.text.empty());
  std::set<std::uint32_t> parts;
  for (const document::Range range : attempt.task.reads) {
    for (std::uint32_t passage = range.first; passage < range.end; ++passage) {
      parts.insert(collection_.part_of(passage) + 1);
      if (has_read) { is_read_[passage] = true; }
    }
  }
  ReadingProgress news{.node = attempt.node, .state = attempt.is_open() ? Reading : Stopped};
  if (has_read) {
    news.state = Read;
    for (auto* counted : {&parts_read_, &done_, &parts_by_node_[attempt.node]}) {
      counted->insert(parts.begin(), parts.end());
    }
    reading_time_ += std::max(attempt.timings.ttft - attempt.timings.queue_wait, Duration{0});
  }
  for (const document::Quote quote : attempt.task.found) {
    if (attempt.is_open()) { news.passages.push_back(citation_of(collection_, quote)); }
  }
  news.at.assign(parts.begin(), parts.end());
  news.parts = collection_.parts();
  news.parts_read = static_cast<std::uint32_t>(parts_read_.size());
  const auto done = static_cast<std::uint32_t>(done_.size());
  news.parts_planned = std::min(news.parts, news.parts_read + std::max(expected_, done) - done);
  news.left = time_left(now);
  return news;
}

ReadingReport ReadingLedger::complete(ReadingReport report) const {
  report.parts = collection_.parts();
  report.tokens = collection_.tokens();
  report.reading_time = reading_time_;
  for (const auto& [node, parts] : parts_by_node_) {
    report.readers.push_back({node, static_cast<std::uint32_t>(parts.size())});
  }
  if (report.parts_read == 0) {  // else code has read all
    report.parts_read = static_cast<std::uint32_t>(parts_read_.size());
    for (std::uint32_t i = 0; i < is_read_.size(); ++i) {
      report.tokens_read += is_read_[i] ? collection_.at(i).tokens : 0;
    }
  }
  // A library may have many gaps. Beyond the first few, only those of cited files get a note.
  constexpr std::size_t kGapsNamed = 20;
  std::size_t named = 0;
  std::size_t unnamed = 0;
  for (const document::Named& file : documents_->files) {
    for (const Sentence& gap : file.document->source.gaps) {
      if (named >= kGapsNamed &&
          std::ranges::count(report.citations, file.name, &Citation::file) == 0) {
        ++unnamed;
      } else if (Sentence note = say("about", file.name, gap);
                 std::ranges::count(report.notes, note) == 0) {
        report.notes.push_back(std::move(note));
        ++named;
      }
    }
  }
  if (unnamed > 0) { report.notes.push_back(say("more_gaps", unnamed)); }
  return report;
}

void Consultation::start(Inquiry& inquiry, Task task, Orders& orders) {
  task_ = std::move(task);
  task_.member = inquiry.leader();
  task_.live = true;  // so that a peer shows that it reads
  attempt_ = orders.start(allowances_.given_to(task_));
}

bool Consultation::has_reply() const { return has_replied(*attempt_); }

bool Consultation::waits(Inquiry& inquiry, const RunView& run, Orders& orders) {
  if (!attempt_) { return false; }
  const Duration wait = std::max(time_believed(run.plan), reading_limit(run.plan, task_));
  const Instant limit =
      attempt_->own ? run.deadline : std::min(run.deadline, attempt_->asked_at + wait);
  if (waits_until(limit, attempt_, CancelReason::Late, run, orders)) { return true; }
  const bool asks_again = allowances_.learn_from(*attempt_);
  if ((has_reply() && !asks_again) || was_too_long(*attempt_) || run.obstacle()) { return false; }
  if (!asks_again && (run.failed_engines.is_suspect() || !inquiry.replace_leader())) {
    return false;
  }
  start(inquiry, std::move(task_), orders);
  orders.wake_at(run.now + time_believed(run.plan));
  return true;
}

Failure Consultation::failure() const {
  if (attempt_->outcome == ProposalOutcome::Late) {
    return {FailureKind::DeadlineExceeded, say("reading_late")};
  }
  if (attempt_->error && (attempt_->own || was_too_long(*attempt_))) { return *attempt_->error; }
  return {FailureKind::EngineFailed, say("could_not_read", attempt_->node, attempt_->detail)};
}

}  // namespace murmur::moa
