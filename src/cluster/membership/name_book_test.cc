#include "cluster/membership/name_book.h"

#include <gtest/gtest.h>

#include <string>

#include "cluster/gossip/messages.h"

namespace murmur::membership {
namespace {

std::string key_of(char byte) { return std::string(kPublicKeyBytes, byte); }

Handover handover_at(std::string name, std::uint32_t time) {
  return {std::move(name), key_of('n'), time, "attic", std::string(gossip::kSignatureBytes, 's')};
}

TEST(NameBook, SurvivesItsTextWhateverTheNamesAre) {
  NameBook book;
  book.bind("two\nlines, and a space", key_of('a'));
  book.bind("客廳", key_of('b'));
  book.raise("客廳", 77, false);
  book.keep(handover_at("pi", 5));
  const NameBook read = NameBook::from_text(book.to_text());
  EXPECT_EQ(read.holders().size(), 2U);
  EXPECT_EQ(read.find("two\nlines, and a space")->key, key_of('a'));
  EXPECT_EQ(read.find("客廳")->incarnation, 77U);
  EXPECT_EQ(read.handovers(), book.handovers());
  EXPECT_EQ(read.changes(), 0U);
}

TEST(NameBook, LosesOnlyTheDamagedLines) {
  NameBook book;
  book.bind("attic", key_of('a'));
  const std::string line = book.to_text();
  const std::string text = "name\nname cGk= c2hvcnQ= 1\nhandover AAAA\nlater cGk=\n\xff\n" + line +
                           line.substr(0, line.size() / 2);
  EXPECT_EQ(NameBook::from_text(text).to_text(), line);
}

TEST(NameBook, AFloodOfNamesPushesOutNeitherOldOnesNorThoseInUse) {
  NameBook book;
  book.bind("old", key_of('a'));
  const auto is_in_use = [](std::string_view name) { return name == "living"; };
  for (std::size_t i = 0; i < NameBook::kNamesMax + 20; ++i) {
    const std::string number = std::to_string(i);
    book.bind(number + std::string(gossip::kNameBytesMax - number.size(), 'x'), key_of('x'),
              is_in_use);
    if (i == NameBook::kNamesMax + 10) { book.bind("living", key_of('b'), is_in_use); }
  }
  EXPECT_EQ(book.holders().size(), NameBook::kNamesMax);
  EXPECT_NE(book.find("old"), nullptr);
  EXPECT_NE(book.find("living"), nullptr);
  EXPECT_LE(book.to_text().size(), NameBook::kTextBytesMax);
}

TEST(NameBook, KeepsTheLatestHandovers) {
  NameBook book;
  for (std::uint32_t time = 1; time <= 40; ++time) {
    book.keep(handover_at("pi-" + std::to_string(time), time));
  }
  book.keep(handover_at("pi-1", 1));
  EXPECT_EQ(book.handovers().size(), NameBook::kHandoversMax);
  EXPECT_NE(book.handover_of("pi-40"), nullptr);
  EXPECT_EQ(book.handover_of("pi-1"), nullptr);
}

TEST(NameBook, ARisingIncarnationAloneIsNotWorthSaving) {
  NameBook book;
  book.bind("attic", key_of('a'));
  const std::uint64_t before = book.changes();
  book.bind("attic", key_of('a'));
  book.raise("attic", 9, false);
  EXPECT_EQ(book.changes(), before);
}

TEST(Note, ThatIsCutIsNone) {
  for (const Note& note : {Note(handover_at("pi", 5)), Note(Refusal{key_of('a'), "attic"})}) {
    const std::string bytes = encode_note(note);
    EXPECT_TRUE(decode_note(bytes));
    for (std::size_t size = 0; size < bytes.size(); ++size) {
      EXPECT_FALSE(decode_note(bytes.substr(0, size))) << size;
    }
  }
}

}  // namespace
}  // namespace murmur::membership
