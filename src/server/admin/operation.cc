#include "server/admin/operation.h"

#include <string>
#include <utility>

#include "api/anthropic/messages_blocks.h"
#include "api/backends/engine_event.h"
#include "api/chat/chat_request.h"
#include "api/json/json_members.h"
#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "base/result.h"
#include "base/say.h"
#include "platform/accounts.h"
#include "server/admin/cluster_json.h"
#include "server/admin/rename_operation.h"
#include "server/chat/engine_routes.h"
#include "server/chat/model_name.h"
#include "server/http/gate.h"

namespace murmur::http {
namespace {

Response refused_by_node(const Error& error) {
  return error_response({.status = 409, .message = error.message, .code = "cluster_refused"});
}

Sentence why_not_owner(std::optional<platform::AccountId> account) {
  if (!account) { return say("account_hidden"); }
  if (!platform::is_system_service()) { return say("not_owner"); }
  const std::string name = platform::account_name(*account);
  return say("not_in_group", name.empty() ? "ACCOUNT" : name);
}

template <class T>
Response view_response(const Result<T>& result) {
  return result ? Response{.body = to_json(*result)} : refused_by_node(result.error());
}

/// Returns an engine's reply to a query. llama-server's errors have one form on all its routes, but
/// Anthropic's clients expect their own. The engine's further members, such as `code`, stay.
Response query_response(const openai::EngineReply& said, openai::ApiFormat api_format) {
  if (said.status < 400 || api_format != openai::ApiFormat::Messages) {
    return {.status = said.status, .body = said.body};
  }
  openai::JsonReader reader(said.body, {});
  Response response = error_response(openai::read_error(reader.root(), said.status), api_format);
  const openai::Field error = reader.root().child("error");
  if (!error.is_object()) { return response; }
  const std::string type = openai::JsonReader(response.body, {}).root()["error"]["type"].json();
  const std::string merged = openai::MemberEdit().set("type", type).apply(error.json());
  response.body = openai::MemberEdit().set("error", merged).apply(response.body);
  return response;
}

}  // namespace

Response response_to(const Result<void>& result) {
  return result ? Response{.body = "{}"} : refused_by_node(result.error());
}

std::optional<openai::ApiError> operation_refusal(const Request& request) {
  if (!request.is_here) {
    return openai::ApiError{.status = 403,
                            .message = say("not_this_machine", request.path),
                            .code = "not_this_machine"};
  }
  if (!request.account || !platform::owns_this_process(*request.account)) {
    return openai::ApiError{
        .status = 403, .message = why_not_owner(request.account), .code = "not_owner"};
  }
  if (request.method == "POST" && !says_json(request)) {
    return openai::ApiError{.status = 415,
                            .message = "Content-Type must be application/json",
                            .code = "unsupported_media_type"};
  }
  return std::nullopt;
}

bool is_new_key(const Request& request) {
  return request.method == "POST" && request.path == "/murmur/key";
}

Response take_new_key(const Request& request, ClusterService& cluster) {
  const Result<NewKey> order = read_new_key(request.body);
  if (!order) { return error_response({.status = 400, .message = order.error().message}); }
  return response_to(cluster.take_new_key(*order));
}

void start_query(Request request, NodeService& service, const std::shared_ptr<Outbox>& out) {
  const openai::ApiFormat api_format = error_format(request.path);
  NodeService* target = &service;
  if (request.method == "POST") {  // engines need not cope with NUL and broken UTF-8
    const auto read = openai::RequestBody(request.body).head();
    if (!read) { return out->end(error_response(read.error(), api_format)); }
    const NodeService::Status status = service.status();
    const std::string name = listed_name(read->model, api_format, status);
    const auto* const model = on_demand(offer_of(name, status) ? name : "local", status);
    if (model != nullptr && is_about_text(request.path)) {
      using enum ModelService::Reach;
      target = &service.for_model(*model, model->name == status.local_model ? Here : Anywhere);
    }
  }
  if (api_format == openai::ApiFormat::Messages) {
    auto readable = openai::with_readable_blocks(std::move(request.body));
    if (!readable) { return out->end(error_response(readable.error(), api_format)); }
    request.body = *std::move(readable);
  }
  const bool is_get = request.method != "POST";
  auto body = is_get ? nullptr : std::make_shared<const std::string>(std::move(request.body));
  const auto to_response = [api_format](const std::variant<openai::EngineReply, Failure>& reply) {
    const auto* const failure = std::get_if<Failure>(&reply);
    return failure != nullptr ? failure_response(*failure, api_format)
                              : query_response(std::get<openai::EngineReply>(reply), api_format);
  };
  target->query(std::move(request.path), std::move(body), answer_into(out, to_response));
}

Response operation_timeout() {
  return error_response({.status = 504,
                         .message = say("operation_slow"),
                         .type = "server_error",
                         .code = "deadline_exceeded"});
}

namespace {

constexpr auto kModelPart = [](auto& part, const auto& member) {
  member("device", part.device);
  member("layers", part.layers);
  member("bytes", part.bytes);
};

constexpr auto kModel = [](auto& model, const auto& member) {
  member("name", model.name);
  member("bytes", model.bytes);
  member("memory_bytes", model.memory_bytes);
  member("here", model.here);
  member("in_use", model.in_use);
  member("loading", model.loading);
  member("fits", model.fits);
  member("split", model.split, kModelPart);
  member("lacks", model.lacks);
  member("tokens_per_s", model.tokens_per_s);
  member("good_at", model.good_at);
  member("languages", model.languages);
  member("language_count", model.language_count);
  member("prompt_tokens_per_s", model.prompt_tokens_per_s);
  member("ten_pages_s", model.ten_pages_s);
  member("damage", model.damage);
  member("source", model.source);
  member("removable", model.removable);
};

constexpr auto kPull = [](auto& pull, const auto& member) {
  member("model", pull.model);
  member("running", pull.running);
  member("done", pull.done);
  member("whole", pull.whole);
  member("error", pull.error);
  member("from", pull.from);
  member("trouble", pull.trouble);
};

constexpr auto kAdvice = [](auto& advice, const auto& member) {
  member("language", advice.language);
  member("device", advice.device);
  member("cluster", advice.cluster);
  member("guesser", advice.guesser);
  member("guesser_gain_min", advice.guesser_gain_min);
  member("guesser_gain_max", advice.guesser_gain_max);
};

constexpr auto kOwnLending = [](auto& lending, const auto& member) {
  member("bytes", lending.bytes);
  member("head", lending.head);
  member("model", lending.model);
  member("layers", lending.layers);
  member("held_bytes", lending.held_bytes);
  member("obstacle", lending.obstacle);
};

constexpr auto kModels = [](auto& view, const auto& member) {
  member("memory_bytes", view.memory_bytes);
  member("disk_bytes", view.disk_bytes);
  member("models", view.models, kModel);
  member("rerankers", view.rerankers, kModel);
  member("embedders", view.embedders, kModel);
  member("pull", view.pull, kPull);
  member("room_bytes", view.room_bytes);
  member("measuring", view.measuring);
  member("waits", view.waits);
  member("recommended", view.recommended, kAdvice);
  member("lending", view.lending, kOwnLending);
};

Response wrong_field(const openai::JsonReader& reader, const std::string& field,
                     const std::string& missing) {
  return error_response({.status = 400,
                         .message = reader.problem() ? reader.problem()->message : missing,
                         .param = field,
                         .code = "invalid_value"});
}

/// Returns the text of the only field that a body has; the error names the field.
Result<std::string, Response> only_field(const std::string& body, const std::string& name) {
  openai::JsonReader reader(body, {.depth = 2, .values = 8});
  const auto text = reader.root()[name].text();
  if (text && !text->empty()) { return std::string(*text); }
  return wrong_field(reader, name, name + " is missing");
}

Response lend_response(const std::string& body, DeviceService& device) {
  constexpr std::uint64_t kBytesMax = std::uint64_t{1} << 50U;
  openai::JsonReader reader(body, {.depth = 2, .values = 8});
  const auto bytes = reader.root()["bytes"].whole_number(0, kBytesMax);
  return bytes ? response_to(device.lend(*bytes))
               : wrong_field(reader, "bytes", "bytes is missing; 0 ends lending");
}

Response chats_response(const Request& request, DeviceService& device) {
  const bool is_post = request.method == "POST";
  openai::JsonReader reader(is_post ? std::string_view(request.body) : "{}",
                            {.depth = 2, .values = 8});
  const std::optional<bool> keep = reader.root()["keep"].boolean();
  const bool erases = reader.root()["erase"].boolean().value_or(false);
  if (reader.problem() || (is_post && !keep && !erases)) {
    return wrong_field(reader, "keep", "give keep as true or false, or erase as true");
  }
  const Result<bool> keeps = device.keep_chats(keep);
  if (!keeps) { return response_to(keeps.error()); }
  return {.body = *keeps ? R"({"keep":true})" : R"({"keep":false})",
          .erases = erases ? std::optional(EraseOrder{.is_everything = true}) : std::nullopt};
}

constexpr auto kFoundCluster = [](auto& cluster, const auto& member) {
  member("digits", cluster.digits);
  member("members", cluster.members);
  member("confirmed", cluster.confirmed);
};

constexpr auto kSetup = [](auto& view, const auto& member) {
  member("state", view.state);
  member("name", view.name);
  member("found", view.found, kFoundCluster);
};

Response setup_response(const Request& request, DeviceService& device) {
  std::string step;
  std::string digits;
  if (request.method == "POST") {
    const auto named = only_field(request.body, "step");
    const auto shown = named && *named == "join" ? only_field(request.body, "digits") : named;
    if (!shown) { return shown.error(); }
    step = *named;
    digits = *shown;
  }
  const Result<SetupView> view = device.set_up(step, digits);
  if (!view) { return response_to(view.error()); }
  openai::JsonWriter out;
  openai::MemberWriter{out}.write_object(*view, kSetup);
  return {.body = out.take()};
}

/// Returns an object whose only member is this text, or the node's reason.
Response text_response(std::string_view name, const Result<std::string>& text) {
  if (!text) { return refused_by_node(text.error()); }
  return {.body = openai::JsonWriter().begin_object().member(name, *text).end_object().take()};
}

Response phone_response(const DeviceService& device) {
  openai::JsonWriter out;
  out.begin_object().member("url", device.phone_link());
  return {.body = out.member("waiting", device.phone_link_waits()).end_object().take()};
}

Response json_or_reason(const Result<std::string>& json) {
  return json ? Response{.body = *json} : response_to(json.error());
}

void start_widening(const Request& request, const ServerContext& context,
                    const std::shared_ptr<Outbox>& out) {
  openai::JsonReader reader(request.body, {.depth = 2, .values = 8});
  const auto tokens = reader.root()["tokens"].whole_number(1, 1U << 20U);
  if (!tokens) { return out->end(wrong_field(reader, "tokens", "tokens is missing")); }
  const auto wanted = static_cast<std::uint32_t>(*tokens);
  const bool is_for_member = context.proposals_only;
  if (!is_for_member && reader.root()["writer"].json() == "true") {
    return context.device->widen_writer(wanted, answer_into(out, json_or_reason));
  }
  const wire::Load load = context.service.load();
  if (is_for_member && load.waiting + load.running > 0) {
    return out->end(response_to(Error{"it is answering somebody now; try again later"}));
  }
  context.device->widen_context(wanted, is_for_member, answer_into(out, response_to));
}

void start_arranging(const Request& request, DeviceService& device,
                     const std::shared_ptr<Outbox>& out) {
  const auto name = only_field(request.body, "model");
  openai::JsonReader body(request.body, {.depth = 2, .values = 8});
  const bool is_post = request.method == "POST";
  const bool cancels = is_post && body.root()["cancel"].boolean().value_or(false);
  const bool retries = is_post && body.root()["retry"].boolean().value_or(false);
  const bool takes = is_post && !cancels && !retries;
  if (takes && !name) { return out->end(name.error()); }
  const ArrangeRequest wish{query_value(request.query, "language"),
                            query_value(request.query, "first") == "true",
                            takes ? *name : "",
                            cancels,
                            retries,
                            query_value(request.query, "own") == "true",
                            query_value(request.query, "offered") == "true"};
  device.arrange(wish, answer_into(out, json_or_reason));
}

}  // namespace

void start_operation(Operation operation, const Request& request, const ServerContext& context,
                     const std::shared_ptr<Outbox>& out) {
  using enum Operation;
  ClusterService& cluster = context.cluster;
  DeviceService* const device = context.device;
  const auto with_field = [&](const std::string& name, const auto& start) {
    const auto text = only_field(request.body, name);
    text ? start(*text) : out->end(text.error());
  };
  switch (operation) {
    case Leave:
      return cluster.leave(answer_into(out, [](const Result<void>& left) {
        return left ? Response{.body = R"({"left":true})"} : response_to(left);
      }));
    case Keys: return cluster.list_keys(answer_into(out, view_response<KeyListing>));
    case RotateKey: return cluster.rotate_key(answer_into(out, view_response<KeyRotation>));
    case Rename: return start_renaming(request, cluster, out);
    case Admit:
      return with_field("digits", [&](const std::string& digits) {
        out->end(text_response("admitted", cluster.admit(digits)));
      });
    case Remove:
      return with_field("member", [&](const std::string& member) {
        cluster.remove_member(member, answer_into(out, view_response<Removal>));
      });
    case PullModel:
      return with_field("model", [&](const std::string& model) {
        out->end(response_to(device->pull_model(model)));
      });
    case UseModel:
      return with_field("model", [&](const std::string& model) {
        device->use_model(model, answer_into(out, response_to));
      });
    case RemoveModel:
      return with_field("model", [&](const std::string& model) {
        device->remove_model(model, answer_into(out, response_to));
      });
    case StopPull:
      device->stop_pull();
      return out->end(response_to(Result<void>()));
    case Arrange: return start_arranging(request, *device, out);
    case Lend: return out->end(lend_response(request.body, *device));
    case Context: return start_widening(request, context, out);
    case Chats: return out->end(chats_response(request, *device));
    case Setup: return out->end(setup_response(request, *device));
    case OpenToPhones:
      if (request.method == "POST") {
        return out->end(text_response("url", device->open_to_phones()));
      }
      return out->end(phone_response(*device));
    case RenewPhoneLink: return out->end(text_response("url", device->renew_phone_link()));
    case CloseToPhones: return out->end(response_to(device->close_to_phones()));
  }
}

std::string to_json(const ModelsView& view) {
  openai::JsonWriter out;
  openai::MemberWriter{out}.write_object(view, kModels);
  return out.take();
}

std::optional<ModelsView> parse_models_view(std::string_view json) {
  openai::JsonReader reader(json, {.values = 1'000'000});
  if (!reader.root()["models"].is_list()) { return std::nullopt; }
  ModelsView view;
  kModels(view, openai::MemberReader{reader.root()});
  return view;
}

}  // namespace murmur::http
