#include "models/pull.h"

#include <chrono>
#include <filesystem>
#include <thread>
#include <utility>

#include "base/say.h"
#include "engine/gguf_check.h"
#include "models/convert/conversion.h"
#include "models/convert/cross_encoder.h"
#include "models/file_pull.h"
#include "models/listing.h"
#include "models/names.h"
#include "models/pull_plan.h"
#include "models/retry_policy.h"
#include "models/url.h"
#include "models/web_client.h"

namespace murmur::models {
namespace {

using Step = PullProgress::Step;

constexpr std::size_t kListingBytesMax = 16U << 20U;

std::string seconds_text(Duration wait) {
  return std::to_string(std::chrono::duration_cast<std::chrono::seconds>(wait).count()) + " s";
}

/// One call of pull(), whose arguments outlive it.
class Pull {
 public:
  Pull(const PullRequest& request, const Hub& hub, Store& store, const PullCallbacks& callbacks)
      : request_(request),
        hub_(hub),
        store_(store),
        callbacks_(callbacks) {}

  [[nodiscard]] Result<Pulled> run();

 private:
  [[nodiscard]] Result<PullPlan> plan();
  [[nodiscard]] Result<Listing> listing(const std::string& repo);
  [[nodiscard]] std::optional<TransferError> ask_for_listing(const std::string& repo,
                                                             std::string& json);
  [[nodiscard]] Result<void> make_sure_of_room(const PullPlan& plan) const;
  [[nodiscard]] Result<Pulled> load(PullPlan plan);
  [[nodiscard]] Result<Pulled> load_and_convert(PullPlan plan);
  [[nodiscard]] Result<ManifestFile> load_file(const PlannedFile& file);
  [[nodiscard]] Result<void> load_part(FilePull& pull, PartFile& part);
  [[nodiscard]] Result<ManifestFile> finish_file(const PlannedFile& file, const std::string& sha256,
                                                 PartFile& part);
  [[nodiscard]] Result<void> make_whole(const PullPlan& plan);

  using Attempt = std::function<std::optional<TransferError>()>;
  /// Repeats `attempt` after temporary errors, as the retry policy says.
  [[nodiscard]] Result<void> with_retries(const Attempt& attempt);
  // These return false if the caller wants the pull to stop.
  bool pause(Duration time);
  bool report_progress();

  const PullRequest& request_;
  const Hub& hub_;
  Store& store_;
  const PullCallbacks& callbacks_;
  WebClient client_{hub_, [this] { return report_progress(); }};
  // Whether the request names the file, instead of leaving the choice to us.
  bool names_file_ = true;
  PullProgress progress_;              // without the file that is being loaded
  const FilePull* loading_ = nullptr;  // that file
  bool stopped_ = false;
};

Result<Pulled> Pull::run() {
  auto planned = plan();
  if (!planned) { return planned.error(); }
  const std::string name = planned->manifest.name;
  if (!is_model_name(name)) { return Error{"--name: a model cannot be called \"" + name + "\""}; }
  const auto lock = store_.lock(name);
  if (!lock) { return lock.error(); }
  if (!*lock) { return Error{say("pulled_elsewhere", name)}; }
  if (auto other = conflict(store_, *planned)) { return *std::move(other); }
  if (is_there(store_, *planned)) { return Pulled{*store_.find(name)->manifest, true}; }
  if (const auto room = make_sure_of_room(*planned); !room) { return room.error(); }
  progress_.files = planned->files.size();
  progress_.whole = planned->bytes();
  return planned->converts() ? load_and_convert(*std::move(planned)) : load(*std::move(planned));
}

Result<PullPlan> Pull::plan() {
  if (const auto* const file = std::get_if<FileReference>(&request_.what)) {
    return plan_pull(hub_, *file, request_.name);
  }
  const auto& wanted = std::get<HubReference>(request_.what);
  const auto listed = listing(wanted.repo);
  if (!listed) { return listed.error(); }
  const bool fits = wanted.quant.empty() || is_same_name(wanted.quant, kConvertedQuant);
  if (listed->models.empty() && !listed->checkpoint.empty() && fits) {
    return plan_conversion(hub_, wanted.repo, *listed, request_.name);
  }
  const auto model = choose(*listed, wanted.repo, wanted.quant);
  if (!model) { return model.error(); }
  names_file_ = is_same_name(model->stem, stem_of(wanted.quant));
  return plan_pull(hub_, wanted.repo, listed->revision, *model, request_.name);
}

Result<Listing> Pull::listing(const std::string& repo) {
  std::string json;
  const auto asked = with_retries([&] { return ask_for_listing(repo, json); });
  if (!asked) { return asked.error(); }
  auto listed = parse_listing(json);
  if (!listed) {
    return Error{origin_of(hub_.endpoint) + ": its list of " + repo + " " + listed.error().message};
  }
  return listed;
}

std::optional<TransferError> Pull::ask_for_listing(const std::string& repo, std::string& json) {
  json.clear();
  bool too_long = false;
  const auto is_wanted = [](const WebHead& head) {
    return head.is_success() || head.is_redirect();
  };
  const auto take = [&json, &too_long](std::string_view bytes) {
    too_long = bytes.size() > kListingBytesMax - json.size();
    if (!too_long) { json += bytes; }
    return !too_long;
  };
  const auto head = client_.get(listing_url(hub_, repo), {}, is_wanted, take);
  if (!head) { return head.error(); }
  if (!head->is_success()) {
    return transfer_error_of(hub_, *head, origin_of(hub_.endpoint) + "/" + repo);
  }
  if (too_long) { return TransferError{"the hub's list of " + repo + " is too long"}; }
  return std::nullopt;
}

Result<void> Pull::make_sure_of_room(const PullPlan& plan) const {
  if (plan.converts()) { return {}; }  // each file asks, once its configuration has shown the need
  std::uint64_t missing = 0;
  for (const PlannedFile& file : plan.files) {
    std::error_code none;
    const auto there = std::filesystem::file_size(store_.path_of(file.name) + ".part", none);
    const std::uint64_t kept = none ? 0 : there;
    if (file.bytes && kept < *file.bytes) { missing += *file.bytes - kept; }
  }
  if (auto full = room_for(store_, missing)) { return *std::move(full); }
  return {};
}

Result<Pulled> Pull::load(PullPlan plan) {
  callbacks_.say("pulling " + plan.manifest.name + " from " + plan.manifest.source());
  for (const PlannedFile& file : plan.files) {
    ++progress_.file;
    auto loaded = load_file(file);
    if (!loaded) { return loaded.error(); }
    plan.manifest.files.push_back(*std::move(loaded));
  }
  if (const auto made = make_whole(plan); !made) { return made.error(); }
  return Pulled{std::move(plan.manifest), false};
}

Result<Pulled> Pull::load_and_convert(PullPlan plan) {
  Conversion conversion(store_, plan);
  for (const PlannedFile& file : plan.files) {
    ++progress_.file;
    if (const auto loaded = load_file(file); !loaded) { return loaded.error(); }
    if (progress_.file > 1) { continue; }
    if (const auto good = conversion.read_config(); !good) { return good.error(); }
    callbacks_.say("pulling " + plan.manifest.name + " from " + plan.manifest.repo);
  }
  callbacks_.say("converting it to GGUF");
  auto converted = conversion.convert([this] { return report_progress(); });
  if (!converted) { return converted.error(); }
  plan.manifest.files = {*std::move(converted)};
  if (const auto kept = store_.keep(plan.manifest); !kept) { return kept.error(); }
  return Pulled{std::move(plan.manifest), false};
}

Result<ManifestFile> Pull::load_file(const PlannedFile& file) {
  auto part = PartFile::open(store_.path_of(file.name));
  if (!part) { return part.error(); }
  FilePull pull(client_, hub_, store_, file, *part);
  if (const auto begun = pull.begin(); !begun) { return begun.error(); }
  loading_ = &pull;
  const Result<void> loaded = load_part(pull, *part);
  progress_.step = Step::Finishing;
  report_progress();  // also after an error: it tells how much is kept
  loading_ = nullptr;
  progress_.done += part->bytes();
  if (loaded) { return finish_file(file, pull.wanted().sha256, *part); }
  if (part->bytes() == 0) { part->discard(); }  // there is nothing to continue
  return loaded.error();
}

Result<void> Pull::load_part(FilePull& pull, PartFile& part) {
  progress_.step = Step::Checking;
  while (part.hashed() < part.bytes()) {
    if (const auto more = part.hash_more(); !more) { return more.error(); }
    if (!report_progress()) { return Error{"stopped"}; }
  }
  progress_.step = Step::Loading;
  if (pull.is_whole()) { return {}; }
  return with_retries([&pull] { return pull.attempt(); });
}

Result<ManifestFile> Pull::finish_file(const PlannedFile& file, const std::string& sha256,
                                       PartFile& part) {
  const std::uint64_t bytes = part.bytes();
  const auto hash = part.finish();
  if (!hash) { return hash.error(); }
  if (!sha256.empty() && *hash != sha256) {
    part.discard();
    return Error{say("pull_damaged", file.name, *hash, sha256)};
  }
  if (file.is_gguf && progress_.file == 1) {  // of a split model only the first file can be checked
    const std::string path = store_.path_of(file.name) + ".part";
    const auto summary = engine::check_gguf(path);
    if (!summary) {
      part.discard();
      // The part is deleted, so the message names the file instead of the part's path.
      const std::string& why = summary.error().message;
      return Error{file.name + (why.starts_with(path) ? why.substr(path.size()) : ": " + why)};
    }
    if (!summary->accessory.empty() && !names_file_) {
      part.discard();
      return Error{file.name + " is " + summary->accessory +
                   ", not a language model; to pull it anyway, give its name as the quant"};
    }
  }
  return ManifestFile{file.name, bytes, *hash};
}

Result<void> Pull::make_whole(const PullPlan& plan) {
  for (const PlannedFile& file : plan.files) {
    auto part = PartFile::open(store_.path_of(file.name));
    const Result<void> done = part ? part->become_whole() : Result<void>(part.error());
    if (!done) { return done; }
  }
  return store_.keep(plan.manifest);
}

Result<void> Pull::with_retries(const Attempt& attempt) {
  RetryPolicy retry_policy(request_.retries);
  for (;;) {
    const std::uint64_t before = client_.received();
    const std::optional<TransferError> error = attempt();
    if (!error) { return {}; }
    if (stopped_) { return Error{"stopped"}; }
    if (!error->may_pass) { return Error{error->message}; }
    retry_policy.take(client_.received() - before);
    const auto wait = retry_policy.after_failure(error->asked);
    if (!wait) { return Error{say("pull_given_up", error->message, retry_policy.failures())}; }
    callbacks_.say(error->message + "; trying again in " + seconds_text(*wait));
    if (!pause(*wait)) { return Error{"stopped"}; }
  }
}

bool Pull::pause(Duration time) {
  using Clock = std::chrono::steady_clock;
  constexpr std::chrono::milliseconds kStep(100);
  const Clock::time_point end = Clock::now() + time;
  const Step step = std::exchange(progress_.step, Step::Waiting);
  while (report_progress() && Clock::now() < end) { std::this_thread::sleep_for(kStep); }
  progress_.step = step;
  return !stopped_;
}

bool Pull::report_progress() {
  PullProgress now = progress_;
  now.received = client_.received();
  if (loading_ != nullptr) {
    const PartFile& part = loading_->part();
    now.done += now.step == Step::Checking ? part.hashed() : part.bytes();
    if (!now.whole && now.files == 1) { now.whole = loading_->wanted().bytes; }
  }
  stopped_ = !callbacks_.on_progress(now);
  return !stopped_;
}

}  // namespace

Result<Pulled> pull(const PullRequest& request, const Hub& hub, Store store,
                    const PullCallbacks& callbacks) {
  return Pull(request, hub, store, callbacks).run();
}

}  // namespace murmur::models
