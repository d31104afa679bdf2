#include "models/arrangement.h"

#include <algorithm>
#include <cmath>
#include <set>
#include <tuple>
#include <utility>

#include "base/byte_text.h"
#include "engine/launch.h"
#include "models/advice.h"

namespace murmur::models {
namespace {

Arrangement written_by(const KnownModel& model, const split::Placement& placed, Excess excess) {
  return {.model = model.name,
          .parts = {{placed.shares.front().device, {"write"}, model.name}},
          .tokens_per_s = placed.tokens_per_s,
          .page_s = split::kPageTokens / placed.prompt_tokens_per_s,
          .ten_pages_s = placed.ten_pages_s,
          .excess = excess};
}

Part& part_for(Arrangement& plan, const Housemate& member) {
  const auto found = std::ranges::find(plan.parts, member.device.name, &Part::device);
  return found != plan.parts.end() ? *found : plan.parts.emplace_back(Part{member.device.name});
}

std::uint64_t download_of(const Housemate& member, const KnownModel* model) {
  return model == nullptr || member.has(model->name) ? 0 : model->download_bytes();
}

/// Returns the gain of speculative decoding, as in docs/research/writing.md. `lead` is the draft
/// model's speed over the target's.
double gain_of_drafts(const KnownModel& target, const KnownModel& draft, double lead) {
  constexpr double kFullLead = 3;
  const auto [least, most] =
      engine::architecture_of(target.dimensions.architecture, target.dimensions.read_share < 1)
          .gains_by_guesser();
  const bool is_close = target.dimensions.architecture == draft.dimensions.architecture;
  const double full = is_close ? std::max(1.0, (least + most) / 2) : 1.1;
  return 1 + ((full - 1) * std::clamp(std::log(lead) / std::log(kFullLead), 0.0, 1.0));
}

/// Returns the member's own file of a model if it has one, which may be another quant.
const KnownModel& as_held(const Housemate& member, const KnownModel& model) {
  const auto own = std::ranges::find(member.own_models, model.name, &KnownModel::name);
  return own == member.own_models.end() ? model : *own;
}

bool reads_fast_enough(const Arrangement& plan) {
  return plan.page_s <= split::kPageTokens / kPromptTokensPerS;
}

}  // namespace

bool Housemate::has(std::string_view file) const {
  return model == file || std::ranges::count(stored, file) > 0 ||
         std::ranges::count(own_models, file, &KnownModel::name) > 0;
}

bool Housemate::can_have(const KnownModel& wanted) const {
  const bool is_listed = std::ranges::count(catalogue, wanted.name) > 0;
  return has(wanted.name) || (is_listed && std::ranges::count(unwanted, wanted.name) == 0);
}

Planner::Planner(std::vector<Housemate> members, std::span<const KnownModel> models)
    : members_(std::move(members)),
      models_(models.begin(), models.end()) {
  std::ranges::sort(members_, {}, [](const Housemate& it) { return it.device.name; });
  for (const Housemate& member : members_) {
    for (const KnownModel& it : member.own_models) {
      if (known(it.name) == nullptr) { models_.push_back(judged(it)); }
    }
  }
  std::ranges::stable_sort(models_, {}, [](const KnownModel& it) {
    const bool is_owners = it.repo.empty();  // it goes before its twin in the catalogue
    return std::tuple(it.quality, is_owners, it.parameters);
  });
  for (const Housemate& member : members_) {
    for (const KnownModel& model : models_) {
      const split::ModelShape shape = estimate_shape(as_held(member, model));
      alone_.push_back(split::place_alone(shape, member.tokens, member.device));
    }
  }
  for (const KnownModel& model : models_) {
    if (auto way = best_way(model)) { ways_.insert(ways_.begin(), *std::move(way)); }
  }
}

bool Planner::writes_fast_enough(const Arrangement& plan) const {
  const bool is_large_download =
      known(plan.model)->parameters >= kLargeParameters && !writer_of(plan).has(plan.model);
  return plan.tokens_per_s >= (is_large_download ? kLargeTokensPerS : kReadingTokensPerS);
}

Planner::Merit Planner::merit_of(const Arrangement& plan, std::string_view languages) const {
  Merit it{.may_download = plan.excess != Excess::Download,
           .knows_languages = has_language(known(plan.model)->claims, languages),
           .keeps_limits = plan.excess == Excess::None,
           .answers_per_s = 1 / plan.seconds()};
  it.keeps_up = it.keeps_limits && writes_fast_enough(plan) && reads_fast_enough(plan);
  it.rank = it.keeps_up ? rank(plan.model) : 0;
  return it;
}

std::optional<Arrangement> Planner::best_way(const KnownModel& model) const {
  std::vector<Arrangement> ways;
  double least_s = INFINITY;
  for (const Housemate& writer : members_) {
    for (const Housemate& guesser : members_) {
      auto way = whole(model, writer, &guesser == &writer ? nullptr : &guesser);
      if (way) { least_s = std::min(least_s, ways.emplace_back(*std::move(way)).seconds()); }
    }
  }
  for (const Housemate& writer : members_) {
    for (const bool takes_new_lenders : {false, true}) {
      // A split is never better than a faster whole model, whatever limit that exceeds.
      auto way = lent(model, writer, takes_new_lenders);
      if (!way || way->seconds() >= least_s) { continue; }
      ways.push_back(*way);
      for (const Housemate& guesser : members_) {
        if (Arrangement helped = *way; add_guesser(helped, guesser)) { ways.push_back(helped); }
      }
    }
  }
  const auto best = std::ranges::max_element(ways, {}, [&](const Arrangement& it) {
    // Measurements wobble, which must not move a model between equal devices.
    constexpr double kGainOfMove = 1.15;
    Merit merit = merit_of(it, "");
    merit.answers_per_s *= writer_of(it).model == model.name ? kGainOfMove : 1;
    return merit;
  });
  return best == ways.end() ? std::nullopt : std::optional(*best);
}

const KnownModel* Planner::known(std::string_view name) const {
  return rank(name) == 0 ? nullptr : &models_[rank(name) - 1];
}

std::size_t Planner::rank(std::string_view model) const {
  const auto found = std::ranges::find(models_, model, &KnownModel::name);
  return found == models_.end() ? 0 : static_cast<std::size_t>(found - models_.begin()) + 1;
}

const Housemate& Planner::writer_of(const Arrangement& plan) const {
  return *std::ranges::find(members_, plan.parts[0].device,
                            [](const Housemate& it) { return it.device.name; });
}

const std::optional<split::Placement>& Planner::alone(const Housemate& member,
                                                      const KnownModel& model) const {
  const auto row = (&member - members_.data()) * std::ssize(models_);
  return alone_[static_cast<std::size_t>(row + (&model - models_.data()))];
}

std::optional<Excess> Planner::excess_of(const Housemate& member, const KnownModel& model,
                                         const KnownModel* guesser) const {
  const std::optional<split::Placement>& placed = alone(member, model);
  const bool runs_it = member.model == model.name && (guesser == nullptr || member.has_guesser);
  if (!placed || placed->tokens_per_s <= 0 || !member.can_have(model) ||
      (member.keeps_model && !runs_it)) {
    return std::nullopt;
  }
  if (member.keeps_model) { return Excess::None; }
  std::uint64_t bytes =
      placed->shares[0].bytes + engine::memory_to_see(as_held(member, model).projector_bytes);
  if (guesser != nullptr && !runs_it) {  // as in engine::has_room_for_guesser()
    bytes += engine::guesser_bytes(estimate_shape(*guesser));
    if (member.device.card || bytes > member.device.bytes / 2 || !member.can_have(*guesser)) {
      return std::nullopt;
    }
  }
  const std::uint64_t download = download_of(member, &model) + download_of(member, guesser);
  if (download > member.disk_bytes) { return std::nullopt; }
  if (download > member.download_max) { return Excess::Download; }
  const std::uint64_t share = std::max(member.memory_bytes / 2, member.lend_limit);
  return member.memory_bytes > 0 && bytes > share ? Excess::Memory : Excess::None;
}

bool Planner::holds(const Housemate& member, const KnownModel& model, bool keeps_limits,
                    const KnownModel* guesser) const {
  const std::optional<Excess> excess = excess_of(member, model, guesser);
  return excess == Excess::None || (excess == Excess::Memory && !keeps_limits);
}

/// The helpers keep their limits if the writer does.
std::optional<Arrangement> Planner::whole(const KnownModel& model, const Housemate& writer,
                                          const Housemate* guesser) const {
  const std::optional<Excess> excess = excess_of(writer, model);
  if (!excess) { return std::nullopt; }
  Arrangement plan = written_by(model, *alone(writer, model), *excess);
  if (guesser != nullptr && !add_guesser(plan, *guesser)) { return std::nullopt; }
  if (!writer.device.card) { add_readers(plan, writer, guesser); }
  return plan;
}

bool Planner::add_guesser(Arrangement& plan, const Housemate& guesser) const {
  const Housemate& writer = writer_of(plan);
  const KnownModel& model = *known(plan.model);
  const KnownModel* const draft = known(model.guesser);
  const bool is_busy = std::ranges::count(plan.parts, guesser.device.name, &Part::device) > 0;
  // Many default answers have temperature 0, at which a GPU takes no guesses either.
  if (writer.refuses_guesses || writer.device.card || draft == nullptr || !guesser.helps ||
      is_busy || (plan.is_split() && model.dimensions.state_bytes > 0)) {
    return false;
  }
  const bool keeps_limits = plan.excess == Excess::None;
  const std::optional<split::Placement>& drafting = alone(guesser, *draft);
  const bool is_alone = holds(guesser, *draft, keeps_limits);
  if (!drafting || !(is_alone || holds(guesser, model, keeps_limits, draft))) { return false; }
  const double away_s = std::max(writer.device.round_trip_s, guesser.device.round_trip_s);
  const double lead = 1 / (plan.tokens_per_s * ((1 / drafting->tokens_per_s) + away_s));
  plan.tokens_per_s *= gain_of_drafts(model, *draft, lead);
  Part& part = plan.parts.emplace_back(Part{guesser.device.name, {"guess"}, plan.model});
  (is_alone ? part.model : part.guesser) = draft->name;
  return true;
}

/// Shares the prefill as apps/engine/together does: a pipeline that takes a step to reach each
/// further device.
void Planner::add_readers(Arrangement& plan, const Housemate& writer,
                          const Housemate* guesser) const {
  constexpr std::size_t kReadersMax = 3;
  constexpr double kCostOfReader = 0.2;
  const KnownModel& model = *known(plan.model);
  const KnownModel* const draft = known(model.guesser);
  // Readers need the same bytes, and an owner's file of that name may be another quant.
  const auto is_pulled = [&](const Housemate& it) {
    return !it.has(model.name) || std::ranges::count(it.stored, model.name) > 0;
  };
  const bool keeps_limits = plan.excess == Excess::None;
  std::vector<std::pair<double, const Housemate*>> readers;  // the fastest first
  for (const Housemate& it : members_) {
    const std::optional<split::Placement>& placed = alone(it, model);
    if (placed && &it != &writer && it.helps && !it.device.card &&
        is_pulled(it) == is_pulled(writer) &&
        holds(it, model, keeps_limits, &it == guesser ? draft : nullptr)) {
      readers.emplace_back(placed->prompt_tokens_per_s, &it);
    }
  }
  std::ranges::sort(readers, std::greater());
  readers.resize(std::min(readers.size(), kReadersMax));
  double speed = split::kPageTokens / plan.page_s;
  double long_speed = 1 / plan.ten_pages_s;
  for (double cost = 1; const auto& [more, reader] : readers) {
    speed += more;
    cost += kCostOfReader;
    if (split::kPageTokens * cost / speed >= plan.page_s) { break; }
    plan.page_s = split::kPageTokens * cost / speed;
    // A long prompt hardly notices the steps that fill the pipeline.
    long_speed += 1 / alone(*reader, model)->ten_pages_s;
    plan.ten_pages_s = (1 + ((cost - 1) / 2)) / long_speed;
    Part& part = part_for(plan, *reader);
    part.roles.emplace_back("read");
    part.model = plan.model;
    if (reader != guesser || draft == nullptr) { continue; }
    part.guesser = draft->name;
    // Either of the two may be asked, and then the other one guesses.
    if (holds(writer, model, keeps_limits, draft)) { plan.parts[0].guesser = draft->name; }
  }
}

/// Returns the memory of a member's present model, if it can judge that.
std::uint64_t Planner::held_bytes(const Housemate& member) const {
  const KnownModel* const model = known(member.model);
  if (model == nullptr) { return 0; }
  return split::whole_bytes(estimate_shape(as_held(member, *model)), member.tokens);
}

std::optional<Arrangement> Planner::lent(const KnownModel& model, const Housemate& writer,
                                         bool takes_new_lenders) const {
  constexpr std::size_t kLendersMax = 6;  // the search grows with their square
  const std::uint64_t download = download_of(writer, &model);
  if (alone(writer, model) || (writer.keeps_model && writer.model != model.name) ||
      !writer.can_have(model) || download > writer.disk_bytes || writer.device.speeds.empty()) {
    return std::nullopt;
  }
  const split::ModelShape shape = estimate_shape(as_held(writer, model));
  std::vector<split::Device> lenders;
  // The head keeps its present lenders if it can, so the plan must not give them other work.
  std::vector<split::Share> present{
      {writer.device.name, static_cast<std::uint32_t>(shape.layers.size())}};
  for (const Housemate& it : members_) {
    if (writer.model == model.name && it.lends_to == writer.device.name &&
        it.lent_layers <= present[0].layers) {
      present.push_back({it.device.name, it.lent_layers});
      present[0].layers -= it.lent_layers;
    }
    split::Device lender = it.device;
    lender.round_trip_s = std::max(lender.round_trip_s, writer.device.round_trip_s);
    lender.bytes = it.lendable_bytes;
    if (it.keeps_model) { lender.bytes -= std::min(lender.bytes, held_bytes(it)); }
    if (!takes_new_lenders || it.lend_limit > 0) {
      lender.bytes = std::min(lender.bytes, it.lend_limit);
    }
    if (&it != &writer && lender.bytes > 0 && !lender.speeds.empty()) { lenders.push_back(lender); }
  }
  if (lenders.empty()) { return std::nullopt; }
  std::ranges::stable_sort(lenders, std::greater(), &split::Device::bytes);
  lenders.resize(std::min(lenders.size(), kLendersMax));
  const auto result = split::place(shape, writer.tokens, writer.device, lenders, present);
  const auto* const placed = std::get_if<split::Placement>(&result);
  if (placed == nullptr) { return std::nullopt; }
  const Excess excess = takes_new_lenders ? Excess::Lender : Excess::None;
  Arrangement plan =
      written_by(model, *placed, download > writer.download_max ? Excess::Download : excess);
  plan.parts[0].layers = placed->shares[0].layers;
  for (const split::Share& it : std::span(placed->shares).subspan(1)) {
    plan.parts.push_back(
        {.device = it.device, .roles = {"lend"}, .layers = it.layers, .lent_bytes = it.bytes});
  }
  return plan;
}

std::string Planner::lesser_model(const Housemate& member, const Arrangement& plan,
                                  std::string_view languages, std::uint64_t download_max) const {
  std::optional<Arrangement> best;
  for (const KnownModel& model : std::span(models_).first(rank(plan.model))) {
    if (!holds(member, model, true) || download_of(member, &model) > download_max) { continue; }
    const Arrangement own = written_by(model, *alone(member, model), Excess::None);
    if (!best || merit_of(own, languages) > merit_of(*best, languages)) { best = own; }
  }
  return best ? best->model : "";
}

/// Returns the model with which a device takes over. One that is better than the arrangement's
/// would get the questions instead.
std::string Planner::spare_model(const Housemate& member, const Arrangement& plan,
                                 std::string_view languages) const {
  const KnownModel* const present = known(member.model);
  const bool may_stay = present == nullptr ? !member.model.empty()
                                           : rank(member.model) <= rank(plan.model) &&
                                                 alone(member, *present).has_value();
  if (member.keeps_model || may_stay) { return member.model; }
  const auto part = std::ranges::find(plan.parts, member.device.name, &Part::device);
  return part->lent_bytes > 0 ? "" : lesser_model(member, plan, languages, kFirstDownloadBytesMax);
}

/// Lets a household without a model begin with a smaller one, at best with one that is there.
void Planner::add_first_model(Arrangement& plan, std::string_view languages) const {
  const Housemate& writer = writer_of(plan);
  const std::uint64_t download = download_of(writer, known(plan.model));
  const auto has_model = [](const Housemate& it) { return !it.model.empty(); };
  if (download <= kFirstDownloadBytesMax || std::ranges::any_of(members_, has_model)) { return; }
  for (const std::uint64_t most : {std::uint64_t{0}, kFirstDownloadBytesMax}) {
    if (!plan.first_model.empty()) { break; }
    plan.first_model =
        lesser_model(writer, plan, languages, std::min(most, writer.disk_bytes - download));
  }
  plan.first_download_bytes = download_of(writer, known(plan.first_model));
}

void Planner::list_files(const Housemate& member, Part& part) const {
  std::uint64_t disk = 0;
  std::uint64_t memory = part.lent_bytes + kKnownRerankerBytes;
  for (const KnownModel* const model : {known(part.model), known(part.guesser)}) {
    if (model == nullptr) { continue; }
    memory += split::whole_bytes(estimate_shape(*model), member.tokens);
    disk += download_of(member, model);
    if (!member.keeps_model && !member.has(model->name)) { part.files.emplace_back(model->name); }
  }
  // A household that searches by meaning shares the indexing.
  const KnownModel& embedder = *find_known("embedder");
  const auto searches = [&](const Housemate& it) { return it.has(embedder.name); };
  const bool gets_it = !searches(member) && !member.keeps_model && memory <= member.device.bytes &&
                       disk + embedder.file_bytes <= member.disk_bytes &&
                       std::ranges::count(member.unwanted, embedder.name) == 0 &&
                       std::ranges::any_of(members_, searches);
  if (gets_it) { part.files.emplace_back(embedder.name); }
  if (gets_it || searches(member)) { part.roles.emplace_back("search"); }
}

Arrangement Planner::completed(Arrangement plan, std::string_view languages) const {
  add_first_model(plan, languages);
  std::set<std::string> downloads;
  if (plan.first_download_bytes > 0) { downloads.insert(plan.first_model); }
  for (const Housemate& member : members_) {
    Part& part = part_for(plan, member);
    const bool is_full = part.lent_bytes > 0 && !member.keeps_model &&
                         (known(member.model) == nullptr ||
                          part.lent_bytes + held_bytes(member) > member.lendable_bytes);
    if (part.model.empty() && !is_full) { part.model = spare_model(member, plan, languages); }
    list_files(member, part);
    downloads.insert(part.files.begin(), part.files.end());
    if (&part != plan.parts.data() && !part.model.empty()) { part.roles.emplace_back("take_over"); }
  }
  for (const std::string& file : downloads) {
    const auto stores = [&](const Housemate& it) {
      return std::ranges::count(it.stored, file) > 0;
    };
    if (std::ranges::none_of(members_, stores)) {
      const KnownModel* const model = known(file);
      plan.download_bytes += (model != nullptr ? model : find_known(file))->download_bytes();
    }
  }
  for (Part& asleep : plan.parts) {
    for (const Part& it : std::span(plan.parts).subspan(asleep.lent_bytes > 0 ? 1 : 0)) {
      std::string& best = asleep.while_asleep;
      if (&it != &asleep && (best.empty() || rank(it.model) > rank(best))) { best = it.model; }
    }
  }
  return plan;
}

std::optional<Arrangement> Planner::recommend(std::string_view languages) const {
  const auto best = std::ranges::max_element(
      ways_, {}, [&](const Arrangement& it) { return merit_of(it, languages); });
  if (best == ways_.end() || best->excess == Excess::Download) { return std::nullopt; }
  Arrangement plan = completed(*best, languages);
  plan.is_recommended = true;
  return plan;
}

Sentence Planner::why_not_better(std::string_view languages) const {
  for (const Housemate& it : members_) {
    if (it.model.empty() || rank(it.model) > 0) { continue; }
    return say("better_unknown", it.model, it.device.name);
  }
  const std::optional<Arrangement> chosen = recommend(languages);
  if (!chosen || rank(chosen->model) == models_.size()) { return {}; }
  const auto better = std::span(models_).subspan(rank(chosen->model));
  const KnownModel& model = *std::ranges::min_element(better, {}, &KnownModel::file_bytes);
  const std::string download = rounded_up_size(model.download_bytes());
  if (!has_language(model.claims, languages) && merit_of(*chosen, languages).knows_languages) {
    return say("better_language", model.name);
  }
  const auto way = std::ranges::find(ways_, model.name, &Arrangement::model);
  if (way == ways_.end()) {
    const std::uint64_t memory = split::whole_bytes(estimate_shape(model), members_[0].tokens);
    return say("better_room", model.name, rounded_up_size(memory), download);
  }
  if (!writes_fast_enough(*way)) {
    const auto tenths = std::lround(10 * kWordsPerToken * way->tokens_per_s);
    const std::string words = std::to_string(tenths / 10) + "." + std::to_string(tenths % 10);
    return say("better_writing", model.name, words);
  }
  if (!reads_fast_enough(*way)) {
    return say("better_reading", model.name, std::lround(way->page_s));
  }
  if (way->excess == Excess::Lender) { return say("better_lender", model.name); }
  if (way->excess == Excess::Download) { return say("better_download", model.name, download); }
  return say("better_memory", model.name, way->parts[0].device);
}

std::vector<Arrangement> Planner::offer(std::string_view languages) const {
  constexpr std::size_t kOffersMax = 3;
  constexpr double kClearlyFaster = 1.3;
  constexpr double kUsableTokensPerS = 1;
  const std::optional<Arrangement> recommended = recommend(languages);
  if (!recommended) { return {}; }
  std::vector<Arrangement> offers{*recommended};
  const auto speaks = [&](const Arrangement& it) {
    return has_language(known(it.model)->claims, languages);
  };
  for (const Arrangement& way : ways_) {
    const auto outdoes = [&](const Arrangement& it) {
      return rank(it.model) >= rank(way.model) && it.seconds() < kClearlyFaster * way.seconds();
    };
    const bool is_usable =
        way.tokens_per_s >= kUsableTokensPerS || writer_of(way).model == way.model;
    if (offers.size() < kOffersMax && is_usable && speaks(way) == speaks(*recommended) &&
        std::ranges::none_of(offers, outdoes)) {
      offers.push_back(completed(way, languages));
    }
  }
  std::ranges::sort(offers, {}, [&](const Arrangement& it) { return rank(it.model); });
  return offers;
}

std::optional<Arrangement> Planner::with(std::string_view model, std::string_view languages) const {
  const auto found =
      model.empty() ? ways_.begin() : std::ranges::find(ways_, model, &Arrangement::model);
  if (found == ways_.end() || found->excess == Excess::Download) { return std::nullopt; }
  return completed(*found, languages);
}

}  // namespace murmur::models
