#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "answers/trust/vote.h"
#include "answers/votes/final_answer.h"
#include "answers/votes/option_form.h"
#include "answers/votes/plain_text.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

using AnswerTexts = std::vector<std::string_view>;

Asked asked_in_any_language(Wanted wanted, std::string_view question, bool yes_or_no = false) {
  return {wanted, words_of(plain(question)), listed_options(plain(question)), yes_or_no,
          document::script_of(question)};
}

void expect_read(const Asked& asked, std::string_view form, const AnswerTexts& texts) {
  for (const std::string_view text : texts) { EXPECT_EQ(final_answer(text, asked), form) << text; }
}

void expect_number(std::string_view question, std::string_view form, const AnswerTexts& texts) {
  expect_read(asked_in_any_language(Wanted::Number, question), form, texts);
}

void expect_option(std::string_view question, std::string_view form, const AnswerTexts& texts) {
  expect_read(asked_in_any_language(Wanted::Option, question), form, texts);
}

/// Returns a letter for each text of a vote. Texts that agree have the same; "-": it has no answer.
std::string camps(std::string_view question, const AnswerTexts& texts,
                  Wanted wanted = Wanted::Fact) {
  std::vector<std::string> seen;
  std::string letters;
  for (const std::string& answer : final_answers(texts, asked_in_any_language(wanted, question))) {
    if (!answer.empty() && std::ranges::count(seen, answer) == 0) { seen.push_back(answer); }
    const auto camp = std::ranges::find(seen, answer) - seen.begin();
    letters += answer.empty() ? '-' : static_cast<char>('a' + camp);
  }
  return letters;
}

TEST(AnyScript, SignsBecomeThoseOfAscii) {
  EXPECT_EQ(plain("选Ｂ，共１８元。"), "选 b, 共 18 元.");
  EXPECT_EQ(plain("¿«GRÖSSE» oder „Größe“?"), "grösse oder grösse?");
  EXPECT_EQ(plain("٣٫٥ ४०८ ๑๒ ₹5 –7"), "3.5 408 12 5 -7");
  EXPECT_EQ(plain("2² 10⁻³ 2⅛ H₂O"), "2^2 10^-3 2 1/8 h2o");
}

TEST(AnyScript, ANumberMayTouchItsWords) {
  expect_number("17乘以24等于多少？", "408",
                {"答案是408。", "17乘以24等于４０８。", "17×24=408，所以答案是408。", "共408元",
                 "答案是408，因为17乘以24就是这个数。"});
  expect_number("17かける24はいくつですか？", "408", {"408個です", "17かける24は408です。"});
  expect_number("17 곱하기 24는 얼마입니까?", "408", {"17 곱하기 24는 408입니다."});
  expect_number("17 คูณ 24 เท่ากับเท่าไร", "408", {"17 คูณ 24 เท่ากับ408", "คำตอบคือ ๔๐๘"});
  expect_number("كم يساوي ١٧ ضرب ٢٤؟", "408", {"١٧ ضرب ٢٤ يساوي ٤٠٨.", "الناتج هو 408"});
  expect_number("17 गुणा 24 कितना होता है?", "408", {"17 गुणा 24 बराबर ४०८ होता है।"});
}

TEST(AnyScript, HanNumeralsAreNumbers) {
  for (const auto& [text, form] : std::vector<std::pair<std::string_view, std::string_view>>{
           {"四百零八", "408"},
           {"两千", "2000"},
           {"两千五", "2500"},
           {"十二", "12"},
           {"3万5千", "35000"},
           {"1.2亿", "120000000"},
           {"一亿两千万", "120000000"},
           {"三分之一", "1/3"},
           {"百分之二十五", "25"},
           {"肆佰零捌", "408"},
           {"三点五", "3.5"},
           {"一九四五", "1945"},
           {"一萬零五十", "10050"},
           {"负五", "-5"},
           {"零下5度", "-5"},
           {"5千克", "5"},
           {"他们一起一共买了十二个。", "12"},
           {"一个三角形有三条边。", "3"},
           {"答案是一。", "1"},
           {"一共有八只。", "8"},
           {"第三天卖了两个。", "2"}}) {
    expect_number("有多少？", form, {text});
  }
  expect_number("いくつですか？", "408", {"四百八です。"});
  expect_number("いくつですか？", "1/3", {"3分の1です。"});
  expect_number("얼마입니까?", "35000", {"3만 5천 원입니다."});
  EXPECT_EQ(camps("有多少？", {"我们一起算一下，一共有很多个，十分难数。"}, Wanted::Number), "-");
}

TEST(AnyScript, NumbersMayBeSpelledOut) {
  expect_number("Wie viele Beine hat eine Spinne?", "8", {"Eine Spinne hat acht Beine."});
  expect_number("¿Cuántos dientes tiene un adulto?", "32", {"Un adulto tiene treinta y dos."});
  expect_number("Combien d'heures a un jour ?", "24", {"Un jour a vingt-quatre heures."});
  expect_number("Сколько ног у паука?", "8", {"У паука восемь ног."});
  expect_number("แมงมุมมีกี่ขา", "8", {"แมงมุมมีแปดขา"});
  expect_number("Wie viele Einwohner hat es?", "2500000", {"Etwa 2,5 Millionen.", "2,5 Mio."});
  expect_number("How many bones are there?", "206", {"There are two hundred and six."});
  expect_number("¿Cuánto cuesta?", "120000", {"Cuesta ciento veinte mil euros."});
  expect_number("¿Cuántos juegan?", "11", {"Juegan once."});
  EXPECT_NE(final_answer("It blooms once.", asked_in_any_language(Wanted::Number, "How often?")),
            "11");
}

TEST(AnyScript, DecimalsAndThousandsHaveManySigns) {
  expect_number("Wie viel kostet es?", "3.5",
                {"3,5", "3.5", "Es kostet 3,50 €.", "\\boxed{3{,}5}"});
  expect_number("Combien ?", "1200.5", {"1.200,50", "1 200,50 €", "1'200.50", "1,200.50"});
  expect_number("Wie viel?", "70000", {"70.000 €", "70 000", "70,000", "Also 1,5 * x = 70.000"});
  expect_number("कितना?", "1234567", {"12,34,567"});
  expect_number("How much is it?", "3.125", {"3.125"});
  expect_number("是多少？", "3.125", {"3.125"});
  expect_number("Wie viel sind 2,5 mal 0,5?", "1.25", {"1,250"});
  expect_number("Wie viel sind 2,5 mal 500?", "1250", {"1.250"});
  expect_number("How many bottles?", "3", {"3 200 ml bottles"});
  expect_number("Welcher Punkt?", "(3,5)", {"\\boxed{(3,5)}", "\\boxed{\\left(3, 5\\right)}"});
}

TEST(AnyScript, TheOtherAnswersSettleAnAmbiguousNumeral) {
  EXPECT_EQ(camps("Wie viel?", {"1.250 Euro", "1250", "1.251"}, Wanted::Number), "aab");
  EXPECT_EQ(camps("Wie viel?", {"3,125", "3.1250", "3"}, Wanted::Number), "aab");
  EXPECT_EQ(camps("How much?", {"3.125", "3125"}, Wanted::Number), "ab");
}

TEST(AnyScript, AReasonedTextEndsWithItsNumber) {
  expect_number("Wie viele Stifte sind in 3 Kisten mit je 4 Stiften?", "12",
                {"Wir rechnen 3 * 4 = 12.\n\nEs sind also 12 Stifte in den 3 Kisten.",
                 "3 * 4 = 12\n\nIch hoffe, das hilft dir weiter!",
                 "Es sind **12 Stifte**.\n\nJede Kiste hat 4, zwei haben 8.",
                 "**Schritt 1:** Zähle.\n\nAntwort:\n12", "Zwei Kisten haben 8, alle zusammen 12.",
                 "Wir zählen.\nEs sind 12 Stifte (2 Kisten haben 8)."});
  expect_number("3个盒子各有4支笔，一共有多少支？", "12",
                {"首先，3 × 4 = 12（支）。\n答：3个盒子一共有12支笔。", "3×4=12\n希望对你有帮助！",
                 "每盒4支。\n所以一共有十二支。", "4 + 4 = 8\n答案：十二支"});
  expect_number("Sie hat 16 Eier, isst 7 und verkauft den Rest zu je 2 Euro. Was verdient sie?",
                "18",
                {"Die Antwort ist 18.\n\nErklärung: Es bleiben 16 - 7 = 9 Eier.",
                 "16 - 7 = 9\n9 * 2 = 18\nSie verdient 18 Euro mit 9 Eiern.",
                 "16 - 7 = 9\nMit 9 Eiern verdient sie 18 Euro.",
                 "9 * 2 = 18\nSie verdient 18 Euro.\n\nBei Fragen helfe ich gern."});
  expect_number("一共有多少元？", "130000",
                {"一共有 \\(\\boxed{13}\\) 万元。", "答案：**13**万元"});
  expect_number("Wie viele Knochen sind es?", "206", {"Gern! Es sind 206 Knochen, bei Babys 300."});
  expect_number("In welchem Jahr endete der Krieg?", "1945", {"Er endete am 8. Mai 1945."});
  expect_number("¿En qué año terminó?", "1945", {"Terminó el 8 de mayo de 1945."});
  expect_number("战争是哪一年结束的？", "1945", {"战争于1945年9月2日结束。"});
  expect_number("第2次大戦は何年に終わった？", "1945", {"1945年9月2日です。"});
}

TEST(AnyScript, AnEquationIsMoreThanItsRightSide) {
  expect_number("Find the line through (-2, -2) with slope -3/4.", "3x+4y+14=0",
                {"\\boxed{3x+4y+14=0}", "The answer is 3x + 4y + 14 = 0."});
  expect_number("Find a + b.", "7", {"\\boxed{a+b=7}", "x = 7", "2 x 3 + 1 = 7", "3 + 4 = 7"});
}

TEST(AnyScript, ASentenceThatDiscussesOptionsEndsWithItsChoice) {
  expect_option("哪个是水果？\nA. 土豆\nB. 白菜\nC. 苹果", "c", {"选项A错误，选项B错误，故选C。"});
  expect_option("Which is a fruit? A) potato B) cabbage C) apple", "c",
                {"Option A is wrong, option B is wrong, so choose C.", "It is (C), not A, not B."});
}

TEST(AnyScript, AnOptionIsReadByItsShape) {
  expect_option("哪颗行星最大？\nA、火星\nB、木星\nC、金星", "b",
                {"Ｂ", "（B）", "选B", "答案：B", "B、木星", "最大的行星是木星。", "不是A，是B。",
                 "A. 火星很小。\nB. 木星很大。\n所以选B。", "正确答案是B。火星和金星都小得多。",
                 "答案是B。\nA. 火星很小。\nC. 金星也很小。"});
  expect_option("最大の惑星は？ Ａ．火星 Ｂ．木星 Ｃ．金星", "b", {"正解はBです。", "木星です。"});
  expect_option("Welcher ist am größten? A) Mars B) Jupiter C) Venus", "b",
                {"Die richtige Antwort ist B.", "B ist richtig.", "Es ist (B), nicht (A).",
                 "Richtig ist **B**, denn A und C sind klein."});
  expect_option("¿Cuál es mayor? A) Marte B) Júpiter C) Venus", "b",
                {"A mi juicio es la B.", "Es Jupiter."});
  expect_option("Какая планета больше?\nА) Марс\nБ) Венера\nВ) Юпитер", "c",
                {"В", "Ответ: В", "в) Юпитер", "В нашей системе это Юпитер."});
  expect_option("Какая планета больше? A) Марс B) Юпитер C) Венера", "b", {"Ответ: В"});
  expect_option("ดาวใดใหญ่ที่สุด\nก. อังคาร\nข. พฤหัสบดี\nค. ศุกร์", "b", {"ข", "ตอบ ข. พฤหัสบดี"});
  EXPECT_TRUE(listed_options(plain("A、B、C三人各有多少钱？")).empty());
  EXPECT_TRUE(listed_options(plain("Let a, b, c, and d be odd.")).empty());
}

TEST(AnyScript, SentencesAgreeOnTheirFact) {
  EXPECT_EQ(camps("澳大利亚的首都是哪里？",
                  {"澳大利亚的首都是堪培拉。", "堪培拉", "堪培拉是澳大利亚的首都。",
                   "澳大利亚的首都是悉尼。", "澳大利亞的首都是**堪培拉**。"}),
            "aaaba");
  EXPECT_EQ(camps("《红楼梦》是谁写的？",
                  {"曹雪芹", "《红楼梦》的作者是曹雪芹。", "《红楼梦》是清代文学家曹雪芹的著作。",
                   "《红楼梦》的作者是罗贯中。"}),
            "aaab");
  EXPECT_EQ(camps("誰發現了萬有引力？", {"牛顿", "是由艾萨克·牛顿发现的。",
                                         "是物理學家牛頓發現的。", "是物理学家胡克发现的。"}),
            "aaab");
  EXPECT_EQ(camps("オーストラリアの首都は？",
                  {"オーストラリアの首都はキャンベラです。", "キャンベラ", "シドニーです。"}),
            "aab");
  EXPECT_EQ(camps("Wie heißt die Hauptstadt Australiens?",
                  {"Die Hauptstadt von Australien ist Canberra.", "Canberra",
                   "Canberra ist die Hauptstadt.", "Die Hauptstadt von Australien ist Sydney.",
                   "Sydney ist es wohl kaum.\nAntwort: Canberra"}),
            "aaaba");
  EXPECT_EQ(
      camps("¿Quién escribió el Quijote?", {"Fue escrito por Miguel de Cervantes en 1605.",
                                            "El autor es Cervantes.", "El autor es Lope de Vega."}),
      "aab");
  EXPECT_EQ(camps("Кто написал «Войну и мир»?",
                  {"Лев Толстой", "«Война и мир» написана Толстым.", "Её написал Чехов."}),
            "aab");
  EXPECT_EQ(camps("호주의 수도는 어디입니까?",
                  {"호주의 수도는 캔버라입니다.", "캔버라", "호주의 수도는 시드니입니다."}),
            "aab");
  EXPECT_EQ(camps("เมืองหลวงของออสเตรเลียคืออะไร",  // the dictionary splits it
                  {"คือแคนเบอร์รา", "แคนเบอร์รา", "เมืองหลวงคือซิดนีย์"}),
            "aab");
  EXPECT_EQ(camps("ما هي عاصمة مصر؟", {"عاصمة مصر هي القاهرة.", "القاهرة", "عاصمة مصر هي دمشق."}),
            "aab");
  EXPECT_EQ(camps("भारत की राजधानी क्या है?",
                  {"भारत की राजधानी नई दिल्ली है।", "दिल्ली", "भारत की राजधानी मुंबई है।"}),
            "aab");
}

TEST(AnyScript, SharedFillersMakeNoAgreement) {
  const std::vector<AnswerTexts> pairs{
      {"Was ist die Hauptstadt?", "Natürlich! Die Hauptstadt ist Bern.",
       "Natürlich! Die Hauptstadt ist Genf."},
      {"Was ist die Hauptstadt?", "Bern", "Die Hauptstadt ist nicht Bern."},
      {"Wer schrieb Hamlet?", "Goethe schrieb das Drama.", "Kleist schrieb das Drama."},
      {"Wer schrieb Hamlet?", "Der Autor ist unbekannt.", "Der Autor ist Goethe."},
      {"Wie sieht Blut aus?", "Es hat die Farbe rot.", "Es hat die Farbe blau."},
      {"Wo liegt Lille?", "Es liegt nördlich von Paris.", "Es liegt südlich von Paris."},
      {"Was ist größer, Mars oder Venus?", "Der Mars ist der größere Planet.",
       "Venus ist der größere Planet."},
      {"¿Cuál es la capital de México?", "Es la Ciudad de México.", "Es Ciudad Juárez."},
      {"Где это?", "Нигер", "Нигерия"},
      {"首都是哪里？", "好的，首都是北京。", "好的，首都是南京。"},
      {"澳大利亚的首都是哪里？", "关于澳大利亚的首都，答案是悉尼。",
       "关于澳大利亚的首都，答案是堪培拉。"},
      {"澳大利亚的首都是哪里？", "抱歉，我不知道。", "抱歉，我无法回答。"},
      {"哪个国家？", "印度", "印度尼西亚"},
      {"在哪里？", "罗马", "在罗马尼亚。"},
      {"在哪里？", "巴西", "在巴西利亚。"},
      {"どの国ですか？", "インド", "インドネシアです。"},
      {"火星和金星哪个大？", "火星比金星大。", "金星比火星大。"},
      {"赤い果物は？", "答えはりんごです。", "答えはいちごです。"},
      {"어느 나라입니까?", "인도입니다.", "인도네시아입니다."},
      {"Welche Sprache ist es?", "C++", "C#"}};
  for (const AnswerTexts& pair : pairs) {
    EXPECT_NE(camps(pair[0], {pair[1], pair[2]}), "aa") << pair[1];
  }
}

TEST(AnyScript, YesAndNoAreTheFirstWord) {
  const Asked asked = asked_in_any_language(Wanted::Option, "鲸鱼会游泳吗？", true);
  expect_read(asked, "yes",
              {"Ja, das stimmt.", "Sí.", "Oui, bien sûr.", "Да, это так.", "是的，它会。", "会。",
               "はい、そうです。", "네, 맞습니다.", "ใช่ วาฬว่ายน้ำได้", "نعم، هذا صحيح."});
  expect_read(asked, "no",
              {"Nein. Das stimmt nicht.", "Non", "Нет, это не так.", "不是。", "不会，它不会。",
               "いいえ、違います。", "ไม่ใช่", "नहीं, ऐसा नहीं है।"});
  expect_read(asked, "no", {"鲸鱼不会游泳。"});
  expect_read(asked, "yes", {"鲸鱼会游泳。", "Ja das stimmt"});
  expect_read(asked, "kyllä", {"Kyllä, se on totta."});
}

TEST(AnyScript, ACutOrBrokenTextGivesValidAnswers) {
  const std::string text =
      "答案：**3万5千**（Б）。1.200,5 ½ สาม\xff\xe4 Ciudad de México.\nОтвет: \\boxed{四百}";
  for (const Wanted wanted : kKinds) {
    const Asked asked = asked_in_any_language(wanted, "哪个？ А) 一 Б) 二 В) 三");
    for (std::size_t cut = 0; cut <= text.size(); ++cut) {
      const std::string_view all = text;
      for (const std::string& answer :
           final_answers(AnswerTexts{all.substr(0, cut), all.substr(cut)}, asked)) {
        EXPECT_TRUE(is_valid_utf8(answer)) << cut;
      }
    }
  }
}

}  // namespace
}  // namespace murmur::moa
