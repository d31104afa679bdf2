#include "daemon/device/model_list.h"

#include <algorithm>
#include <vector>

#include "base/say.h"
#include "daemon/split/split_planner.h"
#include "engine/device_facts.h"
#include "engine/gguf_check.h"
#include "engine/gguf_shape.h"
#include "engine/preset.h"
#include "models/advice.h"
#include "models/catalogue.h"
#include "models/store.h"
#include "models/supply.h"
#include "platform/machine.h"
#include "platform/processor.h"

namespace murmur::daemon {
namespace {

void rate_model(const split::ModelShape& shape, std::uint64_t trained_tokens, const ModelRoom& room,
                http::ModelView& model) {
  model.memory_bytes = split::whole_bytes(shape, room.tokens(trained_tokens));
  model.fits = model.memory_bytes <= room.bytes;
  if (room.place) { show_placement(room.place(model.name, shape, trained_tokens), model); }
}

/// Returns the advice for a language that no maker names, and for each named one that differs.
std::vector<http::AdviceView> advice_views(const models::Store& store, const ModelRoom& room,
                                           const std::map<std::string, std::string>& listed_as) {
  const models::Housemate own_device = housemate_with(store, room.device, room.tokens(0));
  const auto allowed = models::obtainable_models(store, own_device.stored);
  std::set<std::string> languages{""};
  for (const models::KnownModel& known : allowed) {
    for (const std::string& it : models::codes_in(known.claims.languages)) { languages.insert(it); }
  }
  std::vector<models::Housemate> members = room.lenders;
  members.push_back(own_device);
  const models::Planner alone({members.back()}, allowed);
  const models::Planner together(members, allowed);
  std::vector<http::AdviceView> views;
  for (const std::string& language : languages) {
    const auto own = alone.recommend(language);
    const auto lent = together.recommend(language);
    const std::string model = own ? own->model : "";
    const auto [least, most] = models::architecture_for(model).gains_by_guesser();
    http::AdviceView it{"",
                        own ? listed_as.at(model) : "",
                        lent && lent->is_split() ? listed_as.at(lent->model) : "",
                        own ? models::find_known(model)->guesser : "",
                        least,
                        most};
    if (views.empty() || it != views.front()) { views.emplace_back(it).language = language; }
  }
  return views;
}

}  // namespace

models::Housemate housemate_with(const models::Store& store, split::Device device,
                                 std::uint64_t tokens) {
  const Result<std::uint64_t> free = store.free_bytes();
  models::Housemate it{std::move(device), platform::total_memory_bytes().value_or(0),
                       free ? *free : std::uint64_t{1} << 50U, tokens};
  it.refuses_guesses = !platform::has_avx2();  // other kernels round by the size of a step
  // The plan that an unfinished download belongs to must still fit.
  for (const models::UnfinishedModel& part : store.unfinished()) { it.disk_bytes += part.bytes; }
  it.disk_bytes -= std::min(it.disk_bytes, models::kDiskReserveBytes);
  for (const models::KnownModel& known : models::catalogue()) {
    it.catalogue.push_back(known.name);
  }
  for (const models::StoredModel& file : store.models()) {
    for (const models::KnownModel& known : models::catalogue()) {
      if (is_known(file, known)) { it.stored.emplace_back(known.name); }
    }
    if (is_known(file, *models::find_known("embedder"))) { it.stored.emplace_back("embedder"); }
  }
  return it;
}

std::string stand_in(const std::string& folder, const std::vector<std::string>& withheld,
                     const std::function<bool(const models::StoredModel&)>& fits) {
  if (std::ranges::any_of(withheld, [](const auto& name) { return name != "none"; })) { return ""; }
  auto files = models::Store(folder).models();
  std::erase_if(files, [&](const auto& it) {
    return models::is_reranker(it.path) || models::is_embedder(it.path) || !fits(it);
  });
  for (const std::string& name : failed_trials(models::Store(folder))) {
    const models::KnownModel* const known = models::find_known(name);
    std::erase_if(files, [&](const auto& it) { return known != nullptr && is_known(it, *known); });
  }
  const auto largest = std::ranges::max_element(files, {}, &models::StoredModel::bytes);
  return largest == files.end() ? "" : largest->path;
}

ModelRoom room_alone(split::Device device, std::uint64_t context_tokens) {
  ModelRoom room{device.bytes, [context_tokens](std::uint64_t trained) {
                   return trained > 0 ? std::min(trained, context_tokens) : context_tokens;
                 }};
  room.device = device;
  room.place = [device = std::move(device), tokens = room.tokens](
                   const std::string& name, const split::ModelShape& shape,
                   std::uint64_t trained) -> Result<split::Placement> {
    if (const auto found = split::place_alone(shape, tokens(trained), device)) { return *found; }
    return Error{too_big({name, shape, tokens(trained)}, device.bytes, say("split_needs_cluster"))};
  };
  return room;
}

void show_placement(const Result<split::Placement>& placement, http::ModelView& model) {
  model.fits = placement && !placement->is_split();
  model.lacks = placement ? Sentence() : placement.error().message;
  model.tokens_per_s = placement ? placement->tokens_per_s : 0;
  model.prompt_tokens_per_s = placement ? placement->prompt_tokens_per_s : 0;
  model.ten_pages_s = placement ? placement->ten_pages_s : 0;
  model.split.clear();
  if (!placement || !placement->is_split()) { return; }
  for (const split::Share& share : placement->shares) {
    model.split.push_back({share.device, share.layers, share.bytes});
  }
}

bool is_same_file(const std::string& a, const std::string& b) {
  std::error_code ignored;  // a missing file is not the same
  // Two of Ollama's models may differ only in their system texts.
  return std::filesystem::equivalent(a, b, ignored) && engine::preset_of(a) == engine::preset_of(b);
}

http::ModelsView ModelList::view(const ModelRoom& room, const std::string& used,
                                 const std::set<std::string>& outside) {
  const models::Store store(folder_);
  const Result<std::uint64_t> free = store.free_bytes();
  http::ModelsView view{.memory_bytes = platform::total_memory_bytes().value_or(0),
                        .disk_bytes = free ? *free : 0};
  view.room_bytes = room.bytes;
  std::vector<models::StoredModel> files = store.models();
  std::erase_if(files, [&](const models::StoredModel& model) {
    return !is_same_file(model.path, used) &&
           (rerankers_.is_reranker(model) || rerankers_.is_embedder(model));
  });
  for (const std::string& path : outside) {
    std::error_code ec;
    const std::uint64_t bytes = std::filesystem::file_size(path, ec);
    if (!ec) {
      files.push_back({std::filesystem::path(path).stem().string(), path, bytes, std::nullopt});
    }
  }
  std::erase_if(shapes_, [&](const auto& entry) {
    return std::ranges::find(files, entry.first, &models::StoredModel::path) == files.end();
  });
  for (const models::StoredModel& file : files) {
    view.models.push_back(view_of_file(file, room));
    view.models.back().in_use = is_same_file(file.path, used);
    view.models.back().removable = !outside.contains(file.path);
  }
  std::map<std::string, std::string> listed_as;
  const std::vector<models::KnownModel> asked = models::obtainable_models(store);
  for (const models::KnownModel& known : models::catalogue()) {
    const auto file =
        std::ranges::find_if(files, [&](const auto& model) { return is_known(model, known); });
    if (file == files.end()) {
      const auto sized = std::ranges::find(asked, known.name, &models::KnownModel::name);
      view.models.push_back(
          {std::string(known.name), (sized == asked.end() ? known : *sized).download_bytes()});
      rate_model(models::estimate_shape(known), 0, room, view.models.back());
    }
    http::ModelView& model =
        file == files.end() ? view.models.back() : view.models.begin()[file - files.begin()];
    model.good_at = models::codes_in(known.claims.good_at);
    model.languages = models::codes_in(known.claims.languages);
    model.language_count = known.claims.language_count;
    listed_as.emplace(known.name, model.name);
  }
  view.recommended = advice_views(store, room, listed_as);
  std::ranges::sort(view.models, {}, &http::ModelView::bytes);
  return view;
}

http::ModelView ModelList::view_of_file(const models::StoredModel& model, const ModelRoom& room) {
  std::error_code ignored;  // reading it fails, too
  const auto written = std::filesystem::last_write_time(model.path, ignored);
  FileShape& known = shapes_[model.path];
  if (known.bytes != model.bytes || known.written != written) {
    auto shape = engine::read_shape(model.path);
    const auto summary = engine::check_gguf(model.path);
    known = {model.bytes, written, shape ? std::optional(*std::move(shape)) : std::nullopt,
             summary ? summary->context_tokens : 0, summary ? Sentence() : summary.error().message};
  }
  http::ModelView view{model.name, model.bytes, model.bytes, true};
  view.damage = known.damage;
  if (const std::optional<models::Manifest>& pulled = model.manifest) {
    view.source = pulled->source();
    // A later file of a split model may be cut. Without its projector, a model still chats.
    if (view.damage.empty() && !pulled->has_projector() && model.bytes < pulled->bytes()) {
      view.damage =
          say("file_refused", model.name, say("model_truncated", model.bytes, pulled->bytes()));
    }
  }
  if (known.shape) { rate_model(*known.shape, known.trained_tokens, room, view); }
  return view;
}

}  // namespace murmur::daemon
