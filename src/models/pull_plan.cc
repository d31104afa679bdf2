#include "models/pull_plan.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <initializer_list>
#include <iterator>
#include <map>
#include <utility>

#include "api/json/json_reader.h"
#include "base/hash.h"
#include "base/key_spelling.h"
#include "base/text.h"
#include "engine/gguf_check.h"
#include "engine/quants.h"
#include "models/convert/checkpoint.h"
#include "models/hub.h"
#include "models/names.h"
#include "models/url.h"
#include "platform/file.h"

namespace murmur::models {
namespace {

constexpr std::size_t kFilesMax = 20'000;
constexpr openai::JsonReader::Limits kLimits{.depth = 32, .values = 500'000};
constexpr std::uint64_t kFileBytesMax = std::uint64_t{1} << 50U;
constexpr std::size_t kListedMax = 30;
/// Marks a dynamic quant, which rounds some layers less than its plain namesake: "UD-Q4_K_M".
constexpr std::string_view kDynamic = "UD-";

bool is_model_file(std::string_view path) {
  constexpr std::string_view kSuffix = ".gguf";
  const std::string_view file = base_name(path);
  return file.size() > kSuffix.size() && lowered(file).ends_with(kSuffix);
}

bool has_any(const std::string& stem, std::initializer_list<std::string_view> words) {
  const std::string lower = lowered(stem);
  return std::any_of(words.begin(), words.end(),
                     [&](std::string_view word) { return lower.find(word) != std::string::npos; });
}

/// Returns whether it is a drafter, which only predicts tokens for a large model. A complete model
/// with that ability has "MTP" inside its name.
bool is_drafter(std::string_view path) {
  constexpr std::array<std::string_view, 4> kKinds{"mtp", "eagle3", "dflash", "dspark"};
  return std::ranges::any_of(kKinds, [&](std::string_view kind) {
    return lowered(path).starts_with(std::string(kind) + '/') ||
           lowered(base_name(path)).starts_with(std::string(kind) + '-');
  });
}

Result<HubFile> read_file_entry(const openai::Field& entry, std::string path) {
  if (!is_safe_path(path)) {
    return Error{"contains the unsafe file name \"" + printable(path.substr(0, 100)) +
                 "\"; nothing was pulled"};
  }
  HubFile file;
  file.path = std::move(path);
  const openai::Field lfs = entry["lfs"];
  const auto whole = lfs["size"].exists() ? lfs["size"] : entry["size"];
  file.bytes = whole.whole_number(0, kFileBytesMax).value_or(0);
  file.sha256 = sha256_from(lfs["sha256"].text().value_or(lfs["oid"].text().value_or("")));
  return file;
}

/// Groups the files of each model.
std::vector<HubModel> models_among(std::vector<HubFile> files) {
  struct Set {
    std::size_t count = 1;
    std::map<std::uint32_t, HubFile> files;  // by index, from 1
  };
  std::map<std::string, Set> sets;  // by the first file's path
  for (HubFile& file : files) {
    const std::string_view name = base_name(file.path);
    const std::string folder = file.path.substr(0, file.path.size() - name.size());
    const auto split = split_name(name);
    Set& set = sets[split ? folder + split_file(split->stem, 1, split->count) : file.path];
    set.count = split ? split->count : 1;
    set.files[split ? split->index : 1] = std::move(file);
  }
  std::vector<HubModel> all;
  for (auto& [key, set] : sets) {
    if (set.files.size() != set.count) { continue; }
    HubModel& model = all.emplace_back();
    model.stem = stem_of(base_name(key));
    model.quant = quant_of(model.stem);
    for (auto& [index, file] : set.files) { model.files.push_back(std::move(file)); }
  }
  std::ranges::stable_sort(all, {}, &HubModel::bytes);
  return all;
}

/// Returns a name that identifies the model among several: the quant if that is enough.
std::string short_name(const Listing& listing, const HubModel& model) {
  const auto same = std::ranges::count(listing.models, model.quant, &HubModel::quant);
  return model.quant.empty() || same > 1 ? model.stem : model.quant;
}

std::string listed(const Listing& listing, const std::vector<HubModel>& models) {
  std::string text;
  std::size_t count = 0;
  for (const auto& model : models) {
    if (count++ == kListedMax) { return text + ", ..."; }
    text += (text.empty() ? "" : ", ") + short_name(listing, model);
  }
  return text;
}

/// Returns the models with this quant or, if there are none, with its dynamic variant.
std::vector<HubModel> with_quant(const std::vector<HubModel>& models, std::string_view quant) {
  std::vector<HubModel> fitting;
  for (const std::string& name : {std::string(quant), std::string(kDynamic).append(quant)}) {
    std::copy_if(models.begin(), models.end(), std::back_inserter(fitting),
                 [&](const HubModel& model) { return is_same_name(model.quant, name); });
    if (!fitting.empty()) { break; }
  }
  return fitting;
}

/// Returns whether the weights are rounded to 4 to 8 bits; with fewer, models lose much quality.
bool has_four_to_eight_bits(const HubModel& model) {
  return has_any(model.quant, {"q4", "q5", "q6", "q8", "mxfp4"});
}

/// Requires at least one model, the smallest first.
HubModel usual(const std::vector<HubModel>& models) {
  constexpr std::array<std::string_view, 6> kUsual{"Q4_K_M", "Q4_K_S", "Q4_0",
                                                   "Q5_K_M", "Q6_K",   "Q8_0"};
  for (const std::string_view quant : kUsual) {
    const std::vector<HubModel> fitting = with_quant(models, quant);
    if (!fitting.empty()) { return fitting.front(); }
  }
  const auto good = std::find_if(models.begin(), models.end(), has_four_to_eight_bits);
  return good == models.end() ? models.front() : *good;
}

}  // namespace

std::uint64_t HubModel::bytes() const {
  std::uint64_t sum = 0;
  for (const HubFile& file : files) { sum += file.bytes; }
  return sum;
}

void mark_accessories(std::vector<HubModel>& models) {
  const auto is_doubtful = [](const HubModel& model) {
    return has_any(model.stem, {"lora", "adapter", "eagle3", "dflash", "dspark"});
  };
  bool has_plain = false;
  for (HubModel& model : models) {
    model.is_accessory = has_any(model.stem, {"mmproj", "imatrix", "ggml-vocab"}) ||
                         is_drafter(model.files.front().path);
    has_plain = has_plain || (!model.is_accessory && !is_doubtful(model));
  }
  for (HubModel& model : models) {
    if (has_plain && is_doubtful(model)) { model.is_accessory = true; }
  }
}

Result<Listing> parse_listing(std::string_view json) {
  openai::JsonReader reader(json, kLimits);
  const openai::Field root = reader.root();
  Listing listing;
  listing.revision = root["sha"].text().value_or("main");
  if (!is_model_name(listing.revision)) { listing.revision = "main"; }
  if (root["gated"].exists()) { listing.is_public = root["gated"].json() == "false"; }
  if (root["private"].json() == "true") { listing.is_public = false; }
  std::vector<HubFile> files;
  const std::vector<openai::Field> entries = root["siblings"].items(kFilesMax);
  std::vector<std::string> paths;
  for (const openai::Field& entry : entries) {
    if (!is_model_file(paths.emplace_back(entry["rfilename"].text().value_or("")))) { continue; }
    Result<HubFile> file = read_file_entry(entry, paths.back());
    if (!file) { return file.error(); }
    files.push_back(*std::move(file));
  }
  for (const std::string& path : checkpoint_among(paths)) {
    const auto entry = entries.begin() + (std::ranges::find(paths, path) - paths.begin());
    listing.checkpoint.push_back(read_file_entry(*entry, path).value());
  }
  if (reader.problem()) { return Error{"cannot be read: " + printable(reader.problem()->message)}; }
  listing.models = models_among(std::move(files));
  mark_accessories(listing.models);
  return listing;
}

void add_sizes_and_hashes(const std::string& json, std::vector<HubFile>& files) {
  openai::JsonReader reader(R"({"tree":)" + json + "}", kLimits);
  for (const openai::Field& entry : reader.root()["tree"].items(kFilesMax)) {
    const auto file = std::ranges::find(files, entry["path"].text().value_or(""), &HubFile::path);
    if (file != files.end()) { *file = read_file_entry(entry, file->path).value(); }
  }
}

Result<HubModel> choose(const Listing& listing, const std::string& repo, const std::string& quant) {
  for (const HubModel& model : listing.models) {
    if (is_same_name(model.stem, stem_of(quant))) { return model; }
  }
  std::vector<HubModel> models;
  std::copy_if(listing.models.begin(), listing.models.end(), std::back_inserter(models),
               [](const HubModel& model) { return !model.is_accessory; });
  if (models.empty()) {
    return Error{repo + " has no GGUF model; look for a repository with GGUF in its name"};
  }
  if (quant.empty()) { return usual(models); }
  const std::vector<HubModel> fitting = with_quant(models, quant);
  if (fitting.size() == 1) { return fitting.front(); }
  if (fitting.empty()) {
    return Error{repo + " has no " + printable(quant) + "; it has " + listed(listing, models)};
  }
  return Error{repo + " has several " + printable(quant) +
               "; choose one: " + listed(listing, fitting)};
}

namespace {

bool has_size(const std::string& path, std::uint64_t bytes) {
  std::error_code ec;
  return std::filesystem::file_size(path, ec) == bytes && !ec;
}

/// Returns the URL of another file of the same split model.
std::string sibling(std::string url, std::string_view file, const std::string& other) {
  const std::size_t end = without_query(url).size();
  return url.replace(end - file.size(), file.size(), other);
}

}  // namespace

std::string local_file(const std::string& name, std::size_t index, std::size_t count) {
  if (count == 1) { return name + ".gguf"; }
  return split_file(name, static_cast<std::uint32_t>(index + 1), static_cast<std::uint32_t>(count));
}

std::optional<std::uint64_t> PullPlan::bytes() const {
  std::uint64_t sum = 0;
  for (const PlannedFile& file : files) {
    if (!file.bytes) { return std::nullopt; }
    sum += *file.bytes;
  }
  return sum;
}

PullPlan plan_pull(const Hub& hub, const std::string& repo, const std::string& revision,
                   const HubModel& model, const std::string& name) {
  PullPlan plan;
  plan.manifest = {.name = name.empty() ? model_name(model.stem) : name,
                   .repo = repo,
                   .quant = model.quant,
                   .revision = revision};
  for (std::size_t i = 0; i < model.files.size(); ++i) {
    const HubFile& file = model.files[i];
    plan.files.push_back({file_url(hub, repo, revision, file.path),
                          local_file(plan.manifest.name, i, model.files.size()),
                          file.bytes == 0 ? std::nullopt : std::optional(file.bytes), file.sha256});
  }
  return plan;
}

void add_projector(const Hub& hub, const Listing& listing, const HubModel& model, PullPlan& plan) {
  // Of several, take the one named most like the model, and then the smallest.
  const HubFile* best = nullptr;
  std::ptrdiff_t most_alike = -1;
  const std::string family =
      std::string(engine::kProjectorPrefix) + model.stem.substr(0, model.stem.rfind('-'));
  for (const HubModel& other : listing.models) {
    if (model.is_accessory || other.files.size() > 1 || !has_any(other.stem, {"mmproj"})) {
      continue;
    }
    const std::ptrdiff_t alike = std::ranges::mismatch(family, other.stem).in1 - family.begin();
    if (alike > most_alike) { best = &other.files.front(); }
    most_alike = std::max(most_alike, alike);
  }
  if (best == nullptr) { return; }
  plan.files.push_back({file_url(hub, plan.manifest.repo, listing.revision, best->path),
                        engine::projector_file(plan.manifest.name),
                        best->bytes == 0 ? std::nullopt : std::optional(best->bytes),
                        best->sha256});
}

namespace {

/// Completes the plan for a checkpoint's files. `title` names its repository or folder.
Result<PullPlan> with_checkpoint(PullPlan plan, const std::vector<HubFile>& files,
                                 std::string_view title, const std::string& wanted_quant) {
  // Small models lose much with four bits, and all encoders are small.
  constexpr std::uint64_t kSmallBytes = 2'500'000'000;
  const std::string usual = HubModel{.files = files}.bytes() < kSmallBytes ? "Q8_0" : "Q4_K_M";
  Manifest& manifest = plan.manifest;
  manifest.quant = wanted_quant.empty() ? usual : quant_of(wanted_quant);
  if (engine::find_quant(manifest.quant) == nullptr) {
    std::string known;
    for (const engine::Quant& quant : engine::kQuants) { known.append(" ").append(quant.name); }
    return Error{std::string(title) + " has no GGUF model, and cannot be converted to " +
                 printable(wanted_quant) + "; choose one of" + known};
  }
  if (manifest.name.empty()) {
    manifest.name =
        model_name(base_name(title)) + (manifest.quant == usual ? "" : "-" + manifest.quant);
  }
  for (const HubFile& file : files) {
    if (file.path == kAdapterFile) { return Error{std::string(title).append(kAdapterAdvice)}; }
    const std::string flat =
        file.path == kPoolingFile ? "pooling.json" : std::string(base_name(file.path));
    plan.files.push_back({.name = manifest.name + ".gguf." + flat,
                          .bytes = file.bytes == 0 ? std::nullopt : std::optional(file.bytes),
                          .sha256 = file.sha256,
                          .is_gguf = false,
                          .source = file.path});
  }
  return plan;
}

}  // namespace

Result<PullPlan> plan_conversion(const Hub& hub, const HubReference& wanted, const Listing& listing,
                                 const std::string& name) {
  auto plan = with_checkpoint({{.name = name, .repo = wanted.repo, .revision = listing.revision}},
                              listing.checkpoint, wanted.repo, wanted.quant);
  if (!plan) { return plan; }
  for (PlannedFile& file : plan->files) {
    file.url = file_url(hub, wanted.repo, listing.revision, file.source);
  }
  return plan;
}

Result<PullPlan> plan_conversion(const FolderReference& wanted, const std::string& name) {
  namespace fs = std::filesystem;
  std::error_code error;
  const fs::path folder = fs::canonical(wanted.path, error);
  std::vector<std::string> paths;
  if (fs::exists(folder / kAdapterFile, error)) {
    return Error{wanted.path + std::string(kAdapterAdvice)};
  }
  for (const std::string_view nested : {kPoolingFile, kToolTemplateFile}) {
    if (fs::exists(folder / nested, error)) { paths.emplace_back(nested); }
  }
  for (fs::directory_iterator entry(folder, error); !error && entry != fs::directory_iterator();
       entry.increment(error)) {
    paths.push_back(entry->path().filename().string());
  }
  if (error) { return Error{"cannot read " + wanted.path + ": " + error.message()}; }
  std::vector<HubFile> files;
  TraceHash revision;  // changes with any file
  for (const std::string& path : checkpoint_among(std::move(paths))) {
    const auto status = platform::status_of((folder / path).string());
    if (!status) { return Error{"cannot read " + (folder / path).string()}; }
    files.push_back({path, status->bytes, ""});
    revision.add(path + status->changed);
  }
  if (files.empty()) {
    return Error{wanted.path + " lacks config.json, or model.safetensors or its shards; name the " +
                 "folder that has them. A GGUF file needs no pull: murmur run FILE"};
  }
  const Manifest manifest{.name = name,
                          .revision = std::to_string(revision.value()),
                          .url = "file://" + folder.generic_string()};
  return with_checkpoint({manifest, {}, folder.string()}, files, folder.string(), wanted.quant);
}

PullPlan plan_pull(const Hub& hub, const FileReference& reference, const std::string& name) {
  const std::string url = direct_url(hub, reference.url);
  const std::string address = without_query(url);
  const std::string_view file = base_name(address);
  const auto split = split_name(file);
  PullPlan plan;
  plan.manifest = {.name = name.empty() ? model_name(stem_of(file)) : name,
                   .quant = quant_of(stem_of(file)),
                   .url = address};
  const std::size_t count = split ? split->count : 1;
  for (std::size_t i = 0; i < count; ++i) {
    const std::string other =
        split ? split_file(split->stem, static_cast<std::uint32_t>(i + 1), split->count)
              : std::string(file);
    plan.files.push_back(
        {sibling(url, file, other), local_file(plan.manifest.name, i, count), std::nullopt, ""});
  }
  return plan;
}

bool is_there(const Store& store, const PullPlan& plan, const PlannedFile& file) {
  const auto stored = store.find(plan.manifest.name);
  if (!stored || !stored->manifest || !file.is_identified()) { return false; }
  const ManifestFile wanted{file.name, *file.bytes, file.sha256};
  return std::ranges::count(stored->manifest->files, wanted) > 0 &&
         has_size(store.path_of(file.name), wanted.bytes);
}

bool is_there(const Store& store, const PullPlan& plan) {
  const auto stored = store.find(plan.manifest.name);
  if (!stored || !stored->manifest) { return false; }
  const Manifest& there = *stored->manifest;
  if (plan.converts()) {
    const ManifestFile& file = there.files.front();
    return there.source() == plan.manifest.source() && there.revision == plan.manifest.revision &&
           there.quant == plan.manifest.quant && has_size(store.path_of(file.name), file.bytes);
  }
  if (there.source() != plan.manifest.source() || there.files.size() != plan.files.size()) {
    return false;
  }
  for (std::size_t i = 0; i < plan.files.size(); ++i) {
    const ManifestFile& file = there.files[i];
    const bool is_same = plan.files[i].sha256.empty() || plan.files[i].sha256 == file.sha256;
    if (!is_same || !has_size(store.path_of(file.name), file.bytes)) { return false; }
  }
  return true;
}

std::optional<Error> conflict(const Store& store, const PullPlan& plan) {
  const std::string& name = plan.manifest.name;
  const auto stored = store.find(name);
  // A catalogue name may find a model with another name.
  if (!stored || !is_same_name(stored->name, name)) { return std::nullopt; }
  const bool is_same = stored->manifest && stored->manifest->source() == plan.manifest.source() &&
                       stored->manifest->quant == plan.manifest.quant && stored->name == name;
  if (is_same) { return std::nullopt; }
  const std::string from =
      stored->manifest ? "from " + stored->manifest->source() : "put there by hand";
  return Error{"there is already another model " + stored->name + ", " + from +
               "; choose another name with --name, or remove that model: murmur rm " +
               stored->name};
}

}  // namespace murmur::models
