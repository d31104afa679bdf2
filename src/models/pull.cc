#include "models/pull.h"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <thread>
#include <utility>

#include "base/backoff.h"
#include "base/say.h"
#include "engine/gguf_check.h"
#include "models/convert/conversion.h"
#include "models/elsewhere.h"
#include "models/file_probe.h"
#include "models/file_pull.h"
#include "models/members/member_pull.h"
#include "models/members/member_search.h"
#include "models/members/shared_models.h"
#include "models/names.h"
#include "models/pull_plan.h"
#include "models/supply.h"
#include "models/url.h"
#include "models/web_client.h"
#include "platform/power.h"

namespace murmur::models {
namespace {

using Step = PullProgress::Step;

constexpr std::size_t kListingBytesMax = 16U << 20U;
/// The longest wait for the hub's word on a model that a member has.
constexpr Duration kQuickAnswer = std::chrono::seconds(5);

std::string seconds_text(Duration wait) {
  return std::to_string(std::chrono::duration_cast<std::chrono::seconds>(wait).count()) + " s";
}

Result<Listing> read_listing(const Hub& hub, const std::string& repo, const std::string& json) {
  auto listed = parse_listing(json);
  if (!listed) {
    return Error{origin_of(hub.endpoint) + ": its list of " + repo + " " + listed.error().message};
  }
  return listed;
}

/// Returns whether the source gives this model to a stranger; nothing if it does not tell.
std::optional<bool> ask_as_stranger(const Manifest& model, const Hub& stranger) {
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(2);
  WebClient client(stranger, [end] { return std::chrono::steady_clock::now() < end; });
  if (model.repo.empty()) {
    PlannedFile file{.url = model.url};
    // The size tells the file from a page that asks for a password.
    const bool is_given = parse_url(model.url) && probe_file(client, file) &&
                          std::ranges::count(model.files, file.bytes, &ManifestFile::bytes) > 0;
    return is_given ? std::optional(true) : std::nullopt;
  }
  std::string json;
  const auto head = client.get(
      listing_url(stranger, model.repo), {}, [](const WebHead& /*head*/) { return true; },
      [&json](std::string_view bytes) { return json.append(bytes).size() <= kListingBytesMax; });
  if (!head || !head->is_success()) {
    return head && head->status == 401 ? std::optional(false) : std::nullopt;
  }
  const auto listed = parse_listing(json);
  return listed ? listed->is_public : std::nullopt;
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
  /// Implements download_size(), for the model that the request names.
  [[nodiscard]] Result<std::uint64_t, TransferError> size_of(const KnownModel& model);

 private:
  [[nodiscard]] Result<Pulled> pull_from(const FileReference& wanted);
  [[nodiscard]] Result<Pulled> pull_from(const HubReference& wanted);
  [[nodiscard]] Result<Pulled> pull_from(const MemberReference& wanted);
  [[nodiscard]] Result<Pulled> pull_from(const FolderReference& wanted);
  /// Requires that the members were searched for this repository.
  [[nodiscard]] Result<Pulled> pull_from_repository(const HubReference& wanted);
  /// Gets the model that the hub describes, from members if they have it.
  [[nodiscard]] Result<Pulled> pull_planned(PullPlan plan);
  // These return nothing if no member can send one of the copies.
  [[nodiscard]] std::optional<Result<Pulled>> copy_without_hub(std::vector<PullPlan> copies);
  [[nodiscard]] std::optional<Result<Pulled>> copy(std::vector<PullPlan> copies);
  [[nodiscard]] Result<Pulled> carry_out(PullPlan plan);
  /// Registers the plan's model if its very file is here under its name, or in another program.
  /// It then outlasts that program.
  void adopt_own_files(const PullPlan& plan);

  [[nodiscard]] Result<PullPlan> plan(const HubReference& wanted, const Listing& listed);
  [[nodiscard]] Result<Listing> listing(const std::string& repo);
  /// Asks once, and waits for kQuickAnswer at most.
  [[nodiscard]] Result<Listing> quick_listing(const std::string& repo);
  [[nodiscard]] std::optional<TransferError> ask_for_listing(const std::string& repo,
                                                             std::string& json,
                                                             const std::string& url = "");
  [[nodiscard]] Result<void> make_sure_of_room(const PullPlan& plan) const;
  [[nodiscard]] Result<Pulled> load(PullPlan plan);
  [[nodiscard]] Result<Pulled> load_and_convert(PullPlan plan);
  [[nodiscard]] Result<void> load_checkpoint(const PullPlan& plan, Conversion& conversion);
  [[nodiscard]] Result<ManifestFile> load_file(const PlannedFile& file);
  /// Returns whether the part is complete and right.
  [[nodiscard]] Result<bool> load_from_members(const PlannedFile& file, PartFile& part);
  /// Returns the hash of the complete part.
  [[nodiscard]] Result<std::string> load_from_hub(const PlannedFile& file, PartFile& part);
  [[nodiscard]] Result<void> load_part(FilePull& pull, PartFile& part);
  [[nodiscard]] Result<void> hash_kept_bytes(PartFile& part);
  /// Deletes the part if it is not a usable model.
  [[nodiscard]] Result<void> check_model(const PlannedFile& file, PartFile& part) const;
  /// Says where the model comes from, if that has changed. `member` is empty for the hub.
  void announce(const std::string& member);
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
  using Clock = std::chrono::steady_clock;
  std::optional<Clock::time_point> hub_deadline_;  // set while the hub has to answer quickly
  WebClient client_{hub_, [this] {
                      return report_progress() && !(hub_deadline_ && Clock::now() > *hub_deadline_);
                    }};
  MemberPull members_{{.say = callbacks_.say,
                       .on_send = [this](const std::string& member) { announce(member); },
                       .go_on = [this] { return report_progress(); }}};
  bool lacks_copy_ = false;  // the last plan failed only because no member sent a file
  bool hub_lacks_model_ = false;  // it has answered, but not with the wanted model
  Manifest pulling_;         // without files
  std::string announced_;
  // Whether the request names the file, instead of leaving the choice to us.
  bool names_file_ = true;
  PullProgress progress_;              // without the file that is being loaded
  const PartFile* part_ = nullptr;     // that file
  const FilePull* loading_ = nullptr;  // its download from the hub
  std::uint64_t received_at_trouble_ = 0;
  bool stopped_ = false;
};

Result<Pulled> Pull::run() {
  auto pulled = std::visit([this](const auto& wanted) { return pull_from(wanted); }, request_.what);
  const auto* const wanted = std::get_if<HubReference>(&request_.what);
  for (const KnownModel& it : catalogue()) {
    const bool is_it = wanted != nullptr && it.repo == wanted->repo && it.quant == wanted->quant;
    if (is_it && (pulled ? is_refused(store_, it.name) : hub_lacks_model_ && !stopped_)) {
      note_supply(store_, hub_, it.name, pulled ? progress_.whole.value_or(it.file_bytes) : 0);
    }
  }
  return pulled;
}

Result<std::uint64_t, TransferError> Pull::size_of(const KnownModel& model) {
  TransferError error;
  for (const std::string_view repo : {model.repo, model.weights}) {
    if (repo.empty()) { break; }
    hub_lacks_model_ = false;
    const HubReference wanted{std::string(repo), std::string(model.quant)};
    const auto listed = quick_listing(wanted.repo);
    hub_deadline_ = Clock::now() + kQuickAnswer;
    const auto planned = listed ? plan(wanted, *listed) : listed.error();
    if (planned) { return planned->bytes().value_or(model.download_bytes()); }
    error = {.message = planned.error().message, .is_refusal = hub_lacks_model_};
    if (!error.is_refusal) { break; }
  }
  return error;
}

Result<Pulled> Pull::pull_from(const FileReference& wanted) {
  PullPlan plan = plan_pull(hub_, wanted, request_.name);
  const std::string& url = plan.files.front().url;
  if (url == without_query(url) && authorization(hub_, url).empty()) {
    plan.manifest.is_public = true;
  }
  members_.search(store_.folder(), plan.manifest.url);
  if (stopped_) { return Error{"stopped"}; }
  // The hub tells hashes, by which a member finds a file from any source.
  const bool is_on_hub = origin_of(plan.manifest.url) == origin_of(hub_.endpoint);
  const bool may_copy = std::ranges::any_of(members_.members(), [&](const MemberSource& member) {
    return is_on_hub || !member.manifests.empty();
  });
  if (!may_copy) { return pull_planned(std::move(plan)); }
  for (PlannedFile& file : plan.files) {
    hub_deadline_ = Clock::now() + kQuickAnswer;
    if (!probe_file(client_, file)) { break; }
  }
  hub_deadline_.reset();
  if (stopped_) { return Error{"stopped"}; }
  return pull_planned(std::move(plan));
}

Result<Pulled> Pull::pull_from(const FolderReference& wanted) {
  auto planned = plan_conversion(wanted, request_.name);
  if (!planned) { return planned.error(); }
  return carry_out(*std::move(planned));
}

Result<Pulled> Pull::pull_from(const HubReference& wanted) {
  const HubReference of_maker{wanted.weights, wanted.quant};
  if (!wanted.weights.empty() && shared_manifests(store_, wanted.repo).empty()) {
    // A file that this device or a member has converted saves any download.
    members_.search(store_.folder(), of_maker.repo);
    if (std::ranges::count(shared_manifests(store_, of_maker.repo), wanted.quant,
                           &Manifest::quant) > 0 ||
        !plan_copies(of_maker, members_.members(), request_.name).empty()) {
      return pull_from_repository(of_maker);
    }
  }
  members_.search(store_.folder(), wanted.repo);
  Result<Pulled> pulled = pull_from_repository(wanted);
  if (pulled || stopped_ || !hub_lacks_model_ || wanted.weights.empty()) { return pulled; }
  callbacks_.say("the hub does not offer " + wanted.repo + ":" + wanted.quant +
                 "; asking for the maker's own weights, which are larger");
  hub_lacks_model_ = false;
  return pull_from_repository(of_maker);
}

Result<Pulled> Pull::pull_from_repository(const HubReference& wanted) {
  if (stopped_) { return Error{"stopped"}; }
  std::vector<PullPlan> copies = plan_copies(wanted, members_.members(), request_.name);
  auto listed = copies.empty() ? listing(wanted.repo) : quick_listing(wanted.repo);
  if (!listed && !copies.empty() && !stopped_) {
    callbacks_.say(listed.error().message + "; going by what members know of the model");
    names_file_ = !wanted.quant.empty();
    if (auto pulled = copy_without_hub(std::move(copies))) { return *std::move(pulled); }
    listed = listing(wanted.repo);
  }
  if (!listed) { return listed.error(); }
  auto planned = plan(wanted, *listed);
  if (!planned) { return planned.error(); }
  // If a token was sent, only a request without it shows whether it was needed.
  if (hub_.token.empty() || listed->is_public == false) {
    planned->manifest.is_public = listed->is_public.value_or(true);
  }
  return pull_planned(*std::move(planned));
}

Result<Pulled> Pull::pull_from(const MemberReference& wanted) {
  members_.search(store_.folder(), wanted);
  if (stopped_) { return Error{"stopped"}; }
  if (members_.members().empty()) { return Error{say("copy_no_member", wanted.member)}; }
  const std::vector<Manifest> listed = members_.members().front().manifests;
  std::optional<PullPlan> plan =
      listed.empty() ? std::nullopt : plan_same(listed.front(), request_.name);
  if (!plan) { return Error{say("copy_not_shared", wanted.member, wanted.model)}; }
  // A model without a source has no manifest by which carry_out() could recognise it.
  if (auto here = shared_manifest(store_, plan->manifest.name);
      here && here->source().empty() && has_same_files(store_, *here, listed.front())) {
    return Pulled{*std::move(here), true};
  }
  if (auto pulled = copy({*std::move(plan)})) { return *std::move(pulled); }
  return Error{say("copy_broke_off", wanted.member, wanted.model)};
}

Result<Pulled> Pull::pull_planned(PullPlan plan) {
  if (!is_there(store_, plan)) {
    if (auto pulled = copy(plan_copies(plan, members_.members()))) { return *std::move(pulled); }
  }
  return carry_out(std::move(plan));
}

std::optional<Result<Pulled>> Pull::copy_without_hub(std::vector<PullPlan> copies) {
  // Only the hub can say which of two versions is newer, so the one that is here stays.
  PullPlan any_version = copies.front();
  for (PlannedFile& file : any_version.files) { file.sha256.clear(); }
  if (is_there(store_, any_version)) { return carry_out(std::move(any_version)); }
  return copy(std::move(copies));
}

std::optional<Result<Pulled>> Pull::copy(std::vector<PullPlan> copies) {
  for (PullPlan& plan : copies) {
    Result<Pulled> pulled = carry_out(std::move(plan));
    if (!std::exchange(lacks_copy_, false)) { return pulled; }
  }
  progress_.step = Step::Asking;
  return std::nullopt;
}

void Pull::adopt_own_files(const PullPlan& plan) {
  const std::optional<StoredModel> stored = store_.find(plan.manifest.name);
  if (plan.manifest.source().empty() || (stored && stored->manifest)) { return; }
  std::vector<std::string> paths;
  for (const FoundModel& it : stored ? std::vector<FoundModel>() : find_elsewhere(store_)) {
    for (const auto& [path, link] : files_of(it)) { paths.push_back(path); }
  }
  std::vector<std::string> same;  // the projector is last, and may be missing
  for (const PlannedFile& file : plan.files) {
    paths.insert(paths.begin(), store_.path_of(file.name));
    const auto found = std::ranges::find_if(paths, [&](const std::string& path) {
      std::error_code missing;
      return file.is_identified() &&
             has_hash(std::filesystem::canonical(path, missing).string(), *file.bytes, file.sha256,
                      [this] { return report_progress(); });
    });
    if (found != paths.end()) {
      same.push_back(*found);
    } else if (file.name != engine::projector_file(plan.manifest.name)) {
      return;
    }
  }
  Manifest adopted = plan.manifest;
  for (const std::string& path : same) {
    const PlannedFile& file = plan.files[adopted.files.size()];
    if (auto begun = PartFile::open(store_.path_of(file.name))) { begun->discard(); }
    if (!store_.adopt_as(file.name, path)) { return; }
    adopted.files.push_back({file.name, *file.bytes, file.sha256});
    callbacks_.say("using " + path + ", which is the same file");
  }
  (void)store_.keep(adopted);  // the pull reports a folder that cannot be written
}

Result<Pulled> Pull::carry_out(PullPlan plan) {
  const std::string name = plan.manifest.name;
  if (!is_model_name(name)) { return Error{"--name: a model cannot be called \"" + name + "\""}; }
  const auto lock = store_.lock(name);
  if (!lock) { return lock.error(); }
  if (!*lock) { return Error{say("pulled_elsewhere", name)}; }
  adopt_own_files(plan);
  if (auto other = conflict(store_, plan)) { return *std::move(other); }
  if (is_there(store_, plan)) {
    const StoredModel stored = *store_.find(name);
    if (engine::check_gguf(stored.path)) { return Pulled{*stored.manifest, true}; }
    // It is damaged although it has the right size.
    if (const auto removed = store_.remove(name); !removed) { return removed.error(); }
  }
  progress_ = {.files = plan.files.size(), .whole = plan.bytes(), .converts = plan.converts()};
  pulling_ = plan.manifest;
  if (!report_progress()) { return Error{"stopped"}; }  // its size is told before it begins
  if (const auto room = make_sure_of_room(plan); !room) { return room.error(); }
  return plan.converts() ? load_and_convert(std::move(plan)) : load(std::move(plan));
}

Result<PullPlan> Pull::plan(const HubReference& wanted, const Listing& listed) {
  if (listed.models.empty() && !listed.checkpoint.empty()) {
    Listing sized = listed;
    // Some mirrors list only the names. Without a hash, a file is neither checked nor resumed.
    if (std::string tree; listed.checkpoint.back().sha256.empty()) {
      const std::string url = tree_url(hub_, wanted.repo, listed.revision);
      if (with_retries([&] { return ask_for_listing(wanted.repo, tree, url); })) {
        add_sizes_and_hashes(tree, sized.checkpoint);
      }
    }
    if (stopped_) { return Error{"stopped"}; }
    hub_lacks_model_ = false;
    return plan_conversion(hub_, wanted, sized, request_.name);
  }
  const auto model = choose(listed, wanted.repo, wanted.quant);
  hub_lacks_model_ = !model;
  if (!model) { return model.error(); }
  names_file_ = is_same_name(model->stem, stem_of(wanted.quant));
  PullPlan planned = plan_pull(hub_, wanted.repo, listed.revision, *model, request_.name);
  add_projector(hub_, listed, *model, planned);
  return planned;
}

Result<Listing> Pull::listing(const std::string& repo) {
  std::string json;
  const auto asked = with_retries([&] { return ask_for_listing(repo, json); });
  if (!asked) { return asked.error(); }
  return read_listing(hub_, repo, json);
}

Result<Listing> Pull::quick_listing(const std::string& repo) {
  std::string json;
  hub_deadline_ = Clock::now() + kQuickAnswer;
  const auto error = ask_for_listing(repo, json);
  const bool is_late = Clock::now() > *std::exchange(hub_deadline_, std::nullopt);
  if (!error) { return read_listing(hub_, repo, json); }
  if (!is_late) { return Error{error->message}; }
  return Error{say("about", origin_of(hub_.endpoint), say("no_response"))};
}

std::optional<TransferError> Pull::ask_for_listing(const std::string& repo, std::string& json,
                                                   const std::string& url) {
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
  const auto head = client_.get(url.empty() ? listing_url(hub_, repo) : url, {}, is_wanted, take);
  if (!head) { return head.error(); }
  if (!head->is_success()) {
    hub_lacks_model_ = !may_pass(head->status);
    return transfer_error_of(hub_, *head, origin_of(hub_.endpoint) + "/" + repo);
  }
  if (too_long) { return TransferError{"the hub's list of " + repo + " is too long"}; }
  return std::nullopt;
}

Result<void> Pull::make_sure_of_room(const PullPlan& plan) const {
  if (plan.converts()) { return {}; }  // its configuration shows the need
  std::uint64_t missing = 0;
  for (const PlannedFile& file : plan.files) {
    if (is_there(store_, plan, file)) { continue; }
    std::error_code none;
    const auto there = std::filesystem::file_size(store_.path_of(file.name) + ".part", none);
    const std::uint64_t kept = none ? 0 : there;
    if (file.bytes && kept < *file.bytes) { missing += *file.bytes - kept; }
  }
  return room_for(store_, missing);
}

Result<Pulled> Pull::load(PullPlan plan) {
  for (const PlannedFile& file : plan.files) {
    ++progress_.file;
    if (is_there(store_, plan, file)) {
      progress_.done += *file.bytes;
      plan.manifest.files.push_back({file.name, *file.bytes, file.sha256});
      continue;
    }
    auto loaded = load_file(file);
    if (!loaded) { return loaded.error(); }
    plan.manifest.files.push_back(*std::move(loaded));
  }
  if (const auto made = make_whole(plan); !made) { return made.error(); }
  return Pulled{std::move(plan.manifest), false};
}

Result<void> Pull::load_checkpoint(const PullPlan& plan, Conversion& conversion) {
  const auto weights = std::ranges::find_if(plan.files, is_weights_file, &PlannedFile::source);
  for (const PlannedFile& file : plan.files) {
    if (++progress_.file == 2) {
      if (auto good = conversion.read_config(); !good) { return good; }
    }
    if (&file == &*weights) {
      if (auto good = conversion.prepare(); !good) { return good; }
    }
    if (!plan.folder.empty()) { continue; }
    if (&file == &*weights) {
      callbacks_.say("pulling " + plan.manifest.name + " from " + plan.manifest.repo);
      if (const auto bytes = plan.bytes()) {
        callbacks_.say("the download has " + std::to_string(*bytes / 1'000'000) +
                       " MB, and is deleted once it is converted to " + plan.manifest.quant);
      }
    }
    if (const auto loaded = load_file(file); !loaded) { return loaded.error(); }
  }
  return {};
}

Result<Pulled> Pull::load_and_convert(PullPlan plan) {
  Conversion conversion(store_, plan, [this](Step step, double share) {
    progress_.step = step;
    progress_.share = share;
    return report_progress();
  });
  if (conversion.needs_checkpoint()) {
    if (const auto loaded = load_checkpoint(plan, conversion); !loaded) { return loaded.error(); }
  }
  progress_ = {.done = progress_.whole.value_or(progress_.done), .whole = progress_.whole};
  callbacks_.say("converting it to GGUF");
  auto converted = conversion.convert();
  if (!converted) { return converted.error(); }
  plan.manifest.files = {*std::move(converted)};
  if (const auto kept = store_.keep(plan.manifest); !kept) { return kept.error(); }
  return Pulled{std::move(plan.manifest), false};
}

Result<ManifestFile> Pull::load_file(const PlannedFile& file) {
  auto part = PartFile::open(store_.path_of(file.name));
  if (!part) { return part.error(); }
  part_ = &*part;
  const auto load_anywhere = [&]() -> Result<std::string> {
    const auto copied = load_from_members(file, *part);
    if (!copied) { return copied.error(); }
    if (*copied) { return Result<std::string>(boost::system::in_place_value, file.sha256); }
    if (!file.url.empty()) { return load_from_hub(file, *part); }
    lacks_copy_ = true;
    return Error{"no member has " + file.name};
  };
  const Result<std::string> hash = load_anywhere();
  part_ = nullptr;
  progress_.done += part->bytes();
  if (!hash) {
    if (part->bytes() == 0) { part->discard(); }  // there is nothing to continue
    return hash.error();
  }
  if (const auto usable = check_model(file, *part); !usable) {
    lacks_copy_ = file.url.empty();  // only a member has vouched for it
    if (lacks_copy_) { callbacks_.say(usable.error().message); }
    return usable.error();
  }
  return ManifestFile{file.name, part->bytes(), *hash};
}

Result<bool> Pull::load_from_members(const PlannedFile& file, PartFile& part) {
  if (!file.is_identified() || members_.members().empty()) { return false; }
  if (part.can_become(origin_at_member(file))) {
    if (const auto hashed = hash_kept_bytes(part); !hashed) { return hashed.error(); }
  }
  progress_.step = Step::Loading;
  const Result<bool> copied = members_.load(file, part);
  if (!report_progress() && copied && !*copied) { return Error{"stopped"}; }
  return copied;
}

Result<std::string> Pull::load_from_hub(const PlannedFile& file, PartFile& part) {
  if (file.is_gguf) { announce(""); }
  for (;;) {  // twice at most: a wrong part is emptied
    FilePull pull(client_, hub_, store_, file, part);
    if (const auto begun = pull.begin(); !begun) { return begun.error(); }
    const bool continues_member = part.bytes() > 0 && part.origin().source == kFromMember;
    loading_ = &pull;
    const Result<void> loaded = load_part(pull, part);
    progress_.step = Step::Finishing;
    report_progress();  // also after an error: it tells how much is kept
    loading_ = nullptr;
    if (!loaded) { return loaded.error(); }
    auto hash = part.finish();
    const std::string& expected = pull.wanted().sha256;
    if (!hash || expected.empty() || *hash == expected) { return hash; }
    if (!continues_member) {
      part.discard();
      return Error{say("pull_damaged", file.name, *hash, expected)};
    }
    callbacks_.say(file.name + " has the wrong SHA-256; getting its beginning again, too");
    if (const auto emptied = part.restart(); !emptied) { return emptied.error(); }
  }
}

Result<void> Pull::load_part(FilePull& pull, PartFile& part) {
  if (const auto hashed = hash_kept_bytes(part); !hashed) { return hashed; }
  progress_.step = Step::Loading;
  if (pull.is_whole()) { return {}; }
  return with_retries([&pull] { return pull.attempt(); });
}

Result<void> Pull::hash_kept_bytes(PartFile& part) {
  progress_.step = Step::Checking;
  return part.hash_kept([this] { return report_progress(); });
}

void Pull::announce(const std::string& member) {
  progress_.from = member;
  const std::string line =
      "pulling " + pulling_.name + " from " + (member.empty() ? pulling_.source() : member);
  if (std::exchange(announced_, line) != line) { callbacks_.say(line); }
}

Result<void> Pull::check_model(const PlannedFile& file, PartFile& part) const {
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
  return {};
}

Result<void> Pull::make_whole(const PullPlan& plan) {
  for (const PlannedFile& file : plan.files) {
    if (is_there(store_, plan, file)) { continue; }
    auto part = PartFile::open(store_.path_of(file.name));
    const Result<void> done = part ? part->become_whole() : Result<void>(part.error());
    if (!done) { return done; }
  }
  // A member's model that was added by hand counts as such here, too.
  return plan.manifest.source().empty() ? Result<void>() : store_.keep(plan.manifest);
}

Result<void> Pull::with_retries(const Attempt& attempt) {
  RetryPolicy retry_policy(request_.retries);
  for (;;) {
    const std::uint64_t before = client_.received();
    const std::optional<TransferError> error = attempt();
    progress_.trouble = {};
    if (!error) { return {}; }
    if (stopped_) { return Error{"stopped"}; }
    hub_lacks_model_ = hub_lacks_model_ || error->is_refusal;
    if (!error->may_pass) { return Error{error->message}; }
    retry_policy.take(client_.received() - before);
    const auto wait = retry_policy.after_failure(error->asked);
    if (!wait) { return Error{say("pull_given_up", error->message, retry_policy.failures())}; }
    callbacks_.say(error->message + "; trying again in " + seconds_text(*wait));
    progress_.trouble = error->message;
    received_at_trouble_ = client_.received();
    if (!pause(*wait)) { return Error{"stopped"}; }
  }
}

bool Pull::pause(Duration time) {
  constexpr std::chrono::milliseconds kStep(100);
  const Clock::time_point end = Clock::now() + time;
  const Step step = std::exchange(progress_.step, Step::Waiting);
  while (report_progress() && Clock::now() < end) { std::this_thread::sleep_for(kStep); }
  progress_.step = step;
  return !stopped_;
}

bool Pull::report_progress() {
  if (client_.received() > received_at_trouble_) { progress_.trouble = {}; }
  PullProgress now = progress_;
  now.received = client_.received() + members_.received();
  if (part_ != nullptr) {
    now.done += now.step == Step::Checking ? part_->hashed() : part_->bytes();
  }
  if (loading_ != nullptr && !now.whole && now.files == 1) { now.whole = loading_->wanted().bytes; }
  stopped_ = !callbacks_.on_progress(now);
  return !stopped_;
}

}  // namespace

Result<Pulled> pull(const PullRequest& request, const Hub& hub, Store store,
                    const PullCallbacks& callbacks) {
  const std::shared_ptr<void> awake = platform::stay_awake();
  Result<Pulled> pulled = Pull(request, hub, store, callbacks).run();
  if (auto model = pulled ? store.find(pulled->manifest.name) : std::nullopt) {
    (void)with_access(*std::move(model), hub, store);
  }
  return pulled;
}

StoredModel with_access(StoredModel model, const Hub& hub, Store store) {
  if (!model.manifest || model.manifest->is_public) { return model; }
  const Manifest before = *model.manifest;
  model.manifest->is_public = ask_as_stranger(before, {hub.endpoint, ""});
  if (!model.manifest->is_public) { return model; }
  const auto lock = store.lock(model.name);
  // A pull may have replaced the model meanwhile.
  const auto present = lock && *lock ? store.find(model.name) : std::nullopt;
  if (present && present->manifest == before) { (void)store.keep(*model.manifest); }
  return model;
}

Result<std::uint64_t, TransferError> download_size(const KnownModel& model, const Hub& hub,
                                                   Store store) {
  const PullRequest request{.retries = 0};
  const PullCallbacks callbacks{[](const std::string&) {},
                                [](const PullProgress&) { return true; }};
  return Pull(request, hub, store, callbacks).size_of(model);
}

void RetryPolicy::take(std::uint64_t bytes) {
  bytes_ += bytes;
  if (bytes_ >= kProgressBytes) { failures_ = 0; }
}

std::optional<Duration> RetryPolicy::after_failure(std::optional<Duration> asked) {
  bytes_ = 0;
  ++failures_;
  if (failures_ > retries_ || (asked && *asked > kLongestAsked)) { return std::nullopt; }
  if (asked) { return asked; }
  Duration wait{};
  for (unsigned i = 0; i < failures_; ++i) { wait = next_pause(wait, kFirstWait, kLongestWait); }
  return wait;
}

}  // namespace murmur::models
