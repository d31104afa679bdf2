#include "server/admin/device_operation.h"

#include "api/json/json_members.h"
#include "base/assert.h"
#include "server/admin/operation.h"

namespace murmur::http {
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
};

constexpr auto kPull = [](auto& pull, const auto& member) {
  member("model", pull.model);
  member("running", pull.running);
  member("done", pull.done);
  member("whole", pull.whole);
  member("error", pull.error);
  member("from", pull.from);
};

constexpr auto kAdvice = [](auto& advice, const auto& member) {
  member("language", advice.language);
  member("device", advice.device);
  member("cluster", advice.cluster);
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
  member("pull", view.pull, kPull);
  member("room_bytes", view.room_bytes);
  member("measuring", view.measuring);
  member("waits", view.waits);
  member("recommended", view.recommended, kAdvice);
  member("lending", view.lending, kOwnLending);
};

Response lend_response(const std::string& body, DeviceService& device) {
  constexpr std::uint64_t kBytesMax = std::uint64_t{1} << 50U;
  openai::JsonReader reader(body, {.depth = 2, .values = 8});
  const auto bytes = reader.root()["bytes"].whole_number(0, kBytesMax);
  if (bytes) { return response_to(device.lend(*bytes)); }
  return error_response(
      {.status = 400,
       .message = reader.problem() ? reader.problem()->message : "bytes is missing; 0 ends lending",
       .param = "bytes",
       .code = "invalid_value"});
}

Response link_response(const Result<std::string>& url) {
  if (!url) { return response_to(url.error()); }
  openai::JsonWriter json;
  json.begin_object().member("url", *url).end_object();
  return {.body = json.take()};
}

}  // namespace

bool is_device_operation(Endpoint endpoint) {
  switch (endpoint) {
    case Endpoint::PullModel:
    case Endpoint::StopPull:
    case Endpoint::UseModel:
    case Endpoint::Lend:
    case Endpoint::OpenToPhones:
    case Endpoint::RenewPhoneLink:
    case Endpoint::CloseToPhones: return true;
    default: return false;
  }
}

void start_device_operation(Endpoint endpoint, const Request& request, DeviceService& device,
                            const std::shared_ptr<Outbox>& out) {
  MURMUR_ASSERT(is_device_operation(endpoint));
  if (endpoint == Endpoint::StopPull) {
    device.stop_pull();
    return out->end(response_to(Result<void>()));
  }
  if (endpoint == Endpoint::Lend) { return out->end(lend_response(request.body, device)); }
  if (endpoint == Endpoint::CloseToPhones) {
    return out->end(response_to(device.close_to_phones()));
  }
  if (endpoint == Endpoint::RenewPhoneLink) {
    return out->end(link_response(device.renew_phone_link()));
  }
  if (endpoint == Endpoint::OpenToPhones) {
    if (request.method == "POST") { return out->end(link_response(device.open_to_phones())); }
    return out->end(
        link_response(Result<std::string>(boost::system::in_place_value, device.phone_link())));
  }
  const auto name = only_field(request.body, "model");
  if (!name) { return out->end(error_response(name.error())); }
  if (endpoint == Endpoint::PullModel) { return out->end(response_to(device.pull_model(*name))); }
  device.use_model(*name, answer_into(out));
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
