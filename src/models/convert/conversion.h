#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/result.h"
#include "models/convert/cross_encoder.h"
#include "models/manifest.h"
#include "models/part_file.h"
#include "models/pull_plan.h"
#include "models/store.h"

namespace murmur::models {

/// Makes a model's file of the checkpoint that a pull has loaded into parts. It deletes the parts
/// when they are converted or prove unusable. The caller must hold the model's lock.
class Conversion {
 public:
  /// Requires a plan that converts.
  Conversion(const Store& store, const PullPlan& plan);

  /// Checks that the model can be converted. Needs only the first file.
  [[nodiscard]] Result<void> read_config();
  /// Writes the complete file. Requires read_config(). Stops if `go_on` returns false.
  [[nodiscard]] Result<ManifestFile> convert(const std::function<bool()>& go_on);

 private:
  [[nodiscard]] Result<void> write_into(PartFile& part, const std::function<bool()>& go_on);
  /// Deletes the parts, and returns the error for the user.
  [[nodiscard]] Error refuse(const Error& why);
  void discard_sources();

  std::string repo_;
  std::string path_;                  // of the model's file
  std::vector<std::string> sources_;  // without ".part", in the order of kCheckpointFiles
  EncoderCheckpoint checkpoint_;
};

}  // namespace murmur::models
