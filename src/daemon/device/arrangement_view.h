#pragma once

#include <boost/json/object.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/say.h"
#include "models/arrangement.h"

// Arrangements as owners see them, and as members tell each other of them.

namespace murmur::daemon {

/// How far a device has come with its part.
struct PartProgress {
  std::string device;
  /// "waits" for a file, "downloads", is "ready" for its turn, "loads", is "done", has "failed", is
  /// "away", or needs its "owner".
  std::string step = "done";
  std::string file = {};
  std::uint64_t percent = 0;
  Sentence error = {};
};

/// An arrangement that an owner has chosen. Members keep the one with the highest number.
struct ArrangementOrder {
  std::uint64_t number = 0;  ///< 0: there is none
  models::Arrangement plan = {};
  bool is_named = false;  ///< an owner has asked for this model, so no other will do
  bool is_done = false;   ///< on this device
};

/// A member's answer to the service `arrange`.
struct HousemateReport {
  models::Housemate facts;
  bool leaves_choice = false;
  bool is_measuring = false;
  PartProgress progress = {};
  std::string order = {};  ///< as JSON
  bool is_asleep = false;  ///< as the asking node sees it
};

struct ArrangementsView {
  bool measuring = false;  ///< the offers are missing until all speeds are known
  std::optional<models::Arrangement> present = {};
  std::vector<models::Arrangement> offers = {};
  std::optional<models::Arrangement> chosen = {};  ///< the last one
  std::vector<PartProgress> progress = {};         ///< of that
};

[[nodiscard]] std::string to_json(const ArrangementsView& view);
[[nodiscard]] ArrangementsView read_arrangements(std::string_view json);
[[nodiscard]] std::string to_json(const ArrangementOrder& order);
/// Returns no order if the text is invalid, or would download anything outside the catalogue.
[[nodiscard]] ArrangementOrder read_order(std::string_view json);
[[nodiscard]] boost::json::object report_answer(const HousemateReport& report);
[[nodiscard]] HousemateReport read_report(const boost::json::object& answer);

/// Returns lines for a terminal: what one gets, and who does what.
[[nodiscard]] std::string arrangement_text(const models::Arrangement& plan);
/// Returns a line without its end, which changes with each tenth of a download.
[[nodiscard]] std::string progress_text(const PartProgress& progress);

}  // namespace murmur::daemon
