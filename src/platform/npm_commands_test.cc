#include "platform/npm_commands.h"

#include <gtest/gtest.h>

#include <filesystem>

#include "platform/files.h"
#include "platform/process.h"

namespace murmur::platform {
namespace {

TEST(NpmCommands, LeadToTheirProgramWithoutAShell) {
  using Words = std::vector<std::string>;
  const ScratchFolder scratch = ScratchFolder::make().value();
  const auto path = [&](const std::string& name) {
    return (std::filesystem::path(scratch.path()) / name).string();
  };
  const auto found = [&](const std::string& last_line) {
    const std::string text = "@ECHO off\r\nSET dp0=%~dp0\r\n" + last_line + "\r\n";
    EXPECT_TRUE(write_private_file(path("agent.cmd"), text));
    return find_npm_command("agent", "relative;" + path("missing") + ";" + scratch.path());
  };
  const std::string node = path(program_file("node"));
  ASSERT_TRUE(write_private_file(node, ""));
  std::filesystem::permissions(node, std::filesystem::perms::owner_all);

  EXPECT_EQ(found(R"("%_prog%"  "%dp0%\node_modules\@a\b\bin\b.js" %*)"),
            (Words{node, path("node_modules/@a/b/bin/b.js")}));
  EXPECT_EQ(found(R"(node  "%~dp0\global\b.cjs" %*)"), (Words{node, path("global/b.cjs")}));
  EXPECT_EQ(found(R"("%dp0%\node_modules\b.exe"   %*)"), Words{path("node_modules/b.exe")});
  EXPECT_EQ(found(R"("%dp0%\other.cmd" %*)"), Words());
  EXPECT_EQ(found("echo hello"), Words());
  EXPECT_EQ(find_npm_command("other", scratch.path()), Words());
}

}  // namespace
}  // namespace murmur::platform
