#include "cli/ask/node_request.h"

#include <gtest/gtest.h>

namespace murmur::cli {
namespace {

daemon::RunningNode node_at(const std::string& port, std::string data_folder = {}) {
  return {.pid = 7,
          .url = "http://127.0.0.1:" + port,
          .source = "/models/m" + port + ".gguf",
          .since_s = 1,
          .data_folder = std::move(data_folder)};
}

daemon::RunningNode idle_node_at(const std::string& port) {
  daemon::RunningNode node = node_at(port);
  node.stops_when_idle = true;
  return node;
}

std::string chosen(std::vector<daemon::RunningNode> nodes) {
  const auto node = choose_usual_node(std::move(nodes), "/home/eve/murmur");
  return node ? node->url : node.error().message.text();
}

TEST(UsualNode, IsTheOnlyOneWhateverItsPort) {
  EXPECT_EQ(chosen({node_at("8421")}), "http://127.0.0.1:8421");
  EXPECT_EQ(chosen({idle_node_at("40001")}), "http://127.0.0.1:40001");
  EXPECT_EQ(chosen({}), kDefaultNode);
}

TEST(UsualNode, IsTheDevicesNodeInItsClusterBeforeAllOthers) {
  const auto second = node_at("8421", "/home/eve/second");
  const auto device = node_at("8431", "/home/eve/./murmur");
  EXPECT_EQ(chosen({node_at("8411"), second, device, idle_node_at("8441")}), device.url);
  EXPECT_EQ(chosen({node_at("8411"), second, idle_node_at("8441")}), second.url);
  EXPECT_EQ(chosen({idle_node_at("8411"), node_at("8451")}), node_at("8451").url);
}

TEST(UsualNode, IsTheOneAtTheDefaultAddressAmongEquals) {
  EXPECT_EQ(chosen({node_at("8421"), node_at("8411")}), kDefaultNode);
  EXPECT_EQ(chosen({node_at("8421"), node_at("8431")}),
            "several nodes run on this device; choose one with --node URL: m8421 "
            "(http://127.0.0.1:8421), m8431 (http://127.0.0.1:8431)");
}

TEST(UsualNode, IsNotOneThatIsStopping) {
  auto stopping = node_at("8411", "/home/eve/murmur");
  stopping.stopping = true;
  EXPECT_EQ(chosen({stopping, idle_node_at("8421")}), "http://127.0.0.1:8421");
}

}  // namespace
}  // namespace murmur::cli
