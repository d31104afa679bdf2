#include "cli/models/find_model.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

namespace murmur::cli {
namespace {

class FindModelTest : public testing::Test {
 protected:
  FindModelTest() {
    std::filesystem::create_directories(data_ / "models");
    std::ofstream(data_ / "models" / "own-Q8_0.gguf") << "GGUF";
  }
  ~FindModelTest() override { std::filesystem::remove_all(data_); }
  std::string found(const std::string& text) {
    const auto file = find_model(text, data_.string());
    return file ? *file : "error: " + file.error().message;
  }
  std::filesystem::path data_ = std::filesystem::path(testing::TempDir()) / "murmur_find_model";
};

TEST_F(FindModelTest, AModelOnThisDeviceIsAFile) {
  EXPECT_EQ(found("own-q8_0"), (data_ / "models" / "own-Q8_0.gguf").string());
  EXPECT_EQ(found("/nowhere/m.gguf"), "/nowhere/m.gguf");
  EXPECT_EQ(found("nowhere/m.gguf"), "nowhere/m.gguf") << "a path, not a repository";
}

TEST_F(FindModelTest, ANameForPullIsLeftToIt) {
  for (const char* name : {"nobody/nothing-GGUF", "nobody/nothing-GGUF:Q4_0",
                           "nobody/nothing-GGUF:m.gguf", "https://host.example/nothing.gguf"}) {
    EXPECT_EQ(found(name), "") << name;
  }
}

TEST_F(FindModelTest, AnUnknownNameIsAnError) {
  EXPECT_NE(found("own-Q8_1").find("did you mean own-Q8_0?"), std::string::npos);
}

TEST_F(FindModelTest, SuggestsTheModelThatANameOfOllamaMeans) {
  EXPECT_NE(found("qwen2.5:1.5b").find("did you mean qwen2.5-1.5b-instruct?"), std::string::npos);
  EXPECT_NE(found("gemma3:1b").find("did you mean gemma-3-1b-it?"), std::string::npos);
}

}  // namespace
}  // namespace murmur::cli
