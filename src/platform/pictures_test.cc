#include "platform/pictures.h"

#include <gtest/gtest.h>

namespace murmur::platform {
namespace {

TEST(HeicTrouble, NamesAnOldLibraryOrAMissingDecoder) {
  EXPECT_EQ(heic_trouble(0x01'0F'01'00, true),
            "HDR photos from iOS 18 on need libheif 1.18, and this is 1.15");
  EXPECT_EQ(heic_trouble(0x01'12'00'00, true), "");
  EXPECT_TRUE(heic_trouble(0x01'15'00'00, false).ends_with("libheif-plugin-libde265"));
}

}  // namespace
}  // namespace murmur::platform
