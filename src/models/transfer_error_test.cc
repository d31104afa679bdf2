#include "models/transfer_error.h"

#include <gtest/gtest.h>

namespace murmur::models {
namespace {

TEST(TransferError, ABusyServersPauseIsRead) {
  const Hub hub{"https://h", ""};
  const TransferError busy = transfer_error_of(hub, {429, {{"retry-after", "7"}}}, "a/b");
  EXPECT_TRUE(busy.may_pass);
  EXPECT_EQ(busy.asked, 7s);
  EXPECT_NE(busy.message.find("the server asks to wait 7 s"), std::string::npos);
  EXPECT_EQ(transfer_error_of(hub, {503, {{"retry-after", "Fri, 31 Dec 1999"}}}, "a/b").asked,
            std::nullopt);
  EXPECT_FALSE(transfer_error_of(hub, {404, {}}, "a/b").may_pass);
}

std::optional<Duration> asked_by(unsigned status, const char* rate_limit) {
  return transfer_error_of({"https://h", ""}, {status, {{"RateLimit", rate_limit}}}, "a/b").asked;
}

TEST(TransferError, AUsedUpQuotaIsWaitedOut) {
  EXPECT_EQ(asked_by(429, R"("api";r=0;t=217)"), 217s);
  EXPECT_EQ(asked_by(429, R"("api"; t=9; r=0, "day";r=5;t=8000, "pages";r=0;t=4)"), 9s);
  EXPECT_EQ(asked_by(429, R"("api";r=0;t=0)"), 1s) << "the server rounds down";
}

TEST(TransferError, AQuotaThatIsLeftAsksForNoPause) {
  EXPECT_EQ(asked_by(503, R"("api";r=499;t=217)"), std::nullopt);
  EXPECT_EQ(asked_by(429, R"("api";r=0;t=soon)"), std::nullopt);
  EXPECT_EQ(asked_by(429, ";;,"), std::nullopt);
}

TEST(TransferError, RetryAfterComesBeforeTheQuota) {
  const WebHead head{429, {{"ratelimit", R"("api";r=0;t=217)"}, {"retry-after", "7"}}};
  EXPECT_EQ(transfer_error_of({"https://h", ""}, head, "a/b").asked, 7s);
}

TEST(TransferError, OnlyTheHubsLimitWithoutATokenAdvisesOne) {
  const auto advises = [](const char* token, unsigned status, const char* url) {
    const TransferError error = transfer_error_of({"https://h", token}, {status, {}}, url);
    return error.message.find("set HF_TOKEN") != std::string::npos;
  };
  EXPECT_TRUE(advises("", 429, "https://h/a/b"));
  EXPECT_FALSE(advises("secret", 429, "https://h/a/b"));
  EXPECT_FALSE(advises("", 429, "https://elsewhere/x.gguf"));
  EXPECT_FALSE(advises("", 503, "https://h/a/b"));
}

}  // namespace
}  // namespace murmur::models
