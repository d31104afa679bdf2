#include "daemon/settings/data_folder.h"

#include <algorithm>
#include <boost/json/parse.hpp>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <limits>
#include <optional>

#include "base/encoding.h"
#include "base/numbers.h"
#include "base/text.h"
#include "cluster/membership/device_facts.h"
#include "net/endpoint.h"
#include "platform/files.h"
#include "platform/process.h"

namespace murmur::daemon {
namespace {

namespace fs = std::filesystem;
namespace json = boost::json;

constexpr std::size_t kFileBytesMax = 64U << 10U;
constexpr const char* kLock = "/lock";
constexpr const char* kIdentity = "identity.pem";
constexpr const char* kKeyring = "keyring.json";
constexpr const char* kPastKeys = "past_keys";
constexpr const char* kMembers = "members";
constexpr const char* kNamesFile = "names";
constexpr const char* kSharedWithFile = "shared_with";
constexpr const char* kIncarnation = "incarnation";
constexpr const char* kLastStart = "last_start";
constexpr const char* kReliability = "reliability";
constexpr const char* kDisplayNameFile = "display_name";
constexpr const char* kAnswersFile = "answers";
constexpr const char* kPhoneFile = "phone";
constexpr const char* kLendFile = "lend";
constexpr std::size_t kReliabilityBytesMax = 4U << 20U;
/// The last line of every list: if it is missing, the file is incomplete.
constexpr std::string_view kEnd = "end";
/// Leaves a node room to raise its incarnation; no clock reaches this value before 2097.
constexpr std::uint32_t kIncarnationMax = 0xEFFFFFFFU;

const char* file_of(DataFolder::Book book) {
  return book == DataFolder::Book::Names ? kNamesFile : kSharedWithFile;
}

Error with_cure(const std::string& what) {
  return Error{what + "; fix that, or choose another folder with --data"};
}

/// Returns whether a folder has at most models and logs: no secrets, and no files of its user.
bool is_unused(const std::string& path) {
  std::error_code ec;
  for (fs::directory_iterator it(path, ec); !ec && it != fs::directory_iterator();
       it.increment(ec)) {
    const fs::path name = it->path().filename();
    if (name != "models" && name != "nodes") { return false; }
  }
  return !ec;
}

/// Fails if others could read the node's secrets or replace its keys. Makes an unused folder, such
/// as one from mkdir, private instead.
Result<void> ensure_private(const std::string& path) {
  const auto status = platform::status_of(path);
  if (!status) { return with_cure("cannot access " + path + ": " + std::strerror(errno)); }
  if (!status->is_own) {
    return Error{path + " belongs to another user; choose your own folder with --data"};
  }
  if (status->is_private) { return {}; }
  // Looks twice, because others may be able to add a file until the mode has changed.
  if (is_unused(path) && platform::make_folder_private(path) && is_unused(path)) { return {}; }
  return Error{"cannot keep secrets in " + path + ", because other users can access it; run " +
               platform::command_for_privacy(path, true)};
}

bool is_there(const std::string& path) {
  std::error_code ec;
  return fs::exists(fs::symlink_status(path, ec));
}

/// Returns an empty text if the file cannot be read.
std::string text_in(const std::string& path, std::size_t bytes_max = kFileBytesMax) {
  const Result<std::string> text = read_file(path, bytes_max);
  return text ? *text : std::string();
}

/// Returns the number that is a file's first line; 0 if the file is missing or damaged.
std::uint64_t number_in(const std::string& path) {
  const std::string text = text_in(path);
  std::string_view rest = text;
  const std::uint64_t number = take_leading<std::uint64_t>(rest).value_or(0);
  return rest.starts_with('\n') ? number : 0;
}

std::string to_lines(const std::vector<std::string>& lines) {
  std::string text;
  for (const std::string& line : lines) { text += line + "\n"; }
  return text.append(kEnd) + "\n";
}

/// Returns nothing if the list is incomplete.
std::optional<std::vector<std::string>> from_lines(std::string_view text) {
  std::vector<std::string> lines;
  for (std::size_t end = text.find('\n'); end != text.npos; end = text.find('\n')) {
    const std::string_view line = text.substr(0, end);
    text.remove_prefix(end + 1);
    if (line == kEnd) { return lines; }
    lines.emplace_back(line);
  }
  return std::nullopt;
}

std::optional<gossip::Endpoint> endpoint_from(std::string_view text) {
  const auto read = net::parse_host_port(text);
  if (!read || !read->port) { return std::nullopt; }
  return net::gossip_endpoint(read->host, *read->port);
}

std::optional<gossip::Key> key_of(const json::value& value) {
  const json::string* const text = value.if_string();
  if (text == nullptr) { return std::nullopt; }
  const auto bytes = from_base64({text->data(), text->size()});
  if (!bytes) { return std::nullopt; }
  const auto key = gossip::Key::from_bytes(*bytes);
  return key ? std::optional(*key) : std::nullopt;
}

/// Writes a keyring in the format of Serf's agents (-keyring-file): a JSON array of the keys in
/// base64, with the primary key first.
std::string to_json(const gossip::Keyring& keyring) {
  std::string text = "[";
  for (const gossip::Key& key : keyring.keys()) {
    if (text.size() > 1) { text += ','; }
    text += "\n  \"" + to_base64(key.bytes()) + '"';
  }
  return text + "\n]\n";
}

/// Reads such a keyring. The error says what is wrong, without repeating a key.
Result<gossip::Keyring> keyring_from_json(std::string_view text) {
  boost::system::error_code ec;
  const json::value parsed = json::parse({text.data(), text.size()}, ec);
  const json::array* const listed = ec ? nullptr : parsed.if_array();
  if (listed == nullptr) { return Error{"it is truncated or not a JSON array of keys"}; }
  gossip::Keyring keyring;
  for (const json::value& value : *listed) {
    const auto key = key_of(value);
    if (!key) { return Error{"one of its keys is not 16, 24 or 32 bytes in base64"}; }
    if (const Result<void> added = keyring.add(*key); !added) { return added.error(); }
  }
  return keyring;
}

}  // namespace

Result<DataFolder> DataFolder::open(const std::string& path) {
  std::string folder = fs::path(path).lexically_normal().string();
  while (folder.size() > 1 && folder.back() == fs::path::preferred_separator) { folder.pop_back(); }
  if (const Result<void> made = make_private_folders(folder); !made) {
    return with_cure(made.error().message);
  }
  if (const Result<void> safe = ensure_private(folder); !safe) { return safe.error(); }
  Result<std::optional<FileLock>> lock = FileLock::take(folder + kLock);
  if (!lock) { return with_cure(lock.error().message); }
  if (!*lock) {
    return Error{"another node is using " + folder +
                 " (murmur ps shows it); stop it, or choose another folder with --data"};
  }
  return DataFolder(std::move(folder), std::move(**lock));
}

bool in_use(const std::string& folder) {
  if (!is_there(folder + kLock)) { return false; }
  const Result<std::optional<FileLock>> lock = FileLock::take(folder + kLock);
  return lock && !*lock;
}

Result<void> DataFolder::write(const char* name, std::string_view text) {
  const Result<void> written = write_private_file(file(name), text);
  if (!written) { return Error{with_cure(written.error().message).message, written.error().kind}; }
  return {};
}

Result<crypto::Identity> DataFolder::identity() {
  if (is_there(file(kIdentity))) { return identity_in(path_); }
  // The members know the names as those of the old identity, which a copied disk's original keeps.
  if (const auto members = known_members(); members && !members->empty()) {
    LastStart last = last_start_in(path_);
    last.name.clear();
    if (const auto saved = save_last_start(last); !saved) { return saved.error(); }
    if (const auto removed = remove({kDisplayNameFile}); !removed) { return removed.error(); }
  }
  crypto::Identity made = crypto::Identity::generate();
  if (const Result<void> kept = write(kIdentity, made.to_pem()); !kept) { return kept.error(); }
  return made;
}

Result<crypto::Identity> identity_in(const std::string& folder) {
  const std::string path = folder + "/" + kIdentity;
  const Result<std::string> pem = read_private_file(path, kFileBytesMax);
  if (!pem) { return pem.error(); }
  Result<crypto::Identity> read = crypto::Identity::from_pem(*pem);
  if (!read) {
    return Error{path + ": " + read.error().message +
                 "; restore a copy, or delete the file: the node then gets a new identity"};
  }
  return read;
}

Result<gossip::Keyring> keyring_in(const std::string& folder) {
  const std::string path = folder + "/" + kKeyring;
  if (!is_there(path)) { return gossip::Keyring(); }
  const Result<std::string> text = read_private_file(path, kFileBytesMax);
  if (!text) { return text.error(); }
  Result<gossip::Keyring> read = keyring_from_json(*text);
  if (!read) {
    return Error{path + ": " + read.error().message + "; run murmur leave --data " + folder +
                 " to remove it, then murmur join TOKEN to get a new one"};
  }
  return read;
}

Result<void> DataFolder::save_keyring(const gossip::Keyring& keyring) {
  if (const Result<void> noted = note_keys(keyring); !noted) { return noted; }
  return write(kKeyring, to_json(keyring));
}

std::vector<std::string> DataFolder::past_keys() const {
  return from_lines(text_in(file(kPastKeys))).value_or(std::vector<std::string>());
}

Result<void> DataFolder::note_keys(const gossip::Keyring& keyring) {
  std::vector<std::string> noted = past_keys();
  const std::size_t before = noted.size();
  for (const gossip::Key& key : keyring.keys()) {
    std::string print = crypto::fingerprint(key.bytes());
    if (std::find(noted.begin(), noted.end(), print) == noted.end()) {
      noted.push_back(std::move(print));
    }
  }
  if (noted.size() == before) { return {}; }
  if (noted.size() > kPastKeysMax) {
    noted.erase(noted.begin(), noted.end() - static_cast<std::ptrdiff_t>(kPastKeysMax));
  }
  return write(kPastKeys, to_lines(noted));
}

bool DataFolder::has_had(const gossip::Key& key) const {
  const std::vector<std::string> noted = past_keys();
  return std::find(noted.begin(), noted.end(), crypto::fingerprint(key.bytes())) != noted.end();
}

Result<std::vector<gossip::Endpoint>> known_members_in(const std::string& folder) {
  const std::string path = folder + "/" + kMembers;
  if (!is_there(path)) { return std::vector<gossip::Endpoint>(); }
  const Result<std::string> text = read_file(path, kFileBytesMax);
  if (!text) { return Error{text.error().message + "; the file is ignored"}; }
  const auto lines = from_lines(*text);
  const Error damaged{path + " is damaged; the file is ignored"};
  if (!lines || lines->size() > DataFolder::kMembersMax) { return damaged; }
  std::vector<gossip::Endpoint> members;
  for (const std::string& line : *lines) {
    const auto member = endpoint_from(line);
    if (!member) { return damaged; }
    members.push_back(*member);
  }
  return members;
}

Result<void> DataFolder::save_known_members(std::span<const gossip::Endpoint> members) {
  std::vector<std::string> lines;
  for (const gossip::Endpoint& member : members.first(std::min(members.size(), kMembersMax))) {
    lines.push_back(to_string(member));
  }
  return write(kMembers, to_lines(lines));
}

membership::NameBook DataFolder::book(Book which) const {
  using membership::NameBook;
  return NameBook::from_text(text_in(file(file_of(which)), NameBook::kTextBytesMax));
}

Result<void> DataFolder::save_book(Book which, const membership::NameBook& book) {
  const std::string text = book.to_text();
  const bool is_there_already =
      text_in(file(file_of(which)), membership::NameBook::kTextBytesMax) == text;
  return is_there_already ? Result<void>() : write(file_of(which), text);
}

std::uint32_t DataFolder::last_incarnation() const {
  const std::uint64_t last = number_in(file(kIncarnation));
  // A damaged file does no harm while the clock is right; otherwise the other members' records make
  // the node raise its incarnation.
  return last > kIncarnationMax ? 0 : static_cast<std::uint32_t>(last);
}

Result<std::uint32_t> DataFolder::next_incarnation(std::uint32_t unix_time_s) {
  const std::uint32_t next =
      std::min(std::max(last_incarnation() + 1, unix_time_s), kIncarnationMax);
  // With a full disk, the clock alone makes the next start's number higher.
  const Result<void> kept = save_incarnation(next);
  if (!kept && kept.error().kind != Error::Kind::Busy) { return kept.error(); }
  return next;
}

Result<void> DataFolder::save_incarnation(std::uint32_t incarnation) {
  const std::uint32_t last = std::max(incarnation, last_incarnation());
  return write(kIncarnation, std::to_string(last) + "\n");
}

LastStart last_start_in(const std::string& folder) {
  const auto lines = from_lines(text_in(folder + "/" + kLastStart));
  LastStart start = lines ? LastStart::from_lines(*lines) : LastStart();
  // The folder may have moved, with the files in it.
  const auto follow = [&](std::string& path, const fs::path& place) {
    std::error_code ec;
    const fs::path moved = fs::absolute(place / fs::path(path).filename(), ec);
    if (is_missing(path) && is_there(moved.string())) { path = moved.string(); }
  };
  follow(start.model, fs::path(folder) / "models");
  for (std::string* const path : {&start.engine_key_path, &start.api_key_path,
                                  &start.tls_certificate_path, &start.tls_key_path}) {
    follow(*path, folder);
  }
  return start;
}

Result<void> DataFolder::save_last_start(const LastStart& start) {
  return write(kLastStart, to_lines(start.to_lines()));
}

std::string DataFolder::reliability() const {
  return text_in(file(kReliability), kReliabilityBytesMax);
}

Result<void> DataFolder::save_reliability(std::string_view text) {
  return write(kReliability, text);
}

std::string DataFolder::display_name() const {
  const auto name = membership::to_display_name(trimmed(text_in(file(kDisplayNameFile))));
  return name ? *name : std::string();
}

Result<void> DataFolder::save_display_name(const std::string& name) {
  return name.empty() ? remove({kDisplayNameFile}) : write(kDisplayNameFile, name + "\n");
}

std::string DataFolder::answers() const { return text_in(file(kAnswersFile)); }

Result<void> DataFolder::save_answers(std::string_view text) { return write(kAnswersFile, text); }

std::uint64_t DataFolder::lend_limit() const { return number_in(file(kLendFile)); }

Result<void> DataFolder::save_lend_limit(std::uint64_t bytes) {
  return write(kLendFile, std::to_string(bytes) + "\n");
}

std::string DataFolder::phone_file() const { return file(kPhoneFile); }

Result<void> DataFolder::forget_phone() { return remove({kPhoneFile}); }

Result<void> DataFolder::forget_cluster() {
  // The device may be given away, so the links of its nodes without a cluster end too.
  std::error_code ec;
  for (std::filesystem::directory_iterator it(file("nodes"), ec), end; !ec && it != end;
       it.increment(ec)) {
    if (it->path().extension() != ".phone") { continue; }
    const std::string name = "nodes/" + it->path().filename().string();
    if (auto removed = remove({name.c_str()}); !removed) { return removed; }
  }
  std::filesystem::remove_all(file(kLentWeights), ec);  // only a cache
  const std::string states = path() + engine::kStatesFolder;
  const prompt::Source theirs = prompt::source_of(prompt::kOfMembers);
  if (auto erased = engine::erase_states(states, theirs); !erased) { return erased; }
  LastStart last = last_start_in(path());  // its consents were for this cluster
  const bool allows_outside = last.limits.values.erase("--allow-outside") > 0;
  if (std::exchange(last.leaves_choice, std::nullopt) || allows_outside) {
    if (auto saved = save_last_start(last); !saved) { return saved; }
  }
  return remove({kPhoneFile, kKeyring, kPastKeys, kMembers, kAnswersFile, kNamesFile,
                 kSharedWithFile, kLendFile, "arrangement.json", "erasures"});
}

Result<void> DataFolder::remove(std::initializer_list<const char*> names) {
  for (const char* name : names) {
    if (!platform::remove_file(file(name)) && errno != ENOENT) {
      return with_cure("cannot remove " + file(name) + ": " + std::strerror(errno));
    }
  }
  return {};
}

Result<std::string> default_data_folder() {
  const std::string folder = platform::user_folder("XDG_DATA_HOME", "/.local/share");
  if (folder.empty()) {
    return Error{"there is no home folder for this node's data; choose a folder with --data"};
  }
  return Result<std::string>(boost::system::in_place_value, (fs::path(folder) / "murmur").string());
}

}  // namespace murmur::daemon
