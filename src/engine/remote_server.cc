#include "engine/remote_server.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "base/numbers.h"
#include "base/text.h"
#include "engine/llama_api.h"
#include "engine/vllm_probes.h"

namespace murmur::engine {
namespace asio = boost::asio;
namespace {

using openai::Field;
using openai::JsonReader;
using openai::ServerKind;

/// The server has other users too, so there may never be a free slot.
constexpr Duration kSlotFreeMax = std::chrono::seconds(1);
constexpr std::size_t kAnswerBytesMax = 4U << 20U;
constexpr std::size_t kModelsMax = 10'000;
constexpr JsonReader::Limits kLimits{.depth = 32, .values = 500'000};

/// Returns status 0 if there is no answer.
asio::awaitable<net::HttpResponse> get(net::HttpClient& client, const char* path) {
  net::HttpRequest request{.target = path};
  auto response = co_await client.fetch(std::move(request), kAnswerBytesMax);
  if (!response) { co_return net::HttpResponse(); }
  co_return *std::move(response);
}

/// LM Studio answers every path with status 200, so the body must decide.
std::string body_of(net::HttpResponse response) {
  return response.status == 200 ? std::move(response.body) : std::string();
}

/// Without a configured name, llama-server uses its model's path, which should stay private.
std::string without_folder(std::string name) {
  constexpr std::string_view kEnd = ".gguf";
  if (!name.ends_with(kEnd)) { return name; }
  name.resize(name.size() - kEnd.size());
  return name.substr(name.find_last_of('/') + 1);
}

std::optional<std::string> version_in(const std::string& body) {
  return std::optional<std::string>(JsonReader(body, kLimits).root()["version"].if_text());
}

/// Returns whether Ollama's own API may lack `truncate`. A build from source has the
/// version 0.0.0.
bool is_older_ollama(std::string_view version) {
  constexpr unsigned kFirstMinor = 13;
  if (!version.starts_with("0.")) { return false; }
  const unsigned minor = number_or(version.substr(2), 0U);
  return minor > 0 && minor < kFirstMinor;
}

/// Returns false if Ollama lists the model's capabilities, and this one is not among them.
bool may_have(const std::string& shown, std::string_view capability) {
  JsonReader reader(shown, kLimits);
  const Field listed = reader.root()["capabilities"];
  const auto is_it = [&](const Field& one) { return one.if_text() == capability; };
  return !listed.is_list() || std::ranges::any_of(listed.entries(), is_it);
}

bool lists_vision(const std::string& shown) {
  return JsonReader(shown, kLimits).root()["capabilities"].json().find(R"("vision")") != shown.npos;
}

std::uint32_t tokens(const Field& field) {
  return static_cast<std::uint32_t>(field.whole_number(0, UINT32_MAX).value_or(0));
}

/// Returns the member `context` of the entry of `list` whose `name` is `model`; 0 if there is none.
std::uint32_t context_in(const Field& list, std::string_view name, const std::string& model,
                         std::string_view context) {
  for (const Field& entry : list.items(kModelsMax)) {
    if (entry[name].if_text() == model) { return tokens(entry[context]); }
  }
  return 0;
}

/// Identifies one server by a series of requests.
class Discovery {
 public:
  Discovery(net::HttpClient& client, RemoteOptions options)
      : client_(client),
        options_(std::move(options)) {}

  asio::awaitable<Result<RemoteServer>> run() {
    auto chosen = co_await find_model();
    if (!chosen) { co_return chosen.error(); }
    found_.info.has_foreign_cache = true;
    found_.info.model = chosen->id;
    found_.info.parameters = chosen->parameters;
    found_.info.context_tokens = chosen->context_tokens;
    found_.traits = {.kind = "an OpenAI server",
                     .fields = {.model = chosen->id, .progress = false, .continuation = false},
                     .dialect = {.kind = ServerKind::Unknown},
                     .counting = Counting::Estimate,
                     .forces_calls = true,
                     .fits_conversations = false,
                     .slot_free_max = Duration::zero()};
    found_.health_path = "/v1/models";
    const auto refused = co_await tell_kind(chosen->owner);
    if (refused) { co_return *refused; }
    note_lacks();
    co_return std::move(found_);
  }

 private:
  asio::awaitable<Result<ServedModel>> find_model() {
    net::HttpRequest request{.target = "/v1/models"};
    const auto response = co_await client_.fetch(std::move(request), kAnswerBytesMax);
    if (!response) { co_return Error{response.error().message, Error::Kind::Unreachable}; }
    if (response->status != 200) { co_return refusal(response->status); }
    const auto served = parse_served_models(response->body);
    if (!served) { co_return served.error(); }
    co_return choose_model(*served, options_.model);
  }

  [[nodiscard]] Error refusal(unsigned code) const {
    const std::string status = "status " + std::to_string(code);
    switch (code) {
      case 401:
      case 403:
        return {options_.has_key
                    ? "it rejects the key in --engine-key-file (" + status + ")"
                    : "it requires a key (" + status + "): give it with --engine-key-file"};
      case 502:  // a proxy answers so while its server boots
      case 504:
      case 503: return {"it is still loading (" + status + ")", Error::Kind::Busy};
      default: break;
    }
    return {"it answers /v1/models with " + status + ": it is not a server with an OpenAI API"};
  }

  /// Identifies the server by `owned_by`, else by probing its endpoints. Returns an error if it
  /// cannot be used.
  asio::awaitable<std::optional<Error>> tell_kind(std::string owner) {
    if (owner == "vllm") {
      co_await be_vllm();
      co_return std::nullopt;
    }
    if (owner == "deepspeed-mii") {
      found_.traits.kind = "DeepSpeed-MII";
      found_.traits.dialect.kind = ServerKind::Mii;
      found_.health_path = "/health";
      co_return std::nullopt;
    }
    const auto props = co_await get(client_, "/props");
    // Older versions list their models without a key.
    const bool is_closed = props.status == 401 || props.status == 403;
    if (owner == "llamacpp" && is_closed) { co_return refusal(props.status); }
    if (read_props(body_of(props))) {
      co_await be_llama();
      co_return std::nullopt;
    }
    if (owner == "llamacpp") {  // its router of several models
      found_.traits.dialect.kind = ServerKind::Llama;
      found_.traits.forces_calls = false;
      co_return std::nullopt;
    }
    const auto about = co_await get(client_, "/api/version");
    if (const auto version = version_in(body_of(about))) {
      if (is_older_ollama(*version)) {
        co_return Error{
            "Ollama " + printable(*version) +
            " drops the beginning of a long prompt without a word; update it to 0.13 or later"};
      }
      co_await be_ollama();
      co_return std::nullopt;
    }
    const auto models = co_await get(client_, "/api/v0/models");
    be_lm_studio(body_of(models));
    co_return std::nullopt;
  }

  /// Returns whether it is a llama-server with one model; its router for several counts as an
  /// OpenAI server.
  bool read_props(const std::string& body) {
    JsonReader reader(body, kLimits);
    const Field props = reader.root();
    const std::uint32_t context = tokens(props["default_generation_settings"]["n_ctx"]);
    if (context == 0) { return false; }
    found_.info.context_tokens = context;
    found_.info.sees = props["modalities"].child("vision").json() == "true";
    found_.info.lacks_tools = props["chat_template_caps"].child("supports_tools").json() == "false";
    found_.info.chat_template = props["chat_template"].if_text().value_or("");
    slots_ = tokens(props["total_slots"]);
    return true;
  }

  asio::awaitable<void> be_llama() {
    found_.traits.kind = "llama-server";
    found_.traits.dialect.kind = ServerKind::Llama;
    found_.info.model = without_folder(std::move(found_.info.model));
    found_.traits.fields.progress = true;
    found_.traits.fields.continuation = true;
    found_.traits.forces_calls = false;
    found_.health_path = "/health";
    const auto busy = co_await count_busy_slots(client_);
    if (busy) { found_.traits.slot_free_max = kSlotFreeMax; }
    for (const Counting counting : {Counting::Llama, Counting::Rendered}) {
      const bool counts = co_await can_count(counting);
      if (!counts) { continue; }
      found_.traits.counting = counting;
      break;
    }
  }

  asio::awaitable<void> be_vllm() {
    found_.traits.kind = "vLLM";
    found_.traits.dialect.kind = ServerKind::Vllm;
    found_.traits.fields.continuation = true;
    found_.health_path = "/health";
    const bool counts = co_await can_count(Counting::Vllm);
    if (counts) { found_.traits.counting = Counting::Vllm; }
    co_await probe_vllm(client_, found_);
  }

  /// Ollama reports the context of loaded models only; otherwise it is in the model's settings.
  asio::awaitable<void> be_ollama() {
    found_.traits.kind = "Ollama";
    found_.traits.dialect.kind = ServerKind::Ollama;
    found_.traits.habits.sampling = "{}";  // the Modelfile's
    found_.info.cuts_messages = true;
    found_.traits.forces_calls = false;
    openai::JsonWriter name;
    name.begin_object().member("model", found_.info.model).end_object();
    net::HttpRequest request{.method = "POST", .target = "/api/show", .body = name.take()};
    const auto shown = co_await client_.fetch(std::move(request), kAnswerBytesMax);
    found_.traits.dialect.may_think = !shown || may_have(shown->body, "thinking");
    found_.info.lacks_tools = shown && !may_have(shown->body, "tools");
    found_.traits.thinking.switches = shown && found_.traits.dialect.may_think &&
                                      shown->body.find("capabilities") != std::string::npos;
    found_.info.sees = shown && lists_vision(shown->body);
    // Ollama passes the requests for such a model on to its cloud.
    found_.info.place.is_outside =
        shown && JsonReader(shown->body, kLimits).root().child("remote_host").is_text();
    const auto loaded = co_await get(client_, "/api/ps");
    JsonReader reader(body_of(loaded), kLimits);
    found_.info.context_tokens =
        context_in(reader.root()["models"], "name", found_.info.model, "context_length");
  }

  void be_lm_studio(const std::string& models) {
    JsonReader reader(models, kLimits);
    if (!reader.root()["data"].is_list()) { return; }
    found_.traits.kind = "LM Studio";
    found_.traits.dialect.kind = ServerKind::LmStudio;
    found_.info.context_tokens =
        context_in(reader.root()["data"], "id", found_.info.model, "loaded_context_length");
  }

  asio::awaitable<bool> can_count(Counting counting) {
    TokenCounter counter(client_, counting, found_.traits.fields.model);
    prompt::Conversation greeting{{prompt::Role::User, "x"}};
    const auto counted = co_await counter.count(std::move(greeting), nullptr);
    if (!counted) { co_return false; }
    std::string text = "x";
    const auto pieces = co_await counter.pieces(std::move(text));
    co_return pieces.has_value();
  }

  void note_lacks() {
    const auto lack = [this](const std::string& what) {
      found_.lacks.push_back(found_.traits.kind + " " + what);
    };
    if (found_.traits.counting == Counting::Estimate) {
      lack("cannot count tokens: long proposals are cut at an estimated " +
           std::to_string(TokenCounter::kBytesPerToken) + " bytes per token");
    }
    if (!found_.traits.fields.progress) {
      lack("sends nothing while it reads a prompt: the node assumes that it is working");
    }
    if (found_.traits.slot_free_max == Duration::zero()) {
      lack("lists no slots: a cancelled job counts as ended when its connection closes");
    }
    if (found_.info.context_tokens == 0) {
      found_.info.context_tokens = options_.context_tokens;
      lack("does not report its context size: the node assumes " +
           std::to_string(options_.context_tokens) + " tokens (--ctx)");
    }
    if (slots_ > 0 && slots_ < options_.slots) {
      lack("has only " + std::to_string(slots_) + " slots, but --slots is " +
           std::to_string(options_.slots) + ": jobs also wait in the server");
    }
  }

  net::HttpClient& client_;
  RemoteOptions options_;
  RemoteServer found_;
  std::uint32_t slots_ = 0;  // 0: unknown
};

}  // namespace

asio::awaitable<Result<RemoteServer>> discover(net::HttpClient& client, RemoteOptions options) {
  Discovery discovery(client, std::move(options));
  auto found = co_await discovery.run();
  co_return found;
}

namespace {

constexpr std::size_t kNamedMax = 20;
constexpr openai::JsonReader::Limits kListLimits{.depth = 16, .values = 500'000};

ServedModel read_model(const openai::Field& from) {
  return {.id = std::string(from["id"].if_text().value_or("")),
          .owner = std::string(from["owned_by"].if_text().value_or("")),
          .context_tokens = tokens(from["max_model_len"]),
          .parameters = from["meta"]["n_params"].whole_number(0, UINT64_MAX).value_or(0)};
}

std::string names_of(const std::vector<ServedModel>& served) {
  std::string names;
  for (std::size_t i = 0; i < served.size() && i < kNamedMax; ++i) {
    names += (i == 0 ? "" : ", ") + printable(served[i].id);
  }
  if (served.size() > kNamedMax) { names += ", ..."; }
  return names;
}

}  // namespace

Result<std::vector<ServedModel>> parse_served_models(std::string_view json) {
  openai::JsonReader reader(json, kListLimits);
  const openai::Field data = reader.root()["data"];
  if (reader.problem() || !data.is_list()) { return Error{"it lists no models"}; }
  std::vector<ServedModel> served;
  for (const openai::Field& each : data.items(kModelsMax)) {
    ServedModel model = read_model(each);
    if (!model.id.empty()) { served.push_back(std::move(model)); }
  }
  return served;
}

Result<ServedModel> choose_model(const std::vector<ServedModel>& served,
                                 const std::string& wanted) {
  if (served.empty()) { return Error{"it serves no model; load or pull one there first"}; }
  if (wanted.empty() && served.size() == 1) { return served.front(); }
  if (wanted.empty()) {
    return Error{"it serves several models; choose one with --engine-model: " + names_of(served)};
  }
  const auto found = std::find_if(served.begin(), served.end(), [&](const ServedModel& each) {
    return each.id == wanted || each.id == wanted + ":latest";
  });
  if (found != served.end()) { return *found; }
  return Error{"it does not serve " + printable(wanted) + "; it serves " + names_of(served)};
}

}  // namespace murmur::engine
