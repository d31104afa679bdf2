#include "api/calls/exchange.h"

#include <gtest/gtest.h>

#include <boost/json.hpp>
#include <deque>
#include <map>
#include <string>
#include <tuple>
#include <vector>

namespace murmur::calls {
namespace {

namespace json = boost::json;

constexpr const char* kOffered = R"("tools":[
    {"type":"function","function":{"name":"unlock","parameters":{"type":"object",
        "required":["door"],"properties":{"door":{"type":"string"},
                                          "minutes":{"type":"number","maximum":60}}}}},
    {"type":"function","function":{"name":"look"}}])";
constexpr const char* kDegrees = R"(,"response_format":{"type":"json_schema","json_schema":
    {"schema":{"properties":{"degrees":{"maximum":50,"description":"In Celsius."}}}}})";
constexpr Means kLocal{.forcing = Forcing::OwnTag};
constexpr Means kPlan{.forcing = Forcing::OwnTag, .is_plan = true};
constexpr Means kHelped{.forcing = Forcing::OwnTag, .is_plan = true, .decides = true};
const Call kUnlock{"c1", "unlock", R"({"door":"front door"})"};
const Call kLook{"c2", "look", "{}"};

std::string chat(const std::string& question, const std::string& more = "",
                 const std::string& later = "") {
  return R"({"messages":[{"role":"user","content":")" + question + "\"}" + later + "]," + kOffered +
         more + "}";
}

std::string turn_with(const Call& call, const std::string& result) {
  return R"(,{"role":"assistant","tool_calls":[)" + to_json(call, 0) +
         R"(]},{"role":"tool","tool_call_id":")" + call.id + R"(","content":")" + result + "\"}";
}

struct Attempt {
  std::string text = {};
  std::vector<Call> calls = {};
  std::string finish = "stop";
};

/// Plays an engine that writes these attempts, and a client.
struct Played {
  Played(const std::string& request, const Means& means, std::deque<Attempt> attempts,
         std::map<std::string, std::string> opinions = {}) {
    opinions.emplace("unlock: ", "changes");
    opinions.emplace("look: ", "reads");
    opinions.emplace("User: ", "yes");
    opinions.emplace("Tool: ", "yes");
    KnownTools known;
    Exchange exchange(request, means, known);
    using Kind = Exchange::Step::Kind;
    Exchange::Step step = exchange.next();
    for (; step.kind == Kind::Ask || step.kind == Kind::Write; step = exchange.next()) {
      if (step.kind == Kind::Ask) {
        exchange.answer(opinion(json::parse(step.text), opinions));
      } else {
        sent.push_back(json::parse(step.text).as_object());
        write(exchange, attempts.at(sent.size() - 1));
      }
    }
    error = step.text;
    receive(step.chunks);
  }

  /// An opinion is the word for the questions that begin with its key, or "hardly" for a weak no,
  /// "maybe" for a weak yes, or "mostly" for a tool that may only read.
  static std::string opinion(const json::value& question,
                             const std::map<std::string, std::string>& opinions) {
    json::string text = question.at("messages").as_array().back().at("content").as_string();
    text += '$';  // so that a key can stand for a whole question
    for (const auto& [start, word] : opinions) {
      if (text.starts_with(start) && word == "hardly") { return R"({"odds":[0.05,0.95]})"; }
      if (text.starts_with(start) && word == "maybe") { return R"({"odds":[0.7,0.3]})"; }
      if (text.starts_with(start) && word == "mostly") { return R"({"odds":[0.85,0.15,0]})"; }
    }
    json::array odds;
    for (const json::value& word : question.at("words").as_array()) {
      odds.emplace_back(std::ranges::count_if(opinions, [&](const auto& it) {
        return text.starts_with(it.first) && word.as_string() == it.second;
      }));
    }
    return json::serialize(json::object{{"odds", odds}});
  }

  void write(Exchange& exchange, const Attempt& attempt) {
    const auto send = [&](const std::string& delta, const std::string& reason = "null") {
      if (exchange.has_enough()) { return; }
      receive(exchange.take(R"({"choices":[{"index":0,"delta":{)" + delta +
                            R"(},"finish_reason":)" + reason + "}]}"));
    };
    std::ignore = exchange.take(R"({"choices":[{"delta":{"content":"\n"}}],"prompt_progress":{}})");
    receive(exchange.take(R"({"choices":[{"delta":{"role":"assistant"}}],"prompt_progress":{}})"));
    send(R"("content":)" + json::serialize(json::string(attempt.text)));
    for (std::size_t i = 0; i < attempt.calls.size(); ++i) {
      const Call& it = attempt.calls[i];
      send(R"("tool_calls":[)" + to_json({it.id, it.name, it.arguments.substr(0, 1)}, i) + "]");
      send(R"("tool_calls":[)" + to_json({"", "", it.arguments.substr(1)}, i) + "]");
    }
    send("", '"' + attempt.finish + '"');
  }

  void receive(const std::vector<std::string>& chunks) {
    for (const std::string& chunk : chunks) {
      JsonReader reader(chunk, {});
      const Field choice = reader.root()["choices"].first();
      role += choice["delta"]["role"].if_text().value_or("");
      got += choice["delta"]["content"].if_text().value_or("");
      for (const Field& it : choice["delta"]["tool_calls"].entries()) {
        got.append(name_of(it)).append(it["function"]["arguments"].text().value());
        ++pieces;
      }
      finish += choice["finish_reason"].if_text().value_or("");
    }
  }

  [[nodiscard]] std::string choice_of(std::size_t attempt) const {
    const json::value* const choice = sent.at(attempt).if_contains("tool_choice");
    return (choice != nullptr ? std::string(choice->as_string()) : "auto") +
           json::serialize(sent.at(attempt).at("murmur_calls").at("only"));
  }

  std::vector<json::object> sent;
  std::string role, got, finish, error;
  int pieces = 0;
};

const std::string kUnlocked = "unlock" + kUnlock.arguments;

TEST(Exchange, IsNeededOnlyWithToolsOrASchema) {
  KnownTools known;
  EXPECT_EQ(Exchange::of(R"({"messages":[],"tools":[]})", kPlan, known), nullptr);
  EXPECT_NE(Exchange::of(chat("Hi"), kPlan, known), nullptr);
}

TEST(Exchange, TheLocalModelsCallStreamsAndAPlansComesWhole) {
  const Played local(chat("Open"), kLocal, {{.calls = {kUnlock}}});
  const Played plan(chat("Open"), kPlan, {{.calls = {kUnlock}}});
  EXPECT_EQ(std::tuple(local.got, local.pieces), std::tuple(kUnlocked, 2));
  EXPECT_EQ(std::tuple(plan.got, plan.pieces), std::tuple(kUnlocked, 1));
  const Call file{"c", "unlock", R"({"door":")" + std::string(3000, 'x') + "\"}"};
  EXPECT_EQ(Played(chat("Open"), kPlan, {{.calls = {kLook, file}}}).got,
            "look{}unlock" + file.arguments);
}

TEST(Exchange, ARefusalIsFollowedByWords) {
  const Played played(chat("A joke?"), kLocal, {{}, {.text = "Knock knock."}});
  EXPECT_EQ(played.choice_of(1), "none[]");
  EXPECT_EQ(played.sent[1].at("tools"), played.sent[0].at("tools"));
  EXPECT_EQ(played.role + played.got + played.finish, "assistantKnock knock.stop");
}

TEST(Exchange, ACutCallIsNoCall) {
  const Call cut{"c3", "unlock", R"({"door":"ba)"};
  const Played played(chat("Open"), kPlan, {{.calls = {kUnlock, cut}, .finish = "length"}});
  EXPECT_EQ(played.got + played.finish, kUnlocked + "length");
  const Played stopped(chat("Open"), kPlan, {{.calls = {cut}, .finish = "tool_calls"}});
  EXPECT_EQ(stopped.got + stopped.finish, "length");
}

TEST(Exchange, OnlyTheFirstCallPassesIfTheClientForbidsSeveral) {
  const Attempt two{.calls = {kUnlock, kLook}};
  EXPECT_EQ(Played(chat("Open"), kLocal, {two}).got, kUnlocked + "look{}");
  EXPECT_EQ(Played(chat("Open", R"(,"parallel_tool_calls":false)"), kLocal, {two}).got, kUnlocked);
}

TEST(Exchange, TheSchemaWaitsUntilTheModelWantsWords) {
  const Played calls(chat("Warm?", kDegrees), kLocal, {{.text = "I look.", .calls = {kLook}}});
  EXPECT_FALSE(calls.sent[0].contains("response_format"));
  EXPECT_EQ(calls.got, "look{}");
  for (const std::string& words : {std::string("It is warm."), std::string(2000, 'a')}) {
    const Played played(chat("Warm?", kDegrees), kLocal, {{words}, {R"({"degrees":20})"}});
    EXPECT_TRUE(played.sent.at(1).contains("response_format"));
    EXPECT_EQ(played.got + played.finish, R"({"degrees":20}stop)");
  }
}

TEST(Exchange, AValueBeyondItsLimitIsAnError) {
  const Call call{"c", "unlock", R"({"door":"back","minutes":"90"})"};
  const Played played(chat("Open"), kPlan, {{.calls = {call}}});
  EXPECT_NE(played.error.find(R"(unlock breaks its schema at /minutes, by "maximum")"),
            std::string::npos);
  EXPECT_EQ(played.got + played.finish, "");
  EXPECT_NE(Played(chat("Warm?", kDegrees), kPlan, {{"Yes"}, {R"({"degrees":68})"}}).error, "");
}

TEST(Exchange, AForcedCallThatBreaksItsSchemaIsWrittenAgainAsJson) {
  const Played played(chat("Open", R"(,"tool_choice":{"function":{"name":"unlock"}})"), kHelped,
                      {{.calls = {{"c", "unlock", "{}"}}},
                       {R"({"name":"unlock","arguments":)" + kUnlock.arguments + "}"}});
  EXPECT_EQ(played.choice_of(0), R"(required["unlock"])");
  EXPECT_EQ(played.sent[0].at("murmur_calls").at("may_refuse"), false);
  EXPECT_EQ(played.got + played.finish, kUnlocked + "tool_calls");
}

TEST(Exchange, APlanLetsAModelThatRepeatsItsCallChooseOnceMore) {
  const std::string request = chat("Open", "", turn_with(kUnlock, "ok"));
  const Attempt again{.text = "I open it.",
                      .calls = {{"c9", "unlock", R"({ "door": "front door" })"}}};
  EXPECT_EQ(Played(request, kPlan, {again, {"Done."}}).got, "Done.");
  EXPECT_EQ(Played(request, kPlan, {again, {.calls = {kUnlock}}}).got, kUnlocked);
  EXPECT_EQ(Played(request, kPlan, {{.calls = {kLook}}}).got, "look{}");
  EXPECT_EQ(Played(request, kPlan, {again, {"Done."}}).sent[1].at("messages").at(2).at("content"),
            "ok");
  EXPECT_EQ(Played(request, kPlan, {{std::string(500, 'a')}}).got, std::string(500, 'a'));
  EXPECT_EQ(Played(request, kLocal, {again}).sent.size(), 1U);
  const std::string asked_again =
      chat("Open", "", turn_with(kUnlock, "ok") + R"(,{"role":"user","content":"Again"})");
  EXPECT_EQ(Played(asked_again, kPlan, {again}).sent.size(), 1U);
}

TEST(Decision, ACommandBeginsWithACallOfAToolThatChangesSomething) {
  const Played played(chat("Open the Front Door"), kHelped, {{.calls = {kUnlock}}},
                      {{"Open", "request"}});
  EXPECT_EQ(played.choice_of(0), R"(required["unlock"])");
  EXPECT_EQ(played.got, kUnlocked);
  const Played later(chat("Open the front door", "", turn_with(kUnlock, "ok")), kHelped,
                     {{"It is open."}}, {{"Open", "request"}});
  EXPECT_EQ(later.choice_of(0), "auto[]");
}

TEST(Decision, NothingChangesUnlessTheUserAsksForIt) {
  for (const char* const intent : {"prohibition", "remark"}) {
    const Played played(chat("Not the front door"), kHelped, {{.calls = {kUnlock}}, {"Fine."}},
                        {{"Not", intent}});
    EXPECT_EQ(played.choice_of(1) + played.got, "none[]Fine.");
  }
  const Played asked(chat("Is the front door open?"), kHelped,
                     {{.calls = {kUnlock}}, {.calls = {kLook}}},
                     {{"Is", "question"}, {"Tool: ", "hardly"}});
  EXPECT_EQ(asked.choice_of(1) + asked.got, R"(required["look"]look{})");
}

TEST(Decision, ADeclinedCallIsExplainedInProseOfTheUsersLanguage) {
  const auto asks_for = [](const std::string& message, const std::string& words) {
    const Played played(chat(message), kHelped, {{.calls = {kUnlock}}, {"Fine."}},
                        {{message, "prohibition"}});
    return played.sent.at(1).at("murmur_calls").at("prose").as_bool() &&
           json::serialize(played.sent.at(1).at("messages")).contains(words);
  };
  EXPECT_TRUE(asks_for("Schließ die Haustür bitte nicht auf.", "one German sentence"));
  EXPECT_TRUE(asks_for("不要打开这个门。", "one Chinese sentence"));
  EXPECT_TRUE(asks_for("Do not unlock the Haustür.", "one sentence"));
  const Played remark(chat("Show it as JSON"), kHelped, {{.calls = {kUnlock}}, {"{}"}},
                      {{"Show", "remark"}});
  EXPECT_FALSE(remark.sent.at(1).at("murmur_calls").at("prose").as_bool());
  EXPECT_TRUE(remark.sent.at(1).at("murmur_calls").at("words").as_bool());
  EXPECT_FALSE(remark.sent.at(0).at("murmur_calls").at("words").as_bool());
}

TEST(Decision, ACommandMustStandOutsideOfQuotations) {
  const auto acts = [](const std::string& message, const std::string& unquoted) {
    const Played played(chat(message), kHelped, {{.calls = {kUnlock}}, {"Fine."}},
                        {{message, "request"}, {unquoted, "question"}});
    return played.choice_of(0) == R"(required["unlock"])";
  };
  EXPECT_FALSE(acts("Traduce: «Abre la puerta».", "Traduce: «X»."));
  EXPECT_FALSE(acts("Übersetze „Tür auf“ und „Licht an“", "Übersetze „X“ und „X“"));
  EXPECT_FALSE(acts("Spell 'let's open it'", "Spell 'X'"));
  EXPECT_FALSE(acts("翻译「打开前门」", "翻译「X」"));
  EXPECT_TRUE(acts("Let's open Anna's door", "Let'X's"));
  EXPECT_TRUE(acts("“Open the door”", "“X”"));
}

TEST(Decision, ACallOnAnotherThingIsTakenBack) {
  const auto got = [](const std::string& request, std::map<std::string, std::string> opinions) {
    opinions.emplace("Open", "request");
    return Played(request, kHelped, {{.calls = {kUnlock}}, {"I cannot."}}, opinions).got;
  };
  const std::string safe = chat("Open the safe", "", turn_with(kLook, "There is a front door."));
  EXPECT_EQ(got(safe, {{"The assistant picked: front door", "right"}}), kUnlocked);
  EXPECT_EQ(got(safe, {{"The assistant picked: front door", "wrong"}}), "I cannot.");
  const std::string follow_up = chat("Is the front door shut?", "", R"(,
      {"role":"assistant","content":"Yes."},{"role":"user","content":"Open it"})");
  const std::string said = "The assistant picked: front door\nThe user had said: ";
  EXPECT_EQ(got(follow_up, {{said + "Open it", "wrong"}, {said + "Is the", "right"}}), kUnlocked);
}

TEST(Decision, AThingOfWhichTheModelIsUnsureMustPassASecondQuestion) {
  const auto got = [](const char* first, const char* second) {
    return Played(chat("Open the shop", "", turn_with(kLook, "There is a front door.")), kHelped,
                  {{.calls = {kUnlock}}, {"No."}},
                  {{"Open", "request"}, {"The assistant picked", first}, {"Thing: front", second}})
        .got;
  };
  EXPECT_EQ(got("maybe", "other"), "No.");
  EXPECT_EQ(got("maybe", "same"), kUnlocked);
  EXPECT_EQ(got("right", "other"), kUnlocked);
  EXPECT_EQ(got("hardly", "same"), "No.");
}

TEST(Decision, ADoubtedToolIsTakenForAListedThingIfNoOtherIsBetter) {
  const auto got = [](const std::string& listed, const char* opinion, const Attempt& third) {
    return Played(chat("Open the front door", "", turn_with(kLook, listed)), kHelped,
                  {{.calls = {kUnlock}}, {}, third, {"Not at all."}},
                  {{"Open", "request"}, {"User: ", "no"}, {"Tool: ", opinion}})
        .got;
  };
  EXPECT_EQ(got("Doors: Front Door", "hardly", {.calls = {kUnlock}}), kUnlocked);
  EXPECT_EQ(got("Doors: Front Door", "hardly", {}), "Not at all.");
  EXPECT_EQ(got("Doors: Front Door", "no", {"I cannot."}), "I cannot.");
  EXPECT_EQ(got("Doors: none", "yes", {"I cannot."}), "I cannot.");
}

TEST(Decision, AToolsFirstSentenceMayClearACallOnAListedThing) {
  const auto got = [](const std::string& listed, const char* brief, const char* whole) {
    const std::string asked = "User: Open the front door\nTool: unlock: Unbolts.";
    std::string request = chat("Open the front door", "", turn_with(kLook, listed));
    request.insert(request.find(R"("name":"unlock")"), R"("description":"Unbolts. For doors.",)");
    return Played(request, kHelped, {{.calls = {kUnlock}}, {}, {"No."}},
                  {{"Open", "request"},
                   {"User: ", ""},
                   {"Tool: ", "no"},
                   {asked + "$", brief},
                   {asked + " For", whole}})
        .got;
  };
  EXPECT_EQ(got("Front Door", "yes", "no"), kUnlocked);
  EXPECT_EQ(got("Front Door", "no", "yes"), kUnlocked);
  EXPECT_EQ(got("Front Door", "no", "no"), "No.");
  EXPECT_EQ(got("Nothing", "yes", "no"), "No.");
}

TEST(Decision, AQuestionGetsNoCallOfAToolThatIsSurelyUnfit) {
  const auto got = [](const char* opinion) {
    return Played(chat("Is it shut?"), kHelped, {{.calls = {kLook}}, {"Perhaps."}},
                  {{"Is", "question"}, {"Tool: ", opinion}})
        .got;
  };
  EXPECT_EQ(got("hardly"), "look{}");
  EXPECT_EQ(got("no"), "Perhaps.");
}

TEST(Decision, SeveralCallsOfAToolThatReadsOutweighADoubt) {
  const auto got = [](const std::vector<Call>& calls, const char* opinion) {
    return Played(chat("Are they shut?"), kHelped, {{.calls = calls}, {"No."}},
                  {{"Are", "question"},
                   {"unlock: ", "reads"},
                   {"Tool: ", ""},
                   {"Tool: look", "no"},
                   {"Tool: unlock", opinion}})
        .got;
  };
  const std::vector<Call> two{kUnlock, {"c3", kUnlock.name, kUnlock.arguments}};
  EXPECT_EQ(got(two, "hardly"), kUnlocked + kUnlocked);
  EXPECT_EQ(got({kUnlock}, "hardly"), "No.");
  EXPECT_EQ(got(two, "no"), "No.");
}

TEST(Decision, AQuestionBeginsWithALookIfAHarmlessToolIsMadeForIt) {
  const auto choice = [](const std::string& message, std::map<std::string, std::string> opinions,
                         const std::string& later = "") {
    opinions.insert({{"Is", "question"}, {"It", "remark"}, {"Tool: ", ""}});
    return Played(chat(message, "", later), kHelped, {{"Yes."}}, opinions).choice_of(0);
  };
  const std::string look = "Tool: look: \nUser: ";
  EXPECT_EQ(choice("Is it shut?", {{look, "maybe"}}), R"(required["look"])");
  EXPECT_EQ(choice("Is it shut?", {{look, "hardly"}}), "auto[]");
  EXPECT_EQ(choice("It is shut.", {{look, "yes"}}), "auto[]");
  EXPECT_EQ(choice("Is it shut?", {{look, "yes"}}, turn_with(kLook, "Shut.")), "auto[]");
}

TEST(Decision, AfterAnUnfitLookAnotherGetsOneChance) {
  const auto got = [](const char* opinion) {
    return Played(chat("Is it late?"), kHelped, {{.calls = {kUnlock}}, {"", {kLook}}, {"No idea."}},
                  {{"Is", "question"},
                   {"unlock: ", "reads"},
                   {"Tool: ", ""},
                   {"Tool: unlock", "no"},
                   {"Tool: look", opinion}})
        .choice_of(1);
  };
  EXPECT_EQ(got("hardly"), R"(required["look"])");
  EXPECT_EQ(got("no"), "none[]");
}

TEST(Decision, AToolOfUnclearEffectIsNeverForcedOnAQuestion) {
  const auto played = [](const char* brief, const char* fit) {
    std::string request = chat("Is it shut?");
    request.insert(request.find(R"("name":"look")"), R"("description":"Tells. Use it first.",)");
    return Played(request, kHelped, {{.calls = {kLook}}, {"Perhaps."}},
                  {{"Is", "question"},
                   {"look: ", ""},
                   {"look: Tells. Use", "mostly"},
                   {"look: Tells.$", brief},
                   {"Tool: ", fit}});
  };
  EXPECT_EQ(played("reads", "yes").choice_of(0), R"(required["look"])");
  EXPECT_EQ(played("mostly", "yes").choice_of(0), "auto[]");
  EXPECT_EQ(played("mostly", "hardly").got, "Perhaps.");
}

TEST(Decision, ALookIsNotForcedBesideAFittingToolOfUnclearEffect) {
  const Played played(chat("Is it shut?"), kHelped, {{"Yes."}},
                      {{"Is", "question"}, {"unlock: ", "mostly"}});
  EXPECT_EQ(played.choice_of(0), "auto[]");
}

TEST(Decision, ALookThatLacksAFactIsNotTriedWithoutEnd) {
  std::string request = chat("Is it shut?");
  request.insert(request.find(R"("name":"look")"), R"("parameters":{"required":["at"]},)");
  const Attempt look{.calls = {{"c", "look", R"({"at":"d-17"})"}}};
  const Played played(request, kHelped, {look, {.calls = {kUnlock}}, look}, {{"Is", "question"}});
  EXPECT_EQ(played.got, R"(look{"at":"d-17"})");
}

TEST(Decision, AModelThatHasToMakeUpWhatItLooksUpMayAskForIt) {
  const auto got = [](const std::string& message, const std::string& arguments) {
    return Played(R"({"messages":[{"role":"system","content":"It is 9 May."},
        {"role":"user","content":")" +
                      message + R"("}],"tools":[
        {"function":{"name":"look","parameters":{"required":["city","days"]}}}]})",
                  kHelped, {{.calls = {{"c", "look", arguments}}}, {"Where?"}},
                  {{"Rain", "question"}})
        .got;
  };
  const std::string arguments = R"({"city":"Rome, Italy","days":14})";
  EXPECT_EQ(got("Rain in Rome for 2 weeks?", arguments), "look" + arguments);
  EXPECT_EQ(got("Rain for 2 weeks?", arguments), "Where?");
  EXPECT_EQ(got("Rain in Rome?", arguments), "Where?");
}

std::string with_player(const std::string& message) {
  return R"({"messages":[{"role":"system","content":"Players: Radio"},{"role":"user","content":")" +
         message + R"("}],"tools":[{"function":{"name":"pause","description":"Pauses a player",
         "parameters":{"properties":{"name":{"type":"string"}}}}}]})";
}

TEST(Decision, ACallThatNamesNothingMustNameAThing) {
  const auto played = [](const std::string& message, const std::string& name) {
    const Attempt bare{.calls = {{"c", "pause", "{}"}}};
    const Attempt named{.calls = {{"c", "pause", R"({"name":")" + name + "\"}"}}};
    return Played(
        with_player(message), kHelped,
        {bare, name.empty() ? bare : named, message.contains("film") ? Attempt{"No."} : bare},
        {{"P", "request"},
         {"pause: ", "changes"},
         {"The assistant picked: Radio\nThe user had said: Pause the", "wrong"},
         {"The assistant picked: Radio\nThe user had said: Pause it", "right"},
         {"Text: Pauses a player\nWord: film", "no"},
         {"Text: Pauses a player\nWord: Spieler", "yes"}});
  };
  EXPECT_EQ(
      played("Pause the film", "film").sent.at(1).at("murmur_calls").at_pointer("/needed/pause"),
      "name");
  EXPECT_EQ(played("Pause the film", "film").got, R"(pause{"name":"film"})");
  EXPECT_EQ(played("Pause the film", "Radio").got, "No.");
  EXPECT_EQ(played("Pause the film", "").got, "No.");
  EXPECT_EQ(played("Pausiere den Spieler", "Spieler").got, "pause{}");
  EXPECT_EQ(played("Pause it", "Radio").got, "pause{}");
  EXPECT_EQ(played("Pause the player", "Radio").sent.size(), 1U);
  const Played timed(with_player("Pause the film"), kHelped,
                     {{.calls = {{"c", "pause", R"({"minutes":8})"}}}},
                     {{"Pause", "request"}, {"pause: ", "changes"}});
  EXPECT_EQ(timed.got, R"(pause{"minutes":8})");
}

TEST(Decision, ACommandInTheWordsOfItsToolNeedsNoQuestionAboutThat) {
  const auto acts = [](const std::string& message) {
    return Played(
               with_player(message), kHelped,
               {{.calls = {{"c", "pause", R"({"name":"Radio"})"}}}, {"No."}},
               {{message, "request"}, {"pause: ", "changes"}, {"User: ", "no"}, {"Tool: ", "no"}})
               .got != "No.";
  };
  EXPECT_TRUE(acts("Pause the radio."));
  EXPECT_FALSE(acts("Clean the radio."));
  EXPECT_FALSE(acts("Pause the radio tomorrow."));
  EXPECT_FALSE(acts("The radio!"));
}

TEST(Decision, AModelMayThinkAgainAboutAnOptionalTextThatHasNoSource) {
  const auto played = [](const std::string& message, const std::string& arguments) {
    const Attempt guessing{.calls = {{"c", "lend", arguments}}};
    return Played(R"({"messages":[{"role":"system","content":"Books: Emma. Shelf: 2."},
        {"role":"user","content":")" +
                      message + R"("}],"tools":[{"function":{"name":"sell"}},
        {"function":{"name":"lend","parameters":{"required":["to"],"properties":{"book":{},"to":{},
            "shelf":{},"branch":{},"term":{"enum":["week"]}}}}}]})",
                  kHelped, {guessing, guessing},
                  {{"Lend", "request"}, {"lend: ", "changes"}, {"sell: ", "changes"}});
  };
  const std::string guessed = R"({"book":"Emma","to":"Al","branch":"North"})";
  const Played twice = played("Lend Emma to Al", guessed);
  ASSERT_EQ(twice.sent.size(), 2U);
  EXPECT_EQ(twice.sent[0].at("messages").at(1).at("content"), "Lend Emma to Al");
  EXPECT_EQ(twice.choice_of(1), R"(required["lend"])");
  EXPECT_NE(json::serialize(twice.sent[1]).find("asked for them: branch.)"), std::string::npos);
  EXPECT_EQ(twice.got, "lend" + guessed);
  EXPECT_EQ(played("Lend Emma to Al in the north", guessed).sent.size(), 1U);
  EXPECT_EQ(played("Lend Emma to Al", R"({"book":"Emma","to":"Al","branch":"Al"})").sent.size(),
            2U);
  for (const char* it : {R"({"book":"Emma","to":"Bo","shelf":"3","term":"week"})",
                         R"({"book":"Faust","to":"Al","branch":"North"})"}) {
    EXPECT_EQ(played("Lend Emma or Faust to Al", it).sent.size(), 1U) << it;
  }
}

TEST(Decision, AfterAnUnfitToolOrARefusalTheOtherToolsGetOneChance) {
  const auto played = [](const Attempt& first, const char* about_looking) {
    return Played(chat("Show the front door"), kHelped, {first, {.calls = {kLook}}, {"I cannot."}},
                  {{"Show", "request"},
                   {"User: ", ""},
                   {"User: Show the front door\nTool: unlock", "no"},
                   {"User: Show the front door\nTool: look", about_looking}});
  };
  for (const Attempt& first : {Attempt{"I open it.", {kUnlock}}, Attempt{}}) {
    EXPECT_EQ(played(first, "yes").choice_of(1) + played(first, "yes").got,
              R"(required["look"]look{})");
    EXPECT_EQ(played(first, "no").got, "I cannot.");
  }
}

TEST(Decision, AForcedCallWhoseReviewFailsIsLeftToTheModel) {
  const Played played(chat("Open the front door"), kHelped, {{.calls = {kUnlock}}, {"Sure?"}},
                      {{"Open", "request"}, {"User: ", "perhaps"}});
  EXPECT_EQ(played.choice_of(1) + played.got, "auto[]Sure?");
}

TEST(Decision, AModelThatHasToMakeAValueUpMayLookFirst) {
  const Played played(chat("Open the door for Bob"), kHelped,
                      {{.calls = {{"c", "unlock", R"({"door":"d-17"})"}}}, {.calls = {kLook}}},
                      {{"Open", "request"}});
  EXPECT_EQ(played.choice_of(1) + played.got, "auto[]look{}");
}

TEST(Decision, BesideAShellACommandBeginsWithAnyCallAndThenIsTheModelsOwn) {
  const auto played = [](const std::string& later) {
    const Played it(chat("Fix the bug", "", later), kHelped, {{.calls = {kUnlock}}},
                    {{"Fix", "request"}, {"look: ", "terminal"}, {"User: ", "no"}});
    return it.choice_of(0) + it.got;
  };
  EXPECT_EQ(played(""), "required[]" + kUnlocked);
  EXPECT_EQ(played(turn_with(kLook, "A file.")), "auto[]" + kUnlocked);
}

TEST(Decision, OnlyBesideAShellALastSentenceMakesACommand) {
  const auto choice = [](const std::string& last, const char* effect) {
    return Played(chat("It sticks. " + last), kHelped, {{"Well."}},
                  {{"It", "remark"}, {"Fix", "request"}, {"Why", "question"}, {"look: ", effect}})
        .choice_of(0);
  };
  EXPECT_EQ(choice("Fix it.", "terminal"), "required[]");
  EXPECT_EQ(choice("Why?", "terminal"), "auto[]");
  EXPECT_EQ(choice("Fix it.", "reads"), "auto[]");
}

TEST(Decision, IsLeftToTheModelWhereItCannotHelp) {
  const auto is_own = [](const std::string& request, const Means& means,
                         const std::map<std::string, std::string>& opinions) {
    const Played played(request, means, {{.calls = {kUnlock}}}, opinions);
    return played.choice_of(0) + played.got == "auto[]" + kUnlocked;
  };
  EXPECT_TRUE(is_own(chat("Not"), kPlan, {{"Not", "prohibition"}}));
  EXPECT_TRUE(is_own(chat("Not"), kHelped, {{"Not", "prohibition"}, {"look: ", "terminal"}}));
  EXPECT_TRUE(is_own(chat("When Bob rings, open"), kHelped, {{"When", "if"}}));
  EXPECT_TRUE(is_own(chat("No word of the question fits"), kHelped, {}));
  EXPECT_TRUE(is_own(chat("Open", "", R"(,{"role":"assistant","content":"Which door?"},
      {"role":"user","content":"The blue one"})"),
                     kHelped, {{"The", "remark"}}));
}

TEST(Readable, ResultsStandInTheOrderOfTheirCallsWhichHaveLetters) {
  const std::string calls = to_json({"a", "look", R"({"at":"K\u00e4se \u0022"})"}, 0) + "," +
                            to_json({"b", "look", R"({"n": 1.10})"}, 1);
  const json::value messages =
      json::parse(
          readable(chat("Look", "", R"(,{"role":"assistant","tool_calls":[)" + calls + R"(]},
          {"role":"tool","tool_call_id":"b","content":"B"},
          {"role":"tool","tool_call_id":"a","content":"\\u00e4"})")))
          .at("messages");
  EXPECT_EQ(messages.at_pointer("/1/tool_calls/0/function/arguments"), R"({"at":"Käse \""})");
  EXPECT_EQ(messages.at_pointer("/1/tool_calls/1/function/arguments"), R"({"n": 1.10})");
  EXPECT_EQ(messages.at_pointer("/2/content"), "\\u00e4");
  EXPECT_EQ(messages.at_pointer("/3/content"), "B");
}

TEST(Readable, TheModelSeesWhatFieldsMean) {
  EXPECT_EQ(readable(chat("Warm?")), chat("Warm?"));
  const json::value body = json::parse(readable(chat("Warm?", kDegrees)));
  EXPECT_EQ(body.at_pointer("/messages/0/content"),
            "Warm?\n\nAnswer in JSON. Its fields mean:\n- degrees: In Celsius.");
}

TEST(ToolOrders, AnOwnersToolsStayAsTheyFirstCame) {
  const auto offering = [](std::string_view names) {
    json::array tools;
    for (const char it : names) {
      tools.push_back(json::object{{"function", json::object{{"name", std::string(1, it)}}}});
    }
    return json::serialize(json::object{{"tools", tools}});
  };
  ToolOrders known;
  EXPECT_EQ(in_first_order(offering("bca"), 1, known), offering("bca"));
  EXPECT_EQ(in_first_order(offering("abc"), 1, known), offering("bca"));
  EXPECT_EQ(in_first_order(offering("abc"), 2, known), offering("abc"));
  EXPECT_EQ(in_first_order(offering("dcba"), 1, known), offering("dcba"));
}

TEST(ToolOrders, AnEnumStaysAsItFirstCameAndOtherListsAsTheyAre) {
  const auto offering = [](const std::string& values, const std::string& others) {
    return R"({"tools":[{"function":{"parameters":{"properties":{"kind":{"default":)" + others +
           R"(,"anyOf":[{"items":{"enum":)" + values + "}}]}}}}}]}";
  };
  ToolOrders known;
  const std::string first = offering(R"(["tv",1.50,"gas"])", "[1,2]");
  EXPECT_EQ(in_first_order(first, 1, known), first);
  EXPECT_EQ(in_first_order(offering(R"(["gas","tv",1.50])", "[2,1]"), 1, known),
            offering(R"(["tv",1.50,"gas"])", "[2,1]"));
  EXPECT_EQ(in_first_order(offering(R"(["gas","tv"])", "[]"), 1, known),
            offering(R"(["gas","tv"])", "[]"));
}

}  // namespace
}  // namespace murmur::calls
