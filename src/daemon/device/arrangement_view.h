#pragma once

#include <boost/json/object.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/say.h"
#include "models/arrangement.h"
#include "node/arranging/follower.h"

// Arrangements as owners see them, and as members tell each other of them.

namespace murmur::daemon {

using arranging::Order;
using arranging::Progress;
using arranging::Step;

/// A member's answer to the service `arrange`.
struct HousemateReport {
  models::Housemate facts;
  bool leaves_choice = false;
  bool is_measuring = false;
  Progress progress = {};
  std::string order = {};  ///< as JSON
  std::string flags = {};  ///< its model's settings, which a start with --model must repeat
  bool is_asleep = false;  ///< as the asking node sees it
  std::vector<std::string> failed = {};  ///< the models that have failed their trials there
};

/// A model that the owner has in another program, or has put into the models folder.
struct OwnModelView {
  std::string model;  ///< to choose it
  std::string label;
  std::string program;  ///< empty: it is in the models folder
  std::uint64_t bytes = 0;
  double tokens_per_s = 0;  ///< 0: it cannot load, or does not fit
  std::string obstacle = {};
};

struct ArrangementsView {
  bool measuring = false;  ///< the offers are missing until all speeds are known
  std::optional<models::Arrangement> present = {};
  std::vector<models::Arrangement> offers = {};
  std::optional<models::Arrangement> chosen = {};  ///< the last one
  std::vector<Progress> progress = {};             ///< of that
  Sentence reason = {};                            ///< why the next better model is not recommended
  std::vector<OwnModelView> own_models = {};
  Sentence hub_error = {};  ///< why the hub leaves no offer, or cannot confirm any
};

[[nodiscard]] std::string to_json(const ArrangementsView& view);
[[nodiscard]] ArrangementsView read_arrangements(std::string_view json);
[[nodiscard]] std::string to_json(const Order& order);
[[nodiscard]] std::string to_json(const arranging::Follower::Record& record);
/// Reads either of the two. The result has no order if the text is invalid.
[[nodiscard]] arranging::Follower::Record read_record(std::string_view json);
/// Reads the file of any release.
[[nodiscard]] arranging::Follower::Record read_stored_record(std::string_view json);
[[nodiscard]] boost::json::object report_answer(const HousemateReport& report);
[[nodiscard]] HousemateReport read_report(const boost::json::object& answer);

/// Returns lines for a terminal: what one gets, and who does what.
[[nodiscard]] std::string arrangement_text(const models::Arrangement& plan);
/// Returns a line for each, with a number if `is_choice` and it can run.
[[nodiscard]] std::string own_models_text(const std::vector<OwnModelView>& models, bool is_choice);
/// Returns a line without its end, which changes with each tenth of a download.
[[nodiscard]] std::string progress_text(const Progress& progress);

}  // namespace murmur::daemon
