#include "batches/jobs/store.h"

#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>
#include <vector>

#include "base/encoding.h"
#include "base/result.h"
#include "base/say.h"
#include "batches/jobs/batch_work.h"
#include "batches/jobs/contents.h"
#include "batches/jobs/database.h"
#include "batches/jobs/stored_files.h"
#include "batches/jobs/stored_responses.h"
#include "net/crypto/aes_gcm.h"
#include "platform/files.h"

namespace murmur::jobs {

Store::Store(StoreConfig config) : config_(std::move(config)), thread_([this] { serve(); }) {}

Store::~Store() {
  {
    const std::lock_guard lock(mutex_);
    is_stopping_ = true;
    has_news_.notify_one();
  }
  thread_.join();
  self_.reset();
  waiting_.clear();  // a destructor in it may call submit()
}

void Store::submit(Access access, std::function<void(Database&)> work, Callback done) {
  if (!self_) { return; }
  waiting_.push_back(std::move(done));
  const std::lock_guard lock(mutex_);
  queue_.push_back({access, std::move(work)});
  has_news_.notify_one();
}

std::optional<Store::Piece> Store::take() {
  std::unique_lock lock(mutex_);
  has_news_.wait(lock, [this] { return is_stopping_ || !queue_.empty(); });
  if (queue_.empty()) { return std::nullopt; }
  Piece piece = std::move(queue_.front());
  queue_.pop_front();
  return piece;
}

void Store::serve() {
  Disk disk(config_);
  const std::weak_ptr<Store*> self = self_;
  while (const std::optional<Piece> piece = take()) {
    Report report{disk.perform(piece->access, piece->work), disk.trouble(), disk.bytes()};
    config_.post([self, report = std::move(report)] {
      if (const auto alive = self.lock()) { (*alive)->hear(report); }
    });
  }
}

void Store::hear(const Report& report) {
  const auto text = [](const std::optional<Fault>& fault) {
    return fault ? fault->message.text() : "";
  };
  const bool has_changed = text(report.trouble) != text(trouble_);
  trouble_ = report.trouble;
  bytes_ = report.bytes;
  const Callback done = std::move(waiting_.front());
  waiting_.pop_front();
  if (has_changed && config_.on_trouble) { config_.on_trouble(); }
  done(report.fault);
}

std::optional<Fault> Store::obstacle() const {
  if (trouble_ || bytes_ <= config_.bytes_max) { return trouble_; }
  return fault_of(Fault::Kind::OverLimit, config_.folder, std::to_string(config_.bytes_max >> 20));
}

std::string new_id(std::string_view prefix) {
  constexpr std::size_t kIdBytes = 12;
  return std::string(prefix) + to_hex(crypto::random_key().bytes().substr(0, kIdBytes));
}

namespace {

namespace fs = std::filesystem;

using platform::File;

/// Deleting needs room, too. This much is held in a file, and released when the disk is full.
constexpr std::int64_t kReserveBytes = 4 << 20;

std::string reserve_path(const std::string& folder) { return folder + "/reserve"; }
std::string database_path(const std::string& folder) {
  return folder + "/" + std::string(kDatabaseName);
}

/// Returns whether the path is a file with bytes, or a folder with entries.
bool holds_something(const std::string& path) {
  std::error_code error;
  return !fs::is_empty(path, error) && !error;
}

/// Creates a private file if it is missing. Returns errno, or 0 if the file can be written.
int touch(const std::string& path) {
  return File::open(path, File::kRead | File::kWrite | File::kCreate) ? 0 : errno;
}

bool lacks_room(const std::string& folder, std::int64_t bytes) {
  std::error_code error;
  const fs::space_info space = fs::space(folder, error);
  return !error && space.capacity > 0 && std::cmp_less(space.available, bytes);
}

/// Returns errno, or 0. Asks for twice the size, or releasing the reserve would end the trouble.
int hold_reserve(const std::string& folder) {
  std::error_code error;
  const std::string path = reserve_path(folder);
  if (fs::file_size(path, error) == kReserveBytes) { return 0; }
  if (lacks_room(folder, 2 * kReserveBytes)) { return ENOSPC; }
  const File file = File::open(path, File::kWrite | File::kCreate);
  if (!file) { return errno; }
  int number = file.reserve(2 * kReserveBytes) ? 0 : errno;  // a quota shows only here
  if (!file.resize(number == 0 ? kReserveBytes : 0)) { number = errno; }
  return number;
}

void prepare_for_writing(Database& database) {
  if (stored_version(database) == 0) {
    // No rollback journal: the first write is a single page.
    if (!holds_something(database_path(database.folder()))) {
      database.run("PRAGMA journal_mode = MEMORY");
    }
    database.run("PRAGMA auto_vacuum = INCREMENTAL");
  }
  database.run("PRAGMA journal_mode = WAL");
  database.run("PRAGMA synchronous = FULL");
  database.run("PRAGMA wal_autocheckpoint = 500");
  database.run("PRAGMA journal_size_limit = 4194304");
  migrate(database);
  take_stock_of_contents(database);
}

}  // namespace

Disk::Disk(const StoreConfig& config)
    : folder_(config.is_temporary ? "" : config.folder),
      is_temporary_(config.is_temporary),
      bytes_max_(config.bytes_max) {}

Disk::~Disk() {
  if (is_writable()) { clear_log(); }
}

std::optional<Fault> Disk::perform(Access access, const std::function<void(Database&)>& work) {
  is_wanted_ = is_wanted_ || access == Access::Add;
  if (!is_final_ && !is_writable() && (!database_ || access != Access::Read)) {
    connect();
  } else if (trouble_ && access >= Access::Continue) {
    probe();
  } else if (access != Access::Read && is_writable() && lacks_room(folder_, kReserveBytes / 4)) {
    note(fault_of(Fault::Kind::Full, folder_));  // early, so that this work can use the reserve
  }
  if (std::optional<Fault> refused = refusal(access)) { return refused; }
  std::optional<Fault> fault = transact(work);
  if (fault) { note(*fault); }
  if (!fault && trouble_ && access == Access::Change) { probe(); }  // it may have freed room
  if (log_has_erased_text_ && access != Access::Read && is_writable()) { clear_log(); }
  if (access != Access::Read) { measure(); }
  return fault;
}

bool Disk::is_writable() const {
  return database_ && database_->mode() == Database::Mode::ReadWrite && !is_final_;
}

std::optional<Fault> Disk::refusal(Access access) const {
  if (!database_) { return trouble_; }
  if (access == Access::Read) { return std::nullopt; }
  if (access == Access::Change) { return is_writable() ? std::nullopt : trouble_; }
  if (trouble_) { return trouble_; }
  if (bytes_ > (access == Access::Add ? bytes_max_ : 2 * bytes_max_)) {
    return fault_of(Fault::Kind::OverLimit, folder_, std::to_string(bytes_max_ >> 20));
  }
  return std::nullopt;
}

std::optional<Fault> Disk::transact(const std::function<void(Database&)>& work) {
  Database& database = database_.value();
  database.run("BEGIN");
  work(database);
  if (is_writable()) { database.run("COMMIT"); }
  database.roll_back();
  const std::vector<std::string> removals = database.take_removals();
  const bool has_erased = database.take_erasure();
  if (database.fault() || !is_writable()) { return database.take_fault(); }
  for (const std::string& id : removals) { remove_content(database, id); }
  log_has_erased_text_ = log_has_erased_text_ || has_erased;
  return std::nullopt;
}

void Disk::connect() {
  std::error_code error;
  if (!is_wanted_ && (folder_.empty() || !fs::exists(folder_, error))) {
    trouble_ = database_ && database_->mode() == Database::Mode::Memory
                   ? std::nullopt
                   : open(Database::Mode::Memory);
    return;
  }
  database_.reset();
  trouble_ = claim_folder();
  if (!trouble_) { trouble_ = open(Database::Mode::ReadWrite); }
  if (!trouble_) {
    log_has_erased_text_ = true;  // a crash may have come between a commit and clear_log()
    if (const int number = hold_reserve(folder_); number != 0) {
      trouble_ = fault_of_errno(number, folder_);
    }
    return measure();
  }
  using enum Fault::Kind;
  const bool is_stored = !folder_.empty() && holds_something(database_path(folder_));
  if (trouble_->kind == Full || trouble_->kind == ReadOnly || folder_.empty()) {
    const auto unreadable = open(is_stored ? Database::Mode::ReadOnly : Database::Mode::Memory);
    if (unreadable && unreadable->kind == TooNew) { trouble_ = unreadable; }
  }
  is_final_ = trouble_->kind == Damaged || trouble_->kind == TooNew;
}

std::optional<Fault> Disk::claim_folder() {
  if (is_temporary_ && !scratch_) {
    Result<ScratchFolder> made = ScratchFolder::make();
    if (!made) { return Fault{Fault::Kind::Failed, made.error().message}; }
    folder_ = scratch_.emplace(*std::move(made)).path() + "/jobs";
  }
  if (folder_.empty()) { return Fault{Fault::Kind::Failed, say("store_no_folder")}; }
  if (!make_private_folders(contents_folder(folder_))) { return fault_of_errno(errno, folder_); }
  std::error_code error;  // a copy from a backup may have lost its mode
  fs::permissions(folder_, fs::perms::group_all | fs::perms::others_all, fs::perm_options::remove,
                  error);
  if (!platform::may_write(contents_folder(folder_))) { return fault_of_errno(errno, folder_); }
  if (!lock_) {
    Result<std::optional<FileLock>> lock = FileLock::take(folder_ + "/lock");
    if (!lock) { return fault_of_errno(errno, folder_); }
    if (!*lock) { return Fault{Fault::Kind::Failed, say("store_in_use", folder_)}; }
    lock_ = *std::move(lock);
  }
  const std::string path = database_path(folder_);
  const bool has_others =
      holds_something(contents_folder(folder_)) || holds_something(path + "-wal");
  if (!holds_something(path) && has_others) {
    return fault_of(Fault::Kind::Damaged, folder_, "jobs.db is missing or empty");
  }
  // SQLite gives the log the mode of the database.
  if (const int number = touch(path); number != 0) { return fault_of_errno(number, folder_); }
  return std::nullopt;
}

std::optional<Fault> Disk::open(Database::Mode mode) {
  Database& database = database_.emplace(folder_, mode);
  switch (mode) {
    case Database::Mode::Memory: migrate(database); break;
    case Database::Mode::ReadWrite: prepare_for_writing(database); break;
    case Database::Mode::ReadOnly:
      if (stored_version(database) != schema_version()) {
        database.fail(fault_of(Fault::Kind::ReadOnly, folder_));  // it cannot be migrated
      }
      break;
  }
  std::optional<Fault> fault = database.take_fault();
  if (fault) { database_.reset(); }
  return fault;
}

void Disk::probe() {
  if (!is_writable()) { return; }
  if (const int number = hold_reserve(folder_); number != 0) {
    return note(fault_of_errno(number, folder_));
  }
  std::optional<Fault> fault = transact([](Database& database) {
    database.run("PRAGMA user_version = " + std::to_string(schema_version()));
    write_content(database, "probe", 0, "x");
    discard_content(database, "probe");
  });
  if (!fault) { fault = clear_log(); }
  if (fault) { return note(*fault); }
  trouble_.reset();
}

void Disk::note(const Fault& fault) {
  if (is_final_) { return; }
  if (fault.kind == Fault::Kind::Damaged) {
    if (!database_.value().is_damaged()) { return; }  // it concerns one file or one batch
    is_final_ = true;
  }
  if (fault.kind == Fault::Kind::Full) { ::unlink(reserve_path(folder_).c_str()); }
  trouble_ = fault;
}

std::optional<Fault> Disk::clear_log() {
  Database& database = database_.value();
  database.run("PRAGMA wal_checkpoint(TRUNCATE)");
  if (!database.fault()) { log_has_erased_text_ = false; }
  return database.take_fault();
}

void Disk::measure() {
  if (!is_writable()) { return; }
  Database& database = database_.value();
  const std::int64_t pages = database.number("PRAGMA page_count");
  const std::int64_t bytes = pages * database.number("PRAGMA page_size");
  if (!database.take_fault()) { bytes_ = bytes + database.content_bytes(); }
}

namespace {

/// Returns whether it has shrunk the database.
bool release_pages(Database& database) {
  const std::int64_t before = database.number("PRAGMA freelist_count");
  if (before == 0) { return false; }
  database.run("PRAGMA incremental_vacuum(128)");
  database.note_erasure();  // the file shrinks only at a checkpoint
  return database.number("PRAGMA freelist_count") < before;
}

}  // namespace

bool sweep(Database& database, std::int64_t now) {
  return expire_files(database, now) || expire_batches(database, now) ||
         expire_responses(database, now) || expire_keys(database, now) ||
         erase_deleted_lines(database) || release_pages(database);
}

}  // namespace murmur::jobs
