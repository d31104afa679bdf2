#include "lending/bulk_messages.h"

#include <boost/json/parse.hpp>
#include <utility>

#include "api/json/sentence_json.h"
#include "base/printable.h"
#include "base/say.h"

namespace murmur::lending {
namespace {

constexpr std::size_t kReasonBytesMax = 2000;

Sentence bounded_reason(const Sentence& reason) {
  const std::string safe = printable(std::string_view(reason).substr(0, kReasonBytesMax));
  return safe == reason.text() ? reason : Sentence(safe);
}

}  // namespace

std::optional<boost::json::object> read_greeting(std::string_view payload) {
  boost::system::error_code ec;
  boost::json::value parsed = boost::json::parse(payload, ec);
  if (ec || !parsed.is_object()) { return std::nullopt; }
  return std::move(parsed.get_object());
}

std::string end_payload(const Sentence& reason) {
  if (reason.empty()) { return ""; }
  openai::JsonWriter out;
  openai::write_sentence(out.begin_object().key("reason"), bounded_reason(reason));
  return out.end_object().take();
}

std::string end_payload(Refusal refusal) {
  return refusal == Refusal::Busy ? R"({"refusal":"busy"})" : R"({"refusal":"unknown_service"})";
}

Sentence read_end(std::string_view payload, const std::string& sender) {
  if (payload.empty()) { return {}; }
  openai::JsonReader reader(payload, {});
  const auto refusal = reader.root().child("refusal").text();
  if (refusal == "busy") { return say("bulk_busy", sender); }
  if (refusal == "unknown_service") { return say("bulk_unknown_service", sender); }
  const Sentence reason = openai::read_sentence(reader.root().child("reason"));
  return reason.empty() ? say("bulk_broke", sender) : bounded_reason(reason);
}

}  // namespace murmur::lending
