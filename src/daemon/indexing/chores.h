#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "daemon/indexing/extraction.h"
#include "daemon/lending/node_lending.h"
#include "engine/reranker.h"

namespace murmur::daemon {

/// Work on documents that needs no language model (docs/dev/peer_protocol.md).
struct Chore {
  enum class Kind {
    Offer,    ///< say what the device can do
    Words,    ///< recognise the text of a picture; `detail` is the likely language
    Vectors,  ///< embed texts that each end in NUL; `detail` is the model
  };
  Kind kind = Kind::Offer;
  std::string detail = {};
  std::shared_ptr<const std::string> bytes = std::make_shared<const std::string>();
};

/// A device that does chores.
struct Worker {
  std::string name;
  std::optional<lending::Member> member = {};  ///< empty: this device
  std::uint64_t parameters = 0;                ///< of its language model
  std::uint32_t pages = 0;    ///< that it recognises at once; 0: it lacks Tesseract
  std::string embedder = {};  ///< the name and size of its embedding model; empty: it has none
};

/// Does chores, and has members do them. Used on the node's thread. No callback is called from
/// within the call that gave it, nor after this object's end.
class Chores {
 public:
  using Done = std::function<void(Result<std::string>)>;

  struct Device {
    std::string name;
    std::uint32_t threads = 0;             ///< 0: all cores
    engine::Reranker* embedder = nullptr;  ///< set if `embedder_path` can return one
    std::function<std::string()> embedder_path = [] { return std::string(); };
    std::function<std::uint64_t()> parameters = [] { return std::uint64_t{0}; };
    std::function<bool()> is_generating = [] { return false; };
  };

  Chores(boost::asio::any_io_executor executor, Device device);
  Chores(const Chores&) = delete;
  Chores& operator=(const Chores&) = delete;

  /// Joins a cluster, in which it `works_for_others` or only asks them. `lending` must outlive it.
  void join(NodeLending& lending, bool works_for_others);

  [[nodiscard]] const Device& device() const { return device_; }
  [[nodiscard]] Worker own() const;
  /// Returns whether some member that may see this node's documents has, or may have, an embedder.
  [[nodiscard]] bool may_find_embedder() const;
  /// Gives this device and, if it `may_share`, those members; the smallest language model first.
  /// Unless it `is_fresh`, their last offers may count.
  void find_workers(bool may_share, bool is_fresh, std::function<void(std::vector<Worker>)> done);
  void run(const Worker& worker, Chore chore, Done done);

 private:
  struct Offer {
    Worker worker;
    net::Clock::time_point until;
  };

  void perform(const Chore& chore, const Done& done);
  void embed(const Chore& chore, const Done& done);
  [[nodiscard]] std::vector<LivingMember> audience() const;
  [[nodiscard]] const Worker* offer_of(const LivingMember& member) const;

  boost::asio::any_io_executor executor_;
  Device device_;
  NodeLending* lending_ = nullptr;
  std::map<std::string, Offer> offers_;  // by fingerprint
  std::map<std::uint64_t, std::unique_ptr<Extraction>> children_;
  std::map<std::uint64_t, Done> calls_;  // to members; only their numbers leave this thread
  std::uint64_t count_ = 0;
  std::shared_ptr<Chores*> self_ = std::make_shared<Chores*>(this);
};

}  // namespace murmur::daemon
