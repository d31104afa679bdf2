#include "daemon/indexing/meaning.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "answers/language/search.h"
#include "answers/language/vectors.h"
#include "answers/language/words.h"
#include "base/text.h"

namespace murmur::daemon {
namespace {

/// A question waits behind one batch at most.
constexpr std::size_t kBatchPassages = 8;
/// The longest wait for vectors. The first is for a question whose words the documents lack. The
/// last is for a request that may need no search, and for more passages than the second would do.
constexpr Duration kWaitWithoutWords = std::chrono::seconds(20);
constexpr Duration kWaitWithWords = std::chrono::seconds(5);
constexpr Duration kWaitBriefly = std::chrono::milliseconds(500);
constexpr std::size_t kAwaitedPassagesMax = 400;
constexpr double kKnownWords = 0.5;
/// So few tokens are read whole.
constexpr std::uint64_t kSearchedTokensMin = 800;
constexpr std::size_t kEmbeddedQuestionBytes = 2000;
constexpr Duration kWorkerRest = std::chrono::seconds(30);
constexpr Duration kMeaningTick = std::chrono::milliseconds(250);

std::shared_ptr<const std::string> chore_texts(const std::vector<std::string>& texts) {
  std::string all;
  for (const std::string& text : texts) { all.append(text) += '\0'; }
  return std::make_shared<const std::string>(std::move(all));
}

}  // namespace

struct Meaning::Comparison {
  Compared result;
  std::string question;
  std::function<void(Compared)> done;
  std::string model = {};
  std::optional<Result<std::string>> vector = {};  ///< of the question
  net::Clock::time_point ends_at = net::Clock::time_point::max();
  bool has_indexed = false;  ///< vectors were missing when it came

  [[nodiscard]] std::size_t missing() const {
    std::size_t count = 0;
    for (const document::Named& file : result.files) { count += file.document->vectors->missing; }
    return count;
  }
};

class Meaning::Ticket final : public http::DocumentService::Pending {
 public:
  std::shared_ptr<Comparison> comparison;
};

std::unique_ptr<http::DocumentService::Pending> Meaning::compare(
    std::vector<document::Named> files, std::string question, bool may_share,
    std::function<void(Compared)> done) {
  std::uint64_t tokens = 0;
  std::set<document::DocumentPtr> named;
  for (const document::Named& file : files) {
    tokens += file.document->tokens;
    named.insert(file.document);
  }
  // The newest question decides who may see a document.
  wanting_.remove_if([&](const Wanting& it) { return named.contains(it.document.lock()); });
  // Most of a large table gets no vectors.
  const bool has_passages = std::ranges::any_of(files, [](const document::Named& it) {
    return 100 * passages_to_embed(*it.document).size() > it.document->passages.size();
  });
  if ((tokens < kSearchedTokensMin && !question.empty()) || !has_passages ||
      (chores_.own().embedder.empty() && !(may_share && chores_.may_find_embedder()))) {
    return nullptr;
  }
  auto ticket = std::make_unique<Ticket>();
  if (!question.empty()) {
    ticket->comparison =
        std::make_shared<Comparison>(Comparison{{files}, std::move(question), std::move(done)});
  }
  chores_.find_workers(
      may_share, false,
      [this, files = std::move(files), weak = std::weak_ptr(ticket->comparison)](
          std::vector<Worker> workers) { begin(files, weak.lock(), std::move(workers)); });
  return ticket->comparison ? std::move(ticket) : nullptr;
}

/// `comparison` may be null.
void Meaning::begin(const std::vector<document::Named>& files,
                    const std::shared_ptr<Comparison>& comparison, std::vector<Worker> workers) {
  std::erase_if(workers, [](const Worker& it) { return it.embedder.empty(); });
  if (workers.empty()) {
    if (comparison) { conclude(*comparison); }
    return;
  }
  // This device's model comes first, then the one that made the vectors so far.
  const std::string model =
      std::ranges::max(workers, {}, [&](const Worker& it) {
        return std::pair(!it.member, it.embedder == files[0].document->vectors->model);
      }).embedder;
  std::erase_if(workers, [&](const Worker& it) { return it.embedder != model; });
  const auto shared = std::make_shared<const std::vector<Worker>>(workers);
  std::list<Wanting> wanting;
  std::set<const document::Document*> named;
  for (const document::Named& file : files) {
    document::Vectors& vectors = *file.document->vectors;
    if (vectors.model != model) {
      vectors = {.model = model,
                 .wanted = passages_to_embed(*file.document),
                 .on_complete = vectors.on_complete};
      vectors.missing = vectors.wanted.size();
    }
    if (vectors.missing > 0 && named.insert(file.document.get()).second) {
      wanting.push_back({file.document, shared});
    }
  }
  wanting_.remove_if([&](const Wanting& it) { return named.contains(it.document.lock().get()); });
  wanting_.splice(comparison ? wanting_.begin() : wanting_.end(), wanting);
  if (comparison) {
    comparison->model = model;
    comparison->has_indexed = !named.empty();
    const bool asks = !named.empty() && document::has_question_mark(comparison->question);
    Duration wait =
        asks && comparison->missing() <= kAwaitedPassagesMax ? kWaitWithWords : kWaitBriefly;
    if (asks && share_known(document::Collection(files), comparison->question) < kKnownWords) {
      wait = kWaitWithoutWords;
    }
    comparison->ends_at = net::Clock::now() + wait;
    waiting_.push_back(comparison);
    std::stable_partition(workers.begin(), workers.end(),
                          [](const Worker& it) { return it.member.has_value(); });
    embed_question(comparison, std::move(workers));
  }
  go_on();
}

/// Asks the last of the workers, and the one before it if that fails.
void Meaning::embed_question(const std::shared_ptr<Comparison>& comparison,
                             std::vector<Worker> workers) {
  const Worker worker = workers.back();
  workers.pop_back();
  const Chore chore{
      Chore::Kind::Vectors, comparison->model,
      chore_texts({std::string(utf8_prefix(comparison->question, kEmbeddedQuestionBytes))})};
  chores_.run(worker, chore,
              [this, weak = std::weak_ptr(comparison), workers](Result<std::string> vector) {
                const std::shared_ptr<Comparison> asking = weak.lock();
                if (!asking) { return; }
                if (!vector && !workers.empty()) { return embed_question(asking, workers); }
                asking->vector = std::move(vector);
                go_on();
              });
}

bool Meaning::is_resting(const Worker& worker) const {
  const auto rest = rests_.find(worker.name);
  return rest != rests_.end() && net::Clock::now() < rest->second;
}

void Meaning::go_on() {
  for (const auto& weak : std::exchange(waiting_, {})) {
    const std::shared_ptr<Comparison> comparison = weak.lock();
    if (!comparison) { continue; }
    const auto& vector = comparison->vector;
    // Loading the model may take longer than the vectors may.
    const bool is_late =
        net::Clock::now() >= comparison->ends_at + (vector ? Duration::zero() : kWaitWithoutWords);
    is_late || (vector && (!*vector || comparison->missing() == 0)) ? conclude(*comparison)
                                                                    : waiting_.push_back(weak);
  }
  wanting_.remove_if([](const Wanting& it) {
    const document::DocumentPtr document = it.document.lock();
    return !document || document->vectors->missing == 0;
  });
  for (const Wanting& wanting : wanting_) {
    const document::DocumentPtr document = wanting.document.lock();
    for (const Worker& worker : *wanting.workers) {
      // While no question waits, the weakest devices do it alone, and not beside an answer.
      const bool is_spared =
          waiting_.empty() && ((worker.parameters > wanting.workers->front().parameters &&
                                !is_resting(wanting.workers->front())) ||
                               (!worker.member && chores_.device().is_generating()));
      if (!busy_.contains(worker.name) && !is_resting(worker) && !is_spared &&
          !document->vectors->wanted.empty()) {
        start_batch(document, worker);
      }
    }
    if (!document->vectors->wanted.empty()) { break; }
  }
  if (wanting_.empty() && waiting_.empty()) { return; }
  timer_.expires_after(kMeaningTick);
  timer_.async_wait([this](net::error_code error) {
    if (!error) { go_on(); }
  });
}

void Meaning::start_batch(const document::DocumentPtr& document, const Worker& worker) {
  document::Vectors& vectors = *document->vectors;
  std::vector<std::uint32_t> passages;
  std::vector<std::string> texts;
  for (; !vectors.wanted.empty() && passages.size() < kBatchPassages; vectors.wanted.pop_back()) {
    texts.push_back(text_to_embed(*document, passages.emplace_back(vectors.wanted.back())));
  }
  busy_.insert(worker.name);
  const auto take = [this, weak = std::weak_ptr(document), passages,
                     worker](const Result<std::string>& reply) {
    busy_.erase(worker.name);
    const document::DocumentPtr held = weak.lock();
    if (!held || held->vectors->model != worker.embedder) { return go_on(); }
    document::Vectors& all = *held->vectors;
    const std::size_t width = reply ? reply->size() / passages.size() : 0;
    if (all.values.empty() && width <= 4096) { all.values.resize(width * held->passages.size()); }
    if (width == 0 || all.values.size() != width * held->passages.size()) {
      spdlog::warn("{} made no vectors: {}", worker.name,
                   reply ? "their size is wrong" : printable(reply.error().message));
      rests_[worker.name] = net::Clock::now() + kWorkerRest;
      all.wanted.insert(all.wanted.end(), passages.rbegin(), passages.rend());
      // The next question about it asks again who can do it.
      if (++all.failures > 3) {
        wanting_.remove_if([&](const Wanting& it) { return it.document.lock() == held; });
      }
      return go_on();
    }
    for (std::size_t i = 0; i < passages.size(); ++i) {
      all.values.replace(passages[i] * width, width, *reply, i * width, width);
    }
    all.makers.insert(worker.name);
    all.failures = 0;
    all.missing -= std::min(all.missing, passages.size());
    if (all.missing == 0 && all.on_complete) { all.on_complete(all); }
    go_on();
  };
  chores_.run(worker, {Chore::Kind::Vectors, vectors.model, chore_texts(texts)}, take);
}

void Meaning::conclude(Comparison& comparison) {
  Compared& result = comparison.result;
  if (comparison.vector && *comparison.vector) {
    std::set<std::string> makers;
    std::size_t passages = 0;
    for (document::Named& file : result.files) {
      const document::Vectors& vectors = *file.document->vectors;
      passages += file.document->passages.size();
      if (vectors.model != comparison.model) { continue; }
      file.closeness = std::make_shared<const std::vector<float>>(
          document::closeness_of(vectors.values, **comparison.vector));
      makers.insert(vectors.makers.begin(), vectors.makers.end());
    }
    result.model = comparison.model.substr(0, comparison.model.rfind(' '));
    if (comparison.has_indexed && !makers.empty()) {
      result.notes.push_back(
          say("meaning_by", std::vector<Sentence>(makers.begin(), makers.end())));
    }
    if (comparison.missing() > 0) {
      result.notes.push_back(say("meaning_partial", passages - comparison.missing(), passages));
    }
  } else if (!comparison.model.empty()) {
    result.notes.push_back(say("meaning_failed", comparison.vector
                                                     ? comparison.vector->error().message
                                                     : say("deadline_came_first")));
  }
  std::exchange(comparison.done, nullptr)(std::move(result));
}

}  // namespace murmur::daemon
