#include "lab/sim/hosts.h"

#include <gtest/gtest.h>

#include <utility>
#include <vector>

namespace murmur::sim {
namespace {

class HostsTest : public testing::Test {
 protected:
  HostsTest() {
    hosts_.start(0);
    hosts_.start(1);
  }
  /// Lets everything happen, and returns the hosts to which something happened, with the times.
  std::vector<std::pair<Instant, std::size_t>> run() {
    std::vector<std::pair<Instant, std::size_t>> happened;
    while (hosts_.has_events()) {
      hosts_.take_next([&](std::size_t host, const event::Any& /*what*/) {
        happened.emplace_back(hosts_.now(), host);
      });
    }
    return happened;
  }

  Hosts hosts_{2, NetworkModel{}, Rng(1)};
};

TEST_F(HostsTest, EventsHappenInOrderOfTime) {
  hosts_.add(Instant(3s), 0, event::Wake{});
  hosts_.add(Instant(1s), 1, event::Wake{});
  EXPECT_EQ(run(),
            (std::vector<std::pair<Instant, std::size_t>>{{Instant(1s), 1}, {Instant(3s), 0}}));
}

TEST_F(HostsTest, ARestartVoidsWhatWasForTheProcessButNotWhatIsForTheHost) {
  hosts_.add(Instant(1s), 0, event::Wake{});
  hosts_.add_for_host(Instant(2s), 0, event::Arrival{});
  hosts_.end(0);
  EXPECT_FALSE(hosts_.runs(0));
  hosts_.start(0);
  EXPECT_EQ(hosts_.life(0), 2U);
  EXPECT_EQ(run(), (std::vector<std::pair<Instant, std::size_t>>{{Instant(2s), 0}}));
}

TEST_F(HostsTest, NothingHappensToAFrozenHostAndNothingReachesIt) {
  hosts_.add(Instant(1s), 0, event::Wake{});
  hosts_.freeze(0);
  EXPECT_FALSE(hosts_.reaches(0, 1));
  EXPECT_FALSE(hosts_.reaches(1, 0));
  EXPECT_TRUE(run().empty());
  EXPECT_TRUE(hosts_.runs(0));
}

}  // namespace
}  // namespace murmur::sim
