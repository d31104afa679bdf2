#include "cli/models/catalogue_table.h"

#include <cmath>
#include <cstdio>

#include "cli/terminal/table.h"
#include "cli/terminal/units.h"
#include "json/json_writer.h"
#include "models/catalogue.h"
#include "models/names.h"
#include "models/rerankers.h"

namespace murmur::cli {
namespace {

using Align = Table::Align;

/// Rounds up to a multiple of `step` gigabytes: the values are not more exact than that.
std::string gigabytes(std::uint64_t bytes, double step) {
  const double rounded = std::ceil(static_cast<double>(bytes) / 1e9 / step) * step;
  char text[32];
  std::snprintf(text, sizeof text, step < 0.1 ? "%.2f GB" : "%.1f GB", rounded);
  return text;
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

}  // namespace

std::string catalogue_table(const models::Store& store, std::size_t width) {
  Table table({{"name"}, {"size", Align::Right}, {"memory", Align::Right}, {"from"}, {"here"}});
  for (const models::KnownModel& model : models::catalogue()) {
    table.add({std::string(model.name), gigabytes(model.file_bytes, 0.01),
               gigabytes(model.memory_bytes, 0.1),
               std::string(model.repo) + ":" + std::string(model.quant),
               store.find(model.name) ? "yes" : ""});
  }
  return table.render(width) +
         "\n"
         "murmur pull NAME gets one of these, and murmur pull OWNER/REPO[:QUANT] any other GGUF\n"
         "of the hub. Memory is approximate, with a context of 4,096 tokens. Each model has its\n"
         "own licence: see its page on the hub.\n" +
         (store.find(models::known_reranker().name) ? "" : "\n" + reranker_offer());
}

std::string models_table(const models::Store& store, std::size_t width) {
  const auto stored = store.models();
  const auto unfinished = store.unfinished();
  if (stored.empty() && unfinished.empty()) {
    return "no models in " + store.folder() +
           " yet; murmur pull lists recommended ones. You can also put GGUF files there\n";
  }
  Table table({{"name"}, {"size", Align::Right}, {"quant"}, {"from"}});
  for (const models::StoredModel& model : stored) {
    const std::string from = model.manifest ? model.manifest->source() : "added by hand";
    table.add({model.name, bytes_text(model.bytes), quant_of(model),
               models::is_reranker(model.path) ? "a reranker; " + from : from});
  }
  for (const models::UnfinishedModel& model : unfinished) {
    table.add({model.name, bytes_text(model.bytes), "", "unfinished; pull it again to resume"});
  }
  return table.render(width);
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
  out.end_array().end_object();
  return out.take();
}

}  // namespace murmur::cli
