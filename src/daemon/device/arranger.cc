#include "daemon/device/arranger.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <array>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <cstdio>
#include <utility>

#include "daemon/device/model_list.h"
#include "lending/lender.h"
#include "models/names.h"
#include "models/store.h"
#include "models/supply.h"
#include "platform/confinement.h"
#include "platform/terminal.h"

namespace murmur::daemon {
namespace asio = boost::asio;
namespace {

/// Returns the flags that a device's owner must give for its part; empty: none.
std::string flags_for(const models::Part& part, const HousemateReport& report) {
  const models::Housemate& it = report.facts;
  std::string flags;
  const bool differs = it.model != part.model || (!part.guesser.empty() && !it.has_guesser);
  if (differs && !report.leaves_choice) {
    flags = " --model " + (part.model.empty() ? std::string(kNoModel) : part.model);
    if (!part.guesser.empty()) { flags += " --guesser " + part.guesser; }
  }
  if (part.lent_bytes > it.lend_limit) {  // a tenth more, since the head's free memory varies
    flags += " --lend " + std::to_string((part.lent_bytes / 90'000'000) + 1) + "00M";
  }
  return flags;
}

/// Returns the first character of the next typed line; 0 if none comes in time.
asio::awaitable<char> typed_within(asio::io_context& io, Duration time) {
  const auto patience = std::make_shared<asio::steady_timer>(io, time);
  platform::InputWatch input(io);
  input.wait([patience] { patience->cancel(); });
  const auto [has_typed] = co_await patience->async_wait(net::kNoThrow);
  input.cancel();
  std::array<char, 256> typed{};
  co_return has_typed&& platform::read_some(platform::kInput, typed) > 0 ? typed[0] : '\0';
}

asio::awaitable<bool> hub_answers(models::Store store, const models::KnownModel* model) {
  co_return models::ask_hub(store, *model);
}

}  // namespace

Arranger::Arranger(Host host, const std::string& data_folder)
    : host_(std::move(host)),
      order_path_(data_folder + "/arrangement.json"),
      progress_{host_.config.name},
      household_(host_.driver.loop(), host_.lending, host_.config.work_for == kWorkForSelf,
                 {[this] { return report(); }, [this](const auto& order) { hear(order); }}),
      tasks_(host_.driver.loop().executor(), net::stop_for_bug) {
  if (!host_.config.leaves_choice) { platform::remove_file(order_path_); }
  if (const auto kept = read_file(order_path_, 1U << 20U)) { order_ = read_order(*kept); }
  const bool has_lost_model = host_.config.has_no_model && host_.config.missing_model.empty() &&
                              order_.is_done && own_part() != nullptr && !own_part()->model.empty();
  must_choose_ = host_.config.leaves_choice && (order_.number == 0 || has_lost_model);
  if (own_part() != nullptr && !order_.is_done) { progress_.step = "waits"; }
}

// --- Offers

HousemateReport Arranger::report() {
  const NodeConfig& config = host_.config;
  const engine::EngineInfo& engine = host_.driver.engine().info();
  const LendingStatus lends = host_.lending.status();
  const std::uint64_t lent = lends.lease ? lends.lease->terms.bytes : 0;
  models::Housemate it = housemate_with(store_, host_.model.device(), host_.model.tokens());
  if (!config.memory_bytes) { it.device.bytes += lent; }
  if (platform::kCanConfine) {
    // The planner cannot tell what a model outside the catalogue takes.
    const std::uint64_t own =
        models::rank_of(engine.model) > 0 ? host_.model.room().taken_bytes() : 0;
    const std::uint64_t free = platform::free_memory_bytes().value_or(0) + own + lent;
    it.lendable_bytes =
        lending::offer_bytes({.total_bytes = it.memory_bytes, .free_bytes = free}, UINT64_MAX);
  }
  it.lend_limit = lends.limit_bytes;
  it.keeps_model = !host_.model.path();
  it.helps = !it.keeps_model && !config.memory_bytes && config.engine_program.empty();
  it.has_guesser = engine.has_guesser;
  it.refuses_guesses |= config.guesser == kGuesserOff || !config.engine_program.empty() ||
                        (it.keeps_model && !engine.guesses);
  it.model = it.keeps_model ? engine.model : models::stem_of(models::base_name(config.model_path));
  if (const auto* const known = models::known_like(it.model)) { it.model = known->name; }
  const bool is_measuring = it.device.speeds.empty() && host_.model.speeds().is_measuring();
  return {it, config.leaves_choice, is_measuring, progress_, to_json(order_)};
}

models::Planner Arranger::planner(Reach reach, const std::string& wanted) const {
  std::vector<models::Housemate> members;
  std::vector<std::string> held;
  if (models::is_refused(store_, wanted) || models::first_unasked(store_, {wanted}) != nullptr) {
    held.push_back(wanted);
  }
  for (const auto& [name, report] : household_.reports()) {
    models::Housemate& it = members.emplace_back(report.facts);
    held.insert(held.end(), it.stored.begin(), it.stored.end());
    held.push_back(it.model);
    it.keeps_model = it.keeps_model || report.is_asleep;
    if (reach == Reach::All) { continue; }
    const bool agrees = report.leaves_choice || name == host_.config.name;
    it.keeps_model = it.keeps_model || reach == Reach::Nobody || !agrees;
    if (it.lend_limit == 0) { it.lendable_bytes = 0; }
  }
  return {std::move(members), models::obtainable_models(store_, held)};
}

asio::awaitable<void> Arranger::confirm_offers(Reach reach, std::string language,
                                               bool only_recommended) {
  while (!is_measuring() && host_.driver.loop().now() >= ask_hub_at_) {
    std::vector<models::Arrangement> offers = planner(reach).offer(language);
    std::ranges::stable_partition(offers, &models::Arrangement::is_recommended);
    std::vector<std::string> files;
    for (const models::Arrangement& plan : offers) {
      if (plan.download_bytes == 0 || (only_recommended && !plan.is_recommended)) { continue; }
      for (const models::Part& it : plan.parts) {
        files.insert(files.end(), it.files.begin(), it.files.end());
      }
    }
    const models::KnownModel* const model = models::first_unasked(store_, files);
    if (model == nullptr) { co_return; }
    auto asking = hub_answers(store_, model);
    const bool answers = co_await asio::co_spawn(asker_, std::move(asking), asio::use_awaitable);
    if (!answers) { ask_hub_at_ = host_.driver.loop().now() + 60s; }
  }
}

bool Arranger::is_measuring() const {
  return std::ranges::any_of(household_.reports(),
                             [](const auto& it) { return it.second.is_measuring; });
}

models::Arrangement Arranger::with_commands(models::Arrangement plan) const {
  for (models::Part& part : plan.parts) {
    const auto report = household_.reports().find(part.device);
    if (report == household_.reports().end()) { continue; }
    const std::string flags = flags_for(part, report->second);
    part.command = flags.empty() ? "" : "murmur up" + flags;
  }
  return plan;
}

ArrangementsView Arranger::view(Reach reach, const std::string& language) const {
  ArrangementsView view{.measuring = is_measuring()};
  if (order_.number > 0) { view.chosen = with_commands(order_.plan); }
  for (const models::Part& part : order_.plan.parts) { view.progress.push_back(progress_of(part)); }
  if (view.measuring) { return view; }
  view.present = planner(Reach::Nobody).with("", language);
  view.offers = planner(reach).offer(language);
  for (models::Arrangement& it : view.offers) {
    if (reach == Reach::All) { it = with_commands(it); }
  }
  return view;
}

void Arranger::serve(http::ArrangeRequest request, http::OnArranged done) {
  tasks_.spawn(answer(std::move(request), std::move(done)));
}

asio::awaitable<void> Arranger::answer(http::ArrangeRequest request, http::OnArranged done) {
  co_await household_.survey();
  if (request.language.empty()) { request.language = host_.config.language; }
  const Reach reach = request.is_first ? Reach::ThoseWhoLeftTheChoice : Reach::All;
  if (request.model.empty()) {
    co_await confirm_offers(reach, request.language, false);
  } else {
    // An order that is under way keeps its roles. One that is stuck is planned again.
    std::map<std::string, std::size_t> steps;
    for (const models::Part& it : order_.plan.parts) { ++steps[progress_of(it).step]; }
    const bool resumes = order_.plan.model == request.model && steps["downloads"] > 0 &&
                         steps["failed"] + steps["owner"] == 0;
    if (!resumes && is_measuring()) { co_return done(Error{say("arrange_measuring")}); }
    const auto plan =
        resumes ? order_.plan : planner(reach, request.model).with(request.model, request.language);
    if (!plan) { co_return done(Error{say("arrange_impossible", request.model)}); }
    if (request.is_first && host_.model.path()) {
      host_.config.leaves_choice = true;
      host_.keep_config();
    }
    choose(*plan, !request.is_first);
    co_await household_.survey();
  }
  done(Result<std::string>(boost::system::in_place_value, to_json(view(reach, request.language))));
}

asio::awaitable<std::optional<models::Arrangement>> Arranger::first_recommendation() {
  const CoreLoop& loop = host_.driver.loop();
  const Instant arrived_by = loop.now() + (host_.config.cluster.token ? 10s : 1s);
  asio::steady_timer pause(loop.executor());
  for (bool waits = true; waits;) {
    pause.expires_after(300ms);
    co_await pause.async_wait(net::kNoThrow);
    co_await household_.survey();
    waits = is_measuring() || (household_.reports().size() == 1 && loop.now() < arrived_by);
  }
  co_await confirm_offers(Reach::ThoseWhoLeftTheChoice, host_.config.language, true);
  const models::Planner possible = planner(Reach::ThoseWhoLeftTheChoice);
  // A model that an owner has preferred to the recommended one stays.
  const auto chosen = order_.number > 0 && !order_.plan.is_recommended
                          ? possible.with(order_.plan.model, host_.config.language)
                          : std::nullopt;
  co_return chosen ? chosen : possible.recommend(host_.config.language);
}

asio::awaitable<bool> Arranger::ask_owner(asio::io_context& io) {
  std::puts("measuring, to find the best model");
  is_asking_ = true;
  const std::optional<models::Arrangement> plan = co_await first_recommendation();
  if (!plan) { co_return false; }
  // An Enter from before the question is no consent.
  for (int line = 0; line < 100; ++line) {
    const char early = co_await typed_within(io, 50ms);
    if (early == 0) { break; }
  }
  std::printf(
      "\nrecommended: %s\nPress Enter to take it, and to leave this device's model to the cluster "
      "from now on.\nWith n, or in 30 s, it takes a model that is here, or a small one.\n",
      arrangement_text(*plan).c_str());
  (void)std::fflush(stdout);
  const char answer = co_await typed_within(io, 30s);
  if (std::string_view("\r\nyY").find(answer) == std::string_view::npos) { co_return false; }
  host_.config.leaves_choice = true;
  choose(*plan);
  co_return true;
}

void Arranger::suggest() {
  constexpr double kGainMin = 1.2;
  const std::string& language = host_.config.language;
  const auto present = planner(Reach::Nobody).with("", language);
  knows_present_ = std::ranges::all_of(household_.reports(), [](const auto& it) {
    return it.second.facts.model.empty() || models::rank_of(it.second.facts.model) > 0;
  });
  const models::Planner possible = planner(Reach::All);
  std::optional<models::Arrangement> plan = possible.recommend(language);
  const auto is_here = [&](const auto& it) { return household_.reports().contains(it.device); };
  const bool has_left = !std::ranges::all_of(order_.plan.parts, is_here);
  const bool is_as_chosen = !has_left && order_.plan.parts.size() == household_.reports().size();
  if (present && plan && models::rank_of(plan->model) <= models::rank_of(present->model)) {
    // A smaller model is suggested only if the present one has lost a helper.
    if (!has_left) { plan = possible.with(present->model, language); }
    const bool has_idle =
        std::ranges::any_of(present->parts, [](auto& it) { return it.roles.empty(); });
    if (plan && plan->seconds() * (has_idle ? 1 : kGainMin) >= present->seconds()) { plan.reset(); }
  }
  if (is_as_chosen || !knows_present_) { plan.reset(); }
  if (plan && (!suggestion_ || suggestion_->model != plan->model)) {
    spdlog::info("{}", say("could_arrange", plan->model).text());
  }
  suggestion_ = plan;
}

void Arranger::advise(http::ClusterView& view) const {
  for (http::PeerView& it : view.members) {
    if (is_asking_ && it.is_self) { it.adds = {}; }  // the recommendation says more
    if (!knows_present_ || it.engine_generation < membership::kEngineGeneration) { continue; }
    if (host_.config.leaves_choice) {
      it.could_add = {};
      it.copy_from.clear();
    }
    if (suggestion_ && it.is_self) { it.could_add = say("could_arrange", suggestion_->model); }
  }
}

// --- Orders

void Arranger::choose(models::Arrangement plan, bool is_named) {
  const auto recommended = planner(Reach::All).recommend(host_.config.language);
  plan.is_recommended = plan.is_recommended || (recommended && recommended->model == plan.model);
  must_choose_ = false;
  adopt({order_.number + 1, std::move(plan), is_named});
}

void Arranger::take_choice_back() {
  if (!std::exchange(host_.config.leaves_choice, false)) { return; }
  must_choose_ = false;
  platform::remove_file(order_path_);
  adopt(order_);  // without a part in it
  host_.keep_config();
}

void Arranger::hear(const std::string& order) {
  const ArrangementOrder heard = read_order(order);
  // Two owners may choose at once. Figures could change in their last digit on the way.
  const auto key = [](const ArrangementOrder& it) {
    return std::pair(it.number, to_json(ArrangementOrder{0, {it.plan.model, it.plan.parts}}));
  };
  if (key(heard) > key(order_)) { adopt({heard.number, heard.plan, heard.is_named}); }
}

void Arranger::adopt(ArrangementOrder order) {
  order_ = std::move(order);
  suggestion_.reset();
  retry_at_ = {};
  failed_loads_ = 0;
  has_loaded_ = false;
  idle_at_ = host_.driver.loop().now();
  if (!host_.config.has_no_model) { former_path_ = host_.config.model_path; }
  const models::Part* const part = own_part();
  const std::optional<http::PullView> pull = host_.pulls.view();
  const bool is_pulling = pull && pull->running && pull->model == pulled_;
  const bool is_wanted = part != nullptr && std::ranges::count(part->files, pulled_) > 0;
  if (is_pulling && !is_wanted) { host_.pulls.stop(); }
  if (!is_pulling || !is_wanted) {
    pulled_.clear();
    progress_ = {host_.config.name, part != nullptr ? "waits" : "done", order_.plan.model};
  }
  keep_order();
}

void Arranger::keep_order() {
  if (!host_.config.leaves_choice || must_choose_) { return; }
  if (const auto kept = write_private_file(order_path_, to_json(order_)); !kept) {
    spdlog::warn("the arrangement is not saved: {}", kept.error().message.text());
  }
}

asio::awaitable<void> Arranger::watch() {
  is_asking_ = false;
  asio::steady_timer pause(host_.driver.loop().executor());
  std::string judged;
  for (std::uint64_t second = 0;; ++second) {
    if (must_choose_ && second % 10 == 0) {  // memory, disk or a lender may come later
      const std::optional<models::Arrangement> plan = co_await first_recommendation();
      const bool was_told = std::exchange(nothing_fits_, !plan);
      if (plan && must_choose_) {
        choose(*plan);
        std::printf("arranging: %s", arrangement_text(*plan).c_str());
      } else if (!plan && !was_told) {
        std::printf("arranging: %s\n", why_no_model().text().c_str());
      }
      (void)std::fflush(stdout);
    }
    std::string members = host_.config.model_path;
    const std::vector<LivingMember> others = household_.members();
    for (const LivingMember& it : others) { members += '\n' + it.member.name + it.meta.model; }
    // A survey makes all members measure, which is of no use beside other models.
    const bool cares =
        host_.config.leaves_choice || models::rank_of(host_.driver.engine().info().model) > 0;
    const bool is_news = cares && members != judged && !(others.empty() && judged.empty());
    const auto has_work = [&] { return own_part() != nullptr && !order_.is_done; };
    const bool is_missed =
        second % 10 == 0 && std::ranges::any_of(order_.plan.parts, [&](auto& part) {
          return members.find(part.device) != std::string::npos && progress_of(part).step == "away";
        });
    if (is_news || is_missed || has_work()) { co_await household_.survey(); }
    if (has_work()) { follow(*own_part()); }
    if (is_news && !is_measuring()) {
      judged = members;
      suggest();
    }
    knows_present_ = knows_present_ && cares;
    pause.expires_after(1s);
    co_await pause.async_wait(net::kNoThrow);
  }
}

const models::Part* Arranger::own_part() const {
  const auto part = std::ranges::find(order_.plan.parts, host_.config.name, &models::Part::device);
  return part == order_.plan.parts.end() || !host_.config.leaves_choice ? nullptr : &*part;
}

PartProgress Arranger::progress_of(const models::Part& part) const {
  const auto found = household_.reports().find(part.device);
  if (found == household_.reports().end()) { return {part.device, "away"}; }
  const HousemateReport& it = found->second;
  if (it.order.empty() && it.is_measuring) { return {part.device, "waits"}; }  // not heard yet
  if (!flags_for(part, it).empty()) { return {part.device, "owner"}; }
  if (!it.leaves_choice) { return {part.device}; }
  if (part.device == host_.config.name) { return progress_; }
  return read_order(it.order).number < order_.number ? PartProgress{part.device, "away"}
                                                     : it.progress;
}

void Arranger::show(std::string step, std::string file, Sentence error, std::uint64_t percent) {
  const std::string before = progress_text(progress_);
  progress_ = {host_.config.name, std::move(step), std::move(file), percent, std::move(error)};
  if (progress_text(progress_) == before) { return; }
  spdlog::log(progress_.error.empty() ? spdlog::level::info : spdlog::level::err, "{}",
              progress_text(progress_));
}

Sentence Arranger::why_no_model() const {
  if (must_choose_ && nothing_fits_) {
    return models::obtainable_models(store_).size() < models::allowed_catalogue().size()
               ? "no model fits yet that the hub lets this device have; name a file with --model, "
                 "or another hub in HF_ENDPOINT"
               : "no model fits yet; free some memory or disk space";
  }
  if (is_asking_ || must_choose_) { return say("arrange_measuring"); }
  if (!progress_.error.empty()) { return progress_.error; }
  const models::Part* const part = own_part();
  const bool is_coming = part != nullptr && !part->model.empty() && progress_.step != "done";
  return is_coming ? say("still_pulling", part->model) : say("no_model");
}

/// A pull asks the members before the hub. So if none has the file, only the first who can gets it.
/// If that one goes away, it has a minute to come back and resume.
bool Arranger::may_pull(const std::string& file) {
  const Instant now = host_.driver.loop().now();
  const auto any = [&](const auto& holds) {
    return std::ranges::any_of(household_.reports(), [&](const auto& it) {
      return it.first != host_.config.name && !it.second.is_asleep && holds(it.second);
    });
  };
  if (any([&](const auto& it) { return std::ranges::count(it.facts.stored, file) > 0; })) {
    return true;
  }
  if (any([&](const auto& it) {
        return it.progress.step == "downloads" && it.progress.file == file;
      })) {
    awaited_[file] = now + 60s;
    return false;
  }
  const auto is_away = [&](const models::Part& it) {
    return std::ranges::count(it.files, file) > 0 && progress_of(it).step == "away";
  };
  if (now < awaited_[file] && std::ranges::any_of(order_.plan.parts, is_away)) { return false; }
  for (const models::Part& part : order_.plan.parts) {
    if (part.device == host_.config.name) { break; }
    const std::string step = progress_of(part).step;
    const bool is_busy = step == "waits" || step == "downloads";
    if (is_busy && std::ranges::count(part.files, file) > 0) { return false; }
  }
  return true;
}

/// The writer changes first, so that the others answer meanwhile. Those whose memory it may need go
/// before it, once it has its files: its lenders, and the head of a present split.
bool Arranger::may_load(const models::Part& part) const {
  const Instant now = host_.driver.loop().now();
  if (host_.model.is_loading() || (now > idle_at_ + 500ms && now < idle_at_ + 300s)) {
    return false;
  }
  const std::vector<models::Part>& parts = order_.plan.parts;
  const std::optional<LendingStatus::Held> lease = host_.lending.status().lease;
  bool lenders_are_ready = true;
  bool lenders_are_done = true;
  for (const models::Part& it : parts) {
    const std::string step = progress_of(it).step;
    const bool will_change = step != "done" && step != "owner" && step != "away";
    if (lease && lease->head == it.device && will_change && part.lent_bytes == 0) { return false; }
    if (it.lent_bytes == 0 || step == "done") { continue; }
    lenders_are_done = false;
    lenders_are_ready = lenders_are_ready && step == "ready";
  }
  if (&part == parts.data()) { return lenders_are_done; }
  const auto writer = household_.reports().find(parts[0].device);
  const std::string step = progress_of(parts[0]).step;
  const bool writes =
      step == "done" || (step == "owner" && writer->second.facts.model == parts[0].model);
  const bool makes_room = part.lent_bytes > 0 || host_.model.is_head();
  return writes || host_.config.has_no_model ||
         (makes_room && step == "ready" && lenders_are_ready);
}

/// Returns whether the model stands on all lenders of the order, if this device is to write.
bool Arranger::has_its_lenders(const models::Part& part) const {
  const std::optional<split::Placement> placed = host_.model.placement().placement;
  const auto is_missing = [&](const models::Part& it) {
    return it.lent_bytes > 0 &&
           std::ranges::count(placed->shares, it.device, &split::Share::device) == 0;
  };
  return &part != order_.plan.parts.data() || !placed ||
         std::ranges::none_of(order_.plan.parts, is_missing);
}

void Arranger::follow(const models::Part& part) {
  const Instant now = host_.driver.loop().now();
  const auto status = host_.driver.clients().status();
  if (status.queue_running + status.queue_waiting == 0) { idle_at_ = now; }
  if (is_loading_) { return; }
  const models::Housemate own = report().facts;
  const bool has_files = fetch(part, own);
  const bool runs_it =
      own.model == part.model && (part.guesser.empty() || own.has_guesser) && has_its_lenders(part);
  if (has_files && (runs_it || has_loaded_)) { return finish(part); }
  if (has_files) { show("ready", part.model); }
  // A device without a model does not wait for its further files.
  const bool begins =
      own.model.empty() && !part.model.empty() && own.has(part.model) && failed_loads_ == 0;
  if ((has_files || begins) && may_load(part)) { load(part, own); }
}

bool Arranger::fetch(const models::Part& part, const models::Housemate& own) {
  const Instant now = host_.driver.loop().now();
  const std::optional<http::PullView> pull = host_.pulls.view();
  if (pull && pull->running) {
    show("downloads", pull->model, {}, 100 * pull->done / std::max(pull->whole, pull->done + 1));
    return false;
  }
  if (!std::exchange(pulled_, {}).empty() && pull && (pull->was_stopped || !pull->error.empty())) {
    retry_at_ = pull->was_stopped ? Instant::never() : now + 60s;
    show("failed", pull->model, pull->was_stopped ? say("arrange_stopped") : pull->error);
    // The hub may list a file and then refuse it.
    must_choose_ = host_.config.has_no_model && order_.plan.is_recommended && !order_.is_named &&
                   !pull->was_stopped && models::is_refused(store_, pull->model);
  }
  if (now < retry_at_) { return false; }
  std::vector<std::string> files = part.files;
  files.insert(files.end(), {part.model, part.guesser});  // they may have been removed since
  std::erase_if(files, [&](const auto& it) { return own.has(it) || !models::find_known(it); });
  const auto next = std::ranges::find_if(files, [&](const auto& it) { return may_pull(it); });
  if (next != files.end()) {
    const Result<void> begun = host_.pulls.start(pulled_ = *next);
    begun ? show("downloads", *next) : show("failed", *next, begun.error().message);
  } else if (!files.empty()) {
    show("waits", files.front());
  }
  return files.empty();
}

void Arranger::load(const models::Part& part, const models::Housemate& own) {
  const bool is_whole = progress_.step == "ready";
  const auto done = [this, number = order_.number, part, is_whole](const Result<void>& used) {
    constexpr int kLoadsMax = 3;  // gossip may not have brought the lenders' new offers yet
    is_loading_ = false;
    if (number != order_.number) { return; }
    has_loaded_ = used && is_whole;
    if (used) { return; }
    const bool gives_up = ++failed_loads_ >= kLoadsMax;
    retry_at_ = gives_up ? Instant::never() : host_.driver.loop().now() + 10s;
    show(gives_up ? "failed" : "ready", part.model, used.error().message);
  };
  std::string path = own.model == part.model ? host_.config.model_path : "";
  if (path.empty() && !part.model.empty()) {
    const auto stored = store_.find(part.model);
    if (!stored) { return done(Error{say("model_not_here", part.model)}); }
    path = stored->path;
  }
  is_loading_ = true;
  if (is_whole) { show("loads", part.model); }
  host_.use_model(path, done);
}

/// A lender takes its former model back if the split does not come about.
void Arranger::finish(const models::Part& part) {
  show("done");
  const std::string writer = part.lent_bytes > 0 ? progress_of(order_.plan.parts[0]).step : "done";
  if (writer == "done") {
    order_.is_done = true;
    keep_order();
  } else if ((writer == "failed" || writer == "away") && former_path_ != host_.config.model_path &&
             !former_path_.empty()) {
    has_loaded_ = false;
    is_loading_ = true;
    host_.use_model(former_path_, [this](const Result<void>& /*used*/) { is_loading_ = false; });
  }
}

}  // namespace murmur::daemon
