#include "models/file_pull.h"

#include <algorithm>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <cerrno>
#include <cstring>
#include <utility>

#include "api/json/json_reader.h"
#include "base/encoding.h"
#include "base/result.h"
#include "base/say.h"
#include "models/url.h"
#include "platform/files.h"

namespace murmur::models {
namespace {

constexpr std::string_view kMagic = "GGUF";
constexpr std::size_t kNoteBytesMax = 64U << 10U;
constexpr std::size_t kHashPieceBytes = 8U << 20U;

/// A missing or damaged note means that nothing is known about the part.
PartOrigin read_note(const std::string& path) {
  const auto text = read_file(path, kNoteBytesMax);
  if (!text) { return {}; }
  openai::JsonReader reader(*text, {});
  const openai::Field root = reader.root();
  const auto text_of = [&](const char* key) { return std::string(root[key].text().value_or("")); };
  PartOrigin origin{text_of("source"), text_of("sha256"), text_of("etag"),
                    root["bytes"].whole_number(0, UINT64_MAX / 2)};
  return reader.problem() ? PartOrigin() : origin;
}

std::string note_text(const PartOrigin& origin) {
  boost::json::object note{
      {"source", origin.source}, {"sha256", origin.sha256}, {"etag", origin.etag}};
  if (origin.bytes) { note["bytes"] = *origin.bytes; }
  return boost::json::serialize(note) + "\n";
}

}  // namespace

PartFile::PartFile(std::string path, platform::File file, std::uint64_t bytes)
    : path_(std::move(path)),
      file_(std::move(file)),
      bytes_(bytes),
      hash_(std::make_unique<crypto::Sha256>()) {
  origin_ = read_note(note());
}

Result<PartFile> PartFile::open(const std::string& path) {
  const std::string part = path + ".part";
  using platform::File;
  File file = File::open(part, File::kRead | File::kWrite | File::kCreate | File::kPlain);
  const auto status = file ? platform::status_of(file.descriptor()) : std::nullopt;
  if (!status) { return Error{"cannot write " + part + ": " + std::strerror(errno)}; }
  return PartFile(path, std::move(file), status->bytes);
}

Error PartFile::failed(const char* what) const {
  const bool is_full = platform::means_full(errno);
  const Sentence cause = std::string("cannot ") + what + " " + part() + ": " + std::strerror(errno);
  return Error{is_full ? say("disk_full", cause) : cause};
}

bool PartFile::can_become(const PartOrigin& wanted) const {
  const bool size_fits = !wanted.bytes || (bytes_ <= *wanted.bytes &&
                                           (!origin_.bytes || *origin_.bytes == *wanted.bytes));
  if (!size_fits) { return false; }
  if (!wanted.sha256.empty()) { return origin_.sha256 == wanted.sha256; }
  return origin_.source == wanted.source && origin_.has_strong_etag();
}

Result<void> PartFile::restart() {
  if (!file_.resize(0)) { return failed("empty"); }
  bytes_ = hashed_ = 0;
  beginning_.clear();
  hash_ = std::make_unique<crypto::Sha256>();
  return {};
}

Result<void> PartFile::set_origin(PartOrigin origin) {
  origin_ = std::move(origin);
  return write_private_file(note(), note_text(origin_));
}

Result<void> PartFile::hash_kept(const std::function<bool()>& goes_on) {
  while (hashed_ < bytes_) {
    std::string piece(std::min<std::uint64_t>(kHashPieceBytes, bytes_ - hashed_), '\0');
    const std::int64_t n = file_.read_at(hashed_, piece);
    if (n <= 0) { return failed("read"); }
    piece.resize(static_cast<std::size_t>(n));
    if (hashed_ == 0) { beginning_ = piece.substr(0, kMagic.size()); }
    hash_->add(piece);
    hashed_ += piece.size();
    if (!goes_on()) { return Error{"stopped"}; }
  }
  return {};
}

Result<void> PartFile::append(std::string_view bytes) {
  MURMUR_ASSERT(hashed_ == bytes_);
  while (!bytes.empty()) {
    const std::int64_t n = file_.write_at(bytes_, bytes);
    if (n < 0 && errno == EINTR) { continue; }
    if (n <= 0) { return failed("write"); }
    const std::string_view written = bytes.substr(0, static_cast<std::size_t>(n));
    beginning_ += written.substr(0, kMagic.size() - std::min(kMagic.size(), beginning_.size()));
    hash_->add(written);
    bytes_ += written.size();
    hashed_ = bytes_;
    bytes.remove_prefix(written.size());
  }
  return {};
}

bool PartFile::may_be_gguf() const { return kMagic.starts_with(beginning_); }

Result<std::string> PartFile::finish() {
  MURMUR_ASSERT(hashed_ == bytes_);
  if (!file_.sync()) { return failed("write"); }
  return Result<std::string>(boost::system::in_place_value, to_hex(hash_->finish()));
}

Result<void> PartFile::become_whole() {
  if (!platform::replace_file(part(), path_)) { return failed("rename"); }
  file_ = {};  // on Windows an engine cannot read a file that is open for writing
  platform::remove_file(note());
  return {};
}

void PartFile::discard() {
  file_ = {};  // or Windows may keep its name
  platform::remove_file(part());
  platform::remove_file(note());
}

namespace {

TransferError final_error(Sentence message) { return {std::move(message), false, std::nullopt}; }

/// Returns the error of a step on this device, which another attempt would not mend.
std::optional<TransferError> local_error(const Result<void>& step) {
  return step ? std::nullopt : std::optional(final_error(step.error().message));
}

}  // namespace

FilePull::FilePull(WebClient& client, const Hub& hub, const Store& store, const PlannedFile& file,
                   PartFile& part)
    : client_(client),
      hub_(hub),
      store_(store),
      file_(file),
      part_(part),
      wanted_{without_query(file.url), file.sha256, "", file.bytes},
      shown_(wanted_.source) {}

Result<void> FilePull::begin() {
  if (!part_.can_become(wanted_)) { return part_.restart(); }
  wanted_.etag = part_.origin().etag;
  if (!wanted_.bytes) { wanted_.bytes = part_.origin().bytes; }
  return {};
}

std::vector<std::string> FilePull::range() const {
  if (part_.bytes() == 0) { return {}; }
  std::vector<std::string> fields{"Range: bytes=" + std::to_string(part_.bytes()) + "-"};
  // If the file has changed, request all of it (RFC 9110 13.1.5).
  if (wanted_.has_strong_etag()) { fields.push_back("If-Range: " + wanted_.etag); }
  return fields;
}

std::optional<TransferError> FilePull::attempt() {
  error_.reset();
  // Request the whole file if the server cannot tell whether it has changed.
  if (part_.bytes() > 0 && wanted_.sha256.empty() && !wanted_.has_strong_etag()) {
    if (auto wrong = local_error(part_.restart())) { return wrong; }
  }
  const auto head = client_.get(
      file_.url, range(), [this](const WebHead& it) { return on_head(it); },
      [this](std::string_view bytes) { return on_bytes(bytes); });
  if (error_) { return std::exchange(error_, std::nullopt); }
  if (!head) { return head.error(); }
  if (!wanted_.bytes) { wanted_.bytes = part_.bytes(); }  // for a server that sent no size
  if (is_whole()) { return std::nullopt; }
  return TransferError{say("about", shown_, say("transfer_ended_early")), true, std::nullopt};
}

bool FilePull::on_head(const WebHead& head) {
  const LinkedFile told = linked_file(head);
  // The latest hash counts, because the URL may lead to another file now.
  if (!told.sha256.empty() && file_.sha256.empty()) { wanted_.sha256 = told.sha256; }
  error_ = learn_bytes(told.bytes);
  if (error_) { return false; }
  if (head.is_redirect()) { return true; }
  error_ = place_body(head);
  return !error_;
}

std::optional<TransferError> FilePull::learn_bytes(std::optional<std::uint64_t> bytes) {
  if (!bytes || bytes == wanted_.bytes) { return std::nullopt; }
  if (wanted_.bytes && file_.bytes) {
    return final_error(shown_ + ": has " + std::to_string(*bytes) + " bytes, but the hub lists " +
                       std::to_string(*wanted_.bytes) + "; try again later");
  }
  wanted_.bytes = bytes;
  return std::nullopt;
}

std::optional<TransferError> FilePull::place_body(const WebHead& head) {
  constexpr unsigned kPartOfIt = 206;
  constexpr unsigned kNoSuchPart = 416;
  if (head.status == kNoSuchPart && part_.bytes() > 0) {
    return start_again("the server does not have the requested part");
  }
  if (head.status != 200 && head.status != kPartOfIt) {
    return transfer_error_of(hub_, head, shown_);
  }
  if (head.status == kPartOfIt) {
    if (auto wrong = go_on_from(head)) { return wrong; }
  } else {
    if (part_.bytes() > 0) {
      if (auto wrong = local_error(part_.restart())) { return wrong; }
      if (!file_.bytes) { wanted_.bytes.reset(); }  // it may be another file
    }
    if (auto wrong = learn_bytes(head.number("content-length"))) { return wrong; }
  }
  wanted_.etag = head.field("etag");
  if (auto wrong = local_error(part_.set_origin(wanted_))) { return wrong; }
  return make_sure_of_room();
}

std::optional<TransferError> FilePull::go_on_from(const WebHead& head) {
  const auto range = content_range(head);
  if (!range || range->first != part_.bytes()) {
    return final_error(shown_ + ": the server sent a different part than requested");
  }
  const PartOrigin& had = part_.origin();
  const std::string_view etag = head.field("etag");
  const bool other_tag = had.has_strong_etag() && etag.starts_with('"') && etag != had.etag;
  const bool other_hash = !had.sha256.empty() && had.sha256 != wanted_.sha256;
  if (other_tag || other_hash) { return start_again("the file has changed"); }
  return learn_bytes(range->whole_bytes);
}

std::optional<TransferError> FilePull::start_again(const std::string& why) {
  if (auto wrong = local_error(part_.restart())) { return wrong; }
  return TransferError{shown_ + ": " + why, true, Duration::zero()};
}

std::optional<TransferError> FilePull::make_sure_of_room() {
  if (!wanted_.bytes) { return std::nullopt; }
  if (part_.bytes() > *wanted_.bytes) { return start_again("the file has become shorter"); }
  return local_error(room_for(store_, *wanted_.bytes - part_.bytes()));
}

bool FilePull::on_bytes(std::string_view bytes) {
  if (wanted_.bytes && bytes.size() > *wanted_.bytes - part_.bytes()) {
    error_ = final_error(shown_ + ": the server sent more bytes than it announced");
    return false;
  }
  error_ = local_error(part_.append(bytes));
  if (!error_ && file_.is_gguf && !part_.may_be_gguf()) {
    part_.discard();
    error_ = final_error(shown_ + ": is not a GGUF model, despite its name");
  }
  return !error_;
}

}  // namespace murmur::models
