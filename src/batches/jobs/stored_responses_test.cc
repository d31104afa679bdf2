#include "batches/jobs/stored_responses.h"

#include <gtest/gtest.h>

#include <string>

#include "batches/jobs/database.h"

namespace murmur::jobs {
namespace {

class StoredKeys : public testing::Test {
 protected:
  StoredKeys() { migrate(database_); }
  void TearDown() override { EXPECT_FALSE(database_.fault()); }

  void add(const std::string& owner, char name, std::size_t bytes) {
    const KeyRecord record{.owner = owner,
                           .name = std::string(1, name),
                           .digest = "digest",
                           .expires_at = 10,
                           .answer = std::string(bytes, 'x')};
    add_key(database_, record, {.count = 3, .bytes = 100});
  }
  std::string names_of(const std::string& owner, std::int64_t now = 0) {
    std::string names;
    for (const char name : std::string("abcde")) {
      if (find_key(database_, owner, std::string(1, name), now)) { names += name; }
    }
    return names;
  }

  Database database_{"", Database::Mode::Memory};
};

TEST_F(StoredKeys, AnOwnerWithTooManyLosesTheOldestAndOthersLoseNone) {
  add("bob", 'a', 1);
  for (const char name : std::string("abcde")) { add("alice", name, 1); }
  EXPECT_EQ(names_of("alice"), "cde");
  EXPECT_EQ(names_of("bob"), "a");
}

TEST_F(StoredKeys, LongAnswersPushOutOlderOnesButTheNewestAlwaysStays) {
  add("alice", 'a', 30);
  add("alice", 'b', 30);
  add("alice", 'c', 70);
  EXPECT_EQ(names_of("alice"), "bc");
  add("alice", 'd', 500);
  EXPECT_EQ(names_of("alice"), "d");
}

TEST_F(StoredKeys, AnExpiredKeyIsUnknownBeforeItIsDeleted) {
  add("alice", 'a', 1);
  EXPECT_FALSE(expire_keys(database_, 9));
  EXPECT_EQ(names_of("alice", 10), "");
  EXPECT_TRUE(expire_keys(database_, 10));
  EXPECT_EQ(names_of("alice", 0), "");
}

}  // namespace
}  // namespace murmur::jobs
