#include "cli/ask/node_health.h"

#include <boost/json/parse.hpp>
#include <chrono>

#include "api/json/json_fields.h"
#include "cli/ask/node_request.h"

namespace murmur::cli {

NodeHealth fetch_health(AskPlace place, const NodeAddress& node) {
  constexpr Duration kPatience = std::chrono::seconds(2);
  net::HttpClient client =
      client_of(place.context, node, {.connect = kPatience, .silence = kPatience});
  const Result<net::HttpResponse> response =
      fetch(place, client, with_key({.target = "/health"}, node));
  if (!response) { return {}; }
  boost::system::error_code wrong;
  const boost::json::value value = boost::json::parse(response->body, wrong);
  const boost::json::object* const health = value.if_object();
  if (wrong || health == nullptr) { return {}; }
  NodeHealth found{text_at(*health, "status"), text_at(*health, "model")};
  found.name = text_at(*health, "node");
  found.why_no_model = text_at(*health, "why_no_model");
  found.context_tokens = count_at(*health, "context_tokens");
  if (const boost::json::object* const queue = object_at(*health, "queue")) {
    found.jobs = count_at(*queue, "waiting") + count_at(*queue, "running");
  }
  return found;
}

}  // namespace murmur::cli
