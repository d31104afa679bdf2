#include "cli/ask/attached_file.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <system_error>
#include <utility>

#include "api/attachments/file_parts.h"
#include "cli/terminal/layout.h"
#include "platform/file.h"
#include "platform/files.h"
#include "platform/text_files.h"
#include "server/http/document_service.h"

namespace murmur::cli {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kAttachedBytesMax = http::DocumentService::kFileBytesMax;

/// Adds the cure to the error for a file that is too large.
Result<std::string> with_cure_for_size(Result<std::string> bytes) {
  if (bytes || !bytes.error().message.ends_with(std::to_string(kAttachedBytesMax) + " bytes")) {
    return bytes;
  }
  return Error{bytes.error().message + "; split it, and give only the part that you need"};
}

/// Returns a path below the working folder as it is, and of any other only the last part.
fs::path cited_name(const fs::path& path) {
  const fs::path normal = path.lexically_normal();
  if (normal.is_relative() && !normal.empty() && *normal.begin() != "..") { return normal; }
  return normal.has_filename() ? normal.filename() : normal.parent_path().filename();
}

AttachedFile file_in_memory(const std::string& name, std::string bytes) {
  return {.name = one_line(name), .bytes = std::make_shared<const std::string>(std::move(bytes))};
}

class FileSearch {
 public:
  /// `link_cure` follows the sentence about a link that is not followed.
  FileSearch(std::size_t files_max, const char* link_cure)
      : files_max_(files_max),
        link_cure_(link_cure) {}

  Result<void> add_named(const std::string& path) {
    if (path == "-") { return add_once(standard_input_file()); }
    std::error_code error;
    const fs::file_status status = fs::status(path, error);
    if (error && path.starts_with(kLibraryScheme)) {
      const std::string name = one_line(path.substr(kLibraryScheme.size()));
      return add_once(AttachedFile{
          .name = name, .path = path, .id = std::string(openai::kLibraryPrefix) + name});
    }
    if (error) { return Error{path + ": cannot be read: " + error.message()}; }
    if (fs::is_directory(status)) { return add_named_folder(path); }
    if (fs::is_regular_file(status)) {
      add_file(path, cited_name(path), false);
      return {};
    }
    Result<std::string> bytes = read_attached(path);
    if (!bytes) { return bytes.error(); }
    return add_once(file_in_memory(cited_name(path).string(), *std::move(bytes)));
  }

  [[nodiscard]] bool is_full() const { return found_.files.size() > files_max_; }

  Result<FoundFiles> find(const std::vector<std::string>& paths) {
    for (const std::string& path : paths) {
      if (const Result<void> added = add_named(path); !added) { return added.error(); }
      if (is_full()) {
        return Error{path + ": more than " + std::to_string(files_max_) +
                     " files in all; name a smaller folder"};
      }
    }
    return std::move(found_);
  }

 private:
  struct Entry {
    fs::path path;
    fs::path name;
  };

  Result<void> add_once(Result<AttachedFile> file) {
    if (!file) { return file.error(); }
    if (seen_.insert(file->name).second) { found_.files.push_back(*std::move(file)); }
    return {};
  }

  Result<void> add_named_folder(const std::string& path) {
    const std::size_t met = files_met_;
    const std::size_t skipped = found_.skipped.size();
    entered_.clear();
    std::error_code error;
    root_ = fs::canonical(path, error);
    std::vector<Entry> open{{path, cited_name(path)}};
    while (!open.empty() && !is_full()) {
      const Entry entry = std::move(open.back());
      open.pop_back();
      visit(entry, open);
    }
    if (files_met_ > met) { return {}; }
    const bool has_cause = found_.skipped.size() > skipped;
    return Error{path + ": the folder has no files to read; " +
                 (has_cause ? found_.skipped.back() : "hidden ones are left out")};
  }

  [[nodiscard]] bool leads_outside(const fs::path& path) const {
    std::error_code error;
    const fs::path real = fs::canonical(path, error);
    return std::mismatch(root_.begin(), root_.end(), real.begin(), real.end()).first != root_.end();
  }

  void visit(const Entry& entry, std::vector<Entry>& open) {
    std::error_code error;
    const fs::file_status status = fs::status(entry.path, error);
    if (!error && leads_outside(entry.path)) {
      skip(entry.path, "a link that leads out of the folder; " + link_cure_);
    } else if (fs::is_directory(status)) {
      enter(entry, open);
    } else if (fs::is_regular_file(status)) {
      add_file(entry.path, entry.name, true);
    } else {
      skip(entry.path, error ? error.message() : "not a regular file");
    }
  }

  /// Puts a folder's entries on the stack, so that the first name is on top.
  void enter(const Entry& folder, std::vector<Entry>& open) {
    std::error_code error;
    if (!entered_.insert(fs::canonical(folder.path, error)).second) { return; }
    std::set<fs::path> names;
    for (fs::directory_iterator it(folder.path, error), end; !error && it != end;
         it.increment(error)) {
      if (!it->path().filename().string().starts_with('.')) { names.insert(it->path().filename()); }
    }
    if (error) { skip(folder.path, error.message()); }
    std::for_each(names.rbegin(), names.rend(), [&](const fs::path& name) {
      open.push_back({folder.path / name, (folder.name / name).lexically_normal()});
    });
  }

  void add_file(const fs::path& path, const fs::path& name, bool is_optional) {
    ++files_met_;
    std::error_code error;
    const fs::path real = fs::canonical(path, error);
    const std::string place = (error ? path : real).string();
    if (!seen_.insert(place).second) {
      const auto same = std::ranges::find(found_.files, place, &AttachedFile::path);
      if (same != found_.files.end() && !is_optional) { same->is_optional = false; }
      return;
    }
    const bool is_taken = !names_.insert(name).second;
    found_.files.push_back({.name = one_line((is_taken ? path : name).string()),
                            .path = place,
                            .is_optional = is_optional});
  }

  void skip(const fs::path& path, const std::string& why) {
    found_.skipped.push_back(path.string() + ": " + why);
  }

  std::size_t files_max_;
  std::string link_cure_;
  FoundFiles found_;
  std::set<std::string> seen_;
  std::set<fs::path> names_;
  fs::path root_;               // the named folder, without links
  std::set<fs::path> entered_;  // a link may lead back to one of them
  std::size_t files_met_ = 0;   // those that are met twice count twice
};

}  // namespace

Result<FoundFiles> find_files(const std::vector<std::string>& paths) {
  return FileSearch(kAttachedFilesMax, "name it with --file to read it").find(paths);
}

Result<FoundFiles> find_files_below(const std::string& folder, std::size_t files_max) {
  return FileSearch(files_max, "copy its file into the folder").find({folder});
}

Result<std::string> read_attached(const std::string& path) {
  return with_cure_for_size(read_file(path, kAttachedBytesMax));
}

Result<AttachedFile> standard_input_file() {
  const std::string name = "standard input";
  Result<std::string> bytes =
      with_cure_for_size(read_bytes(platform::kInput, name, kAttachedBytesMax));
  if (!bytes) { return bytes.error(); }
  return file_in_memory(name, *std::move(bytes));
}

}  // namespace murmur::cli
