#include "server/kept/response_log.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "base/say.h"

namespace murmur::http {
namespace {

constexpr std::string_view kCreatedEvent = "response.created";
constexpr std::string_view kProgressEvent = "response.in_progress";
constexpr std::string_view kFailedEvent = "response.failed";
constexpr std::string_view kIncompleteEvent = "response.incomplete";
/// For the node's own JSON, whose size is bounded where it is made.
constexpr openai::JsonReader::Limits kOwnJsonLimits{
    .depth = 128, .values = std::numeric_limits<std::size_t>::max()};

std::string numbered_event(std::string_view json, std::size_t number) {
  return openai::MemberEdit().set("sequence_number", std::to_string(number)).apply(json);
}

}  // namespace

ResponseLog::ResponseLog(std::string object, std::vector<jobs::ResponseEvent> stored)
    : object_(std::move(object)),
      events_(std::move(stored)) {
  for (const jobs::ResponseEvent& event : events_) { bytes_ += event.json.size(); }
  if (events_.empty()) {
    append_object(kCreatedEvent, object_);
    append_object("response.queued", object_);
  }
  handed_out_ = events_.size();
}

bool ResponseLog::has_begun() const {
  return std::ranges::any_of(
      events_, [](const jobs::ResponseEvent& event) { return event.name == kProgressEvent; });
}

void ResponseLog::begin_attempt() {
  for (; events_.size() > handed_out_; events_.pop_back()) { bytes_ -= events_.back().json.size(); }
  if (!has_begun()) { append_object(kProgressEvent, with_status(object_, "in_progress")); }
  first_output_ = events_.size();
  while (events_[first_output_ - 1].name != kProgressEvent) { --first_output_; }
  next_output_ = first_output_;
}

void ResponseLog::add(std::string_view name, std::string_view json, std::int64_t now_s) {
  const bool is_own = name == kCreatedEvent || name == kProgressEvent || name == kFailedEvent ||
                      name == kErrorEvent;
  if (is_own || has_ended()) { return; }
  if (next_output_ < events_.size()) {
    if (events_[next_output_].json == numbered_event(json, next_output_)) {
      ++next_output_;
      return;
    }
    begin_again();
  }
  const bool is_last = name == "response.completed" || name == kIncompleteEvent;
  append(name, is_last ? conclude(json, now_s) : std::string(json));
  next_output_ = events_.size();
}

void ResponseLog::begin_again() {
  append(kErrorEvent, error_event({.message = say("response_restarted", events_.size()),
                                   .type = "server_error",
                                   .code = "response_restarted"}));
  const std::string running = with_status(object_, "in_progress");
  append_object(kCreatedEvent, running);
  append_object(kProgressEvent, running);
  for (std::size_t i = std::exchange(first_output_, events_.size()); i < next_output_; ++i) {
    const jobs::ResponseEvent repeated = events_[i];  // append() may move the original
    append(repeated.name, repeated.json);
  }
}

std::string ResponseLog::conclude(std::string_view json, std::int64_t now_s) {
  openai::JsonReader accepted(object_, kOwnJsonLimits);
  openai::JsonReader event(json, kOwnJsonLimits);
  const openai::Field response = event.root()["response"];
  const bool is_complete = response["status"].text() == "completed";
  // It is missing only if an engine's JSON in it is nested too deeply.
  final_object_ = openai::MemberEdit()
                      .set("background", "true")
                      .set("created_at", accepted.root()["created_at"].json())
                      .set("completed_at", is_complete ? std::to_string(now_s) : "null")
                      .apply(response.exists() ? response.json() : with_status(object_, "failed"));
  return openai::MemberEdit().set("response", final_object_).apply(json);
}

void ResponseLog::fail(const openai::ApiError& error) {
  if (has_ended()) { return; }
  // OpenAI's types allow few codes here. The event after it has the node's own.
  openai::JsonWriter reason;
  reason.begin_object().member("code", error.status < 500 ? "invalid_prompt" : "server_error");
  reason.member("message", error.message.text()).end_object();
  final_object_ =
      openai::MemberEdit().set("error", reason.take()).apply(with_status(object_, "failed"));
  append_object(kFailedEvent, final_object_);
  append(kErrorEvent, error_event(error));
}

void ResponseLog::cancel() {
  if (has_ended()) { return; }
  final_object_ = with_status(object_, "cancelled");
  append_object(kIncompleteEvent, final_object_);  // OpenAI's API has no event for it
}

jobs::EventRange ResponseLog::hand_out(std::size_t first) {
  handed_out_ = events_.size();
  const auto number = static_cast<std::int64_t>(first);
  return {.first = number, .events = {events_.begin() + number, events_.end()}};
}

void ResponseLog::append(std::string_view name, std::string_view json) {
  events_.push_back({std::string(name), numbered_event(json, events_.size())});
  bytes_ += events_.back().json.size();
}

void ResponseLog::append_object(std::string_view name, std::string_view object) {
  openai::JsonWriter out;
  out.begin_object().member("type", name).key("response").raw(object).end_object();
  append(name, out.take());
}

std::string queued_object(std::string_view empty_response) {
  return openai::MemberEdit()
      .set("background", "true")
      .set("completed_at", "null")
      .set("usage", "null")
      .apply(with_status(empty_response, "queued"));
}

std::string with_status(std::string_view object, std::string_view status) {
  return openai::MemberEdit().set("status", '"' + std::string(status) + '"').apply(object);
}

std::string error_event(const openai::ApiError& error) {
  const auto quoted = [](std::string_view text) { return openai::JsonWriter().value(text).take(); };
  return openai::MemberEdit()
      .set("type", quoted(kErrorEvent))
      .set("code", quoted(error.code))
      .set("message", quoted(error.message.text()))
      .set("param", "null")
      .apply(openai::to_json(error));
}

}  // namespace murmur::http
