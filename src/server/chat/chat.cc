#include "server/chat/chat.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "api/anthropic/messages_blocks.h"
#include "api/attachments/long_input.h"
#include "api/attachments/reading_json.h"
#include "api/chat/chat_request.h"
#include "api/chat/chat_translation.h"
#include "api/chat/member_job.h"
#include "api/chat/plan_options.h"
#include "api/chat/request_fields.h"
#include "api/embeddings/embeddings.h"
#include "api/json/json_writer.h"
#include "api/ollama/ollama.h"
#include "api/streams/answer_assembler.h"
#include "api/streams/answer_writer.h"
#include "server/chat/engine_event.h"
#include "server/chat/engine_routes.h"
#include "server/chat/info.h"
#include "server/chat/model_name.h"

namespace murmur::http {
namespace {

openai::CompletionHead head_of(const ChatPlace& place, std::string model) {
  return {.id = "chatcmpl-" + place.id, .model = std::move(model), .created_s = place.now_s};
}

Response bad_request(std::string message, std::string param) {
  return error_response({.message = std::move(message), .param = std::move(param), .code = {}});
}

/// Returns the plan that a model name stands for.
std::optional<moa::Plan> plan_named(std::string_view model, moa::Plan plan) {
  constexpr std::string_view kPlanPrefix = "murmur:";
  if (model == "murmur") { return plan; }
  if (!model.starts_with(kPlanPrefix)) { return std::nullopt; }
  const auto strategy = moa::strategy_from(model.substr(kPlanPrefix.size()));
  if (!strategy) { return std::nullopt; }
  plan.strategy = *strategy;
  return plan;
}

void narrow(prompt::Custody& custody, prompt::Audience most) {
  custody.audience = std::min(custody.audience, most);
}

/// Returns the devices that a plan needs. A supervisor must not get the text as a helper.
prompt::Audience audience_of(const moa::Plan& plan, const std::string& supervisor) {
  if (plan.layers == 0) { return prompt::Audience::Model; }
  const bool is_supervised = !supervisor.empty() || plan.strategy.name.starts_with("minion");
  return plan.fan_out == 0 || is_supervised ? prompt::Audience::Members : prompt::Audience::Helpers;
}

/// Fixes the custody of a request for this model, with its files. Only a plan may narrow it later.
void settle_custody(const Request& request, bool is_chat, const std::string& model,
                    ChatPlace& place) {
  place.custody = request.custody;
  for (const openai::AttachedFile& file : place.files) {
    if (!file.id.empty()) { place.custody.sources.add(prompt::source_of(file.id)); }
    if (file.stays_here) { narrow(place.custody, prompt::Audience::Device); }
  }
  if (is_chat && model == "local") { narrow(place.custody, prompt::Audience::Device); }
  if (!place.may_travel && !(is_chat && plan_named(model, {}))) {
    narrow(place.custody, prompt::Audience::Model);
  }
}

Result<ActiveChat, Response> start_proposal(const Request& request, const ChatPlace& place) {
  wire::Propose propose;
  const Result<void> headers = wire::decode_headers(request.propose, propose);
  if (!headers) { return bad_request(headers.error().message, ""); }
  auto asked = openai::RequestBody(request.body).chat(place.service->status().sees);
  if (!asked) { return error_response(asked.error()); }
  propose.prompt = {.conversation = std::move(asked->chat.prompt.conversation),
                    .proposals = std::move(asked->murmur.proposals)};
  asked->chat.sampling.siblings = propose.sampling.siblings;  // from its header
  propose.sampling = std::move(asked->chat.sampling);
  propose.form = std::move(asked->chat.form);
  propose.client = place.client;
  propose.custody = request.custody;

  openai::CompletionHead head = head_of(place, std::move(asked->head.model));
  ActiveChat active;
  active.reply = asked->head.stream
                     ? make_proposal_stream(place.out, std::move(head), propose, place.limits)
                     : make_whole(place.out, std::move(head), place.limits);
  active.request = place.service->submit_proposal(std::move(propose), *active.reply);
  return active;
}

/// The API of a client, and the body that it sent if that is not a chat completion.
struct ClientApi {
  openai::ApiFormat api_format = openai::ApiFormat::Chat;
  std::string_view original = {};
  std::size_t quoted_words = 0;  ///< how often the client itself wrote words for an attachment
  bool reads_long_input = false;
};

/// Tells the client of the attachments that were replaced. `words` counts the words for them in
/// what the model gets.
void tell_of_attachments(Reply& reply, std::size_t words, const ClientApi& api) {
  if (words <= api.quoted_words) { return; }
  reply.on_piece(
      {.truncated = {.attachments = static_cast<std::uint32_t>(words - api.quoted_words)}});
}

std::unique_ptr<Reply> reply_to(const ClientApi& api, const openai::RequestHead& asked,
                                std::string model, const ChatPlace& place) {
  if (api.api_format == openai::ApiFormat::Chat) {
    openai::CompletionHead head = head_of(place, std::move(model));
    return asked.stream ? make_run_stream(place.out, std::move(head), asked.include_usage)
                        : make_whole(place.out, std::move(head), place.limits);
  }
  openai::CompletionHead head{.id = place.id, .model = std::move(model), .created_s = place.now_s};
  return make_translated_reply(place.out, api.api_format, std::move(head), api.original,
                               asked.stream, place.limits);
}

/// Returns the conversation without the sources that the node appended to its answers.
prompt::ConversationPtr without_sources(prompt::ConversationPtr conversation) {
  std::optional<prompt::Conversation> changed;
  for (std::size_t i = 0; i < conversation->size(); ++i) {
    const prompt::Message& message = (*conversation)[i];
    if (message.role != prompt::Role::Assistant) { continue; }
    const std::size_t bytes = openai::without_sources(message.content).size();
    if (bytes == message.content.size()) { continue; }
    if (!changed) { changed = *conversation; }
    (*changed)[i].content.resize(bytes);
  }
  if (!changed) { return conversation; }
  return std::make_shared<const prompt::Conversation>(*std::move(changed));
}

/// Submits a run, directly if it can have no documents.
void submit_run(openai::ChatRequest asked, const moa::Plan& plan, bool reads_long_input,
                const openai::Field& options, ActiveChat& active, ChatPlace& place) {
  asked.chat.prompt.conversation = without_sources(asked.chat.prompt.conversation);
  active.afterwards = place.afterwards;
  const bool may_read = !place.files.empty() || reads_long_input || plan.strategy.reads_documents;
  if (place.documents == nullptr || !may_read) {
    active.service = place.service;
    active.request = place.service->submit_prompt(std::move(asked.chat), plan, *active.reply);
    return;
  }
  const bool expects_reading = plan.strategy.reads_documents || options["sources"].exists() ||
                               options["long_input"].exists();
  active.run =
      std::make_unique<ChatRun>(*place.service, *place.documents, *active.reply,
                                ChatRun::Order{.chat = std::move(asked.chat),
                                               .plan = plan,
                                               .reads_long_input = reads_long_input,
                                               .appends_sources = asked.murmur.appends_sources,
                                               .expects_reading = expects_reading,
                                               .supervisor = std::move(asked.murmur.supervisor),
                                               .on_files_read = place.on_files_read,
                                               .owner = place.owner});
  active.run->start(std::move(place.files));
}

/// `model` is the plan's name. Without a plan, the local model reads the request's files alone.
Result<ActiveChat, Response> start_run(openai::RequestBody& body, const ClientApi& api,
                                       const std::optional<moa::Plan>& named, std::string model,
                                       ChatPlace& place) {
  auto asked = body.chat();
  if (!asked) { return error_response(asked.error(), api.api_format); }
  if (asked->murmur.proposals != nullptr) {
    return error_response({.message = "only peers can send proposals to refine",
                           .param = "murmur.proposals",
                           .code = {}},
                          api.api_format);
  }
  moa::Plan plan = named.value_or(place.service->default_plan());
  if (model == "murmur") { plan = openai::with_implied_strategy(plan, asked->murmur); }
  if (const auto unused = named ? openai::unused_option(plan, asked->murmur)
                                : openai::unused_by_local(asked->murmur)) {
    const std::string param = "murmur." + std::string(unused->field);
    return error_response({.message = param + ": " + unused->why, .param = param, .code = {}},
                          api.api_format);
  }
  plan = openai::with_options(plan, asked->murmur);
  if (!named || place.custody.audience == prompt::Audience::Device) { plan.layers = 0; }
  plan.custody = place.custody;
  if (asked->murmur.layers == 0U && !place.files.empty()) {
    narrow(plan.custody, prompt::Audience::Device);
  }
  if (plan_named(model, {})) { narrow(plan.custody, audience_of(plan, asked->murmur.supervisor)); }
  if (!plan_named(model, {})) { asked->chat.sampling.decides_calls = false; }  // only plans help
  plan.streams = asked->head.stream;
  plan.wants_thoughts = asked->wants_thoughts;
  plan.client = place.client;

  ActiveChat active;
  active.reply = reply_to(api, asked->head, std::move(model), place);
  std::size_t words = 0;
  for (const prompt::Message& message : *asked->chat.prompt.conversation) {
    words += openai::count_attachment_words(message.content);
  }
  tell_of_attachments(*active.reply, words, api);
  submit_run(*std::move(asked), plan, named && api.reads_long_input, body.root()["murmur"], active,
             place);
  return active;
}

void submit_for_client(openai::PlainRequest request, std::size_t generations, ActiveChat& active,
                       const ChatPlace& place) {
  request.keep_alive = place.keep_alive;
  prompt::PlainGeneration plain = wrapped(std::move(request), generations);
  plain.client = place.client;
  plain.custody = place.custody;
  active.afterwards = place.afterwards;
  active.service = place.service;
  active.request = place.service->submit_plain(std::move(plain), *active.reply);
}

/// Answers a request of Ollama's API that only loads or unloads its model.
Result<ActiveChat, Response> start_loading(std::string answer, const ChatPlace& place) {
  const NodeService::Status status = place.service->status();
  const bool is_for_ollama = status.engine_cuts_messages && place.keep_alive;
  if (!status.loads_on_demand && !is_for_ollama) { return Response{.body = std::move(answer)}; }
  ActiveChat active;
  active.reply = make_load_reply(place.out, std::move(answer));
  submit_for_client({"{}", openai::ApiFormat::Whole, std::string(openai::kLoadPath)}, 1, active,
                    place);
  return active;
}

/// Applies `keep_alive` after the answer. A run has many jobs, and Ollama's route for OpenAI's
/// embeddings ignores the field.
void keep_afterwards(const wire::ModelOffer& model, ModelService::Reach reach, ChatPlace& place) {
  if (!place.keep_alive) { return; }
  place.afterwards = [models = place.service->models(), model, reach, stay = *place.keep_alive] {
    models->keep(model, reach, stay);
  };
}

/// Turns `place` to the model that a request names, unless the node's own engine is ready for that.
/// Returns the model's name in the list.
Result<std::string, openai::ApiError> turn_to_model(const std::string& named,
                                                    const openai::Field& body,
                                                    openai::ApiFormat api_format,
                                                    ChatPlace& place) {
  using enum ModelService::Reach;
  const NodeService::Status status = place.service->status();
  std::string name = listed_name(named, api_format, status);
  const auto keep_alive = openai::keep_alive_in(body);
  if (keep_alive) { place.keep_alive = *keep_alive; }
  const wire::ModelOffer* const model = on_demand(name, status);
  const ModelService* const models = place.service->models();
  const bool is_run = !place.files.empty() || body.child("n").if_number() > 1.0;
  const bool embeds =
      api_format == openai::ApiFormat::Whole || api_format == openai::ApiFormat::OllamaEmbeddings;
  if (const auto* own = offer_of(name, status); model == nullptr && own != nullptr) {
    if (own->is_at_ollama && (is_run || embeds)) { keep_afterwards(*own, Here, place); }
  }
  if (model == nullptr && models != nullptr && models->is_away(name) && !is_listed(name, status)) {
    return openai::to_api_error({FailureKind::EngineUnavailable, say("model_away", name)});
  }
  if (model == nullptr) { return name; }
  const bool is_own = model->name == status.local_model;
  if (!keep_alive && !is_own) { return keep_alive.error(); }
  const bool wants_text =
      !embeds && !(openai::is_ollama(api_format) && openai::answer_to_load(api_format, body, 0));
  if (wants_text && model->kind != "chat") {
    return openai::ApiError{.message = say("model_cannot_chat", name), .param = "model"};
  }
  const bool stays = is_own || std::ranges::any_of(place.files, &openai::AttachedFile::stays_here);
  const wire::ModelOffer* const chosen = stays ? offer_of(model->name, status, true) : model;
  if (chosen == nullptr) {
    return openai::ApiError{.message = say("files_stay_here", name), .param = "model"};
  }
  if (is_own && is_run) { return name; }
  const ModelService::Reach reach = stays ? Here : Anywhere;
  place.may_travel = !stays;
  if (is_run || (embeds && chosen->is_at_ollama)) { keep_afterwards(*chosen, reach, place); }
  place.service = &place.service->for_model(*chosen, reach);
  return name;
}

/// `stream_options` is set if the client wants a stream.
ActiveChat submit_plain(openai::PlainRequest request, std::size_t generations,
                        const std::optional<PlainStreamOptions>& stream_options,
                        const ChatPlace& place, const ClientApi& api = {}) {
  ActiveChat active;
  active.reply = stream_options ? make_plain_stream(place.out, *stream_options)
                                : make_plain_whole(place.out, request.api_format, request.body);
  if (api.api_format == openai::ApiFormat::Messages) {
    tell_of_attachments(*active.reply, openai::count_attachment_words(request.body), api);
  }
  submit_for_client(std::move(request), generations, active, place);
  return active;
}

openai::ApiError no_run_here(const std::string& path) {
  return {.status = 404,
          .message = "only the routes for chats can ask several models; " + path +
                     " takes \"local\" or the local model's name",
          .param = "model",
          .code = "model_not_found"};
}

Result<ActiveChat, Response> start_plain(std::string body, const openai::RequestHead& asked,
                                         const ChatPlace& place) {
  PlainStreamOptions stream_options{
      .usage = asked.include_usage,
      .prefill_progress = asks_for_progress(body),
      .tells_of_loading = asks_for_progress(body) || text_after(body, "\"trace\"") == "stream",
      .head = head_of(place, asked.model),
      .keeps_id = body.find("\"reasoning_control\"") != std::string::npos};
  return submit_plain({std::move(body)}, asked.generations,
                      asked.stream ? std::optional(stream_options) : std::nullopt, place);
}

bool is_local(std::string_view model, const NodeService::Status& status) {
  return model == "local" || (!model.empty() && model == status.local_model);
}

/// Returns the model that answers a chat, or an unknown name if none does. A client that names no
/// model gets the node's default.
std::string meant_model(const std::string& named, const NodeService::Status& status,
                        const std::string& unknown_model) {
  const bool is_here =
      plan_named(named, {}) || is_local(named, status) || offer_of(named, status) != nullptr;
  if (!is_here && !unknown_model.empty()) { return unknown_model; }
  return named.empty() ? "murmur" : named;
}

/// Starts a chat that asks the node's own model for more answers than the engine has slots.
/// llama-server refuses that, but a run without proposals writes one answer after the other.
Result<ActiveChat, Response> start_in_turn(std::string_view json, std::string model,
                                           ChatPlace& place) {
  moa::Plan alone = place.service->default_plan();
  alone.layers = 0;
  openai::RequestBody body(openai::MemberEdit().remove("murmur").apply(json));
  return start_run(body, {.quoted_words = openai::count_attachment_words(json)}, alone,
                   std::move(model), place);
}

/// Returns whether the local model, too, gets each request of this API as a chat completion.
bool is_always_translated(openai::ApiFormat api_format) {
  return api_format == openai::ApiFormat::Responses || openai::is_ollama(api_format);
}

/// Returns whether one of Anthropic's messages has a field that llama-server ignores, at least in
/// part.
bool may_need_translation(std::string_view body) {
  return std::ranges::any_of(std::array{R"("tool_choice")", R"("output_config")",
                                        R"("output_format")", R"("disabled")", R"("tools")"},
                             [&](std::string_view word) { return body.find(word) != body.npos; });
}

/// Returns whether one of Anthropic's messages restricts tool calls, or demands JSON.
bool restricts_answer(const openai::Field& body) {
  const openai::Field choice = body["tool_choice"].child("type");
  return (choice.exists() && choice.json() != R"("auto")") || body["output_format"].exists() ||
         body["output_config"].child("format").exists();
}

/// Returns whether a translated message has tools, restricts thoughts, or demands JSON.
bool needs_translation(const openai::Field& chat) {
  const openai::Field choice = chat["tool_choice"];
  return chat["response_format"].exists() || chat["reasoning_effort"].exists() ||
         chat["chat_template_kwargs"].child("enable_thinking").exists() ||
         chat["tools"].size() > 0 || chat["parallel_tool_calls"].exists() ||
         (choice.exists() && choice.json() != R"("auto")");
}

/// Returns Anthropic's answer to `max_tokens: 0`, with which its clients fill a prompt cache. A
/// plan has none to fill: it does not know yet which members it will ask.
Response message_without_tokens(std::string_view request, std::string model,
                                const ChatPlace& place) {
  constexpr auto kFormat = openai::ApiFormat::Messages;
  const auto assembler = openai::make_assembler(kFormat, request);
  const auto assemble = [&](std::string_view, const std::string& json) {
    assembler->add(json).value();
  };
  openai::make_answer_writer(kFormat, {.id = place.id, .model = std::move(model)}, request,
                             assemble)
      ->end({.finish = prompt::FinishReason::Length});
  return {.body = assembler->finish()};
}

/// Starts a request of another API as a chat completion: one that names a plan, any of OpenAI's
/// responses and of Ollama's API, and one of Anthropic's messages that needs_translation().
/// Returns nothing for other requests. llama-server's own responses lack fields that OpenAI's
/// clients need, say "completed" when they were cut off, and ignore `text.format`. `sent` is the
/// request's body.
std::optional<Result<ActiveChat, Response>> start_translated(const Request& request,
                                                             openai::RequestBody& sent,
                                                             const ClientApi& api,
                                                             const std::string& model,
                                                             ChatPlace& place) {
  const openai::ApiFormat api_format = api.api_format;
  auto plan = plan_named(model, place.service->default_plan());
  // Only a chat completion can keep a client out of the others' prompts in a foreign cache.
  const bool is_always = is_always_translated(api_format) ||
                         place.service->status().engine_cuts_messages ||
                         (place.service->status().has_foreign_cache && !request.owner.empty());
  const bool is_here = is_local(model, place.service->status());
  const bool runs = plan || (is_here && !place.files.empty());
  // Only a chat completion can have a budget for thoughts that leaves room for the answer.
  const bool may_think = place.service->status().thinks;
  // vLLM's own route fails on a budget that its model does not need.
  const bool has_budget =
      may_think || (place.service->status().has_foreign_cache &&
                    sent.root().child("thinking").child("budget_tokens").exists());
  if (!runs && !(is_here && (is_always || has_budget || may_need_translation(request.body)))) {
    return std::nullopt;
  }
  if (openai::is_ollama(api_format)) {
    auto loaded = openai::answer_to_load(api_format, sent.root(), place.now_s);
    if (loaded && plan) { return Response{.body = *std::move(loaded)}; }
    if (loaded) { return start_loading(*std::move(loaded), place); }
  }
  // In the other APIs, clients send their wish for thoughts to any model.
  const openai::Field think = sent.root().child("think");
  const bool demands_thoughts = think.json() == "true" || think.is_text();
  if (plan && openai::is_ollama(api_format) && demands_thoughts && !may_think) {
    plan->needs_thinker = place.service->status().peer_thinks;
  }
  auto chat = openai::to_chat_body(api_format, request.body,
                                   runs ? openai::Attachments::Told : openai::Attachments::Kept);
  // llama-server itself accepts Anthropic's own tools.
  if (!chat && !runs && !is_always && !restricts_answer(sent.root())) { return std::nullopt; }
  if (!chat) { return error_response(chat.error(), api_format); }
  openai::RequestBody body(*chat);
  const auto asked = body.head();
  if (!asked) { return error_response(asked.error(), api_format); }
  const bool wants_no_tokens = api_format == openai::ApiFormat::Messages && !asked->stream &&
                               body.root()["max_tokens"].if_number() == 0.0;
  if (runs && wants_no_tokens) { return message_without_tokens(request.body, model, place); }
  if (runs) { return start_run(body, api, plan, model, place); }
  const openai::ApiFormat format = openai::engine_format(api_format, sent.root());
  const bool is_chat = format == openai::ApiFormat::Chat;
  const auto good = is_chat ? body.check_messages() : Result<void, openai::ApiError>();
  if (!good) { return error_response(good.error(), api_format); }
  if (!is_always && !has_budget && !needs_translation(body.root())) { return std::nullopt; }

  ActiveChat active;
  active.reply = reply_to(api, *asked, model, place);
  tell_of_attachments(*active.reply, openai::count_attachment_words(*chat), api);
  openai::PlainRequest plain{std::move(*chat), format};
  plain.needs_thoughts =
      api_format == openai::ApiFormat::OllamaChat && sent.root().child("think").json() == "true";
  if (!is_chat) { plain.path = format == openai::ApiFormat::Text ? "/v1/completions" : "/infill"; }
  submit_for_client(std::move(plain), 1, active, place);
  return active;
}

/// Starts a request for embeddings in Ollama's form.
Result<ActiveChat, Response> start_ollama_embeddings(const Request& request,
                                                     const openai::Field& sent,
                                                     const ChatPlace& place) {
  constexpr auto kFormat = openai::ApiFormat::OllamaEmbeddings;
  if (auto loaded = openai::answer_to_load(kFormat, sent, place.now_s)) {
    return start_loading(*std::move(loaded), place);
  }
  auto body = openai::to_embeddings_body(request.body);
  if (!body) { return error_response(body.error(), kFormat); }
  const auto asked = openai::RequestBody(*body).head(openai::ApiFormat::Whole);
  if (!asked) { return error_response(asked.error(), kFormat); }
  ActiveChat active;
  active.reply = make_plain_whole(place.out, kFormat, request.body);
  openai::PlainRequest plain{*std::move(body), openai::ApiFormat::Whole, "/v1/embeddings"};
  submit_for_client(std::move(plain), asked->generations, active, place);
  return active;
}

}  // namespace

bool has_chat(openai::ApiFormat api_format) {
  using enum openai::ApiFormat;
  return api_format == Responses || api_format == Messages || api_format == OllamaChat ||
         api_format == OllamaPrompt;
}

std::function<bool(const std::string&)> plan_test(openai::ApiFormat api_format,
                                                  NodeService::Status status,
                                                  std::string unknown_model) {
  return [api_format, status = std::move(status),
          unknown_model = std::move(unknown_model)](const std::string& model) {
    return plan_for(model, api_format, status, unknown_model, {}).has_value();
  };
}

std::optional<moa::Plan> plan_for(const std::string& model, openai::ApiFormat api_format,
                                  const NodeService::Status& status,
                                  const std::string& unknown_model, const moa::Plan& default_plan) {
  if (model.empty() && api_format != openai::ApiFormat::Chat) { return std::nullopt; }
  const std::string named = listed_name(model, api_format, status);
  return plan_named(meant_model(named, status, unknown_model), default_plan);
}

Result<ActiveChat, Response> start_chat(Request request, ChatPlace place) {
  place.client = request.client;
  if (request.is_proposal) { return start_proposal(request, place); }
  if (request.is_unsent && place.service->status().engine_is_elsewhere) { return Response{}; }
  openai::RequestBody body(request.body);
  const auto asked = body.head();
  if (!asked) { return error_response(asked.error()); }
  const auto named = turn_to_model(asked->model, body.root(), openai::ApiFormat::Chat, place);
  if (!named) { return error_response(named.error()); }
  const NodeService::Status status = place.service->status();
  const std::string model = meant_model(*named, status, place.unknown_model);
  settle_custody(request, true, model, place);
  const auto plan = plan_named(model, place.service->default_plan());
  if (plan || (is_local(model, status) && !place.files.empty())) {
    const ClientApi api{.quoted_words = openai::count_attachment_words(request.body),
                        .reads_long_input = openai::reads_long_input(body.root())};
    return start_run(body, api, plan, model, place);
  }
  if (is_local(model, status)) {
    const auto good = body.check_messages();
    if (!good) { return error_response(good.error()); }
    return asked->generations > status.slots ? start_in_turn(request.body, model, place)
                                             : start_plain(std::move(request.body), *asked, place);
  }
  return error_response(model_not_found(status));
}

Result<ActiveChat, Response> start_relay(Request request, ChatPlace place) {
  place.client = request.client;
  const openai::ApiFormat api_format = *relay_format(request.path);
  openai::RequestBody body(request.body);
  const auto asked = body.head(api_format);
  if (!asked) { return error_response(asked.error(), api_format); }
  if (request.path == "/v1/embeddings") {
    const auto refused = openai::token_numbers_refusal(body.root());
    if (refused) { return error_response(*refused); }
  }
  const std::size_t quoted_words =
      openai::count_attachment_words(request.body) - request.pictures_replaced;
  if (api_format == openai::ApiFormat::Messages) {
    auto readable = openai::with_readable_blocks(std::move(request.body));
    if (!readable) { return error_response(readable.error(), api_format); }
    request.body = *std::move(readable);
  }
  const ClientApi api{api_format, request.body, quoted_words,
                      openai::reads_long_input(body.root())};
  const auto listed = turn_to_model(asked->model, body.root(), api_format, place);
  if (!listed) { return error_response(listed.error(), api_format); }
  const NodeService::Status status = place.service->status();
  const std::string& named = *listed;
  const std::string model =
      named.empty() ? "local" : meant_model(named, status, place.unknown_model);
  settle_custody(request, has_chat(api_format) && !named.empty(), model, place);
  if (has_chat(api_format)) {
    if (auto started = start_translated(request, body, api, model, place)) {
      return std::move(*started);
    }
  }
  if (plan_named(named, {})) { return error_response(no_run_here(request.path), api_format); }
  const bool is_here = named.empty() || is_local(named, status);
  if (!is_here && place.unknown_model.empty()) {
    return error_response(model_not_found(status), api_format);
  }
  if (!is_here && !has_chat(api_format)) {  // vectors carry the name that the request has
    const std::string own = openai::JsonWriter().value(status.local_model).take();
    request.body = openai::MemberEdit().set("model", own).apply(request.body);
  }
  if (openai::is_ollama(api_format)) {
    return start_ollama_embeddings(request, body.root(), place);
  }
  if (api_format == openai::ApiFormat::Messages) {
    const auto good = body.check_messages(api_format);
    if (!good) { return error_response(good.error(), api_format); }
  }
  std::optional<PlainStreamOptions> stream_options;
  if (asked->stream && api_format != openai::ApiFormat::Whole) {
    stream_options = {.api_format = api_format,
                      .prefill_progress = asks_for_progress(request.body),
                      .head = head_of(place, asked->model)};
  }
  return submit_plain({std::move(request.body), api_format, std::move(request.path)},
                      asked->generations, stream_options, place, api);
}

}  // namespace murmur::http
