#include "daemon/settings/prompt_templates.h"

#include <string>
#include <utility>

#include "platform/text_files.h"

namespace murmur::daemon {
namespace {

constexpr std::size_t kTemplateBytesMax = 64U << 10U;

Result<std::optional<prompt::PromptTemplate>> read_template(const std::string& path) {
  if (path.empty()) { return std::optional<prompt::PromptTemplate>(); }
  const auto text = read_text_file(path, kTemplateBytesMax);
  if (!text) { return text.error(); }
  auto prompt_template = prompt::PromptTemplate::parse(*text);
  if (!prompt_template) { return Error{path + ": " + prompt_template.error().message}; }
  return std::optional(*std::move(prompt_template));
}

/// Replaces a default by the model's `text`, unless that is empty.
Result<void> adopt(const char* key, const std::string& text,
                   prompt::PromptTemplate& prompt_template) {
  if (text.empty()) { return {}; }
  auto parsed = prompt::PromptTemplate::parse(text);
  if (!parsed) {
    return Error{std::string("the model's ") + key + " cannot be used: " + parsed.error().message};
  }
  prompt_template = *std::move(parsed);
  return {};
}

void prefer(const OwnTemplates& own, prompt::PromptTemplates& templates) {
  if (own.aggregate) { templates.aggregate = *own.aggregate; }
  if (own.select) { templates.select = *own.select; }
}

}  // namespace

Result<OwnTemplates> read_templates(const NodeConfig& config) {
  auto aggregate = read_template(config.aggregation_template_path);
  if (!aggregate) { return aggregate.error(); }
  auto select = read_template(config.selection_template_path);
  if (!select) { return select.error(); }
  return OwnTemplates{*std::move(aggregate), *std::move(select)};
}

prompt::PromptTemplates templates_from(const OwnTemplates& own) {
  prompt::PromptTemplates templates;
  prefer(own, templates);
  return templates;
}

Result<prompt::PromptTemplates> templates_from(const OwnTemplates& own,
                                               const engine::GgufSummary& model) {
  prompt::PromptTemplates templates;
  for (const Result<void>& adopted :
       {adopt("murmur.aggregate_template", model.aggregate_template, templates.aggregate),
        adopt("murmur.select_template", model.select_template, templates.select)}) {
    if (!adopted) { return adopted.error(); }
  }
  templates.trained = !model.aggregate_template.empty();
  prefer(own, templates);
  return templates;
}

}  // namespace murmur::daemon
