#include "engine/state_folder.h"

#include <gtest/gtest.h>

#include <chrono>
#include <filesystem>
#include <set>

#include "platform/files.h"

namespace murmur::engine {
namespace {

namespace fs = std::filesystem;
using Names = std::set<std::string>;

class StateFolder : public ::testing::Test {
 protected:
  StateFolder() { EXPECT_TRUE(keep_chats(folder_.path(), true)); }

  void put(const std::string& name, std::chrono::hours age) const {
    const std::string path = folder_.path() + kKeptStates + "/" + name;
    EXPECT_TRUE(write_private_file(path, std::string(100, 'x')));
    fs::last_write_time(path, fs::file_time_type::clock::now() - age);
  }
  [[nodiscard]] Names names() const {
    Names all;
    for (const auto& it : fs::directory_iterator(folder_.path() + kKeptStates)) {
      all.insert(it.path().filename().string());
    }
    return all;
  }

  ScratchFolder folder_ = *ScratchFolder::make();
};

TEST_F(StateFolder, ADayHasABudgetOfWhichNewChatsGetHalf) {
  const auto taken = [&](std::int64_t day, bool has_returned) {
    int count = 0;
    while (take_from_budget({folder_.path(), "", "", 1000}, kDailyBytes / 11, has_returned,
                            day * 86'400) &&
           ++count < 99) {}
    return count;
  };
  EXPECT_EQ(taken(1, false), 5);
  EXPECT_EQ(taken(1, true), 5);
  EXPECT_EQ(taken(2, true), 10);
}

TEST_F(StateFolder, TheLeastRecentlyUsedFilesMakeRoomButNotForAnOlderOne) {
  using std::chrono::hours;
  put("a.own", hours(3));
  put("b.member", hours(2));
  put("c.own", hours(1));
  const StatePlace place{.folder = folder_.path(), .scratch = {}, .key = {}, .quota_bytes = 300};
  EXPECT_FALSE(make_room_for_state(place, 301, 0));
  EXPECT_FALSE(make_room_for_state(place, 200, 9000));
  EXPECT_EQ(names().size(), 3U);
  EXPECT_TRUE(make_room_for_state(place, 200, 0));
  EXPECT_EQ(names(), Names{"c.own"});
}

TEST_F(StateFolder, TheDiskKeepsItsReserveWhateverTheQuota) {
  const StatePlace place{
      .folder = folder_.path(), .scratch = {}, .key = {}, .quota_bytes = UINT64_MAX};
  const std::uint64_t free = fs::space(folder_.path()).available;
  EXPECT_FALSE(make_room_for_state(place, free - std::min<std::uint64_t>(free - 1, 1U << 30U), 0));
}

TEST_F(StateFolder, FilesStayForThirtyDaysAlsoIfTheClockWasWrong) {
  using std::chrono::days;
  put("old.own", days(31));
  put("young.own", days(29));
  put("future.own", days(-400));
  put("notes.txt", days(99));
  delete_old_states(folder_.path());
  EXPECT_EQ(names(), (Names{"notes.txt", "young.own"}));
}

TEST_F(StateFolder, AnErasureTakesTheFilesOfItsSourceAndThoseThatNameNone) {
  const auto name_with = [](prompt::Source source) {
    prompt::Sources sources;
    sources.add(source);
    return "a-" + sources.to_text() + ".own";
  };
  for (const std::string& it : {name_with(1), name_with(2), std::string("a-b.own")}) {
    put(it, {});
  }
  EXPECT_TRUE(erase_states(folder_.path(), 1));
  EXPECT_EQ(names(), Names{name_with(2)});
  EXPECT_TRUE(erase_states(folder_.path(), std::nullopt));
  EXPECT_EQ(names(), Names{});
  delete_old_states(folder_.path());
  std::set<Erasure> noted;
  for (const auto& [name, erasure] : recent_erasures(folder_.path())) { noted.insert(erasure); }
  EXPECT_EQ(noted, (std::set<Erasure>{std::nullopt, 1}));
}

}  // namespace
}  // namespace murmur::engine
