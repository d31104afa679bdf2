#include "base/text_encoding.h"

#include <gtest/gtest.h>
#include <unicode/unistr.h>

#include <string>

#include "base/text_decoder.h"

namespace murmur {
namespace {

std::string saved_as(const std::string& text, const char* encoding) {
  const icu::UnicodeString wide = icu::UnicodeString::fromUTF8(text);
  std::string bytes(4 * text.size(), '\0');
  bytes.resize(static_cast<std::size_t>(wide.extract(
      0, wide.length(), bytes.data(), static_cast<std::uint32_t>(bytes.size()), encoding)));
  return bytes;
}

std::string read_by_guess(const std::string& bytes) {
  const auto text = decode_text(bytes, Alphabet::Unicode, guess_encoding(bytes));
  return text ? *text : text.error().message.text();
}

TEST(GuessEncoding, ShortAndLongFilesReadAsTheyWereWritten) {
  for (const auto& [line, encoding] :
       {std::pair{"Die Miete für März ist überwiesen.\n", "windows-1252"},
        {"Nájemné za březen už je zaplaceno, děkuji.\n", "windows-1250"},
        {"Proszę zapłacić czynsz za październik.\n", "windows-1250"},
        {"Аренда за март уже оплачена.\n", "windows-1251"},
        {"每个月的房租怎么这么贵？\n", "gbk"},
        {"這個月的房租已經付清了。\n", "big5"},
        {"三月の家賃はもう払いました。\n", "shift_jis"},
        {"Čaj und 茶\n", "utf-8"}}) {
    std::string text;
    for (const int lines : {1, 5000}) {
      for (int i = 0; i < lines; ++i) { text += line; }
      EXPECT_TRUE(read_by_guess(saved_as(text, encoding)) == text) << line << lines;
    }
  }
}

TEST(GuessEncoding, OneForeignSignInABanksFileIsEnough) {
  for (const char* payee : {"Fee 3 €", "€5 coupon", "Müller", "Gebühr", "Café", "McDonald’s",
                            "Ibáñez", "D’Angelo", "Sœur, 3 €"}) {
    for (const int rows : {1, 20'000}) {
      std::string text = "Date;Payee;Amount\n";
      for (int i = 0; i < rows; ++i) { text += "2026-03-10;Shell 4411;-61,20\n"; }
      text += "2026-03-11;" + std::string(payee) + ";-12,50\n";
      EXPECT_TRUE(read_by_guess(saved_as(text, "windows-1252")) == text) << payee << rows;
    }
  }
}

TEST(GuessEncoding, FewKindsOfLettersAreEnoughIfTheyAreMany) {
  std::string text;
  for (int i = 0; i < 20; ++i) { text += "Czynsz za październik został już zapłacony.\n"; }
  EXPECT_EQ(guess_encoding(saved_as(text, "windows-1250")), "windows-1250");
}

TEST(GuessEncoding, AFaultDoesNotMakeUtf8AnotherEncoding) {
  EXPECT_EQ(guess_encoding("Grüße aus Köln\nSchöne Tage, für alle\nschön \xC3"), "");
}

}  // namespace
}  // namespace murmur
