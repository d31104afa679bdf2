#include "platform/process.h"

#include <gtest/gtest.h>

#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/write.hpp>
#include <csignal>
#include <cstdlib>

#include "platform/file.h"
#include "platform/files.h"
#include "platform/sockets.h"

namespace murmur::platform {
namespace {

constexpr Duration kProcessPatience = std::chrono::seconds(60);  // only a failing test waits

/// Returns the command that runs this program as the test below, with a role and its words.
ChildCommand as_child(std::vector<std::string> words) {
  words.insert(words.begin(),
               {"--gtest_also_run_disabled_tests", "--gtest_filter=Child.DISABLED_PlaysItsRole"});
  return {.program = own_program().string(), .arguments = std::move(words)};
}

std::string line_from(const File& pipe) {
  std::string line;
  for (std::array<char, 1> byte{}; read_some(pipe.descriptor(), byte) > 0 && byte[0] != '\n';) {
    line += byte[0];
  }
  return line;
}

void tell(const std::string& line) { (void)write_all(kErrors, line + "\n"); }

TEST(Child, DISABLED_PlaysItsRole) {
  prepare_process();
  const std::vector<std::string> words = testing::internal::GetArgvs();
  const std::string& role = words.at(3);
  if (role == "repeat") {
    for (std::size_t i = 4; i < words.size(); ++i) { tell(words[i]); }
    tell(variable("MURMUR_TEST_KEPT") + "/" + variable("DROPPED_TEST"));
  } else if (role == "count") {
    std::string piece(4096, '\0');
    std::int64_t sum = 0;
    for (std::int64_t got = 0; (got = read_some(kInput, piece)) > 0;) { sum += got; }
    (void)write_all(kOutput, "<" + std::to_string(sum) + ">");
  } else {
    boost::asio::io_context context;
    boost::asio::signal_set signals(context, SIGTERM);
    signals.async_wait([](error_code, int) {});
    ChildCommand inner = as_child({"wait"});
    inner.errors = kErrors;
    if (role == "parent") {
      static_cast<void>(Child::start(inner));
    } else {
      tell(std::to_string(own_process_id()));
    }
    context.run();
  }
  std::_Exit(7);
}

/// A child whose standard error is `said`.
struct Talking {
  explicit Talking(ChildCommand command) {
    auto [from, to] = File::pipe();
    command.errors = to.descriptor();
    child = Child::start(command).value();
    said = std::move(from);
  }
  Child child;
  File said;
};

class AChild : public ::testing::Test {
 protected:
  void SetUp() override {
    if (!variable("MURMUR_TEST_EMULATED").empty()) {
      GTEST_SKIP() << "the emulator does not start child programs";
    }
  }
};

TEST_F(AChild, GetsItsArgumentsAndVariablesUnchanged) {
  const std::vector<std::string> words{
      "two words", "", R"(a "quoted" \" one)", R"(C:\my folder\)", "模型 ü.gguf", "*"};
  set_variable("MURMUR_TEST_KEPT", "文件");
  set_variable("DROPPED_TEST", "secret");
  ChildCommand command = as_child({"repeat"});
  command.arguments.insert(command.arguments.end(), words.begin(), words.end());
  command.dropped_environment = "DROPPED_";
  const Talking talking(command);
  for (const std::string& word : words) { EXPECT_EQ(line_from(talking.said), word); }
  EXPECT_EQ(line_from(talking.said), "文件/");
  EXPECT_EQ(to_string(talking.child.reap()), "exit code 7");
}

TEST_F(AChild, EndsInOrderWhenItIsAsked) {
  const Talking talking(as_child({"wait"}));
  EXPECT_EQ(line_from(talking.said), std::to_string(talking.child.id()));
  EXPECT_FALSE(ends_within(talking.child.id(), {}));
  talking.child.terminate();
  EXPECT_EQ(to_string(talking.child.reap()), "exit code 7");
}

TEST_F(AChild, EndsWithAParentThatIsKilled) {
  const Talking parent(as_child({"parent"}));
  const int inner = std::stoi(line_from(parent.said));
  EXPECT_FALSE(ends_within(inner, {}));
  parent.child.kill();
  EXPECT_TRUE(parent.child.reap().was_killed());
  EXPECT_TRUE(ends_within(inner, kProcessPatience));
}

TEST_F(AChild, ThatIsMissingIsAnErrorWithItsName) {
  const auto child = Child::start({.program = "/no/such/program"});
  ASSERT_FALSE(child);
  EXPECT_EQ(child.error().message, "cannot run /no/such/program: No such file or directory");
}

TEST_F(AChild, TalksToTheEventLoop) {
  boost::asio::io_context context;
  StreamSocket channel(context);
  Readable end(context);
  const Child child = [&] {
    const auto [input, output] = connect_channel(channel);
    ChildCommand command = as_child({"count"});
    command.input = input.descriptor();
    command.output = output.descriptor();
    return Child::start(command).value();
  }();
  ASSERT_TRUE(watch_end(child, end));
  boost::asio::write(channel, boost::asio::buffer(std::string(1'000'000, '\x1a')));
  channel.shutdown(StreamSocket::shutdown_send);
  end.wait(Readable::wait_read);
  EXPECT_TRUE(child.has_ended());
  child.reap();
  std::string answer;
  error_code at_the_end;
  boost::asio::read(channel, boost::asio::dynamic_buffer(answer), at_the_end);
  EXPECT_TRUE(answer.ends_with("<1000000>")) << answer;
}

TEST(LocalSocket, ConnectsProgramsOfOneUser) {
  const ScratchFolder folder = ScratchFolder::make().value();
  const std::string place = folder.path() + "/a b.sock";
  error_code error;
  EXPECT_EQ(connect_local(place, error), -1);
  boost::asio::io_context context;
  StreamAcceptor acceptor(context);
  ASSERT_FALSE(listen_local(acceptor, place));
  const int client = connect_local(place, error);
  ASSERT_GE(client, 0) << error.message();
  StreamSocket server = acceptor.accept();
  EXPECT_TRUE(is_own_user(static_cast<int>(server.native_handle())));
  std::array<char, 2> got{};
  EXPECT_EQ(receive_within(client, got, {}), 0);
  server.send(boost::asio::buffer("hi", 2));
  server.close();
  EXPECT_TRUE(receive_all(client, got.data(), got.size()));
  EXPECT_EQ(receive_within(client, got, kProcessPatience), -1);
  close_socket(client);
}

TEST(SystemFile, IsPrivateUnlessItIsMadeShared) {
  const ScratchFolder folder = ScratchFolder::make().value();
  const std::string path = folder.path() + "/我的 key 🔑";
  ASSERT_TRUE(write_private_file(path, "a\r\nb\x1a"));
  EXPECT_EQ(read_private_file(path, 10).value(), "a\r\nb\x1a");
  EXPECT_TRUE(status_of(folder.path()).value().is_private);
  EXPECT_TRUE(status_of(path).value().is_own);
  EXPECT_EQ(std::filesystem::file_size(path), 5U);

  const std::string shared = (std::filesystem::path(folder.path()) += ".shared").string();
  ASSERT_TRUE(File::open(shared, File::kWrite | File::kNew | File::kShared));
  const Result<std::string> refused = read_private_file(shared, 10);
  EXPECT_TRUE(remove_file(shared));
  ASSERT_FALSE(refused) << "unless the umask is 077";
  EXPECT_TRUE(refused.error().message.text().ends_with(command_for_privacy(shared, false)));
}

TEST(SystemFile, HasOffsetsBeyondFourGigabytes) {
  const File file = File::temporary(std::filesystem::temp_directory_path().string());
  constexpr std::uint64_t kFar = std::uint64_t{5} << 30U;
  ASSERT_EQ(file.write_at(kFar, "end"), 3);
  std::string text(5, '\0');
  EXPECT_EQ(file.read_at(kFar + 1, text), 2);
  EXPECT_TRUE(text.starts_with("nd"));
  EXPECT_EQ(status_of(file.descriptor()).value().bytes, kFar + 3);
}

}  // namespace
}  // namespace murmur::platform
