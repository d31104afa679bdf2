#include "node/batch/samples.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "base/hash.h"

namespace murmur::batch {
namespace {

/// ln(1 / 5%). By Ville's inequality, a likelihood ratio ever reaches 20 under the other hypothesis
/// with a probability of at most 5%.
constexpr double kDecisive = 2.9958;
/// The CUSUM's limit: a good model passes at least e^6 = 400 spot checks on average.
constexpr double kAlarm = 6;

}  // namespace

struct Agreement::Rule {
  double if_agrees;         // ln(good / bad)
  double if_differs;        // ln((1 - good) / (1 - bad))
  std::uint32_t lines_max;  // a test that is still open then has failed
};

bool Agreement::Test::add(const Rule& rule, bool agrees) {
  evidence += agrees ? rule.if_agrees : rule.if_differs;
  ++lines;
  has_passed = has_passed || evidence >= kDecisive;
  if (!has_passed) { return evidence > -kDecisive && lines < rule.lines_max; }
  evidence = std::min(evidence, 0.0);
  return evidence > -kAlarm;
}

void Agreement::add_random(bool agrees) {
  constexpr Rule kAllLines{0.11122, -1.09862, 400};
  if (all_.add(kAllLines, agrees)) { return; }
  verdict_ = free_texts_ > compared_ - agreed_ ? Verdict::FreeText : Verdict::Differs;
}

void Agreement::add(Kind kind, bool agrees) {
  constexpr Rule kRareLines{0.40546, -1.38630, 100};
  if (!goes_on()) { return; }
  ++compared_;
  agreed_ += agrees ? 1U : 0U;
  if (kind.is_random) { add_random(agrees); }
  if (!goes_on()) { return; }
  if (kind.is_rare && !rare_.add(kRareLines, agrees)) {
    // If few answers are alike, nearly all lines are rare, and that says nothing to the user.
    verdict_ = 2 * agreed_ > compared_ ? Verdict::DiffersOnRare : Verdict::Differs;
  } else if (all_.has_passed && rare_.has_passed) {
    verdict_ = Verdict::Agrees;
  }
}

void Agreement::add_free_text() {
  if (!goes_on()) { return; }
  ++free_texts_;
  add_random(false);
}

void Agreement::write(std::string& fields) const {
  add_field(fields, static_cast<std::uint32_t>(verdict_));
  add_field(fields, compared_);
  add_field(fields, agreed_);
}

Agreement Agreement::read(FieldReader& fields) {
  const std::uint32_t verdict = fields.number();
  Agreement agreement;
  agreement.compared_ = fields.number();
  agreement.agreed_ = std::min(fields.number(), agreement.compared_);
  const bool is_known = verdict <= static_cast<std::uint32_t>(Verdict::FreeText);
  if (!fields.is_valid() || !is_known || verdict == 0) { return {}; }
  agreement.verdict_ = static_cast<Verdict>(verdict);
  agreement.all_.has_passed = true;
  agreement.rare_.has_passed = true;
  return agreement;
}

namespace {

/// The driver keeps the text of these lines, for each model.
constexpr std::size_t kReferencesMax = 32;
constexpr std::size_t kReferenceBytesMax = std::size_t{2} << 20U;
/// After so many lines, an admitted model repeats one random line and one rare one.
constexpr std::uint32_t kLinesPerSpotCheck = 64;
constexpr std::size_t kAnswersCounted = 32;

}  // namespace

std::optional<std::uint64_t> hash_of(const std::optional<std::string>& comparable) {
  if (!comparable) { return std::nullopt; }
  TraceHash hash;
  hash.add(*comparable);
  return hash.value();
}

bool Samples::Trial::has_room() const {
  std::size_t bytes = 0;
  for (const Reference& reference : queue) { bytes += reference.bytes; }
  return queue.size() < kReferencesMax && bytes < kReferenceBytesMax;
}

// Free texts wait for their turn. Counted at once, they would outrun the answers of a slow model.
void Samples::Trial::tidy() {
  for (; !queue.empty() && !queue.front().answer; queue.pop_front()) { agreement.add_free_text(); }
  if (!agreement.goes_on()) { queue.clear(); }
}

const Agreement* Samples::agreement(const std::string& model) const {
  const auto found = trials_.find(model);
  return found == trials_.end() ? nullptr : &found->second.agreement;
}

bool Samples::admits(const std::string& model) const {
  const Agreement* const found = agreement(model);
  return found != nullptr && found->verdict() == Agreement::Verdict::Agrees;
}

bool Samples::needs_answers() const {
  return std::ranges::any_of(trials_, [](const auto& it) { return it.second.agreement.goes_on(); });
}

bool Samples::needs_drawn_lines() const {
  return std::ranges::any_of(trials_, [](const auto& it) {
    return it.second.agreement.needs_random() && it.second.has_room();
  });
}

bool Samples::holds(LineNumber line) const {
  return std::ranges::any_of(trials_, [&](const auto& it) {
    return std::ranges::count(it.second.queue, line, &Reference::line) > 0;
  });
}

/// Keeps the frequent answers in bounded space (Misra, Gries 1982).
void Samples::count_answer(std::uint64_t answer) {
  ++counts_[answer];
  if (counts_.size() > kAnswersCounted) {
    for (auto& [other, count] : counts_) { --count; }
    std::erase_if(counts_, [](const auto& it) { return it.second == 0; });
  }
  const auto count_of = [&](std::uint64_t hash) {
    const auto found = counts_.find(hash);
    return found == counts_.end() ? 0 : found->second;
  };
  if (count_of(answer) > count_of(usual_)) { usual_ = answer; }
}

bool Samples::is_rare(const Reference& reference) const {
  return reference.answer && *reference.answer != usual_;
}

void Samples::offer(const Reference& reference) {
  if (reference.answer) { count_answer(*reference.answer); }
  for (auto& [model, trial] : trials_) {
    if (!trial.agreement.goes_on() || !trial.has_room()) { continue; }
    Reference taken = reference;
    taken.is_random = trial.agreement.needs_random() ? reference.is_random
                                                     : std::exchange(trial.owes_random, false);
    const bool is_wanted =
        taken.is_random || (is_rare(reference) && (trial.agreement.needs_rare() ||
                                                   std::exchange(trial.owes_rare, false)));
    if (is_wanted) { trial.queue.push_back(taken); }
    trial.tidy();
  }
}

void Samples::count_line(const std::string& model) {
  const auto found = trials_.find(model);
  if (found == trials_.end() || ++found->second.lines % kLinesPerSpotCheck != 0) { return; }
  found->second.owes_random = true;
  found->second.owes_rare = true;
}

std::optional<Reference> Samples::take(const std::string& model) {
  const auto found = trials_.find(model);
  if (found == trials_.end() || found->second.queue.empty()) { return std::nullopt; }
  Trial& trial = found->second;
  const Reference next = trial.queue.front();
  trial.queue.pop_front();
  trial.tidy();
  return next;
}

void Samples::put_back(const std::string& model, const Reference& reference) {
  const auto found = trials_.find(model);
  if (found == trials_.end()) { return; }
  found->second.queue.push_front(reference);
  found->second.tidy();
}

void Samples::compare(const std::string& model, const Reference& reference,
                      std::optional<std::uint64_t> answer) {
  const auto found = trials_.find(model);
  if (found == trials_.end()) { return; }
  Trial& trial = found->second;
  const bool needed_random = trial.agreement.needs_random();
  const bool was_open = trial.agreement.verdict() == Agreement::Verdict::Open;
  trial.agreement.add({reference.is_random, is_rare(reference)}, answer == reference.answer);
  if (needed_random && trial.agreement.needs_rare()) {
    std::erase_if(trial.queue, [&](const Reference& it) { return !is_rare(it); });
  }
  if (was_open && trial.agreement.verdict() != Agreement::Verdict::Open) { trial.queue.clear(); }
  trial.tidy();
}

void Samples::write(std::string& fields) const {
  for (const auto& [model, trial] : trials_) {
    if (trial.agreement.verdict() == Agreement::Verdict::Open) { continue; }
    add_field(fields, model);
    trial.agreement.write(fields);
  }
}

void Samples::read(FieldReader& fields) {
  while (fields.has_more()) {
    const std::string model(fields.text());
    const Agreement agreement = Agreement::read(fields);
    if (fields.is_valid()) { trials_[model].agreement = agreement; }
  }
}

}  // namespace murmur::batch
