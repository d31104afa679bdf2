#include "cli/ask/unread_input.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>

namespace murmur::cli {
namespace {

TEST(PendingInput, APipeIsPendingUntilItIsEmptyAndClosed) {
  std::array<int, 2> ends{};
  ASSERT_EQ(::pipe(ends.data()), 0);
  EXPECT_EQ(pending_input(ends[0]), PendingInput::OpenPipe);
  ASSERT_EQ(::write(ends[1], "x", 1), 1);
  ::close(ends[1]);
  EXPECT_EQ(pending_input(ends[0]), PendingInput::Text);
  char kept = 0;
  EXPECT_EQ(::read(ends[0], &kept, 1), 1) << "the text is still there";
  EXPECT_EQ(pending_input(ends[0]), PendingInput::None);
  ::close(ends[0]);
}

TEST(PendingInput, ASocketEndsWhenItsWriterShutsItDown) {
  std::array<int, 2> ends{};
  ASSERT_EQ(::socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()), 0);
  EXPECT_EQ(pending_input(ends[0]), PendingInput::OpenSocket);
  ::shutdown(ends[1], SHUT_WR);
  EXPECT_EQ(pending_input(ends[0]), PendingInput::None);
  for (const int end : ends) { ::close(end); }
}

TEST(PendingInput, AFileIsPendingBeforeItsEnd) {
  const int file = ::memfd_create("notes", 0);
  ASSERT_EQ(::write(file, "xy", 2), 2);
  EXPECT_EQ(pending_input(file), PendingInput::None);
  ::lseek(file, 1, SEEK_SET);
  EXPECT_EQ(pending_input(file), PendingInput::Text);
  ::close(file);
}

TEST(PendingInput, DevicesAndClosedDescriptorsHaveNothing) {
  const int null = ::open("/dev/null", O_RDONLY);
  EXPECT_EQ(pending_input(null), PendingInput::None);
  ::close(null);
  EXPECT_EQ(pending_input(-1), PendingInput::None);
}

}  // namespace
}  // namespace murmur::cli
