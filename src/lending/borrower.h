#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "lending/bulk_stream.h"
#include "lending/lease_messages.h"

namespace murmur::lending {

class BulkNetwork;

/// A worker that runs for this node on a lender. It lives on the node's thread, and must not
/// outlive the BulkNetwork.
class Lease {
 public:
  struct State;
  explicit Lease(std::shared_ptr<State> state) : state_(std::move(state)) {}
  /// Gives the memory back. The loss is not reported after that.
  ~Lease();
  Lease(const Lease&) = delete;
  Lease& operator=(const Lease&) = delete;

  /// Returns the path of a Unix socket that leads to the worker. It takes one connection. When
  /// that ends, the lease is lost; when the lease is lost, that connection is closed.
  [[nodiscard]] const std::string& socket_path() const;

 private:
  std::shared_ptr<State> state_;
};

/// The head's side of lending. Call it on the node's thread, where its results arrive, too. Each
/// error is a sentence that names the lender.
class Borrower {
 public:
  /// Returns whether a lease was lost because the head's own engine closed its connection.
  [[nodiscard]] static bool is_own_fault(const Sentence& why);

  /// Called once, unless the lease was destroyed before. It may destroy the lease. The call is
  /// posted before the engine's connection closes.
  using OnLoss = std::function<void(const Sentence& why)>;

  /// `executor` is that of the node's thread. `network` must outlive the borrower.
  Borrower(boost::asio::any_io_executor executor, BulkNetwork& network)
      : executor_(std::move(executor)),
        network_(network) {}

  /// Asks all these members at once, and returns their answers in the same order. A member that
  /// lends nothing now, or whose worker has another protocol, gives an error.
  [[nodiscard]] boost::asio::awaitable<std::vector<Result<Offer>>> ask(std::vector<Member> members);
  /// Takes a lease. It replaces one that this node still has from the same member.
  [[nodiscard]] boost::asio::awaitable<Result<std::unique_ptr<Lease>>> take(Member member,
                                                                            LeaseTerms terms,
                                                                            OnLoss on_loss);

 private:
  boost::asio::any_io_executor executor_;
  BulkNetwork& network_;
};

}  // namespace murmur::lending
