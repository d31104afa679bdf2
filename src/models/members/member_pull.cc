#include "models/members/member_pull.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "base/text.h"
#include "models/members/member_search.h"

namespace murmur::models {
namespace {

/// The node notices a lost member much sooner. This limit is for one whose disk hangs.
constexpr Duration kMemberSilenceMax = std::chrono::seconds(30);
constexpr Duration kMemberPollStep = std::chrono::milliseconds(100);
constexpr std::size_t kMemberReasonBytesMax = 300;

bool lists_file(const MemberSource& member, const PlannedFile& file) {
  return std::ranges::any_of(member.manifests, [&](const Manifest& manifest) {
    return std::ranges::find(manifest.files, file.sha256, &ManifestFile::sha256) !=
           manifest.files.end();
  });
}

std::uint64_t usable_bytes(const PlannedFile& file, const PartFile& part) {
  return part.can_become(origin_at_member(file)) ? part.bytes() : 0;
}

std::string file_request(const PlannedFile& file, std::uint64_t offset) {
  openai::JsonWriter json;
  json.begin_object().member("sha256", file.sha256).member("bytes", *file.bytes);
  return json.member("offset", offset).end_object().take();
}

const char* why_no_bytes(const RelayCall& call) {
  return call.has_ended() ? "the transfer broke off" : "it has stopped sending";
}

/// Finishes a whole part, and empties it unless it has the file's hash.
Result<bool> keep_if_right(const PlannedFile& file, PartFile& part) {
  const auto hash = part.finish();
  if (!hash) { return hash.error(); }
  if (*hash == file.sha256) { return true; }
  if (const auto emptied = part.restart(); !emptied) { return emptied.error(); }
  return false;
}

}  // namespace

PartOrigin origin_at_member(const PlannedFile& file) {
  return {std::string(kFromMember), file.sha256, "", file.bytes};
}

void MemberPull::search(const std::string& models_folder, const std::string& source) {
  const auto address = relay_address(models_folder);
  if (!address) { return; }
  address_ = *address;
  members_ = search_members(address_, source, callbacks_.go_on);
}

void MemberPull::search(const std::string& models_folder, const MemberReference& wanted) {
  address_ = relay_address(models_folder).value_or("");
  if (address_.empty()) { return; }
  if (auto member = ask_member(address_, wanted, callbacks_.go_on)) {
    members_ = {*std::move(member)};
  }
}

Result<bool> MemberPull::load(const PlannedFile& file, PartFile& part) {
  if (usable_bytes(file, part) == *file.bytes) {
    if (const auto right = keep_if_right(file, part); !right || *right) { return right; }
  }
  // The others may have the same file from another source.
  std::stable_partition(members_.begin(), members_.end(),
                        [&](const MemberSource& member) { return lists_file(member, file); });
  for (auto member = members_.begin(); member != members_.end();) {
    const auto transfer = load_from(*member, file, part);
    if (!transfer) { return transfer.error(); }
    if (transfer->end == Transfer::End::Whole) { return true; }
    if (transfer->end == Transfer::End::NotThere) {
      ++member;
      continue;
    }
    callbacks_.say("cannot get " + file.name + " from " + member->name + ": " + transfer->why);
    member = members_.erase(member);
  }
  return false;
}

Result<MemberPull::Transfer> MemberPull::load_from(const MemberSource& member,
                                                   const PlannedFile& file, PartFile& part) {
  for (;;) {  // twice at most: a wrong part is emptied
    const bool continues = usable_bytes(file, part) > 0;
    auto transfer = request(member, file, part);
    if (!transfer || transfer->end != Transfer::End::Whole) { return transfer; }
    const auto right = keep_if_right(file, part);
    if (!right) { return right.error(); }
    if (*right) { return transfer; }
    if (!continues) {
      return Transfer{Transfer::End::Failed, "its copy is damaged (wrong SHA-256)"};
    }
    callbacks_.say(file.name + " has the wrong SHA-256; getting its beginning again, too");
  }
}

Result<MemberPull::Transfer> MemberPull::request(const MemberSource& member,
                                                 const PlannedFile& file, PartFile& part) {
  const std::uint64_t offset = usable_bytes(file, part);
  RelayCall call(address_, relayed(member, file_request(file, offset)));
  std::optional<std::string> line;
  while (!(line = call.take_line())) {
    const auto more = await_bytes(call);
    if (!more) { return more.error(); }
    if (!*more) { return Transfer{Transfer::End::Failed, why_no_bytes(call)}; }
  }
  openai::JsonReader reader(*line, {});
  if (const auto why = reader.root()["error"].text()) {
    return Transfer{Transfer::End::Failed, printable(why->substr(0, kMemberReasonBytesMax))};
  }
  if (!reader.root()["has"].boolean().value_or(false)) {
    if (!lists_file(member, file)) { return Transfer{Transfer::End::NotThere}; }
    return Transfer{Transfer::End::Failed, "its copy is gone or incomplete"};
  }
  Result<void> ready = offset == 0 ? part.restart() : Result<void>();
  if (ready) { ready = part.set_origin(origin_at_member(file)); }
  if (!ready) { return ready.error(); }
  callbacks_.on_send(member.name);
  return receive_rest(call, *file.bytes, part);
}

Result<MemberPull::Transfer> MemberPull::receive_rest(RelayCall& call, std::uint64_t bytes,
                                                      PartFile& part) {
  for (;;) {  // each round brings bytes, of which the file has a limited number
    const std::string piece = call.take_bytes();
    if (piece.size() > bytes - part.bytes()) {
      return Transfer{Transfer::End::Failed, "it sent more bytes than the file has"};
    }
    if (const auto written = part.append(piece); !written) { return written.error(); }
    received_ += piece.size();
    if (part.bytes() == bytes) { return Transfer{Transfer::End::Whole}; }
    const auto more = await_bytes(call);
    if (!more) { return more.error(); }
    if (!*more) { return Transfer{Transfer::End::Failed, why_no_bytes(call)}; }
  }
}

Result<bool> MemberPull::await_bytes(RelayCall& call) const {
  const auto end = std::chrono::steady_clock::now() + kMemberSilenceMax;
  while (!call.has_ended() && std::chrono::steady_clock::now() < end) {
    if (!callbacks_.go_on()) { return Error{"stopped"}; }
    if (call.receive(kMemberPollStep)) { return true; }
  }
  return false;
}

}  // namespace murmur::models
