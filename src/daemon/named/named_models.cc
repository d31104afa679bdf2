#include "daemon/named/named_models.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/asio/post.hpp>
#include <set>

#include "api/chat/chat_translation.h"
#include "base/hash.h"
#include "base/text.h"
#include "net/asio.h"

namespace murmur::daemon {
namespace asio = boost::asio;
namespace {

using JobEnding = std::variant<prompt::GenerationEnd, Failure>;

constexpr std::size_t kConversationsMax = 256;

/// Returns a number that all turns of a conversation share, or 0 if the job has no prompt.
std::uint64_t conversation_of(const std::string& model, const openai::PlainRequest& request) {
  constexpr std::size_t kPromptBytes = 256;
  if (request.api_format == openai::ApiFormat::Whole) { return 0; }
  openai::JsonReader reader(request.body, openai::kTranslationLimits);
  TraceHash hash;
  hash.add(model);
  hash.add(reader.root()["prompt"].json().substr(0, kPromptBytes));
  for (const openai::Field& message : reader.root()["messages"].items(openai::kEntriesMax)) {
    hash.add(message["content"].json());
    if (message["role"].text() == "user") { break; }
  }
  return hash.value();
}

/// Keeps one file for each name, so that a request gets the same weights wherever it runs: that of
/// the first offer, which is this device's if it has one. Embedders that differ are refused
/// instead.
void leave_out_namesakes(std::vector<wire::ModelOffer>& offers) {
  std::map<std::string, std::string> digests;
  std::erase_if(offers, [&](const wire::ModelOffer& it) {
    return it.kind != "embedding" && !it.digest.empty() &&
           digests.emplace(it.name, it.digest).first->second != it.digest;
  });
}

}  // namespace

/// A job on its way, at one device after the other.
struct NamedModels::Job final : http::ReplySink, std::enable_shared_from_this<Job> {
  explicit Job(NamedModels& its_owner) : owner(its_owner) {}

  void on_piece(const prompt::Delta& delta) override {
    has_output = has_output || delta.has_output();
    const JobPtr self = shared_from_this();  // the receiver may abandon it
    pass_piece(delta);
  }
  void on_progress(const moa::Progress& progress) override {
    if (has_output) { return; }
    pass_progress(
        {.layer = 0, .node = member, .prefill = prompt::Prefill(), .loading = progress.loading});
  }
  void on_end(const JobEnding& end, const moa::RunTrace* /*trace*/) override {
    const JobPtr self = shared_from_this();
    const auto* const failure = std::get_if<Failure>(&end);
    if (failure == nullptr || has_output || failure->kind == FailureKind::BadRequest ||
        failure->kind == FailureKind::ContextExceeded) {
      return finish(end);
    }
    asio::post(owner.host_.driver.loop().executor(),
               [self, last = *failure] { self->owner.try_next(self, last); });
  }
  void finish(const JobEnding& end) {
    if (pass_end) { std::exchange(pass_end, nullptr)(end); }
  }

  NamedModels& owner;
  openai::NamedJob order;
  wire::ModelOffer model;  // as it was listed
  Reach reach = Reach::Anywhere;
  std::string member;  // that has it now; at first the one that should
  std::set<std::string> tried;
  std::uint64_t conversation = 0;
  bool has_output = false;
  bool has_searched = false;
  std::function<void()> abandon = [] {};
  std::function<void(const prompt::Delta&)> pass_piece;
  std::function<void(const moa::Progress&)> pass_progress = [](const moa::Progress&) {};
  std::function<void(const JobEnding&)> pass_end;  // null once the job is over
};

/// Looks like a node whose own model is the named one. A request with files is a run of a core
/// without peers, for which this is the engine. So the files stay here, and only prompts travel.
class NamedModels::Service final : public http::NodeService, private engine::Engine {
 public:
  Service(NamedModels& owner, Reach reach)
      : owner_(owner),
        node_(owner.host_.driver.clients()),
        reach_(reach) {}

  void describe(const wire::ModelOffer& model) { model_ = model; }

  [[nodiscard]] bool is_busy() const { return !jobs_.empty(); }

  void keep(Duration stay) {
    submit(
        job_of({"{}", openai::ApiFormat::Whole, std::string(openai::kLoadPath), false, stay}),
        [](const prompt::Delta&) {}, [](const JobEnding&) {});
  }

  void end_all(const Failure& failure) {
    if (reader_) { reader_->clients().end_all(failure); }
    while (!jobs_.empty()) { break_off(jobs_.begin()->first, failure); }
  }

  RequestId submit_plain(prompt::PlainGeneration plain, http::ReplySink& sink) override {
    return submit_for({model_.name, std::move(plain)}, sink);
  }
  RequestId submit_proposal(wire::Propose propose, http::ReplySink& sink) override {
    return submit_for({model_.name, std::move(propose)}, sink);
  }
  RequestId submit_prompt(prompt::ChatGeneration chat, moa::Plan plan,
                          http::ReplySink& sink) override {
    CoreLoop& loop = owner_.host_.driver.loop();
    if (!reader_) {
      reader_.emplace(loop.executor(),
                      node::Setup{.self = {NodeId{1}, model_.member},
                                  .queue_limits = loop.core().queue().limits(),
                                  .slots = std::clamp(model_.slots, 1U, 64U),
                                  .seed = owner_.host_.plan.seed + owner_.services_.size()},
                      plan, nullptr);
      reader_->engine().attach(*this);
      reader_->reranker().attach_as(owner_.host_.driver.reranker());
    }
    reader_->loop().tell(node::EngineReady{.model = model_.name,
                                           .context_tokens = model_.context_tokens,
                                           .parameters = model_.parameters,
                                           .model_hash = model_.is_at_ollama ? "" : model_.digest,
                                           .sees = model_.sees,
                                           .lacks_tools = !model_.takes_tools});
    if (plan.background) { plan.background->members = {model_.member}; }
    if (!model_.is_loaded && plan.trace == moa::TraceLevel::Stream) {
      sink.on_progress({.layer = 0, .node = model_.member, .loading = true});
    }
    return reader_->clients().submit_prompt(std::move(chat), std::move(plan), sink);
  }
  void abandon(RequestId request) override {
    if (const auto job = jobs_.extract(request)) {
      job.mapped()->pass_end = nullptr;
      job.mapped()->abandon();
    } else if (reader_) {
      reader_->clients().abandon(request);
    }
  }
  void query(std::string path, std::shared_ptr<const std::string> body, OnReply done) override {
    const auto reply = std::make_shared<openai::EngineReply>();
    submit(
        job_of({*body, openai::ApiFormat::Whole, std::move(path)}),
        [reply](const prompt::Delta& piece) { reply->body = piece.event ? *piece.event : ""; },
        [reply, done = std::move(done)](const JobEnding& end) {
          const auto* const failure = std::get_if<Failure>(&end);
          failure != nullptr ? done(*failure) : done(*reply);
        });
  }
  [[nodiscard]] Status status() const override {
    return {.node = model_.member,
            .local_model = model_.name,
            .parameters = model_.parameters,
            .context_tokens = model_.context_tokens,
            .engine_ready = true,
            .slots = std::max(model_.slots, 1U),
            .engine_cuts_messages = model_.is_at_ollama,
            .context_is_automatic = !owner_.host_.config.is_context_set,
            .thinks = model_.thinks,
            .sees = model_.sees,
            .lacks_tools = !model_.takes_tools,
            .loads_on_demand = true};
  }
  void judge(RunId run, std::optional<bool> is_right,
             std::function<void(std::optional<Failure>)> done) override {
    node_.judge(run, is_right, std::move(done));
  }
  [[nodiscard]] std::string metrics() const override { return node_.metrics(); }
  [[nodiscard]] wire::Load load() const override { return node_.load(); }
  [[nodiscard]] moa::Plan default_plan() const override { return node_.default_plan(); }

 private:
  /// Returns a job that computes nothing, for the device that has the model.
  [[nodiscard]] openai::NamedJob job_of(openai::PlainRequest request) const {
    prompt::PlainGeneration plain = openai::wrapped(std::move(request));
    plain.custody.audience = prompt::Audience::Members;
    return {model_.name, std::move(plain)};
  }

  void start(JobId id, std::shared_ptr<const prompt::Generation> generation) override {
    EngineLink& link = reader_->engine();
    of_reader_[id] = submit(
        {model_.name, openai::as_proposal(std::get<prompt::ChatGeneration>(*generation))},
        [&link, id](const prompt::Delta& piece) { link.on_generated(id, piece); },
        [this, &link, id](const JobEnding& end) {
          of_reader_.erase(id);
          link.on_job_ended(id, end);
        });
    jobs_.at(of_reader_[id])->member = model_.member;
  }
  void cancel(JobId id) override {
    const auto found = of_reader_.find(id);
    if (found != of_reader_.end()) { break_off(found->second, {FailureKind::Cancelled, {}}); }
  }
  void query(engine::Query asked, OnReply done) override {
    query(std::move(asked.path), std::move(asked.body), std::move(done));
  }

  void break_off(RequestId request, const Failure& failure) {
    const JobPtr job = jobs_.at(request);
    job->abandon();
    job->finish(failure);
  }

  RequestId submit_for(openai::NamedJob order, http::ReplySink& sink) {
    const RequestId request = submit(
        std::move(order), [&sink](const prompt::Delta& piece) { sink.on_piece(piece); },
        [&sink](const JobEnding& end) { sink.on_end(end); });
    jobs_.at(request)->pass_progress = [&sink](const moa::Progress& it) { sink.on_progress(it); };
    return request;
  }

  /// The job starts after this has returned.
  RequestId submit(openai::NamedJob order, std::function<void(const prompt::Delta&)> on_piece,
                   std::function<void(const JobEnding&)> on_end) {
    const RequestId request{--last_request_};
    const JobPtr job = jobs_[request] = std::make_shared<Job>(owner_);
    job->order = std::move(order);
    job->model = model_;
    job->reach = reach_;
    job->pass_piece = std::move(on_piece);
    job->pass_end = [this, request, on_end = std::move(on_end)](const JobEnding& end) {
      jobs_.erase(request);
      owner_.last_end_ = owner_.host_.driver.loop().now();
      on_end(end);
      if (!model_.is_loaded) {
        owner_.refresh(!model_.is_here, [] {});
      }
    };
    owner_.submit(job);
    return request;
  }

  NamedModels& owner_;
  ClientLink& node_;
  Reach reach_;
  wire::ModelOffer model_;
  std::optional<NodeDriver> reader_;
  std::map<JobId, RequestId> of_reader_;
  std::map<RequestId, JobPtr> jobs_;
  std::uint64_t last_request_ = UINT64_MAX;  // the reader counts upwards
};

NamedModels::NamedModels(const ModelTable::Host& host)
    : host_(host),
      shelf_(host.config),
      table_(host, shelf_),
      list_(std::make_shared<const http::ModelList>()),
      tasks_(host.driver.loop().executor(), net::stop_for_bug) {
  host_.driver.clients().name_models_by(*this);
}

NamedModels::~NamedModels() = default;

void NamedModels::join(const Cluster& cluster, const NodeLending& lending) {
  members_.emplace(host_.driver, cluster, lending, [this] { take_news(); });
  tasks_.spawn(follow_members());
}

asio::awaitable<void> NamedModels::follow_members() {
  asio::steady_timer pause(host_.driver.loop().executor());
  while (!host_.driver.loop().draining()) {
    co_await net::sleep_for(pause, 1s);
    members_->ask(false);
  }
}

void NamedModels::refresh(bool with_members, std::function<void()> done) {
  waiting_.emplace_back(with_members && members_, std::move(done));
  if (with_members && members_) { members_->ask(true); }
  if (!std::exchange(is_scanning_, true)) { tasks_.spawn(scan()); }
}

asio::awaitable<void> NamedModels::scan() {
  co_await asio::post(host_.driver.loop().executor(), asio::use_awaitable);
  const engine::EngineInfo& own = host_.driver.engine().info();
  const std::string ollama_model = own.cuts_messages ? own.model : "";
  const std::size_t waited = waiting_.size();
  co_await shelf_.scan(ollama_model);
  // Whoever has asked meanwhile may have just added a file.
  if (waiting_.size() > waited) { co_await shelf_.scan(ollama_model); }
  is_scanning_ = false;
  take_news();
}

void NamedModels::take_news() {
  http::ModelList all = offers(Reach::Anywhere);
  node::rank_offers(all, "");
  std::ranges::stable_sort(all, {}, &wire::ModelOffer::name);
  list_ = std::make_shared<const http::ModelList>(std::move(all));
  for (auto& [with_members, done] : std::exchange(waiting_, {})) {
    const bool waits = is_scanning_ || (with_members && members_->is_asking());
    waits ? void(waiting_.emplace_back(with_members, std::move(done))) : done();
  }
}

bool NamedModels::is_incomplete() const {
  return !shelf_.has_scanned() || (members_ && members_->is_arriving());
}

std::vector<wire::ModelOffer> NamedModels::offers_to_members() const {
  return offers(Reach::ForMember);
}

std::vector<wire::ModelOffer> NamedModels::offers(Reach reach) const {
  std::vector<wire::ModelOffer> all = table_.offers();
  std::erase_if(all, [&](const wire::ModelOffer& it) {
    return reach == Reach::ForMember && (host_.config.work_for == kWorkForSelf ||
                                         shelf_.withholds(it) || shelf_.is_only_linked(it.name));
  });
  const CoreLoop& loop = host_.driver.loop();
  const node::PeerTraits own = loop.core().members().own_traits(loop.now());
  for (wire::ModelOffer& it : all) {
    it.member = loop.name();
    it.is_here = true;
    it.power = static_cast<double>(own.parameters) * own.tokens_per_s;
  }
  if (reach == Reach::Anywhere && members_) {
    std::ranges::move(members_->offers(), std::back_inserter(all));
    leave_out_namesakes(all);
  }
  return all;
}

void NamedModels::keep(const wire::ModelOffer& model, Reach reach, Duration stay) {
  std::ignore = service_for(model, reach);
  services_.at({model.name, model.member, reach})->keep(stay);
}

http::NodeService& NamedModels::service_for(const wire::ModelOffer& model, Reach reach) {
  std::unique_ptr<Service>& service = services_[{model.name, model.member, reach}];
  if (!service) { service = std::make_unique<Service>(*this, reach); }
  service->describe(model);
  return *service;
}

Duration NamedModels::idle_for() const {
  const auto is_busy = [](const auto& it) { return it.second->is_busy(); };
  return std::ranges::any_of(services_, is_busy) ? 0s : host_.driver.loop().now() - last_end_;
}

void NamedModels::end_all(const Failure& failure) {
  for (const auto& [key, service] : services_) { service->end_all(failure); }
}

void NamedModels::submit(const JobPtr& job) {
  const bool has_choice = job->reach == Reach::Anywhere &&
                          std::ranges::count(*list_, job->model.name, &wire::ModelOffer::name) > 1;
  const auto* const plain = std::get_if<prompt::PlainGeneration>(&job->order.work);
  if (has_choice && plain != nullptr) {
    job->conversation = conversation_of(job->model.name, *plain->request);
    for (const auto& [conversation, member] : conversations_) {
      if (conversation == job->conversation) { job->member = member; }
    }
  }
  const auto begin = [this, job, is_late = plain != nullptr && host_.driver.loop().draining()] {
    if (is_late) { return job->finish(Failure{FailureKind::Draining, say("node_stopping")}); }
    try_next(job, {FailureKind::EngineUnavailable, say("model_away", job->model.name)});
  };
  const bool is_ready_here = job->model.is_here && job->model.is_loaded;
  const auto executor = host_.driver.loop().executor();
  if (!has_choice || is_ready_here) { return asio::post(executor, begin); }
  // The choice is better with fresh offers, but a sleeping member must not delay it.
  const auto patience = std::make_shared<asio::steady_timer>(executor, 100ms);
  patience->async_wait([patience, begin](const auto& /*cancelled*/) { begin(); });
  refresh(true, [patience] { patience->cancel(); });
}

void NamedModels::try_next(const JobPtr& job, const Failure& last) {
  if (!job->pass_end) { return; }
  if (members_) { members_->ask(false); }  // this forgets those that have left
  std::vector<wire::ModelOffer> able = offers(job->reach);
  std::erase_if(able, [&](const wire::ModelOffer& it) { return it.name != job->model.name; });
  // Vectors of different weights would spoil the index that they go into.
  if (job->model.kind == "embedding" && std::ranges::any_of(able, [&](const wire::ModelOffer& it) {
        return it.digest != able.front().digest;
      })) {
    return job->finish(Failure{FailureKind::BadRequest, say("embedders_differ", job->model.name)});
  }
  prompt::Custody& custody =
      std::visit([](auto& it) -> prompt::Custody& { return it.custody; }, job->order.work);
  std::erase_if(able, [&](const wire::ModelOffer& it) {
    return job->tried.contains(it.member) ||
           !(it.is_here || may_get(custody, {prompt::Recipient::Role::Member, it.member}));
  });
  if (able.empty() && job->reach == Reach::Anywhere && !std::exchange(job->has_searched, true)) {
    // Another member may have got the model since the last look.
    return refresh(true, [this, job, last] { try_next(job, last); });
  }
  if (able.empty()) { return job->finish(last); }
  node::rank_offers(able, job->member);
  if (!job->tried.empty() &&
      !std::visit([](const auto& it) { return it.is_background; }, job->order.work)) {
    spdlog::info("{} takes over a request for {}: {}", printable(able.front().member),
                 printable(job->model.name), printable(last.message));
  }
  job->member = *job->tried.insert(able.front().member).first;
  if (job->conversation != 0) { conversations_.emplace_back(job->conversation, job->member); }
  if (conversations_.size() > kConversationsMax) { conversations_.pop_front(); }
  if (job->reach != Reach::ForMember) { job->on_progress({}); }
  if (able.front().is_here) {
    // As with the own model, such a prompt never leaves the device.
    if (able.front().is_loaded && job->reach == Reach::Anywhere) { job->reach = Reach::Here; }
    const prompt::Audience whole = custody.audience;
    if (job->reach != Reach::ForMember) {
      custody.audience = std::min(whole, prompt::Audience::Model);
    }
    job->abandon = table_.start(job->order, *job);
    custody.audience = whole;  // for the next device, if this one fails
    return;
  }
  prompt::Custody given = host_.driver.loop().core().sharing().hand_over(
      custody, host_.driver.loop().name(), job->member);
  if (engine::keeps_chats(host_.plan.states.folder)) { given.asker = prompt::Asker::KeepingMember; }
  openai::NamedJob order = job->order;
  std::visit([&](auto& it) { it.custody = std::move(given); }, order.work);
  job->abandon = members_->start(job->member, order, *job);
}

}  // namespace murmur::daemon
