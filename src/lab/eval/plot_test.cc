#include "lab/eval/plot.h"

#include <gtest/gtest.h>

namespace murmur::eval {
namespace {

std::size_t count_of(const std::string& text, const std::string& part) {
  std::size_t count = 0;
  for (std::size_t at = text.find(part); at != std::string::npos; at = text.find(part, at + 1)) {
    ++count;
  }
  return count;
}

TEST(Plot, HasADotForEachRowAndALegendForEachLine) {
  const Plot plot{"Right answers",
                  {{"a & b", {0.5, 0.4, 0.6}}, {"c", {0.7, 0.6, 0.8}}},
                  {{"best member", 0.55}, {"any of them right", 0.9}}};
  const std::string svg = to_svg(plot);
  EXPECT_EQ(count_of(svg, "<circle"), 2U);
  EXPECT_NE(svg.find(">a &amp; b<"), std::string::npos);
  EXPECT_NE(svg.find(">best member 55.0%<"), std::string::npos);
  EXPECT_NE(svg.find(">any of them right 90.0%<"), std::string::npos);
  EXPECT_NE(svg.find(">40%<"), std::string::npos);
  EXPECT_EQ(svg.find(">30%<"), std::string::npos) << "the axis has only what is needed";
}

TEST(Plot, ShowsEachSettingAndAskedNode) {
  Summary summary{.questions = 2, .members = {{.node = "node-1", .model = "a"}}, .best_member = 0};
  summary.members[0].accuracy = summary.any_right.accuracy = summary.plain_vote.accuracy =
      Interval{0.5, 0.1, 0.9};
  SettingSummary& setting = summary.settings.emplace_back();
  setting.setting = {moa::Strategy::kAuto, 1, 3};
  setting.asked = "node-1";
  setting.accuracy = Interval{1, 0.3, 1};
  const Plot plot = plot_of(summary);
  ASSERT_EQ(plot.rows.size(), 2U);
  EXPECT_EQ(plot.rows[0].label, "node-1: a alone");
  EXPECT_EQ(plot.rows[1].label, "auto M=1,k=3, node-1 asked");
  EXPECT_EQ(plot.lines.size(), 3U);
}

TEST(Plot, HasOnlyCharactersThatXmlAllows) {
  const std::string svg =
      to_svg({"", {{"b\x1b\xEF\xBF\xBFé", {0.5, 0.4, 0.6}}, {"th\xE9", {0.5, 0.4, 0.6}}}, {}});
  EXPECT_NE(svg.find(">b??é<"), std::string::npos) << svg;
  EXPECT_NE(svg.find(">th?<"), std::string::npos) << svg;
}

}  // namespace
}  // namespace murmur::eval
