#include "cli/models/find_model.h"

#include <gtest/gtest.h>
#include <stdlib.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "platform/process.h"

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

TEST_F(FindModelTest, ANameOfOllamaIsLeftToPullToo) {
  EXPECT_EQ(found("qwen2.5:1.5b"), found("qwen2.5-1.5b-instruct"));
  EXPECT_EQ(found("gemma3:1b"), "");
}

namespace fs = std::filesystem;

constexpr const char* kProgramFolder = platform::kSystem == platform::System::Windows ? "." : "bin";

class ModelFolder : public testing::Test {
 protected:
  void SetUp() override {
    std::string pattern = (fs::temp_directory_path() / "murmur-models-XXXXXX").string();
    ASSERT_NE(::mkdtemp(pattern.data()), nullptr);
    root = pattern;
  }
  void TearDown() override { fs::remove_all(root); }
  void touch(const char* file) const {
    fs::create_directories((root / file).parent_path());
    std::ofstream(root / file) << "x";
  }
  fs::path root;
};

TEST_F(ModelFolder, TheModelsBesideTheBinaryAreSortedByName) {
  touch("models/b.gguf");
  touch("models/a.gguf");
  touch("models/notes.txt");
  touch("models/test/c.gguf");
  const auto models = find_models(root / kProgramFolder);
  ASSERT_TRUE(models.has_value());
  EXPECT_EQ(*models, (std::vector<std::string>{(root / "models" / "a.gguf").string(),
                                               (root / "models" / "b.gguf").string()}));
}

TEST_F(ModelFolder, AnInstallationHasThemUnderShare) {
  touch("share/murmur-models/a.gguf");
  EXPECT_EQ(find_models(root / kProgramFolder)->size(), 1U);
}

TEST_F(ModelFolder, WithoutModelsTheErrorNamesTheFolders) {
  const auto models = find_models(root / kProgramFolder);
  ASSERT_FALSE(models.has_value());
  EXPECT_NE(models.error().message.find((root / "models").string()), std::string::npos);
  EXPECT_NE(models.error().message.find("--model"), std::string::npos);
}

namespace fs = std::filesystem;

class ModelFileTest : public testing::Test {
 protected:
  ModelFileTest() {
    fs::create_directories(data_ / "models");
    std::ofstream(data_ / "models" / "small-Q8_0.gguf") << "GGUF";
  }
  ~ModelFileTest() override { fs::remove_all(data_); }
  std::string file(const std::string& text) {
    const auto found = model_file(text, data_.string());
    return found ? *found : "error: " + found.error().message;
  }
  fs::path data_ = fs::path(testing::TempDir()) / "murmur_model_file";
};

TEST_F(ModelFileTest, APathStaysUnchanged) {
  EXPECT_EQ(file("m.gguf"), "m.gguf");
  EXPECT_EQ(file("./small-Q8_0"), "./small-Q8_0");
  EXPECT_EQ(file(data_.string()), data_.string());
}

TEST_F(ModelFileTest, ANameIsThatOfAPulledModel) {
  EXPECT_EQ(file("small-Q8_0"), (data_ / "models" / "small-Q8_0.gguf").string());
  EXPECT_EQ(file("SMALL-q8_0"), (data_ / "models" / "small-Q8_0.gguf").string());
}

TEST_F(ModelFileTest, ANodeWithItsOwnFolderAlsoFindsTheModelsInTheDefaultOne) {
  const char* const set = std::getenv("XDG_DATA_HOME");
  const std::string before = set == nullptr ? "" : set;
  const fs::path shared = data_ / "murmur" / "models";
  fs::create_directories(shared);
  std::ofstream(shared / "big-Q8_0.gguf") << "GGUF";
  ::setenv("XDG_DATA_HOME", data_.string().c_str(), 1);
  EXPECT_EQ(file("big-Q8_0"), (shared / "big-Q8_0.gguf").string());
  ::setenv("XDG_DATA_HOME", before.c_str(), 1);  // an empty one counts as none
}

TEST_F(ModelFileTest, AnUnknownNameIsAnErrorThatSaysHowToGetIt) {
  EXPECT_EQ(file("qwen3-0.6b"),
            "error: the model qwen3-0.6b is not here yet; get it with murmur pull qwen3-0.6b");
  EXPECT_NE(file("small-Q8_1").find("did you mean small-Q8_0?"), std::string::npos);
}

}  // namespace
}  // namespace murmur::cli
