#include "cli/node/serve_options.h"

#include <cstdlib>
#include <filesystem>
#include <limits>
#include <optional>
#include <string_view>
#include <utility>

#include "answers/run/strategy.h"
#include "api/chat/chat_request.h"
#include "base/say.h"
#include "cli/models/find_model.h"
#include "cli/models/model_advice.h"
#include "cli/node/cluster_options.h"
#include "cli/node/owner_options.h"
#include "cli/options/flag_value.h"
#include "daemon/settings/data_folder.h"
#include "daemon/settings/peer_option.h"
#include "daemon/settings/start.h"
#include "engine/stock_program.h"
#include "models/names.h"
#include "net/endpoint.h"
#include "node/queueing/demand.h"
#include "node/wire/headers.h"
#include "platform/confinement.h"
#include "server/http/gate.h"

namespace murmur::cli {
namespace {

constexpr std::uint32_t kParallelMax = 256;  // llama.cpp's limit (LLAMA_MAX_SEQ)

const char* const kServeExample =
    "murmur serve --model tiny.gguf --peer http://192.168.1.20:8080#qwen2.5-3b\n"
    "murmur serve --model tiny.gguf --slots 4 -- --flash-attn on\n"
    "murmur serve --engine http://127.0.0.1:11434 --engine-model llama3.2\n"
    "murmur serve --model tiny.gguf --gossip 127.0.0.1 --no-key --data /tmp/node-1";
const char* const kUpExample =
    "murmur up\n"
    "murmur up --model tiny.gguf\n"
    "murmur up --model tiny.gguf --gossip 10.0.0.7 --profile edge";
const char* const kJoinExample =
    "murmur join murmur-0w8… --model tiny.gguf\n"
    "murmur join --lend 4G\n"
    "murmur join - --model tiny.gguf <token.txt\n"
    "murmur join --token-file token.txt --join-at 192.168.1.20 --model tiny.gguf";

Result<void> check_peers(const daemon::NodeConfig& config) {
  for (const std::string& peer : config.peers) {
    const Result<daemon::PeerOption> parsed = daemon::parse_peer_option(peer);
    if (!parsed) { return Error{"--" + parsed.error().message}; }
  }
  return {};
}

bool names_source(const daemon::NodeConfig& config) {
  return !config.model_path.empty() || !config.script_path.empty() || !config.engine_url.empty();
}

/// Returns whether the flags name the model of the last start, or nothing at all.
bool keeps_model(const daemon::NodeConfig& config, const daemon::LastStart& last) {
  if (config.model_path.empty()) { return !names_source(config); }
  if (config.model_path == daemon::kNoModel) { return false; }
  const Result<std::string> file = find_model(config.model_path, config.cluster.data_folder);
  std::error_code missing;
  return file && std::filesystem::equivalent(*file, last.model, missing);
}

/// Returns the last start in a cluster; nothing for `serve`.
std::optional<daemon::LastStart> recall_last_start(const daemon::NodeConfig& config) {
  const daemon::ClusterConfig& cluster = config.cluster;
  const Result<std::string> folder = data_folder_or_default(cluster.data_folder);
  if (cluster.start == daemon::ClusterConfig::Start::Serve || !folder) { return std::nullopt; }
  return daemon::last_start_in(*folder);
}

/// Returns none for a node without a cluster, which has no data folder of its own.
daemon::KeptLimits last_limits(const daemon::NodeConfig& config, const ClusterFlags& flags) {
  const bool serves = config.cluster.start == daemon::ClusterConfig::Start::Serve;
  const Result<std::string> folder = data_folder_or_default(config.cluster.data_folder);
  if (!folder || (serves && flags.gossip.empty())) { return {}; }
  return daemon::last_start_in(*folder).limits;
}

/// Returns whether the flags have `--model auto`, and no model has that name.
bool wants_any_model(const daemon::NodeConfig& config) {
  if (config.model_path != "auto") { return false; }
  const Result<std::string> file = find_model(config.model_path, config.cluster.data_folder);
  return !file || file->empty();
}

/// Returns a file or folder that the node needs, and whose disk may not be mounted yet: the last
/// start has used it, or a link leads to it. Returns an empty text if there is none.
std::string late_file(const daemon::NodeConfig& config, const daemon::LastStart& last,
                      bool has_run_before) {
  namespace fs = std::filesystem;
  std::error_code error;
  const fs::path folder = fs::absolute(*data_folder_or_default(config.cluster.data_folder), error);
  for (fs::path it = folder; it.has_relative_path(); it = it.parent_path()) {
    if (fs::is_symlink(it, error) && !fs::exists(it, error)) { return it.string(); }
  }
  if (has_run_before && !fs::exists(folder / "lock", error)) { return folder.string(); }
  const bool is_last =
      models::is_same_name(config.model_path, fs::path(last.model).stem().string()) &&
      !find_model(config.model_path, config.cluster.data_folder);
  for (const auto& [wanted, used] :
       {std::pair(is_last ? last.model : config.model_path, last.model),
        {config.api_key_path, last.api_key_path},
        {config.tls_certificate_path, last.tls_certificate_path},
        {config.tls_key_path, last.tls_key_path},
        {config.engine_key_path, last.engine_key_path},
        {config.engine_program, last.engine_program}}) {
    if (daemon::is_missing(used) && !wanted.empty() && fs::absolute(wanted, error) == used) {
      return used;
    }
  }
  return "";
}

/// Returns the defaults for the flags, always with a model or an engine.
daemon::NodeConfig defaults_after(const daemon::LastStart& last, const daemon::NodeConfig& flags,
                                  bool page_asks) {
  const bool is_auto = wants_any_model(flags);
  daemon::NodeConfig it =
      is_auto && last.model.empty() ? daemon::NodeConfig() : last.engine_config();
  it.leaves_choice = is_auto || (it.leaves_choice && !names_source(flags));
  const Result<std::string> folder = data_folder_or_default(flags.cluster.data_folder);
  if (daemon::is_missing(it.model_path)) {
    // The cluster chooses again for an owner who has left it the choice, unless the disk is late.
    const bool is_deleted =
        !daemon::is_missing(std::filesystem::path(last.model).parent_path().string());
    if (!is_auto && !(it.leaves_choice && is_deleted)) { it.missing_model = it.model_path; }
    it.model_path = first_model(*folder, true, flags.withheld);
  }
  if (names_source(it)) { return it; }
  it.model_path = first_model(*folder, is_auto || page_asks || flags.lend_bytes.value_or(0) > 0);
  it.offers_arrangement = !is_auto && !page_asks && !flags.lend_bytes;
  return it;
}

/// Finds a model by its name, and keeps the name of one that must be pulled.
Result<void> locate_model(daemon::NodeConfig& config) {
  if (config.model_path == daemon::kNoModel) {
    config.model_path.clear();
    config.has_no_model = true;
  }
  if (config.model_path.empty()) { return {}; }
  Result<std::string> file = find_model(config.model_path, config.cluster.data_folder);
  if (!file) { return Error{"--model: " + file.error().message}; }
  if (!file->empty()) { config.model_path = *std::move(file); }
  return {};
}

/// Replaces the value of --engine-program by an absolute path, or by nothing for the bundled one.
Result<void> locate_program(daemon::NodeConfig& config) {
  if (config.engine_program == "bundled") { config.engine_program.clear(); }
  if (config.engine_program.empty()) { return {}; }
  if (!config.engine_url.empty() || !config.script_path.empty()) {
    return Error{"--engine-program runs the node's own model and needs --model"};
  }

  auto path = engine::find_program(config.engine_program, platform::variable("PATH"));
  if (!path) { return Error{"--engine-program " + path.error().message}; }
  config.engine_program = *std::move(path);
  return {};
}

/// Checks flags that only apply to an engine that the node does not run.
Result<void> check_engine(const daemon::NodeConfig& config) {
  if (!config.engine_url.empty()) {
    const auto url = net::parse_server_url(config.engine_url);
    if (!url) { return Error{"--engine: " + url.error().message}; }
    return {};
  }
  if (!config.engine_model.empty()) { return Error{"--engine-model needs --engine URL"}; }
  if (!config.engine_key_path.empty()) { return Error{"--engine-key-file needs --engine URL"}; }
  return {};
}

Result<void> check_source(const daemon::NodeConfig& config, bool is_memory_given) {
  const int sources = static_cast<int>(!config.model_path.empty()) +
                      static_cast<int>(!config.script_path.empty()) +
                      static_cast<int>(!config.engine_url.empty());
  if (sources == 0) {
    return Error{"a node needs a model: --model FILE.gguf, or a NAME (murmur pull shows some)"};
  }
  if (sources > 1) { return Error{"give one of --model, --engine and --script"}; }
  if (const auto good = check_engine(config); !good) { return good; }
  if (config.model_path.empty() && !config.engine_arguments.empty()) {
    return Error{"arguments after -- go to llama.cpp's server and need --model"};
  }
  if (config.model_path.empty() && config.memory_bytes && is_memory_given) {
    return Error{"--memory limits the node's own model and needs --model"};
  }
  if (config.model_path.empty() && !config.rpc_workers.empty()) {
    return Error{"--rpc splits a model over devices and needs --model"};
  }
  for (const std::string& worker : config.rpc_workers) {
    const auto place = net::parse_host_port(worker);
    if (!place || !place->port) { return Error{"--rpc \"" + worker + "\" is not HOST:PORT"}; }
  }
  return {};
}

/// Checks flags that make sense only with other devices.
Result<void> check_company(const daemon::NodeConfig& config) {
  if (config.cluster.enabled) { return {}; }
  if (config.lend_bytes.value_or(0) > 0) {
    return Error{"--lend needs a cluster; start this node with murmur up or murmur join"};
  }
  if (config.has_no_model && config.peers.empty()) {
    return Error{"--model none needs other nodes; start this one with murmur up or murmur join"};
  }
  return {};
}

/// Also accepts "auto", which leaves the default and so lifts a remembered limit.
FlagValue or_auto(FlagValue value) {
  value.set = [set = std::move(value.set)](const std::string& text) {
    return text == "auto" ? Result<void>() : set(text);
  };
  return value;
}

FlagValue name_into(std::string& into) {
  return {[&into](const std::string& text) -> Result<void> {
            const Result<void> good = daemon::check_name(text);
            if (good) { into = text; }
            return good;
          },
          ""};
}

void add_place_flags(Options& options, daemon::NodeConfig& config,
                     std::optional<std::uint16_t>& port) {
  options.add({"--name", "NAME",
               "This node's name, as others see it; default: host and port; in a cluster, the "
               "name of the last start, or host and fingerprint at the first start"},
              name_into(config.name));
  options.add({"--host", "ADDRESS", "Listen on this address"}, text_into(config.listen_address));
  options.add({"--port", "N",
               "Listen on this port; 0: any free one; default: " + std::to_string(config.port) +
                   "; in a cluster, the port of the last start"},
              integer_into(port, 0, 65535));
  options.add_list({"--peer", "[NAME=]URL[#MODEL]",
                    "Another node on this machine, or a model of any OpenAI-compatible server, to "
                    "ask for proposals; repeatable"},
                   list_into(config.peers), ',');
}

void add_engine_flags(Options& options, daemon::NodeConfig& config) {
  options.add(
      {"--model", "FILE|NAME",
       "Model to run: a GGUF file, or a name as for murmur pull, which gets the model if it is "
       "not here; auto: the cluster chooses, as up and join offer at their first start; none: only "
       "lend and ask"},
      text_into(config.model_path));
  options.add({"--engine", "URL",
               "Use a running server instead of --model: llama-server, Ollama, vLLM, LM Studio, "
               "DeepSpeed-MII or any OpenAI-compatible server"},
              text_into(config.engine_url));
  options.add(
      {"--engine-model", "NAME", "Name of the model at --engine; default: the server's only one"},
      text_into(config.engine_model));
  options.add({"--engine-key-file", "FILE",
               "File with the API key for --engine; only its owner may read it"},
              text_into(config.engine_key_path));
  options.add({"--script", "FILE", "JSON file with prepared answers instead of a model, for tests"},
              text_into(config.script_path));
  options.add({"--reranker", "FILE|NAME",
               "Model that orders the passages of documents, or none; auto (default): the one "
               "that was pulled last (murmur pull reranker)"},
              or_auto(text_into(config.reranker)));
  options.add({"--guesser", "FILE|NAME",
               "Small model that guesses ahead, so that the model writes faster; auto (default): "
               "its small relative, if that is here and fits; off: no guesses from anywhere"},
              text_into(config.guesser));
  options.add({"--slots", "N", "Number of generations that run at the same time"},
              integer_into(config.slots, 1, kParallelMax));
  FlagValue context = integer_into(config.context_tokens, 64, 1U << 20U);
  context.set = [&config, set = context.set](const std::string& text) {
    config.is_context_set = true;
    return set(text);
  };
  options.add({"--ctx", "TOKENS",
               "Context length of each slot; if not set, it grows up to 16384 where the model and "
               "the memory allow"},
              std::move(context));
  options.add({"--threads", "N",
               "Maximum number of engine threads; fewer run while other programs keep cores busy; "
               "0: one for each core"},
              integer_into(config.threads, 0, 1024));
  options.add({"--gpu", "WHEN",
               "Use the GPU: on, off or auto (if it is faster than the processor; with "
               "--engine-program, if that has one)"},
              choice_into(config.gpu, {"auto", "on", "off"}));
  options.add({"--gpu-memory", "SIZE",
               "The most memory that models may take on the GPU; auto (default): nearly all"},
              or_auto(size_into(config.gpu_memory_bytes)));
  options.add({"--memory", "SIZE",
               "The most memory that this node's model may take here, such as 6G; a larger model "
               "is split over members that lend theirs; auto (default): what is free"},
              or_auto(size_into(config.memory_bytes)));
  options.add({"--lend", "SIZE",
               "Let members use this much of the memory for a model that is too big for them, "
               "such as 4G; 0: none; default: as at the last start, and none at the first"},
              size_into(config.lend_bytes));
  options.add({"--prompt-cache-mb", "MIB",
               "Memory for chats that the model has read, so that it reads only what is new; 0: "
               "no cache, also on the disk; auto (default): a third of what the model leaves free"},
              or_auto(integer_into(config.prompt_cache_mib, 0, 1U << 20U)));
  options.add(
      {"--prompt-disk-mb", "MIB", "Disk space for the chats that leave that memory; 0: none"},
      integer_into(config.prompt_disk_mib, 0, 1U << 30U));
  options.add_list(
      {"--rpc", "HOST:PORT",
       "Device that runs murmur engine --rpc-worker, and takes part of the model; repeatable"},
      list_into(config.rpc_workers), ',');
  options.add({"--engine-program", "PATH",
               "Run the model with this llama-server, such as one built for CUDA, instead of the "
               "bundled one, which uses Vulkan; a name is looked up in PATH; bundled: go back"},
              text_into(config.engine_program));
  options.add_list({"--engine-arg", "TEXT",
                    "One argument for llama.cpp's server, like those after --; repeatable"},
                   list_into(config.engine_arguments));
  options.add(
      {"--template", "FILE", "Template of the aggregation prompt; default: the model's own"},
      text_into(config.aggregation_template_path));
  options.add(
      {"--select-template", "FILE", "Template of the selection prompt; default: the model's own"},
      text_into(config.selection_template_path));
}

/// Collects the results of `parse` for each text.
FlagValue parsed_into(std::vector<std::string>& into,
                      Result<std::string> (*parse)(std::string_view)) {
  return parsed_flag(parse, [&into](const std::string& value) { into.push_back(value); });
}

void add_user_flags(Options& options, daemon::NodeConfig& config) {
  options.add({"--api-key-file", "FILE",
               "Clients must send one of the keys in this file: one key per line, at least 16 "
               "characters each"},
              text_into(config.api_key_path));
  options.add(
      {"--tls-cert", "FILE",
       "Serve HTTPS with this certificate: a PEM file that includes the intermediate certificates"},
      text_into(config.tls_certificate_path));
  options.add({"--tls-key", "FILE", "The private key of --tls-cert, in PEM"},
              text_into(config.tls_key_path));
  options.add_list(
      {"--allow-origin", "ORIGIN",
       "Allow web pages of this origin to use the node (https://host[:port]); repeatable"},
      parsed_into(config.allowed_origins, http::parse_origin), ',');
  options.add_list({"--host-name", "NAME",
                    "Host name by which clients reach a node that listens on loopback, for example "
                    "through a proxy or a tunnel; repeatable"},
                   parsed_into(config.host_names, http::parse_host_name), ',');
  std::vector<std::string> models{"local", "murmur"};
  for (const std::string& plan : plan_names()) { models.push_back("murmur:" + plan); }
  options.add({"--unknown-model", "NAME",
               "Model to use if a client names an unknown one or none: local, murmur, or a plan "
               "such as murmur:moa; default: murmur if none is named, error 404 if it is unknown"},
              choice_into(config.unknown_model, std::move(models)));
}

/// Options that are words on the command line and types in the plan.
struct PlanWords {
  std::string strategy = "auto";
  std::string choice = "uniform";
  std::string aggregator = "own";
};

void add_plan_flags(Options& options, daemon::NodeConfig& config, PlanWords& words) {
  options.add({"--plan", "NAME", "Plan for requests that name none: " + alternatives(plan_names())},
              choice_into(words.strategy, plan_names()));
  options.add({"-M,--layers", "N", "Layers of proposals; 0: the node's own model alone"},
              integer_into(config.plan.layers, 0, wire::kLayersMax));
  options.add({"-k,--fan-out", "N", "Other nodes asked in each layer"},
              integer_into(config.plan.fan_out, 0, openai::kFanOutMax));
  options.add({"--choose", "HOW", kChooseHelp},
              choice_into(words.choice, {"uniform", "capacity", "distinct"}));
  options.add({"--samples", "N", kSamplesHelp},
              integer_into(config.plan.samples, 1, moa::kSamplesMax));
  options.add({"--aggregator", "WHO", kAggregatorHelp},
              choice_into(words.aggregator, {"own", "strongest"}));
  options.add({"--deadline", "SECONDS", "Time limit for the whole answer; default: none"},
              seconds_into(config.plan.deadline));
  options.add(
      {"--layer-deadline", "SECONDS", "Time limit for a layer that has at least one proposal"},
      seconds_into(config.plan.layer_deadline));
}

/// Switches that are only the opposite of a setting, or that change one for good.
struct Switches {
  bool keeps_store = false;
  bool keeps_chats = false;
  bool keeps_no_chats = false;
};

void add_limit_flags(Options& options, daemon::NodeConfig& config, Switches& switches) {
  constexpr std::size_t kMebibyte = 1U << 20U;
  const queueing::QueueLimits usual;
  const auto queue_limit = [](std::optional<std::size_t>& into, std::size_t unit,
                              std::uint64_t largest, std::size_t of_each_client) {
    const auto store = [&into, unit](std::uint64_t number) { into = number * unit; };
    return or_auto(integer_flag(store, 1, largest, std::to_string(of_each_client / unit)));
  };
  options.add({"--queue-jobs", "N",
               "Maximum number of generations in the queue, waiting and running; with auto, "
               "the default is for each client"},
              queue_limit(config.queue_jobs, 1, 1'000'000, usual.jobs));
  options.add({"--queue-mb", "MIB",
               "Maximum total size of the prompts in the queue; with auto, likewise"},
              queue_limit(config.queue_bytes, kMebibyte, kMebibyte, usual.bytes));
  options.add({"--max-body-mb", "MIB", "Maximum size of a request body"},
              mebibytes_into(config.body_bytes_max, 1, 1024));
  options.add({"--store-mb", "MIB", "Take no new files and batches above this total size"},
              mebibytes_into(config.store_bytes, 1, 1U << 30U));
  options.add_switch("--temporary-store", config.temporary_store,
                     "Keep files, batches and background responses only until the node ends");
  options.add_switch("--no-temporary-store", switches.keeps_store, "Keep them over restarts again");
  options.add_switch("--keep-chats", switches.keeps_chats,
                     "From now on, keep what the model has read over restarts, for 30 days, in "
                     "files that only you can read");
  options.add_switch("--no-keep-chats", switches.keeps_no_chats,
                     "Switch that off, and delete those files");
  options.add(
      {"--drain-time", "SECONDS", "Time that accepted requests get to finish after SIGTERM"},
      seconds_into(config.drain_max));
  options.add({"--stop-when-idle", "SECONDS", "Stop after this time without a request"},
              seconds_into(config.idle_max));
  options.add_switch("--no-exam", config.no_exam,
                     "Do not test models in idle time, and let no other node test this one's");
  options.add_switch("--exam", config.asks_for_exam, "Take part in those tests");
  options.add({"--seed", "N", "Seed for all random choices; default: from the system"},
              integer_into(config.seed, 0, std::numeric_limits<std::uint64_t>::max()));
  options.add({"--log-level", "LEVEL", "trace, debug, info, warn, error or off"},
              choice_into(config.log_level, {"trace", "debug", "info", "warn", "error", "off"}));
}

/// The other parsed values, besides the configuration itself.
struct Typed {
  std::optional<std::uint16_t> port;
  PlanWords plan;
  ClusterFlags cluster;
  TokenSource token;
  Switches switches;
  bool has_run_before = false;
};

/// Leaves the token out if there is none: the device then has to be admitted.
Result<void> take_token(TokenSource& source, daemon::ClusterConfig& cluster) {
  if (source.words.empty() && source.file.empty()) { return {}; }
  Result<gossip::JoinToken> token = read_token(source);
  if (!token) { return token.error(); }
  for (const gossip::Endpoint& seed : token->seeds) { cluster.seeds.push_back(to_string(seed)); }
  cluster.token = *std::move(token);
  return {};
}

Result<void> take_words(const Arguments& arguments, Typed& typed, daemon::NodeConfig& config) {
  config.engine_arguments.insert(config.engine_arguments.end(), arguments.after_dashes.begin(),
                                 arguments.after_dashes.end());
  if (config.cluster.start == daemon::ClusterConfig::Start::Join) {
    typed.token.words = arguments.words;
    return take_token(typed.token, config.cluster);
  }
  if (arguments.words.empty()) { return {}; }
  return Error{"unexpected argument \"" + arguments.words.front() + "\""};
}

Result<daemon::NodeConfig, Stop> parse_node(
    const CommandHelp& help, daemon::ClusterConfig::Start start, const CommandLine& line,
    const std::vector<std::string>& own_addresses,
    const std::optional<daemon::NodeConfig>& defaults = {}) {
  daemon::NodeConfig config = defaults.value_or(daemon::NodeConfig());
  const bool is_for_page = help.name == "open";
  config.cluster.start = is_for_page ? daemon::ClusterConfig::Start::Up : start;
  Typed typed;
  Options options(help);
  add_place_flags(options, config, typed.port);
  add_cluster_flags(options, typed.cluster, config.cluster);
  if (start == daemon::ClusterConfig::Start::Join) {
    options.add({"--token-file", "FILE", "Read the join token from this file"},
                text_into(typed.token.file));
  }
  add_owner_flags(options, config);
  add_engine_flags(options, config);
  add_plan_flags(options, config, typed.plan);
  add_user_flags(options, config);
  add_limit_flags(options, config, typed.switches);
  if (start == daemon::ClusterConfig::Start::Up) {
    options.add_switch("--existing-data", typed.has_run_before,
                       "End with status 1 if no node has used the data folder, as when its disk "
                       "is not mounted yet");
  }
  options.show_first({"--model", "--name", "--port", "--data", "--lend"});

  Result<Arguments, Stop> arguments = options.parse(line);
  if (!arguments) { return arguments.error(); }
  if (start != config.cluster.start) { arguments->words.clear(); }  // an old join token
  const bool is_memory_given = config.memory_bytes.has_value();
  const auto last = recall_last_start(config);
  Result<void> good = keep_limits(options, last_limits(config, typed.cluster), config);
  if (!good) { return options.wrong_usage(good.error().message); }
  if (last && !defaults && (wants_any_model(config) || keeps_model(config, *last))) {
    // Parses again, so that flags override the settings of the last model.
    return parse_node(help, start, line, own_addresses, defaults_after(*last, config, is_for_page));
  }
  if (defaults && wants_any_model(config)) { config.model_path = defaults->model_path; }
  if (const std::string late = last ? late_file(config, *last, typed.has_run_before) : "";
      !late.empty()) {
    return Stop{
        kFailed,
        options.wrong_usage("there is no " + late + " now; mount its disk, or name another").text};
  }
  config.language = user_language();
  if (typed.switches.keeps_chats) { config.keeps_chats = true; }
  if (typed.switches.keeps_no_chats) { config.keeps_chats = false; }
  if (last && !typed.port) { typed.port = last->api_port; }
  config.port = typed.port.value_or(config.port);
  // Valid: it is one of the choices.
  config.plan.strategy = *moa::strategy_from(typed.plan.strategy);
  config.plan.choice = *moa::peer_choice_from(typed.plan.choice);
  config.plan.aggregator = *moa::aggregator_from(typed.plan.aggregator);
  good = take_words(*arguments, typed, config);
  if (good) { good = check_source(config, is_memory_given); }
  if (good) { good = check_peers(config); }
  if (good) { good = locate_model(config); }
  if (good) { good = locate_program(config); }
  if (good) { good = apply_cluster_flags(typed.cluster, own_addresses, config.cluster); }
  if (good) { good = apply_owner_flags(config); }
  if (good) { good = check_company(config); }
  if (good && !platform::kCanConfine && config.lend_bytes.value_or(0) > 0) {
    good = Error{"--lend: " + murmur::say("lend_unconfined")};
  }
  if (!good) { return options.wrong_usage(good.error().message); }
  return config;
}

}  // namespace

Result<daemon::NodeConfig, Stop> parse_serve(const CommandLine& line) {
  const CommandHelp help{
      "serve",
      "Runs a node until SIGINT or SIGTERM. After the first signal it finishes the requests\n"
      "that it has accepted; a second one stops it at once. Its peers are those given with\n"
      "--peer and, with --gossip, those that it finds.",
      "[FLAGS] [-- FLAGS OF LLAMA.CPP'S SERVER]", kServeExample};
  return parse_node(help, daemon::ClusterConfig::Start::Serve, line, {});
}

Result<daemon::NodeConfig, Stop> parse_up(const CommandLine& line,
                                          const std::vector<std::string>& own_addresses) {
  const CommandHelp help{
      "up",
      "Starts this device's node in its cluster, with its last name and model unless you give\n"
      "others. If the device belongs to no cluster yet, makes a new one and prints the command\n"
      "with which other devices join it, including the join token (later: murmur keys token).\n"
      "It keeps the limits that you have set, such as --memory or --no-exam, and lists them.\n"
      "Without --model or --engine, the last --ctx, --slots and --engine-program apply too.\n"
      "Otherwise it works like murmur serve.",
      "[FLAGS] [-- FLAGS OF LLAMA.CPP'S SERVER]", kUpExample};
  return parse_node(help, daemon::ClusterConfig::Start::Up, line, own_addresses);
}

Result<daemon::NodeConfig, Stop> parse_open(const CommandLine& line,
                                            const std::vector<std::string>& own_addresses,
                                            daemon::ClusterConfig::Start typed_for) {
  const CommandHelp help{
      "open",
      "Starts this device's node unless it runs, and opens its page in the browser. There a new\n"
      "device makes a cluster or joins one, and gets a model. On Windows a double click does the\n"
      "same. The flags are those of murmur up.",
      "[FLAGS]", "murmur open"};
  return parse_node(help, typed_for, line, own_addresses);
}

Result<daemon::NodeConfig, Stop> parse_join(const CommandLine& line,
                                            const std::vector<std::string>& own_addresses) {
  const CommandHelp help{
      "join",
      "Runs a node in a cluster that exists already. Without a token it looks for the cluster on\n"
      "this network and shows six digits: compare them on another device, and admit this one\n"
      "there. With a token (murmur keys token prints one) it joins at once, without digits.\n"
      "Other users of this machine can read a command line. To hide the token from them, pass\n"
      "it on standard input (-) or in a file. Otherwise it works like murmur serve.",
      "[TOKEN|-] [FLAGS] [-- FLAGS OF LLAMA.CPP'S SERVER]", kJoinExample};
  return parse_node(help, daemon::ClusterConfig::Start::Join, line, own_addresses);
}

}  // namespace murmur::cli
