#include <common.h>
#include <gtest/gtest.h>

#include <cmath>
#include <cstdlib>
#include <numeric>
#include <string>
#include <vector>

#include "guesser.h"
#include "guesses.h"
#include "hooks.h"
#include "worth.h"

namespace murmur::guessing {
namespace {

std::string words_of(const Line& line) {
  std::string words;
  for (const Guess& it : line) { words += it.piece.text + "|"; }
  return words;
}

Tree forked_tree() {
  return {7,
          {{{1, " the"}, 0.6, 0},
           {{2, " cat"}, 0.2, 1},
           {{3, " dog"}, 0.8, 1},
           {{4, " a"}, 0.4, 0},
           {{5, " horse"}, 1, 4},
           {{6, "."}, 0.6, 5}}};
}

TEST(Guesses, TheLineFollowsWhatWasWrittenMeanwhile) {
  EXPECT_EQ(words_of(line_after(forked_tree(), "")), " the| dog|");
  EXPECT_EQ(words_of(line_after(forked_tree(), " a")), " horse|.|");
  EXPECT_EQ(words_of(line_after(forked_tree(), " a ho")), "rse|.|");
  EXPECT_EQ(words_of(line_after(forked_tree(), " an")), "");
  EXPECT_EQ(words_of(line_after(forked_tree(), " the dog")), "");
}

TEST(Guesses, ATextContinuesItsLongestMatch) {
  const Line line = line_from_text(Tokens{1, 2, 3, 4, 9, 2, 5, 1, 2});
  ASSERT_EQ(line.size(), kLineMax);
  EXPECT_EQ(line[0].piece.token, 3);
  EXPECT_EQ(line[1].piece.token, 4);
  EXPECT_TRUE(line_from_text(Tokens{1, 2, 3}).empty());
  EXPECT_TRUE(line_from_text({}).empty());
}

TEST(Guesses, ATreeIsRefusedIfItIsCutCircularOrTooLarge) {
  Tree tree = forked_tree();
  const std::string bytes = bytes_of(tree);
  EXPECT_EQ(bytes_of(parse_tree(bytes).value_or(Tree())), bytes);
  EXPECT_FALSE(parse_tree(bytes.substr(0, bytes.size() - 1)));
  EXPECT_FALSE(parse_tree(""));
  tree.guesses[2].parent = 3;
  EXPECT_FALSE(parse_tree(bytes_of(tree)));
  EXPECT_FALSE(parse_tree(bytes_of(Tree{1, Line(kTreeMax + 1)})));
  EXPECT_TRUE(parse_pieces(bytes_of(Pieces(kPiecesMax))));
  EXPECT_FALSE(parse_pieces(bytes_of(Pieces(kPiecesMax + 1))));
}

TEST(Worth, ASourceThatOnlyBoastsIsDroppedUntilItIsRight) {
  const Line line(kLineMax, {{1, ""}, 1});
  HitRates rates;
  const auto checked = [&] { return StepCosts().choose(rates.reach_of(line)).count; };
  EXPECT_GT(checked(), 7U);
  for (int i = 0; i < 20; ++i) { rates.note(line, Tokens{2}); }
  EXPECT_EQ(checked(), 0U);
  for (int i = 0; i < 20; ++i) { rates.note(line, Tokens{1}); }
  EXPECT_GT(checked(), 1U);
}

/// Returns how many of four guesses a device checks, whose steps take these times.
std::size_t usual_choice(const std::vector<double>& seconds) {
  StepCosts costs;
  const std::vector reach{0.7, 0.5, 0.35, 0.25};
  for (int step = 0; step < 300; ++step) {
    const std::size_t count = step % 3 == 0 ? 0 : costs.choose(reach).count;
    costs.note(count + 1, seconds[count] * (step < 150 ? 1 : 2));  // another program starts
  }
  return costs.choose(reach).count;
}

TEST(Worth, EachDeviceFindsItsBestStep) {
  EXPECT_EQ(usual_choice({1, 1.8, 2.4, 1.4, 2.2}), 3U);
  EXPECT_EQ(usual_choice({1, 1.1, 2.4, 3.4, 4.2}), 1U);
  EXPECT_EQ(usual_choice({1, 2.5, 4, 5, 6}), 0U);
}

TEST(Worth, ADeepContextMakesLongStepsDearer) {
  const std::vector reach{0.7, 0.55, 0.4, 0.3};
  StepCosts costs;
  const double at_start = costs.choose(reach).gain;
  costs.set_depth(1);
  EXPECT_LT(costs.choose(reach).gain, 0.9 * at_start);
}

/// Returns the speed of an answer with guesses that are right so often, against one without.
double gain_with(StepCosts costs, const std::vector<double>& seconds, double right) {
  std::vector<double> reach{right};
  while (reach.size() < kLineMax) { reach.push_back(reach.back() * right); }
  double tokens = 0;
  double time = 0;
  for (int step = 0; step < 200; ++step) {
    const std::size_t count = costs.choose(reach).count;
    costs.note(count + 1, seconds[count] * (0.9 + (0.1 * (step % 3))));
    tokens += (1 - std::pow(right, count + 1)) / (1 - right);
    time += seconds[count];
  }
  return tokens / time;
}

TEST(Worth, ACardIsNeverSlowerForTrying) {
  // llama.cpp's issue 25356 gives 2.1 for a step of three tokens with experts, and 6.2 for nine.
  std::vector<double> seconds;
  for (double size = 1; seconds.size() <= kLineMax; ++size) {
    seconds.push_back((0.55 * size) + (size > 8 ? 1.25 : 0.45));
  }
  const StepCosts measured(std::vector(seconds.begin(), seconds.begin() + 8));
  for (const double right : {0.1, 0.3, 0.5, 0.6, 0.7, 0.9, 0.99}) {
    EXPECT_GE(gain_with(measured, seconds, right), 1) << right;
  }
  EXPECT_GT(gain_with(measured, seconds, 0.9), 1.2);
  EXPECT_LT(gain_with({}, seconds, 0.3), 0.9) << "with a processor's costs";
}

class SmallModel : public testing::Test {
 protected:
  SmallModel() { install_hooks(); }

  [[nodiscard]] Pieces pieces(const std::string& text) const {
    return words_.pieces_of(common_tokenize(words_.words(), text, false));
  }
  static void run(Guesser& guesser, int steps) {
    for (int i = 0; i < steps; ++i) {
      guesser.step(4, [] { return true; });
    }
  }
  void expect_as_if_fresh(const Pieces& text) {
    const auto fresh = Guesser::create(model_.get(), 1);
    fresh->start(text);
    run(*fresh, 1);
    const Guess expected = line_after(fresh->tree(), "").at(0);
    const Guess guess = line_after(guesser_->tree(), "").at(0);
    EXPECT_EQ(guess.piece.text, expected.piece.text);
    EXPECT_NEAR(guess.chance, expected.chance, 0.03);
  }

  // NOLINTNEXTLINE(concurrency-mt-unsafe): no other thread runs
  const char* path_ = std::getenv("MURMUR_STUDENT");
  llama_model_ptr model_{llama_model_load_from_file(path_, llama_model_default_params())};
  Vocabulary words_{model_.get()};
  std::unique_ptr<Guesser> guesser_ = Guesser::create(model_.get(), 1);
  Pieces text_ = pieces("What is");
};

TEST_F(SmallModel, AnyPiecesBecomeItsOwnTokens) {
  const Pieces foreign{{1 << 30, "Wh"}, {-5, "at is"}, {3, " it\n\n"}};
  EXPECT_EQ(text_of(words_.pieces_of(words_.tokens_of(foreign))), "What is it\n\n");
  EXPECT_NO_THROW(std::ignore = words_.adopted({{{9, "\xff\xf7\xbf\xbf\xbf"}, 1}, {{-1, ""}, 1}}));
}

TEST_F(SmallModel, ARightGuessNeedsNoStepAndAWrongOneLeavesNoTrace) {
  guesser_->start(text_);
  run(*guesser_, 4);
  text_.push_back(line_after(guesser_->tree(), "").at(0).piece);
  guesser_->confirm(std::span(text_).last(1));
  expect_as_if_fresh(text_);

  const Pieces other = pieces("q times");
  int asked = 0;
  guesser_->step(4, [&] {
    if (++asked == 20) { guesser_->confirm(other); }
    return true;
  });
  EXPECT_EQ(asked, 20) << "the useless step went on";
  run(*guesser_, 1);
  text_.insert(text_.end(), other.begin(), other.end());
  expect_as_if_fresh(text_);
}

TEST_F(SmallModel, ItGoesOnAfterATextThatExceedsItsContext) {
  guesser_->start(text_);
  guesser_->confirm(Pieces(kPiecesMax, text_[0]));
  run(*guesser_, 12);
  EXPECT_FALSE(guesser_->is_behind());
  guesser_->start(text_);
  run(*guesser_, 1);
  expect_as_if_fresh(text_);
}

TEST(Guesses, AWindowThatHasMovedIsNotReadWholeAgain) {
  Tokens chat(9000);
  std::iota(chat.begin(), chat.end(), 0);
  const auto part = [&](int from, int to) {
    return Tokens(chat.begin() + from, chat.begin() + to);
  };
  EXPECT_EQ(start_in_window(part(0, 2000), part(0, 3000)), 0);
  EXPECT_EQ(1024 + start_in_window(part(0, 3000), part(1024, 3200)), 3000 - 512);
  EXPECT_EQ(2048 + start_in_window(part(2488, 3200), part(2048, 4200)), 2488);
  EXPECT_EQ(start_in_window(part(0, 3000), part(6000, 9000)), 0) << "another chat";
}

}  // namespace
}  // namespace murmur::guessing
