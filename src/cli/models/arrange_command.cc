#include <algorithm>
#include <map>
#include <string>

#include "base/text.h"
#include "cli/ask/node_request.h"
#include "cli/command.h"
#include "cli/models/model_advice.h"
#include "cli/options/options.h"
#include "cli/terminal/output.h"
#include "daemon/device/arrangement_view.h"

namespace murmur::cli {
namespace {

struct ArrangeOptions {
  NodeFlags node;
  // A device without a locale says English too, so that leaves the language to the household.
  std::string language = user_language() == "en" ? "" : user_language();
  std::string choice;  // empty: only look
  bool json = false;

  [[nodiscard]] std::string target() const { return "/murmur/arrangements?language=" + language; }
};

Result<ArrangeOptions, Stop> parse_arrange(const CommandLine& line) {
  ArrangeOptions arrange;
  Options options(
      {"arrange",
       "Shows up to three ways to use your devices, from quick to best. With a choice, the\n"
       "devices that have left their model to the cluster get their files and change over.\n"
       "For the others it prints a command. The same command resumes after a failure,\n"
       "and cancel ends a change that is under way.",
       "[FLAGS] [quick|recommended|best|cancel|MODEL]", "murmur arrange\nmurmur arrange best"});
  add_node_flags(options, arrange.node);
  FlagValue language = text_into(arrange.language);
  language.default_text = user_language();
  options.add({"--language", "CODE",
               "The language in which you ask, such as de; without it, English is added to the "
               "household's"},
              language);
  options.add_switch("--json", arrange.json, "Print the node's answer as JSON, and do not wait");
  const Result<Arguments, Stop> arguments = options.parse(line);
  if (!arguments) { return arguments.error(); }
  if (arguments->words.size() > 1) { return options.wrong_usage("give one choice"); }
  if (arrange.language.find_first_not_of("abcdefghijklmnopqrstuvwxyz") != std::string::npos) {
    return options.wrong_usage("--language takes a code in small letters, such as de");
  }
  if (!arguments->words.empty()) { arrange.choice = arguments->words.front(); }
  return arrange;
}

/// Returns false after Ctrl-C.
bool wait_for_arranger() {
  CommandContext command;
  pause(command.place(), std::chrono::seconds(1));
  return !command.broken_off();
}

bool is_offer_called(const daemon::ArrangementsView& view, const models::Arrangement& offer,
                     std::string_view word) {
  return (word == "quick" && &offer == view.offers.data()) ||
         (word == "recommended" && offer.is_recommended) ||
         (word == "best" && &offer == &view.offers.back());
}

std::string arrangements_text(const daemon::ArrangementsView& view) {
  std::string text = "now: " + (view.present ? daemon::arrangement_text(*view.present)
                                             : "no model whose size is known\n");
  for (const daemon::Progress& it : view.progress) {
    if (it.step != arranging::Step::Done) { text += "  " + daemon::progress_text(it) + "\n"; }
  }
  if (std::ranges::any_of(view.progress,
                          [](auto& it) { return it.step != arranging::Step::Done; })) {
    text += "  murmur arrange cancel ends this change\n";
  }
  for (const models::Arrangement& offer : view.offers) {
    std::string names;
    for (const std::string word : {"quick", "recommended", "best"}) {
      if (is_offer_called(view, offer, word)) { names += (names.empty() ? "" : ", ") + word; }
    }
    text += "\n" + (names.empty() ? "between" : names) + ": " + daemon::arrangement_text(offer);
    if (offer.is_recommended && !view.reason.empty()) { text += printable(view.reason) + "\n"; }
  }
  if (!view.own_models.empty()) { text += "\n" + daemon::own_models_text(view.own_models, false); }
  if (!view.hub_error.empty()) {
    return text + "\nThe hub gives no model: " + printable(view.hub_error) + "\n";
  }
  return text +
         (view.offers.empty()
              ? "\nNo model fits these devices; free some memory or disk.\n"
              : "\nSpeeds are predicted. To choose: murmur arrange best, or a model's name\n");
}

/// Prints each device's steps until none can go on by itself. Returns the exit code.
int follow_arrangement(const ArrangeOptions& arrange, daemon::ArrangementsView view) {
  using enum arranging::Step;
  Output output(platform::kOutput);
  if (view.chosen) { output.write(daemon::arrangement_text(*view.chosen) + "\n"); }
  for (std::map<std::string, std::string> shown;;) {
    std::map<arranging::Step, std::size_t> steps;
    for (const daemon::Progress& it : view.progress) {
      const std::string line = daemon::progress_text(it);
      if (std::exchange(shown[it.device], line) != line) { output.write(line + "\n"); }
      ++steps[it.step];
    }
    if (steps[Done] == view.progress.size()) { return kDone; }
    if (steps[Failed] > 0) {
      return report("arrange", "mend that, and the same command resumes", kFailed);
    }
    const bool moves = steps[Waits] + steps[Downloads] + steps[Loads] > 0;
    if ((!moves && steps[Owner] + steps[Away] > 0) || !wait_for_arranger()) {
      output.write(
          "the devices go on by themselves; murmur arrange shows how far they are, and\n"
          "murmur arrange cancel ends the change\n");
      return kDone;
    }
    const auto json = fetch_for("arrange", arrange.node, {.target = arrange.target()});
    if (!json) { return json.error(); }
    view = daemon::read_arrangements(*json);
  }
}

int cancel_arrangement(const ArrangeOptions& arrange) {
  tell_whose_node("arrange", arrange.node);
  const auto json =
      fetch_for("arrange", arrange.node, owner_post(arrange.target(), R"({"cancel":true})"));
  if (!json) { return json.error(); }
  Output(platform::kOutput)
      .write(arrange.json
                 ? *json + "\n"
                 : "no change is under way now, and each device keeps its model; murmur models\n"
                   "lists unfinished downloads, and murmur rm deletes them\n");
  return kDone;
}

}  // namespace

int arrange_command(const CommandLine& line) {
  const Result<ArrangeOptions, Stop> arrange = parse_arrange(line);
  if (!arrange) { return report(arrange.error()); }
  if (arrange->choice == "cancel") { return cancel_arrangement(*arrange); }
  auto json = fetch_for("arrange", arrange->node, {.target = arrange->target()});
  while (json && daemon::read_arrangements(*json).measuring) {
    if (!wait_for_arranger()) { return kFailed; }
    json = fetch_for("arrange", arrange->node, {.target = arrange->target()});
  }
  if (!json) { return json.error(); }
  const daemon::ArrangementsView view = daemon::read_arrangements(*json);
  std::string model = arrange->choice;
  for (const models::Arrangement& it : view.offers) {
    if (is_offer_called(view, it, arrange->choice)) { model = it.model; }
  }
  if (!model.empty()) {
    tell_whose_node("arrange", arrange->node);
    const std::string target =
        arrange->target() + (model == arrange->choice ? "" : "&offered=true");
    json = fetch_for("arrange", arrange->node, owner_post(target, "model", model));
    if (!json) { return json.error(); }
    if (!arrange->json) { return follow_arrangement(*arrange, daemon::read_arrangements(*json)); }
  }
  Output(platform::kOutput).write(arrange->json ? *json + "\n" : arrangements_text(view));
  return kDone;
}

}  // namespace murmur::cli
