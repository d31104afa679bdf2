#include "daemon/split/split_engine.h"

#include <gtest/gtest.h>

namespace murmur::daemon {
namespace {

TEST(MemoryRoom, TellsMappedWeightsFromTakenMemory) {
  std::uint64_t free = 1000;
  std::uint64_t engine = 0;
  MemoryRoom room(
      std::nullopt, [&] { return engine; }, [&] { return free; });
  room.begin_loading(600);
  EXPECT_EQ(room.reserved_bytes(), 600U);
  free = 800;  // the other 400 are mapped
  room.end_loading();
  EXPECT_EQ(room.bytes(), 1000U);
  EXPECT_EQ(room.reserved_bytes(), 400U);
  free = 500;  // another program
  EXPECT_EQ(room.bytes(), 700U);
  EXPECT_EQ(room.reserved_bytes(), 400U);
  engine = 700;  // its caches have filled
  free = 0;
  EXPECT_EQ(room.bytes(), 700U);
  EXPECT_EQ(room.reserved_bytes(), 0U);
  free = 500;
  room.unload();
  EXPECT_EQ(room.bytes(), 500U);
  EXPECT_EQ(room.reserved_bytes(), 0U);
}

TEST(MemoryRoom, TheOwnersLimitCountsWhateverIsFree) {
  EXPECT_EQ(MemoryRoom(300, nullptr, [] { return 1000U; }).bytes(), 300U);
  EXPECT_EQ(MemoryRoom(3000, nullptr, [] { return 1000U; }).bytes(), 3000U);
}

}  // namespace
}  // namespace murmur::daemon
