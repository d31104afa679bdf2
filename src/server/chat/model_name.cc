#include "server/chat/model_name.h"

#include <algorithm>
#include <boost/beast/core/string.hpp>
#include <vector>

#include "api/ollama/ollama.h"
#include "base/key_spelling.h"
#include "server/chat/info.h"

namespace murmur::http {

std::string listed_name(const std::string& named, openai::ApiFormat api_format,
                        const NodeService::Status& status) {
  const std::vector<std::string> names = model_names(status);
  if (std::ranges::find(names, named) != names.end()) { return named; }
  const bool has_tags = openai::is_ollama(api_format);
  for (const std::string& name : names) {
    if (boost::beast::iequals(name, named) ||
        (has_tags && boost::beast::iequals(openai::to_ollama_name(name), named))) {
      return name;
    }
  }
  for (const bool by_alias : {false, true}) {
    for (const wire::ModelOffer& it : *status.models) {
      if (by_alias ? openai::is_called(it, named) : openai::is_same_model(it.name, named)) {
        return it.name;
      }
    }
  }
  const std::string& own = status.local_model;  // a tag of its own must be given in full
  if (own.find(':') == std::string::npos && is_tag_for(named, own)) { return own; }
  return has_tags ? openai::from_ollama_name(named) : named;
}

bool is_listed(const std::string& named, const NodeService::Status& status) {
  return std::ranges::count(model_names(status),
                            listed_name(named, openai::ApiFormat::OllamaChat, status)) > 0;
}

const wire::ModelOffer* offer_of(std::string_view name, const NodeService::Status& status,
                                 bool here) {
  // No model can take the name of a plan, or stand in for this node's own.
  if (name == "murmur" || name.starts_with("murmur:")) { return nullptr; }
  if (name == "local") { name = status.local_model; }
  const auto found = std::ranges::find_if(*status.models, [&](const wire::ModelOffer& it) {
    return it.name == name && (it.is_here || (!here && name != status.local_model));
  });
  return found == status.models->end() ? nullptr : &*found;
}

const wire::ModelOffer* on_demand(std::string_view name, const NodeService::Status& status) {
  const wire::ModelOffer* const model = offer_of(name, status);
  const bool is_own = model != nullptr && model->name == status.local_model;
  return is_own && !status.loads_on_demand ? nullptr : model;
}

}  // namespace murmur::http
