#include <unistd.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <cstdlib>
#include <ctime>
#include <string>

#include "cli/ask/node_request.h"
#include "cli/cluster/peers_table.h"
#include "cli/command.h"
#include "cli/options/exit_code.h"
#include "cli/options/stop.h"
#include "cli/terminal/live_block.h"
#include "cli/terminal/printable_json.h"
#include "cli/terminal/text_width.h"
#include "cli/terminal/units.h"
#include "server/admin/cluster_json.h"

namespace murmur::cli {
namespace {

using Clock = std::chrono::steady_clock;
constexpr Duration kWatchPeriod = std::chrono::seconds(1);
const char* const kPeersExample =
    "murmur peers\n"
    "murmur peers --watch\n"
    "murmur peers --skills\n"
    "murmur peers --json --node http://127.0.0.1:8421";

struct PeersOptions {
  NodeFlags node;
  bool watch = false;
  bool json = false;
  bool skills = false;
};

Result<PeersOptions, Stop> parse_peers(const CommandLine& line) {
  PeersOptions peers;
  Options options({"peers",
                   "Shows the members of the cluster as a node sees them: model, speed and load,\n"
                   "what each model is good at, the device, and its share of this node's answers.",
                   "[FLAGS]", kPeersExample});
  add_node_flags(options, peers.node);
  options.add_switch("--watch", peers.watch,
                     "Refresh every second; outside a terminal, print changes only");
  options.add_switch("--skills", peers.skills,
                     "Show all figures for each model and kind of question instead");
  options.add_switch("--json", peers.json, "Print JSON instead, one object for each refresh");
  const Result<Arguments, Stop> arguments = options.parse(line);
  if (!arguments) { return arguments.error(); }
  if (peers.skills && peers.watch && !peers.json && ::isatty(STDOUT_FILENO) == 0) {
    return options.wrong_usage("--skills can be watched only in a terminal; use --json --watch");
  }
  if (!arguments->words.empty()) {
    return options.wrong_usage("unexpected argument \"" + arguments->words.front() + "\"");
  }
  return peers;
}

bool wants_colours(const Output& output) {
  // https://no-color.org
  const char* const no_color = std::getenv("NO_COLOR");  // NOLINT(concurrency-mt-unsafe)
  return output.is_terminal() && (no_color == nullptr || *no_color == '\0');
}

std::string wall_clock() {
  const std::time_t now = std::chrono::system_clock::to_time_t(std::chrono::system_clock::now());
  std::tm local{};
  ::localtime_r(&now, &local);
  char text[16];
  std::strftime(text, sizeof text, "%H:%M:%S", &local);
  return text;
}

/// Shows the successive states in the form that suits the output.
class PeersView {
 public:
  PeersView(Output& output, const PeersOptions& options)
      : output_(output),
        json_(options.json),
        skills_(options.skills),
        moves_(options.watch && !options.json && output.is_terminal()),
        tells_changes_(options.watch && !output.is_terminal()),
        colours_(wants_colours(output)) {}

  void show(const http::ClusterView& view, const std::string& json) {
    if (json_) {
      output_.write(printable_json(json) + "\n");
    } else if (tells_changes_) {
      for (const std::string& line : peers_changes(before_, view)) {
        output_.write(wall_clock() + " " + line + "\n");
      }
    } else {
      draw(view, "");
    }
    before_ = view;
    silence_.clear();
  }

  /// Shows that there has been no answer for this long.
  void show_silence(const std::string& why, Duration since) {
    if (moves_) {
      draw(before_, "no answer for " + seconds_text(since) + ": " + why);
    } else if (why != silence_) {
      (void)report("peers", "no answer: " + why, kFailed);
    }
    silence_ = why;
  }

 private:
  void draw(const http::ClusterView& view, const std::string& below) {
    PeersLook look{.columns = output_.table_columns(),
                   .colours = colours_,
                   .for_programs = !output_.is_terminal(),
                   .skills = skills_};
    if (moves_) {  // a line as wide as the terminal would wrap, and the last row is for the cursor
      const Output::Size size = output_.size();
      look.columns = std::max(size.columns, 2U) - 1;
      look.rows = std::max(size.rows, 3U) - 2;
    }
    std::vector<std::string> lines = peers_lines(view, look);
    if (!below.empty()) { lines.push_back(cut_end(one_line(below), look.columns)); }
    if (moves_) {
      output_.write(block_.draw(lines));
      return;
    }
    for (const std::string& line : lines) { output_.write(line + "\n"); }
  }

  Output& output_;
  bool json_;
  bool skills_;
  bool moves_;
  bool tells_changes_;
  bool colours_;
  LiveBlock block_;
  http::ClusterView before_;
  std::string silence_;
};

void pause(AskPlace place, Duration duration) {
  bool over = false;
  boost::asio::steady_timer timer(place.context, duration);
  timer.async_wait([&over](const boost::system::error_code&) { over = true; });
  while (!over) {
    if (place.interrupt.raised()) { timer.cancel(); }
    place.context.run_one();
  }
}

/// The node to query, and the view for its answers.
struct PeersLooker {
  const NodeAddress& node;
  net::HttpClient& client;
  PeersView& view;
};

Result<void, AskFailure> look(AskPlace place, PeersLooker& looker) {
  const Result<std::string, AskFailure> json =
      fetch_json(place, looker.client, with_key({.target = "/murmur/peers"}, looker.node));
  if (!json) { return json.error(); }
  const Result<http::ClusterView> cluster = http::read_cluster(*json);
  if (!cluster) { return AskFailure{cluster.error().message}; }
  looker.view.show(*cluster, *json);
  return {};
}

/// Refreshes until the user stops it. A node that is gone may come back.
void watch(AskPlace place, PeersLooker& looker) {
  Clock::time_point answered_at = Clock::now();
  for (;;) {
    pause(place, kWatchPeriod);
    if (place.interrupt.raised() || place.output.closed()) { return; }
    const Result<void, AskFailure> looked = look(place, looker);
    if (looked) {
      answered_at = Clock::now();
    } else if (!place.interrupt.raised()) {
      looker.view.show_silence(looked.error().message, Clock::now() - answered_at);
    }
  }
}

}  // namespace

int peers_command(const CommandLine& line) {
  const Result<PeersOptions, Stop> options = parse_peers(line);
  if (!options) { return report(options.error()); }
  const Result<NodeAddress> node = node_address(options->node);
  if (!node) { return report("peers", node.error().message, kUsage); }

  boost::asio::io_context context;
  const Interrupt interrupt(context);
  Output output(STDOUT_FILENO);
  PeersView view(output, *options);
  net::HttpClient client = client_of(context, *node);
  const AskPlace place{context, interrupt, output};
  PeersLooker looker{*node, client, view};
  const Result<void, AskFailure> first = look(place, looker);
  if (first && options->watch) { watch(place, looker); }
  if (interrupt.raised()) { return killed_by(interrupt.signal()); }
  if (output.closed()) { return output.exit_code_of_closed(); }
  return first ? kDone : report("peers", first.error());
}

}  // namespace murmur::cli
