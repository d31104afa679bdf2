#include "models/catalogue.h"

#include <toml++/toml.h>

#include <algorithm>
#include <array>
#include <map>
#include <optional>

#include "base/key_spelling.h"
#include "base/mime.h"
#include "models/advice.h"
#include "models/names.h"
#include "platform/process.h"

namespace murmur::models {

extern const std::string_view kBuiltInCatalogue;  // catalogue.toml

namespace {

constexpr std::uint64_t kMegabyte = 1'000'000;

/// The values of a model or a family, by their keys.
using Entry = std::map<std::string, const toml::node*>;
using Entries = std::map<std::string, Entry>;

Error error_at(const toml::source_region& place, std::string_view message) {
  return Error{"line " + std::to_string(place.begin.line) + ": " + std::string(message)};
}

/// Takes the values out of an entry, and keeps the first error.
struct EntryReader {
  Entry rest;
  std::optional<Error> error = {};

  /// Leaves `into` as it is if the key is missing.
  template <class Value>
  void take(const std::string& key, Value& into, std::string_view kind, const auto& is_valid) {
    const auto found = rest.extract(key);
    if (!found || error) { return; }
    const std::optional<Value> value = found.mapped()->template value<Value>();
    if (value && is_valid(*value)) {
      into = *value;
    } else {
      error = error_at(found.mapped()->source(), key + " must be " + std::string(kind));
    }
  }
  void text(const std::string& key, std::string& into) {
    take(key, into, "a text in quotes", [](const auto& it) { return !it.empty(); });
  }
  std::uint32_t count(const std::string& key, std::uint32_t usual = 0, std::uint32_t most = 512) {
    take(key, usual, "a whole number from 1 to " + std::to_string(most),
         [&](std::uint32_t it) { return it >= 1 && it <= most; });
    return usual;
  }
  bool truth(const std::string& key, bool usual) {
    take(key, usual, "true or false", [](bool /*any*/) { return true; });
    return usual;
  }
};

Dimensions read_dimensions(EntryReader& in) {
  Dimensions it{.layers = in.count("layers"),
                .width = in.count("width", 0, 100'000),
                .vocabulary = in.count("vocabulary", 0, 10'000'000),
                .has_own_output = in.truth("own_output", false),
                .lookup_bytes = in.count("lookup_megabytes", 0, 1'000'000) * kMegabyte};
  in.text("architecture", it.architecture);
  in.take("read_share", it.read_share, "above 0, and at most 1",
          [](double share) { return share > 0 && share <= 1; });
  // A token keeps a key and a value of 16-bit numbers for each head.
  const std::uint64_t cached = in.count("cached_layers", it.layers);
  const std::uint64_t head_size = in.count("head_size", 128, 4096);
  it.cache_bytes = cached * in.count("kv_heads", 8) * head_size * 2 * 2;
  it.attention = in.count("global_layers", static_cast<std::uint32_t>(cached)) * head_size *
                 in.count("query_heads", 32) * 2;
  // Each recurrent head keeps a square of numbers, and four rows.
  it.state_bytes = (it.layers - std::min<std::uint64_t>(cached, it.layers)) *
                   in.count("recurrent_heads") * 128 * (128 + 4) * sizeof(float);
  return it;
}

Result<KnownModel> read_model(const std::string& name, Entry entry, const Entries& families,
                              bool is_owners) {
  EntryReader in{std::move(entry)};
  std::string family;
  in.take("family", family, "one of the tables [family.NAME]",
          [&](const std::string& it) { return families.contains(it); });
  if (!family.empty()) { in.rest.merge(Entry(families.at(family))); }
  KnownModel it{.name = name,
                .file_bytes = in.count("megabytes", 0, 10'000'000) * kMegabyte,
                .quality = in.count("quality", 0, 10'000),
                .dimensions = read_dimensions(in),
                .projector_bytes = in.count("projector_megabytes", 0, 1'000'000) * kMegabyte,
                .is_owners = is_owners};
  in.take("repo", it.repo, "\"OWNER/NAME\"", is_repo);
  in.take("weights", it.weights, "\"OWNER/NAME\"", is_repo);
  in.text("quant", it.quant);
  in.text("guesser", it.guesser);
  in.text("good_at", it.claims.good_at);
  in.text("languages", it.claims.languages);
  const auto named = static_cast<std::uint32_t>(codes_in(it.claims.languages).size());
  it.claims.language_count = std::max(named, in.count("language_count", 0, 10'000));
  it.parameters = parameters_in(it.file_bytes, it.quant);
  if (in.error) { return *in.error; }
  in.rest.erase("newer");  // an owner's catalogue of release 7efe4820 may have it
  if (!in.rest.empty()) {
    return error_at(in.rest.begin()->second->source(), "there is no key " + in.rest.begin()->first);
  }
  if (it.repo.empty() || it.file_bytes == 0) { return Error{name + " needs repo and megabytes"}; }
  return it;
}

/// Adds the tables of a file. Its values replace earlier ones with the same name and key.
Result<void> add_entries(const toml::table& file, Entries& models, Entries& families) {
  constexpr std::string_view kForm = "a table must be [model.\"NAME\"] or [family.NAME]";
  for (const auto& [kind, tables] : file) {
    if (!tables.is_table() || (kind != "model" && kind != "family")) {
      return error_at(kind.source(), kForm);
    }
    for (const auto& [name, table] : *tables.as_table()) {
      if (!table.is_table()) { return error_at(name.source(), kForm); }
      if (!is_model_name(name.str())) {
        return error_at(name.source(), "a name may have only letters, digits and -._+");
      }
      Entry& entry = (kind == "model" ? models : families)[lowered(name.str())];
      for (const auto& [key, value] : *table.as_table()) {
        if (value.is_table()) { return error_at(key.source(), "a name with a dot needs quotes"); }
        entry[std::string(key.str())] = &value;
      }
    }
  }
  return {};
}

std::vector<KnownModel>& catalogue_in_use() {
  static std::vector<KnownModel> models = *read_catalogue("");
  return models;
}

/// Returns the name without "-instruct" or "-it", which files may lack.
std::string_view untuned(std::string_view name) {
  for (const std::string_view end : {"-instruct", "-it"}) {
    if (name.ends_with(end)) { name.remove_suffix(end.size()); }
  }
  return name;
}

}  // namespace

Result<std::vector<KnownModel>> read_catalogue(std::string_view owners) {
  std::array<toml::table, 2> files;
  try {
    files = {toml::parse(kBuiltInCatalogue), toml::parse(owners)};
  } catch (const toml::parse_error& error) { return error_at(error.source(), error.description()); }
  Entries entries;
  Entries families;
  for (const toml::table& file : files) {
    if (auto added = add_entries(file, entries, families); !added) { return added.error(); }
  }
  std::vector<KnownModel> models;
  for (const auto& [name, entry] : entries) {
    auto model = read_model(name, entry, families, !files[0]["model"][name]);
    if (!model) { return model.error(); }
    models.push_back(*std::move(model));
  }
  const std::vector<KnownModel> ranked = models;
  for (KnownModel& it : models) {
    if (it.quality == 0) { it.quality = quality_by_size(it.parameters, ranked); }
    if (!it.guesser.empty() && !entries.contains(it.guesser)) {
      return Error{"the guesser of " + it.name + " is not in the catalogue: " + it.guesser};
    }
  }
  std::ranges::stable_sort(models, {}, &KnownModel::file_bytes);
  return models;
}

void set_catalogue(std::vector<KnownModel> models) { catalogue_in_use() = std::move(models); }

std::span<const KnownModel> catalogue() { return catalogue_in_use(); }

std::vector<KnownModel> allowed_catalogue() {
  const std::string list = lowered(platform::variable("MURMUR_CATALOGUE"));
  std::vector<KnownModel> allowed = catalogue_in_use();
  std::erase_if(allowed, [&](const KnownModel& it) {
    for (std::string_view rest = list; !rest.empty();) {
      if (it.name.starts_with(take_before(rest, ","))) { return false; }
    }
    return !list.empty();
  });
  return allowed;
}

std::uint32_t rank_of(std::string_view model) {
  const KnownModel* const known = known_like(model);
  return known != nullptr ? known->quality : 0;
}

const KnownModel& known_reranker() { return *find_known("reranker"); }

const KnownModel* known_like(std::string_view model) {
  const std::string name = lowered(stem_of(model)) + "-";
  const KnownModel* best = nullptr;
  for (const KnownModel& it : catalogue()) {
    const std::string_view start = untuned(it.name);
    const bool is_like = name.starts_with(start) && name.size() > start.size() &&
                         std::string_view("-_.:").find(name[start.size()]) != std::string::npos;
    if (is_like && (best == nullptr || start.size() > untuned(best->name).size())) { best = &it; }
  }
  const std::string quant = lowered(quant_of(stem_of(model)));
  if (best != nullptr || quant.empty()) { return best; }
  const std::string family = name.substr(0, name.rfind("-" + quant)) + "-";
  const auto is_of_family = [&](const KnownModel& it) { return it.name.starts_with(family); };
  const bool is_certain = std::ranges::count_if(catalogue(), is_of_family) == 1;
  return is_certain ? &*std::ranges::find_if(catalogue(), is_of_family) : nullptr;
}

std::string planned_name(std::string_view model) {
  const KnownModel* const known = known_like(model);
  if (known == nullptr) { return std::string(model); }
  const std::string usual =
      lowered("-instruct-it-own-" + known->name + "-" + known->repo + "-" + quant_of(model) + "-");
  const auto words_of = [](std::string text) {
    std::ranges::replace_if(
        text, [](char it) { return std::string_view("-_.:/").find(it) != std::string::npos; }, ' ');
    return codes_in(text);
  };
  const std::vector<std::string> words = words_of(usual);
  const auto is_usual = [&](const std::string& it) { return std::ranges::count(words, it) > 0; };
  return std::ranges::all_of(words_of(lowered(model)), is_usual) ? known->name : std::string(model);
}

engine::Architecture architecture_for(std::string_view model) {
  const KnownModel* const known = known_like(model);
  if (known == nullptr) { return {}; }
  return engine::architecture_of(known->dimensions.architecture, known->dimensions.read_share < 1);
}

const KnownModel* find_known(std::string_view name) {
  static const std::array<KnownModel, 2> kForSearch{
      {{"reranker", "cross-encoder/mmarco-mMiniLMv2-L12-H384-v1", "Q8_0", 488 * kMegabyte},
       {"embedder", "ibm-granite/granite-embedding-107m-multilingual", "Q8_0", 231 * kMegabyte}}};
  for (const std::span<const KnownModel> models : {{kForSearch}, catalogue()}) {
    for (const KnownModel& it : models) {
      if (is_same_name(it.name, name) || is_tag_for(name, it.name)) { return &it; }
    }
  }
  return nullptr;
}

}  // namespace murmur::models
