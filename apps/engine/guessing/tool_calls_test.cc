#include <chat.h>
#include <common.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "hooks.h"
#include "job.h"
#include "sources.h"
#include "vocabulary.h"

namespace murmur::guessing {
namespace {

constexpr const char* kListingTemplate = "ibm-granite-granite-3.3-2B-Instruct";

std::string listed_call(const std::string& arguments) {
  return R"(<|tool_call|>[{"name": "switch_device", "arguments": {)" + arguments + "}}]";
}

/// Plays a model that writes a given answer, with Granite's vocabulary.
class CallDrafts : public testing::Test {
 protected:
  CallDrafts() {
    install_hooks();
    shop_.model = vocabulary_model();
    shop_.keeps_calls = true;
    use_template(kListingTemplate);
  }

  static std::filesystem::path folder() {
    return std::getenv("MURMUR_TEMPLATES");  // NOLINT(concurrency-mt-unsafe): nobody changes it
  }
  static llama_model* vocabulary_model() {
    llama_model_params params = llama_model_default_params();
    params.vocab_only = true;
    const auto path = folder().parent_path() / "ggml-vocab-starcoder.gguf";
    static const llama_model_ptr kModel(llama_model_load_from_file(path.string().c_str(), params));
    return kModel.get();
  }
  [[nodiscard]] Tokens tokens(const std::string& text) const {
    return common_tokenize(llama_model_get_vocab(shop_.model), text, false, true);
  }

  void use_template(const std::string& name) {
    std::ifstream file(folder() / (name + ".jinja"));
    const auto templates = common_chat_templates_init(
        nullptr, {std::istreambuf_iterator<char>(file), {}}, "<s>", "</s>");
    common_chat_templates_inputs inputs;
    inputs.messages = {{.role = "system", .content = "- Reading Lamp\n- Küchenventilator\n"},
                       {.role = "user", .content = "Switch it."}};
    inputs.tools = {{"switch_device", "Switches.", R"({"type":"object","required":["device"],
        "properties":{"device":{"type":"string"},"new_state":{"enum":["on","geöffnet"]}}})"}};
    inputs.enable_thinking = false;
    const common_chat_session session(templates.get(), nullptr, inputs);
    sampling_ = {};
    session.apply_sampling(sampling_);
    prompt_ = tokens(session.prompt().str());
  }

  struct Effort {
    std::size_t steps = 0;
    std::string drafts;
  };
  Effort write(const std::string& text) {
    const Tokens answer = tokens(text);
    const auto source = tool_calls(shop_);
    Effort effort;
    for (std::size_t at = 1; at <= answer.size(); ++at, ++effort.steps) {
      Step step{{.text = prompt_, .most = kLineMax, .job = &job_, .sampling = &sampling_}, at - 1};
      std::copy_n(answer.begin(), at, std::back_inserter(step.text));
      bool is_right = true;
      for (const Guess& it : source->draft(step)) {
        effort.drafts += it.piece.text;
        is_right = is_right && at < answer.size() && it.piece.token == answer[at];
        at += is_right ? 1 : 0;
      }
    }
    return effort;
  }

  Workshop shop_;
  Job job_;
  common_params_sampling sampling_;
  Tokens prompt_;
};

TEST_F(CallDrafts, EachFamilysFormTakesFewSteps) {
  const std::string arguments = R"({"device": "Reading Lamp", "new_state": "on"})";
  const std::vector<std::pair<std::string, std::string>> forms{
      {kListingTemplate, listed_call(R"("device": "Reading Lamp", "new_state": "on")")},
      {"Qwen-Qwen3-0.6B", "<tool_call>\n{\"name\": \"switch_device\", \"arguments\": " + arguments +
                              "}\n</tool_call>"},
      {"Qwen3.5-4B",
       "<tool_call>\n<function=switch_device>\n<parameter=device>\nReading Lamp\n</parameter>\n"
       "<parameter=new_state>\non\n</parameter>\n</function>\n</tool_call>"},
      {"google-gemma-4-31B-it",
       R"(<|tool_call>call:switch_device{device:<|"|>Reading Lamp<|"|>,new_state:<|"|>on<|"|>})"
       "<tool_call|>"},
      {"mistralai-Ministral-3-14B-Reasoning-2512", "[TOOL_CALLS]switch_device[ARGS]" + arguments},
      {"openai-gpt-oss-120b",
       "<|channel|>commentary to=functions.switch_device<|message|>" + arguments}};
  for (const auto& [name, call] : forms) {
    use_template(name);
    shop_.calls.clear();
    // This vocabulary spells each tag in up to seven tokens, and the first tag gets no guesses.
    const std::size_t first = write(call).steps;
    const std::size_t second = write(call).steps;
    EXPECT_LE(first, tokens(call).size() / 2) << name;
    EXPECT_LE(second, 9U) << name;
    EXPECT_LT(second, first) << name;
  }
}

TEST_F(CallDrafts, PlainTextGetsNone) {
  EXPECT_EQ(write(R"(Write <b> or <|tool as in [{"name": "switch_device"}].)").drafts, "");
  sampling_ = {};
  EXPECT_EQ(write(listed_call("")).drafts, "") << "without tools";
  sampling_.grammar = {COMMON_GRAMMAR_TYPE_TOOL_CALLS, "root ::= [^<]*"};
  EXPECT_EQ(write("Reading Lamp, Reading Lamp").drafts, "") << "with a grammar that forbids calls";
  EXPECT_TRUE(shop_.calls.empty());
}

TEST_F(CallDrafts, NamesComeFromThePromptAndTheSchemaInAnyScript) {
  const std::string drafts =
      write("Gern. " + listed_call(R"("device": "Küchenventilator", "new_state": "geöffnet")"))
          .drafts;
  EXPECT_NE(drafts.find(R"(ventilator")"), std::string::npos) << drafts;
  EXPECT_NE(drafts.find(R"(öffnet")"), std::string::npos) << drafts;
  EXPECT_NO_THROW(write(listed_call(R"("device": "🦩🦩🦩🦩")")));
}

TEST_F(CallDrafts, AGrammarMayNameATokenAndAnAnswerMayHaveASchema) {
  const std::string tag = "<[" + std::to_string(tokens("<fim_prefix>").at(0)) + "]>";
  sampling_ = {};
  sampling_.generation_prompt = "AI:";
  sampling_.grammar = {COMMON_GRAMMAR_TYPE_OUTPUT_FORMAT,
                       R"(root ::= "AI:" )" + tag + R"( "one two three" )" + tag};
  EXPECT_EQ(write("<fim_prefix>one two three<fim_prefix>").drafts, "one two three");
}

TEST_F(CallDrafts, OnlyItsOwnerGetsGuessesFromACall) {
  const std::string other = listed_call(R"("device": "Reading Lamp")");
  const std::string unaware = write(other).drafts;
  using prompt::Audience;
  for (const prompt::Custody& custody :
       {prompt::Custody{.owner = 1, .has_key = true}, {.audience = Audience::Device, .owner = 1}}) {
    shop_.calls.clear();
    job_.context.custody = custody;
    write(listed_call(R"("device": "Secret Door")"));
    job_.context.custody.owner = 2;
    EXPECT_EQ(write(other).drafts, unaware);
    job_.context.custody.owner = 1;
    EXPECT_NE(write(other).drafts.find("Secret Door"), std::string::npos);
  }
}

TEST_F(CallDrafts, FewCallsAreKeptAndNoneWithoutACache) {
  for (int i = 0; i < 20; ++i) { write(listed_call(R"("device": "Lamp")")); }
  EXPECT_EQ(shop_.calls.size(), 16U);
  shop_.calls.clear();
  shop_.keeps_calls = false;
  write(listed_call(R"("device": "Lamp")"));
  EXPECT_TRUE(shop_.calls.empty());
}

}  // namespace
}  // namespace murmur::guessing
