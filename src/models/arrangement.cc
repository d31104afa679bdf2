#include "models/arrangement.h"

#include <algorithm>
#include <cmath>
#include <set>
#include <tuple>
#include <utility>

#include "engine/launch.h"
#include "models/advice.h"

namespace murmur::models {
namespace {

bool keeps_up(const Arrangement& plan) {
  return plan.tokens_per_s >= kReadingTokensPerS &&
         plan.page_s <= split::kPageTokens / kPromptTokensPerS;
}

/// Returns a key that is greater for the better recommendation.
auto merit_of(const Arrangement& plan, const KnownModel& model, std::string_view language) {
  return std::tuple(has_language(model.claims, language), plan.is_modest,
                    plan.is_modest && keeps_up(plan) ? model.quality : 0U, -plan.seconds());
}

Arrangement written_by(const KnownModel& model, const split::Placement& placed, bool is_modest) {
  const std::string name(model.name);
  return {.model = name,
          .parts = {{placed.shares.front().device, {"write"}, name}},
          .tokens_per_s = placed.tokens_per_s,
          .page_s = split::kPageTokens / placed.prompt_tokens_per_s,
          .ten_pages_s = placed.ten_pages_s,
          .is_modest = is_modest};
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
  const auto [least, most] = architecture_for(target.name).gains_by_guesser();
  const bool is_close = target.dimensions.architecture == draft.dimensions.architecture;
  const double full = is_close ? std::max(1.0, (least + most) / 2) : 1.1;
  return 1 + ((full - 1) * std::clamp(std::log(lead) / std::log(kFullLead), 0.0, 1.0));
}

}  // namespace

bool Housemate::has(std::string_view file) const {
  return model == file || std::ranges::count(stored, file) > 0;
}

Planner::Planner(std::vector<Housemate> members, std::span<const KnownModel> models)
    : members_(std::move(members)),
      models_(models.begin(), models.end()) {
  std::ranges::sort(members_, {}, [](const Housemate& it) { return it.device.name; });
  for (const Housemate& member : members_) {
    for (const KnownModel& model : models_) {
      alone_.push_back(split::place_alone(estimate_shape(model), member.tokens, member.device));
    }
  }
  for (const KnownModel& model : models_) {
    std::optional<Arrangement> best;
    std::tuple<bool, bool, double> most;
    for (const Housemate& writer : members_) {
      const auto consider = [&](std::optional<Arrangement> plan) {
        if (!plan) { return; }
        // Measurements wobble, which must not move a model between equal devices.
        const double seconds = plan->seconds() * (writer.model == model.name ? 1 : 1.15);
        const std::tuple merit(plan->is_modest, keeps_up(*plan), -seconds);
        if (best && merit <= most) { return; }
        best = std::move(plan);
        most = merit;
      };
      for (const bool is_modest : {true, false}) {
        consider(lent(model, writer, is_modest));
        consider(whole(model, writer, nullptr, is_modest));
        for (const Housemate& it : members_) { consider(whole(model, writer, &it, is_modest)); }
      }
    }
    if (best) { ways_.push_back(*std::move(best)); }
  }
  std::ranges::sort(ways_, std::greater(), [&](const auto& it) { return quality(it.model); });
}

const KnownModel* Planner::known(std::string_view name) const {
  const auto found = std::ranges::find(models_, name, &KnownModel::name);
  return found == models_.end() ? nullptr : &*found;
}

std::uint32_t Planner::quality(std::string_view name) const {
  const KnownModel* const model = known(name);
  return model == nullptr ? 0 : model->quality;
}

const std::optional<split::Placement>& Planner::alone(const Housemate& member,
                                                      const KnownModel& model) const {
  const auto row = (&member - members_.data()) * std::ssize(models_);
  return alone_[static_cast<std::size_t>(row + (&model - models_.data()))];
}

bool Planner::holds(const Housemate& member, const KnownModel& model, bool is_modest,
                    const KnownModel* guesser) const {
  const std::optional<split::Placement>& placed = alone(member, model);
  if (!placed || placed->tokens_per_s <= 0) { return false; }
  const bool runs_it = member.model == model.name && (guesser == nullptr || member.has_guesser);
  if (member.keeps_model) { return runs_it; }
  std::uint64_t bytes = placed->shares[0].bytes + engine::memory_to_see(model.projector_bytes);
  if (guesser != nullptr && !runs_it) {  // as in engine::has_room_for_guesser()
    bytes += engine::guesser_bytes(estimate_shape(*guesser));
    if (member.device.card || bytes > member.device.bytes / 2) { return false; }
  }
  const std::uint64_t download = download_of(member, &model) + download_of(member, guesser);
  const bool is_small = (member.memory_bytes == 0 || bytes <= member.memory_bytes / 2) &&
                        download <= kFirstDownloadBytesMax;
  return download <= member.disk_bytes && (is_small || !is_modest);
}

std::optional<Arrangement> Planner::whole(const KnownModel& model, const Housemate& writer,
                                          const Housemate* guesser, bool is_modest) const {
  const std::optional<split::Placement>& placed = alone(writer, model);
  if (!placed || !holds(writer, model, is_modest)) { return std::nullopt; }
  Arrangement plan = written_by(model, *placed, is_modest);
  if (guesser != nullptr) {
    // Many default answers have temperature 0, at which a GPU takes no guesses either.
    if (writer.refuses_guesses || writer.device.card) { return std::nullopt; }
    const KnownModel* const draft = known(guesser_for(model.name));
    if (draft == nullptr || guesser == &writer || !guesser->helps) { return std::nullopt; }
    const std::optional<split::Placement>& drafting = alone(*guesser, *draft);
    const bool is_alone = holds(*guesser, *draft, is_modest);
    if (!drafting || !(is_alone || holds(*guesser, model, is_modest, draft))) { return {}; }
    const double away_s = std::max(writer.device.round_trip_s, guesser->device.round_trip_s);
    const double lead = 1 / (plan.tokens_per_s * ((1 / drafting->tokens_per_s) + away_s));
    plan.tokens_per_s *= gain_of_drafts(model, *draft, lead);
    Part& part = plan.parts.emplace_back(Part{guesser->device.name, {"guess"}, plan.model});
    (is_alone ? part.model : part.guesser) = draft->name;
  }
  if (!writer.device.card) { add_readers(plan, writer, guesser); }
  return plan;
}

/// Shares the prefill as apps/engine/together does: a pipeline that takes a step to reach each
/// further device.
void Planner::add_readers(Arrangement& plan, const Housemate& writer,
                          const Housemate* guesser) const {
  constexpr std::size_t kReadersMax = 3;
  constexpr double kCostOfReader = 0.2;
  const KnownModel& model = *known(plan.model);
  const KnownModel* const draft = known(guesser_for(model.name));
  // Readers need the same bytes, and an owner's file of that name may be another quant.
  const auto is_pulled = [&](const Housemate& it) {
    return it.model != model.name || std::ranges::count(it.stored, model.name) > 0;
  };
  std::vector<std::pair<double, const Housemate*>> readers;  // the fastest first
  for (const Housemate& it : members_) {
    const std::optional<split::Placement>& placed = alone(it, model);
    if (placed && &it != &writer && it.helps && !it.device.card &&
        is_pulled(it) == is_pulled(writer) &&
        holds(it, model, plan.is_modest, &it == guesser ? draft : nullptr)) {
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
    if (holds(writer, model, plan.is_modest, draft)) { plan.parts[0].guesser = draft->name; }
  }
}

/// Returns the memory of a member's present model, if that is in the catalogue.
std::uint64_t Planner::held_bytes(const Housemate& member) const {
  const KnownModel* const model = known_like(member.model);
  return model == nullptr ? 0 : split::whole_bytes(estimate_shape(*model), member.tokens);
}

std::optional<Arrangement> Planner::lent(const KnownModel& model, const Housemate& writer,
                                         bool is_modest) const {
  constexpr std::size_t kLendersMax = 6;  // the search grows with their square
  if (alone(writer, model) || (writer.keeps_model && writer.model != model.name) ||
      download_of(writer, &model) > writer.disk_bytes || writer.device.speeds.empty()) {
    return std::nullopt;
  }
  std::vector<split::Device> lenders;
  for (const Housemate& it : members_) {
    split::Device lender = it.device;
    lender.round_trip_s = std::max(lender.round_trip_s, writer.device.round_trip_s);
    lender.bytes = it.lendable_bytes;
    if (it.keeps_model) { lender.bytes -= std::min(lender.bytes, held_bytes(it)); }
    if (is_modest || it.lend_limit > 0) { lender.bytes = std::min(lender.bytes, it.lend_limit); }
    if (&it != &writer && lender.bytes > 0 && !lender.speeds.empty()) { lenders.push_back(lender); }
  }
  if (lenders.empty()) { return std::nullopt; }
  std::ranges::stable_sort(lenders, std::greater(), &split::Device::bytes);
  lenders.resize(std::min(lenders.size(), kLendersMax));
  const auto result = split::place(estimate_shape(model), writer.tokens, writer.device, lenders);
  const auto* const placed = std::get_if<split::Placement>(&result);
  if (placed == nullptr) { return std::nullopt; }
  Arrangement plan = written_by(model, *placed, is_modest);
  plan.parts[0].layers = placed->shares[0].layers;
  for (const split::Share& it : std::span(placed->shares).subspan(1)) {
    plan.parts.push_back(
        {.device = it.device, .roles = {"lend"}, .layers = it.layers, .lent_bytes = it.bytes});
  }
  return plan;
}

/// Returns the model with which a device takes over. One that is better than the arrangement's
/// would get the questions instead.
std::string Planner::spare_model(const Housemate& member, const Arrangement& plan,
                                 std::string_view language) const {
  const KnownModel* const present = known(member.model);
  const bool may_stay = present == nullptr ? !member.model.empty()
                                           : present->quality <= quality(plan.model) &&
                                                 alone(member, *present).has_value();
  if (member.keeps_model || may_stay) { return member.model; }
  const auto part = std::ranges::find(plan.parts, member.device.name, &Part::device);
  if (part->lent_bytes > 0) { return ""; }
  std::optional<Arrangement> best;
  for (const KnownModel& model : models_) {
    const std::optional<split::Placement>& placed = alone(member, model);
    if (!placed || model.quality > quality(plan.model) || !holds(member, model, true)) { continue; }
    const Arrangement own = written_by(model, *placed, true);
    if (!best || merit_of(own, model, language) > merit_of(*best, *known(best->model), language)) {
      best = own;
    }
  }
  return best ? best->model : "";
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
                       std::ranges::any_of(members_, searches);
  if (gets_it) { part.files.emplace_back(embedder.name); }
  if (gets_it || searches(member)) { part.roles.emplace_back("search"); }
}

Arrangement Planner::completed(Arrangement plan, std::string_view language) const {
  std::set<std::string> downloads;
  for (const Housemate& member : members_) {
    Part& part = part_for(plan, member);
    const bool is_full = part.lent_bytes > 0 && !member.keeps_model &&
                         (known(member.model) == nullptr ||
                          part.lent_bytes + held_bytes(member) > member.lendable_bytes);
    if (part.model.empty() && !is_full) { part.model = spare_model(member, plan, language); }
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
      if (&it != &asleep && (best.empty() || quality(it.model) > quality(best))) {
        best = it.model;
      }
    }
  }
  return plan;
}

std::optional<Arrangement> Planner::recommend(std::string_view language) const {
  const auto best = std::ranges::max_element(
      ways_, {}, [&](const Arrangement& it) { return merit_of(it, *known(it.model), language); });
  if (best == ways_.end()) { return std::nullopt; }
  Arrangement plan = completed(*best, language);
  plan.is_recommended = true;
  return plan;
}

std::vector<Arrangement> Planner::offer(std::string_view language) const {
  constexpr std::size_t kOffersMax = 3;
  constexpr double kClearlyFaster = 1.3;
  constexpr double kUsableTokensPerS = 1;
  const std::optional<Arrangement> recommended = recommend(language);
  if (!recommended) { return {}; }
  std::vector<Arrangement> offers{*recommended};
  const auto speaks = [&](const Arrangement& it) {
    return has_language(known(it.model)->claims, language);
  };
  for (const Arrangement& way : ways_) {
    const auto outdoes = [&](const Arrangement& it) {
      return quality(it.model) >= quality(way.model) &&
             it.seconds() < kClearlyFaster * way.seconds();
    };
    if (offers.size() < kOffersMax && way.tokens_per_s >= kUsableTokensPerS &&
        speaks(way) == speaks(*recommended) && std::ranges::none_of(offers, outdoes)) {
      offers.push_back(completed(way, language));
    }
  }
  std::ranges::sort(offers, {}, [&](const Arrangement& it) { return quality(it.model); });
  return offers;
}

std::optional<Arrangement> Planner::with(std::string_view model, std::string_view language) const {
  const auto found =
      model.empty() ? ways_.begin() : std::ranges::find(ways_, model, &Arrangement::model);
  return found == ways_.end() ? std::nullopt : std::optional(completed(*found, language));
}

}  // namespace murmur::models
