#include "node/states/catalogue.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <vector>

#include "base/rng.h"

namespace murmur::states {
namespace {

constexpr std::uint64_t kTokenBytes = 80'000;  // as Granite 2B's
constexpr std::uint64_t kGigabyte = 1'000'000'000;

Tokens followed_by(Tokens tokens, std::size_t count, Rng& rng) {
  while (count-- > 0) { tokens.push_back(static_cast<std::int32_t>(rng.below(50'000))); }
  return tokens;
}

/// An engine with one slot, which does with the catalogue what apps/engine/states does.
class Device {
 public:
  Device(std::uint64_t memory_bytes, bool has_disk, bool has_checkpoints = false)
      : catalogue(memory_bytes, has_disk),
        has_checkpoints_(has_checkpoints) {}

  /// Returns the tokens that it had to read. `chat` gets the answer.
  std::size_t answer(Tokens& chat, std::size_t answer_tokens, bool is_background = false) {
    const Summary request{.tokens = chat,
                          .question_end = chat.size() - 3,
                          .label = {.is_background = is_background},
                          .used_at_s = ++now_s_};
    std::size_t present = slot_.usable_for(request);
    if (const std::optional<Id> best = catalogue.best_for(request, present)) {
      present = catalogue.entries().at(*best).usable_for(request);
      std::ignore = catalogue.use(*best, request);
    }
    if (catalogue.is_worth_saving(slot_, request)) {
      ++copies;
      carry_out(catalogue.add(++last_id_, slot_));
    }
    slot_ = request;
    slot_.tokens = chat = followed_by(chat, answer_tokens, rng_);
    slot_.bytes = chat.size() * kTokenBytes;
    if (has_checkpoints_) { slot_.checkpoints.emplace(); }
    for (std::size_t at = 512; has_checkpoints_ && at < chat.size(); at += 512) {
      slot_.checkpoints->push_back(at);
    }
    return request.tokens.size() - present;
  }

  void carry_out(const Catalogue::Orders& orders) {
    for (const Id id : orders.to_write) {
      EXPECT_FALSE(catalogue.entries().at(id).label.is_background);
      written.push_back(id);
    }
  }

  [[nodiscard]] std::set<Id> persons_in_memory() const {
    std::set<Id> ids;
    for (const auto& [id, it] : catalogue.entries()) {
      if (!it.label.is_background && !it.is_on_disk) { ids.insert(id); }
    }
    return ids;
  }
  [[nodiscard]] bool has_person_in_slot() const { return !slot_.label.is_background; }

  Catalogue catalogue;
  int copies = 0;
  std::vector<Id> written;

 private:
  bool has_checkpoints_;
  Summary slot_;
  Rng rng_{7};
  Id last_id_ = 0;
  std::int64_t now_s_ = 0;
};

TEST(Catalogue, AHouseholdReadsOnlyWhatIsNewBesideBatchesAndTheExam) {
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    SCOPED_TRACE(seed);
    Rng rng(seed);
    const bool has_checkpoints = seed % 2 == 0;
    const bool has_disk = seed % 5 != 0;
    const std::uint64_t memory = has_disk ? rng.below(2 * kGigabyte) : 5 * kGigabyte;
    Device device(memory, has_disk, has_checkpoints);
    const Tokens system = followed_by({}, 1000, rng);
    const Tokens instructions = followed_by({}, 300, rng);
    std::vector<Tokens> chats{system, system, system, {}, {}};
    std::vector<bool> has_begun(chats.size());
    for (int step = 0; step < 100; ++step) {
      if (const std::size_t who = rng.below(2 * chats.size()); who < chats.size()) {
        const std::size_t question = has_begun[who] ? 10 + rng.below(50) : 600;
        chats[who] = followed_by(chats[who], question, rng);
        const std::size_t read = device.answer(chats[who], 20 + rng.below(200));
        if (has_begun[who]) { ASSERT_LE(read, question + kSlackTokens); }
        has_begun[who] = true;
      } else {
        const bool is_after_background = !device.has_person_in_slot();
        const std::set<Id> before = device.persons_in_memory();
        Tokens line =
            followed_by(who % 2 == 0 ? instructions : Tokens(), 10 + rng.below(9000), rng);
        device.answer(line, 30, true);
        if (is_after_background) { ASSERT_EQ(device.persons_in_memory(), before); }
      }
      ASSERT_LE(device.catalogue.bytes_in_memory(), memory);
    }
    EXPECT_TRUE(has_disk || device.written.empty());
    const auto is_persons = [](const auto& it) { return !it.second.label.is_background; };
    EXPECT_LE(std::ranges::count_if(device.catalogue.entries(), is_persons), 10)
        << "for each chat, one in memory and one on the disk";
  }
}

TEST(Catalogue, OneChatIsNeverCopiedEvenIfItsTemplateDropsTheThoughts) {
  Rng rng(1);
  Device device(kGigabyte, true);
  Tokens chat = followed_by({}, 2000, rng);
  for (int turn = 0; turn < 5; ++turn) {
    const std::size_t question_end = chat.size() - 3;
    device.answer(chat, 800);
    chat.resize(question_end);
    chat = followed_by(chat, 100, rng);
  }
  EXPECT_EQ(device.copies, 0);
}

TEST(Catalogue, TwoChatsTakeTurnsWithoutTheDiskIfOneFitsTheMemory) {
  Rng rng(2);
  Device device(3000 * kTokenBytes, true);
  std::vector<Tokens> chats{followed_by({}, 2000, rng), followed_by({}, 2000, rng)};
  for (std::size_t turn = 0; turn < 10; ++turn) {
    Tokens& chat = chats[turn % 2] = followed_by(chats[turn % 2], 20, rng);
    EXPECT_EQ(device.answer(chat, 50), turn < 2 ? 2020U : 20U);
  }
  EXPECT_TRUE(device.written.empty());
  device.carry_out(device.catalogue.evict_all());
  EXPECT_EQ(device.written.size(), 1U);
}

TEST(Catalogue, AChatsFileStaysUntilItsLaterTurnIsWritten) {
  Rng rng(5);
  Device device(kGigabyte, true);
  std::vector<Tokens> chats{followed_by({}, 2000, rng), followed_by({}, 2000, rng)};
  for (Tokens& chat : chats) { device.answer(chat, 50); }
  device.carry_out(device.catalogue.evict_all());
  for (Tokens& chat : chats) { device.answer(chat = followed_by(chat, 20, rng), 50); }
  EXPECT_TRUE(device.catalogue.entries().contains(device.written.at(0)));
  device.carry_out(device.catalogue.evict_all());
  EXPECT_FALSE(device.catalogue.entries().contains(device.written.at(0)));
  EXPECT_EQ(device.written.size(), 2U);
}

TEST(Catalogue, AnOpinionOnAChatDoesNotTakeItOver) {
  Rng rng(3);
  Device device(kGigabyte, false);
  Tokens chat = followed_by({}, 2000, rng);
  device.answer(chat, 50);
  Tokens opinion = chat = followed_by(chat, 20, rng);
  EXPECT_EQ(device.answer(opinion, 5, true), 20U);
  EXPECT_EQ(device.persons_in_memory().size(), 1U);
}

TEST(Catalogue, NothingIsCopiedWhereReadingIsQuicker) {
  Rng rng(4);
  Tokens chat = followed_by({}, 4000, rng);
  Tokens other = followed_by({}, 100, rng);
  Device over_wifi(kGigabyte, true);
  over_wifi.catalogue.speeds = {.token_s = 0.005, .slot_bytes_per_s = 1e7};
  over_wifi.answer(chat, 10);
  over_wifi.answer(other, 10);
  EXPECT_EQ(over_wifi.copies, 0);

  Device with_card(0, true);
  with_card.answer(chat, 10);
  with_card.answer(other, 10);
  EXPECT_EQ(with_card.written.size(), 1U);
  with_card.catalogue.speeds = {.token_s = 0.0002, .disk_bytes_per_s = 1e8};
  EXPECT_EQ(with_card.answer(chat, 10), 4020U);
}

TEST(Catalogue, ARecurrentStateGoesBackOnlyToACheckpoint) {
  const Summary state{.tokens = Tokens(1200, 5), .checkpoints = {{512, 1024}}};
  EXPECT_EQ(state.usable(1200), 1200U);
  EXPECT_EQ(state.usable(1199), 1024U);
  EXPECT_EQ(state.usable(511), 0U);
  EXPECT_EQ(state.usable_for({.tokens = Tokens(1200, 5)}), 1024U) << "the last token is read";
  EXPECT_EQ(state.usable_for({.tokens = Tokens(1300, 5), .label = {.is_guessers = true}}), 0U);
}

}  // namespace
}  // namespace murmur::states
