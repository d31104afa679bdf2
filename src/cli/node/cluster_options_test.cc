#include "cli/node/cluster_options.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "cli/node/serve_options.h"
#include "daemon/settings/data_folder.h"

// How `serve`, `up` and `join` handle the cluster flags.
namespace murmur::cli {
namespace {

using daemon::ClusterConfig;
using daemon::NodeConfig;
using Words = std::vector<std::string>;

const Words kAddresses{"192.168.1.7", "10.8.0.2"};

std::string token(const char* four_bytes = "\xc0\xa8\x01\x14") {
  return to_text(
      gossip::JoinToken{*gossip::Key::from_bytes("0123456789abcdef"),
                        {*gossip::Endpoint::from_bytes(std::string(four_bytes, 4), 7946)}});
}

std::string config_error(const Result<NodeConfig, Stop>& config) {
  return config ? "no error" : config.error().text;
}

CommandLine with_model(CommandLine line) {
  line.insert(line.end(), {"--model", "m.gguf", "--data", "/tmp/x"});
  return line;
}

Result<NodeConfig, Stop> serve(const CommandLine& line) { return parse_serve(with_model(line)); }
Result<NodeConfig, Stop> up(const CommandLine& line, const Words& addresses = kAddresses) {
  return parse_up(with_model(line), addresses);
}
Result<NodeConfig, Stop> join(const CommandLine& line, const Words& addresses = kAddresses) {
  return parse_join(with_model(line), addresses);
}

bool contains(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

TEST(ClusterOptions, ServeGossipsOnlyWithAnAddress) {
  EXPECT_FALSE(parse_serve({"--model", "m.gguf"})->cluster.enabled);
  const auto config = serve({"--gossip", "10.0.0.7:7000", "--join-at", "attic,[fe80::1]:1",
                             "--peer-port", "0", "--profile", "edge"});
  ASSERT_TRUE(config) << config_error(config);
  EXPECT_TRUE(config->cluster.enabled);
  EXPECT_EQ(config->cluster.start, ClusterConfig::Start::Serve);
  EXPECT_EQ(config->cluster.address, "10.0.0.7");
  EXPECT_EQ(config->cluster.gossip_port, 7000);
  EXPECT_EQ(config->cluster.peer_port, 0);
  EXPECT_EQ(config->cluster.profile, "edge");
  EXPECT_EQ(config->cluster.seeds, (Words{"attic:7946", "[fe80::1]:1"}));
  EXPECT_EQ(config->cluster.data_folder, "/tmp/x");
  EXPECT_TRUE(config->cluster.encrypted);
}

TEST(ClusterOptions, FlagsThatNeedGossipSaySo) {
  for (const CommandLine& idle : std::vector<CommandLine>{{"--join-at", "attic"},
                                                          {"--no-key"},
                                                          {"--peer-port", "8412"},
                                                          {"--profile", "lan"}}) {
    CommandLine line{"--model", "m.gguf"};
    line.insert(line.end(), idle.begin(), idle.end());
    EXPECT_TRUE(
        contains(config_error(parse_serve(line)), idle.front() + " needs --gossip ADDRESS"));
  }
}

TEST(ClusterOptions, TheFirstDeviceUsesItsLikeliestAddressByDefault) {
  EXPECT_EQ(up({})->cluster.address, "192.168.1.7");
  EXPECT_FALSE(up({})->cluster.gossip_port) << "the usual one, if it is free";
  EXPECT_EQ(up({"--gossip", "10.8.0.2:0"})->cluster.address, "10.8.0.2");
  EXPECT_EQ(up({"--gossip", "10.8.0.2:0"})->cluster.gossip_port, 0);
  EXPECT_EQ(up({"--gossip", "localhost"})->cluster.address, "127.0.0.1");
  EXPECT_EQ(up({"--no-key"})->cluster.address, "127.0.0.1");
  EXPECT_FALSE(up({"--no-key"})->cluster.encrypted);
  EXPECT_TRUE(up({}, {})->cluster.is_offline());
}

TEST(ClusterOptions, TheAddressOfAnEarlierFlagIsPreferredButNotRequired) {
  const std::string data = testing::TempDir() + "murmur_last_address";
  const daemon::LastStart last{.gossip_address = "10.8.0.2"};
  ASSERT_TRUE(daemon::DataFolder::open(data).value().save_last_start(last));
  const CommandLine line{"--data", data, "--script", "s"};
  EXPECT_EQ(parse_up(line, kAddresses)->cluster.address, "10.8.0.2");
  const ClusterConfig elsewhere = parse_up(line, {"192.168.0.4"})->cluster;
  EXPECT_EQ(elsewhere.address, "192.168.0.4");
  EXPECT_EQ(elsewhere.wanted_address, "10.8.0.2");
  EXPECT_TRUE(elsewhere.follows_address);
  std::filesystem::remove_all(data);
}

TEST(ClusterOptions, AnUnusableAddressIsRefused) {
  for (const char* address : {"0.0.0.0", "[::]:1", "attic", "10.0.0.7:65536", "fe80::1%eth0"}) {
    EXPECT_TRUE(
        contains(config_error(up({"--gossip", address})), std::string("--gossip ") + address))
        << address;
  }
  EXPECT_TRUE(contains(config_error(up({"--join-at", "attic:0"})), "--join-at attic:0"));
}

TEST(ClusterOptions, ATokenBringsKeyAndSeeds) {
  const auto config = join({token(), "--join-at", "attic"});
  ASSERT_TRUE(config) << config_error(config);
  EXPECT_EQ(config->cluster.start, ClusterConfig::Start::Join);
  EXPECT_EQ(config->cluster.token->key.bytes(), "0123456789abcdef");
  EXPECT_EQ(config->cluster.seeds, (Words{"192.168.1.20:7946", "attic:7946"}));
  EXPECT_EQ(config->cluster.address, "192.168.1.7");
}

TEST(ClusterOptions, AClusterOnLoopbackIsJoinedOnLoopback) {
  EXPECT_EQ(join({token("\x7f\0\0\1")})->cluster.address, "127.0.0.1");
}

TEST(ClusterOptions, AnInvalidTokenIsOneLineThatDoesNotRepeatIt) {
  const std::string cut = token().substr(0, 30);
  const std::string error = config_error(join({cut}));
  EXPECT_TRUE(contains(error, "incomplete or mistyped")) << error;
  EXPECT_FALSE(contains(error, cut));
  EXPECT_TRUE(contains(config_error(join({token(), token()})), "one join token"));
  EXPECT_TRUE(contains(config_error(join({token(), "--no-key"})), "leave --no-key out"));
}

TEST(ClusterOptions, WithoutATokenTheDeviceHasToBeAdmitted) {
  const auto config = join({});
  ASSERT_TRUE(config);
  EXPECT_FALSE(config->cluster.token);
}

TEST(ClusterOptions, ATokenMayBeInAFile) {
  const std::string path = testing::TempDir() + "murmur_token.txt";
  std::ofstream(path) << token() << "\n";
  EXPECT_TRUE(join({"--token-file", path})->cluster.token);
  std::ofstream(path) << "hello\n";
  EXPECT_TRUE(
      contains(config_error(join({"--token-file", path})), path + ": this is not a join token"));
  std::remove(path.c_str());
  EXPECT_TRUE(contains(config_error(join({"--token-file", path})), path));
  EXPECT_TRUE(contains(config_error(join({"--token-file", path, token()})), "one join token"));
}

TEST(ClusterOptions, TheFolderIsTheUsersDefaultOne) {
  const auto config = parse_up({"--model", "m.gguf"}, kAddresses);
  ASSERT_TRUE(config) << config_error(config);
  EXPECT_TRUE(config->cluster.data_folder.ends_with("/murmur")) << config->cluster.data_folder;
}

TEST(ClusterOptions, ANodeHasTheModelOfItsLastStartOrASmallOne) {
  const std::string data = testing::TempDir() + "murmur_last_model";
  EXPECT_EQ(parse_up({"--data", data}, kAddresses)->model_path, "qwen2.5-0.5b-instruct");
  const std::string model = data + "/m.gguf";
  ASSERT_TRUE(daemon::DataFolder::open(data).value().save_last_start({"attic", 7946, model}));
  EXPECT_EQ(parse_up({"--data", data}, kAddresses)->missing_model, model);
  std::ofstream(model) << "GGUF";
  EXPECT_EQ(parse_up({"--data", data}, kAddresses)->model_path, model);
  EXPECT_EQ(parse_join({token(), "--data", data}, kAddresses)->model_path, model);
  EXPECT_EQ(parse_up({"--data", data, "--script", "s"}, kAddresses)->model_path, "");
  std::filesystem::remove_all(data);
}

TEST(ClusterOptions, TheApiKeepsItsPort) {
  const std::string data = testing::TempDir() + "murmur_last_port";
  const auto port = [&](Words more) {
    more.insert(more.end(), {"--data", data, "--script", "s"});
    return parse_up(more, kAddresses)->port;
  };
  EXPECT_EQ(port({}), 8411);
  ASSERT_TRUE(daemon::DataFolder::open(data).value().save_last_start({.api_port = 8421}));
  EXPECT_EQ(port({}), 8421);
  EXPECT_EQ(port({"--port", "8411"}), 8411);
  EXPECT_EQ(parse_serve({"--data", data, "--script", "s", "--gossip", "127.0.0.1"})->port, 8411);
  std::filesystem::remove_all(data);
}

TEST(ClusterOptions, HelpHasAnExampleOfEach) {
  for (const auto& config :
       {parse_serve({"--help"}), parse_up({"--help"}, {}), parse_join({"--help"}, {})}) {
    ASSERT_FALSE(config);
    EXPECT_EQ(config.error().exit_code, 0);
    EXPECT_TRUE(contains(config.error().text, "Example"));
    EXPECT_TRUE(contains(config.error().text, "--gossip ADDRESS[:PORT]"));
  }
}

}  // namespace
}  // namespace murmur::cli
