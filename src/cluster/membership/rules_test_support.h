#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cluster/membership/cluster_test_support.h"

namespace murmur::membership {

/// One node whose input comes from the test alone.
class Rules : public testing::Test {
 protected:
  Membership started(const Config& config) {
    return Membership({config, "me", endpoint(1), meta_of(signer_), 5, 7, &signer_}, pool_);
  }

  /// Returns what the node of this name says of itself. The fixture keeps its texts.
  gossip::Alive alive(std::uint32_t incarnation, std::string_view name, std::uint16_t address,
                      std::string model = {}) {
    Checksums signer(name);
    const Stamp stamp{incarnation, endpoint(address)};
    const std::string& kept_name = texts_.emplace_back(name);
    texts_.push_back(encode_node_meta(name, meta_of(signer, std::move(model)), signer, stamp));
    return {incarnation, kept_name, stamp.endpoint, texts_.back(), {}};
  }
  gossip::Dead goodbye(std::uint32_t incarnation, std::string_view name) {
    texts_.push_back(Checksums(name).sign(goodbye_text(name, incarnation)));
    return {incarnation, name, name, texts_.back()};
  }
  /// Suspects alice, and waits until she has failed.
  void lose_alice() {
    hear(gossip::Suspect{incarnation(), "alice", "bob"});
    pass(lan().suspicion_mult * lan().probe_interval);
  }
  [[nodiscard]] std::string model_of(std::string_view name) {
    return core_.find(name)->record->signed_meta(signer_)->meta.model;
  }

  void hear(const gossip::Message& message) { hear(std::vector{message}); }
  void hear(const std::vector<gossip::Message>& messages) {
    tell(DatagramHeard{endpoint(2), messages});
  }
  void tell(const Input& input) {
    out_.clear();
    core_.step(now_, input, out_);
    core_.check_invariants();
  }
  /// Makes alice a member, and waits until there is no more news about her.
  void know_alice(std::uint32_t incarnation = 3) {
    hear(alive(incarnation, "alice", 2));
    while (core_.rumours() > 0) { pass(lan().gossip_interval); }
  }
  void pass(Duration time) {
    const Instant end = now_ + time;
    out_.clear();
    while (core_.next_deadline() <= end) {
      now_ = std::max(now_, core_.next_deadline());
      core_.step(now_, DeadlineReached{}, out_);
    }
    now_ = end;
  }

  /// Leaves pings unanswered until alice is probed by a stream. Returns that call.
  StreamId next_probe_by_stream() {
    for (;;) {
      pass(1ms);
      for (const Action& action : out_.actions) {
        const auto* call = std::get_if<Call>(&action);
        if (call != nullptr && call->timeout < lan().stream_timeout) { return call->call; }
      }
    }
  }

  [[nodiscard]] std::optional<NodeState> state(std::string_view name = "alice") const {
    const Member* member = core_.find(name);
    return member == nullptr ? std::nullopt : std::optional(member->state);
  }
  [[nodiscard]] std::uint32_t incarnation(std::string_view name = "alice") const {
    return core_.find(name)->incarnation;
  }
  [[nodiscard]] bool told(MemberChanged::What what) const {
    return std::any_of(out_.notices.begin(), out_.notices.end(), [what](const Notice& notice) {
      const auto* changed = std::get_if<MemberChanged>(&notice);
      return changed != nullptr && changed->what == what;
    });
  }
  template <class News>
  [[nodiscard]] bool told() const {
    return std::any_of(out_.notices.begin(), out_.notices.end(),
                       [](const Notice& notice) { return std::holds_alternative<News>(notice); });
  }

  std::deque<std::string> texts_;
  Checksums signer_{"me"};
  RecordPool pool_;
  Effects out_;
  Membership core_ = started(lan());
  Instant now_;
};

}  // namespace murmur::membership
