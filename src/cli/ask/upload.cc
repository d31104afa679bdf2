#include "cli/ask/upload.h"

#include <algorithm>
#include <array>
#include <boost/url/encode.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>
#include <chrono>
#include <string_view>
#include <utility>

#include "api/json/json_members.h"
#include "cli/ask/node_request.h"
#include "cli/terminal/command_context.h"
#include "cli/terminal/layout.h"
#include "cli/terminal/output.h"
#include "cli/terminal/units.h"
#include "server/http/document_service.h"

namespace murmur::cli {
namespace {

constexpr Duration kUploadPatience = http::DocumentService::kAddTimeMax + std::chrono::seconds(30);

/// The node's description of a file that it has stored.
struct Receipt {
  std::string id;
  std::uint32_t pages = 0;
  std::uint32_t parts = 0;
  std::uint64_t tokens = 0;
  std::vector<std::string> notes;
};

struct UploadFailure {
  AskFailure failure;
  bool is_about_file = false;  ///< other files may still be taken
};

UploadFailure upload_refusal(const net::HttpResponse& response, const AttachedFile& file) {
  constexpr std::array<unsigned, 4> kAboutFile{400, 413, 415, 422};
  const std::string message = refusal_text(response);
  const bool is_named = message.find(file.name) != std::string::npos;
  return {{is_named ? message : file.name + ": " + message},
          std::ranges::find(kAboutFile, response.status) != kAboutFile.end()};
}

Result<Receipt, UploadFailure> read_receipt(const std::string& body) {
  openai::JsonReader json(body, {});
  const openai::MemberReader member{json.root()};
  Receipt receipt;
  member("id", receipt.id);
  member("pages", receipt.pages);
  member("parts", receipt.parts);
  member("tokens", receipt.tokens);
  member("notes", receipt.notes);
  if (receipt.id.empty()) { return UploadFailure{{"the node's reply to a file has no id"}}; }
  return receipt;
}

Result<Receipt, UploadFailure> upload_file(AskPlace place, const NodeAddress& node,
                                           const AttachedFile& file) {
  const std::string name = boost::urls::encode(file.name, boost::urls::unreserved_chars);
  net::HttpRequest request{.method = "POST",
                           .target = "/murmur/documents?name=" + name,
                           .headers = {{"Content-Type", "application/octet-stream"}},
                           .body = file.bytes ? *file.bytes : ""};
  if (!file.bytes) {
    Result<std::string> bytes = read_attached(file.path);
    if (!bytes) { return UploadFailure{{bytes.error().message}, true}; }
    request.body = *std::move(bytes);
  }
  net::HttpClient client = client_of(place.context, node, {.silence = kUploadPatience});
  const auto response = fetch(place, client, with_key(std::move(request), node));
  if (!response) { return UploadFailure{{response.error().message, true}}; }
  if (response->status != 200) { return upload_refusal(*response, file); }
  return read_receipt(response->body);
}

std::string receipt_line(const AttachedFile& file, const Receipt& receipt) {
  std::string line = file.name + ": ";
  if (receipt.pages > 0) { line += counted(receipt.pages, "page") + ", "; }
  line += counted(receipt.parts, "part");
  for (const std::string& note : receipt.notes) { line += "; " + note; }
  return one_line(line);
}

/// Waits while the node gets its model, and shows how far it is. Returns whether to ask again.
bool waits_for_model(AskPlace place, const NodeAddress& node, Output& notes) {
  ProgressLine progress(notes);
  for (bool has_waited = false;; has_waited = true) {
    const NodeHealth health = fetch_health(place, node);
    if (place.interrupt.raised() || place.output.closed()) { return false; }
    if (!health.model_is_coming) { return has_waited; }
    const std::string line = "your question waits: " + health.why_no_model;
    // A download never ends at once, so a log need not wait for its first line.
    has_waited || notes.is_terminal() ? progress.show(line) : progress.say(line);
    pause(place, std::chrono::milliseconds(500));
  }
}

}  // namespace

void note_skipped(const std::vector<std::string>& skipped, Output& notes) {
  for (const std::string& why : skipped) { notes.write("(skipped " + one_line(why) + ")\n"); }
}

Result<std::vector<std::string>, AskFailure> upload_files(AskPlace place, const NodeAddress& node,
                                                          std::vector<AttachedFile>& files,
                                                          Output& notes) {
  std::vector<std::string> lines;
  ProgressLine progress(notes);
  for (auto file = files.begin(); file != files.end();) {
    if (!file->id.empty()) {
      ++file;
      continue;
    }
    const Ticker ticker(place.context, kTickPeriod, [&] {
      if (notes.is_terminal()) { progress.show("opening " + file->name); }
    });
    const Result<Receipt, UploadFailure> receipt = upload_file(place, node, *file);
    progress.end();
    if (receipt) {
      file->id = receipt->id;
      file->tokens = receipt->tokens;
      lines.push_back(receipt_line(*file, *receipt));
      continue;
    }
    if (!file->is_optional || !receipt.error().is_about_file) { return receipt.error().failure; }
    note_skipped({receipt.error().failure.message}, notes);
    file = files.erase(file);
    if (files.empty()) { return AskFailure{"none of the files can be read"}; }
  }
  return lines;
}

Result<Answer, AskFailure> ask_with_files(AskPlace place, const NodeAddress& node,
                                          Question& question, AnswerView& view, Output& notes) {
  prepare_reading(question);
  const auto attempt = [&]() -> Result<Answer, AskFailure> {
    const auto uploaded = upload_files(place, node, question.files, notes);
    if (!uploaded) { return uploaded.error(); }
    return ask_node(place, node, question, view);
  };
  Result<Answer, AskFailure> answer = attempt();
  while (!answer && answer.error().code == "engine_unavailable" &&
         waits_for_model(place, node, notes)) {
    answer = attempt();
  }
  if (answer) { return answer; }
  if (answer.error().code != "document_not_found") { return answer; }
  for (AttachedFile& file : question.files) {
    if (!file.path.starts_with(kLibraryScheme)) { file.id.clear(); }
  }
  return attempt();
}

}  // namespace murmur::cli
