#include "answers/kind/kind.h"

#include <gtest/gtest.h>

#include <initializer_list>
#include <vector>

#include "answers/votes/asked.h"
#include "base/rng.h"

namespace murmur::moa {
namespace {

void expect_kind(Wanted kind, std::initializer_list<const char*> prompts,
                 const SentenceModel& model = SentenceModel::built_in()) {
  for (const char* prompt : prompts) {
    EXPECT_EQ(to_string(asked_by(prompt, model).wanted), to_string(kind)) << prompt;
  }
}

TEST(KindOfPrompt, AShortSumIsANumberInEveryLanguage) {
  expect_kind(Wanted::Number, {"Was ist 17 mal 24?", "was ist 17 mal 24", "¿Cuánto es 17 por 24?",
                               "17乘以24等于多少？", "17かける24は？", "十七乘以二十四是多少",
                               "Сколько будет 17 на 24", "17 คูณ 24 ได้เท่าไร", "٤٢ + ١٧"});
}

TEST(KindOfPrompt, AFactIsOneInEveryLanguageAndWithoutAMark) {
  expect_kind(Wanted::Fact,
              {"Was ist die Hauptstadt von Australien?", "was ist die hauptstadt von australien",
               "台灣最高的山是哪一座？", "澳大利亚的首都是哪里", "¿Quién pintó el Guernica?",
               "オーストラリアの首都はどこ", "Где родился Пушкин?", "Ποιος έγραψε την Οδύσσεια;"});
}

TEST(KindOfPrompt, ReasonsAdviceAndTasksAreOpenInEveryLanguage) {
  expect_kind(Wanted::Anything,
              {"为什么天空是蓝色的？", "¿Cómo funciona un motor?", "Écris une lettre à ma tante.",
               "Почему небо голубое?", "Übersetze: Wie viel kostet das?", "翻译：这个多少钱？",
               "Ich habe 2 Kinder, 5 und 7 Jahre. Was können wir am Wochenende machen?"});
}

TEST(KindOfPrompt, AFollowUpOrAGreetingIsOpen) {
  expect_kind(Wanted::Anything, {"And now?", "A longer one?", "Und weiter?", "Hello!", "你好"});
}

TEST(KindOfPrompt, GreetingsAndRulesForTheAnswerChangeNoKind) {
  expect_kind(Wanted::Fact, {"Hi! What is the capital of Chad? Thanks!"});
  expect_kind(
      Wanted::Number,
      {"Was ist 17 mal 24? Antworte nur mit der Zahl.",
       "Question: Tom has 5 hats and loses 2. How many are left?\nAnswer:",
       "Solve the problem step by step.\n\nTom has 5 hats and loses 2. How many are left?"});
}

TEST(KindOfPrompt, MathsInLatexWantsANumberUnlessItWantsAProof) {
  expect_kind(Wanted::Number, {R"(Find the value of $x$ such that $\sqrt{2x+1} = 9$.)",
                               R"(Simplify $\frac{3}{4} + \frac{1}{6}$.)",
                               "Let $f(x) = x^2$. Compute\n\\[f(f(3)).\\]"});
  expect_kind(Wanted::Anything,
              {R"(Prove that $\sqrt{2}$ is irrational.)", "Explain the formula $E = mc^2$."});
}

TEST(KindOfPrompt, LabelledMaterialIsNoMultipleChoice) {
  expect_kind(Wanted::Anything, {"Translate these sentences.\na) It rains.\nb) It snows."});
  expect_kind(Wanted::Option, {"Water boils at\nA) 0\nB) 50\nC) 100\nD) 150"});
}

TEST(KindOfPrompt, SignsAloneFindSumsInALanguageThatTheModelLacks) {
  std::vector<SentenceModel> models{SentenceModel::built_in()};
  if (const auto empty = SentenceModel::from_bytes("")) { models.push_back(*empty); }
  ASSERT_EQ(models.size(), 2U);
  for (const SentenceModel& model : models) {
    expect_kind(Wanted::Number,
                {"Paljonko on 17 kertaa 24?", "לדנה יש 12 תפוחים. היא אוכלת 3. כמה נשארו?",
                 "Annának 12 almája van. Megeszik 3 darabot. Hány almája marad?"},
                model);
    expect_kind(Wanted::Anything,
                {"Miksi taivas on sininen?", "למה השמיים כחולים?", "Kirjoita 3 runoa sateesta."},
                model);
  }
}

TEST(KindOfPrompt, AnyMixtureOfSignsHasAKind) {
  const std::vector<std::string> pieces{"$", "\"", "\\[", "?",  ".", ":",  "\n",   " ",    "1",
                                        ",", "a",  "A",   "十", "ก", "α;", "\xff", "</a>", "<a>"};
  Rng rng(1);
  for (int i = 0; i < 2000; ++i) {
    std::string prompt;
    for (auto left = rng.below(12); left > 0; --left) {
      prompt += pieces[rng.below(pieces.size())];
    }
    EXPECT_EQ(wanted_by(prompt + "\n```", 0, SentenceModel::built_in()), Wanted::Anything);
    EXPECT_NO_THROW((void)wanted_by(prompt, 0, SentenceModel::built_in())) << prompt;
  }
}

TEST(SentenceModelBytes, AreWholeRowsInOrder) {
  const std::string bytes = SentenceModel::to_bytes(
      {{1, SentenceModel::Weights(kIntentCount)}, {2, SentenceModel::Weights(kIntentCount)}});
  const std::size_t half = bytes.size() / 2;
  EXPECT_TRUE(SentenceModel::from_bytes(bytes).has_value());
  EXPECT_FALSE(SentenceModel::from_bytes(bytes.substr(1)).has_value());
  EXPECT_FALSE(SentenceModel::from_bytes(bytes.substr(half) + bytes.substr(0, half)).has_value());
}

/// Returns "?" for each question, ":" for each sentence before material, and "." for the others.
std::string outline_of(std::string_view prompt) {
  std::string outline;
  for (const PromptSentence& sentence : signs_of(prompt).sentences) {
    const char statement = sentence.introduces ? ':' : '.';
    outline += sentence.has_question_mark ? '?' : statement;
  }
  return outline;
}

TEST(PromptSigns, SentencesEndInEveryScript) {
  EXPECT_EQ(outline_of("It rains. Who has a hat?"), ".?");
  EXPECT_EQ(outline_of("下雨了。谁有帽子？"), ".?");
  EXPECT_EQ(outline_of("बारिश है। टोपी किसके पास है?"), ".?");
  EXPECT_EQ(outline_of("إنها تمطر. من لديه قبعة؟"), ".?");
  EXPECT_EQ(outline_of("Βρέχει. Ποιος έχει καπέλο;"), ".?");
  EXPECT_EQ(outline_of("it rains; nobody has a hat"), ".");
  EXPECT_EQ(outline_of(" \n"), "");
}

TEST(PromptSigns, AbbreviationsQuotationsAndWrappedLinesEndNoSentence) {
  EXPECT_EQ(outline_of("Which U.S. state did Mr. Lee leave?"), "?");
  EXPECT_EQ(outline_of("Wer regierte im 19. Jahrhundert?"), "?");
  EXPECT_EQ(outline_of("Sing \"Who? Me? Yes.\" for us"), ".");
  EXPECT_EQ(outline_of("Who was the first\nto arrive?"), "?");
}

TEST(PromptSigns, AColonOrABlankLineIntroducesMaterial) {
  EXPECT_EQ(outline_of("Translate: Who is there?"), ":?");
  EXPECT_EQ(outline_of("翻译：谁在那里？"), ":?");
  EXPECT_EQ(outline_of("Shorten this.\n\nIt rains."), ":.");
  EXPECT_EQ(outline_of("Come at 9:30 to this place:"), ".");
}

TEST(PromptSigns, QuantitiesCountInAnyNumerals) {
  for (const char* two : {"1,250.5 and 3", "١٢ و ٣", "১২ আর ৩", "１２と３", "十七乘以二十四"}) {
    EXPECT_EQ(signs_of(two).numbers, 2U) << two;
  }
  EXPECT_EQ(signs_of("An mp3 of 1969").numbers, 0U);
  EXPECT_EQ(signs_of("1. Wash\n2. Dry").numbers, 0U);
  EXPECT_EQ(signs_of("这是什么，一个苹果").numbers, 0U);
  EXPECT_EQ(signs_of("Sort 52, 17, 88").numbers, 1U);
}

TEST(PromptSigns, FormulasDifferFromDatesAndPrices) {
  for (const char* formula : {"17*24", "１７×２４", "90-17", "Is 90 - 17 odd?", "Find $x^2$."}) {
    EXPECT_TRUE(signs_of(formula).has_formula) << formula;
  }
  for (const char* text : {"The war of 1914-1918", "After 9/11", "From $5 to $8", "5 $ or 8 $"}) {
    EXPECT_FALSE(signs_of(text).has_formula) << text;
  }
}

TEST(PromptSigns, CodeHasAFenceOrSeveralStatements) {
  EXPECT_TRUE(signs_of("```\nprint(1)\n```").has_code);
  EXPECT_TRUE(signs_of("a = 1;\nb = 2;").has_code);
  EXPECT_FALSE(signs_of("Ποιος;\nΠού;").has_code);
  EXPECT_FALSE(signs_of("Find the area.\n[asy]\ndraw(a);\ndraw(b);\n[/asy]").has_code);
}

TEST(PromptSigns, APageIsMeasuredInLettersAndNotInBytes) {
  std::string thai;
  std::string chinese;
  for (int i = 0; i < 1000; ++i) {
    thai += "ก";
    chinese += "字";
  }
  EXPECT_FALSE(signs_of(thai).is_document);
  EXPECT_TRUE(signs_of(chinese).is_document);
  EXPECT_TRUE(signs_of(std::string(1'000'000, 'a')).is_document);
}

TEST(PromptSigns, TaggedPartsGoUnlessNothingElseIsLeft) {
  EXPECT_EQ(without_tagged_parts("Why?<note>Who?</note>"), "Why? ");
  EXPECT_EQ(without_tagged_parts("<q>Who?</q>"), "<q>Who?</q>");
}

}  // namespace
}  // namespace murmur::moa
