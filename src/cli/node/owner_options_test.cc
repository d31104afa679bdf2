#include "cli/node/owner_options.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <sstream>

#include "cli/node/serve_options.h"
#include "daemon/settings/data_folder.h"
#include "platform/files.h"

namespace murmur::cli {
namespace {

/// Starts that share a data folder.
class KeptLimit : public testing::Test {
 protected:
  /// Parses a start, and saves it as a node does.
  daemon::NodeConfig start(CommandLine line) {
    auto config = parse(std::move(line));
    if (!config) {
      ADD_FAILURE() << config.error().text;
      return {};
    }
    EXPECT_TRUE(
        daemon::DataFolder::open(data_).value().save_last_start(daemon::LastStart::of(*config)));
    return *config;
  }
  [[nodiscard]] Result<daemon::NodeConfig, Stop> parse(CommandLine line) const {
    line.insert(line.end(), {"--data", data_});
    return parse_up(line, {});
  }
  void write_last_start(const std::string& lines) {
    start({});
    ASSERT_TRUE(write_private_file(data_ + "/last_start", lines + "end\n"));
  }

  ScratchFolder folder_ = ScratchFolder::make().value();
  std::string data_ = folder_.path() + "/data";
  std::string file_ = folder_.path() + "/node.toml";
};

TEST_F(KeptLimit, EachIsListedUntilTheFlagThatItNamesLiftsIt) {
  for (const std::string limit :
       {"--work-for self", "--share-with a,b", "--withhold all", "--no-exam", "--threads 1",
        "--memory 60M", "--gpu off", "--gpu-memory 1G", "--guesser off", "--reranker none",
        "--prompt-cache-mb 0", "--prompt-disk-mb 0", "--temporary-store", "--store-mb 9",
        "--queue-jobs 3", "--queue-mb 2", "--max-body-mb 1"}) {
    const auto words = [](const std::string& text) {
      std::istringstream in(text);
      return CommandLine(std::istream_iterator<std::string>(in), {});
    };
    EXPECT_EQ(start(words(limit)).kept_lines.find("keeps " + limit), std::string::npos);
    start({"--model", words(limit).front().substr(2) + ".gguf"});
    const std::string told = start({}).kept_lines;
    const std::size_t begin = told.find("keeps " + limit + " (");
    ASSERT_NE(begin, std::string::npos) << limit << ": " << told;
    const std::size_t lift = told.find('(', begin) + 1;
    start(words(told.substr(lift, told.find(" lifts it)", lift) - lift)));
    EXPECT_EQ(start({}).kept_lines.find("keeps " + limit), std::string::npos) << limit;
  }
}

TEST_F(KeptLimit, HoldsForAnotherModelAndForJoinButTheContextDoesNot) {
  start({"--model", "a.gguf", "--memory", "60M", "--share-with", "a", "--share-with", "b",
         "--temporary-store", "--prompt-cache-mb", "0", "--ctx", "512", "--slots", "2"});
  for (const daemon::NodeConfig& it :
       {start({"--model", "b.gguf"}), start({"--engine", "http://127.0.0.1:1"}),
        *parse_join({"--data", data_}, {})}) {
    EXPECT_EQ(it.memory_bytes, 60'000'000U);
    EXPECT_EQ(it.share_with, (std::vector<std::string>{"a", "b"}));
    EXPECT_TRUE(it.temporary_store);
    EXPECT_EQ(it.prompt_cache_mib, 0U);
    EXPECT_FALSE(it.is_context_set);
    EXPECT_EQ(it.slots, 1U);
  }
  EXPECT_FALSE(parse_serve({"--data", data_, "--script", "s"})->temporary_store);
  EXPECT_TRUE(
      parse_serve({"--data", data_, "--script", "s", "--gossip", "127.0.0.1"})->temporary_store);
}

TEST_F(KeptLimit, FromAFileEndsWithItsLine) {
  start({"--threads", "2"});
  std::ofstream(file_) << "threads = 3\nno-exam = true\nshare-with = ['a', 'b']\nctx = 512\n";
  EXPECT_EQ(start({"--config", file_}).threads, 3U);
  const daemon::NodeConfig unnamed = start({"--model", "b.gguf"});
  EXPECT_TRUE(unnamed.no_exam);
  EXPECT_EQ(unnamed.share_with.size(), 2U);
  EXPECT_FALSE(unnamed.is_context_set) << "only the limits are read again";
  EXPECT_NE(unnamed.kept_lines.find("node.toml"), std::string::npos);
  start({"--share-with", "all"});
  EXPECT_TRUE(start({}).share_with.empty());

  std::ofstream(file_) << "threads = ";
  EXPECT_FALSE(parse({}));
  std::ofstream(file_) << "";
  for (const daemon::NodeConfig& it : {*parse({}), start({"--config", file_})}) {
    EXPECT_FALSE(it.no_exam);
    EXPECT_EQ(it.threads, 2U) << "the owner has not changed this one";
  }
}

TEST_F(KeptLimit, TheExamIsAskedForOnlyByItsFlag) {
  EXPECT_FALSE(start({}).asks_for_exam);
  ::setenv("MURMUR_NO_EXAM", "1", 1);  // NOLINT(concurrency-mt-unsafe): the test has one thread
  EXPECT_FALSE(parse({"--exam"})->no_exam) << "the line has priority";
  start({});
  ::unsetenv("MURMUR_NO_EXAM");  // NOLINT(concurrency-mt-unsafe): the test has one thread
  EXPECT_TRUE(start({}).no_exam);
  std::ofstream(file_) << "no-exam = false\n";
  EXPECT_FALSE(parse({"--config", file_})->no_exam);
  start({"--exam"});
  EXPECT_TRUE(start({}).asks_for_exam);
  EXPECT_FALSE(start({}).no_exam);
  EXPECT_TRUE(start({"--exam", "--no-exam"}).no_exam);
  EXPECT_FALSE(start({}).asks_for_exam);
}

TEST_F(KeptLimit, OfAnEarlierReleaseHoldsUnlessItCameFromTheFile) {
  write_last_start("threads 0\ngpu off\nmemory 4294967296\nwork_for self\nshare_with a,b\n");
  std::ofstream(file_) << "work-for = 'self'\n";
  start({"--config", file_});
  std::filesystem::remove(file_);
  const daemon::NodeConfig config = start({});
  EXPECT_NE(config.kept_lines.find("node.toml, which is gone"), std::string::npos);
  EXPECT_EQ(config.gpu, "off");
  EXPECT_EQ(config.memory_bytes, 4294967296U);
  EXPECT_EQ(config.share_with.size(), 2U);
  EXPECT_EQ(config.work_for, "");
  EXPECT_EQ(config.kept_lines.find("--threads"), std::string::npos);
}

TEST_F(KeptLimit, ThatIsDamagedStopsTheStartUntilItIsGivenAgain) {
  write_last_start("--memory much\n");
  EXPECT_NE(parse({}).error().text.find("--memory"), std::string::npos);
  EXPECT_TRUE(parse({"--memory", "auto"}));
}

}  // namespace
}  // namespace murmur::cli
