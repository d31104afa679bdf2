#include "pictures.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <iterator>
#include <stdexcept>
#include <string>

#include "platform/confinement.h"
#include "platform/pictures.h"

namespace murmur {
namespace {

using namespace std::string_literals;

std::string picture_file(const std::string& name) {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): nobody changes it
  std::ifstream file(std::getenv("MURMUR_PICTURES") + ("/" + name), std::ios::binary);
  return {std::istreambuf_iterator<char>(file), {}};
}

std::string prepared(const std::string& file, Detail detail = Detail::Full) {
  std::vector<std::uint8_t> bytes(file.begin(), file.end());
  prepare_picture(bytes, detail);
  return {bytes.begin(), bytes.end()};
}

// Each of these files has one opaque pixel, and a transparent black one on its right.
TEST(Pictures, ADrawingOnATransparentGroundStaysVisible) {
  EXPECT_EQ(prepared(picture_file("black-dot.png")), "P6 2 1 255\n\0\0\0\xFF\xFF\xFF"s);
  EXPECT_EQ(prepared(picture_file("white-dot.png")), "P6 2 1 255\n\xFF\xFF\xFF\0\0\0"s);
}

TEST(Pictures, PngAndWebpAreTurnedByTheirTags) {
  const std::string upright = "P6 1 2 255\n\0\0\0\xFF\xFF\xFF"s;
  EXPECT_EQ(prepared(picture_file("turned-dot.png")), upright);
  if (!platform::kCanConfine) { GTEST_SKIP() << "WebP needs Linux"; }
  EXPECT_EQ(prepared(picture_file("turned-dot.webp")), upright);
}

TEST(Pictures, HeicIsTurnedOnceAndADamagedOneIsRefused) {
  const std::string file = picture_file("turned-half.heic");
  EXPECT_THROW(prepared(file.substr(0, file.size() / 2)), std::invalid_argument);
  if (!platform::kCanConfine) { GTEST_SKIP() << "HEIC needs Linux"; }
  const std::string head = "P6 34 66 255\n";
  const std::string upright = prepared(file);
  ASSERT_TRUE(upright.starts_with(head));
  EXPECT_LT(static_cast<std::uint8_t>(upright[head.size() + 99]), 32) << "black at the top right";
  EXPECT_GT(static_cast<std::uint8_t>(upright[upright.size() - 102]), 224) << "white below";
}

TEST(Pictures, ARefusedHeicFileGetsTheLibrarysReason) {
  if (!platform::kCanConfine) { GTEST_SKIP() << "HEIC needs Linux"; }
  const std::string half = picture_file("turned-half.heic").substr(0, 400);
  const std::string reason = platform::decode_with_library(half).refusal;
  ASSERT_FALSE(reason.empty());
  try {
    prepared(half);
    ADD_FAILURE() << "it was read";
  } catch (const std::invalid_argument& error) {
    EXPECT_NE(std::string_view(error.what()).find(reason), std::string::npos) << error.what();
  }
}

TEST(Pictures, TheEndOfAThumbnailIsNotThatOfThePhoto) {
  const std::string plain = picture_file("orientation-1.jpg");
  const std::string photo = std::string(plain).insert(2, "\xFF\xE1\0\x06\xFF\xD8\xFF\xD9"s);
  EXPECT_EQ(prepared(photo), prepared(plain));
  EXPECT_THROW(prepared(photo.substr(0, photo.size() - 20)), std::invalid_argument);
}

TEST(Pictures, OnlyALargePictureIsShrunk) {
  const std::string large = "P5 3001 3000 255\n" + std::string(std::size_t{3001} * 3000, 'a');
  EXPECT_TRUE(prepared(large) ==
              "P6 1501 1500 255\n" + std::string(std::size_t{1501} * 1500 * 3, 'a'));
  EXPECT_TRUE(prepared(large, Detail::Low).starts_with("P6 751 750 "));
  EXPECT_EQ(prepared("P6 1 1 255\nabc"), "P6 1 1 255\nabc");
  EXPECT_EQ(prepared("RIFF0000WAVEfmt "), "RIFF0000WAVEfmt ");
}

}  // namespace
}  // namespace murmur
