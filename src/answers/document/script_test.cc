#include "answers/document/script.h"

#include <gtest/gtest.h>

namespace murmur::document {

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
