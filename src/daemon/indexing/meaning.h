#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "answers/language/document.h"
#include "daemon/indexing/chores.h"
#include "server/http/document_service.h"

namespace murmur::daemon {

/// Has the vectors of documents made, and compares questions with them. Used on the node's thread.
class Meaning {
 public:
  using Compared = http::DocumentService::Compared;

  /// `chores` must outlive it.
  Meaning(const boost::asio::any_io_executor& executor, Chores& chores)
      : chores_(chores),
        timer_(executor) {}

  /// See http::DocumentService::compare().
  [[nodiscard]] std::unique_ptr<http::DocumentService::Pending> compare(
      std::vector<document::Named> files, std::string question, bool may_share,
      std::function<void(Compared)> done);

 private:
  struct Comparison;
  class Ticket;
  /// A document that lacks vectors, and the devices that may make them, the weakest first.
  struct Wanting {
    std::weak_ptr<const document::Document> document;
    std::shared_ptr<const std::vector<Worker>> workers;
  };

  void begin(const std::vector<document::Named>& files,
             const std::shared_ptr<Comparison>& comparison, std::vector<Worker> workers);
  void embed_question(const std::shared_ptr<Comparison>& comparison, std::vector<Worker> workers);
  void go_on();
  void start_batch(const document::DocumentPtr& document, const Worker& worker);
  [[nodiscard]] bool is_resting(const Worker& worker) const;
  static void conclude(Comparison& comparison);

  Chores& chores_;
  boost::asio::steady_timer timer_;
  std::list<Wanting> wanting_;  // those of the newest question first
  std::vector<std::weak_ptr<Comparison>> waiting_;
  std::set<std::string> busy_;                           // workers, by name
  std::map<std::string, net::Clock::time_point> rests_;  // until when one that failed is left alone
};

}  // namespace murmur::daemon
