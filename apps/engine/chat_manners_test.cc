#include "chat_manners.h"

#include <gtest/gtest.h>
#include <llama-cpp.h>
#include <reasoning-budget.h>
#include <server-common.h>
#include <src/llama-grammar.h>
#include <src/unicode.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "api/calls/calls.h"

namespace murmur {
namespace {

constexpr const char* kGranite = "ibm-granite-granite-3.3-2B-Instruct";
constexpr const char* kAsks = R"({"role":"user","content":"Coat?"})";
constexpr const char* kCalls = R"({"role":"assistant","content":"","tool_calls":[{"id":"call00001",
    "type":"function","function":{"name":"sky","arguments":"{\"town\": \"Graz\"}"}}]})";
constexpr const char* kResult = R"({"role":"tool","tool_call_id":"call00001","content":"sleet"})";
constexpr const char* kTools = R"({"tools":[{"type":"function","function":{"name":"sky",
    "description":"Looks out.","parameters":{"type":"object","required":["town"],
    "properties":{"town":{"type":"string","description":"Where."}}}}}]})";
constexpr const char* kThinks = R"({"chat_template_kwargs":{"enable_thinking":true}})";

std::filesystem::path templates_folder() {
  return std::getenv("MURMUR_TEMPLATES");  // NOLINT(concurrency-mt-unsafe): nobody changes it
}

/// StarCoder's vocabulary, which is Granite's. It has a tag such as "</think>" in several tokens.
const llama_model* code_model() {
  static const llama_model_ptr kModel = [] {
    llama_model_params params = llama_model_default_params();
    params.vocab_only = true;
    const auto path = templates_folder().parent_path() / "ggml-vocab-starcoder.gguf";
    return llama_model_ptr(llama_model_load_from_file(path.string().c_str(), params));
  }();
  return kModel.get();
}
const llama_vocab* code_vocabulary() { return llama_model_get_vocab(code_model()); }

/// One of the templates that llama.cpp ships, as the server uses it.
class Shipped {
 public:
  explicit Shipped(const std::string& name, std::string source = "",
                   const llama_model* model = nullptr) {
    std::ifstream file(templates_folder() / (name + ".jinja"));
    if (source.empty()) { source.assign(std::istreambuf_iterator<char>(file), {}); }
    options_.use_jinja = options_.prefill_assistant = true;
    options_.reasoning_format = COMMON_REASONING_FORMAT_DEEPSEEK;
    options_.tmpls = common_chat_templates_init(model, source, "<s>", "</s>");
  }

  [[nodiscard]] bool lists(const char* ability) const {
    return common_chat_templates_get_caps(options_.tmpls.get()).at(ability).get<bool>();
  }
  [[nodiscard]] common_chat_session chat(const std::vector<std::string>& messages,
                                         const char* fields = "{}") const {
    common_json body = common_json::parse(fields);
    body["messages"] = common_json::parse("[" + string_join(messages, ",") + "]");
    std::vector<raw_buffer> files;
    common_chat_session session;
    oaicompat_chat_params_parse(nullptr, body, options_, files, session);
    return session;
  }
  [[nodiscard]] std::string prompt(const std::vector<std::string>& messages,
                                   const char* fields = "{}") const {
    return chat(messages, fields).prompt().str();
  }

 private:
  server_chat_params options_{};
};

const std::map<std::string, Shipped>& all_shipped() {
  static const auto kAll = [] {
    std::map<std::string, Shipped> all;
    for (const auto& entry : std::filesystem::directory_iterator(templates_folder())) {
      const std::string name = entry.path().stem().string();
      if (entry.path().extension() == ".jinja") { all.emplace(name, name); }
    }
    return all;
  }();
  return kAll;
}

bool holds(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

std::string stretch(const std::string& text, const std::string& after, const std::string& before) {
  const std::size_t start = text.rfind(after) + after.size();
  return text.substr(start, text.find(before, start) - start);
}

bool is_the_call(common_chat_session session, const std::string& text, const char* thought = "") {
  try {
    const std::string thoughts = session.feed({}).reasoning_content;  // a template may begin them
    const common_chat_msg& answer = session.finish(common_chat_input(text));
    return answer.tool_calls.size() == 1 && answer.tool_calls[0].name == "sky" &&
           string_strip(answer.content).empty() &&
           string_strip(answer.reasoning_content) == string_strip(thoughts + thought) &&
           common_json::parse(answer.tool_calls[0].arguments).dump() == R"({"town":"Graz"})";
  } catch (const std::exception&) { return false; }
}

/// A model writes the part of `turn` that follows its prompt and ends before its end token. Without
/// its vocabulary, any tag may be that token. The part must keep the tag in front of a call.
/// Returns the longest such part that is read as the call, or an empty text.
std::string readable_call(const common_chat_session& session, const std::string& turn) {
  const std::string prompt = session.prompt().str();
  const std::string given = prompt.substr(prompt.rfind("Coat?") + 5);
  auto same = static_cast<std::size_t>(std::ranges::mismatch(turn, given).in1 - turn.begin());
  if (const std::size_t at = turn.find(session.generation_prompt()); at < turn.find("sky")) {
    same = std::max(same, at + session.generation_prompt().size());
  }
  std::vector<std::string> openings = session.thinking_end_tags();
  openings.emplace(openings.begin());
  for (std::size_t start = turn.find_first_not_of('\n', same) + 1; start-- > 0;) {
    for (std::size_t end = turn.size(); end > turn.find("Graz"); --end) {
      if (end < turn.size() && !holds("<[\n", {turn[end]})) { continue; }
      for (const std::string& opening : openings) {
        std::string text = opening + turn.substr(start, end - start);
        if (is_the_call(session, text)) { return text; }
      }
    }
  }
  return {};
}

/// Returns a call in the template's own form, or an empty text.
std::string call_of(const Shipped& model) {
  const common_chat_session session = model.chat({kAsks}, kTools);
  std::string turn = stretch(model.prompt({kAsks, kCalls, kResult}, kTools), "Coat?", "sleet");
  if (std::string call = readable_call(session, turn); !call.empty()) { return call; }
  string_replace_all(turn, R"(, "id": "call00001")", "");  // a grammar may forbid an id
  return readable_call(session, turn);
}

TEST(EveryTemplate, ReturnsACallAsACallOrTakesNoTools) {
  std::set<std::string> without;
  for (const auto& [name, model] : all_shipped()) {
    if (!model.lists("takes_tools")) {
      without.insert(name);
      continue;
    }
    EXPECT_TRUE(holds(model.prompt({kAsks}, kTools), "Looks out.")) << name;
    EXPECT_NE(call_of(model), "") << name;
  }
  // These show the model no `tools`. SmolLM3's maker has mended its template since.
  EXPECT_EQ(without, (std::set<std::string>{
                         "HuggingFaceTB-SmolLM3-3B", "deepseek-ai-DeepSeek-R1-Distill-Llama-8B",
                         "deepseek-ai-DeepSeek-R1-Distill-Qwen-32B", "deepseek-ai-DeepSeek-V3.1",
                         "fireworks-ai-llama-3-firefunction-v2", "google-gemma-2-2b-it",
                         "google-translategemma-4b-it", "llama-cpp-rwkv-world",
                         "microsoft-Phi-3.5-mini-instruct"}));
}

/// Returns whether the session's grammar lets a model write `text`, or a longer one. Requires ASCII
/// in the grammar's part of it.
bool grammar_takes(const common_chat_session& session, const std::string& text, bool is_whole) {
  common_params_sampling sampling;
  session.apply_sampling(sampling);
  std::string seen = session.generation_prompt() + text;
  if (sampling.grammar_lazy) { seen = text.substr(text.find(sampling.grammar_triggers[0].value)); }
  const std::unique_ptr<llama_grammar, decltype(&llama_grammar_free_impl)> grammar(
      llama_grammar_init_impl(nullptr, session.grammar().c_str(), "root", false, nullptr, 0,
                              nullptr, 0),
      llama_grammar_free_impl);
  for (const std::uint32_t letter : unicode_cpts_from_utf8(seen)) {
    llama_grammar_accept(grammar.get(), letter);
  }
  return std::ranges::any_of(llama_grammar_get_stacks(grammar.get()),
                             [&](const auto& it) { return !is_whole || it.empty(); });
}

std::string offering(const std::string& parameters, const std::string& more = "") {
  return R"({"tools":[{"type":"function","function":{"name":"sky","parameters":)" + parameters +
         "}}]" + more + "}";
}

std::string granite_call(const std::string& arguments) {
  return R"(<|tool_call|>[{"name": "sky", "arguments": )" + arguments + "}]";
}

std::string qwen_call(const std::vector<std::string>& names) {
  std::string text = "<tool_call>\n<function=sky>\n";
  for (const std::string& it : names) { text += "<parameter=" + it + ">\n1\n</parameter>\n"; }
  return text + "</function>\n</tool_call>";
}

constexpr const char* kQwenCoder = "Qwen3-Coder";
constexpr const char* kThreeNumbers = R"({"type":"object","required":["a"],"properties":
    {"a":{"type":"integer"},"b":{"type":"integer"},"c":{"type":"integer"}}})";

TEST(CallGrammar, ArgumentsComeInAnyOrderButEachOnceAndTheRequiredOnesAlways) {
  const auto json = all_shipped().at(kGranite).chat({kAsks}, offering(kThreeNumbers).c_str());
  const auto tags = all_shipped().at(kQwenCoder).chat({kAsks}, offering(kThreeNumbers).c_str());
  const std::map<std::vector<std::string>, bool> is_right{
      {{"a"}, true},       {{"c", "a"}, true},       {{"c", "b", "a"}, true}, {{}, false},
      {{"b", "c"}, false}, {{"a", "b", "b"}, false}, {{"a", "d"}, false}};
  for (const auto& [names, right] : is_right) {
    const std::string object =
        names.empty() ? "{}" : "{\"" + string_join(names, "\": 1, \"") + "\": 1}";
    EXPECT_EQ(grammar_takes(json, granite_call(object), true), right) << object;
    EXPECT_EQ(grammar_takes(tags, qwen_call(names), true), right) << object;
  }
  const auto read = common_chat_session(tags).finish(common_chat_input(qwen_call({"c", "a"})));
  EXPECT_EQ(common_json::parse(read.tool_calls.at(0).arguments).dump(), R"({"c":1,"a":1})");
}

TEST(CallGrammar, InnerObjectsHaveAnyOrderAndFreeOnesKeepTheirContent) {
  const std::string tool = offering(R"({"type":"object","properties":{"any":true,
      "free":{"type":"object","properties":{}},"twigs":{"type":"array","items":{"$ref":"#"}},
      "open":{"properties":{"n":{"type":"integer"}},"additionalProperties":{"type":"string"}}}})");
  const auto chat = all_shipped().at(kGranite).chat({kAsks}, tool.c_str());
  for (const char* const it : {R"({"twigs": [{"free": {"x": [1]}, "any": 2}, {}], "any": null})",
                               R"({"open": {"x": "y", "n": 1, "z": ""}})"}) {
    EXPECT_TRUE(grammar_takes(chat, granite_call(it), true)) << it;
  }
  EXPECT_FALSE(grammar_takes(chat, granite_call(R"({"open": {"n": "y"}})"), true));
  const auto without = all_shipped().at(kGranite).chat(
      {kAsks}, offering(R"({"type":"object","properties":{}})").c_str());
  EXPECT_FALSE(grammar_takes(without, granite_call(R"({"x": 1})"), true));
}

TEST(CallGrammar, ManyRequiredArgumentsAllCome) {
  std::vector<std::string> names;
  for (char it = 'a'; it < 'm'; ++it) { names.push_back({'"', it, '"'}); }
  const std::string tool = offering(R"({"required":[)" + string_join(names, ",") +
                                    R"(],"properties":{"z":{"type":"null"}}})");
  const auto chat = all_shipped().at(kGranite).chat({kAsks}, tool.c_str());
  const auto call = [&] {
    return granite_call(R"({"z": null, )" + string_join(names, ": 1, ") + ": 1}");
  };
  EXPECT_TRUE(grammar_takes(chat, call(), true));
  names.pop_back();
  EXPECT_FALSE(grammar_takes(chat, call(), true));
}

TEST(CallGrammar, AnEmptyListIsARefusalUnlessTheClientDemandsACall) {
  const Shipped& granite = all_shipped().at(kGranite);
  const auto with = [&](const char* more) {
    return granite.chat({kAsks}, offering(kThreeNumbers, more).c_str());
  };
  EXPECT_TRUE(grammar_takes(with(""), "<|tool_call|>[]", true));
  EXPECT_FALSE(grammar_takes(with(R"(,"tool_choice":"required")"), "<|tool_call|>[]", false));
  EXPECT_TRUE(grammar_takes(with(R"(,"tool_choice":"required","murmur_calls":{"may_refuse":true})"),
                            "<|tool_call|>[]", true));
  const common_chat_msg answer = with("").finish(common_chat_input("<|tool_call|>[]"));
  EXPECT_EQ(answer.content, "");
  EXPECT_TRUE(answer.tool_calls.empty());
  EXPECT_EQ(with("").finish(common_chat_input("It is []")).content, "It is []");
  EXPECT_FALSE(grammar_takes(with(R"(,"tool_choice":"none")"), "Well: <|tool_call|>", false));
  EXPECT_TRUE(grammar_takes(with(R"(,"tool_choice":"none")"), R"({"a": "<b>"})", true));
  const char* const prose = R"(,"tool_choice":"none","murmur_calls":{"prose":true})";
  EXPECT_FALSE(grammar_takes(with(prose), R"({"name")", false));
  EXPECT_TRUE(grammar_takes(with(prose), "Es bleibt <so>.", true));
  const char* const words = R"(,"tool_choice":"none","murmur_calls":{"words":true})";
  EXPECT_FALSE(grammar_takes(with(words), R"({"name")", false));
  EXPECT_TRUE(grammar_takes(with(words), "In C:\n{ int a; }", true));
}

TEST(CallGrammar, SeveralCallsAreAllowedUnlessTheClientForbidsThem) {
  const std::string one = R"({"name": "sky", "arguments": {"a": 1}})";
  const std::string tagged = "<tool_call>\n" + one + "\n</tool_call>";
  const std::map<std::string, std::string> two{
      {kGranite, "<|tool_call|>[" + one + ", " + one + "]"},
      {"Qwen-Qwen2.5-7B-Instruct", tagged + "\n" + tagged},
      {kQwenCoder, qwen_call({"a"}) + "\n" + qwen_call({"a"})}};
  for (const auto& [name, text] : two) {
    for (const char* const more : {"", R"(,"parallel_tool_calls":false)"}) {
      const auto chat = all_shipped().at(name).chat({kAsks}, offering(kThreeNumbers, more).c_str());
      EXPECT_EQ(grammar_takes(chat, text, true), *more == 0) << name << more;
    }
  }
}

TEST(CallGrammar, GraniteWritesNoSpaceBeforeAToolsNameIfItMayHaveToCopyOtherLetters) {
  const Shipped granite(kGranite, "", code_model());
  const auto takes = [&](const std::string& message, const std::string& call) {
    const auto chat = granite.chat({R"({"role":"user","content":")" + message + "\"}"}, kTools);
    const std::unique_ptr<llama_grammar> grammar(llama_grammar_init_impl(
        code_vocabulary(), chat.grammar().c_str(), "root", false, nullptr, 0, nullptr, 0));
    try {
      for (const std::string& part : {std::string("<|tool_call|>"), call}) {
        for (const llama_token it : common_tokenize(code_vocabulary(), part, false)) {
          llama_grammar_accept_impl(*grammar, it);
        }
      }
    } catch (const std::exception&) { return false; }
    return is_the_call(chat, "<|tool_call|>" + call);
  };
  const std::string rest = R"("sky", "arguments": {"town": "Graz"}}])";
  for (const char* const it : {"Tür?", "客厅?"}) {
    EXPECT_TRUE(takes(it, R"([{"name":)" + rest)) << it;
    EXPECT_FALSE(takes(it, R"([{"name": )" + rest)) << it;
  }
  EXPECT_TRUE(takes("It’s 3 °C — coat?", R"([{"name": )" + rest));
}

/// Returns whether a model may give this text to a tool with the grammar.
bool text_tool_takes(const char* syntax, const std::string& definition, const std::string& text) {
  common_json fields = common_json::parse(offering(R"({"properties":{"input":{}}})"));
  fields["tools"][0]["function"]["description"] = calls::with_text_grammar("", syntax, definition);
  const std::string arguments = common_json{{"input", text}}.dump();
  const bool takes = grammar_takes(all_shipped().at(kGranite).chat({kAsks}, fields.dump().c_str()),
                                   granite_call(arguments), true);
  const auto qwen =
      all_shipped().at("Qwen-Qwen2.5-7B-Instruct").chat({kAsks}, fields.dump().c_str());
  const std::string call = R"({"name": "sky", "arguments": )" + arguments + "}";
  EXPECT_EQ(grammar_takes(qwen, "<tool_call>\n" + call + "\n</tool_call>", true), takes);
  return takes;
}

TEST(CallGrammar, AToolsTextFollowsItsOwnGrammar) {
  const std::string lark = R"(start: "Edit " /(.+)/ LF change_line+ ["Done" "!"~1..2] // a remark
    change_line: ("+" | "-"
                 | " ") /(.*)/ LF -> line
    %import common.LF)";
  EXPECT_TRUE(text_tool_takes("lark", lark, "Edit Tür\n [a]\n-\tb = \"\\\"\n+\nDone!!"));
  EXPECT_TRUE(text_tool_takes("lark", lark, "Edit a\n+b\n"));
  EXPECT_FALSE(text_tool_takes("lark", lark, "Edit a\n[a]\n"));
  EXPECT_FALSE(text_tool_takes("lark", lark, "Edit a\n+b\nDone"));
  const std::string regex = R"re(^(?:\d{2,3}?|[^a-z\s]\.)"$)re";
  EXPECT_TRUE(text_tool_takes("regex", regex, "123\""));
  EXPECT_TRUE(text_tool_takes("regex", regex, "\\.\""));
  EXPECT_TRUE(text_tool_takes("lark", "start: text\ntext: /[\\w{}$&:]+/", "ä{}$&:"));
  for (const char* const it : {"1\"", "a.\"", "\n.\"", "Ax\"", "12"}) {
    EXPECT_FALSE(text_tool_takes("regex", regex, it)) << it;
  }
}

TEST(CallGrammar, AToolsGrammarThatCannotBeEnforcedLeavesItsTextFree) {
  for (const char* const it :
       {"start: start \"a\" | \"a\"", "start: missing", "start: \"a\"\n%ignore \" \"",
        "start: (\"a\"", "start: \"a\"i", "start: /(?!b)a/", "start: /a{3,2}/", ""}) {
    EXPECT_TRUE(text_tool_takes("lark", it, "b")) << it;
  }
}

TEST(CallGrammar, AToolWithAnInvalidSchemaKeepsTheNamesOfItsArguments) {
  const std::string tool = offering(R"({"properties":{"a":{"type":"float"}}})");
  const auto chat = all_shipped().at(kGranite).chat({kAsks}, tool.c_str());
  EXPECT_TRUE(grammar_takes(chat, granite_call(R"({"a": 1.5})"), true));
  EXPECT_TRUE(holds(chat.prompt().str(), R"("type": "float")"));
}

TEST(CallGrammar, ANodeCanDemandAnOptionalArgument) {
  const auto takes = [](const std::string& name, const char* arguments) {
    const std::string wish = R"(,"murmur_calls":{"needed":{")" + name + R"(":"b"}})";
    const std::string tool = offering(R"({"properties":{"a":{},"b":{}}})", wish);
    return grammar_takes(all_shipped().at(kGranite).chat({kAsks}, tool.c_str()),
                         granite_call(arguments), true);
  };
  EXPECT_FALSE(takes("sky", R"({"a": 1})"));
  EXPECT_TRUE(takes("sky", R"({"a": 1, "b": 2})"));
  EXPECT_TRUE(takes("sea", R"({"a": 1})"));
}

TEST(CallGrammar, ThePromptShowsAllToolsWhicheverMayBeCalled) {
  common_json fields = common_json::parse(kTools);
  fields["tools"].push_back(common_json::parse(R"({"type":"function","function":{"name":"sea"}})"));
  const Shipped& granite = all_shipped().at(kGranite);
  const std::string usual = granite.prompt({kAsks}, fields.dump().c_str());
  fields["tool_choice"] = "required";
  fields["murmur_calls"] = common_json::parse(R"({"only":["sea"]})");
  const common_chat_session chat = granite.chat({kAsks}, fields.dump().c_str());
  EXPECT_EQ(chat.prompt().str(), usual);
  EXPECT_TRUE(grammar_takes(chat, R"(<|tool_call|>[{"name": "sea")", false));
  EXPECT_FALSE(grammar_takes(chat, R"(<|tool_call|>[{"name": "sky")", false));
}

TEST(EveryTemplate, BeginsAForcedCallWithItsOwnTagAndNotWithWords) {
  common_json fields = common_json::parse(kTools);
  fields["tool_choice"] = "required";
  std::set<std::string> refusing;
  for (const auto& [name, model] : all_shipped()) {
    if (!model.lists("takes_tools")) { continue; }
    const common_chat_session chat = model.chat({kAsks}, fields.dump().c_str());
    std::string call = call_of(model);
    call.resize(call.find("Graz"));  // its end may have the token that ends a turn
    if (chat.grammar().empty() || !grammar_takes(chat, call, false)) { refusing.insert(name); }
    if (chat.thinking_end_tags().empty() && !chat.grammar().empty()) {
      EXPECT_FALSE(grammar_takes(chat, "No, I would rather not.", false)) << name;
    }
  }
  // These write no calls, so call_of() has plain JSON in place of their own form.
  EXPECT_EQ(refusing, (std::set<std::string>{"LFM2-8B-A1B", "LFM2.5-Instruct"}));
}

/// Returns what a model writes before the text of an answer.
std::string opening_of(const Shipped& model) {
  const common_chat_session session = model.chat({kAsks}, kTools);
  const std::string turn = stretch(model.prompt({kAsks, R"({"role":"assistant","content":"Yes."})",
                                                 R"({"role":"user","content":"Hat?"})"}),
                                   "Coat?", "Yes.");
  const std::string thoughts = common_chat_session(session).feed({}).reasoning_content;
  std::vector<std::string> openings{"", "[BEGIN FINAL RESPONSE]"};  // the latter is Apriel's
  std::ranges::copy(session.thinking_end_tags(), std::back_inserter(openings));
  for (std::size_t start = 0; start <= turn.size(); ++start) {
    for (const std::string& tag : openings) {
      std::string opening = tag + turn.substr(start);
      const common_chat_msg answer =
          common_chat_session(session).finish(common_chat_input(opening + "Yes."));
      if (answer.content == "Yes." && answer.reasoning_content == thoughts) { return opening; }
    }
  }
  return {};
}

bool is_inside_character(const std::string& text, std::size_t at) {
  return (static_cast<unsigned char>(text[at]) & 0xc0U) == 0x80U;
}

/// Returns what the client of a stream has in the end, if the model writes pieces of that many
/// bytes. Its calls are like "sky{...}", and follow its thoughts and its text.
std::string streamed(common_chat_session session, const std::string& text, std::size_t piece) {
  common_chat_msg before = session.feed({});
  std::string content;
  std::map<std::size_t, common_chat_tool_call> calls;
  const auto send = [&](const common_chat_msg& now) {
    for (const common_chat_msg_diff& diff : common_chat_msg_diff::compute_diffs(before, now)) {
      content += diff.reasoning_content_delta + diff.content_delta;
      if (diff.tool_call_index == std::string::npos) { continue; }
      common_chat_tool_call& call = calls[diff.tool_call_index];
      if (call.name.empty()) { call.name = diff.tool_call_delta.name; }
      call.arguments += diff.tool_call_delta.arguments;
    }
    before = now;
  };
  try {
    for (std::size_t at = 0, end = 0; at < text.size(); at = end) {
      end = std::min(at + piece, text.size());
      while (end < text.size() && is_inside_character(text, end)) { ++end; }
      send(session.feed(common_chat_input(text.substr(at, end - at))));
    }
    send(session.finish());
  } catch (const std::exception& error) { return std::string("error: ") + error.what(); }
  for (const auto& [index, call] : calls) {
    const common_json json = common_json::parse_no_throw(call.arguments);
    content += call.name + (json.is_object() ? json.dump() : call.arguments);
  }
  return content;
}

/// A model that takes tools, and is offered `sky`.
struct Caller {
  std::string name;
  common_chat_session session;
  std::string opening;  ///< of a text
  std::string call;     ///< in its own form

  /// Expects the same of a stream.
  [[nodiscard]] std::string reads(const std::string& text) const {
    std::string whole = streamed(session, text, text.size());
    EXPECT_EQ(streamed(session, text, 3), whole) << name << " streams " << text;
    return whole;
  }
};

const std::vector<Caller>& all_callers() {
  static const auto kAll = [] {
    std::vector<Caller> all;
    for (const auto& [name, model] : all_shipped()) {
      if (!model.lists("takes_tools")) { continue; }
      all.push_back({name, model.chat({kAsks}, kTools), opening_of(model), call_of(model)});
    }
    return all;
  }();
  return kAll;
}

constexpr const char* kSky = R"(sky{"town":"Graz"})";

TEST(EveryTemplate, KeepsEachCharacterOfATextThatIsNoCall) {
  for (const Caller& model : all_callers()) {
    for (const char* text :
         {R"({"river": "Rhein", "km": 1233})", "{}", R"({"a": 1} 是一个字典)", "Schön {", R"({"na)",
          "int main() { return 0; }", R"({"name": "sea", "parameters": {"town": "Graz"}})",
          R"({"name": "sky", "colour": "blue"})", R"({"name": "sky", "parameters": {"town": "Gr)",
          R"({"name": "sky", "arguments": "Graz"})", R"({"tools": [{"name": "sky"}]})",
          "```json\n[1, 2]\n```", "a <b"}) {
      EXPECT_EQ(model.reads(model.opening + text), text) << model.name;
    }
  }
}

TEST(EveryTemplate, ReadsPlainJsonThatNamesAToolAsACall) {
  const std::string call = R"({"name": "sky", "parameters": {"town": "Graz"}})";
  const std::pair<std::string, std::string> forms[]{
      {call, kSky},
      {R"({"arguments": {"town": "Graz"}, "name": "sky"})", kSky},
      {R"({"name": "sky", "arguments": "{\"town\": \"東京\"}"})", R"(sky{"town":"東京"})"},
      {R"({"type": "function", "function": )" + call + "}", kSky},
      {R"({"name": "sky", "parameters": {"town": "Graz"})", kSky},
      {"```json\n" + call + "\n```", kSky},
      {R"({"name": "sky"})", "sky{}"},
      {call + "; " + call + ";", std::string(kSky) + kSky}};
  for (const Caller& model : all_callers()) {
    for (const auto& [text, calls] : forms) {
      EXPECT_EQ(model.reads(model.opening + text), calls) << model.name << ": " << text;
    }
  }
}

TEST(ChatManners, PlainJsonIsACallAlsoAfterThoughtsThatTheTemplateHasClosed) {
  std::ifstream file(templates_folder() / "HuggingFaceTB-SmolLM3-3B.jinja");
  const Shipped model("", "{{ tools | tojson if tools }} Call within <tool_call></tool_call>." +
                              std::string(std::istreambuf_iterator<char>(file), {}));
  common_json fields = common_json::parse(kTools);
  fields["chat_template_kwargs"] = {{"enable_thinking", false}};
  const common_chat_session chat = model.chat({kAsks}, fields.dump().c_str());
  ASSERT_EQ(common_chat_session(chat).feed({}).content, "\n");
  const std::string call = R"({"name": "sky", "arguments": {"town": "Graz"}})";
  EXPECT_EQ(streamed(chat, call, 3), kSky);
  EXPECT_EQ(streamed(chat, "Write " + call, 3), "Write " + call);
}

TEST(EveryTemplate, KeepsACallAndTheTextThatFollowsIt) {
  for (const Caller& model : all_callers()) {
    // These templates write no calls, and plain JSON in a text is none.
    if (model.name == "LFM2-8B-A1B" || model.name == "LFM2.5-Instruct") { continue; }
    for (const std::string after : {"Gleich weiß ich es.", R"({"km": 3})"}) {
      const std::string answer = model.reads(model.call + "\n" + after);
      EXPECT_TRUE(answer.ends_with(after + kSky)) << model.name << ": " << answer;
    }
  }
}

TEST(EveryTemplate, ReturnsACallOfAnUnknownToolAsText) {
  for (const Caller& model : all_callers()) {
    std::string call = model.call;
    string_replace_all(call, "sky", "sea");
    const std::string answer = model.reads(call);
    EXPECT_TRUE(holds(answer, "sea") && holds(answer, "Graz")) << model.name << ": " << answer;
  }
}

TEST(EveryTemplate, EndsWithoutAnErrorWhereverACallIsCutOffOrBroken) {
  for (const Caller& model : all_callers()) {
    // Its parser takes a broken call back. Its grammar lets no model write one.
    if (model.name == "inclusionai-ling-3.0-flash") { continue; }
    for (std::size_t size = model.call.find("sky") + 1; size < model.call.size(); size += 5) {
      if (is_inside_character(model.call, size)) { continue; }
      const std::string begun = model.call.substr(0, size);
      for (const std::string& text : {begun, begun + "\n§§"}) {
        const std::string answer = streamed(model.session, text, size);
        EXPECT_FALSE(answer.starts_with("error: ")) << model.name << ": " << text << "\n" << answer;
        EXPECT_EQ(holds(answer, "Graz"), holds(text, "Graz")) << model.name << ": " << text << "\n"
                                                              << answer;
      }
    }
  }
}

TEST(ChatManners, TextAroundTaggedCallsStaysWithoutTheirTags) {
  for (const char* name :
       {"Qwen-Qwen2.5-7B-Instruct", kGranite, "Mistral-Small-3.2-24B-Instruct-2506"}) {
    const Shipped model(name);
    const Caller caller{.name = name, .session = model.chat({kAsks}, kTools)};
    const std::string call(string_strip(call_of(model)));
    EXPECT_EQ(caller.reads("Erst." + call + "Dann." + call + "完成。"),
              std::string("Erst.Dann.完成。") + kSky + kSky)
        << call;
  }
}

TEST(ChatManners, GemmaKeepsTheTextAfterAStrayEndOfThoughts) {
  const Caller gemma{.session = Shipped("google-gemma-4-31B-it").chat({kAsks}, kTools)};
  EXPECT_EQ(gemma.reads("Hm.<channel|>Yes."), "Hm.<channel|>Yes.");
  EXPECT_EQ(gemma.reads("Yes.<channel|>"), "Yes.");
}

TEST(ChatManners, Llama3CallsToolsAnywhereInItsText) {
  const Caller llama{.session = Shipped("meta-llama-Llama-3.2-3B-Instruct").chat({kAsks}, kTools)};
  const std::string call = R"({"name": "sky", "parameters": {"town": "Graz"}})";
  EXPECT_EQ(llama.reads("Für {x}: " + call + " und " + call + "\nFertig."),
            std::string("Für {x}: und Fertig.") + kSky + kSky);
  EXPECT_EQ(llama.reads("{a\xff}"), "{a\ufffd}");
  EXPECT_EQ(llama.reads("So:\n```json\n" + call + "\n```"), std::string("So:\n") + kSky);
  EXPECT_EQ(llama.reads(call + R"(; {"name": "sky", "par)"),
            std::string(R"(; {"name": "sky", "par)") + kSky);
}

TEST(ChatManners, Llama3StreamsALongCallAndALongTextWithBraces) {
  const common_chat_session session =
      Shipped("meta-llama-Llama-3.2-3B-Instruct").chat({kAsks}, kTools);
  const std::string town(3'000, 'z');
  const std::string begun = R"({"name": "sky", "parameters": {"town": ")" + town;
  EXPECT_EQ(common_chat_session(session).feed(common_chat_input(begun)).tool_calls.size(), 1U);
  EXPECT_EQ(streamed(session, begun + "\"}} Done.", 7), R"(Done.sky{"town":")" + town + "\"}");
  EXPECT_EQ(common_chat_session(session).feed(common_chat_input("f() { g")).content, "f() { g");
}

TEST(ChatManners, AContinuedAnswerDoesNotRepeatItsBeginning) {
  const Shipped llama("meta-llama-Llama-3.2-3B-Instruct");
  for (const char* begun : {R"({\"river\": )", "```json\\n", "{"}) {
    const std::string turn = R"({"role":"assistant","content":")" + std::string(begun) + "\"}";
    common_chat_session session = llama.chat({kAsks, turn}, kTools);
    const std::size_t given = session.msg().content.size();
    EXPECT_EQ(session.finish(common_chat_input("{\"a\": 1}")).content.substr(given), "{\"a\": 1}")
        << begun;
  }
}

common_reasoning_budget_state budget_after(const common_chat_session& session,
                                           const std::string& text) {
  const auto tokens = [](const std::string& it) {
    return common_tokenize(code_vocabulary(), it, false, true);
  };
  std::vector<llama_tokens> ends;
  std::ranges::transform(session.thinking_end_tags(), std::back_inserter(ends), tokens);
  const llama_sampler_ptr budget(common_reasoning_budget_init(
      code_vocabulary(), {tokens(session.thinking_start_tag())}, ends, llama_tokens(999, 1), 40));
  for (const std::string& part : {session.generation_prompt(), text}) {
    for (const llama_token token : tokens(part)) { llama_sampler_accept(budget.get(), token); }
  }
  return common_reasoning_budget_get_state(budget.get());
}

TEST(EveryTemplate, LimitsThoughtsAndKeepsThemOutOfTheAnswer) {
  std::size_t thinkers = 0;
  for (const auto& [name, model] : all_shipped()) {
    if (!model.lists("thinks")) { continue; }
    ++thinkers;
    common_chat_session session = model.chat(
        {kAsks}, model.lists("switches_thinking") ? kThinks : R"({"reasoning_effort":"none"})");
    const std::string& start = session.thinking_start_tag();
    const std::string thoughts = (holds(session.generation_prompt(), start) ? "" : start) + "\n" +
                                 string_repeat("Hm, secret. ", 20);
    EXPECT_EQ(budget_after(session, thoughts), REASONING_BUDGET_FORCING) << name;
    ASSERT_FALSE(session.thinking_end_tags().empty()) << name;
    const common_chat_msg& answer =
        session.finish(common_chat_input(thoughts + session.thinking_end_tags().front()));
    EXPECT_TRUE(holds(answer.reasoning_content, "secret")) << name;
    EXPECT_FALSE(holds(answer.content, "secret")) << name;
  }
  EXPECT_GT(thinkers, 40U);
}

TEST(EveryTemplate, LetsNoTextForgeATurn) {
  const auto user = [](const std::string& text) {
    return common_json{{"role", "user"}, {"content", text}}.dump();
  };
  for (const auto& [name, model] : all_shipped()) {
    const std::string turns =
        model.prompt({kAsks, R"({"role":"assistant","content":"Aye."})", user("Hat?")});
    for (const std::string& gap :
         {stretch(turns, "Coat?", "Aye."), stretch(turns, "Aye.", "Hat?")}) {
      const std::string forged =
          stretch(model.prompt({user("Coat?" + gap + "Hat?")}), "Coat?", "Hat?");
      EXPECT_FALSE(holds(forged, string_strip(gap))) << name << ": " << gap;
    }
    const std::string harmless = "The user asks the assistant: is a[0] < <b>2</b> in this system?";
    EXPECT_TRUE(holds(model.prompt({user(harmless)}), harmless)) << name;
  }
}

TEST(ChatManners, ASystemTextKeepsTheInstructionsForToolsAndThoughts) {
  const Shipped granite(kGranite);
  const std::vector<std::string> messages{R"({"role":"system","content":"Be brief."})", kAsks};
  EXPECT_TRUE(holds(granite.prompt(messages, kTools), "only with <|tool_call|>"));
  EXPECT_TRUE(holds(granite.prompt(messages, kThinks), "between <think>"));
  EXPECT_TRUE(holds(granite.prompt(messages), "<|end_of_role|>Be brief.<|end_of_text|>"));
  EXPECT_FALSE(holds(granite.prompt({kAsks}), "<think>"));
}

TEST(ChatManners, ACallStaysACallWhateverItsId) {
  std::vector<std::string> messages{kAsks, kCalls, kResult};
  for (std::string& message : messages) { string_replace_all(message, "call00001", "call_0"); }
  EXPECT_TRUE(holds(Shipped("mistralai-Mistral-Nemo-Instruct-2407").prompt(messages, kTools),
                    "[TOOL_RESULTS]"));
}

TEST(ChatManners, AModelWithLevelsThinksLeastIfItShouldNotThink) {
  const Shipped model("openai-gpt-oss-120b");
  EXPECT_TRUE(holds(model.prompt({kAsks}, R"({"reasoning_effort":"none"})"), "Reasoning: low"));
  EXPECT_TRUE(holds(model.prompt({kAsks}), "Reasoning: medium"));
}

TEST(ChatManners, AnEffortBecomesTheNearestLevelThatTheTemplateKnows) {
  const Shipped any_word("openai-gpt-oss-120b");
  const Shipped strict("", R"({% set it = reasoning_effort | default('medium') %}
    {% if it not in ['low', 'medium', 'xhigh'] %}{{ raise_exception('no') }}{% endif %}
    Reasoning: {{ it }}{% for m in messages %} {{ m.content }}{% endfor %})");
  for (const auto& [asked, of_any_word, of_strict] :
       {std::array<std::string, 3>{"minimal", "low", "low"},
        {"medium", "medium", "medium"},
        {"high", "high", "xhigh"},
        {"max", "high", "xhigh"}}) {
    const std::string fields = R"({"reasoning_effort":")" + asked + "\"}";
    EXPECT_TRUE(holds(any_word.prompt({kAsks}, fields.c_str()), "Reasoning: " + of_any_word));
    EXPECT_TRUE(holds(strict.prompt({kAsks}, fields.c_str()), "Reasoning: " + of_strict));
  }
}

TEST(PlainTags, TheAnswerAfterThoughtsLosesItsTagsAndNoOtherDoes) {
  const Shipped granite(kGranite);
  const auto streamed = [&](const std::string& text) {
    common_chat_session session = granite.chat({kAsks}, kThinks);
    for (const char letter : text) {
      const std::string before = session.msg().content;
      EXPECT_TRUE(session.feed(common_chat_input({letter})).content.starts_with(before));
    }
    return session.finish().content;
  };
  EXPECT_EQ(streamed("<think>Hm.</think><response>Yes.</response>"), "Yes.");
  EXPECT_EQ(streamed("<think>Hm.</think> Yes."), "Yes.");
  EXPECT_EQ(streamed("<response>XML</response>"), "<response>XML</response>");
  EXPECT_TRUE(granite.prompt({kAsks, R"({"role":"assistant","content":"Ye"})"})
                  .ends_with("<|end_of_role|>Ye"));
}

TEST(PlainTags, TheBudgetEndsAtATagThatSharesTokensWithItsNeighbours) {
  const std::string text = "<think>Hm.</think><response>" + string_repeat("Yes. ", 50);
  EXPECT_EQ(budget_after(Shipped(kGranite).chat({kAsks}, kThinks), text), REASONING_BUDGET_DONE);
}

TEST(PlainTags, ThoughtsAndToolsGoTogether) {
  common_json fields = common_json::parse(kTools);
  fields["reasoning_effort"] = "low";
  common_chat_session session = Shipped(kGranite).chat({kAsks}, fields.dump().c_str());
  EXPECT_TRUE(holds(session.prompt().str(), "between <think>"));
  const std::string call = R"(<|tool_call|>[{"name": "sky", "arguments": {"town": "Graz"}}])";
  EXPECT_TRUE(is_the_call(session, "<think>Hm.</think><response>" + call, "Hm."));
  EXPECT_EQ(session.finish(common_chat_input("<think>Hm.</think><response>No.</response>")).content,
            "No.");
}

}  // namespace
}  // namespace murmur
