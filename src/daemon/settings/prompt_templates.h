#pragma once

#include <optional>

#include "answers/prompt/prompt_template.h"
#include "base/result.h"
#include "daemon/settings/node_config.h"
#include "engine/gguf_check.h"

namespace murmur::daemon {

/// Prompt templates from the user's files. They have priority over a model's own.
struct OwnTemplates {
  std::optional<prompt::PromptTemplate> aggregate;
  std::optional<prompt::PromptTemplate> select;
};

/// Reads the files. The error names the file.
[[nodiscard]] Result<OwnTemplates> read_templates(const NodeConfig& config);

/// Returns the user's templates, or the defaults. For engines without a model file.
[[nodiscard]] prompt::PromptTemplates templates_from(const OwnTemplates& own);
/// Returns the user's templates, or the model's, or the defaults. The error names the model's key.
[[nodiscard]] Result<prompt::PromptTemplates> templates_from(const OwnTemplates& own,
                                                             const engine::GgufSummary& model);

}  // namespace murmur::daemon
