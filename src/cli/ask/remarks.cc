#include "cli/ask/remarks.h"

#include <chrono>

#include "base/say.h"
#include "cli/ask/node_request.h"
#include "server/admin/cluster_json.h"

namespace murmur::cli {

std::vector<Sentence> remarks_on(const Answer& answer) {
  std::vector<Sentence> remarks = answer.report ? answer.report->remarks : std::vector<Sentence>();
  std::erase_if(remarks, [](const Sentence& remark) { return remark.empty(); });
  return remarks;
}

bool is_about_cluster(const Sentence& remark) {
  constexpr SentenceCode<2> kAway = "better_member_away";
  return remark == kShutOut ||
         (remark.coded() != nullptr && remark.coded()->wording == kAway.wording);
}

bool is_shut_out(AskPlace place, const NodeAddress& node, const Answer& answer) {
  if (!answer.report || answer.report->path != "alone") { return false; }
  constexpr Duration kTimeout = std::chrono::seconds(1);
  net::HttpClient client =
      client_of(place.context, node, {.connect = kTimeout, .silence = kTimeout});
  const auto json = fetch_json(place, client, with_key({.target = "/murmur/peers"}, node));
  if (!json) { return false; }
  const Result<http::ClusterView> view = http::read_cluster(*json);
  return view && view->missed_key_change;
}

}  // namespace murmur::cli
