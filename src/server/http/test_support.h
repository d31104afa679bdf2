#pragma once

#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "server/http/server.h"

// Shared by the tests of this module: a node that the test controls, and a client that sees the raw
// bytes.
namespace murmur::http::testing {

namespace asio = boost::asio;

/// Accepts every request and answers nothing, until the test uses `sink`.
class FakeService final : public NodeService {
 public:
  RequestId submit_prompt(prompt::ChatGeneration asked, moa::Plan by_plan, ReplySink& to) override;
  RequestId submit_plain(prompt::PlainGeneration plain, ReplySink& sink) override;
  RequestId submit_proposal(wire::Propose propose, ReplySink& sink) override;
  void abandon(RequestId request) override { abandoned.push_back(request); }
  void judge(RunId run, std::optional<bool> is_right,
             std::function<void(std::optional<Failure>)> done) override {
    verdicts.emplace_back(run, is_right);
    done(std::nullopt);
  }
  [[nodiscard]] Status status() const override { return current; }
  [[nodiscard]] std::string metrics() const override { return current_metrics; }
  [[nodiscard]] wire::Load load() const override { return current_load; }
  [[nodiscard]] moa::Plan default_plan() const override { return plan; }
  void query(std::string path, std::shared_ptr<const std::string> body,
             std::function<void(std::variant<openai::EngineReply, Failure>)> done) override {
    queried_path = std::move(path);
    queried_body = std::move(body);
    querying = std::move(done);
  }

  Status current{.node = "n1",
                 .local_model = "tiny",
                 .engine_ready = true,
                 .peers_up = {"n2"},
                 .peers_down = {"n3"}};
  wire::Load current_load;
  std::string current_metrics = "# nothing\n";
  moa::Plan plan;
  /// If set, called from inside submit_*.
  std::function<void(ReplySink&)> at_once;

  // The latest arguments of each call.
  prompt::ChatGeneration chat;
  moa::Plan asked_plan;
  prompt::PlainGeneration plain;
  std::string queried_path;
  std::shared_ptr<const std::string> queried_body;  ///< null: a GET
  wire::Propose propose;
  ReplySink* sink = nullptr;
  std::size_t prompts = 0;
  std::size_t plains = 0;
  std::size_t proposals = 0;
  std::vector<RequestId> abandoned;
  std::vector<std::pair<RunId, std::optional<bool>>> verdicts;
  std::function<void(std::variant<openai::EngineReply, Failure>)> querying;

 private:
  RequestId take(ReplySink& from);
  IdSequence<RequestId> ids_;
};

/// Remembers the latest arguments of each call, and ends an operation only when the test does.
class FakeCluster final : public ClusterService {
 public:
  [[nodiscard]] ClusterView view() const override { return current; }
  void leave(std::function<void(Result<void>)> done) override { leaving = std::move(done); }
  void list_keys(std::function<void(Result<KeyListing>)> done) override {
    listing = std::move(done);
  }
  void rotate_key(std::function<void(Result<KeyRotation>)> done) override {
    rotating = std::move(done);
  }
  [[nodiscard]] Result<std::string> admit(std::string_view digits) override {
    admitted = digits;
    return admission;
  }
  void remove_member(std::string name, std::function<void(Result<Removal>)> done) override {
    removed = std::move(name);
    removing = std::move(done);
  }
  [[nodiscard]] Result<void> take_new_key(const NewKey& order) override {
    new_key = order;
    return {};
  }
  void rename(const Renaming& wish,
              std::function<void(Result<Renaming, RenameRefusal>)> done) override {
    new_name = wish;
    done(renamed);
  }
  [[nodiscard]] Result<void> take_new_name(const Renaming& order) override {
    new_name = order;
    return {};
  }

  Renaming new_name;
  Result<Renaming, RenameRefusal> renamed{Renaming{}};
  ClusterView current;
  std::function<void(Result<void>)> leaving;
  std::function<void(Result<KeyListing>)> listing;
  std::function<void(Result<KeyRotation>)> rotating;
  std::string admitted;  ///< the digits
  Result<std::string> admission{boost::system::in_place_value, "pi"};
  std::string removed;
  std::function<void(Result<Removal>)> removing;
  NewKey new_key;
};

/// Remembers what it was asked for.
class FakeDevice final : public DeviceService {
 public:
  [[nodiscard]] ModelsView models() override { return view; }
  [[nodiscard]] Result<void> pull_model(const std::string& name) override {
    pulled = name;
    return {};
  }
  void stop_pull() override { pulled.clear(); }
  void use_model(const std::string& name, std::function<void(Result<void>)> done) override {
    used = name;
    using_model = std::move(done);
  }
  [[nodiscard]] Result<void> lend(std::uint64_t bytes) override {
    lent = bytes;
    return {};
  }
  [[nodiscard]] Result<std::string> open_to_phones() override {
    link = "http://10.0.0.7:8411/#key=secret";
    return Result<std::string>(boost::system::in_place_value, link);
  }
  [[nodiscard]] Result<std::string> renew_phone_link() override {
    link = "http://10.0.0.7:8411/#key=new";
    return Result<std::string>(boost::system::in_place_value, link);
  }
  [[nodiscard]] std::string phone_link() const override { return link; }
  [[nodiscard]] Result<void> close_to_phones() override {
    link.clear();
    return {};
  }

  ModelsView view;
  std::string pulled;
  std::string used;
  std::uint64_t lent = 0;
  std::function<void(Result<void>)> using_model;
  std::string link;
};

/// A response as it arrived.
struct Seen {
  unsigned status = 0;
  std::string head;
  std::map<std::string, std::string> headers;  ///< names in lower case
  std::string body;                            ///< without chunks
  std::size_t bytes = 0;                       ///< head and body as they were on the network
};
inline boost::json::value json_of(const Seen& seen) { return boost::json::parse(seen.body); }
/// Returns the code of the error in the answer.
inline std::string code_of(const Seen& seen) {
  return std::string(json_of(seen).at("error").at("code").as_string());
}

/// A raw client on the test's own io_context; the server runs while the client waits.
class Client {
 public:
  /// `from` is an address of this machine, such as any in 127.0.0.0/8.
  Client(asio::io_context& io, std::uint16_t port, const char* from = "127.0.0.1");

  void send(std::string_view bytes);
  /// Sends like send(), but gives up when the server stops reading.
  std::size_t send_some(std::string_view bytes);
  /// Returns everything up to and including `needle`, and keeps what follows. Empty if it does not
  /// come.
  std::string read_until(std::string_view needle);
  /// Reads one whole response.
  Seen read_response(bool to_head_request = false);
  /// Returns whether there is unread data.
  bool has_received() { return read_more() || !received_.empty(); }
  /// Returns whether the server closes the connection soon.
  bool sees_close();
  void half_close() { socket_.shutdown(asio::ip::tcp::socket::shutdown_send); }
  void close() { socket_.close(); }
  /// For options that keep the kernel from storing much of the server's output.
  asio::ip::tcp::socket& socket() { return socket_; }

 private:
  bool read_more();
  std::string take(std::size_t bytes);
  std::string read_chunked(std::size_t& bytes);

  asio::io_context& io_;
  asio::ip::tcp::socket socket_;
  std::string received_;
  bool closed_ = false;
};

/// A server in front of the fake node, with limits and timings that are short enough for tests.
class ServerTest : public ::testing::Test {
 protected:
  ServerTest();
  ~ServerTest() override;

  /// Starts the server with `config_` and `limits_`; tests call it first.
  void serve();
  Client connect(const char* from = "127.0.0.1") { return Client(io_, server_->port(), from); }
  /// Runs the server until `is_so` returns true; returns false if it never does.
  bool eventually(const std::function<bool()>& is_so);

  asio::io_context io_;
  FakeService service_;
  FakeCluster cluster_;
  FakeDevice device_;
  ServerConfig config_;
  Limits limits_;
  std::unique_ptr<Server> server_;
};

/// Runs the server until `is_so` returns true, for a few seconds at most.
bool run_until(asio::io_context& io, const std::function<bool()>& is_so);

[[nodiscard]] std::string get(std::string_view path);
/// A POST without a body to `path`, with these header lines ("A: b\r\n").
[[nodiscard]] std::string post_nothing(std::string_view path, std::string_view headers);
/// A POST of `body` to the chat endpoint, with further header lines ("A: b\r\n").
[[nodiscard]] std::string post(std::string_view body, std::string_view headers = "");
[[nodiscard]] std::string post_to(std::string_view path, std::string_view body,
                                  std::string_view headers = "");
/// A chat body; `more` is put in after the messages (",\"stream\":true").
[[nodiscard]] std::string chat(std::string_view model, std::string_view more = "");

inline constexpr std::string_view kProposeHeaders =
    "Murmur-Run: 00000000000000ab\r\nMurmur-Layer: 2\r\nMurmur-Time-Left-Ms: 60000\r\n"
    "Murmur-Protocol: 1\r\n";

}  // namespace murmur::http::testing
