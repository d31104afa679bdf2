
#include <boost/url/encode.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>
#include <chrono>
#include <filesystem>
#include <map>
#include <string>
#include <utility>

#include "api/json/json_reader.h"
#include "base/text.h"
#include "cli/ask/answer_reader.h"
#include "cli/ask/attached_file.h"
#include "cli/ask/node_request.h"
#include "cli/ask/upload.h"
#include "cli/command.h"
#include "cli/options/flag_value.h"
#include "cli/options/options.h"
#include "cli/terminal/command_context.h"
#include "cli/terminal/layout.h"
#include "cli/terminal/output.h"
#include "platform/file.h"
#include "server/attachments/library.h"

namespace murmur::cli {
namespace {

const char* const kLibraryExample =
    "murmur library add ~/papers\n"
    "murmur ask --library papers \"Which study used twins?\"\n"
    "murmur library rm papers";

/// A long scan is recognised before the node answers.
constexpr Duration kLibraryPatience = std::chrono::hours(2);

struct LibraryOptions {
  NodeFlags node;
  std::string name;
  std::string plan;
};

std::string library_target(const std::string& name, const std::string& file = "") {
  const auto encoded = [](const std::string& text) {
    return boost::urls::encode(text, boost::urls::unreserved_chars);
  };
  return "/murmur/library?name=" + encoded(name) + (file.empty() ? "" : "&file=" + encoded(file));
}

/// Returns the size and the time of the last change, as the page does.
std::string stamp_of(const std::string& path) {
  std::error_code gone;
  const auto changed =
      std::chrono::file_clock::to_sys(std::filesystem::last_write_time(path, gone));
  return std::to_string(std::filesystem::file_size(path, gone)) + "-" +
         std::to_string(
             static_cast<std::int64_t>(changed.time_since_epoch() / std::chrono::milliseconds(1)));
}

int list_libraries(const LibraryOptions& options) {
  const Result<std::string, int> body =
      fetch_for("library", options.node, {.target = library_target("")});
  if (!body) { return body.error(); }
  openai::JsonReader json(*body, {.values = body->size()});
  std::string text;
  for (const openai::Field& library : json.root()["data"].items(body->size())) {
    const auto count = [&](const char* name) {
      return std::to_string(library[name].whole_number(0, UINT64_MAX).value_or(0));
    };
    text += printable(library["name"].text().value_or("")) + ": " + count("files") + " files, " +
            count("files_with_vectors") + " of them indexed by meaning" +
            (library["local"].boolean().value_or(false) ? "; private\n" : "\n");
  }
  Output(platform::kOutput)
      .write(text.empty() ? "no libraries; murmur library add FOLDER makes one\n" : text);
  return kDone;
}

/// Makes a library equal to a folder.
class LibraryUpdate {
 public:
  LibraryUpdate(const LibraryOptions& options, NodeAddress node)
      : options_(options),
        node_(std::move(node)) {}

  int run(const FoundFiles& found, const std::filesystem::path& folder) {
    Result<void, AskFailure> done = read_stamps();
    if (done && is_of_another(folder)) {
      const std::string name = printable(options_.name);
      return report("library",
                    "the library " + name + " holds another folder" +
                        (folder_.empty() ? "" : ", " + printable(folder_)) +
                        "; give this one its own --name, or first run: murmur library rm " + name,
                    kUsage);
    }
    if (stamps_.empty()) {
      tell_whose_node("library", options_.node);
    } else if (!may_destroy("library", options_.node)) {
      return kFailed;
    }
    if (done) { done = note_folder(folder); }
    note_skipped(found.skipped, here_.errors);
    for (std::size_t i = 0; done && i < found.files.size(); ++i) {
      if (here_.errors.is_terminal()) {
        progress_.show(std::to_string(i) + " of " + std::to_string(found.files.size()) + " files");
      }
      done = update(found.files[i], folder);
    }
    if (done && sent_ + unchanged_ == 0) { done = AskFailure{"none of the files can be read"}; }
    std::string remains;
    // A folder that could not be opened is not empty.
    for (auto stale = stamps_.begin(); done && stale != stamps_.end(); ++stale) {
      std::error_code error;
      if (!std::filesystem::exists(folder / stale->first, error) && error) { continue; }
      const auto removed = fetch_json(
          here_.place(), client_,
          with_key({.method = "DELETE", .target = library_target(options_.name, stale->first)},
                   node_));
      if (removed) {
        ++removed_;
        remains = remains_in(*removed);
      } else {
        done = removed.error();
      }
    }
    progress_.end();
    if (here_.interrupt.raised()) { return killed_by(here_.interrupt.signal()); }
    here_.output.write(remains);
    if (!done) { return report("library", done.error()); }

    here_.output.write(
        printable(options_.name) + ": " + std::to_string(sent_) + " new or changed, " +
        std::to_string(unchanged_) + " unchanged, " + std::to_string(removed_) + " removed, " +
        std::to_string(refused_ + found.skipped.size()) +
        " skipped\nask it with: murmur ask --library " + printable(options_.name) + " QUESTION\n");
    return kDone;
  }

 private:
  Result<void, AskFailure> read_stamps() {
    const auto body = fetch_json(here_.place(), client_,
                                 with_key({.target = library_target(options_.name)}, node_));
    if (!body) { return body.error(); }
    openai::JsonReader json(*body, {.values = body->size()});
    for (const openai::Field& file : json.root()["data"].items(body->size())) {
      stamps_.emplace(file["file"].text().value_or(""), file["stamp"].text().value_or(""));
    }
    folder_ = json.root()["folder"].text().value_or("");
    return {};
  }

  /// A folder that was moved is known by its files. So is one from the page, which has no paths.
  [[nodiscard]] bool is_of_another(const std::filesystem::path& folder) const {
    std::error_code error;
    std::size_t present = 0;
    std::size_t stamped = 0;
    std::size_t unchanged = 0;
    for (const auto& [file, stamp] : stamps_) {
      stamped += stamp.empty() ? 0U : 1U;
      present += std::filesystem::exists(folder / file, error) ? 1U : 0U;
      unchanged += stamp == stamp_of((folder / file).string()) ? 1U : 0U;
    }
    if (folder_ == printable(folder.string()) || unchanged == stamps_.size()) { return false; }
    if (folder_.empty()) { return 2 * present < stamps_.size() || (unchanged == 0 && stamped > 1); }
    return std::filesystem::exists(folder_, error) || 2 * unchanged < stamps_.size();
  }

  Result<void, AskFailure> note_folder(const std::filesystem::path& folder) {
    if (folder_ == folder.string() && options_.plan != "local") { return {}; }
    const std::string target = library_target(options_.name) + "&folder=" +
                               boost::urls::encode(folder.string(), boost::urls::unreserved_chars) +
                               (options_.plan == "local" ? "&local=true" : "");
    const auto response =
        fetch(here_.place(), client_, with_key({.method = "POST", .target = target}, node_));
    if (!response) { return AskFailure{response.error().message, true}; }
    if (response->status != 200) { return AskFailure{refusal_text(*response)}; }
    if (!stamps_.empty()) { here_.output.write(remains_in(response->body)); }
    return {};
  }

  /// A file that cannot be read any more stays in `stamps_`, so that its old text goes.
  Result<void, AskFailure> update(const AttachedFile& file, const std::filesystem::path& folder) {
    const std::string name =
        printable(std::filesystem::path(file.path).lexically_relative(folder).generic_string());
    const std::string stamp = stamp_of(file.path);
    if (const auto known = stamps_.find(name); known != stamps_.end() && known->second == stamp) {
      stamps_.erase(known);
      ++unchanged_;
      return {};
    }
    Result<std::string> bytes = read_attached(file.path);
    std::string refusal = bytes ? "" : bytes.error().message.text();
    if (bytes) {
      net::HttpRequest request{.method = "POST",
                               .target = library_target(options_.name, name) + "&stamp=" + stamp +
                                         (options_.plan == "local" ? "&local=true" : ""),
                               .headers = {{"Content-Type", "application/octet-stream"}},
                               .body = *std::move(bytes)};
      const auto response = fetch(here_.place(), client_, with_key(std::move(request), node_));
      if (!response) { return AskFailure{response.error().message, true}; }
      if (response->status != 200) { refusal = refusal_text(*response); }
      const std::string code = error_member(response->body, "code");
      if (response->status != 200 && !code.starts_with("document_") && code != "invalid_value") {
        return AskFailure{refusal};
      }
    }
    if (refusal.empty()) {
      stamps_.erase(name);
      ++sent_;
    } else {
      progress_.end();
      note_skipped({refusal.find(name) == std::string::npos ? name + ": " + refusal : refusal},
                   here_.errors);
      ++refused_;
    }
    return {};
  }

  const LibraryOptions& options_;
  NodeAddress node_;
  CommandContext here_;
  ProgressLine progress_{here_.errors};
  net::HttpClient client_ = client_of(here_.context, node_, {.silence = kLibraryPatience});
  std::map<std::string, std::string> stamps_;  // of the library's files that were not met yet
  std::string folder_;                         // of the library; empty: not known
  std::size_t sent_ = 0;
  std::size_t unchanged_ = 0;
  std::size_t removed_ = 0;
  std::size_t refused_ = 0;
};

int add_library(LibraryOptions options, const std::string& path) {
  std::error_code error;
  const std::filesystem::path folder = std::filesystem::canonical(path, error);
  if (!std::filesystem::is_directory(folder, error)) {
    return report("library", printable(path) + " is not a folder", kUsage);
  }
  if (options.name.empty()) { options.name = folder.filename().string(); }
  const Result<FoundFiles> found = find_files_below(folder.string(), http::Libraries::kFilesMax);
  const Result<NodeAddress> node = found ? node_address(options.node) : found.error();
  if (!node) { return report("library", node.error().message, kUsage); }
  return LibraryUpdate(options, *node).run(*found, folder);
}

}  // namespace

int library_command(const CommandLine& line) {
  LibraryOptions library;
  Options options(
      {"library",
       "Keeps the text of a folder on the node, so that questions need not send it again.\n"
       "\"add\" makes the library, or updates it by what has changed. Alone, it lists them.",
       "[add FOLDER | rm NAME] [FLAGS]", kLibraryExample});
  add_node_flags(options, library.node);
  options.add({"--name", "NAME", "The library's name; default: the folder's"},
              text_into(library.name));
  options.add({"--plan", "NAME", "local: no other device ever sees this library"},
              choice_into(library.plan, {"local"}));
  const Result<Arguments, Stop> arguments = options.parse(line);
  if (!arguments) { return report(arguments.error()); }
  const std::vector<std::string>& words = arguments->words;
  if (words.empty()) { return list_libraries(library); }
  if (words.size() == 2 && words[0] == "add") { return add_library(std::move(library), words[1]); }
  if (words.size() != 2 || words[0] != "rm") {
    return report(options.wrong_usage("say add FOLDER or rm NAME"));
  }
  if (!may_destroy("library", library.node)) { return kFailed; }
  const auto removed =
      fetch_for("library", library.node, {.method = "DELETE", .target = library_target(words[1])});
  if (!removed) { return removed.error(); }
  Output(platform::kOutput)
      .write(printable(words[1]) + " is removed; the folder is untouched\n" + remains_in(*removed));
  return kDone;
}

}  // namespace murmur::cli
