#include "lab/eval/trial.h"

#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value_to.hpp>
#include <stdexcept>

#include "lab/eval/judge.h"

namespace murmur::eval {
namespace {

namespace json = boost::json;

constexpr std::string_view kNodePrefix = "node-";

/// Throws if this is not the name of a node.
std::uint32_t node_index(const std::string& name) {
  return static_cast<std::uint32_t>(std::stoul(name.substr(kNodePrefix.size()))) - 1;
}

/// Older records have neither member.
void read_variant(const json::object& object, Setting& setting) {
  if (const json::value* const samples = object.if_contains("samples")) {
    setting.samples = json::value_to<std::uint32_t>(*samples);
  }
  if (const json::value* const name = object.if_contains("aggregator")) {
    const auto aggregator = moa::aggregator_from(json::value_to<std::string>(*name));
    if (!aggregator) { throw std::invalid_argument("its aggregator is unknown"); }
    setting.aggregator = *aggregator;
  }
}

Trial trial_from(const json::object& object) {
  Trial trial;
  const auto number = [&object](const char* key) {
    return json::value_to<std::uint64_t>(object.at(key));
  };
  const auto text = [&object](const char* key) {
    return json::value_to<std::string>(object.at(key));
  };
  const auto strategy = moa::strategy_from(text("plan"));
  if (!strategy) { throw std::invalid_argument("its plan is unknown"); }
  trial.key.setting.strategy = *strategy;
  trial.key.setting.layers = static_cast<std::uint32_t>(number("layers"));
  trial.key.setting.fan_out = static_cast<std::uint32_t>(number("fan_out"));
  read_variant(object, trial.key.setting);
  trial.key.node = node_index(text("node"));
  trial.key.repeat = static_cast<std::uint32_t>(number("repeat"));
  trial.key.question = text("question");
  trial.answer = text("answer");
  trial.path = text("path");
  trial.error = text("error");
  trial.latency_s = json::value_to<double>(object.at("latency_s"));
  trial.queue_wait_s = json::value_to<double>(object.at("queue_wait_s"));
  if (object.contains("texts")) { trial.texts = number("texts"); }  // older records lack it
  trial.tokens = number("tokens");
  trial.bytes = number("bytes");
  trial.missing_proposals = number("missing_proposals");
  return trial;
}

}  // namespace

std::string node_name(std::uint32_t index) {
  return std::string(kNodePrefix) + std::to_string(index + 1);
}

bool is_right(const Trial& trial, const Question& question) {
  return trial.error.empty() && is_right(trial.answer, question);
}

std::string to_json_line(const Trial& trial, const Question& question) {
  json::value expected;
  json::value read_as;
  json::value right;
  if (question.is_graded()) {
    expected = json::array(question.accepted.begin(), question.accepted.end());
    if (question.answer) { expected = *question.answer; }
    read_as = read_answer(trial.answer, question);
    right = is_right(trial, question);
  }
  return json::serialize(json::object{{"plan", trial.key.setting.strategy.name},
                                      {"layers", trial.key.setting.layers},
                                      {"fan_out", trial.key.setting.fan_out},
                                      {"samples", trial.key.setting.samples},
                                      {"aggregator", to_string(trial.key.setting.aggregator)},
                                      {"node", node_name(trial.key.node)},
                                      {"repeat", trial.key.repeat},
                                      {"question", trial.key.question},
                                      {"skill", question.skill},
                                      {"expected", expected},
                                      {"answer", trial.answer},
                                      {"read_as", read_as},
                                      {"right", right},
                                      {"path", trial.path},
                                      {"error", trial.error},
                                      {"latency_s", trial.latency_s},
                                      {"queue_wait_s", trial.queue_wait_s},
                                      {"texts", trial.texts},
                                      {"tokens", trial.tokens},
                                      {"bytes", trial.bytes},
                                      {"missing_proposals", trial.missing_proposals}});
}

Result<Trial> parse_trial(std::string_view json_line) {
  boost::system::error_code error;
  const json::value value = json::parse(json_line, error);
  if (error || !value.is_object()) { return Error{"is not a JSON object"}; }
  try {
    return trial_from(value.get_object());
  } catch (const std::exception& wrong) {  // Boost.JSON's way to say that a member is not there
    return Error{std::string("is not a trial: ") + wrong.what()};
  }
}

}  // namespace murmur::eval
