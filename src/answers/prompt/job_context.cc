#include "answers/prompt/job_context.h"

#include <cstdint>
#include <optional>
#include <type_traits>

#include "base/encoding.h"
#include "base/mime.h"
#include "base/numbers.h"

namespace murmur::prompt {
namespace {

/// Calls `visit` with the name of each field, and with that field of each context.
void each_field(const auto& visit, auto&... contexts) {
  visit("audience", contexts.custody.audience...);
  visit("asker", contexts.custody.asker...);
  visit("owner", contexts.custody.owner...);
  visit("key", contexts.custody.has_key...);
  visit("outside", contexts.custody.may_leave_home...);
  visit("sources", contexts.custody.sources...);
  visit("only", contexts.custody.only...);
  visit("partners", contexts.helpers.partners...);
  visit("guessers", contexts.helpers.guessers...);
  visit("holders", contexts.helpers.holders...);
  visit("writer", contexts.helpers.writer...);
  visit("background", contexts.is_background...);
}

using DeviceNames = std::optional<std::vector<std::string>>;

std::string field_text(auto number) { return std::to_string(static_cast<std::uint64_t>(number)); }
std::string field_text(const Sources& sources) { return sources.to_text(); }
std::string field_text(const DeviceNames& names) {
  std::string text;
  for (const std::string& it : *names) { text += to_base64(it) + ','; }
  return text;
}
std::string field_text(const Tickets& tickets) {
  std::string text = to_base64(tickets.place);
  for (const std::string& it : tickets.words) { text += ',' + it; }
  return text;
}

template <class Number>
void read_field(std::string_view text, Number& into) {
  const std::uint64_t most = std::is_same_v<Number, Audience> ? 3
                             : std::is_same_v<Number, Asker>  ? 2
                                                              : UINT64_MAX;
  if (const auto read = as_number_within<std::uint64_t>(text, 0, most)) {
    into = static_cast<Number>(*read);
  }
}
void read_field(std::string_view text, Sources& into) { into = Sources::from_text(text); }
void read_field(std::string_view text, DeviceNames& into) {
  for (into.emplace(); !text.empty();) {
    into->push_back(from_base64(take_before(text, ",")).value_or(""));
  }
}
void read_field(std::string_view text, Tickets& into) {
  into.place = from_base64(take_before(text, ",")).value_or("");
  while (!text.empty()) { into.words.emplace_back(take_before(text, ",")); }
}

}  // namespace

std::string to_header(const JobContext& context) {
  const JobContext usual;
  std::string text;
  const auto write = [&](const std::string& name, const auto& value, const auto& its_default) {
    if (value != its_default) {
      text += (text.empty() ? "" : " ") + name + '=' + field_text(value);
    }
  };
  each_field(write, context, usual);
  return text;
}

JobContext context_from(std::string_view header) {
  JobContext context;
  while (!header.empty()) {
    std::string_view value = take_before(header, " ");
    const std::string_view named = take_before(value, "=");
    const auto read = [&](std::string_view name, auto& field) {
      if (name == named) { read_field(value, field); }
    };
    each_field(read, context);
  }
  return context;
}

}  // namespace murmur::prompt
