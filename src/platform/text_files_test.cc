#include "platform/text_files.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <array>
#include <cstdio>
#include <fstream>

#include "platform/files.h"

namespace murmur {
namespace {

class ReadText : public testing::Test {
 protected:
  void TearDown() override { std::remove(path_.c_str()); }
  static std::string outcome(const Result<std::string>& text) {
    return text ? *text : text.error().message.text();
  }
  [[nodiscard]] const std::string& path() const { return path_; }

 private:
  std::string path_ = testing::TempDir() + "murmur_read_text_" + std::to_string(::getpid());
};

TEST_F(ReadText, DecodesAFileOfManyChunks) {
  std::string saved = "\xFF\xFE";
  std::string clean;
  for (int line = 0; line < 30'000; ++line) {
    saved.append("\xE9\0\r\0\n\0", 6);
    clean += "é\n";
  }
  std::ofstream(path(), std::ios::binary) << saved;
  EXPECT_EQ(outcome(read_text_file(path(), saved.size())), clean);
}

TEST_F(ReadText, ExplainsFailures) {
  std::ofstream(path()) << "12345";
  EXPECT_EQ(outcome(read_text_file(path(), 4)), path() + ": is over the limit of 4 bytes");
  EXPECT_EQ(outcome(read_text_file("/nowhere", 4)),
            "/nowhere: cannot be read: No such file or directory");
  EXPECT_EQ(outcome(read_text_file("/", 4)), "/: is a folder");
}

TEST_F(ReadText, StopsAtTheBeginningOfEndlessBinaryData) {
  EXPECT_EQ(outcome(read_text_file("/dev/zero", std::size_t{1} << 40U)),
            "/dev/zero: line 1 is binary data, not text: it has a NUL byte; save or export it as "
            "plain text");
}

TEST_F(ReadText, APipeHasALimitToo) {
  std::array<int, 2> ends{};
  ASSERT_EQ(::pipe(ends.data()), 0);
  ASSERT_EQ(::write(ends[1], "12345", 5), 5);
  EXPECT_EQ(outcome(read_text(ends[0], "the pipe", 4)), "the pipe: is over the limit of 4 bytes");
  for (const int end : ends) { ::close(end); }
}

TEST_F(ReadText, DecodesASecret) {
  ASSERT_TRUE(write_private_file(path(), "\uFEFFkey\r\n"));
  EXPECT_EQ(outcome(read_private_text_file(path(), 100)), "key\n");
}

}  // namespace
}  // namespace murmur
