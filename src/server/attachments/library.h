#pragma once

#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "answers/language/document.h"
#include "api/attachments/file_parts.h"
#include "server/http/document_service.h"
#include "server/http/route_family.h"
#include "server/jobs/job_service.h"

namespace murmur::http {

/// Named collections of documents, which the store keeps (docs/api/documents.md). All of a node's
/// servers for users share one.
class Libraries final : public RouteFamily {
 public:
  static constexpr std::size_t kFilesMax = 5000;
  static constexpr std::uint64_t kTokensMax = 25'000'000;

  /// `jobs` must outlive it and all documents that it has opened.
  explicit Libraries(JobService& jobs) : jobs_(jobs) {}

  [[nodiscard]] bool takes(const Request& request) const override;
  [[nodiscard]] asio::awaitable<bool> answer(Request request, Connection& connection) override;

  /// Sets AttachedFile::library for each file whose id names one. Returns the error for the client.
  [[nodiscard]] asio::awaitable<std::optional<Response>> open_named(
      std::vector<openai::AttachedFile>& files, const Request& request, Connection& connection);

 private:
  /// A library in memory.
  struct Opened {
    std::string owner;
    std::string name;
    std::map<std::string, document::DocumentPtr> files = {};
    std::int64_t changed_at = 0;
    bool is_complete = false;  ///< otherwise the store has more after the last of `files`
  };
  using OpenedPtr = std::shared_ptr<Opened>;

  [[nodiscard]] asio::awaitable<Result<OpenedPtr, Response>> open(std::string owner,
                                                                  std::string name,
                                                                  Connection& connection);
  [[nodiscard]] asio::awaitable<Response> put(Request request, Connection& connection);
  [[nodiscard]] asio::awaitable<Response> remove(std::string owner, std::string name,
                                                 std::string file, Connection& connection);
  /// Has this device alone make the vectors that a library still lacks.
  void stop_sharing(const std::string& owner, const std::string& name,
                    DocumentService& service) const;
  void hold(Opened& library, const std::string& file, const std::string& stamp,
            document::DocumentPtr document);

  JobService& jobs_;
  std::list<OpenedPtr> opened_;  // the most recently used first
};

}  // namespace murmur::http
