#include "engine/device_facts.h"

#include <gtest/gtest.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>
#include <filesystem>
#include <fstream>

#include "platform/files.h"

namespace murmur::engine {
namespace {

auto measured_by(const std::string& script, const auto& measure) {
  const ScratchFolder folder = ScratchFolder::make().value();
  const std::string program = folder.path() + "/engine";
  std::ofstream(program) << "#!/bin/sh\n" << script;
  std::filesystem::permissions(program, std::filesystem::perms::owner_all);
  boost::asio::io_context io;
  auto result =
      boost::asio::co_spawn(io, measure(io.get_executor(), program), boost::asio::use_future);
  io.run();
  return result.get();
}

Result<split::Speeds> speeds_from_script(const std::string& script) {
  return measured_by(script, [](const auto& executor, const std::string& program) {
    return measure_speeds(executor, program, 3);
  });
}

/// Returns the choice between two GPUs whose tests run these commands.
Gpu chosen_of(const std::string& first, const std::string& second) {
  return measured_by(
      "card() { echo card Vulkan0 4000000000 0 1 1 \"$@\"; }\n"
      "if [ $3 = 1 ]; then " +
          second + "; else echo more GPUs; " + first + "; fi",
      measure_gpu);
}

TEST(GpuCheck, TriesTheNextGpuIfOneFailsOrIsSlow) {
  for (const char* first : {"echo fault it computes wrongly", "kill -9 $$", "card 0.9 Old"}) {
    EXPECT_TRUE(chosen_of(first, "card 3 New").in_words().starts_with("New")) << first;
  }
  EXPECT_TRUE(chosen_of("card 2 Large", "card 3 Small").in_words().starts_with("Large"));
}

TEST(GpuCheck, WithoutAGoodGpuReportsTheFastestOrTheFirstFault) {
  EXPECT_TRUE(chosen_of("card 0.9 Old", "card 0.5 Older").in_words().starts_with("Old,"));
  EXPECT_TRUE(chosen_of("card 0.9 Old", "exit 1").in_words().starts_with("Old,"));
  EXPECT_EQ(chosen_of("echo fault first", "echo fault second").in_words(), "first");
}

TEST(DeviceSpeed, ReadsOneSpeedForEachTypeAndIgnoresOtherLines) {
  const auto speeds = speeds_from_script("echo warning; echo 12 $4000 q4_K; echo 8 0 q8_0");
  ASSERT_TRUE(speeds.has_value());
  EXPECT_EQ(*speeds, (split::Speeds{{12, 3000}}));
}

TEST(DeviceSpeed, AnEngineThatFailsIsAnErrorWithItsLastLine) {
  const auto speeds = speeds_from_script("echo 12 5 q4_K; echo no memory; exit 1");
  ASSERT_FALSE(speeds.has_value());
  EXPECT_EQ(speeds.error().message.text(),
            "cannot measure this device's speed: the engine ended with exit code 1: no memory");
}

}  // namespace
}  // namespace murmur::engine
