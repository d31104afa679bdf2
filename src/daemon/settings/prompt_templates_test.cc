#include "daemon/settings/prompt_templates.h"

#include <gtest/gtest.h>

#include <cstdio>
#include <fstream>

namespace murmur::daemon {
namespace {

std::string words(const prompt::PromptTemplate& prompt_template) {
  return prompt_template.render("Q", {"P"});
}

std::string with_prefix(const std::string& prefix) {
  return prefix + "{{question}}{{#proposals}}{{text}}{{/proposals}}";
}

/// A temporary file that the destructor removes.
class TemplateFile {
 public:
  explicit TemplateFile(const std::string& text)
      : path_(testing::TempDir() + "murmur_wording.txt") {
    std::ofstream(path_) << text;
  }
  ~TemplateFile() { std::remove(path_.c_str()); }
  [[nodiscard]] const std::string& path() const { return path_; }

 private:
  std::string path_;
};

TEST(PromptTemplates, AreTheDefaultsIfNoneAreGiven) {
  const auto templates = templates_from({}, engine::GgufSummary{});
  ASSERT_TRUE(templates.has_value());
  EXPECT_EQ(words(templates->aggregate), words(prompt::PromptTemplate::for_aggregation()));
  EXPECT_EQ(words(templates->select), words(prompt::PromptTemplate::for_selection()));
}

TEST(PromptTemplates, AModelBringsItsOwn) {
  engine::GgufSummary model;
  model.aggregate_template = with_prefix("short: ");
  model.select_template = with_prefix("which: ");
  const auto templates = templates_from({}, model);
  ASSERT_TRUE(templates.has_value());
  EXPECT_EQ(words(templates->aggregate), "short: QP");
  EXPECT_EQ(words(templates->select), "which: QP");
}

TEST(PromptTemplates, TheUsersFileHasPriorityOverTheModels) {
  const TemplateFile file(with_prefix("mine: "));
  NodeConfig config;
  config.selection_template_path = file.path();
  const auto own = read_templates(config);
  ASSERT_TRUE(own.has_value());
  engine::GgufSummary model;
  model.aggregate_template = with_prefix("short: ");
  model.select_template = with_prefix("which: ");
  const auto templates = templates_from(*own, model);
  ASSERT_TRUE(templates.has_value());
  EXPECT_EQ(words(templates->aggregate), "short: QP");
  EXPECT_EQ(words(templates->select), "mine: QP");
  EXPECT_EQ(words(templates_from(*own).select), "mine: QP");
}

TEST(PromptTemplates, NameTheModelsKeyWithAnInvalidTemplate) {
  engine::GgufSummary model;
  model.select_template = "no places for anything";
  const auto templates = templates_from({}, model);
  ASSERT_FALSE(templates.has_value());
  EXPECT_NE(templates.error().message.find("murmur.select_template"), std::string::npos);
}

TEST(PromptTemplates, NameAMissingOrInvalidFile) {
  NodeConfig config;
  config.aggregation_template_path = "/nowhere/wording.txt";
  EXPECT_NE(read_templates(config).error().message.find("/nowhere/wording.txt"), std::string::npos);

  const TemplateFile file("no places for anything");
  config.aggregation_template_path = file.path();
  EXPECT_NE(read_templates(config).error().message.find(file.path()), std::string::npos);
}

}  // namespace
}  // namespace murmur::daemon
