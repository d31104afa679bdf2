#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "models/hub.h"
#include "models/names.h"
#include "models/store.h"

namespace murmur::models {

/// A file in a repository of the hub.
struct HubFile {
  std::string path;         ///< in the repository; a safe relative path (is_safe_path)
  std::uint64_t bytes = 0;  ///< 0: unknown
  std::string sha256;       ///< in hex; empty: unknown
};

/// A model in a repository: one GGUF, or all files of a split one in their order.
struct HubModel {
  std::string stem;
  std::string quant;  ///< empty: its name does not say
  std::vector<HubFile> files;
  /// Its name says that it is a projector, adapter, drafter or the like: pulled only by its file's
  /// name.
  bool is_accessory = false;

  [[nodiscard]] std::uint64_t bytes() const;
};

/// The models of a repository.
struct Listing {
  std::string revision;                  ///< the commit, so that what is pulled cannot change
  std::vector<HubModel> models;          ///< the largest last
  std::vector<HubFile> checkpoint = {};  ///< see checkpoint_among()
  std::optional<bool> is_public = {};    ///< neither gated nor private; missing: it does not say
};

/// Marks accessories by their names. A complete model may be named after the adapter or drafter
/// that was merged into it, so such a word only counts if there are models without it.
void mark_accessories(std::vector<HubModel>& models);

/// Parses the API's answer (listing_url). Leaves out split models with missing files. The error
/// says what is wrong with the answer.
[[nodiscard]] Result<Listing> parse_listing(std::string_view json);

/// Completes the files that the answer to tree_url() has.
void add_sizes_and_hashes(const std::string& json, std::vector<HubFile>& files);

/// Returns the model with this quant or file name; "UD-Q4_K_M" stands in for a missing "Q4_K_M".
/// Without either, returns the one with a quant that suits most people, or else the smallest. The
/// error lists the available ones; it uses `repo`.
[[nodiscard]] Result<HubModel> choose(const Listing& listing, const std::string& repo,
                                      const std::string& quant);

/// One file to load.
struct PlannedFile {
  std::string url;                     ///< empty: only members have it
  std::string name;                    ///< in the models folder
  std::optional<std::uint64_t> bytes;  ///< nothing: unknown before the request
  std::string sha256;                  ///< in hex; empty: unknown
  bool is_gguf = true;
  std::string source = {};  ///< its path in a checkpoint

  /// Returns whether enough is known of it to ask members for it.
  [[nodiscard]] bool is_identified() const { return is_gguf && bytes > 0U && !sha256.empty(); }
};

/// The files of a model to pull.
struct PullPlan {
  Manifest manifest;               ///< still without files
  std::vector<PlannedFile> files;  ///< not empty
  std::string folder = {};         ///< set if the files lie there, and need no download

  /// Returns whether the files are a checkpoint, from which the model's one file is made.
  [[nodiscard]] bool converts() const { return !files.front().is_gguf; }
  /// Returns the size of all files; nothing if one is unknown.
  [[nodiscard]] std::optional<std::uint64_t> bytes() const;
};

/// Returns the name in the store of one of a model's `count` files; `index` starts at 0.
[[nodiscard]] std::string local_file(const std::string& name, std::size_t index, std::size_t count);

// `name` is the model's name in the store; empty: from its file.

[[nodiscard]] PullPlan plan_pull(const Hub& hub, const std::string& repo,
                                 const std::string& revision, const HubModel& model,
                                 const std::string& name);
/// Adds the repository's projector to the plan for one of its models, if that has one.
void add_projector(const Hub& hub, const Listing& listing, const HubModel& model, PullPlan& plan);
/// Plans to convert the repository's checkpoint, which it must have.
[[nodiscard]] Result<PullPlan> plan_conversion(const Hub& hub, const HubReference& wanted,
                                               const Listing& listing, const std::string& name);
[[nodiscard]] Result<PullPlan> plan_conversion(const FolderReference& wanted,
                                               const std::string& name);
/// For one part of a split model, plans all parts.
[[nodiscard]] PullPlan plan_pull(const Hub& hub, const FileReference& reference,
                                 const std::string& name);

/// Returns whether the stored model already has this file of the plan, by its hash.
[[nodiscard]] bool is_there(const Store& store, const PullPlan& plan, const PlannedFile& file);
/// Returns whether the store already has exactly these files. If no hashes are known, the same
/// source is enough. A converted model must be from the same commit.
[[nodiscard]] bool is_there(const Store& store, const PullPlan& plan);
/// Returns an error if another model already has the name; nothing otherwise.
[[nodiscard]] std::optional<Error> conflict(const Store& store, const PullPlan& plan);

}  // namespace murmur::models
