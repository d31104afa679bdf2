#include "node/batch/agreement.h"

#include <algorithm>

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
  const auto is_out = [&] { return verdict_ != Verdict::Open && verdict_ != Verdict::Agrees; };
  if (is_out()) { return; }
  ++compared_;
  agreed_ += agrees ? 1U : 0U;
  if (kind.is_random) { add_random(agrees); }
  if (is_out()) { return; }
  if (kind.is_rare && !rare_.add(kRareLines, agrees)) {
    // If few answers are alike, nearly all lines are rare, and that says nothing to the user.
    verdict_ = 2 * agreed_ > compared_ ? Verdict::DiffersOnRare : Verdict::Differs;
  } else if (all_.has_passed && rare_.has_passed) {
    verdict_ = Verdict::Agrees;
  }
}

void Agreement::add_free_text() {
  if (verdict_ != Verdict::Open && verdict_ != Verdict::Agrees) { return; }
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

}  // namespace murmur::batch
