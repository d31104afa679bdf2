#include "kinds/training.h"

#include <gtest/gtest.h>

#include "answers/votes/asked.h"

namespace murmur::kinds {
namespace {

constexpr std::string_view kFinnish = R"(# Not among the built-in languages.
[text]
Miksi meri on suolainen?
Miksi kissa kehrää?
Kirjoita runo sateesta.

[fact]
Kuka kirjoitti Kalevalan?
Kuka keksi puhelimen?
Kuka on maan presidentti?

[number]
Montako jalkaa on hämähäkillä?
Montako päivää on vuodessa?
Montako omenaa jää jäljelle?
)";

std::string weights_for(std::string_view examples) {
  return moa::SentenceModel::to_bytes(train(examples_in(examples).value()));
}

TEST(KindTraining, ExamplesAloneTeachALanguage) {
  const std::string bytes = weights_for(kFinnish);
  const auto model = moa::SentenceModel::from_bytes(bytes);
  ASSERT_TRUE(model.has_value());
  const auto kind_of = [&](std::string_view question) {
    return model ? to_string(moa::asked_by(question, *model).wanted) : "";
  };
  EXPECT_EQ(kind_of("Kuka maalasi tämän taulun?"), "fact");
  EXPECT_EQ(kind_of("Montako kieltä viulussa on?"), "number");
  EXPECT_EQ(kind_of("Miksi taivas on sininen?"), "open");
}

TEST(KindTraining, TheSameExamplesGiveTheSameWeights) {
  EXPECT_EQ(weights_for(kFinnish), weights_for(kFinnish));
  EXPECT_EQ(weights_for("# none\n"), "");
}

TEST(KindTraining, AnErrorNamesItsLine) {
  EXPECT_TRUE(examples_in("\nKuka?").error().message.starts_with("line 2 must be one of [text]"));
  EXPECT_TRUE(examples_in("[fact]\nKuka?\n[sum]").error().message.starts_with("line 3 must be"));
  EXPECT_TRUE(examples_in("[fact]\n\xff").error().message.starts_with("line 2 is not UTF-8"));
}

}  // namespace
}  // namespace murmur::kinds
