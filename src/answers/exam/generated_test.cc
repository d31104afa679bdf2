#include "answers/exam/generated.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "answers/exam/table.h"

namespace murmur::moa::exam {
namespace {

using document::Script;

std::vector<ExamQuestion> paper_of(Topic topic, std::uint64_t seed = 7) {
  const ExamQuestions questions = generated_questions(seed);
  std::vector<ExamQuestion> paper;
  for (std::uint32_t number = 0; number < 2 * kExamQuestionsMax; ++number) {
    std::optional<ExamQuestion> question = questions(topic, number);
    if (!question) { break; }
    paper.push_back(std::move(*question));
  }
  return paper;
}

const std::map<Topic, std::vector<ExamQuestion>>& all_papers() {
  static const auto kPapers = [] {
    std::map<Topic, std::vector<ExamQuestion>> papers;
    for (const Script script : document::kScripts) {
      for (const Wanted kind : kKinds) { papers[{kind, script}] = paper_of({kind, script}); }
    }
    return papers;
  }();
  return kPapers;
}

std::set<char> blanks_in(std::string_view text) {
  std::set<char> blanks;
  for (std::size_t at = text.find('{'); at != text.npos; at = text.find('{', at + 1)) {
    blanks.insert(text[at + 1]);
  }
  return blanks;
}

std::vector<int> integers_in(std::string text) {
  std::ranges::replace_if(
      text, [](char c) { return c < '0' || c > '9'; }, ' ');
  std::vector<int> numbers;
  for (const std::string_view digits : parts_between(text, ' ')) {
    numbers.push_back(std::stoi(std::string(digits)));
  }
  return numbers;
}

/// Takes the numbers of a story in their order, and says whether x solves it.
using Solves = bool (*)(const std::vector<int>& n, int x);

/// The deep stories, by words that only they have. These count or substitute, unlike the recipes.
const std::map<std::string, Solves>& deep_stories() {
  using Numbers = const std::vector<int>&;
  static const std::map<std::string, Solves> kStories{
      {"theatre",
       [](Numbers n, int x) { return x % n[3] == 0 && (n[0] - x / n[3]) * n[2] + x == n[1]; }},
      {"plums",
       [](Numbers n, int x) {
         return n[0] * (100 - n[3]) * (3 * n[4] + n[5]) == 400 * (x + n[0] * n[1] + n[2]);
       }},
      {"coat", [](Numbers n, int x) { return (x - x / 3 - n[0]) * 3 == n[1] * 4; }},
      {"niece",
       [](Numbers n, int x) {
         const int niece = (x - 2 * n[3]) / (n[0] + 1);
         return n[0] * niece + n[1] == n[2] * (niece + n[1]);
       }},
      {"truck", [](Numbers n, int x) { return 60 * x * (n[2] - n[0]) == n[1] * n[0] * n[2]; }},
      {"marbles",
       [](Numbers n, int x) {
         return x + 2 * n[4] == n[0] * (n[3] - n[1]) / (n[1] + n[2] + n[3]);
       }},
      {"whole numbers",
       [](Numbers n, int x) {
         for (int i = n[0]; i <= n[1]; ++i) { x -= (i % n[2] == 0) != (i % n[3] == 0) ? 1 : 0; }
         return x == 0;
       }},
      {"wall",
       [](Numbers n, int x) {
         int work = 0;
         for (int day = 0; day < x; ++day) {
           work += n[0] - (day >= n[2] ? n[3] : 0) + (day >= n[2] + n[4] ? n[5] : 0);
         }
         return work == n[0] * n[1];
       }},
      {"brine",
       [](Numbers n, int x) {
         return 3 * n[0] * n[1] + 4 * n[2] * n[3] == n[4] * (3 * n[0] + 4 * (n[2] + x));
       }},
      {"remainder",
       [](Numbers n, int x) {
         int least = n[0] + 1;
         while (least % n[2] != n[1] || least % n[4] != n[3] || least % n[6] != n[5]) { ++least; }
         return least == x;
       }},
      {"hall",
       [](Numbers n, int x) {
         for (int row = 0; row < n[0]; ++row) { x -= (n[1] + row * n[2]) * n[row < n[4] ? 3 : 5]; }
         return x == 0;
       }},
      {"coins", [](Numbers n, int x) {
         const int tens = (x + n[7]) / (1 + 2 * n[4]);
         return 10 * tens + 2 * n[4] * tens + 5 * (n[4] * tens - n[7]) == n[3];
       }}};
  return kStories;
}

TEST(ExamQuestions, EachTopicHasAFullPaperWithoutRepeatsOrNone) {
  const std::set complete{Script::Latin, Script::Chinese, Script::Japanese, Script::Cyrillic};
  for (const auto& [topic, paper] : all_papers()) {
    const bool needs_tables = topic.kind == Wanted::Fact || topic.kind == Wanted::Option;
    const bool exists =
        needs_tables ? complete.contains(topic.script) : topic.script != Script::Other;
    std::set<std::string> different;
    for (const ExamQuestion& question : paper) {
      // Other orders of the same options would be no new question.
      different.insert(question.prompt.substr(0, question.prompt.find("\nA) ")));
      EXPECT_EQ(document::script_of(question.prompt), topic.script) << question.prompt;
    }
    EXPECT_EQ(different.size(), paper.size());
    EXPECT_EQ(paper.size(), exists ? kExamQuestionsMax : 0)
        << to_string(topic.script) << ", " << in_words(topic.kind);
  }
}

TEST(ExamQuestions, TheSeedAloneDecides) {
  for (const Wanted kind : kKinds) {
    const std::vector<ExamQuestion>& first = all_papers().at({kind});
    const std::vector<ExamQuestion> other = paper_of({kind}, 8);
    std::size_t same = 0;
    for (std::uint32_t number = kExamQuestionsMax; number-- > 0;) {
      EXPECT_EQ(generated_questions(7)({kind}, number)->prompt, first[number].prompt);
      same += other[number].prompt == first[number].prompt ? 1U : 0U;
    }
    EXPECT_LT(same, 8U) << in_words(kind);
  }
}

TEST(ExamQuestions, TheKeyPasses) {
  for (const auto& [topic, paper] : all_papers()) {
    for (const ExamQuestion& question : paper) {
      EXPECT_TRUE(question.is_right(question.key)) << question.prompt;
      EXPECT_TRUE(question.is_right("<think>Hm, 1 or 2?</think>\n**" + question.key + "**"))
          << question.prompt;
    }
  }
}

TEST(ExamQuestions, SilenceEchoesAndLoopsFail) {
  for (const auto& [topic, paper] : all_papers()) {
    for (const ExamQuestion& question : paper) {
      std::string loop;
      for (int i = 0; i < 40; ++i) { loop += question.key + ". "; }
      for (const std::string& text : {std::string(), question.prompt, loop, std::string("\xff\xc3"),
                                      "<think>" + question.key}) {
        EXPECT_FALSE(question.is_right(text)) << question.prompt << "\n-> " << text;
      }
    }
  }
}

TEST(ExamQuestions, OtherKeysFailAloneAndInAListWithTheRightOne) {
  for (const auto& [topic, paper] : all_papers()) {
    if (topic.kind == Wanted::Anything) { continue; }  // see the next test
    for (std::size_t i = 0; i + 3 < paper.size(); ++i) {
      const ExamQuestion& question = paper[i];
      std::string rest;
      for (std::size_t j = i + 1; j <= i + 3; ++j) {
        const bool is_same = paper[j].key == question.key;
        EXPECT_EQ(question.is_right(paper[j].key), is_same) << question.prompt << paper[j].key;
        rest += ", " + paper[j].key;
      }
      EXPECT_FALSE(question.is_right(question.key + rest)) << question.prompt << rest;
      EXPECT_FALSE(question.is_right(rest.substr(2) + ", " + question.key)) << question.prompt;
    }
  }
}

TEST(ExamQuestions, OneNumberOfAParagraphIsRight) {
  for (const ExamQuestion& question : all_papers().at({Wanted::Anything, Script::Korean})) {
    std::string all;
    for (const int number : integers_in(question.prompt)) {
      const std::string text = std::to_string(number);
      EXPECT_EQ(question.is_right(text), text == question.key) << question.prompt;
      all += text + " ";
    }
    EXPECT_FALSE(question.is_right(all));
  }
}

TEST(ExamQuestions, AfterASwapTheOtherTeamsCodeIsRight) {
  for (const ExamQuestion& question : paragraph_deck({kEnglish, kExamLevels, 3})) {
    const std::string& text = question.prompt;
    const auto word_after = [&](const std::string& words) {
      const std::size_t begin = text.find(words) + words.size();
      return text.substr(begin, text.find_first_of(" .'", begin) - begin);
    };
    const std::string partner = word_after("written, ");
    EXPECT_EQ(word_after("in which "), word_after(partner + " and "));
    const std::string room = word_after(word_after(partner + " is in team ") + " meets in room ");
    EXPECT_EQ(question.key, word_after("of room " + room + " is "));
  }
}

TEST(ExamQuestions, FormatsAndParagraphsTakeTurnsAtEachLevel) {
  const std::vector<ExamQuestion>& paper = all_papers().at({Wanted::Anything});
  const auto is_format = [&](std::size_t i) { return paper[i].prompt.ends_with("nothing else."); };
  for (std::size_t i = 0; i + kExamLevels < paper.size(); ++i) {
    EXPECT_NE(is_format(i), is_format(i + kExamLevels));
    EXPECT_EQ(is_format(i) == is_format(i + 1), i % kExamLevels == kExamLevels - 1);
  }
}

TEST(ExamQuestions, AFavouriteLetterScoresByChance) {
  const std::vector<ExamQuestion>& paper = all_papers().at({Wanted::Option});
  for (const std::string_view letter : {"A", "B", "C", "D"}) {
    const auto score = [&](std::ptrdiff_t count) {
      return std::count_if(paper.begin(), paper.begin() + count,
                           [&](const ExamQuestion& it) { return it.is_right(letter); });
    };
    EXPECT_LE(score(6), 2);
    EXPECT_EQ(score(24), 6);
    EXPECT_EQ(score(72), 18);
  }
}

TEST(ExamQuestions, TheKeysOfDeepStoriesSolveThem) {
  std::set<std::string> seen;
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    const auto level = static_cast<std::uint32_t>(5 + seed % 2);
    for (const ExamQuestion& question : number_deck({kEnglish, level, seed})) {
      for (const auto& [words, solves] : deep_stories()) {
        if (question.prompt.find(words) == std::string::npos) { continue; }
        EXPECT_TRUE(solves(integers_in(question.prompt), std::stoi(question.key)))
            << question.prompt;
        seen.insert(words);
      }
    }
  }
  EXPECT_EQ(seen.size(), deep_stories().size());
}

TEST(ExamQuestions, TranslationsHaveTheBlanksOfTheEnglishTexts) {
  for (const Language* language :
       {&kChinese, &kJapanese, &kKorean, &kRussian, &kArabic, &kHindi, &kThai}) {
    for (const auto table : {&Language::stories, &Language::formats, &Language::paragraphs}) {
      const std::vector<Row> english = rows_of(kEnglish.*table);
      for (const Row& row : rows_of(language->*table)) {
        EXPECT_EQ(blanks_in(row.at(1)), blanks_in(text_named(row[0], english))) << row[1];
      }
    }
    EXPECT_EQ(rows_of(language->paragraphs).size(), rows_of(kEnglish.paragraphs).size());
  }
}

TEST(ExamQuestions, EveryRowOfTheTablesMakesAQuestionThatItsKeyPasses) {
  for (const Language* language : {&kEnglish, &kChinese, &kJapanese, &kRussian}) {
    std::map<std::string, ExamQuestion> questions;
    for (std::uint32_t i = 0; i < 60 * kExamLevels; ++i) {
      const DeckSpec spec{*language, i % kExamLevels + 1, i};
      for (const Deck& deck : {fact_deck(spec), option_deck(spec)}) {
        for (const auto& it : deck) { questions[it.prompt.substr(0, it.prompt.find('\n'))] = it; }
      }
    }
    const auto facts = std::ranges::count_if(rows_of(language->facts),
                                             [](const Row& row) { return row.size() > 1; });
    EXPECT_EQ(questions.size(),
              static_cast<std::size_t>(facts) + rows_of(language->options).size());
    for (const auto& [first_line, question] : questions) {
      EXPECT_TRUE(question.is_right(question.key)) << first_line;
      EXPECT_FALSE(question.is_right(question.prompt)) << first_line;
      for (const std::string_view line : parts_between(question.prompt, '\n')) {
        if (line.substr(1, 2) != ") ") { continue; }
        EXPECT_EQ(question.is_right(line), line.starts_with(question.key)) << line;
      }
    }
  }
}

}  // namespace
}  // namespace murmur::moa::exam
