#include "answers/reading/ledger.h"

#include <algorithm>
#include <utility>

#include "answers/reading/prompts.h"
#include "base/say.h"

namespace murmur::moa {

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
  const bool has_read = has_replied(attempt);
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
  for (const document::Named& file : documents_->files) {
    for (const Sentence& gap : file.document->source.gaps) {
      report.notes.push_back(say("about", file.name, gap));
    }
  }
  return report;
}

}  // namespace murmur::moa
