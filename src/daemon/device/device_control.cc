#include "daemon/device/device_control.h"

#include <algorithm>
#include <filesystem>
#include <utility>
#include <vector>

#include "base/say.h"
#include "daemon/device/arranger.h"
#include "daemon/device/hosted_model.h"
#include "daemon/lending/node_lending.h"
#include "daemon/settings/node_config.h"
#include "models/catalogue.h"
#include "models/names.h"
#include "models/store.h"

namespace murmur::daemon {
namespace {

constexpr auto kListEvery = std::chrono::seconds(5);
/// What the engine needs beside the file, as measured with the recommended reranker.
constexpr std::uint64_t kRerankerBufferBytes = 170'000'000;

http::OwnLendingView own_lending_view(const LendingStatus& status) {
  http::OwnLendingView view;
  view.bytes = status.limit_bytes;
  view.obstacle = status.obstacle;
  if (!status.lease) { return view; }
  view.head = status.lease->head;
  view.model = status.lease->terms.model;
  view.layers = status.lease->terms.layers;
  view.held_bytes = status.lease->terms.bytes;
  return view;
}

}  // namespace

DeviceControl::DeviceControl(const boost::asio::any_io_executor& executor,
                             std::string models_folder, std::string reranker, HostedModel& own,
                             Process process)
    : folder_(std::move(models_folder)),
      reranker_(std::move(reranker)),
      pulls_(executor, folder_, [this] { forget_view(); }),
      own_(own),
      process_(std::move(process)),
      phone_(executor, process_.phone) {}

void DeviceControl::refresh_view(const std::string& used) {
  if (Clock::now() < list_again_at_ && listed_for_ == used) { return; }
  const bool is_inside =
      std::ranges::any_of(models::Store(folder_).models(),
                          [&](const auto& model) { return is_same_file(model.path, used); });
  if (!used.empty() && !is_inside) { outside_.insert(used); }
  listed_ = list_.view(room(), used, outside_);
  listed_.rerankers = list_helpers(false);
  listed_.embedders = list_helpers(true);
  listed_for_ = used;
  list_again_at_ = Clock::now() + kListEvery;
}

std::vector<http::ModelView> DeviceControl::list_helpers(bool embed) {
  const std::string used = embed ? embedder_path() : reranker_path();
  const models::KnownModel& known =
      embed ? *models::find_known("embedder") : models::known_reranker();
  std::vector<http::ModelView> views;
  bool has_known = false;
  for (const models::StoredModel& model : models::Store(folder_).models()) {
    if (!(embed ? list_.rerankers().is_embedder(model) : list_.rerankers().is_reranker(model))) {
      continue;
    }
    has_known = has_known || is_known(model, known);
    const std::uint64_t memory = model.bytes + kRerankerBufferBytes;
    views.push_back({model.name, model.bytes, memory, true, is_same_file(model.path, used)});
    views.back().removable = true;
  }
  if (!has_known) {
    views.push_back({std::string(known.name), known.file_bytes, models::kKnownRerankerBytes});
  }
  return views;
}

std::string DeviceControl::reranker_path() {
  if (!reranker_.empty()) { return reranker_ == kNoReranker ? "" : reranker_; }
  const auto newest = list_.rerankers().newest_in(models::Store(folder_));
  return newest ? newest->path : "";
}

std::string DeviceControl::embedder_path() {
  const auto newest = list_.rerankers().newest_in(models::Store(folder_), true);
  return newest ? newest->path : "";
}

Result<std::string> DeviceControl::path_of(const std::string& name) const {
  for (const std::string& path : outside_) {
    if (std::filesystem::path(path).stem() == name) {
      return Result<std::string>(boost::system::in_place_value, path);
    }
  }
  const auto model = models::Store(folder_).find(name);
  if (!model) { return Error{say("model_not_here", name)}; }
  if (models::is_reranker(model->path)) { return models::cannot_chat(name); }
  return Result<std::string>(boost::system::in_place_value, model->path);
}

http::ModelsView DeviceControl::models() {
  const bool measuring =
      !predicts_ || (own_.speeds().known().empty() && own_.speeds().is_measuring());
  if (std::exchange(was_measuring_, measuring) != measuring) { forget_view(); }
  const Result<std::string> used = own_.path();
  refresh_view(used ? *used : "");
  http::ModelsView view = listed_;
  view.pull = pulls_.view();
  view.measuring = measuring;
  view.waits = used && used->empty() ? say("no_model") : own_.placement().waits;
  if (const Sentence fault = own_.fault(); !fault.empty()) { view.waits = fault; }
  if (lending_ != nullptr) { view.lending = own_lending_view(lending_->status()); }
  for (http::ModelView& model : view.models) {
    if (model.in_use) { show_own_model(model); }
  }
  return view;
}

void DeviceControl::measure_speed() {
  if (!std::exchange(predicts_, true)) { forget_view(); }
}

ModelRoom DeviceControl::room() {
  ModelRoom room{own_.room_bytes(), std::bind_front(&HostedModel::tokens, &own_)};
  if (!predicts_) { return room; }  // the following starts the measurement
  room.place = std::bind_front(&HostedModel::preview, &own_);
  room.device = own_.device();
  if (lending_ == nullptr) { return room; }
  for (const LivingMember& it : lending_->members()) {
    if (!it.meta.memory.lending.lends || !it.may_see_prompts || it.is_suspect) { continue; }
    models::Housemate& lender = room.lenders.emplace_back(housemate_of(it, room.device.speeds));
    lender.model.clear();
    lender.own_models.clear();
  }
  return room;
}

void DeviceControl::show_own_model(http::ModelView& model) const {
  const ModelStanding standing = own_.placement();
  if (standing.placement) {
    show_placement(*standing.placement, model);
  } else if (!standing.waits.empty()) {
    show_placement(Error{standing.waits}, model);
  } else if (!model.fits) {  // it runs all the same, as on a GPU
    show_placement(split::Placement(), model);
  }
  if (own_.is_loading()) { model.loading = std::exchange(model.in_use, false); }
}

Result<void> DeviceControl::pull_model(const std::string& name) { return pulls_.start(name); }

bool DeviceControl::can_pull(const std::string& name) const {
  if (name.starts_with("hf.co/")) { return true; }
  return name.find_first_of("/@") == std::string::npos && models::parse_reference(name);
}

void DeviceControl::use_model(const std::string& name, std::function<void(Result<void>)> done) {
  const Result<std::string> now = own_.path();
  if (!now) { return done(now.error()); }
  const Result<std::string> path = path_of(name);
  if (!path) { return done(path.error()); }
  if (arranger_ != nullptr) { arranger_->take_choice_back(); }
  if (*path == *now) { return done({}); }
  process_.use_model(*path, std::move(done));
}

void DeviceControl::remove_model(const std::string& name, std::function<void(Result<void>)> done) {
  const auto model = models::Store(folder_).find(name);
  if (!model) { return done(Error{say("model_not_here", name)}); }
  if (!own_.has_file(model->path)) { return done(remove_files(model->name)); }
  if (arranger_ != nullptr) { arranger_->take_choice_back(); }
  process_.use_model("", [this, stored = model->name, done](const Result<void>& unloaded) {
    done(unloaded ? remove_files(stored) : unloaded);
  });
}

Result<void> DeviceControl::remove_files(const std::string& name) {
  models::Store store(folder_);
  const auto lock = store.lock(name);
  if (!lock) { return lock.error(); }
  if (!*lock) { return Error{say("pulled_elsewhere", name)}; }
  forget_view();
  const Result<std::uint64_t> removed = store.remove(name);
  return removed ? Result<void>() : removed.error();
}

void DeviceControl::widen_context(std::uint32_t tokens, bool is_for_member,
                                  std::function<void(Result<void>)> done) {
  const Result<std::string> path = own_.widen(tokens, is_for_member);
  if (!path) { return done(path.error()); }
  path->empty() ? done({}) : process_.use_model(*path, std::move(done));
}

Result<bool> DeviceControl::keep_chats(std::optional<bool> keeps) {
  const auto set = keeps ? engine::keep_chats(own_.states_folder(), *keeps) : Result<void>();
  if (!set) { return set.error(); }
  return engine::keeps_chats(own_.states_folder());
}

void DeviceControl::arrange(const http::ArrangeRequest& request, const http::OnArranged& done) {
  arranger_ != nullptr ? arranger_->serve(request, done) : DeviceService::arrange(request, done);
}

Result<void> DeviceControl::lend(std::uint64_t bytes) {
  if (lending_ == nullptr) { return Error{say("lending_needs_cluster")}; }
  return lending_->set_limit(bytes);
}

}  // namespace murmur::daemon
