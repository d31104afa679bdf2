#include "daemon/device/arranger.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <array>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <cstdio>
#include <filesystem>
#include <utility>

#include "base/numbers.h"
#include "base/text.h"
#include "daemon/device/model_list.h"
#include "daemon/settings/withheld.h"
#include "daemon/split/split_planner.h"
#include "lending/lender.h"
#include "models/advice.h"
#include "models/members/shared_models.h"
#include "models/names.h"
#include "models/store.h"
#include "models/supply.h"
#include "platform/confinement.h"
#include "platform/terminal.h"

namespace murmur::daemon {
namespace asio = boost::asio;
namespace {

using arranging::Follower;

/// Returns the settings that a start with another --model would lose.
std::string limit_flags(const NodeConfig& config) {
  std::string flags;
  const auto add = [&](bool is_set, const char* flag, const std::string& value) {
    if (is_set) { flags += std::string(" --") + flag + " " + value; }
  };
  const NodeConfig usual;
  add(config.is_context_set, "ctx", std::to_string(config.context_tokens));
  add(config.slots != usual.slots, "slots", std::to_string(config.slots));
  add(config.guesser == kGuesserOff, "guesser", config.guesser);
  add(!config.engine_program.empty(), "engine-program", '"' + config.engine_program + '"');
  return flags;
}

/// Returns the limit for lending that a part needs, in units of 100 MB. It is a tenth more, since
/// the head's free memory varies.
std::uint64_t lend_units(const models::Part& part) { return (part.lent_bytes / 90'000'000) + 1; }

/// Returns the next typed line; an empty text if none comes in time.
asio::awaitable<std::string> typed_within(asio::io_context& io, Duration time) {
  const auto patience = std::make_shared<asio::steady_timer>(io, time);
  platform::InputWatch input(io);
  input.wait([patience] { patience->cancel(); });
  const auto [has_typed] = co_await patience->async_wait(net::kNoThrow);
  input.cancel();
  std::array<char, 256> typed{};
  if (has_typed) { (void)platform::read_some(platform::kInput, std::span(typed).first(255)); }
  co_return typed.data();
}

asio::awaitable<models::HubReply> hub_reply(models::Store store, const models::KnownModel* model) {
  co_return models::ask_hub(store, *model);
}

/// Returns the store's models that are not the catalogue's, and with `elsewhere` those of other
/// programs. It inspects only the files that `earlier` lacks.
asio::awaitable<std::vector<models::FoundModel>> inspected_models(
    models::Store store, bool elsewhere, std::vector<models::FoundModel> earlier) {
  std::vector<models::FoundModel> all;
  for (const models::StoredModel& it : store.models()) {
    const auto is_it = [&](const models::KnownModel& known) { return is_known(it, known); };
    if (std::ranges::any_of(models::catalogue(), is_it)) { continue; }
    all.push_back(
        {.label = it.name, .program = "", .path = it.path, .bytes = it.bytes, .name = it.name});
  }
  for (const auto& it : elsewhere ? find_elsewhere(store) : std::vector<models::FoundModel>()) {
    if (!it.is_linked) { all.push_back(it); }
  }
  const auto key = [](const auto& it) { return std::tie(it.path, it.bytes, it.name, it.label); };
  for (models::FoundModel& it : all) {
    const auto known = std::ranges::find(earlier, key(it), key);
    known == earlier.end() ? inspect(it) : void(it = *known);
  }
  co_return all;
}

bool is_owners(const std::string& model) {
  const models::KnownModel* const known = models::find_known(model);
  return known != nullptr && known->is_owners;
}

Follower::Record stored_record(const std::string& path, bool leaves_choice) {
  if (!leaves_choice) { platform::remove_file(path); }
  const auto kept = read_file(path, 1U << 20U);
  return kept ? read_stored_record(*kept) : Follower::Record();
}

}  // namespace

Arranger::Arranger(Host host, const std::string& data_folder)
    : host_(std::move(host)),
      record_path_(data_folder + "/arrangement.json"),
      follower_(host_.config.name, stored_record(record_path_, host_.config.leaves_choice)),
      logged_progress_(progress_text(follower_.progress())),
      household_(host_.driver.loop(), host_.lending, host_.config.work_for == kWorkForSelf,
                 {[this] { return report(); }, [this](const auto& order) { hear(order); }}),
      tasks_(host_.driver.loop().executor(), net::stop_for_bug) {
  const models::Part* const part = follower_.part();
  const bool needs_model = part != nullptr ? !part->model.empty() : follower_.order().is_cancelled;
  const bool has_lost_model = host_.config.has_no_model && host_.config.missing_model.empty() &&
                              !follower_.is_busy() && needs_model;
  must_choose_ = host_.config.leaves_choice && (follower_.order().number == 0 || has_lost_model);
  if (must_choose_) { follower_.forget_removals(); }
}

// --- Offers

HousemateReport Arranger::report() {
  const NodeConfig& config = host_.config;
  const engine::EngineInfo& engine = host_.driver.engine().info();
  const LendingStatus lends = host_.lending.status();
  const std::uint64_t lent = lends.lease ? lends.lease->terms.bytes : 0;
  models::Housemate it = housemate_with(store_, host_.model.device(), host_.model.tokens());
  it.device.bytes = host_.room_bytes() + (config.memory_bytes ? 0 : lent);
  if (platform::kCanConfine) {
    const std::uint64_t own = host_.model.room().taken_bytes();
    const std::uint64_t free = platform::free_memory_bytes().value_or(0) + own + lent;
    it.lendable_bytes =
        lending::offer_bytes({.total_bytes = it.memory_bytes, .free_bytes = free}, UINT64_MAX);
  }
  it.lend_limit = lends.limit_bytes;
  if (lends.lease) {
    it.lends_to = lends.lease->head;
    it.lent_layers = static_cast<std::uint32_t>(lends.lease->terms.layers);
  }
  it.keeps_model = !host_.model.path();
  it.helps = !it.keeps_model && !config.memory_bytes && config.engine_program.empty();
  it.has_guesser = engine.has_guesser;
  it.refuses_guesses |= config.guesser == kGuesserOff || !config.engine_program.empty() ||
                        (it.keeps_model && !engine.guesses);
  it.model = models::planned_name(
      it.keeps_model ? engine.model : models::stem_of(models::base_name(config.model_path)));
  if (std::exchange(described_path_, config.model_path) != config.model_path) {
    figures_ = models::figures_of(config.model_path);
    if (figures_) { paths_[it.model] = config.model_path; }
  }
  if (it.keeps_model && engine.parameters > 0) {
    // Another server holds that model, perhaps on other hardware.
    const auto& model =
        it.own_models.emplace_back(models::figures_by_size(it.model, engine.parameters));
    const CoreLoop& loop = host_.driver.loop();
    const auto shown = static_cast<std::uint64_t>(loop.core().speeds(loop.now()).decode() *
                                                  static_cast<double>(model.file_bytes));
    it.device.bytes = std::max(it.device.bytes, 2 * model.file_bytes);
    if (shown > 0) { it.device.speeds = speeds_like(it.device.speeds, shown); }
  } else if (figures_ && (std::ranges::count(it.stored, it.model) == 0 || is_owners(it.model))) {
    it.own_models = {*figures_};
  }
  std::erase_if(it.stored, [&](const std::string& name) {  // members cannot copy these
    const auto file = name == "embedder" ? std::nullopt : store_.find(name);
    const bool stays_here = file && (engine::is_linked(file->path) || !is_public(*file) ||
                                     is_withheld(config.withheld, *file));
    if (stays_here) { it.own_models.push_back(*models::find_known(name)); }
    return stays_here;
  });
  for (const std::string& file : follower_.record().used) {
    if (!it.has(file)) { it.unwanted.push_back(file); }
  }
  const bool is_measuring = it.device.speeds.empty() && host_.model.speeds().is_measuring();
  return {it,
          config.leaves_choice,
          is_measuring,
          follower_.progress(),
          to_json(follower_.order()),
          limit_flags(config),
          false,
          failed_trials(store_)};
}

asio::awaitable<void> Arranger::look_for_own_models(Purpose purpose) {
  auto looking = inspected_models(store_, purpose != Purpose::Auto, own_models_);
  own_models_ = co_await asio::co_spawn(helper_, std::move(looking), asio::use_awaitable);
}

std::vector<models::FoundModel> Arranger::own_models(Purpose purpose) const {
  const bool is_for_owner = purpose == Purpose::FirstOffer || purpose == Purpose::Offer;
  const auto is_name = [](const std::string& it) { return it != "none"; };
  const bool withholds = std::ranges::any_of(host_.config.withheld, is_name);
  std::vector<models::FoundModel> usable;
  for (const models::FoundModel& it : own_models_) {
    const bool is_twin = it.figures && std::ranges::any_of(usable, [&](const auto& other) {
                           return other.figures && other.figures->name == it.figures->name;
                         });
    const bool may_name = it.program.empty() ? !withholds : is_for_owner;
    if (may_name && !is_twin && (it.figures || !it.obstacle.empty())) { usable.push_back(it); }
  }
  return usable;
}

const models::FoundModel* Arranger::own_file(const std::string& model) const {
  const auto found = std::ranges::find_if(own_models_, [&](const models::FoundModel& it) {
    return it.figures && it.figures->name == model;
  });
  const auto stored = store_.find(model);
  return found == own_models_.end() || (stored && stored->path != found->path) ? nullptr : &*found;
}

/// A large download that an owner has ordered goes on.
std::uint64_t Arranger::unasked_download_max(const models::Housemate& member) const {
  const std::vector<models::Part>& parts = follower_.order().plan.parts;
  const auto part = std::ranges::find(parts, member.device.name, &models::Part::device);
  std::uint64_t ordered = 0;
  for (const models::KnownModel& it : models::obtainable_models(store_)) {
    const bool is_ordered = part != parts.end() && std::ranges::count(part->files, it.name) > 0;
    ordered += is_ordered && !member.has(it.name) ? it.download_bytes() : 0;
  }
  return std::max(ordered, models::kFirstDownloadBytesMax);
}

models::Planner Arranger::planner(Purpose purpose, const std::string& wanted) const {
  std::vector<models::Housemate> members;
  std::vector<std::string> held;
  std::vector<std::string> failed = failed_trials(store_);
  bool has_own_models = false;
  for (const auto& [name, report] : household_.reports()) {
    models::Housemate& it = members.emplace_back(report.facts);
    held.insert(held.end(), it.stored.begin(), it.stored.end());
    held.push_back(it.model);
    failed.insert(failed.end(), report.failed.begin(), report.failed.end());
    for (const models::KnownModel& own : it.own_models) { held.push_back(own.name); }
    it.keeps_model = it.keeps_model || report.is_asleep || purpose == Purpose::Present;
    for (const models::FoundModel& own : own_models(purpose)) {
      if (name != host_.config.name || !own.figures || it.has(own.figures->name)) { continue; }
      // An owner who names a model has seen no plan, so it links no other one.
      const bool is_unseen = purpose == Purpose::Offer && !wanted.empty() && !own.program.empty();
      if (is_unseen && own.figures->name != wanted) { continue; }
      it.own_models.push_back(*own.figures);
      has_own_models = true;
    }
    if (purpose == Purpose::Auto) { it.download_max = unasked_download_max(it); }
    if (purpose == Purpose::Auto || purpose == Purpose::FirstOffer) {
      it.keeps_model = it.keeps_model || !(report.leaves_choice || name == host_.config.name);
    } else if (purpose != Purpose::Present) {
      it.unwanted.clear();  // an owner who names a model may ask for them again
      continue;
    }
    if (it.lend_limit == 0) { it.lendable_bytes = 0; }
  }
  // A model that the hub refuses and no member hands out runs only where it is.
  std::vector<std::string> bound = held;
  std::erase_if(bound, [&](const std::string& name) {
    const auto stores = [&](const auto& it) { return std::ranges::count(it.stored, name) > 0; };
    return std::ranges::any_of(members, stores) || !models::is_refused(store_, name);
  });
  for (models::Housemate& it : members) {
    it.unwanted.insert(it.unwanted.end(), bound.begin(), bound.end());
    if (purpose == Purpose::Copy) {
      it.catalogue.insert(it.catalogue.end(), held.begin(), held.end());
    }
  }
  if (models::is_refused(store_, wanted) || models::first_unasked(store_, {wanted}) != nullptr) {
    held.push_back(wanted);
  }
  std::vector<models::KnownModel> obtainable = models::obtainable_models(store_, held);
  std::erase_if(obtainable, [&](const models::KnownModel& it) {
    return it.name != wanted && purpose != Purpose::Present &&
           std::ranges::count(failed, it.name) > 0;
  });
  if (purpose == Purpose::FirstOffer && has_own_models && host_.driver.loop().now() < ask_hub_at_) {
    std::erase_if(obtainable, [&](auto& it) { return std::ranges::count(held, it.name) == 0; });
  }
  return {std::move(members), obtainable};
}

asio::awaitable<void> Arranger::confirm_offers(Purpose purpose, std::string languages,
                                               bool only_recommended) {
  while (!is_measuring() && host_.driver.loop().now() >= ask_hub_at_) {
    std::vector<models::Arrangement> offers = planner(purpose).offer(languages);
    std::ranges::stable_sort(offers, std::greater{}, &models::Arrangement::is_recommended);
    std::vector<std::string> files;
    for (const models::Arrangement& plan : offers) {
      if (plan.download_bytes == 0 || (only_recommended && !plan.is_recommended)) { continue; }
      for (const models::Part& it : plan.parts) {
        files.insert(files.end(), it.files.begin(), it.files.end());
      }
      if (plan.first_download_bytes > 0) { files.push_back(plan.first_model); }
    }
    const models::KnownModel* const model = models::first_unasked(store_, files);
    if (model == nullptr) { co_return; }
    auto asking = hub_reply(store_, model);
    const auto reply = co_await asio::co_spawn(helper_, std::move(asking), asio::use_awaitable);
    hub_trouble_ = reply.trouble;
    if (!reply.is_noted) { ask_hub_at_ = host_.driver.loop().now() + 60s; }
  }
}

bool Arranger::is_measuring() const {
  return std::ranges::any_of(household_.reports(),
                             [](const auto& it) { return it.second.is_measuring; });
}

std::string Arranger::household_languages(const std::string& own) const {
  const std::string& ordered = follower_.order().languages;
  const std::string& added = own.empty() ? host_.config.language : own;
  if (std::ranges::count(models::codes_in(ordered), added) > 0) { return ordered; }
  return ordered + (ordered.empty() ? "" : " ") + added;
}

models::Arrangement Arranger::with_commands(models::Arrangement plan) {
  const arranging::Members all = members();
  for (models::Part& part : plan.parts) {
    const auto member = all.find(part.device);
    if (member == all.end()) { continue; }
    std::string flags;
    if (member->second.needs_choice_for(part)) {
      const models::FoundModel* const own =
          part.device == host_.config.name ? own_file(part.model) : nullptr;
      const std::string& model = own != nullptr ? own->name : part.model;
      flags = " --model " + (model.empty() ? std::string(kNoModel) : model) +
              household_.reports().at(part.device).flags;
      if (!part.guesser.empty() && flags.find(" --guesser ") == std::string::npos) {
        flags += " --guesser " + part.guesser;
      }
    }
    if (part.lent_bytes > member->second.lend_limit) {
      flags += " --lend " + std::to_string(lend_units(part)) + "00M";
    }
    part.command = flags.empty() ? "" : "murmur up" + flags;
  }
  return plan;
}

ArrangementsView Arranger::view(Purpose purpose, const std::string& languages) {
  ArrangementsView view{.measuring = is_measuring()};
  if (const Order& order = follower_.order(); order.number > 0 && !order.is_cancelled) {
    view.chosen = with_commands(order.plan);
    const arranging::Members all = members();
    for (const models::Part& it : order.plan.parts) {
      view.progress.push_back(follower_.progress_of(it, all));
    }
  }
  if (view.measuring) { return view; }
  view.present = planner(Purpose::Present).with("", languages);
  const models::Planner possible = planner(purpose);
  view.offers = possible.offer(languages);
  view.reason = possible.why_not_better(languages);
  if (view.offers.empty() || host_.driver.loop().now() < ask_hub_at_) {
    view.hub_error = hub_trouble_;
  }
  for (models::Arrangement& it : view.offers) {
    if (purpose == Purpose::Offer) { it = with_commands(it); }
  }
  for (const models::FoundModel& it : own_models(purpose)) {
    const auto plan = it.figures ? possible.with(it.figures->name, languages) : std::nullopt;
    view.own_models.push_back({it.figures ? it.figures->name : "", it.label, it.program, it.bytes,
                               plan ? plan->tokens_per_s : 0, it.obstacle});
  }
  return view;
}

void Arranger::serve(http::ArrangeRequest request, http::OnArranged done) {
  tasks_.spawn(answer(std::move(request), std::move(done)));
}

asio::awaitable<void> Arranger::answer(http::ArrangeRequest request, http::OnArranged done) {
  const Purpose purpose = request.is_first ? Purpose::FirstOffer : Purpose::Offer;
  if (!request.cancels) { co_await look_for_own_models(purpose); }
  co_await household_.survey();
  if (request.language.empty() || request.is_first) {
    request.language = household_languages(request.language);
  }
  if (request.model.empty() && !request.cancels) {
    // Refusals outlast the node, but their cause does not.
    const bool lacks_cause =
        hub_trouble_.empty() && !is_measuring() && planner(purpose).offer(request.language).empty();
    if (request.retries || lacks_cause) { models::forget_refusals(store_); }
    if (request.retries) { ask_hub_at_ = {}; }
    co_await confirm_offers(purpose, request.language, false);
  } else {
    if (const Result<void> taken = take(request, purpose); !taken) {
      co_return done(taken.error());
    }
    co_await household_.survey();
  }
  done(
      Result<std::string>(boost::system::in_place_value, to_json(view(purpose, request.language))));
}

Result<void> Arranger::take(const http::ArrangeRequest& request, Purpose purpose) {
  const Order& order = follower_.order();
  if (request.cancels) {
    must_choose_ = false;
    hear(to_json(Order{order.number + 1, {}, false, true, order.languages}));
    return {};
  }
  const models::KnownModel* const known = models::find_known(request.model);
  std::string model = known != nullptr ? known->name : models::planned_name(request.model);
  for (const models::FoundModel& it : own_models(purpose)) {
    if (it.figures && it.label == request.model) { model = it.figures->name; }
  }
  // An order that is under way keeps its roles. One that is stuck is planned again.
  std::map<Step, std::size_t> steps;
  const arranging::Members all = members();
  for (const models::Part& it : order.plan.parts) { ++steps[follower_.progress_of(it, all).step]; }
  const bool resumes = order.plan.model == model && !order.is_cancelled &&
                       steps[Step::Downloads] > 0 && steps[Step::Failed] + steps[Step::Owner] == 0;
  if (!resumes && is_measuring()) { return Error{say("arrange_measuring")}; }
  const auto plan = resumes ? order.plan : planner(purpose, model).with(model, request.language);
  if (!plan) { return Error{say("arrange_impossible", request.model)}; }
  if (request.takes_own_part) {
    if (const Result<void> taken = take_own_part(*plan); !taken) { return taken; }
  }
  if (request.is_first) { leave_choice(); }
  choose(*plan, request.language, !request.is_first, request.is_offered);
  return {};
}

Result<void> Arranger::take_own_part(const models::Arrangement& plan) {
  const auto part = std::ranges::find(plan.parts, host_.config.name, &models::Part::device);
  if (part == plan.parts.end()) { return {}; }
  const arranging::Member self = members().at(host_.config.name);
  if (part->lent_bytes > self.lend_limit) {
    const Result<void> lends = host_.lending.set_limit(lend_units(*part) * 100'000'000);
    if (!lends) { return lends; }
  }
  if (self.needs_choice_for(*part)) { leave_choice(); }
  return {};
}

void Arranger::leave_choice() {
  if (!host_.model.path()) { return; }  // another server holds its model
  host_.config.leaves_choice = true;
  host_.keep_config();
}

asio::awaitable<std::optional<models::Arrangement>> Arranger::first_recommendation(
    Purpose purpose) {
  const CoreLoop& loop = host_.driver.loop();
  const Instant arrived_by = loop.now() + (host_.config.cluster.token ? 10s : 1s);
  co_await look_for_own_models(purpose);
  asio::steady_timer pause(loop.executor());
  for (bool waits = true; waits;) {
    co_await net::sleep_for(pause, 300ms);
    co_await household_.survey();
    waits = is_measuring() || (household_.reports().size() == 1 && loop.now() < arrived_by);
  }
  const std::string languages = household_languages();
  co_await confirm_offers(purpose, languages, true);
  const models::Planner possible = planner(purpose);
  // A model stays if an owner has preferred it, or if the language that it was chosen for is lost.
  const Order& order = follower_.order();
  const bool stays = order.number > 0 && !order.is_cancelled &&
                     (!order.plan.is_recommended || order.languages.empty());
  const auto chosen = stays ? possible.with(order.plan.model, languages) : std::nullopt;
  co_return chosen ? chosen : possible.recommend(languages);
}

asio::awaitable<bool> Arranger::ask_owner(asio::io_context& io) {
  std::puts("measuring, to find the best model");
  is_asking_ = true;
  std::optional<models::Arrangement> plan = co_await first_recommendation(Purpose::FirstOffer);
  if (!plan) { co_return false; }
  // An Enter from before the question is no consent.
  for (int line = 0; line < 100; ++line) {
    const std::string early = co_await typed_within(io, 50ms);
    if (early.empty()) { break; }
  }
  const std::string languages = household_languages();
  ArrangementsView shown = view(Purpose::FirstOffer, languages);
  std::string text = "\nrecommended: " + arrangement_text(*plan);
  if (const models::FoundModel* const own = own_file(plan->model)) {
    text += "That is your own " + printable(own->label) + ".\n";
  }
  if (plan->is_recommended && !shown.reason.empty()) { text += printable(shown.reason) + "\n"; }
  text += own_models_text(shown.own_models, true) +
          "Press Enter to take it, and to leave this device's model to the cluster from now on.\n";
  std::erase_if(shown.own_models, [](const OwnModelView& it) { return it.tokens_per_s <= 0; });
  if (!shown.own_models.empty()) { text += "With a number, it takes that model instead.\n"; }
  std::printf("%sWith n, or in 30 s, it takes a model that is here, or a small one.\n",
              text.c_str());
  (void)std::fflush(stdout);
  const std::string answer = co_await typed_within(io, 30s);
  if (const auto number =
          as_number_within<std::size_t>(trimmed(answer), 1, shown.own_models.size())) {
    plan = planner(Purpose::FirstOffer).with(shown.own_models[*number - 1].model, languages);
  } else if (answer.find_first_of("\r\nyY") != 0) {
    plan.reset();
  }
  if (!plan) { co_return false; }
  host_.config.leaves_choice = true;
  choose(*plan, languages);
  co_return true;
}

void Arranger::suggest() {
  constexpr double kGainMin = 1.2;
  const std::string languages = household_languages();
  const auto present = planner(Purpose::Present).with("", languages);
  const models::Planner possible = planner(Purpose::Suggestion);
  std::optional<models::Arrangement> plan = possible.recommend(languages);
  const Order& order = follower_.order();
  const auto is_here = [&](const auto& it) { return household_.reports().contains(it.device); };
  const bool has_left = !std::ranges::all_of(order.plan.parts, is_here);
  const bool is_as_chosen =
      !has_left && !order.is_cancelled && order.plan.parts.size() == household_.reports().size();
  if (present && plan && possible.rank(plan->model) <= possible.rank(present->model)) {
    // A smaller model is suggested only if the present one has lost a helper.
    if (!has_left) { plan = possible.with(present->model, languages); }
    const bool has_idle =
        std::ranges::any_of(present->parts, [](auto& it) { return it.roles.empty(); });
    if (plan && plan->seconds() * (has_idle ? 1 : kGainMin) >= present->seconds()) { plan.reset(); }
  }
  const bool knows_all = std::ranges::all_of(household_.reports(), [&](const auto& it) {
    return it.second.facts.model.empty() || possible.rank(it.second.facts.model) > 0;
  });
  if (is_as_chosen || !knows_all) { plan.reset(); }
  if (plan && (!suggestion_ || suggestion_->model != plan->model)) {
    spdlog::info("{}", say("could_arrange", plan->model).text());
  }
  suggestion_ = plan;

  copy_from_.clear();
  const auto copied =
      present ? planner(Purpose::Copy).with(present->model, languages) : std::nullopt;
  for (const models::Part& it : copied ? copied->parts : std::vector<models::Part>()) {
    const HousemateReport& report = household_.reports().at(it.device);
    if (it.model == present->model && it.model != report.facts.model && !report.leaves_choice) {
      copy_from_[it.device] = present->parts[0].device;
    }
  }
}

void Arranger::advise(http::ClusterView& view) const {
  for (http::PeerView& it : view.members) {
    if (is_asking_ && it.is_self) { it.adds = {}; }  // the recommendation says more
    if (!it.could_add.empty()) { continue; }
    const auto wanted = copy_from_.find(it.name);
    const auto source = std::ranges::find(
        view.members, wanted == copy_from_.end() ? "" : wanted->second, &http::PeerView::name);
    // The exam knows more than the sizes of the models.
    const bool writes = it.adds.coded() != nullptr && it.adds.coded()->wording->code == "adds_most";
    if (source != view.members.end() && source->offered_bytes > 0 && source->state == "alive" &&
        !source->outvoted && !writes && source->model != it.model) {
      it.could_add = say("could_copy_unmeasured", source->display_name);
      it.copy_from = source->name;
    } else if (suggestion_ && it.is_self) {
      it.could_add = say("could_arrange", suggestion_->model);
    }
  }
}

// --- Orders

void Arranger::choose(models::Arrangement plan, const std::string& languages, bool is_named,
                      bool is_offered) {
  const auto recommended = planner(Purpose::Offer).recommend(languages);
  plan.is_recommended = plan.is_recommended || (recommended && recommended->model == plan.model);
  const auto own = std::ranges::find(plan.parts, host_.config.name, &models::Part::device);
  const models::Part part = own != plan.parts.end() ? *own : models::Part();
  const std::string first = own == plan.parts.begin() ? plan.first_model : "";
  for (const std::string& model : {part.model, part.guesser, first}) {
    const models::FoundModel* const file = own_file(model);
    if (file == nullptr || std::ranges::count(part.files, model) > 0 || paths_.contains(model)) {
      continue;
    }
    paths_[model] = file->program.empty() ? file->path : link_found(store_, *file);
  }
  must_choose_ = false;
  const std::uint64_t number = follower_.order().number + 1;
  hear(to_json(
      Order{number, with_commands(std::move(plan)), is_named, false, languages, "", is_offered}));
}

void Arranger::take_choice_back() {
  if (!std::exchange(host_.config.leaves_choice, false)) { return; }
  must_choose_ = false;
  platform::remove_file(record_path_);
  kept_record_.clear();
  follow();
  host_.keep_config();
}

void Arranger::hear(const std::string& order) {
  if (!follower_.hear(read_record(order).order)) { return; }
  suggestion_.reset();
  keep_record();
}

void Arranger::keep_record() {
  if (!host_.config.leaves_choice || must_choose_) { return; }
  const std::string text = to_json(follower_.record());
  if (std::exchange(kept_record_, text) == text) { return; }
  if (const auto kept = write_private_file(record_path_, text); !kept) {
    spdlog::warn("the arrangement is not saved: {}", kept.error().message.text());
  }
}

arranging::Members Arranger::members() {
  std::map<std::string, HousemateReport> reports = household_.reports();
  reports[host_.config.name] = report();
  arranging::Members members;
  for (const auto& [name, it] : reports) {
    members[name] = {.model = it.facts.model,
                     .has_guesser = it.facts.has_guesser,
                     .lend_limit = it.facts.lend_limit,
                     .stored = it.facts.stored,
                     .leaves_choice = it.leaves_choice,
                     .is_asleep = it.is_asleep,
                     .is_awaited = it.order.empty() && it.is_measuring,
                     .order = read_record(it.order).order.number,
                     .progress = it.progress};
  }
  return members;
}

asio::awaitable<void> Arranger::watch() {
  constexpr std::uint64_t kToyParameters = 100'000'000;
  is_asking_ = false;
  asio::steady_timer pause(host_.driver.loop().executor());
  std::string judged;
  constexpr std::uint64_t kStuckSurveyS = 60;
  std::uint64_t stuck_s = 0;
  for (std::uint64_t second = 0;; ++second) {
    if (must_choose_ && second % 10 == 0) {  // memory, disk or a lender may come later
      const std::optional<models::Arrangement> plan = co_await first_recommendation(Purpose::Auto);
      const bool was_told = std::exchange(nothing_fits_, !plan);
      if (plan && must_choose_) {
        const Sentence reason = planner(Purpose::Auto).why_not_better(household_languages());
        choose(*plan, household_languages());
        std::printf("arranging: %s", arrangement_text(*plan).c_str());
        if (plan->is_recommended && !reason.empty()) { std::puts(printable(reason).c_str()); }
      } else if (!plan && !was_told) {
        std::printf("arranging: %s\n", why_no_model().text().c_str());
      }
      (void)std::fflush(stdout);
    }
    // A survey makes all members measure, which is of no use beside toys and scripts.
    const engine::EngineInfo& engine = host_.driver.engine().info();
    bool cares = host_.config.leaves_choice || engine.parameters >= kToyParameters ||
                 models::rank_of(engine.model) > 0;
    std::string names = host_.config.model_path;
    const std::vector<LivingMember> others = household_.members();
    for (const LivingMember& it : others) {
      names += '\n' + it.member.name + it.meta.model;
      cares = cares || (it.meta.offered_mebibytes > 0 && it.meta.model != engine.model);
    }
    const bool is_news = cares && names != judged && !(others.empty() && judged.empty());
    // Only a person can help an order that is stuck, and that may take days.
    const bool is_stuck = std::ranges::any_of(follower_.order().plan.parts, [&](const auto& part) {
      return follower_.is_busy() &&
             std::ranges::contains(std::array{Step::Failed, Step::Owner},
                                   follower_.progress_of(part, members()).step);
    });
    stuck_s = is_stuck ? stuck_s + 1 : 0;
    const bool follows = host_.config.leaves_choice && follower_.is_busy() && !must_choose_ &&
                         (stuck_s < kStuckSurveyS || stuck_s % kStuckSurveyS == 0);
    const bool is_missed =
        second % 10 == 0 && std::ranges::any_of(follower_.order().plan.parts, [&](auto& part) {
          return names.find(part.device) != std::string::npos &&
                 follower_.progress_of(part, members()).step == Step::Away;
        });
    if (is_news || is_missed || follows) { co_await household_.survey(); }
    if (follower_.is_busy() && !must_choose_) { follow(); }
    if (is_news && !is_measuring()) {
      judged = names;
      suggest();
    }
    if (!cares) { judged.clear(), suggestion_.reset(), copy_from_.clear(); }
    co_await net::sleep_for(pause, 1s);
  }
}

Sentence Arranger::why_no_model() const {
  if (must_choose_ && nothing_fits_) {
    return models::obtainable_models(store_).size() < models::allowed_catalogue().size()
               ? "no model fits yet that the hub lets this device have; name a file with --model, "
                 "or another hub in HF_ENDPOINT"
               : "no model fits yet; free some memory or disk space";
  }
  if (is_asking_ || must_choose_) { return say("arrange_measuring"); }
  const Progress& progress = follower_.progress();
  if (!progress.error.empty()) { return progress.error; }
  const models::Part* const part = host_.config.leaves_choice ? follower_.part() : nullptr;
  const bool is_coming = part != nullptr && !part->model.empty() && progress.step != Step::Done;
  return is_coming ? say("still_pulling", part->model) : say("no_model");
}

arranging::Situation Arranger::situation() const {
  const auto jobs = host_.driver.clients().status();
  const std::optional<LendingStatus::Held> lease = host_.lending.status().lease;
  arranging::Situation it{.catalogue = {"embedder"},
                          .is_loading = host_.model.is_loading(),
                          .has_jobs = jobs.queue_running + jobs.queue_waiting > 0,
                          .is_head = host_.model.is_head(),
                          .lends_to = lease ? lease->head : ""};
  const std::vector<models::StoredModel> files = store_.models();
  for (const models::StoredModel& file : files) { it.own_files.push_back(file.name); }
  for (const models::KnownModel& known : models::catalogue()) {
    it.catalogue.push_back(known.name);
    const auto is_it = [&](const models::StoredModel& file) { return is_known(file, known); };
    if (std::ranges::any_of(files, is_it)) { it.own_files.push_back(known.name); }
  }
  for (const auto& [model, path] : paths_) {
    if (platform::status_of(path)) { it.own_files.push_back(model); }
  }
  if (const auto pull = host_.pulls.view(); pull && pull->running) {
    it.download = {.file = pull->model,
                   .percent = 100 * pull->done / std::max(pull->whole, pull->done + 1),
                   .error = pull->trouble,
                   .bytes = pull->whole};
  }
  if (const std::optional<split::Placement> placed = host_.model.placement().placement) {
    it.stands_on.emplace();
    for (const split::Share& share : placed->shares) { it.stands_on->push_back(share.device); }
  }
  return it;
}

void Arranger::follow() {
  if (!follower_.download().empty()) { end_download(); }
  const Instant now = host_.driver.loop().now();
  const auto action = must_choose_ ? std::nullopt : follower_.next(now, members(), situation());
  keep_record();
  if (action && action->what == Follower::Action::What::StopDownload) { host_.pulls.stop(); }
  if (action && action->what == Follower::Action::What::Load) { load(action->file); }
  if (action && action->what == Follower::Action::What::Download) {
    const Result<void> begun = host_.pulls.start(action->file, models::kDiskReserveBytes);
    if (!begun) {
      follower_.downloaded(now, Follower::Outcome::Interrupted, begun.error().message);
    }
  }
  const std::string text = progress_text(follower_.progress());
  if (std::exchange(logged_progress_, text) == text) { return; }
  const bool has_failed = follower_.progress().step == Step::Failed;
  spdlog::log(has_failed ? spdlog::level::err : spdlog::level::info, "{}", text);
}

void Arranger::end_download() {
  using enum Follower::Outcome;
  const std::string file = follower_.download();
  const http::PullView pull = host_.pulls.view().value_or(http::PullView());
  if (pull.model == file && pull.running) { return; }
  std::uint64_t kept = 0;
  for (const models::UnfinishedModel& it : store_.unfinished()) { kept += it.bytes; }
  Follower::Outcome outcome = Interrupted;  // also if its owner has begun another one since
  const auto* const coded = pull.error.coded();
  const bool is_damaged = coded != nullptr && coded->wording->code == "pull_damaged";
  if (pull.model == file && (is_damaged || kept < pull.done)) { outcome = Wasted; }
  if (pull.model == file && pull.was_stopped) { outcome = Stopped; }
  if (store_.find(file)) { outcome = Complete; }
  follower_.downloaded(host_.driver.loop().now(), outcome, pull.error);
  // The hub may list a file and then refuse it.
  if (models::is_refused(store_, file)) { hub_trouble_ = pull.error; }
  const Order& order = follower_.order();
  must_choose_ = host_.config.has_no_model && host_.config.leaves_choice && outcome != Stopped &&
                 order.plan.is_recommended && !order.is_named && models::is_refused(store_, file);
}

void Arranger::load(const std::string& model) {
  std::string path;
  if (const auto stored = store_.find(model)) { path = stored->path; }
  if (paths_.contains(model) && platform::status_of(paths_[model])) { path = paths_[model]; }
  const models::KnownModel* const known = models::find_known(model);
  if (follower_.order().is_offered && known != nullptr && !known->is_owners) {
    host_.model.doubt(path);
  }
  const auto done = [this, model](Result<void> used) {
    const CodedSentence* const cause = used ? nullptr : used.error().message.coded();
    const bool is_unfit = cause != nullptr && cause->wording->code == "model_failed_trial";
    if (is_unfit) {
      note_failed_trial(store_, model);
      must_choose_ = host_.config.has_no_model;
      if (const auto next = planner(Purpose::Offer).recommend(household_languages())) {
        used = Error{say("about", used.error().message, say("trial_next", next->model))};
      }
      spdlog::error("{}", used.error().message.text());
    }
    follower_.loaded(host_.driver.loop().now(), used, is_unfit);
  };
  if (path.empty() && !model.empty()) { return done(Error{say("model_not_here", model)}); }
  host_.use_model(path, done);
}

}  // namespace murmur::daemon
