#include "lab/eval/setting.h"

#include <gtest/gtest.h>

namespace murmur::eval {
namespace {

using moa::Strategy;

constexpr SettingLimits kLimits{.layers = 8, .fan_out = 64};

TEST(Sweep, IsAListOfSettings) {
  const auto settings = parse_sweep("M=0,k=0; M=1, k=3 ;M=2,k=64;", {Strategy::kAuto}, kLimits);
  ASSERT_TRUE(settings.has_value()) << settings.error().message;
  EXPECT_EQ(*settings,
            (std::vector<Setting>{
                {Strategy::kAuto, 0, 0}, {Strategy::kAuto, 1, 3}, {Strategy::kAuto, 2, 64}}));
  EXPECT_EQ(shape_of(settings->at(1)), "M=1,k=3");
}

TEST(Sweep, IsCombinedWithEachStrategyButAloneOnlyOnce) {
  const auto settings =
      parse_sweep("M=0,k=0;M=1,k=3", {Strategy::kMoa, Strategy::kSelect}, kLimits);
  ASSERT_TRUE(settings.has_value());
  EXPECT_EQ(*settings,
            (std::vector<Setting>{
                {Strategy::kMoa, 0, 0}, {Strategy::kMoa, 1, 3}, {Strategy::kSelect, 1, 3}}));
  EXPECT_EQ((Setting{Strategy::kMoa, 0, 2}.canonical()), Setting{});
}

TEST(Sweep, GivesEachStrategyTheVariantsThatItTakes) {
  const Variants variants{{4, 8}, {moa::Aggregator::Own, moa::Aggregator::Strongest}};
  const auto settings = parse_sweep(
      "M=1,k=1;M=2,k=3", {Strategy::kSelfMoa, Strategy::kMoa, Strategy::kAuto}, kLimits, variants);
  ASSERT_TRUE(settings.has_value());
  std::vector<std::string> names;
  for (const Setting& setting : *settings) { names.push_back(file_name_of(setting)); }
  EXPECT_EQ(names, (std::vector<std::string>{"self-moa.samples4", "self-moa.samples8", "moa.M1k1",
                                             "moa.M1k1.strongest", "moa.M2k3", "moa.M2k3.strongest",
                                             "auto.M1k1", "auto.M2k3"}));
}

TEST(Sweep, SaysWhatIsWrong) {
  for (const char* text : {"M=1", "k=1,M=1", "M=1,k=", "M=-1,k=1", "M=1,k=3x", "M=9,k=1",
                           "M=1,k=65", "M=1,k=3,x=1", "1,3"}) {
    const auto settings = parse_sweep(text, {Strategy::kAuto}, kLimits);
    ASSERT_FALSE(settings.has_value()) << text;
    EXPECT_NE(settings.error().message.find(text), std::string::npos);
  }
  EXPECT_FALSE(parse_sweep(" ; ", {Strategy::kAuto}, kLimits).has_value());
  EXPECT_NE(
      parse_sweep("M=1,k=1;M=1,k=1", {Strategy::kAuto}, kLimits).error().message.find("twice"),
      std::string::npos);
}

}  // namespace
}  // namespace murmur::eval
