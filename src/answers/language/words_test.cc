#include "answers/language/words.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "base/rng.h"

namespace murmur::document {
namespace {

using Texts = std::vector<std::string>;

Texts texts_at(std::string_view text, const std::vector<Span>& spans) {
  Texts texts;
  for (const Span span : spans) { texts.emplace_back(span.in(text)); }
  return texts;
}
Texts sentences(std::string_view text) { return texts_at(text, sentences_in(text)); }

TEST(Atoms, AreTheSameWithAndWithoutICU) {
  const Texts signs{"a", "B", "ü", "Ж", "1", "7",  "0", ".", ".", ",",  ";",
                    "'", ":", "_", "-", " ", "\n", "€", "$", "/", "\"", "–"};
  Rng rng(1);
  for (int round = 0; round < 20'000; ++round) {
    std::string text;
    for (int i = 0; i < 10; ++i) { text += signs[rng.below(signs.size())]; }
    std::vector<Span> by_icu = atoms_in(text + " 字");
    by_icu.pop_back();
    ASSERT_EQ(texts_at(text, atoms_in(text)), texts_at(text, by_icu)) << text;
  }
}

TEST(Sentences, EndAtTheStopsOfAnyScript) {
  EXPECT_EQ(sentences("Es regnet. Wirklich?  Ja!"), (Texts{"Es regnet.", "Wirklich?", "Ja!"}));
  EXPECT_EQ(sentences("今天下雨。真的吗？"), (Texts{"今天下雨。", "真的吗？"}));
  EXPECT_EQ(sentences("वह आया। वह गया।"), (Texts{"वह आया।", "वह गया।"}));
  EXPECT_EQ(sentences(" \n"), Texts{});
  EXPECT_EQ(sentences(""), Texts{});
}

TEST(Sentences, GoOnAfterInitialsAndWrappedLines) {
  EXPECT_EQ(sentences("Dr. F. W. Berg came. He\nleft.\nNext row"),
            (Texts{"Dr. F. W. Berg came.", "He\nleft.", "Next row"}));
}

TEST(Words, AreFoundWithoutSpaces) {
  const std::string_view thai = "ฉันกินข้าว";
  EXPECT_EQ(texts_at(thai, words_in(thai)), (Texts{"ฉัน", "กิน", "ข้าว"}));
}

TEST(Terms, IgnoreCaseWidthAndEndings) {
  EXPECT_EQ(terms_in("STRASSE Ｔｏｋｙｏ running fees"), terms_in("Straße tokyo runniest fee"));
  EXPECT_EQ(terms_in("1042,2024;x self.max_size l'eau"),
            terms_in("1042 2024 x self max size l eau"));
  EXPECT_EQ(terms_in("3.14").size(), 1U);
  EXPECT_NE(terms_in("1234567"), terms_in("1234568"));
}

TEST(Terms, MatchAChineseNameInAnySentence) {
  const std::vector<Term> sentence = terms_in("他在南京市长江大桥上");
  for (const Term term : terms_in("长江")) { EXPECT_EQ(std::ranges::count(sentence, term), 1); }
}

}  // namespace

TEST(Script, IsThatOfTheLetters) {
  EXPECT_EQ(script_of("Wie groß ist Köln?"), Script::Latin);
  EXPECT_EQ(script_of("台灣最高的山是哪一座？"), Script::Chinese);
  EXPECT_EQ(script_of("日本最高峰の名前は？"), Script::Japanese);
  EXPECT_EQ(script_of("한국의 수도는 어디입니까?"), Script::Korean);
  EXPECT_EQ(script_of("Сколько будет 17 + 4?"), Script::Cyrillic);
  EXPECT_EQ(script_of("เมืองหลวงของไทยคืออะไร"), Script::Thai);
  EXPECT_EQ(script_of("Ποια είναι η πρωτεύουσα;"), Script::Other);
}

TEST(Script, LatinNamesDoNotHideAnotherScript) {
  EXPECT_EQ(script_of("Python 的 dictionary 是什麼？"), Script::Chinese);
}

TEST(Script, SymbolsAndQuotedWordsDoNotChangeIt) {
  EXPECT_EQ(script_of("2 π r = ?"), Script::Latin);
  EXPECT_EQ(script_of("How do people in Taiwan pronounce the word 玉山 today?"), Script::Latin);
  EXPECT_EQ(script_of("17 × 24"), Script::Latin);
  EXPECT_EQ(script_of(""), Script::Latin);
}

}  // namespace murmur::document
