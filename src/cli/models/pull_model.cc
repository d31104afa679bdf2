#include "cli/models/pull_model.h"

#include <filesystem>
#include <optional>
#include <utility>

#include "base/byte_text.h"
#include "cli/ask/node_request.h"
#include "cli/command.h"
#include "cli/models/find_model.h"
#include "cli/models/model_advice.h"
#include "cli/models/models_command.h"
#include "cli/options/options.h"
#include "cli/terminal/command_context.h"
#include "cli/terminal/output.h"
#include "cli/terminal/units.h"
#include "daemon/device/model_list.h"
#include "daemon/settings/node_config.h"
#include "engine/gguf_check.h"
#include "models/advice.h"
#include "models/hub.h"
#include "models/names.h"
#include "models/pull.h"
#include "models/store.h"
#include "platform/file.h"
#include "platform/machine.h"

namespace murmur::cli {
namespace {

using models::PullProgress;
using Step = PullProgress::Step;

std::string bytes_now(const PullProgress& progress) {
  if (!progress.whole || *progress.whole == 0) { return bytes_text(progress.done); }
  const auto per_cent =
      100.0 * static_cast<double>(progress.done) / static_cast<double>(*progress.whole);
  return bar(progress.done, *progress.whole) + " " + std::to_string(static_cast<int>(per_cent)) +
         "%, " + bytes_text(progress.done) + " of " + bytes_text(*progress.whole);
}

std::string speed_now(const PullProgress& progress, double bytes_per_s) {
  std::string text = ", " + bytes_text(static_cast<std::uint64_t>(bytes_per_s)) + "/s";
  if (progress.whole && *progress.whole > progress.done && bytes_per_s >= 1) {
    const auto left = static_cast<double>(*progress.whole - progress.done);
    text += ", " + seconds_text(from_seconds(left / bytes_per_s)) + " left";
  }
  return text;
}

}  // namespace

void SpeedMeter::add(Duration now, std::uint64_t count) {
  samples_.emplace_back(now, count);
  while (samples_.size() > 2 && samples_[1].first <= now - kWindow) { samples_.pop_front(); }
}

std::optional<double> SpeedMeter::per_s() const {
  if (samples_.empty()) { return std::nullopt; }
  const Duration time = samples_.back().first - samples_.front().first;
  if (time < kLeast) { return std::nullopt; }
  return static_cast<double>(samples_.back().second - samples_.front().second) / to_seconds(time);
}

std::string pull_line(const PullProgress& progress, std::optional<double> bytes_per_s,
                      Duration elapsed) {
  if (progress.step == Step::Asking) {
    return spinner_frame(to_seconds(elapsed)) + " asking, " + seconds_text(elapsed);
  }
  if (progress.step == Step::Converting || progress.step == Step::Quantising) {
    const auto per_cent = static_cast<std::uint64_t>(100 * progress.share);
    return bar(per_cent, 100) + " " + std::to_string(per_cent) +
           (progress.step == Step::Converting ? "%, converting" : "%, quantising");
  }
  std::string text = bytes_now(progress);
  switch (progress.step) {
    case Step::Checking: text += ", checking what is there"; break;
    case Step::Waiting: text += ", waiting"; break;
    case Step::Finishing: text += ", writing to the disk"; break;
    default:
      if (bytes_per_s) { text += speed_now(progress, *bytes_per_s); }
  }
  if (!progress.from.empty()) { text += ", from " + progress.from; }
  if (progress.files > 1) {
    text += ", file " + std::to_string(progress.file) + " of " + std::to_string(progress.files);
  }
  return text;
}

namespace {

constexpr unsigned kRetriesMax = 1000;
const char* const kPullExample =
    "murmur pull\n"
    "murmur pull qwen2.5-1.5b-instruct\n"
    "murmur pull embedder\n"
    "murmur pull reranker\n"
    "murmur pull Qwen/Qwen3-0.6B-GGUF:Q8_0\n"
    "murmur pull HuggingFaceTB/SmolLM3-3B\n"
    "murmur pull https://example.org/models/small-q4_k_m.gguf --name small";

Result<PullOptions, Stop> parse_pull(const CommandLine& line) {
  PullOptions pull;
  Options options(
      {"pull",
       "Gets a model from a repository of the hub (Hugging Face, or the server in HF_ENDPOINT)\n"
       "or from a URL. Gated repositories need HF_TOKEN, or the token file of Hugging Face's\n"
       "tools. While this device's node runs in a cluster, a member that has the model sends it.\n"
       "Converts the safetensors of a Llama or a SmolLM3, from the hub or from a folder.\n"
       "Resumes an interrupted pull. Without a name, lists models, predicts their\n"
       "speeds on this device and its cluster, and recommends one.",
       "[FLAGS] [NAME|OWNER/REPO[:QUANT]|URL|FOLDER[:QUANT]]", kPullExample});
  options.add({"--name", "NAME", "Name for the model on this device; default: the file's name"},
              text_into(pull.name));
  options.add({"--data", "FOLDER", kDataHelp}, text_into(pull.data_folder));
  options.add({"--retries", "N", "Retries after temporary errors; progress resets the count"},
              integer_into(pull.retries, 0, kRetriesMax));
  const Result<Arguments, Stop> arguments = options.parse(line);
  if (!arguments) { return arguments.error(); }
  if (arguments->words.size() > 1) {
    return options.wrong_usage("unexpected argument \"" + arguments->words[1] + "\"");
  }
  if (!arguments->words.empty()) { pull.what = arguments->words.front(); }
  return pull;
}

void tell(Output& output, const models::Pulled& pulled, const models::Store& store) {
  const models::Manifest& model = pulled.manifest;
  const auto summary = engine::check_gguf(store.path_of(model.files.front().name));
  if (summary && !summary->accessory.empty()) {
    output.write(model.name + " (" + bytes_text(model.bytes()) + ") is here; it is " +
                 summary->accessory + ", not a language model\n");
    return;
  }
  std::string use = summary && summary->is_reranker
                        ? "it is a reranker, which nodes use for questions on documents"
                        : "run it with: murmur run " + model.name;
  if (summary && !summary->is_reranker && summary->pooling != engine::Pooling::None) {
    use = "it makes embeddings, with which nodes search documents by meaning";
  } else if (summary && !summary->is_reranker && !summary->has_chat_template) {
    use +=
        "\nIt has no chat template, so it may only continue texts. For chats, take its "
        "instruct version.";
  }
  output.write(model.name + " (" + bytes_text(model.bytes()) + ") is " +
               (pulled.was_there ? "already here" : "ready") + "; " + use + "\n");
  if (pulled.was_there) { return; }
  for (const std::string& url : nodes_that_run(store.path_of(model.files.front().name))) {
    output.write("The node at " + url + " is running the old file; restart it to use this one.\n");
  }
}

/// Only a command can name a folder; a node's API cannot. A folder that has no model does not hide
/// a model of the same name.
Result<models::Reference> reference_or_folder(const std::string& text) {
  auto reference = models::parse_reference(text);
  for (const std::size_t end : {text.size(), text.rfind(':')}) {
    const std::filesystem::path folder = text.substr(0, end);
    std::error_code none;
    if (reference ? std::filesystem::exists(folder / "config.json", none)
                  : std::filesystem::is_directory(folder, none)) {
      const std::string quant = end < text.size() ? text.substr(end + 1) : "";
      return models::Reference(models::FolderReference{folder.string(), quant});
    }
  }
  return reference;
}

/// Returns a warning if the model of this pull would not fit into the free memory; else nothing.
std::string lack_of_memory(const std::string& name, const PullProgress& progress) {
  constexpr std::uint64_t kShrinkingMax = 3;  // from 16 bits a weight to about 5
  const models::KnownModel* const known = models::find_known(name);
  const std::uint64_t needed =
      known != nullptr && known->quality > 0
          ? split::whole_bytes(models::estimate_shape(*known), daemon::NodeConfig().context_tokens)
          : progress.whole.value_or(0) / (progress.converts ? kShrinkingMax : 1);
  const std::uint64_t free = platform::free_memory_bytes().value_or(UINT64_MAX);
  if (needed <= free) { return ""; }
  return "warning: this model needs about " + rounded_up_size(needed) + " of memory, and " +
         rounded_down_size(free) +
         " are free, so it runs very slowly unless members lend theirs; " +
         "Ctrl-C stops the download, and murmur pull lists the models that fit";
}

/// Says how the device's running node would get the model, if that has another models folder.
void tell_of_other_folder(const std::string& name, const std::string& folder) {
  const Result<daemon::RunningNode> node = find_usual_node();
  std::string line;
  if (const auto owner = owner_of_usual_node()) {
    line =
        belongs_to(*owner) + ", and does not get this model; pull it on its page" +
        (owner->is_service ? ", or run: sudo -u murmur murmur pull --data /var/lib/murmur " + name
                           : "");
  } else if (node && !node->data_folder.empty() &&
             !daemon::is_same_file(node->data_folder + "/models", folder)) {
    line = "the node at " + node->url +
           " has another folder; it gets the model if you add --data " + node->data_folder;
  }
  if (!line.empty()) { (void)report("pull", line, kDone); }
}

std::string stopped_text(const models::PullProgress& progress) {
  if (progress.done == 0) { return "stopped"; }
  const std::string of = progress.whole ? " of " + bytes_text(*progress.whole) : "";
  return "stopped; " + bytes_text(progress.done) + of + " are kept; run the same command to resume";
}

}  // namespace

Result<models::Pulled, int> pull_model(const PullOptions& options, const std::string& folder) {
  const auto what = reference_or_folder(options.what);
  if (!what) { return report(options.command, what.error().message, kUsage); }
  const auto hub = models::find_hub(models::process_environment);
  if (!hub) { return report(options.command, hub.error().message, kUsage); }

  CommandContext command;
  ProgressLine view(command.errors);
  SpeedMeter speed;
  const auto began = std::chrono::steady_clock::now();
  Duration next_drawing{0};
  models::PullProgress progress;
  bool is_called_off = false;
  std::string warning;
  const auto on_progress = [&](const models::PullProgress& now) {
    if (warning.empty() && now.whole != progress.whole) {
      warning = lack_of_memory(options.what, now);
      if (!warning.empty()) { view.say(warning); }
    }
    progress = now;
    const Duration elapsed = std::chrono::steady_clock::now() - began;
    if (elapsed >= next_drawing) {
      next_drawing = elapsed + kTickPeriod;
      speed.add(elapsed, now.received);
      view.show(pull_line(now, speed.per_s(), elapsed));
    }
    is_called_off = options.watch && !options.watch(now);
    command.context.poll();  // notices Ctrl-C
    return !is_called_off && !command.interrupt.raised();
  };
  auto pulled = models::pull({*what, options.name, options.retries}, *hub, models::Store(folder),
                             {[&view](const std::string& line) { view.say(line); }, on_progress});
  view.end();
  if (pulled) { return *std::move(pulled); }
  if (command.interrupt.raised()) {
    return report(options.command, stopped_text(progress), killed_by(command.interrupt.signal()));
  }
  if (is_called_off) { return report(options.command, stopped_text(progress), kFailed); }
  // Other commands pull by themselves, perhaps a model that the user has not named.
  const std::string cure =
      options.command == "pull" || options.command == "copy"
          ? ""
          : " (" + options.what +
                " was not downloaded; the path of a GGUF file works as a model, too)";
  return report(options.command, pulled.error().message + cure, kFailed);
}

int pull_command(const CommandLine& line) {
  const Result<PullOptions, Stop> options = parse_pull(line);
  if (!options) { return report(options.error()); }
  const Result<std::string> folder = models_folder(options->data_folder);
  if (!folder) { return report("pull", folder.error().message, kUsage); }
  Output output(platform::kOutput);
  if (!options->what.empty()) {
    if (options->data_folder.empty()) { tell_of_other_folder(options->what, *folder); }
    const Result<models::Pulled, int> pulled = pull_model(*options, *folder);
    if (pulled) { tell(output, *pulled, models::Store(*folder)); }
    return pulled ? kDone : pulled.error();
  }
  CommandContext command;
  const http::ModelsView view = rated_models(command, options->data_folder, true);
  if (command.interrupt.raised()) { return killed_by(command.interrupt.signal()); }
  output.write(
      catalogue_table(models::Store(*folder), view, user_language(), output.table_columns()));
  return kDone;
}

}  // namespace murmur::cli
