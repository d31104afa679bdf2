#include "daemon/device/arrangement_view.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace murmur::daemon {
namespace {

using Files = std::vector<std::string>;

TEST(StoredArrangement, GetsBackTheFilesThatAnEarlierReleaseHasLeftOut) {
  const auto record = read_stored_record(R"({"number":3,"model":"qwen3.8-27b","stopped":true,
      "parts":[{"device":"pc","model":"qwen3.8-27b","files":["embedder"]},
               {"device":"pi","model":"qwen3.5-2b","files":[]}]})");
  EXPECT_EQ(record.order.plan.parts.at(0).files, (Files{"embedder", "qwen3.8-27b"}));
  EXPECT_EQ(record.order.plan.parts.at(1).files, Files{});
  EXPECT_TRUE(record.is_stopped);
  EXPECT_EQ(to_json(read_stored_record(to_json(record))), to_json(record)) << "only once";
}

TEST(StoredArrangement, ACancelledOrderNeedsNoPart) {
  const arranging::Order order{.number = 4, .is_cancelled = true};
  EXPECT_EQ(read_record(to_json(order)).order.number, 4U);
  EXPECT_EQ(read_record(R"({"number":4})").order.number, 0U);
}

}  // namespace
}  // namespace murmur::daemon
