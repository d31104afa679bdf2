#include "daemon/device/arrangement_view.h"

#include <spdlog/fmt/fmt.h>

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <map>

#include "api/json/json_members.h"
#include "base/byte_text.h"
#include "base/text.h"
#include "lending/borrower.h"

namespace murmur::daemon {
namespace {

constexpr auto kPartMembers = [](auto& part, const auto& member) {
  member("device", part.device);
  member("roles", part.roles);
  member("model", part.model);
  member("guesser", part.guesser);
  member("files", part.files);
  member("layers", part.layers);
  member("lent_bytes", part.lent_bytes);
  member("while_asleep", part.while_asleep);
  member("command", part.command);
};

constexpr auto kArrangementMembers = [](auto& plan, const auto& member) {
  member("model", plan.model);
  member("recommended", plan.is_recommended);
  member("tokens_per_s", plan.tokens_per_s);
  member("page_s", plan.page_s);
  member("ten_pages_s", plan.ten_pages_s);
  member("download_bytes", plan.download_bytes);
  member("parts", plan.parts, kPartMembers);
};

constexpr auto kProgressMembers = [](auto& progress, const auto& member) {
  member("device", progress.device);
  member("step", progress.step);
  member("file", progress.file);
  member("percent", progress.percent);
  member("error", progress.error);
};

constexpr auto kArrangementsMembers = [](auto& view, const auto& member) {
  member("measuring", view.measuring);
  member("present", view.present, kArrangementMembers);
  member("offers", view.offers, kArrangementMembers);
  member("chosen", view.chosen, kArrangementMembers);
  member("progress", view.progress, kProgressMembers);
};

constexpr auto kOrderMembers = [](auto& order, const auto& member) {
  member("number", order.number);
  kArrangementMembers(order.plan, member);
  member("named", order.is_named);
  member("done", order.is_done);
};

constexpr auto kHousemateMembers = [](auto& report, const auto& member) {
  member("memory_bytes", report.facts.memory_bytes);
  member("disk_bytes", report.facts.disk_bytes);
  member("tokens", report.facts.tokens);
  member("lendable_bytes", report.facts.lendable_bytes);
  member("lend_limit", report.facts.lend_limit);
  member("helps", report.facts.helps);
  member("keeps_model", report.facts.keeps_model);
  member("model", report.facts.model);
  member("has_guesser", report.facts.has_guesser);
  member("stored", report.facts.stored);
  member("refuses_guesses", report.facts.refuses_guesses);
  member("leaves_choice", report.leaves_choice);
  member("measuring", report.is_measuring);
  member("order", report.order);
  kProgressMembers(report.progress, member);
};

std::string members_to_json(const auto& object, const auto& members) {
  openai::JsonWriter out;
  openai::MemberWriter{out}.write_object(object, members);
  return out.take();
}

template <class Object>
Object members_from_json(std::string_view json, const auto& members) {
  openai::JsonReader reader(json, {.values = 100'000});
  Object object;
  members(object, openai::MemberReader{reader.root()});
  return object;
}

/// Returns the words for a role or a step.
std::string arrangement_words(const std::string& code) {
  const std::map<std::string, std::string> words{
      {"write", "writes"},           {"guess", "guesses ahead"},
      {"read", "reads along"},       {"lend", "lends memory"},
      {"search", "searches"},        {"take_over", "can take over"},
      {"waits", "waits for"},        {"ready", "waits for its turn to load"},
      {"failed", "has failed with"}, {"away", "is away, and goes on when it is back"},
      {"done", "is ready"},          {"owner", "needs its owner's command"}};
  return words.contains(code) ? words.at(code) : code;
}

}  // namespace

std::string to_json(const ArrangementsView& view) {
  return members_to_json(view, kArrangementsMembers);
}

ArrangementsView read_arrangements(std::string_view json) {
  return members_from_json<ArrangementsView>(json, kArrangementsMembers);
}

std::string to_json(const ArrangementOrder& order) { return members_to_json(order, kOrderMembers); }

ArrangementOrder read_order(std::string_view json) {
  auto order = members_from_json<ArrangementOrder>(json, kOrderMembers);
  for (const models::Part& part : order.plan.parts) {
    if (!std::ranges::all_of(part.files, models::find_known)) { return {}; }
  }
  return order.plan.parts.empty() ? ArrangementOrder() : order;
}

boost::json::object report_answer(const HousemateReport& report) {
  const split::Device& device = report.facts.device;
  boost::json::object answer = lending::offer_answer({device.bytes, device.speeds});
  const boost::json::value rest = boost::json::parse(members_to_json(report, kHousemateMembers));
  for (const auto& it : rest.as_object()) { answer[it.key()] = it.value(); }
  if (const auto& card = device.card) {
    answer[card->shares_memory ? "integrated_gpu" : "gpu"] =
        lending::offer_answer({card->bytes, card->speeds});
  }
  return answer;
}

HousemateReport read_report(const boost::json::object& answer) {
  auto report =
      members_from_json<HousemateReport>(boost::json::serialize(answer), kHousemateMembers);
  const lending::Offer own = lending::read_offer(answer);
  report.facts.device = {"", own.bytes, own.speeds};
  for (const bool shares : {false, true}) {
    const boost::json::value* const gpu = answer.if_contains(shares ? "integrated_gpu" : "gpu");
    if (gpu == nullptr || !gpu->is_object()) { continue; }
    const lending::Offer it = lending::read_offer(gpu->get_object());
    report.facts.device.card = {.bytes = it.bytes, .speeds = it.speeds, .shares_memory = shares};
  }
  return report;
}

std::string arrangement_text(const models::Arrangement& plan) {
  constexpr double kWordsPerToken = 0.75;
  std::string text = printable(plan.model);
  if (plan.tokens_per_s > 0) {
    text += fmt::format(", {:.1f} words a second, {:.0f} s to read a page",
                        plan.tokens_per_s * kWordsPerToken, std::max(plan.page_s, 1.0));
  }
  if (const double ten = plan.ten_pages_s; ten > 0) {
    text += ten < 90 ? fmt::format(", {:.0f} s for ten", std::max(ten, 1.0))
                     : fmt::format(", {:.0f} min for ten", ten / 60);
  }
  if (plan.download_bytes > 0) { text += ", downloads " + rounded_up_size(plan.download_bytes); }
  for (const models::Part& part : plan.parts) {
    const bool is_last = &part == &plan.parts.back();
    std::string line = part.device + " (" + (part.model.empty() ? "no model" : part.model) +
                       (part.guesser.empty() ? "" : " and " + part.guesser) + ")";
    for (const std::string& role : part.roles) {
      line += (&role == part.roles.data() ? " " : ", ") + arrangement_words(role);
    }
    if (part.layers > 0) { line += fmt::format("; {} layers", part.layers); }
    text += (is_last ? "\n  └─ " : "\n  ├─ ") + printable(line);
    const std::string under = is_last ? "\n       " : "\n  │    ";
    if (plan.parts.size() > 1 && part.while_asleep != plan.model) {
      text += under + "while it sleeps, " +
              (part.while_asleep.empty() ? "nothing" : printable(part.while_asleep)) + " answers";
    }
    if (!part.command.empty()) { text += under + "start it with: " + printable(part.command); }
  }
  return text + "\n";
}

std::string progress_text(const PartProgress& progress) {
  std::string line = progress.device + " " + arrangement_words(progress.step);
  if (!progress.file.empty()) { line += " " + progress.file; }
  if (progress.step == "downloads") { line += fmt::format(": {}%", progress.percent / 10 * 10); }
  return printable(progress.error.empty() ? line : line + ": " + progress.error.text());
}

}  // namespace murmur::daemon
