#include "daemon/settings/withheld.h"

#include <algorithm>

#include "api/ollama/ollama.h"
#include "base/text.h"
#include "daemon/settings/node_config.h"
#include "models/names.h"

namespace murmur::daemon {

std::vector<std::string> aliases_of(const models::StoredModel& model) {
  std::vector<std::string> names{model.name};
  if (!model.manifest || model.manifest->repo.empty()) { return names; }
  const models::Manifest& source = *model.manifest;
  const std::string repo = "hf.co/" + source.repo;
  names.insert(names.end(), {repo, repo + ':' + source.quant, repo + ':' + model.name,
                             repo + ':' + source.files.front().name});
  for (const models::KnownModel& known : models::catalogue()) {
    if (is_known(model, known)) { names.emplace_back(known.name); }
    if (known.repo == source.repo || known.weights == source.repo) {
      names.push_back(std::string(known.name) + ':' + source.quant);
    }
  }
  for (const char* const role : {"embedder", "reranker"}) {
    if (is_known(model, *models::find_known(role))) { names.emplace_back(role); }
  }
  return names;
}

bool is_meant_by(std::string_view withheld, const wire::ModelOffer& offer) {
  const std::string name = models::stem_of(models::base_name(trimmed(withheld)));
  return name == kWithholdAll || openai::is_called(offer, trimmed(withheld)) ||
         openai::is_called(offer, name) || offer.name.starts_with(name + ':');
}

bool is_withheld(const std::vector<std::string>& withheld, const models::StoredModel& model) {
  wire::ModelOffer offer{.name = model.name};
  offer.aliases = aliases_of(model);
  return std::ranges::any_of(withheld, [&](const auto& name) { return is_meant_by(name, offer); });
}

}  // namespace murmur::daemon
