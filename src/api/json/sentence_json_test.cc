#include "api/json/sentence_json.h"

#include <gtest/gtest.h>

#include "api/json/json_members.h"
#include "base/say.h"

namespace murmur::openai {
namespace {

std::string json_of_sentence(const Sentence& sentence) {
  JsonWriter out;
  write_sentence(out, sentence);
  return out.take();
}

Sentence sentence_in(std::string_view json) { return read_sentence(JsonReader(json, {}).root()); }

TEST(SentenceJson, HasCodeValuesAndText) {
  EXPECT_EQ(json_of_sentence(say("best_choice", "desk", say("kind_fact"))),
            R"({"id":"best_choice","values":{"node":"desk","kind":{"id":"kind_fact",)"
            R"("values":{},"text":"facts"}},"text":"desk is the best choice for facts"})");
  EXPECT_EQ(json_of_sentence("any"), R"({"id":null,"values":{},"text":"any"})");
}

TEST(SentenceJson, ComesBackWhole) {
  const std::vector<Sentence> pages{"1", say("page_range", 3, 5)};
  const std::string json = json_of_sentence(say("pages_without_text", pages, "9"));
  EXPECT_EQ(json_of_sentence(sentence_in(json)), json);
}

TEST(SentenceJson, KeepsOnlyTheTextIfTheCodeDoesNotGiveIt) {
  for (const char* json : {
           R"({"id":"of_a_later_version","values":{},"text":"so"})",
           R"({"id":"queue_full","values":{},"text":"so"})",
           R"({"id":"answers_agree","values":{"agree":-1e300,"answers":[[{}]]},"text":"so"})",
           R"({"id":"answers_agree","values":7,"text":"so"})",
           R"({"id":7,"text":"so"})",
       }) {
    EXPECT_EQ(sentence_in(json), "so") << json;
    EXPECT_EQ(sentence_in(json).coded(), nullptr) << json;
  }
}

TEST(SentenceJson, DeepSentencesAreReadWithFewerLevels) {
  Sentence deep = say("queue_full");
  for (int i = 0; i < 10; ++i) { deep = say("engine_down", deep); }
  const Sentence read = sentence_in(json_of_sentence(deep));
  EXPECT_EQ(read, deep);
  EXPECT_TRUE(json_of_sentence(read).find("queue_full") == std::string::npos);
}

TEST(SentenceJson, AMemberKeepsItsTextAndGetsATwinIfItHasACode) {
  JsonWriter out;
  const MemberWriter member{out.begin_object()};
  member("plain", Sentence("a"));
  member("why", say("peer_moved"));
  member("notes", std::vector<Sentence>{"a", say("peer_moved")});
  const std::string moved = json_of_sentence(say("peer_moved"));
  EXPECT_EQ(out.end_object().take(), R"({"plain":"a","why":"it moved","why_coded":)" + moved +
                                         R"(,"notes":["a","it moved"],"notes_coded":[)" +
                                         json_of_sentence("a") + "," + moved + "]}");
}

}  // namespace
}  // namespace murmur::openai
