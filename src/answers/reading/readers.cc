#include "answers/reading/readers.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <string_view>
#include <utility>

#include "answers/helpers/layer.h"
#include "answers/reading/computing.h"
#include "answers/reading/prompts.h"
#include "answers/tuning.h"
#include "base/say.h"

namespace murmur::moa {
namespace {

// The texts share their subjects, so that words alone do not tell which one has an answer.
constexpr std::array<std::string_view, 2> kProbeTexts{
    "The Orla bridge was opened in 1931. Its builder, Mara Voss, lived in Turin and later in "
    "Ghent.",
    "The Orla bridge is 412 metres long. Mara Voss and Ian Brook painted it green last spring."};
constexpr std::array<std::string_view, 2> kProbeQuestions{"When was the Orla bridge opened?",
                                                          "How long is the Orla bridge?"};
constexpr std::string_view kProbeRequest = "List all cities.";
constexpr std::string_view kForeignRequest = "Nenne alle Städte.";
constexpr std::array<std::string_view, 2> kProbeItems{"Turin", "Ghent"};

/// The replies are to each text with each question; equal numbers belong together.
Judging judging_by(const std::vector<TaskPtr>& replies) {
  const auto said = [&](std::size_t text, std::size_t question) {
    return judgement_of(*replies[2 * text + question]);
  };
  const double yes = std::min(said(0, 0), said(1, 1));
  const double no = std::max(said(0, 1), said(1, 0));
  return {.is_able = yes - no >= kTuning.reading.probe_margin,
          .margin = yes - no,
          .middle = (yes + no) / 2};
}

bool extracts_by(const TaskState& reply) {
  const std::vector<std::string> items = items_of(reply.text);
  const auto is_listed = [&](std::string_view city) {
    return std::ranges::any_of(items, [&](const std::string& item) {
      return item.find(city) != item.npos && item.size() < kProbeTexts[0].size() / 2;
    });
  };
  return items.size() == kProbeItems.size() && std::ranges::all_of(kProbeItems, is_listed);
}

/// Returns nothing if the model has not been probed for this.
std::optional<bool> is_able(const Aptitude& aptitude, Craft craft) {
  if (craft == Craft::Query) { return aptitude.queries; }
  if (craft != Craft::Judge) { return craft == Craft::Note ? aptitude.notes : aptitude.lists; }
  return aptitude.judging ? std::optional(aptitude.judging->is_able) : std::nullopt;
}

}  // namespace

void Readers::start(const Member& member, Orders& orders) {
  const auto start = [&](Task task) {
    task.member = member;
    task.purpose = Purpose::Probe;
    task.due = *ends_at_;
    probes_[member.model].push_back(orders.start(std::move(task)));
  };
  if (craft_ == Craft::Query) { return void(std::ranges::for_each(query_probes(), start)); }
  const auto ask = [&](std::string_view text, const Job& job) { start(task_on(text, job)); };
  const auto ask_for_list = [&](std::string_view text, std::string_view request) {
    Job job = listing(request, "");
    job.tokens_max = kTuning.reading.probe_tokens;
    ask(text, job);
  };
  if (craft_ != Craft::Judge) { ask_for_list(kProbeTexts[0], kProbeRequest); }
  if (craft_ == Craft::List) {
    ask_for_list(kProbeTexts[0], kForeignRequest);
    ask_for_list(kProbeTexts[1], kProbeRequest);
  }
  if (craft_ != Craft::Judge) { return; }
  for (const std::string_view text : kProbeTexts) {
    for (const std::string_view question : kProbeQuestions) { ask(text, judging(question)); }
  }
}

bool Readers::waits(const RunView& run, Orders& orders, const std::string& exempt) {
  ReadingMemory& memory = run.cluster.memory();
  if (!ends_at_) {
    ends_at_ = run.now + std::min(kTuning.reading.probe_time, share_of_time(run, 1, 4));
    for (const Member& member : run.cluster.members()) {
      const Aptitude known = memory.aptitude_of(member.model);
      if (run.now >= known.rests_until && member.model != exempt &&
          !probes_.contains(member.model) && !is_able(known, craft_).has_value()) {
        start(member, orders);
      }
    }
  }
  std::erase_if(probes_, [&](const auto& probe) {
    const std::vector<TaskPtr>& replies = probe.second;
    if (run.now >= *ends_at_) {
      for (const TaskPtr& reply : replies) { orders.cancel(reply); }
    }
    if (std::ranges::any_of(replies, &TaskState::is_open)) { return false; }
    // A member that was busy or away says nothing about its model.
    const bool is_complete =
        std::ranges::all_of(replies, [](const TaskPtr& reply) { return has_replied(*reply); });
    // A peer that was named by hand has told its model only now.
    const std::vector<Member> members = run.cluster.members();
    const auto member = std::ranges::find(members, replies[0]->proposer, &Member::node);
    const std::string& model = member == members.end() ? probe.first : member->model;
    Aptitude aptitude = memory.aptitude_of(model);
    if (is_complete && craft_ == Craft::Judge) { aptitude.judging = judging_by(replies); }
    if (is_complete && craft_ == Craft::Note) { aptitude.notes = extracts_by(*replies[0]); }
    if (is_complete && craft_ == Craft::Query) { aptitude.queries = writes_queries(replies); }
    if (is_complete && craft_ == Craft::List) {
      aptitude.lists = extracts_by(*replies[0]) && extracts_by(*replies[1]) &&
                       items_of(replies[2]->text).empty();
    }
    if (!is_complete && run.now >= *ends_at_ && !run.plan.deadline) {
      aptitude.rests_until = run.now + kTuning.reading.probe_rest;
    }
    memory.probed(model, aptitude);
    return true;
  });
  if (!probes_.empty()) { orders.wake_at(*ends_at_); }
  return !probes_.empty();
}

std::vector<Member> Readers::able(Inquiry& inquiry, const RunView& run) const {
  std::vector<Member> readers;
  for (Member& member : run.cluster.members()) {
    const std::optional<bool> passed =
        is_able(run.cluster.memory().aptitude_of(member.model), craft_);
    if (member.model == inquiry.leader().model || passed.value_or(false)) {
      readers.push_back(std::move(member));
    } else {
      inquiry.note(passed.has_value() ? say("reader_failed_test", member.name)
                                      : say("reader_test_late", member.name));
    }
  }
  if (readers.empty()) { readers.push_back(inquiry.leader()); }
  return readers;
}

Finder::Finder(Inquiry& inquiry, document::Query query, std::string words,
               const std::set<std::uint32_t>& seen, const RunView& run, Orders& orders)
    : query_(std::move(query)),
      hits_(search(inquiry.collection(), query_, kTuning.reading.hits, seen)),
      gives_up_at_(run.now + std::min(kTuning.reading.ranking_time, share_of_time(run, 1, 4))) {
  if (hits_.size() < 2 || run.cluster.own_model().reranker.empty()) { return; }
  std::vector<std::string> texts;
  for (std::size_t i = 0; i < std::min(hits_.size(), kTuning.reading.reranked); ++i) {
    const document::Range one{hits_[i].passage, hits_[i].passage + 1};
    texts.push_back(excerpt_of(inquiry.collection(), {&one, 1}));
  }
  ranking_ = orders.rank(std::move(words), std::move(texts));
}

bool Finder::waits(Inquiry& inquiry, const RunView& run, Orders& orders) {
  if (!ranking_) { return false; }
  if (ranking_->is_open && run.now < gives_up_at_) {
    orders.wake_at(gives_up_at_);
    return true;
  }
  const RankingPtr ranking = std::exchange(ranking_, nullptr);
  const std::vector<double>& scores = ranking->scores;
  if (scores.empty() || !std::ranges::all_of(scores, [](double it) { return std::isfinite(it); })) {
    inquiry.note(ranking->is_open ? say("reranker_late")
                                  : say("reranker_failed", ranking->failure));
    return false;
  }
  inquiry.report.reranker = run.cluster.own_model().reranker;
  // Only the order of its scores counts, because each model has its own scale. BM25 keeps a say:
  // a reranker may not know the language, and it overlooks codes and numbers.
  const Tuning::Reading& tuning = kTuning.reading;
  for (std::size_t i = 0; i < scores.size(); ++i) {
    const auto better = std::ranges::count_if(scores, [&](double it) { return it > scores[i]; });
    hits_[i].score += tuning.reranker_weight * std::exp2(-static_cast<double>(better) / 3);
  }
  std::ranges::stable_sort(hits_, std::ranges::greater(), &document::Hit::score);
  const double best = hits_.front().score;
  for (document::Hit& hit : hits_) { hit.score /= best; }
  return false;
}

}  // namespace murmur::moa
