#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "answers/run/strategy.h"
#include "base/time.h"
#include "daemon/settings/cluster_config.h"
#include "daemon/settings/kept_limits.h"
#include "node/split/placement.h"

namespace murmur::daemon {

/// The value of NodeConfig::reranker for a node that uses none.
inline constexpr std::string_view kNoReranker = "none";

/// The value of --model for a node that runs none.
inline constexpr std::string_view kNoModel = "none";

/// The value of NodeConfig::work_for for a node that takes no work of others.
inline constexpr std::string_view kWorkForSelf = "self";
// Values of NodeConfig::guesser that are not models.
inline constexpr std::string_view kGuesserAuto = "auto";
inline constexpr std::string_view kGuesserOff = "off";

inline constexpr std::string_view kWithholdAll = "all";

// Values of NodeConfig::share_with that are not names.
inline constexpr std::string_view kShareWithAll = "all";
inline constexpr std::string_view kShareWithNone = "none";

/// All settings of `murmur serve`. The command line, the environment and the TOML file set the same
/// fields.
struct NodeConfig {
  std::string name;                          ///< shown in traces and to peers; empty: see start.h
  std::string listen_address = "127.0.0.1";  ///< loopback, unless set otherwise
  std::uint16_t port = 8411;                 ///< 0: any free port
  std::size_t body_bytes_max = 4U << 20U;    ///< the largest request; more uses more memory
  std::string api_key_path;                  ///< file with the users' keys; empty: no key is needed
  std::string tls_certificate_path;          ///< for HTTPS, with tls_key_path; empty: HTTP
  std::string tls_key_path;
  std::vector<std::string> allowed_origins;  ///< web pages that may use the node; lower case
  /// Names for a node on loopback, besides localhost; lower case.
  std::vector<std::string> host_names;
  /// A plan or "local": answers chats that name no available model. Empty: they are refused.
  std::string unknown_model;

  // Exactly one of model_path, script_path, engine_url and has_no_model is set.
  std::string model_path;    ///< a GGUF for the supervised llama.cpp
  std::string script_path;   ///< prepared answers instead of a model, for tests and demonstrations
  std::string engine_url;    ///< a server with an OpenAI API that is not run by the node
  std::string engine_model;  ///< the server's name for the model; empty: its only one
  std::string engine_key_path;  ///< a private file with the server's key; empty: none
  bool has_no_model = false;    ///< it only lends its memory, and asks its peers

  std::uint32_t slots = 1;              ///< simultaneous generations; 1 in the paper's theory
  std::uint32_t context_tokens = 4096;  ///< per slot
  bool is_context_set = false;          ///< otherwise a model's context may grow beyond that
  std::uint32_t least_context = 0;      ///< for an agent; it lasts as long as the own model
  std::uint32_t threads = 0;            ///< 0: all cores
  std::string gpu = "auto";             ///< whether the engine uses it: "auto", "on" or "off"
  /// The absolute path of a llama-server that runs the model; empty: the bundled one.
  std::string engine_program;
  /// The most memory for the node's own model; empty: what is free.
  std::optional<std::uint64_t> memory_bytes;
  std::optional<std::uint64_t> gpu_memory_bytes;  ///< likewise for the GPU, and all models
  bool leaves_choice = false;                     ///< an arrangement may change its model
  bool offers_arrangement = false;                ///< nobody has chosen a model yet
  /// The last start's model file, while it is not there. The node goes back to it when it is.
  std::string missing_model;
  std::string language = "en";  ///< its owner's
  bool is_gpu_measured = false;
  std::optional<split::Card> card;  ///< the result, if the bundled engine is to use it
  /// The most memory that members may use; 0: none; empty: as at the last start.
  std::optional<std::uint64_t> lend_bytes;
  bool lends_by_settings = false;  ///< that is from --config, so it holds for this start only
  std::optional<std::uint32_t> prompt_cache_mib;  ///< empty: sized from free memory
  std::uint32_t prompt_disk_mib = 8192;
  std::optional<bool> keeps_chats;       ///< empty: as the data folder says
  std::vector<std::string> rpc_workers;  ///< HOST:PORT of devices that compute a part of the model
  std::vector<std::string> engine_arguments;  ///< passed to llama.cpp's server
  std::string aggregation_template_path;  ///< empty: the model's own or the default prompt template
  std::string selection_template_path;    ///< the same for selection
  /// The path of a GGUF, or kNoReranker; empty: the newest in the models folder, if there is one.
  std::string reranker;
  std::string guesser = std::string(kGuesserAuto);  ///< or the path of a GGUF

  std::vector<std::string> peers;  ///< [NAME=]URL[#model], see peer_option.h
  ClusterConfig cluster;           ///< for peers that are found by gossip
  std::string work_for;            ///< kWorkForSelf; anything else: it also works for its peers
  /// The names of the devices that may see its prompts, or one of the two words; empty: all.
  std::vector<std::string> share_with;
  /// The members that may get them although their engine is a server outside the home.
  std::vector<std::string> allowed_outside;
  std::vector<std::string> withheld;  ///< models that cannot be asked by name, or kWithholdAll
  bool no_exam = false;               ///< it examines neither its own model nor those of its peers
  bool asks_for_exam = false;         ///< the owner has given --exam, now or at an earlier start
  moa::Plan plan;                     ///< for requests that set nothing else

  std::optional<std::size_t> queue_jobs;   ///< waiting and running: see queueing::limits_for()
  std::optional<std::size_t> queue_bytes;  ///< of stored prompts
  std::size_t store_bytes = std::size_t{4} << 30U;  ///< of stored files, batches and responses
  bool temporary_store = false;                     ///< these are deleted when the node ends
  std::optional<std::uint64_t> seed;  ///< for all random choices; empty: from the system
  std::string log_level = "info";     ///< trace, debug, info, warn, error, off
  /// The longest time from the signal to the end; later answers are lost. Must be below the time
  /// after which service managers kill a process (systemd: 90 s).
  Duration drain_max = std::chrono::seconds(80);
  /// The node stops by itself after this time without requests; empty: never.
  std::optional<Duration> idle_max;

  KeptLimits limits;       ///< for the next start; the fields above have them already
  std::string kept_lines;  ///< names the limits that come from earlier starts, for the owner
};

}  // namespace murmur::daemon
