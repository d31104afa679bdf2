#include "platform/scratch_folder.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

namespace murmur {
namespace {

namespace fs = std::filesystem;

TEST(ScratchFolder, IsDeletedWithItsContent) {
  fs::path path;
  {
    const ScratchFolder folder = ScratchFolder::make().value();
    path = folder.path();
    std::ofstream(path / "file") << "content";
    EXPECT_EQ(fs::status(path).permissions(), fs::perms::owner_all);
  }
  EXPECT_FALSE(fs::exists(path));
}

TEST(ScratchFolder, DeletesWhatAKilledProcessLeftAndNothingElse) {
  const fs::path killed = fs::temp_directory_path() / "murmur-killed";
  const fs::path others = fs::temp_directory_path() / "murmur-others";
  fs::create_directories(killed);
  fs::create_directories(others);
  std::ofstream(killed / "lock").close();
  const ScratchFolder in_use = ScratchFolder::make().value();
  const ScratchFolder next = ScratchFolder::make().value();
  EXPECT_FALSE(fs::exists(killed));
  EXPECT_TRUE(fs::exists(others)) << "it has no lock";
  EXPECT_TRUE(fs::exists(in_use.path()));
  fs::remove_all(others);
}

}  // namespace
}  // namespace murmur
