#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "lab/eval/dataset.h"
#include "lab/eval/journal.h"
#include "lab/eval/setting.h"
#include "lab/intervals/interval.h"

namespace murmur::eval {

/// The design of an evaluation.
struct Design {
  std::vector<Setting> settings;
  std::vector<std::string> models;  ///< by node
  std::uint32_t repeats = 1;
  std::vector<std::string> hashes = {};    ///< of the models' files, by node; may be empty
  std::set<std::string> aggregators = {};  ///< hashes of those trained to join proposals
  std::uint64_t seed = 0;
  std::string hardware = {};                             ///< of the machine on which the models run
  std::map<std::string, std::uint64_t> parameters = {};  ///< of the models, by hash

  [[nodiscard]] std::string hash_of(std::size_t node) const {
    return node < hashes.size() ? hashes[node] : "";
  }
};

/// How many of the answers that can be judged were right.
struct Rating {
  std::optional<Interval> accuracy;  ///< empty if no answer can be judged
  std::map<std::string, double> by_skill;
};

/// One node's own model alone, for every question.
struct MemberSummary {
  std::string node;  ///< "node-1", ...
  std::string model;
  std::string hash;                  ///< of its file; empty: not known
  std::optional<Interval> accuracy;  ///< as in Rating
  std::map<std::string, double> by_skill;
};

/// One setting, with the questions distributed over the nodes in turn.
struct SettingSummary {
  Setting setting;
  std::string asked;  ///< the node that was asked all questions; empty: each one some of them
  std::optional<Interval> accuracy;  ///< as in Rating
  std::map<std::string, double> by_skill;
  std::optional<Interval> over_best_member;  ///< paired difference to the best single member
  std::map<std::string, Interval> over_best_by_skill;  ///< to the best one in each skill
  std::optional<Interval> over_first;                  ///< paired difference to the first setting
  /// The accuracy of a plain vote among answers of the best member, if that is asked as often as
  /// this setting asked all members; empty if there are too few answers of this member.
  std::optional<Interval> best_asked_as_often;
  std::map<std::string, std::uint64_t> paths;  ///< number of answers by path
  std::uint64_t failed = 0;   ///< questions without an answer, which count as wrong
  double latency_mean_s = 0;  ///< 0: not known
  /// The mean number of generations that wait in a node's queue, over all nodes and over the time
  /// in which a node has a question of its own, which is one at a time. By Little's law this is the
  /// sum of all waiting times divided by the sum of all latencies.
  double queue_mean = 0;
  std::uint64_t texts = 0;   ///< generated on all nodes
  std::uint64_t tokens = 0;  ///< of these texts
  std::uint64_t sure = 0;    ///< answers whose vote was sure; counted only in a replay
  std::uint64_t sure_right = 0;
  std::uint64_t bytes = 0;  ///< between nodes
  std::uint64_t missing_proposals = 0;
};

struct Summary {
  std::uint64_t questions = 0;
  std::uint32_t repeats = 1;
  std::vector<MemberSummary> members;
  std::optional<std::size_t> best_member;
  Rating any_right;   ///< if the best answer of all members was chosen: the ceiling
  Rating plain_vote;  ///< the answer that most members gave, ties at random
  std::vector<SettingSummary> settings;
  std::vector<Setting> also_recorded;  ///< further settings with trials in the journal
  std::uint64_t seed = 0;
  std::string hardware;      ///< on which the models answered; empty: not known
  std::uint64_t graded = 0;  ///< questions that count in the accuracies
  /// Real nodes are asked these too, so they are among `questions`. A replay leaves them out.
  std::vector<Ungraded> ungraded;
};

/// Chooses the origin of each question: the questions of each skill go to the nodes in turn, and
/// each skill and each repeat begins with another node. So no skill and no model has a fixed
/// origin.
class Origins {
 public:
  Origins(const std::vector<Question>& questions, std::size_t nodes);
  [[nodiscard]] std::uint32_t of(std::size_t question, std::uint32_t repeat) const {
    return static_cast<std::uint32_t>((places_[question] + repeat) % nodes_);
  }

 private:
  std::size_t nodes_;
  std::vector<std::size_t> places_;
};

/// Requires a trial of every question for each node alone, and for each setting at its origin.
[[nodiscard]] Summary summarise(const Design& design, const std::vector<Question>& questions,
                                const Journal& journal);

}  // namespace murmur::eval
