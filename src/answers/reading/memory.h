#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "base/ids.h"
#include "base/time.h"

namespace murmur::moa {

/// How a model's odds for "Yes" tell a text with an answer from one without.
struct Judging {
  bool is_able = false;
  double margin = 0;  ///< the difference of the log-odds
  double middle = 0;  ///< the log-odds that lie between the two
};
/// The results of a model's probes (readers.h). Empty: it has not been probed for that.
struct Aptitude {
  std::optional<Judging> judging;
  std::optional<bool> notes;  ///< it finds what it is asked for in a text
  /// It also understands a request in another language, and lists nothing if there is nothing. No
  /// model reads a list again, so each mistake would reach the client.
  std::optional<bool> lists;
  std::optional<bool> queries;  ///< it writes queries on a table
  Instant rests_until = {};     ///< it let a probe's time pass, and gets no other until then
};

/// All that a node keeps from one question about documents to the next. It holds no text.
class ReadingMemory {
 public:
  struct LastRead {
    NodeId node;
    std::uint64_t order = 0;  ///< greater: more recent
  };

  /// Notes that this node has read the text with this key, and so probably has it cached.
  void read(std::uint64_t key, NodeId node);
  [[nodiscard]] std::optional<LastRead> last_read(std::uint64_t key) const;

  /// `model` is a Member::model.
  void probed(const std::string& model, Aptitude aptitude);
  [[nodiscard]] Aptitude aptitude_of(const std::string& model) const;

 private:
  std::map<std::uint64_t, LastRead> reads_;
  std::map<std::uint64_t, std::uint64_t> keys_;  // of reads_, by their order
  std::uint64_t count_ = 0;
  std::map<std::string, Aptitude> aptitudes_;
};

}  // namespace murmur::moa
