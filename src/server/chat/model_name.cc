#include "server/chat/model_name.h"

#include <algorithm>
#include <boost/beast/core/string.hpp>
#include <vector>

#include "api/ollama/ollama.h"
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
  return has_tags ? openai::from_ollama_name(named) : named;
}

}  // namespace murmur::http
