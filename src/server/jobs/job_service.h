#pragma once

#include <string>
#include <string_view>

#include "answers/run/strategy.h"
#include "answers/votes/asked.h"
#include "api/batches/objects.h"
#include "batches/jobs/store.h"
#include "batches/jobs/stored_batches.h"
#include "server/http/service.h"

namespace murmur::http {

/// The node's durable work, as its routes need it. The daemon implements it; all calls are on the
/// node's thread.
class JobService {
 public:
  virtual ~JobService() = default;

  [[nodiscard]] virtual jobs::Store& store() = 0;
  /// Reports that a batch was added, cancelled or deleted in the store, or a file deleted.
  virtual void batch_changed(const std::string& id) = 0;
  [[nodiscard]] virtual openai::BatchProgress progress(const jobs::BatchRecord& batch) = 0;
  /// Returns whether the node takes no new work, because it is about to stop.
  [[nodiscard]] virtual bool is_stopping() = 0;
};

/// Says which members a request of a batch needs.
struct LineNeeds {
  enum class Kind {
    OneMember,  ///< any one member can answer it: the plans `auto` and `fast`
    /// Only this node can: embeddings, completions, `local`, no layers, no peers, several choices.
    /// Also a request that will be refused.
    OwnModel,
    Several,  ///< any other plan, which combines the members that it is given
    Named,    ///< it names another model than this node's own, which any device may have
  };
  Kind kind = Kind::OwnModel;
  moa::Topic topic = {};  ///< for NodeCore::background_members(); set only for plans
  /// The request's question as the node reads it, to compare answers; set only for plans.
  moa::Asked asked = {};
};

/// Reads a body as start_answer() would. `path` must have an openai::batch_format(). The other
/// arguments are the node's. May run on any thread.
[[nodiscard]] LineNeeds line_needs(std::string_view path, std::string_view body,
                                   const NodeService::Status& status, const moa::Plan& default_plan,
                                   const std::string& unknown_model);

}  // namespace murmur::http
