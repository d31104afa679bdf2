#include <unistd.h>

#include <string>
#include <utility>

#include "cli/ask/node_request.h"
#include "cli/command.h"
#include "cli/options/exit_code.h"
#include "cli/options/stop.h"
#include "cli/terminal/output.h"
#include "server/admin/cluster_json.h"

namespace murmur::cli {
namespace {

const char* const kAdmitExample =
    "murmur admit\n"
    "murmur admit 123456";

struct AdmitOptions {
  NodeFlags node;
  std::string digits;  ///< empty: only show who waits
};

Result<AdmitOptions, Stop> parse_admit(const CommandLine& line) {
  AdmitOptions admit;
  Options options(
      {"admit",
       "Lets a device into the cluster that runs murmur join without a token. Give the\n"
       "digits that it shows. Without digits, lists the devices that wait.",
       "[DIGITS] [FLAGS]", kAdmitExample});
  add_node_flags(options, admit.node);
  const Result<Arguments, Stop> arguments = options.parse(line);
  if (!arguments) { return arguments.error(); }
  for (const std::string& word : arguments->words) { admit.digits += word; }  // 123 456
  return admit;
}

std::string waiting_text(const http::ClusterView& view) {
  if (view.join_requests.empty()) {
    return "no device is waiting; run murmur join on the one that you want to add\n";
  }
  std::string text;
  for (const http::JoinRequestView& device : view.join_requests) {
    // The name comes last, because the device chooses it.
    text += "murmur admit " + device.digits +
            "   if the device shows these digits: " + device.name + "\n";
  }
  return text;
}

}  // namespace

int admit_command(const CommandLine& line) {
  const Result<AdmitOptions, Stop> admit = parse_admit(line);
  if (!admit) { return report(admit.error()); }

  net::HttpRequest request{.target = "/murmur/peers"};
  if (!admit->digits.empty()) { request = owner_post("/murmur/admit", "digits", admit->digits); }
  const Result<std::string, int> json = fetch_for("admit", admit->node, std::move(request));
  if (!json) { return json.error(); }
  Output output(STDOUT_FILENO);
  if (!admit->digits.empty()) {
    output.write("admitted; the device joins as soon as its user confirms the digits there\n");
    return kDone;
  }
  const Result<http::ClusterView> view = http::read_cluster(*json);
  if (!view) { return report("admit", view.error().message, kFailed); }
  output.write(waiting_text(*view));
  return kDone;
}

}  // namespace murmur::cli
