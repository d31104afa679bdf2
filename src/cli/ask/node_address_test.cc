#include "cli/ask/node_address.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <variant>

#include "platform/files.h"

namespace murmur::cli {
namespace {

const std::string kKey = "correct-horse-battery-staple";

std::string door_error(const NodeFlags& flags) {
  const auto address = node_address(flags);
  return address ? "" : address.error().message;
}

class NodeAddressTest : public testing::Test {
 protected:
  ~NodeAddressTest() override { ::unsetenv("MURMUR_API_KEY"); }
  std::string file_with(const std::string& text) {
    std::string path = folder_->path() + "/file";
    EXPECT_TRUE(write_private_file(path, text));
    return path;
  }
  Result<ScratchFolder> folder_ = ScratchFolder::make();
};

TEST_F(NodeAddressTest, HttpNeedsNeitherTlsNorAKey) {
  const auto address = node_address({.url = kDefaultNode});
  ASSERT_TRUE(address) << address.error().message;
  EXPECT_EQ(net::to_string(address->endpoint), kDefaultNode);
  EXPECT_TRUE(std::holds_alternative<std::monostate>(address->security));
  EXPECT_TRUE(with_key({}, *address).headers.empty());
}

TEST_F(NodeAddressTest, HttpsRequiresACertificateForTheNamedHost) {
  const auto address = node_address({.url = "https://node.example/below/"});
  ASSERT_TRUE(address) << address.error().message;
  EXPECT_EQ(address->endpoint.host, "node.example");
  EXPECT_EQ(address->endpoint.port, 443);
  EXPECT_EQ(address->endpoint.base_path, "/below");
  EXPECT_EQ(std::get<net::TlsHost>(address->security).name, "node.example");
  EXPECT_EQ(node_address({.url = "https://127.0.0.1:8411"})->endpoint.port, 8411);
}

TEST_F(NodeAddressTest, APortAloneMeansThisDevice) {
  EXPECT_EQ(net::to_string(node_address({.url = "8421"})->endpoint), "http://127.0.0.1:8421");
}

TEST_F(NodeAddressTest, TheFilesFirstKeyIsUsedBeforeTheEnvironments) {
  ::setenv("MURMUR_API_KEY", "another-key-of-ours", 1);
  const auto by_environment = node_address({.url = kDefaultNode});
  ASSERT_TRUE(by_environment) << by_environment.error().message;
  EXPECT_EQ(with_key({}, *by_environment).headers.at(0).second, "Bearer another-key-of-ours");
  const auto by_file =
      node_address({.url = kDefaultNode,
                    .api_key_path = file_with("# mine\n" + kKey + "\nthe-key-of-a-friend\n")});
  ASSERT_TRUE(by_file) << by_file.error().message;
  EXPECT_EQ(with_key({}, *by_file).headers.at(0).first, "Authorization");
  EXPECT_EQ(with_key({}, *by_file).headers.at(0).second, "Bearer " + kKey);
}

TEST_F(NodeAddressTest, ErrorsNameTheFlagAndNoSecret) {
  EXPECT_TRUE(door_error({.url = "ftp://x"}).starts_with("--node ftp://x: "));
  EXPECT_TRUE(door_error({.url = "https://"}).starts_with("--node https://: "));
  EXPECT_TRUE(door_error({.url = "https://x/?y"}).starts_with("--node https://x/?y: "));
  EXPECT_TRUE(door_error({.url = "https://x", .ca_path = "/nowhere"}).starts_with("--ca-file: "));
  const std::string file = file_with("no certificate");
  EXPECT_EQ(
      door_error({.url = "https://x", .ca_path = file}).find("--ca-file: " + file + " contains"),
      0U);
  EXPECT_TRUE(door_error({.url = kDefaultNode, .api_key_path = "/nowhere"})
                  .starts_with("--api-key-file: "));
  ::setenv("MURMUR_API_KEY", "hunter2\r\nX: y", 1);
  const std::string error = door_error({.url = kDefaultNode});
  EXPECT_TRUE(error.starts_with("MURMUR_API_KEY: ")) << error;
  EXPECT_EQ(error.find("hunter2"), std::string::npos);
}

}  // namespace
}  // namespace murmur::cli
