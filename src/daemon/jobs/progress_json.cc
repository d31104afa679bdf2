#include "daemon/jobs/progress_json.h"

#include <cstddef>
#include <cstdint>
#include <limits>

#include "api/json/sentence_json.h"

namespace murmur::daemon {

openai::BatchProgress shown_progress(const batch::Progress& progress) {
  openai::BatchProgress shown{progress.lines_per_second, progress.seconds_left, progress.trouble};
  for (const batch::Share& share : progress.members) {
    shown.members.push_back({.name = share.name,
                             .model = share.model,
                             .lines = share.lines,
                             .state = std::string(to_string(share.state)),
                             .reason = share.reason,
                             .agreed = share.agreed,
                             .compared = share.compared});
  }
  return shown;
}

std::string last_progress_json(const batch::Progress& progress) {
  openai::JsonWriter out;
  out.begin_object().member("lines_per_second", progress.lines_per_second);
  out.key("members").begin_array();
  for (const batch::Share& share : progress.members) {
    out.begin_object().member("name", share.name).member("model", share.model);
    out.member("state", to_string(share.state));
    out.member("agreed", share.agreed).member("compared", share.compared);
    if (!share.reason.empty()) { openai::write_sentence(out.key("reason"), share.reason); }
    out.end_object();
  }
  return out.end_array().end_object().take();
}

openai::BatchProgress parse_last_progress(std::string_view json) {
  constexpr std::size_t kValuesMax = 100'000;
  constexpr std::uint64_t kCountMax = std::numeric_limits<std::uint32_t>::max();
  openai::JsonReader reader(json, {.values = kValuesMax});
  const openai::Field root = reader.root();
  openai::BatchProgress progress{root["lines_per_second"].if_number().value_or(0)};
  for (const openai::Field& member : root["members"].items(kValuesMax)) {
    const openai::Field reason = member["reason"];
    progress.members.push_back(
        {.name = std::string(member["name"].text().value_or("")),
         .model = std::string(member["model"].text().value_or("")),
         .state = std::string(member["state"].text().value_or("")),
         .reason = reason.exists() ? openai::read_sentence(reason) : Sentence(),
         .agreed = member["agreed"].whole_number(0, kCountMax).value_or(0),
         .compared = member["compared"].whole_number(0, kCountMax).value_or(0)});
  }
  return progress;
}

}  // namespace murmur::daemon
