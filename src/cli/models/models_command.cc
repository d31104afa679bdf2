#include "cli/models/models_command.h"

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "api/json/json_writer.h"
#include "base/text.h"
#include "cli/command.h"
#include "cli/models/find_model.h"
#include "cli/models/model_advice.h"
#include "cli/options/options.h"
#include "cli/terminal/layout.h"
#include "cli/terminal/output.h"
#include "cli/terminal/printable_json.h"
#include "cli/terminal/units.h"
#include "daemon/settings/data_folder.h"
#include "engine/launch.h"
#include "models/advice.h"
#include "models/arrangement.h"
#include "models/catalogue.h"
#include "models/elsewhere.h"
#include "models/names.h"
#include "models/rerankers.h"
#include "platform/file.h"

namespace murmur::cli {
namespace {

using Align = Table::Align;

/// A narrower table would cut the names of models, so it has fewer columns.
constexpr std::size_t kAllColumnsWidth = 160;

/// Rounds up to a multiple of `step` gigabytes: the values are not more exact than that.
std::string gigabytes(std::uint64_t bytes, double step) {
  const double rounded = std::ceil(static_cast<double>(bytes) / 1e9 / step) * step;
  return decimal(rounded, step < 0.1 ? 2 : 1) + " GB";
}

std::string quant_of(const models::StoredModel& model) {
  return model.manifest ? model.manifest->quant : models::quant_of(model.name);
}

std::string reranker_offer() {
  return "murmur pull reranker gets a small model (" +
         gigabytes(models::known_reranker().file_bytes, 0.01) +
         " to download) that finds the passages of a\ndocument which answer a question, in 14 "
         "languages. Nodes use it by themselves.\n";
}

const http::ModelView* find_rated(const http::ModelsView& view, const std::string& name) {
  const auto found = std::ranges::find(view.models, name, &http::ModelView::name);
  return found == view.models.end() ? nullptr : &*found;
}

std::string with_commas(const std::vector<std::string>& words) {
  return engine::joined_by(words, ", ");
}

/// The cells that say how a model would run; empty if that is not known.
struct RatingCells {
  std::string memory;
  std::string speed;
  std::string place;
};

RatingCells rating_cells(const http::ModelView* model) {
  if (model == nullptr) { return {}; }
  std::string place = model->fits ? "fits" : "too big";
  if (!model->split.empty()) { place = "split on " + std::to_string(model->split.size()); }
  constexpr double kShownMin = 0.1;
  const double speed = model->tokens_per_s;
  return {gigabytes(model->memory_bytes, 0.1),
          speed > 0 && speed < kShownMin ? "<0.1" : rate_text(speed), std::move(place)};
}

/// Returns "en" for one language, else their number and the user's one if it is among them.
std::string languages_cell(const models::Claims& claims, const std::string& language) {
  if (claims.language_count <= 1 || claims.languages.empty()) { return claims.languages; }
  const std::vector<std::string> named = models::codes_in(claims.languages);
  const bool is_named = std::ranges::find(named, language) != named.end();
  const std::string first = is_named ? language : named.front();
  return first + " +" + std::to_string(claims.language_count - 1);
}

std::string advice_line(const char* place, const http::ModelView* model) {
  if (model == nullptr) { return ""; }
  std::vector<std::string> parts;
  for (const http::PartView& part : model->split) {
    parts.push_back(part.device + " (" + std::to_string(part.layers) + " layers)");
  }
  return printable(std::string("Recommended for ") + place + ": " + model->name + ", about " +
                   rating_cells(model).speed + " tokens/s" +
                   (parts.empty() ? "" : " on " + with_commas(parts))) +
         "\n";
}

/// Offers the next two models that fit and answer better than the recommended one.
std::string larger_line(const http::ModelsView& view, const std::string& advised,
                        const std::string& language, const models::Store& store) {
  std::optional<std::uint32_t> quality;  // of the last one that was named
  std::vector<std::string> offers;
  for (const models::KnownModel& known : models::catalogue()) {
    const auto stored = store.find(known.name);
    const std::string name(known.name);
    const http::ModelView* const model = find_rated(view, stored ? stored->name : name);
    if (model == nullptr || !model->fits || offers.size() == 2) { continue; }
    if (model->name == advised) { quality = known.quality; }
    if (!quality || known.quality <= *quality || !models::has_language(known.claims, language)) {
      continue;
    }
    quality = known.quality;
    offers.push_back(name + " (" + gigabytes(model->bytes, 0.1) + ", " + rating_cells(model).speed +
                     " tokens/s)");
  }
  return offers.empty() ? "" : "Larger and better: " + with_commas(offers) + "\n";
}

std::string guesser_line(const http::AdviceView& advice, const http::ModelView* writer) {
  const std::string& guesser = advice.guesser;
  if (guesser.empty() || writer == nullptr) { return ""; }
  const std::string line = "For a second device: " + printable(guesser) + ", which guesses ahead";
  if (writer->tokens_per_s * advice.guesser_gain_min <= 0) { return line + " for this one\n"; }
  const auto speed = [&](double gain) {
    http::ModelView helped = *writer;
    helped.tokens_per_s *= gain;
    return rating_cells(&helped).speed;
  };
  return line + ": " + speed(advice.guesser_gain_min) + " to " + speed(advice.guesser_gain_max) +
         " tokens/s, if it is as fast\n";
}

/// Returns the recommendations, and the cure for a model that is too big: one that is here, or else
/// the smallest.
std::string advice_text(const http::ModelsView& view, const std::string& language,
                        const models::Store& store) {
  auto advice = std::ranges::find(view.recommended, language, &http::AdviceView::language);
  if (advice == view.recommended.end()) { advice = view.recommended.begin(); }
  std::string text;
  if (advice != view.recommended.end()) {
    text = advice_line("this device", find_rated(view, advice->device)) +
           advice_line("the cluster", find_rated(view, advice->cluster)) +
           guesser_line(*advice, find_rated(view, advice->device)) +
           larger_line(view, advice->device, language, store);
  }
  const auto has_speed = [](const http::ModelView& model) { return model.tokens_per_s > 0; };
  if (std::ranges::none_of(view.models, has_speed) &&
      std::ranges::any_of(view.models, &http::ModelView::fits)) {
    text += view.measuring ? "This device's speed is still being measured.\n"
                           : "This device's speed could not be measured.\n";
  }
  const auto too_big = std::ranges::max_element(view.models, {}, [](const http::ModelView& model) {
    return std::pair(!model.lacks.empty(), model.here);
  });
  if (too_big != view.models.end() && !too_big->lacks.empty()) {
    text += printable(too_big->lacks.text()) + ".\n";
  }
  return text;
}

/// Returns the models of other programs that are not linked yet.
std::vector<models::FoundModel> inspected_elsewhere(const models::Store& store) {
  std::vector<models::FoundModel> found = models::find_elsewhere(store);
  std::erase_if(found, [](const models::FoundModel& it) { return it.is_linked; });
  for (models::FoundModel& it : found) { inspect(it); }
  return found;
}

std::string elsewhere_text(const models::Store& store, std::size_t width) {
  Table table({{"name"}, {"size", Align::Right}, {"in"}});
  std::string obstacles;
  bool has_rows = false;
  for (const models::FoundModel& it : inspected_elsewhere(store)) {
    has_rows = has_rows || it.obstacle.empty();
    if (it.obstacle.empty()) {
      table.add({printable(it.label), bytes_text(it.bytes), it.program});
    } else {
      obstacles +=
          printable(it.label + " of " + it.program + " cannot load: " + it.obstacle) + "\n";
    }
  }
  return (has_rows ? "\nOther programs have these, and murmur run NAME uses one in place:\n" +
                         table.render(width)
                   : "") +
         (obstacles.empty() ? "" : "\n" + obstacles);
}

/// Returns a row for each family of models, with its maker's statements.
std::string families_table(const std::string& language, std::size_t width) {
  std::map<std::string, const models::Claims*> families;
  for (const models::KnownModel& model : models::catalogue()) {
    // The family's name ends with its version, as in "gemma-3" and "qwen3.5".
    const std::size_t end = model.name.find('-', model.name.find_first_of("0123456789"));
    families.emplace(model.name.substr(0, end), &model.claims);
  }
  Table table({{"family"}, {"languages"}, {"good at"}});
  for (const auto& [name, claims] : families) {
    table.add(
        {name, languages_cell(*claims, language), with_commas(models::codes_in(claims->good_at))});
  }
  return table.render(width);
}

}  // namespace

std::string catalogue_table(const models::Store& store, const http::ModelsView& view,
                            const std::string& language, std::size_t width) {
  const Table::Column size{"size", Align::Right};
  const Table::Column memory{"memory", Align::Right};
  const Table::Column speed{"tokens/s", Align::Right};
  Table wide(
      {{"name"}, size, memory, {"from"}, {"here"}, {"room"}, speed, {"languages"}, {"good at"}});
  Table narrow({{"name"}, size, memory, {"here"}, {"room"}, speed});
  for (const models::KnownModel& model : models::catalogue()) {
    const std::string name(model.name);
    const auto stored = store.find(name);
    const RatingCells rating = rating_cells(find_rated(view, stored ? stored->name : name));
    const std::string file = gigabytes(model.download_bytes(), 0.01);
    const std::string here = stored ? "yes" : "";
    wide.add({name, file, rating.memory, std::string(model.repo) + ":" + std::string(model.quant),
              here, rating.place, rating.speed, languages_cell(model.claims, language),
              with_commas(models::codes_in(model.claims.good_at))});
    narrow.add({name, file, rating.memory, here, rating.place, rating.speed});
  }
  const std::string tables = width >= kAllColumnsWidth
                                 ? wide.render(width)
                                 : narrow.render(width) + "\n" + families_table(language, width);
  return tables + "\n" + advice_text(view, language, store) +
         "\n"
         "murmur pull NAME gets one of these, and murmur pull OWNER/REPO[:QUANT] any other GGUF\n"
         "of the hub. Memory and speed are predictions for the processor. Languages and strengths\n"
         "are the makers' statements. Each model has its own licence: see its page on the hub.\n" +
         (store.find(models::known_reranker().name) ? "" : "\n" + reranker_offer()) +
         (store.find("embedder") ? ""
                                 : "\nmurmur pull embedder gets one that searches documents by "
                                   "meaning, also across languages.\n");
}

std::string models_table(const models::Store& store, const http::ModelsView& view,
                         const std::string& language, std::size_t width) {
  const auto stored = store.models();
  const auto unfinished = store.unfinished();
  if (stored.empty() && unfinished.empty()) {
    return "no models in " + store.folder() +
           " yet; murmur pull lists recommended ones. You can also put GGUF files there\n";
  }
  const Table::Column size{"size", Align::Right};
  const Table::Column memory{"memory", Align::Right};
  const Table::Column speed{"tokens/s", Align::Right};
  Table wide({{"name"}, size, {"quant"}, {"from"}, memory, {"room"}, speed});
  Table narrow({{"name"}, size, {"quant"}, memory, {"room"}, speed});
  for (const models::StoredModel& model : stored) {
    const std::string from = model.manifest ? model.manifest->source() : "added by hand";
    const bool is_reranker = models::is_reranker(model.path);
    const RatingCells rating = rating_cells(find_rated(view, model.name));
    wide.add({model.name, bytes_text(model.bytes), quant_of(model),
              is_reranker ? "a reranker; " + from : from, rating.memory, rating.place,
              rating.speed});
    narrow.add({model.name, bytes_text(model.bytes), quant_of(model), rating.memory,
                is_reranker ? "a reranker" : rating.place, rating.speed});
  }
  for (const models::UnfinishedModel& model : unfinished) {
    const std::string bytes = bytes_text(model.bytes);
    wide.add({model.name, bytes, "", "unfinished; pull it again to resume", "", "", ""});
    narrow.add({model.name, bytes, "", "", "unfinished", ""});
  }
  return (width >= kAllColumnsWidth ? wide : narrow).render(width) +
         (language.empty() ? "" : "\n" + advice_text(view, language, store));
}

std::string models_json(const models::Store& store) {
  openai::JsonWriter out;
  out.begin_object().member("folder", store.folder()).key("models").begin_array();
  for (const models::StoredModel& model : store.models()) {
    out.begin_object().member("name", model.name).member("path", model.path);
    out.member("bytes", model.bytes).member("quant", quant_of(model));
    out.member("reranker", models::is_reranker(model.path));
    if (model.manifest) {
      out.member("repo", model.manifest->repo).member("revision", model.manifest->revision);
      out.member("url", model.manifest->url).key("files").begin_array();
      for (const models::ManifestFile& file : model.manifest->files) {
        out.begin_object().member("name", file.name).member("bytes", file.bytes);
        out.member("sha256", file.sha256).end_object();
      }
      out.end_array();
    }
    out.end_object();
  }
  out.end_array().key("unfinished").begin_array();
  for (const models::UnfinishedModel& model : store.unfinished()) {
    out.begin_object().member("name", model.name).member("bytes", model.bytes).end_object();
  }
  out.end_array().key("elsewhere").begin_array();
  for (const models::FoundModel& it : inspected_elsewhere(store)) {
    out.begin_object().member("name", it.label).member("program", it.program);
    out.member("path", it.path).member("bytes", it.bytes).member("obstacle", it.obstacle);
    out.end_object();
  }
  out.end_array().end_object();
  return out.take();
}

namespace {

/// Returns the name of the model or unfinished pull in the folder; empty if there is none.
std::string stored_name(const models::Store& store, const std::string& name) {
  if (const auto found = store.find(name)) { return found->name; }
  for (const models::UnfinishedModel& model : store.unfinished()) {
    if (models::is_same_name(model.name, models::stem_of(name)) ||
        models::planned_name(model.name) == name) {
      return model.name;
    }
  }
  return {};
}

Error not_there(const models::Store& store, const std::string& name) {
  std::vector<std::string> known;
  for (const models::StoredModel& model : store.models()) { known.push_back(model.name); }
  return Error{"there is no model " + name + " in " + store.folder() + did_you_mean(name, known)};
}

Result<std::string> remove(models::Store& store, const std::string& name) {
  const std::string stored = stored_name(store, name);
  if (stored.empty()) { return not_there(store, name); }
  const auto lock = store.lock(stored);
  if (!lock) { return lock.error(); }
  if (!*lock) {
    return Error{"another murmur process is pulling " + stored + "; wait for it, or stop it"};
  }
  const auto model = store.find(stored);
  const auto users = model ? nodes_that_run(model->path) : std::vector<std::string>();
  const auto bytes = store.remove(stored);
  if (!bytes) { return bytes.error(); }
  for (const std::string& url : users) {
    std::fprintf(stderr,
                 "murmur rm: warning: %s is the own model of the node at %s, which cannot load it "
                 "again; pull it again, or choose another one under Models on its page\n",
                 stored.c_str(), url.c_str());
  }
  const std::string freed =
      *bytes == 0 ? " from the list" : "; " + bytes_text(*bytes) + " are free again";
  return Result<std::string>(boost::system::in_place_value, "removed " + stored + freed);
}

}  // namespace

int models_command(const CommandLine& line) {
  std::string data_folder;
  bool json = false;
  Options options(
      {"models",
       "Lists the models that were pulled or run, and GGUF files that you put beside them.\n"
       "Also lists those that Ollama, LM Studio and Hugging Face's tools have stored.",
       "[FLAGS]", "murmur models\nmurmur models --json"});
  options.add({"--data", "FOLDER", kDataHelp}, text_into(data_folder));
  options.add_switch("--json", json, "Print one JSON object instead");
  if (const auto stop = options.parse_flags(line)) { return report(*stop); }
  const Result<std::string> folder = models_folder(data_folder);
  if (!folder) { return report("models", folder.error().message, kUsage); }
  const models::Store store(*folder);
  const std::string last = daemon::last_start_in(*data_folder_or_default(data_folder)).model;
  if (daemon::is_missing(last)) { (void)report("models", daemon::missing_model_text(last), kDone); }
  CommandContext command;
  if (json) {
    command.output.write(printable_json(models_json(store)) + "\n");
    return kDone;
  }
  // A program that reads the table neither waits for a measurement nor gets other lines.
  const bool advises = command.output.is_terminal() && !store.models().empty();
  const http::ModelsView view = rated_models(command, data_folder, advises);
  if (command.interrupt.raised()) { return killed_by(command.interrupt.signal()); }
  command.output.write(
      models_table(store, view, advises ? user_language() : "", command.output.table_columns()));
  Output& beside = command.output.is_terminal() ? command.output : command.errors;
  beside.write(elsewhere_text(store, beside.table_columns()));
  return kDone;
}

int rm_command(const CommandLine& line) {
  std::string data_folder;
  Options options(
      {"rm",
       "Removes pulled models, including unfinished ones. Nodes unload them, but a node keeps\n"
       "its own model for as long as that stays loaded.",
       "[FLAGS] NAME...", "murmur rm qwen3-0.6b"});
  options.add({"--data", "FOLDER", kDataHelp}, text_into(data_folder));
  const Result<Arguments, Stop> arguments = options.parse(line);
  if (!arguments) { return report(arguments.error()); }
  if (arguments->words.empty()) {
    return report(options.wrong_usage("name a model (murmur models lists them)"));
  }
  const Result<std::string> folder = models_folder(data_folder);
  if (!folder) { return report("rm", folder.error().message, kUsage); }
  models::Store store(*folder);
  Output output(platform::kOutput);
  int exit_code = kDone;
  for (const std::string& name : arguments->words) {
    const Result<std::string> removed = remove(store, name);
    if (removed) {
      output.write(*removed + "\n");
    } else {
      exit_code = report("rm", removed.error().message, kFailed);
    }
  }
  return exit_code;
}

}  // namespace murmur::cli
