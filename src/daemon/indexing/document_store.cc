#include "daemon/indexing/document_store.h"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <optional>
#include <span>
#include <utility>

#include "answers/language/vectors.h"
#include "base/encoding.h"
#include "base/say.h"
#include "base/text.h"
#include "batches/jobs/owners.h"
#include "batches/jobs/store.h"
#include "daemon/indexing/extraction.h"
#include "daemon/indexing/recognition.h"
#include "documents/extract.h"
#include "net/asio.h"
#include "net/crypto/sha256.h"

namespace murmur::daemon {

void DocumentCache::add(const std::string& id, document::DocumentPtr document) {
  if (find(id)) { return; }
  bytes_ += bytes_of(*document);
  entries_.push_front({id, std::move(document)});
  by_id_[entries_.front().id] = entries_.begin();
  while (bytes_ > bytes_max_ && entries_.size() > 1) {
    bytes_ -= bytes_of(*entries_.back().document);
    by_id_.erase(entries_.back().id);
    entries_.pop_back();
  }
}

document::DocumentPtr DocumentCache::find(std::string_view id) {
  const auto found = by_id_.find(id);
  if (found == by_id_.end()) { return nullptr; }
  entries_.splice(entries_.begin(), entries_, found->second);
  return found->second->document;
}

bool DocumentCache::erase(std::string_view prefix) {
  const std::size_t before = entries_.size();
  for (auto it = by_id_.lower_bound(prefix); it != by_id_.end() && it->first.starts_with(prefix);) {
    const auto entry = it->second;
    bytes_ -= bytes_of(*entry->document);
    it = by_id_.erase(it);
    entries_.erase(entry);
  }
  return entries_.size() < before;
}

void DocumentCache::replace(const document::DocumentPtr& old,
                            const document::DocumentPtr& document) {
  const auto entry = std::ranges::find(entries_, old, &Entry::document);
  if (entry == entries_.end()) { return; }
  bytes_ = bytes_ - bytes_of(*old) + bytes_of(*document);
  entry->document = document;
}

std::size_t DocumentCache::bytes_of(const document::Document& document) {
  constexpr std::size_t kEntryBytes = 1024;
  const auto size = [](const auto&... all) { return (std::span(all).size_bytes() + ...); };
  constexpr std::size_t kUsualVectorBytes = 384;
  const auto& file = document.scanned ? document.scanned->bytes : document.picture;
  return kEntryBytes + (kUsualVectorBytes * passages_to_embed(document).size()) +
         (file ? file->size() : 0) + parsed_bytes_max(document.source) +
         size(document.source.text, document.source.values, document.source.pages,
              document.source.headings, document.source.rows, document.passages, document.parts,
              document.postings);
}

namespace {

constexpr std::size_t kHashStepBytes = 1U << 20U;
constexpr std::size_t kDocumentIdBytes = 16;

static_assert(2 * extract::kTimeMax <= DocumentStore::kAddTimeMax);

/// A stored file has a document for each format that its names have suggested, so a hash follows.
std::string cache_key(const std::string& owner, const std::string& id) {
  return owner + " " + id + " ";
}

}  // namespace

/// One call of add(). Its Ticket owns it.
struct DocumentStore::Upload {
  std::string owner;
  std::string stored_id;
  std::string name;
  std::string hint;
  std::string bytes;
  Done done;  ///< empty once it has been answered or abandoned
  bool is_repeated = false;
  crypto::Sha256 hash;
  std::size_t hashed_bytes = 0;
  std::optional<std::size_t> counted_bytes;  ///< set while it counts as pending
  std::weak_ptr<Job> job;
};

/// One file to read, and the uploads that wait for it.
struct DocumentStore::Job {
  explicit Job(const net::asio::any_io_executor& executor) : wait(executor) {}

  std::string owner;
  std::string id;
  std::string key;  ///< in the cache; empty: the document is not to be kept
  std::string hint;
  std::shared_ptr<const std::string> bytes;
  std::vector<std::shared_ptr<Upload>> uploads;
  net::asio::steady_timer wait;
  std::unique_ptr<Extraction> extraction;  ///< null while it waits
};

class DocumentStore::Ticket final : public Pending {
 public:
  Ticket(std::weak_ptr<DocumentStore*> store, std::shared_ptr<Upload> upload)
      : store_(std::move(store)),
        upload_(std::move(upload)) {}
  ~Ticket() override {
    if (const auto store = store_.lock()) { (*store)->release(*upload_); }
  }

 private:
  std::weak_ptr<DocumentStore*> store_;
  std::shared_ptr<Upload> upload_;
};

DocumentStore::DocumentStore(net::asio::any_io_executor executor, DocumentStoreConfig config)
    : executor_(std::move(executor)),
      config_(std::move(config)),
      cache_(config_.kept_bytes_max) {}

DocumentStore::~DocumentStore() = default;

document::DocumentPtr DocumentStore::find(const std::string& owner, const std::string& id) {
  return cache_.find(cache_key(owner, id));
}

bool DocumentStore::forget(const std::string& owner, const std::string& id) {
  const std::string prefix = cache_key(owner, id);
  for (const auto& job : jobs_) {
    if (job->key.starts_with(prefix)) { job->key.clear(); }
  }
  return cache_.erase(prefix);
}

std::unique_ptr<DocumentStore::Pending> DocumentStore::recognise(
    document::DocumentPtr document, bool may_share, OnPage on_page,
    std::function<void(Result<document::DocumentPtr>)> done) {
  auto keep = [this, old = document, done = std::move(done)](Outcome outcome) {
    if (!outcome) { return done(outcome.error()); }
    if (!outcome->vectors) { outcome->vectors = std::make_shared<document::Vectors>(); }
    outcome->picture = old->picture;
    const auto recognised = std::make_shared<const document::Document>(*std::move(outcome));
    cache_.replace(old, recognised);
    done(recognised);
  };
  return start_recognition(executor_, chores_, std::move(document), may_share, std::move(on_page),
                           std::move(keep));
}

std::unique_ptr<DocumentStore::Pending> DocumentStore::add(File file, Done done) {
  const auto upload = std::make_shared<Upload>();
  std::string& bytes = file.bytes;
  upload->owner = std::move(file.owner);
  upload->stored_id = std::move(file.stored_id);
  upload->is_repeated = file.is_repeated;
  upload->hint = extract::to_word(extract::hint_of(file.name, file.media_type));
  upload->name = file.name.empty() ? "the file" : printable(file.name);
  upload->done = std::move(done);
  if (upload->owner == jobs::kGuests) {
    static const std::string kSecret = jobs::new_id("");
    upload->hash.add(to_hex(file.salt.empty() ? kSecret : file.salt) + "\n");
  }
  upload->hash.add(upload->hint + "\n");
  std::optional<Error> refusal;
  if (bytes.size() > kFileBytesMax) {
    refusal = extract::too_large(say("over_megabytes", kFileBytesMax >> 20U));
  } else if (pending_ >= config_.pending_max ||
             pending_bytes_ + bytes.size() > config_.pending_bytes_max) {
    refusal = {say("file_must_wait"), Error::Kind::Busy};
  } else {
    ++pending_;
    pending_bytes_ += bytes.size();
    upload->counted_bytes = bytes.size();
    upload->bytes = std::move(bytes);
  }
  net::asio::post(executor_, [this, upload, refusal] {
    if (!upload->done) { return; }
    refusal ? answer(*upload, *refusal) : hash_next(upload);
  });
  return std::make_unique<Ticket>(self_, upload);
}

void DocumentStore::hash_next(const std::shared_ptr<Upload>& upload) {
  const auto step = std::string_view(upload->bytes).substr(upload->hashed_bytes, kHashStepBytes);
  upload->hash.add(step);
  upload->hashed_bytes += step.size();
  if (upload->hashed_bytes == upload->bytes.size()) { return enqueue(upload); }
  net::asio::post(executor_, [this, upload] {
    if (upload->done) { hash_next(upload); }
  });
}

void DocumentStore::enqueue(const std::shared_ptr<Upload>& upload) {
  const std::string hash = to_hex(upload->hash.finish().substr(0, kDocumentIdBytes));
  const bool is_stored = !upload->stored_id.empty();
  const std::string id = is_stored ? upload->stored_id : "doc-" + hash;
  const std::string key = cache_key(upload->owner, id) + (is_stored ? hash : "");
  std::string bytes = std::move(upload->bytes);
  if (auto known = cache_.find(key)) { return answer(*upload, Stored{id, std::move(known)}); }
  // A new attempt may succeed: the device may be less busy, or a missing program installed.
  const auto refused = std::ranges::find(refusals_, key, &Refused::first);
  if (refused != refusals_.end()) {
    if (upload->is_repeated) { return answer(*upload, refused->second); }
    refusals_.erase(refused);
  }
  auto found = std::ranges::find(jobs_, key, [](const auto& job) { return job->key; });
  if (found == jobs_.end()) {
    found = jobs_.insert(found, std::make_shared<Job>(executor_));
    Job& job = **found;
    job.owner = upload->owner;
    job.id = id;
    job.key = key;
    job.hint = upload->hint;
    job.bytes = std::make_shared<const std::string>(std::move(bytes));
    job.wait.expires_after(config_.wait_max);
    job.wait.async_wait([this, weak = std::weak_ptr(*found)](net::error_code error) {
      const std::shared_ptr<Job> late = weak.lock();
      if (!error && late && !late->extraction) {
        end(late, Error{say("file_must_wait"), Error::Kind::Busy});
      }
    });
  }
  (*found)->uploads.push_back(upload);
  upload->job = *found;
  start_jobs();
}

void DocumentStore::start_jobs() {
  // Jobs start in order, so the running ones are the first.
  const auto waiting =
      std::ranges::find_if(jobs_, [](const auto& job) { return !job->extraction; });
  const auto running = static_cast<std::size_t>(std::distance(jobs_.begin(), waiting));
  if (waiting == jobs_.end() || running >= config_.children_max) { return; }
  const std::shared_ptr<Job>& job = *waiting;
  job->extraction = Extraction::of_next(
      idle_.first == job->owner ? std::move(idle_.second) : nullptr, executor_, config_.program,
      job->hint, job->bytes, [this, weak = std::weak_ptr(job)](Outcome outcome) {
        on_extracted(weak.lock(), std::move(outcome));
      });
  job->wait.cancel();
}

void DocumentStore::on_extracted(const std::shared_ptr<Job>& job, Outcome outcome) {
  if (!outcome) {
    if (outcome.error().kind != Error::Kind::Busy) {
      refusals_.emplace_back(job->key, outcome.error());
    }
    if (refusals_.size() > config_.refusals_max) { refusals_.pop_front(); }
    return end(job, outcome.error());
  }
  if (job->owner != jobs::kGuests) { idle_ = {job->owner, std::move(job->extraction)}; }
  outcome->vectors = std::make_shared<document::Vectors>();
  if (!outcome->source.scans.empty()) {
    outcome->scanned = std::make_shared<const document::Scanned>(
        document::Scanned{job->bytes, outcome->source.scans});
    if (extract::is_scannable(*job->bytes)) { outcome->picture = job->bytes; }
  }
  const auto document = std::make_shared<const document::Document>(*std::move(outcome));
  if (!job->key.empty()) { cache_.add(job->key, document); }  // else it was deleted meanwhile
  end(job, Stored{job->id, document});
}

void DocumentStore::end(const std::shared_ptr<Job>& job, const Result<Stored>& result) {
  const std::vector<std::shared_ptr<Upload>> uploads = std::exchange(job->uploads, {});
  for (const auto& upload : uploads) { upload->job.reset(); }
  jobs_.remove(job);
  // Later, because a job that cannot start calls others' `done`, and a destructor may be the
  // caller.
  net::asio::post(executor_, [store = std::weak_ptr(self_)] {
    if (const auto alive = store.lock()) { (*alive)->start_jobs(); }
  });
  for (const auto& upload : uploads) { answer(*upload, result); }
}

void DocumentStore::answer(Upload& upload, Result<Stored> result) {
  const Done done = std::move(upload.done);
  release(upload);
  if (!result) {
    result = Error{say("file_refused", upload.name, result.error().message), result.error().kind};
  }
  if (done) { done(std::move(result)); }
}

void DocumentStore::release(Upload& upload) {
  upload.done = nullptr;
  if (const auto bytes = std::exchange(upload.counted_bytes, std::nullopt)) {
    --pending_;
    pending_bytes_ -= *bytes;
  }
  const std::shared_ptr<Job> job = std::exchange(upload.job, {}).lock();
  if (!job) { return; }
  std::erase_if(job->uploads, [&](const auto& other) { return other.get() == &upload; });
  if (job->uploads.empty()) { end(job, Error{}); }
}

}  // namespace murmur::daemon
