#include "lend/weight_cache.h"

#include <gtest/gtest.h>
#include <sys/resource.h>

#include <fstream>

#include "base/encoding.h"
#include "net/crypto/sha256.h"
#include "platform/files.h"

namespace murmur::lend {
namespace {

constexpr std::size_t kTensorBytes = 300'000;  // more than one part

std::string tensor(char letter) {
  std::string weights(kTensorBytes, letter);
  return weights;
}

WeightsName name_of(std::string_view weights) {
  WeightsName name{.size = weights.size()};
  crypto::Sha256 hash;
  hash.add(weights);
  hash.finish().copy(name.sha256.data(), name.sha256.size());
  return name;
}

bool store_as(WeightCache& cache, const WeightsName& name, std::string_view weights) {
  return cache.store(name, [&](std::span<char> part) {
    const std::size_t copied = weights.copy(part.data(), part.size());
    weights.remove_prefix(copied);
    return copied == part.size();
  });
}

bool store(WeightCache& cache, char letter) {
  return store_as(cache, name_of(tensor(letter)), tensor(letter));
}

bool has(WeightCache& cache, char letter) {
  std::string loaded;
  const bool is_whole = cache.load(name_of(tensor(letter)), [&](std::string_view part) {
    loaded += part;
    return true;
  });
  EXPECT_TRUE(!is_whole || loaded == tensor(letter));
  return is_whole;
}

class Cache : public testing::Test {
 protected:
  [[nodiscard]] WeightCache lease(std::size_t tensors) const {
    return {folder_, tensors * kTensorBytes};
  }
  void fill(std::string_view letters) const {
    WeightCache cache = lease(letters.size());
    for (const char letter : letters) { EXPECT_TRUE(store(cache, letter)); }
  }
  [[nodiscard]] std::string path_of(char letter) const {
    const WeightsName name = name_of(tensor(letter));
    return folder_ + "/" + to_hex({name.sha256.data(), name.sha256.size()});
  }
  [[nodiscard]] std::ptrdiff_t files() const {
    return std::distance(std::filesystem::directory_iterator(folder_), {});
  }

  ScratchFolder scratch_ = ScratchFolder::make().value();
  std::string folder_ = scratch_.path() + "/cache";
};

TEST_F(Cache, KeepsWeightsForTheNextLease) {
  fill("a");
  WeightCache cache = lease(1);
  EXPECT_TRUE(has(cache, 'a'));
  EXPECT_FALSE(has(cache, 'b'));
}

TEST_F(Cache, RemovesAChangedOrShortenedFile) {
  fill("ab");
  std::fstream(path_of('a')).seekp(kTensorBytes - 1).put('x');
  std::filesystem::resize_file(path_of('b'), kTensorBytes - 1);
  WeightCache cache = lease(2);
  EXPECT_FALSE(has(cache, 'a'));
  EXPECT_FALSE(has(cache, 'b'));
  EXPECT_EQ(files(), 0);
  EXPECT_TRUE(store(cache, 'a'));
}

TEST_F(Cache, KeepsNothingUnderAWrongNameOrInPart) {
  WeightCache cache = lease(2);
  EXPECT_FALSE(store_as(cache, name_of(tensor('a')), tensor('b')));
  EXPECT_FALSE(store_as(cache, name_of(tensor('a')), tensor('a').substr(1)));
  EXPECT_EQ(files(), 0);
}

TEST_F(Cache, TheLeastRecentlyUsedWeightsMakeRoom) {
  fill("abc");
  {
    WeightCache cache = lease(3);
    EXPECT_TRUE(has(cache, 'a'));
  }
  WeightCache cache = lease(3);
  EXPECT_TRUE(store(cache, 'd'));
  EXPECT_FALSE(has(cache, 'b'));
  EXPECT_TRUE(has(cache, 'a'));
  EXPECT_TRUE(has(cache, 'c'));
}

TEST_F(Cache, AModelBeyondTheQuotaKeepsItsBeginning) {
  WeightCache cache = lease(2);
  EXPECT_TRUE(store(cache, 'a'));
  EXPECT_TRUE(store(cache, 'b'));
  EXPECT_FALSE(store(cache, 'c'));
  EXPECT_TRUE(has(cache, 'a'));
}

TEST_F(Cache, ShrinksToALowerQuotaAndLeavesOtherFilesAlone) {
  fill("abc");
  std::ofstream(folder_ + "/unfinished") << "of a keeper that was killed";
  std::ofstream(folder_ + "/notes.txt") << tensor('n');
  WeightCache cache = lease(1);
  EXPECT_EQ(files(), 2);
  EXPECT_TRUE(has(cache, 'c'));
  EXPECT_TRUE(std::filesystem::exists(folder_ + "/notes.txt"));
}

TEST_F(Cache, ASecondUserOnlyReadsUntilTheFirstHasEnded) {
  auto first = std::make_unique<WeightCache>(folder_, 2 * kTensorBytes);
  EXPECT_TRUE(store(*first, 'a'));
  WeightCache second = lease(2);
  EXPECT_TRUE(has(second, 'a'));
  EXPECT_FALSE(store(second, 'b'));
  first.reset();
  EXPECT_TRUE(store(second, 'b'));
}

TEST_F(Cache, AKeeperThatCannotWriteStaysInStepWithTheWorker) {
  fill("a");
  rlimit usual{};
  ::getrlimit(RLIMIT_FSIZE, &usual);
  const rlimit full_disk{1000, usual.rlim_max};
  ::setrlimit(RLIMIT_FSIZE, &full_disk);
  CacheKeeper keeper(folder_, 2 * kTensorBytes);
  ::setrlimit(RLIMIT_FSIZE, &usual);

  keeper.begin_to_store(name_of(tensor('b')));
  keeper.store_part(tensor('b'));
  std::string loaded(kTensorBytes, '\0');
  EXPECT_FALSE(keeper.load(name_of(tensor('b')), loaded.data()));
  EXPECT_TRUE(keeper.load(name_of(tensor('a')), loaded.data()));
  EXPECT_TRUE(loaded == tensor('a'));
  EXPECT_EQ(files(), 1);
}

TEST_F(Cache, AFolderThatCannotBeMadeHasNothing) {
  std::ofstream(folder_) << "a file";
  WeightCache cache = lease(1);
  EXPECT_FALSE(store(cache, 'a'));
  EXPECT_FALSE(has(cache, 'a'));
}

}  // namespace
}  // namespace murmur::lend
