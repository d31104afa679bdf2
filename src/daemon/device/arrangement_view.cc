#include "daemon/device/arrangement_view.h"

#include <spdlog/fmt/fmt.h>

#include <algorithm>
#include <array>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <map>
#include <type_traits>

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
  member("first_model", plan.first_model);
  member("first_download_bytes", plan.first_download_bytes);
  member("parts", plan.parts, kPartMembers);
};

/// In the order of Step.
constexpr auto kStepNames = std::to_array<std::string_view>(
    {"waits", "downloads", "ready", "loads", "done", "failed", "away", "owner"});

std::string name_of(Step step) {
  return std::string(kStepNames.at(static_cast<std::size_t>(step)));
}

constexpr auto kProgressMembers = [](auto& progress, const auto& member) {
  member("device", progress.device);
  std::string step = name_of(progress.step);
  member("step", step);
  if constexpr (!std::is_const_v<std::remove_reference_t<decltype(progress)>>) {
    const auto* const found = std::ranges::find(kStepNames, step);
    progress.step = found == kStepNames.end() ? Step::Waits : Step(found - kStepNames.begin());
  }
  member("file", progress.file);
  member("percent", progress.percent);
  member("error", progress.error);
  member("file_bytes", progress.bytes);  // in a report, "bytes" is the device's memory
};

constexpr auto kOwnModelMembers = [](auto& own, const auto& member) {
  member("model", own.model);
  member("label", own.label);
  member("program", own.program);
  member("bytes", own.bytes);
  member("tokens_per_s", own.tokens_per_s);
  member("obstacle", own.obstacle);
};

constexpr auto kArrangementsMembers = [](auto& view, const auto& member) {
  member("measuring", view.measuring);
  member("present", view.present, kArrangementMembers);
  member("offers", view.offers, kArrangementMembers);
  member("chosen", view.chosen, kArrangementMembers);
  member("progress", view.progress, kProgressMembers);
  member("reason", view.reason);
  member("own_models", view.own_models, kOwnModelMembers);
  member("hub_error", view.hub_error);
};

constexpr auto kOrderMembers = [](auto& order, const auto& member) {
  member("number", order.number);
  kArrangementMembers(order.plan, member);
  member("named", order.is_named);
  member("offered", order.is_offered);
  member("cancelled", order.is_cancelled);
  member("languages", order.languages);
};

constexpr auto kRecordMembers = [](auto& record, const auto& member) {
  kOrderMembers(record.order, member);
  member("done", record.is_done);
  member("stopped", record.is_stopped);
  member("failures", record.failures);
  member("wasted", record.wasted);
  member("used", record.used);
  member("former_model", record.former_model);
};

constexpr auto kFigureMembers = [](auto& model, const auto& member) {
  member("name", model.name);
  member("quant", model.quant);
  member("bytes", model.file_bytes);
  member("projector_bytes", model.projector_bytes);
  member("parameters", model.parameters);
  member("architecture", model.dimensions.architecture);
  member("layers", model.dimensions.layers);
  member("width", model.dimensions.width);
  member("vocabulary", model.dimensions.vocabulary);
  member("cache_bytes", model.dimensions.cache_bytes);
  member("attention", model.dimensions.attention);
  member("own_output", model.dimensions.has_own_output);
  member("read_share", model.dimensions.read_share);
  member("lookup_bytes", model.dimensions.lookup_bytes);
  member("state_bytes", model.dimensions.state_bytes);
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
  member("lends_to", report.facts.lends_to);
  member("lent_layers", report.facts.lent_layers);
  member("own_models", report.facts.own_models, kFigureMembers);
  member("catalogue", report.facts.catalogue);
  member("unwanted", report.facts.unwanted);
  member("flags", report.flags);
  member("failed", report.failed);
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

std::string to_json(const Order& order) { return members_to_json(order, kOrderMembers); }

std::string to_json(const arranging::Follower::Record& record) {
  return members_to_json(record, [](auto& it, const auto& member) {
    kRecordMembers(it, member);
    member("has_all_files", true);
  });
}

arranging::Follower::Record read_record(std::string_view json) {
  auto record = members_from_json<arranging::Follower::Record>(json, kRecordMembers);
  const models::Arrangement& plan = record.order.plan;
  if (plan.parts.empty() && !record.order.is_cancelled) { return {}; }
  // Figures could change in their last digit on the way, so they decide no tie.
  record.order.tie_break = members_to_json(Order{0, {plan.model, plan.parts}}, kOrderMembers);
  return record;
}

arranging::Follower::Record read_stored_record(std::string_view json) {
  arranging::Follower::Record record = read_record(json);
  if (openai::JsonReader(json, {.values = 100'000}).root()["has_all_files"].exists()) {
    return record;
  }
  // Release 7efe4820 stored these files, and those of an owner's catalogue, only as a part's model.
  constexpr std::array kLeftOut{"lfm3-1.7b",      "minicpm5-2b", "gemma-4-12b-it",
                                "gemma-4-26b-it", "qwen3.8-27b", "qwen3.6-35b-a3b"};
  for (models::Part& part : record.order.plan.parts) {
    for (const std::string& file : {part.model, part.guesser}) {
      const models::KnownModel* const known = models::find_known(file);
      if (known != nullptr && (known->is_owners || std::ranges::count(kLeftOut, file) > 0)) {
        part.files.push_back(file);
      }
    }
  }
  return read_record(to_json(record));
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
  const std::string json = boost::json::serialize(answer);
  auto report = members_from_json<HousemateReport>(json, kHousemateMembers);
  if (answer.contains("error_coded")) {
    openai::JsonReader reader(json, {.values = 100'000});
    report.progress.error = openai::read_sentence(reader.root()["error_coded"]);
  }
  std::erase_if(report.facts.own_models, [](const models::KnownModel& it) {
    constexpr std::uint32_t kLayersMax = 512;
    return it.dimensions.layers > kLayersMax || it.dimensions.read_share <= 0 ||
           it.dimensions.read_share > 1;
  });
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
  std::string text = printable(plan.model);
  if (plan.tokens_per_s > 0) {
    text += fmt::format(", {:.1f} words a second, {:.0f} s to read a page",
                        plan.tokens_per_s * models::kWordsPerToken, std::max(plan.page_s, 1.0));
  }
  if (const double ten = plan.ten_pages_s; ten > 0) {
    text += ten < 90 ? fmt::format(", {:.0f} s for ten", std::max(ten, 1.0))
                     : fmt::format(", {:.0f} min for ten", ten / 60);
  }
  if (plan.download_bytes > 0) { text += ", downloads " + rounded_up_size(plan.download_bytes); }
  if (!plan.first_model.empty()) {
    const std::uint64_t first = plan.first_download_bytes;
    text += "\n  first " + printable(plan.first_model) + " answers" +
            (first > 0 ? ", after " + rounded_up_size(first) : "") + "; " + printable(plan.model) +
            " follows, with " + rounded_up_size(plan.download_bytes - first);
  }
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

std::string own_models_text(const std::vector<OwnModelView>& models, bool is_choice) {
  std::string text = models.empty() ? "" : "Your own models:\n";
  for (std::size_t number = 1; const OwnModelView& it : models) {
    std::string line = it.label + (it.program.empty() ? "" : " (" + it.program + ")");
    if (it.tokens_per_s > 0) {
      line += fmt::format(", {}, {:.1f} words a second", rounded_up_size(it.bytes),
                          it.tokens_per_s * models::kWordsPerToken);
    } else {
      line += it.obstacle.empty() ? " does not fit" : " cannot load: " + it.obstacle;
    }
    const std::string mark = is_choice && it.tokens_per_s > 0 ? std::to_string(number++) : "-";
    text += fmt::format("{:>3} {}\n", mark, printable(line));
  }
  return text;
}

std::string progress_text(const Progress& progress) {
  std::string line = progress.device + " " + arrangement_words(name_of(progress.step));
  if (!progress.file.empty()) { line += " " + progress.file; }
  if (progress.step == Step::Downloads) {
    line += fmt::format(": {}%", progress.percent / 10 * 10);
  }
  return printable(progress.error.empty() ? line : line + ": " + progress.error.text());
}

}  // namespace murmur::daemon
