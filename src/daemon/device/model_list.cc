#include "daemon/device/model_list.h"

#include <algorithm>
#include <variant>
#include <vector>

#include "base/say.h"
#include "daemon/split/split_planner.h"
#include "engine/device_facts.h"
#include "engine/gguf_check.h"
#include "engine/gguf_shape.h"
#include "models/advice.h"
#include "models/catalogue.h"
#include "models/store.h"
#include "platform/machine.h"

namespace murmur::daemon {
namespace {

void rate_model(const split::ModelShape& shape, std::uint64_t trained_tokens, const ModelRoom& room,
                http::ModelView& model) {
  model.memory_bytes = split::whole_bytes(shape, room.tokens(trained_tokens));
  model.fits = model.memory_bytes <= room.bytes;
  if (room.place) { show_placement(room.place(model.name, shape, trained_tokens), model); }
}

/// Adds the maker's statements to the view, and returns the model as a candidate.
models::Candidate describe_model(const models::KnownModel& known, const http::ModelsView& device,
                                 http::ModelView& model) {
  model.good_at = models::codes_in(known.claims.good_at);
  model.languages = models::codes_in(known.claims.languages);
  model.language_count = known.claims.language_count;
  const auto is_within = [](std::uint64_t bytes, std::uint64_t limit) {
    return limit == 0 || bytes <= limit;  // 0: not known
  };
  // The owners who lend memory have asked for a large model.
  const bool is_split = !model.split.empty();
  const std::uint64_t download = model.here ? 0 : model.bytes;
  const bool is_small = is_within(model.memory_bytes, device.memory_bytes / 2) &&
                        download <= models::kFirstDownloadBytesMax;
  return {.name = model.name,
          .known = &known,
          .is_split = is_split,
          .tokens_per_s = model.tokens_per_s,
          .is_modest = (is_split || is_small) && is_within(download, device.disk_bytes),
          .prompt_tokens_per_s = models::prompt_speed(known, model.tokens_per_s)};
}

/// Returns the advice for a language that no maker names, and for each named one that differs.
std::vector<http::AdviceView> advice_views(const std::vector<models::Candidate>& candidates) {
  std::set<std::string> languages;
  for (const models::Candidate& candidate : candidates) {
    for (std::string& code : models::codes_in(candidate.known->claims.languages)) {
      languages.insert(std::move(code));
    }
  }
  const models::Advice usual = models::recommend(candidates, "");
  std::vector<http::AdviceView> views{{"", usual.device, usual.cluster}};
  for (const std::string& language : languages) {
    const models::Advice advice = models::recommend(candidates, language);
    if (advice != usual) { views.push_back({language, advice.device, advice.cluster}); }
  }
  for (http::AdviceView& it : views) {
    it.guesser = models::guesser_for(it.device);
    const auto gains = models::architecture_for(it.device).gains_by_guesser();
    it.guesser_gain_min = gains[0];
    it.guesser_gain_max = gains[1];
  }
  return views;
}

}  // namespace

ModelRoom room_alone(split::Device device, std::uint64_t context_tokens) {
  ModelRoom room{device.bytes, [context_tokens](std::uint64_t trained) {
                   return trained > 0 ? std::min(trained, context_tokens) : context_tokens;
                 }};
  room.place = [device = std::move(device), tokens = room.tokens](
                   const std::string& name, const split::ModelShape& shape,
                   std::uint64_t trained) -> Result<split::Placement> {
    const auto placed = split::place(shape, tokens(trained), device, {});
    if (const auto* const found = std::get_if<split::Placement>(&placed)) { return *found; }
    return Error{too_big({name, shape, tokens(trained)}, device.bytes, say("split_needs_cluster"))};
  };
  return room;
}

void show_placement(const Result<split::Placement>& placement, http::ModelView& model) {
  model.fits = placement && !placement->is_split();
  model.lacks = placement ? Sentence() : placement.error().message;
  model.tokens_per_s = placement ? placement->tokens_per_s : 0;
  model.split.clear();
  if (!placement || !placement->is_split()) { return; }
  for (const split::Share& share : placement->shares) {
    model.split.push_back({share.device, share.layers, share.bytes});
  }
}

bool is_same_file(const std::string& a, const std::string& b) {
  std::error_code ignored;  // a missing file is not the same
  return std::filesystem::equivalent(a, b, ignored);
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
  }
  std::vector<models::Candidate> candidates;
  for (const models::KnownModel& known : models::catalogue()) {
    const auto file =
        std::ranges::find_if(files, [&](const auto& model) { return is_known(model, known); });
    if (file != files.end()) {
      const auto index = static_cast<std::size_t>(file - files.begin());
      candidates.push_back(describe_model(known, view, view.models[index]));
      continue;
    }
    view.models.push_back({std::string(known.name), known.download_bytes()});
    rate_model(models::estimate_shape(known), 0, room, view.models.back());
    candidates.push_back(describe_model(known, view, view.models.back()));
  }
  view.recommended = advice_views(candidates);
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
             summary ? summary->context_tokens : 0};
  }
  http::ModelView view{model.name, model.bytes, model.bytes, true};
  if (known.shape) { rate_model(*known.shape, known.trained_tokens, room, view); }
  return view;
}

}  // namespace murmur::daemon
