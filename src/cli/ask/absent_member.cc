#include "cli/ask/absent_member.h"

#include <algorithm>
#include <chrono>

#include "cli/ask/node_request.h"
#include "cli/terminal/text_width.h"
#include "http/admin/cluster_json.h"

namespace murmur::cli {

std::string absence_note(const http::ClusterView& view) {
  if (view.missed_key_change) {
    return "this device is alone, because the others have another key; see murmur peers";
  }
  const auto size = [](const http::PeerView& it) {
    return it.state == "removed" || it.outvoted ? 0 : it.parameters;
  };
  std::vector<http::PeerView> all = view.members;
  all.insert(all.end(), view.away.begin(), view.away.end());
  const auto largest = std::ranges::max_element(all, {}, size);
  if (largest == all.end()) { return {}; }
  const bool has_equal = std::ranges::any_of(view.members, [&](const http::PeerView& it) {
    const bool is_here = it.state == "alive" || it.state == "suspect";
    return is_here && size(it) >= size(*largest) / 2;
  });
  if (has_equal) { return {}; }
  return one_line(largest->name + " is away; it has the largest model, " + largest->model);
}

std::string fetch_absence_note(AskPlace place, const NodeAddress& node, const Question& question) {
  if (question.plan == "local" || question.layers == 0U) { return {}; }
  constexpr Duration kTimeout = std::chrono::seconds(1);
  net::HttpClient client =
      client_of(place.context, node, {.connect = kTimeout, .silence = kTimeout});
  const auto json = fetch_json(place, client, with_key({.target = "/murmur/peers"}, node));
  if (!json) { return {}; }
  const Result<http::ClusterView> view = http::read_cluster(*json);
  return view ? absence_note(*view) : "";
}

}  // namespace murmur::cli
