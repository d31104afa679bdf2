#include "api/chat/member_job.h"

#include <algorithm>
#include <array>
#include <memory>
#include <utility>

#include "api/chat/chat_chunk.h"
#include "api/json/json_members.h"
#include "api/ollama/ollama.h"
#include "base/overloaded.h"
#include "base/text.h"

namespace murmur::openai {
namespace {

constexpr auto kOfferMembers = [](auto& offer, const auto& member) {
  member("name", offer.name);
  member("aliases", offer.aliases);
  member("digest", offer.digest);
  member("kind", offer.kind);
  member("family", offer.family);
  member("quant", offer.quant);
  member("bytes", offer.bytes);
  member("memory_bytes", offer.memory_bytes);
  member("parameters", offer.parameters);
  member("modified", offer.modified_s);
  member("context_tokens", offer.context_tokens);
  member("width", offer.width);
  member("slots", offer.slots);
  member("tools", offer.takes_tools);
  member("thinks", offer.thinks);
  member("sees", offer.sees);
  member("fills_gaps", offer.fills_gaps);
  member("ollama", offer.is_at_ollama);
  member("own", offer.is_own);
  member("loaded", offer.is_loaded);
  member("fits_beside", offer.fits_beside);
  member("gpu", offer.on_gpu);
  member("gpu_bytes", offer.gpu_bytes);
  member("jobs", offer.jobs);
  member("expires_in_ms", offer.expires_in);
};

constexpr auto kPieceMembers = [](auto& piece, const auto& member) {
  member("text", piece.text);
  member("reasoning", piece.reasoning);
  member("tokens", piece.tokens);
  member("event_name", piece.event_name);
  member("choice", piece.choice);
  member("prefill", piece.prefill, [](auto& prefill, const auto& inner) {
    inner("processed", prefill.processed);
    inner("total", prefill.total);
    inner("seconds_left", prefill.seconds_left);
  });
};

constexpr auto kCutMembers = [](auto& truncated, const auto& member) {
  member("cut_messages", truncated.messages);
  member("cut_tokens", truncated.tokens);
  member("cut_tools", truncated.tools);
};

Failure failure_in(const Field& line) {
  const unsigned status = line["status"].count(400, 599).value_or(502);
  Failure failure = to_failure(status, line["failure"].json(), "");
  failure.retry_after = from_seconds(line["retry_after"].number(0, 3600).value_or(0));
  if (line["said"].is_object()) {
    failure.said = std::make_shared<const EngineReply>(EngineReply{status, line["said"].json()});
  }
  return failure;
}

prompt::Delta piece_in(const Field& line) {
  prompt::Delta piece;
  kPieceMembers(piece, MemberReader{line});
  kCutMembers(piece.truncated, MemberReader{line});
  const auto event = line["event"].text();
  if (!event) { return piece; }
  piece.event = std::make_shared<const std::string>(*event);
  if (event->find("\"top_logprobs\"") == event->npos) { return piece; }
  if (auto chunk = parse_chunk(*event)) { piece.odds = std::move(chunk->odds); }
  return piece;
}

}  // namespace

std::string offers_json(const std::vector<wire::ModelOffer>& offers) {
  JsonWriter out;
  MemberWriter{out.begin_object()}("models", offers, kOfferMembers);
  return out.end_object().take();
}

std::vector<wire::ModelOffer> read_offers(std::string_view json) {
  constexpr std::size_t kNameBytesMax = 256;
  JsonReader reader(json, {.values = 50'000});
  std::vector<wire::ModelOffer> offers;
  MemberReader{reader.root()}("models", offers, kOfferMembers);
  std::erase_if(offers, [](const wire::ModelOffer& it) {
    return it.name.empty() || it.name.size() > kNameBytesMax || printable(it.name) != it.name;
  });
  return offers;
}

std::string job_text(const NamedJob& job) {
  JsonWriter out;
  out.begin_object().member("model", job.model);
  if (const auto* const propose = std::get_if<wire::Propose>(&job.work)) {
    out.member("choices", prompt::generations_in(propose->form));
    out.member("background", propose->is_background);
    return out.end_object().take() + '\n' + proposal_body(*propose);
  }
  const auto& plain = std::get<prompt::PlainGeneration>(job.work);
  const PlainRequest& request = *plain.request;
  out.member("path", request.path).member("think", request.needs_thoughts);
  out.member("background", plain.is_background);
  if (request.keep_alive) { out.member("keep_alive", to_seconds(*request.keep_alive)); }
  return out.end_object().take() + '\n' + request.body;
}

Result<NamedJob, ApiError> read_job(std::string_view text, FormatOfPath format_of) {
  const std::size_t line_end = std::min(text.find('\n'), text.size());
  JsonReader reader(text.substr(0, line_end), {});
  const Field head = reader.root();
  std::string model(head["model"].text().value_or(""));
  const auto choices = head["choices"].count(1, prompt::kChoicesMax).value_or(1);
  const auto keep_alive = keep_alive_in(head);
  if (!keep_alive) { return keep_alive.error(); }
  if (const auto& problem = reader.problem()) { return ApiError{.message = problem->message}; }
  text = trimmed(text.substr(line_end));
  RequestBody body(text);
  if (const auto path = head["path"].text()) {
    const std::optional<ApiFormat> format = format_of(*path);
    if (!format) { return ApiError{.message = "path: members cannot use this route"}; }
    const auto asked = body.head(*format);
    if (!asked) { return asked.error(); }
    prompt::PlainGeneration plain = wrapped({std::string(text), *format, std::string(*path),
                                             head["think"].boolean().value_or(false), *keep_alive},
                                            asked->generations);
    plain.is_background = head["background"].boolean().value_or(false);
    plain.is_for_member = true;
    return NamedJob{std::move(model), std::move(plain)};
  }
  auto asked = body.chat(true);
  if (!asked) { return asked.error(); }
  prompt::ChatGeneration& chat = asked->chat;
  chat.prompt.proposals = asked->murmur.proposals;
  chat.is_background = head["background"].boolean().value_or(false);
  if (choices > 1) {
    prompt::AnswerForm form = chat.form ? *chat.form : prompt::AnswerForm();
    form.choices = choices;
    chat.form = std::make_shared<const prompt::AnswerForm>(std::move(form));
  }
  return NamedJob{std::move(model), as_proposal(chat)};
}

wire::Propose as_proposal(const prompt::ChatGeneration& chat) {
  return {.run = {},
          .prompt = chat.prompt,
          .sampling = chat.sampling,
          .time_left = std::chrono::hours(24),
          .is_answer = true,
          .form = chat.form,
          .is_background = chat.is_background,
          .custody = chat.custody};
}

std::string news_line(const JobNews& news) {
  JsonWriter out;
  const MemberWriter member{out.begin_object()};
  std::visit(Overloaded{
                 [&](const prompt::Delta& piece) {
                   kPieceMembers(piece, member);
                   if (piece.truncated.any()) { kCutMembers(piece.truncated, member); }
                   if (piece.event) { member("event", *piece.event); }
                 },
                 [&](const moa::Progress& progress) { member("loading", progress.loading); },
                 [&](const prompt::GenerationEnd& end) {
                   out.key("end").raw(report_chunk({}, end));
                   kCutMembers(end.truncated, member);
                 },
                 [&](const Failure& failure) {
                   const ApiError error = to_api_error(failure);
                   out.key("failure").raw(to_json(error));
                   member("status", failure.said ? failure.said->status : error.status);
                   member("retry_after", to_seconds(failure.retry_after));
                   if (!failure.said) { return; }
                   out.key("said").raw(JsonReader(failure.said->body, {}).root().json());
                 },
             },
             news);
  return out.end_object().take() + '\n';
}

JobNews read_news(std::string_view line) {
  JsonReader reader(line, {});
  const Field root = reader.root();
  if (root["failure"].exists()) { return failure_in(root); }
  if (const auto loading = root["loading"].boolean()) {
    return moa::Progress{.layer = 0, .loading = *loading};
  }
  if (!root["end"].exists()) {
    prompt::Delta piece = piece_in(root);
    if (!reader.problem() && piece.event_name == printable(piece.event_name)) { return piece; }
  } else if (auto chunk = parse_chunk(root["end"].json()); chunk && chunk->report) {
    kCutMembers(chunk->report->truncated, MemberReader{root});
    return *chunk->report;
  }
  return Failure{FailureKind::EngineFailed, "its answer is not valid"};
}

}  // namespace murmur::openai
