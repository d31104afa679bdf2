#include "cli/cluster/peers_command.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <ctime>
#include <map>
#include <string>
#include <string_view>
#include <tuple>

#include "base/mime.h"
#include "cli/ask/node_request.h"
#include "cli/cluster/peers_text.h"
#include "cli/command.h"
#include "cli/options/options.h"
#include "cli/terminal/command_context.h"
#include "cli/terminal/layout.h"
#include "cli/terminal/output.h"
#include "cli/terminal/printable_json.h"
#include "cli/terminal/units.h"
#include "platform/process.h"
#include "platform/terminal.h"
#include "server/admin/cluster_json.h"

namespace murmur::cli {
namespace {

using http::ClusterView;
using http::PeerView;

/// A state, its appearance, and its place in the order.
struct State {
  std::string_view name;
  std::string_view mark;
  std::string_view colour;  // ECMA-48 SGR
};
constexpr std::array kStates{State{"alive", "●", "32"}, State{"suspect", "◐", "33"},
                             State{"dead", "✕", "31"}, State{"left", "○", "2"},
                             State{"removed", "○", "2"}};
constexpr std::string_view kFaint = "2";

std::size_t place_of(std::string_view state) {
  const auto* const found = std::ranges::find(kStates, state, &State::name);
  return static_cast<std::size_t>(found - kStates.begin());
}

std::string state_cell(const PeerView& peer) {
  const std::size_t place = place_of(peer.state);
  return place == kStates.size() ? peer.state : std::string(kStates[place].mark) + " " + peer.state;
}

/// Programs know the states of the protocol. People read "away", as in answers and on the page.
std::string word_for_people(std::string_view state) {
  return std::string(state == "dead" ? "away" : state);
}

std::string state_cell_for_people(const PeerView& peer) {
  const std::string cell = state_cell(peer);
  return cell.substr(0, cell.size() - peer.state.size()) + word_for_people(peer.state);
}

std::string model_cell(const PeerView& peer) {
  return peer.model.empty() ? "-" : peer.model + (peer.on_gpu ? " on GPU" : "");
}

/// Says in words that a member has no model. Programs get a dash, which keeps their fields apart.
std::string model_cell_for_people(const PeerView& peer) {
  if (model_cell(peer) != "-") { return model_cell(peer); }
  return peer.missing_bytes > 0 ? "(lacks memory)" : "(no model)";
}

std::string queue_cell(const PeerView& peer) {
  const bool is_here = peer.state == "alive" || peer.state == "suspect";
  return peer.load && is_here ? std::to_string(peer.load->waiting + peer.load->running) : "-";
}

std::string rho_cell(const PeerView& peer) {
  if (!peer.load) { return "-"; }
  const auto hundredths =
      static_cast<std::uint64_t>(std::clamp(peer.load->offered_load, 0.0, 1e6) * 100 + 0.5);
  const std::string digits = std::to_string(hundredths % 100);
  return std::to_string(hundredths / 100) + "." + (digits.size() < 2 ? "0" : "") + digits;
}

std::string or_dash(const std::string& text) { return text.empty() ? "-" : text; }

std::string display_name_cell(const PeerView& peer) {
  return peer.display_name.empty() ? peer.name : peer.display_name;
}

std::string own_name_cell(const PeerView& peer) { return peer.name; }

std::string name_in(const PeersLook& look, const PeerView& peer) {
  return look.for_programs ? peer.name : display_name_cell(peer);
}

std::string memory_cell(const PeerView& peer) {
  if (peer.memory_bytes == 0) { return "-"; }
  return decimal(static_cast<double>(peer.memory_bytes) / 1e9, 1) + " GB";
}

std::string share_cell(const PeerView& peer) {
  return peer.answers == 0 ? "-" : decimal(100 * peer.answer_share, 0) + "%";
}

using PeersColumn = ColumnOf<PeerView>;
using PeersColumns = std::vector<PeersColumn>;

/// On a narrower screen, the devices have a table of their own.
constexpr std::size_t kOneTableFrom = 160;

PeersColumns name_columns(const PeersLook& look) {
  using enum Table::Align;
  return {{{"", Left}, 0, [](const PeerView& it) { return std::string(it.is_self ? "*" : ""); }},
          {{"name", Left}, 0, look.for_programs ? own_name_cell : display_name_cell}};
}

PeersColumns work_columns(const PeersLook& look) {
  using enum Table::Align;
  return {
      {{"address", Left}, 96, [](const PeerView& it) { return it.address; }},
      {{"state    ", Left}, 0, look.for_programs ? state_cell : state_cell_for_people},
      {{"model", Left}, 0, look.for_programs ? model_cell : model_cell_for_people},
      {{"tokens/s", Right},
       0,
       [](const PeerView& it) { return rate_text(it.decode_tokens_per_s); }},
      {{"best at", Left}, 72, best_skill_text},
      {{"queue", Right}, 60, queue_cell},
      {{"rho", Right}, 110, rho_cell},
      {{"rtt", Right},
       110,
       [](const PeerView& it) { return it.round_trip ? round_trip_text(*it.round_trip) : "-"; }},
      {{"last seen", Right},
       60,
       [](const PeerView& it) { return it.last_heard ? seconds_text(*it.last_heard) : "-"; }},
  };
}

PeersColumns device_columns(const PeersLook& look) {
  using enum Table::Align;
  return {{{"type", Left}, 0, [](const PeerView& it) { return or_dash(it.device_type); }},
          {{"memory", Right}, 0, memory_cell},
          {{"share", Right}, 0, share_cell},
          look.for_programs ? PeersColumn{{"shown as", Left}, 0, display_name_cell}
                            : PeersColumn{{"id", Left}, 60, own_name_cell}};
}

PeersColumns operator+(PeersColumns left, const PeersColumns& right) {
  left.insert(left.end(), right.begin(), right.end());
  return left;
}

/// Sorts the members: this node, then the living ones, then the others. A suspect keeps its place,
/// because it will soon be alive or dead.
std::vector<PeerView> in_order(std::vector<PeerView> members, const PeersLook& look) {
  const auto rank = [&](const PeerView& it) {
    const std::size_t place = it.state == "suspect" ? place_of("alive") : place_of(it.state);
    return std::tuple(!it.is_self, place, name_in(look, it));
  };
  std::ranges::sort(members, {}, rank);
  return members;
}

std::string headline(const ClusterView& view, const PeersLook& look) {
  const auto self = std::ranges::find(view.members, true, &PeerView::is_self);
  const std::string own = self == view.members.end() ? view.self : name_in(look, *self);
  std::string text = "cluster of " + own + ": " + counted(view.members.size(), "member");
  for (const State& state : kStates) {
    const auto count = std::ranges::count(view.members, state.name, &PeerView::state);
    if (count > 0) {
      text += ", " + std::to_string(count) + " " +
              (look.for_programs ? std::string(state.name) : word_for_people(state.name));
    }
  }
  text += view.encrypted ? "; encrypted" : "; not encrypted";
  text += "; gossip " + bytes_text(view.bytes_sent) + " sent, " + bytes_text(view.bytes_received) +
          " received";
  if (view.datagrams_dropped > 0) {
    text += ", " + counted(view.datagrams_dropped, "datagram") + " not understood";
  }
  if (view.awareness > 0) { text += "; this node has recently missed replies from others"; }
  return one_line(text);
}

std::string coloured(std::string_view text, std::string_view colour) {
  return "\x1b[" + std::string(colour) + "m" + std::string(text) + "\x1b[0m";
}

/// Returns a row with the state in its colour; members that are gone are faint.
std::string row_with_colours(const std::string& row, const PeerView& peer) {
  const std::size_t place = place_of(peer.state);
  if (place == kStates.size()) { return row; }
  if (peer.state == "left" || peer.state == "removed") { return coloured(row, kFaint); }
  const std::string cell = state_cell_for_people(peer);
  const std::size_t at = row.find(cell);
  if (at == std::string::npos) { return row; }
  return row.substr(0, at) + coloured(cell, kStates[place].colour) + row.substr(at + cell.size());
}

std::vector<std::string> lines_of(std::string_view text, std::size_t columns) {
  std::vector<std::string> lines;
  while (!text.empty()) { lines.push_back(cut_end(take_before(text, "\n"), columns)); }
  return lines;
}

/// Returns the table with faint headings.
std::vector<std::string> lines_of(const Table& table, const PeersLook& look) {
  std::vector<std::string> lines = lines_of(table.render(look.columns), look.columns);
  if (look.colours) { lines.front() = coloured(lines.front(), kFaint); }
  return lines;
}

std::vector<std::string> table_lines(const std::vector<PeerView>& members,
                                     const PeersColumns& shown, const PeersLook& look) {
  std::vector<std::string> lines = lines_of(table_of(members, shown, look.columns), look);
  for (std::size_t i = 0; look.colours && i < members.size(); ++i) {
    lines[i + 1] = row_with_colours(lines[i + 1], members[i]);
  }
  return lines;
}

/// Returns the members' table, and that of their devices if both fit into `rows`.
std::vector<std::string> overview_lines(const std::vector<PeerView>& members, const PeersLook& look,
                                        std::size_t rows) {
  const PeersColumns first = name_columns(look) + work_columns(look);
  if (look.columns >= kOneTableFrom) {
    return table_lines(members, first + device_columns(look), look);
  }
  std::vector<std::string> lines = table_lines(members, first, look);
  const bool knows_devices =
      std::ranges::any_of(members, [](const PeerView& it) { return it.memory_bytes > 0; });
  if (!knows_devices || 2 * lines.size() + 1 > rows) { return lines; }
  const auto devices = table_lines(members, name_columns(look) + device_columns(look), look);
  lines.emplace_back();
  lines.insert(lines.end(), devices.begin(), devices.end());
  return lines;
}

std::vector<std::string> skill_lines(const std::vector<PeerView>& members, const PeersLook& look) {
  std::vector<std::string> names;
  for (const PeerView& peer : members) { names.push_back(name_in(look, peer)); }
  return lines_of(skills_table(members, names), look);
}

const PeerView* find(const ClusterView& view, const std::string& name) {
  const auto found = std::ranges::find(view.members, name, &PeerView::name);
  return found == view.members.end() ? nullptr : &*found;
}

std::string change(const PeerView* before, const PeerView& now) {
  if (before == nullptr) {
    return now.name + ": " + now.state + " at " + now.address + ", " + model_cell(now);
  }
  std::string text;
  const auto note = [&](const std::string& was, const std::string& is) {
    if (was != is) { text += (text.empty() ? ": " : ", ") + was + " -> " + is; }
  };
  note(before->state, now.state);
  note(before->address, now.address);
  note(model_cell(*before), model_cell(now));
  return text.empty() ? text : now.name + text;
}

/// Returns why a node has no members, not even itself.
std::string reason_without_members(const ClusterView& view) {
  return view.self + (view.gossips
                          ? " is still loading its model, and will then join its cluster"
                          : " is not in a cluster: it asks only the peers given with --peer "
                            "(murmur up or join starts a node in a cluster)");
}

std::vector<std::string> member_lines(const ClusterView& view, const PeersLook& look) {
  if (view.members.empty()) {
    return {cut_end(one_line(reason_without_members(view)), look.columns)};
  }
  const std::vector<PeerView> members = in_order(view.members, look);
  constexpr std::size_t kOtherLines = 2;  // the headline, and the number of hidden rows
  const std::size_t room = std::max<std::size_t>(look.rows, kOtherLines + 2) - kOtherLines;
  std::vector<std::string> lines =
      look.skills ? skill_lines(members, look) : overview_lines(members, look, room);
  const std::size_t hidden = lines.size() - std::min(lines.size(), room);
  lines.resize(lines.size() - hidden);
  lines.insert(lines.begin(), cut_end(headline(view, look), look.columns));
  if (hidden > 0) {
    lines.push_back(cut_end("and " + std::to_string(hidden) + " more", look.columns));
  }
  return lines;
}

/// Returns a line for each version with the living members that run it; none if all run the same.
std::vector<std::string> version_lines(const ClusterView& view, const PeersLook& look) {
  std::map<std::string, std::string> names_by_version;
  for (const PeerView& peer : in_order(view.members, look)) {
    if (peer.version.empty() || (peer.state != "alive" && peer.state != "suspect")) { continue; }
    std::string& names = names_by_version[peer.version];
    names += (names.empty() ? ": " : ", ") + name_in(look, peer);
  }
  std::vector<std::string> lines;
  if (names_by_version.size() < 2) { return lines; }
  for (const auto& [version, names] : names_by_version) {
    lines.push_back(cut_end(one_line("version " + version + names), look.columns));
  }
  return lines;
}

/// Returns why a member gets no work, or where its work goes; empty for an ordinary one.
std::string standing_of(const PeerView& peer) {
  if (!peer.upgrade.empty()) {
    return std::string("It gets no work and gives none, because its Murmur is ") +
           (peer.upgrade == "it" ? "older. Upgrade that" : "newer. Upgrade this") +
           " device; it needs no new pairing.";
  }
  if (!peer.is_outside) { return ""; }
  return "Its engine is a server outside the home." +
         (peer.is_self ? ""
          : peer.prompts_withheld
              ? " It gets none of this device's text unless you agree: murmur up --allow-outside " +
                    peer.name
              : std::string(" It gets this device's text."));
}

/// Returns a line for each limit that owners have set, and for each member that is not ordinary.
std::vector<std::string> limit_lines(const ClusterView& view, const PeersLook& look) {
  const auto add = [](std::string& list, const std::string& name) {
    list += (list.empty() ? "" : ", ") + name;
  };
  std::string idle = view.members.empty() && view.own_work_only ? view.self : "";
  for (const PeerView& peer : in_order(view.members, look)) {
    if (peer.own_work_only) { add(idle, name_in(look, peer)); }
  }
  std::string readers;
  for (const std::string& name : view.share_with) { add(readers, name); }
  std::vector<std::string> lines;
  if (!idle.empty()) { lines.push_back("takes no work of others: " + idle); }
  if (view.restricts_prompts) {
    lines.push_back(readers.empty() ? "no other device may see this one's prompts"
                                    : "only these may see this device's prompts: " + readers);
  }
  std::string text;
  for (const std::string& line : lines) { text += cut_end(one_line(line), look.columns) + "\n"; }
  for (const PeerView& peer : in_order(view.members, look)) {
    const std::string line = standing_of(peer);
    if (line.empty()) { continue; }
    WordWrap wrap;
    text += wrap.add(one_line(name_in(look, peer) + ": " + line), look.columns);
    text += wrap.finish(look.columns) + "\n";
  }
  return lines_of(text, look.columns);
}

/// Returns what each device adds, and the command that makes it add more.
std::vector<std::string> help_lines(const ClusterView& view, const PeersLook& look) {
  std::string text;
  for (const PeerView& peer : in_order(view.members, look)) {
    if (peer.adds.empty()) { continue; }
    std::string line = display_name_cell(peer) + ": " + peer.adds;
    if (!peer.could_add.empty()) { line += " " + peer.could_add; }
    if (!peer.copy_from.empty()) {
      line += peer.is_self ? " Type: murmur copy" : " Type there: murmur copy";
    }
    WordWrap wrap;
    text += wrap.add(one_line(line), look.columns);
    text += wrap.finish(look.columns) + "\n";
  }
  return lines_of(text, look.columns);
}

}  // namespace

std::vector<std::string> peers_lines(const ClusterView& view, const PeersLook& look) {
  std::vector<std::string> notes = version_lines(view, look);
  for (std::string& line : limit_lines(view, look)) { notes.push_back(std::move(line)); }
  for (const std::string& line : lending_lines(view, look.for_programs)) {
    notes.push_back(cut_end(one_line(line), look.columns));
  }
  PeersLook above = look;
  above.rows -= std::min(above.rows, notes.size());
  std::vector<std::string> lines = member_lines(view, above);
  lines.insert(lines.end(), notes.begin(), notes.end());
  // Programs read the lines below the headline as rows, so they get these on standard error.
  const std::vector<std::string> help = help_lines(view, look);
  if (!look.for_programs && !look.skills && !help.empty() &&
      lines.size() + help.size() < look.rows) {
    lines.emplace_back();
    lines.insert(lines.end(), help.begin(), help.end());
  }
  std::string away;
  for (const PeerView& peer : view.away) {
    away += (away.empty() ? "away: " : ", ") + name_in(look, peer);
  }
  if (!away.empty()) { lines.push_back(cut_end(one_line(away), look.columns)); }
  for (const Sentence& trouble : view.troubles) {
    // Not cut, unless the screen is redrawn in place.
    const std::string line = one_line("! " + trouble);
    lines.push_back(look.rows == PeersLook{}.rows ? line : cut_end(line, look.columns));
  }
  return lines;
}

std::vector<std::string> peers_changes(const ClusterView& before, const ClusterView& now) {
  std::vector<std::string> lines;
  for (const PeerView& peer : in_order(now.members, {.for_programs = true})) {
    const std::string text = change(find(before, peer.name), peer);
    if (!text.empty()) { lines.push_back(one_line(text)); }
  }
  for (const PeerView& peer : before.members) {
    if (find(now, peer.name) == nullptr) { lines.push_back(one_line(peer.name + ": forgotten")); }
  }
  const std::vector<std::string> lent_before = lending_lines(before, true);
  for (const std::string& line : lending_lines(now, true)) {
    if (std::ranges::count(lent_before, line) == 0) { lines.push_back(one_line(line)); }
  }
  for (const Sentence& trouble : now.troubles) {
    if (std::ranges::count(before.troubles, trouble) == 0) {
      lines.push_back(one_line("! " + trouble));
    }
  }
  return lines;
}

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
  if (peers.skills && peers.watch && !peers.json && !platform::is_terminal(platform::kOutput)) {
    return options.wrong_usage("--skills can be watched only in a terminal; use --json --watch");
  }
  if (!arguments->words.empty()) {
    return options.wrong_usage("unexpected argument \"" + arguments->words.front() + "\"");
  }
  return peers;
}

bool wants_colours(const Output& output) {
  // https://no-color.org
  return output.is_terminal() && platform::variable("NO_COLOR").empty();
}

std::string wall_clock() {
  const std::time_t now = std::chrono::system_clock::to_time_t(std::chrono::system_clock::now());
  const std::tm local = platform::local_time(now);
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
    if (!look.for_programs || skills_) { return; }
    for (const std::string& line : help_lines(view, look)) {
      Output(platform::kErrors).write(line + "\n");
    }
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

Result<void, AskFailure> look(AskPlace place, const NodeAddress& node, net::HttpClient& client,
                              PeersView& view) {
  const Result<std::string, AskFailure> json =
      fetch_json(place, client, with_key({.target = "/murmur/peers"}, node));
  if (!json) { return json.error(); }
  const Result<http::ClusterView> cluster = http::read_cluster(*json);
  if (!cluster) { return AskFailure{cluster.error().message}; }
  view.show(*cluster, *json);
  return {};
}

/// Refreshes until the user stops it. A node that is gone may come back.
void watch(AskPlace place, const NodeAddress& node, net::HttpClient& client, PeersView& view) {
  Clock::time_point answered_at = Clock::now();
  for (;;) {
    pause(place, kWatchPeriod);
    if (place.interrupt.raised() || place.output.closed()) { return; }
    const Result<void, AskFailure> looked = look(place, node, client, view);
    if (looked) {
      answered_at = Clock::now();
    } else if (!place.interrupt.raised()) {
      view.show_silence(looked.error().message, Clock::now() - answered_at);
    }
  }
}

}  // namespace

int peers_command(const CommandLine& line) {
  const Result<PeersOptions, Stop> options = parse_peers(line);
  if (!options) { return report(options.error()); }
  const Result<NodeAddress> node = node_address(options->node);
  if (!node) { return report("peers", node.error().message, kUsage); }

  CommandContext here;
  PeersView view(here.output, *options);
  net::HttpClient client = client_of(here.context, *node);
  const Result<void, AskFailure> first = look(here.place(), *node, client, view);
  if (first && options->watch) { watch(here.place(), *node, client, view); }
  if (here.interrupt.raised()) { return killed_by(here.interrupt.signal()); }
  if (here.output.closed()) { return here.output.exit_code_of_closed(); }
  return first ? kDone : report("peers", first.error());
}

}  // namespace murmur::cli
