#include "node/queueing/fair_line.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "base/client_id.h"

namespace murmur::queueing {
namespace {

/// A line whose jobs are known by the letters of their clients.
class FairLineTest : public testing::Test {
 protected:
  void push(char letter, ClientId client, std::size_t count, std::size_t cost = 8) {
    for (std::size_t i = 0; i < count; ++i) {
      line_.push(JobId{letters_.size()}, client, cost);
      letters_ += letter;
    }
  }
  std::string serve(std::size_t count = SIZE_MAX) {
    std::string served;
    while (served.size() < count && !line_.empty()) { served += letters_.at(line_.pop().value); }
    return served;
  }

  FairLine line_;
  std::string letters_;
};

TEST_F(FairLineTest, OneClientsJobsKeepTheirOrderWhateverTheyCost) {
  push('a', {}, 1, 64);
  push('b', {}, 1, 1);
  push('c', {}, 1, 8);
  EXPECT_EQ(serve(), "abc");
}

TEST_F(FairLineTest, ANewcomerIsNextBesideAFlood) {
  push('f', client_id(1, 1), 6);
  EXPECT_EQ(serve(2), "ff");
  push('p', client_id(2, 1), 2);
  EXPECT_EQ(serve(), "pfpfff");
}

TEST_F(FairLineTest, SoIsAnotherProgramOfTheSameParty) {
  push('f', client_id(1, 1), 5);
  EXPECT_EQ(serve(2), "ff");
  push('p', client_id(1, 2), 1);
  EXPECT_EQ(serve(), "pfff");
}

TEST_F(FairLineTest, MoreProgramsGiveAPartyNoMoreTurns) {
  for (std::uint32_t program = 1; program <= 6; ++program) { push('f', client_id(1, program), 1); }
  push('p', client_id(2, 1), 3);
  EXPECT_EQ(serve(), "fpfpfpfff");
}

TEST_F(FairLineTest, SmallJobsGetMoreTurns) {
  push('L', client_id(1, 1), 2, 8);
  push('s', client_id(2, 1), 9, 2);
  EXPECT_EQ(serve(), "sssLssssLss");
}

TEST_F(FairLineTest, EverNewClientsStarveNobody) {
  push('f', client_id(1, 1), 3);
  std::string served;
  for (std::uint32_t party = 2; party < 8; ++party) {
    push('n', client_id(party, 1), 1);
    served += serve(1);
  }
  EXPECT_EQ(std::ranges::count(served, 'f'), 2) << served;
}

TEST_F(FairLineTest, AClientWhoseJobsAreRemovedHasNoTurn) {
  push('a', client_id(1, 1), 1);
  push('b', client_id(2, 1), 2);
  line_.remove(JobId{0});
  EXPECT_EQ(line_.ahead_of(client_id(1, 1)), 1U);
  EXPECT_EQ(serve(), "bb");
}

}  // namespace
}  // namespace murmur::queueing
