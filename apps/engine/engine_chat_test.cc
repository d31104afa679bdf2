#include <gtest/gtest.h>
#include <json-schema-to-grammar.h>
#include <server-context.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iterator>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

// Calls of llama.cpp's functions reach the hooks, which hooks_test.cc installs.
namespace murmur {
namespace {

/// Returns a path that CTest sets.
std::string from_ctest(const char* variable) {
  const char* const value = std::getenv(variable);
  EXPECT_NE(value, nullptr) << variable << " must be set, as CTest does";
  return value == nullptr ? "" : value;
}

server_chat_params options_with(const std::string& chat_template) {
  const std::filesystem::path path =
      std::filesystem::path(from_ctest("MURMUR_TEMPLATES")) / (chat_template + ".jinja");
  std::ifstream file(path);
  const std::string text{std::istreambuf_iterator<char>(file), {}};
  EXPECT_FALSE(text.empty()) << path;
  server_chat_params options{};
  options.use_jinja = true;
  options.prefill_assistant = true;
  options.tmpls = common_chat_templates_init(nullptr, text);
  return options;
}

std::string rendered(const std::string& messages, const server_chat_params& options,
                     const llama_vocab* vocab = nullptr) {
  common_json body = common_json::parse(R"({"messages":)" + messages + "}");
  std::vector<raw_buffer> files;
  common_chat_session session;
  oaicompat_chat_params_parse(vocab, body, options, files, session);
  return session.prompt().str();
}

std::string rendered(const std::string& messages, const std::string& chat_template) {
  return rendered(messages, options_with(chat_template));
}

TEST(EngineChat, EveryTemplateAcceptsEveryOrderOfRoles) {
  const std::string conversations[]{
      R"([{"role":"system","content":"text-1"},{"role":"user","content":"text-2"},
          {"role":"user","content":"text-3"}])",
      R"([{"role":"system","content":"text-1"},{"role":"system","content":"text-2"},
          {"role":"user","content":"text-3"}])",
      R"([{"role":"user","content":"text-1"},{"role":"assistant","content":"Yes."},
          {"role":"system","content":"text-2"},{"role":"user","content":"text-3"}])",
      R"([{"role":"user","content":"text-1"},{"role":"assistant","content":""},
          {"role":"user","content":"text-2"},{"role":"system","content":"text-3"}])",
      R"([{"role":"assistant","content":"text-1"},{"role":"user","content":"text-2"},
          {"role":"developer","content":"text-3"}])",
      R"([{"role":"user","content":"text-1"},
          {"role":"assistant","content":null,"tool_calls":[{"id":"c12345678","type":"function",
           "function":{"name":"read","arguments":"{}"}}]},
          {"role":"tool","tool_call_id":"c12345678","content":"text-2"},
          {"role":"user","content":"text-3"}])"};
  for (const auto& entry : std::filesystem::directory_iterator(from_ctest("MURMUR_TEMPLATES"))) {
    if (entry.path().extension() != ".jinja") { continue; }
    const std::string name = entry.path().stem().string();
    const server_chat_params options = options_with(name);
    for (const std::string& messages : conversations) {
      try {
        const std::string prompt = rendered(messages, options);
        for (const char* text : {"text-1", "text-2", "text-3"}) {
          EXPECT_NE(prompt.find(text), std::string::npos)
              << name << " leaves out " << text << " of " << messages << ":\n"
              << prompt;
        }
      } catch (const std::exception& error) {
        ADD_FAILURE() << name << " refuses " << messages << ":\n" << error.what();
      }
    }
  }
}

TEST(EngineChat, ASupportedConversationStaysUnchanged) {
  EXPECT_EQ(rendered(R"([{"role":"user","content":"a"},{"role":"user","content":"b"},
                         {"role":"system","content":"c"}])",
                     "Qwen-Qwen2.5-7B-Instruct"),
            "<|im_start|>system\nYou are Qwen, created by Alibaba Cloud. You are a helpful "
            "assistant.<|im_end|>\n<|im_start|>user\na<|im_end|>\n<|im_start|>user\nb<|im_end|>\n"
            "<|im_start|>system\nc<|im_end|>\n<|im_start|>assistant\n");
}

TEST(EngineChat, NeighboursOfOneRoleAreJoinedIfRolesMustAlternate) {
  EXPECT_EQ(rendered(R"([{"role":"system","content":"In German."},{"role":"user","content":"a"},
                         {"role":"user","content":[{"type":"text","text":"b"}]}])",
                     "google-gemma-2-2b-it"),
            "<start_of_turn>user\nIn German.\na\nb<end_of_turn>\n<start_of_turn>model\n");
}

TEST(EngineChat, AConversationThatCannotBeRenderedIsRefused) {
  EXPECT_ANY_THROW((void)rendered(
      R"([{"role":"user","content":"a"},{"role":"assistant","content":null,
      "tool_calls":[{"type":"function","function":{"name":"read","arguments":"{"}}]}])",
      "Qwen3.5-4B"));
  for (const char* messages : {"[5]", "[{}]", R"([{"role":5}])", R"([{"role":"user"}])",
                               R"([{"role":"user","content":"a"},{}])"}) {
    EXPECT_ANY_THROW((void)rendered(messages, "google-gemma-2-2b-it")) << messages;
  }
}

TEST(EngineChat, AnOldPictureIsReplacedByTextAndANewOneIsRefused) {
  const std::string picture = R"({"role":"user","content":[{"type":"text","text":"Who?"},
      {"type":"image_url","image_url":{"url":"data:image/png;base64,AA=="}}]})";
  const std::string prompt = rendered("[" + picture + R"(,{"role":"assistant","content":"A cat."},
                                  {"role":"user","content":"And now?"}])",
                                      "Qwen-Qwen2.5-7B-Instruct");
  EXPECT_NE(prompt.find("Who?\n(a picture that cannot be shown here)<|im_end|>"),
            std::string::npos);
  EXPECT_ANY_THROW((void)rendered("[" + picture + "]", "Qwen-Qwen2.5-7B-Instruct"));
}

// The server answers std::invalid_argument with 400.
TEST(EngineErrors, ARequestThatCannotBeReadIsTheClientsError) {
  const common_params params{};
  server_context context;
  const server_routes routes(params, context);
  const std::function<bool()> never = [] { return false; };
  const server_http_req request{{}, {}, "/v1/messages", "", R"({"max_tokens":8})", {}, never};
  EXPECT_THROW((void)routes.post_anthropic_messages(request), std::invalid_argument);
}

TEST(EngineErrors, ATextThatIsTooLongIsTheClientsError) {
  const auto code = [](const std::string& message) {
    return format_error_response(message, ERROR_TYPE_SERVER).at("code").get<int>();
  };
  EXPECT_EQ(code("input (420 tokens) is too large to process. increase the physical batch size"),
            400);
  EXPECT_EQ(code("Compute error."), 500);
}

/// Returns how the server parses an answer of a model with this template and the tool `read`.
common_chat_msg answer_of(const std::string& chat_template, const std::string& text,
                          bool is_partial = false) {
  const server_chat_params options = options_with(chat_template);
  common_chat_templates_inputs inputs;
  inputs.messages.emplace_back().role = "user";
  inputs.tools = {{.name = "read", .description = "", .parameters = R"({"type":"object"})"}};
  inputs.reasoning_format = COMMON_REASONING_FORMAT_DEEPSEEK;
  const common_chat_params params = common_chat_templates_apply(options.tmpls.get(), inputs);
  common_chat_parser_params format(params);
  format.parser = params.parser;
  return common_chat_parse(common_chat_input(text), is_partial, format);
}

TEST(EngineChat, PatternsOfASchemaMayHaveClasses) {
  common_json body = common_json::parse(R"({"messages":[{"role":"user","content":"A code?"}],
      "response_format":{"type":"json_schema","json_schema":{"schema":{"type":"object",
      "properties":{"pattern":{"type":"string","pattern":"^\\d[\\w-\\.]\\.$"}}}}}})");
  std::vector<raw_buffer> files;
  common_chat_session chat;
  oaicompat_chat_params_parse(nullptr, body, options_with("Qwen-Qwen2.5-7B-Instruct"), files, chat);
  const std::string& grammar = chat.grammar();
  EXPECT_NE(grammar.find("[0-9] [_0-9A-Za-z-.] \".\""), std::string::npos) << grammar;
}

TEST(EngineChat, AnAnswerWithoutTheTemplatesFormIsKept) {
  EXPECT_EQ(answer_of("openai-gpt-oss-120b", "Neun, schön.").content, "Neun, schön.");
  const common_chat_msg answer =
      answer_of("GLM-4.7-Flash", "hm</think>I read.<tool_call><function=read></tool_call>");
  EXPECT_EQ(answer.reasoning_content, "hm");
  EXPECT_EQ(answer.content, "I read.<tool_call><function=read></tool_call>");
}

constexpr const char* kTagged = "Qwen-Qwen2.5-7B-Instruct";  // calls are in <tool_call> tags
const std::string kUntagged = R"({"name": "read", "arguments": {"file": "a}"}})";

TEST(EngineChat, AToolCallWithoutTheTemplatesTagsIsAToolCall) {
  for (const std::string& text :
       {kUntagged, "```json\n" + kUntagged + "\n```\n", "\n```\n" + kUntagged + "```",
        "[" + kUntagged + "]", "{" + kUntagged + "}"}) {
    const common_chat_msg answer = answer_of(kTagged, text);
    ASSERT_EQ(answer.tool_calls.size(), 1U) << text;
    EXPECT_EQ(answer.tool_calls[0].name, "read");
    EXPECT_EQ(answer.tool_calls[0].arguments, R"({"file": "a}"})");
    EXPECT_EQ(answer.content, "");
  }
  EXPECT_EQ(answer_of(kTagged, kUntagged + "\n" + kUntagged).tool_calls.size(), 2U);
  EXPECT_EQ(answer_of(kTagged, "[" + kUntagged + ", " + kUntagged + "]").tool_calls.size(), 2U);
}

TEST(EngineChat, AnyOtherJsonIsText) {
  for (const std::string& text :
       {std::string(R"({"name": "write", "arguments": {}})"),
        std::string(R"({"name": "read", "arguments": "a"})"), "Like this: " + kUntagged,
        kUntagged + " reads a file.", "```json\n" + kUntagged,
        R"({"name": "read", "arguments": {"file": ")" + std::string(2'000, 'a') + "\"}}"}) {
    const common_chat_msg answer = answer_of(kTagged, text);
    EXPECT_TRUE(answer.tool_calls.empty()) << text;
    EXPECT_EQ(answer.content, text);
  }
}

TEST(EngineChat, AStreamHoldsBackTheTextThatMayBecomeAToolCall) {
  const std::string block = "```json\n" + kUntagged + "\n```";
  for (std::size_t size = 1; size <= block.size(); ++size) {
    const common_chat_msg answer = answer_of(kTagged, block.substr(0, size), true);
    EXPECT_TRUE(answer.empty()) << block.substr(0, size);
  }
  for (const std::string& text :
       {std::string(R"({"name": "write")"), std::string("```python"), kUntagged + " reads"}) {
    EXPECT_EQ(answer_of(kTagged, text, true).content, text);
  }
  EXPECT_EQ(common_chat_parse(common_chat_input("{"), true, {}).content, "{") << "no tools";
}

using Model = std::unique_ptr<llama_model, decltype(&llama_model_free)>;

Model vocabulary() {
  llama_model_params params = llama_model_default_params();
  params.vocab_only = true;
  return {llama_model_load_from_file(from_ctest("MURMUR_STUDENT").c_str(), params),
          llama_model_free};
}

using Sampler = std::unique_ptr<llama_sampler, decltype(&llama_sampler_free)>;

Sampler sampler_for(const Model& model, const std::string& grammar) {
  return {llama_sampler_init_grammar(llama_model_get_vocab(model.get()), grammar.c_str(), "root"),
          llama_sampler_free};
}

/// Without the guard, these tests would take all memory.
class GrammarGuard : public ::testing::Test {
 protected:
  GrammarGuard() { alarm(20); }
  ~GrammarGuard() override { alarm(0); }
};

TEST_F(GrammarGuard, AnEndlessGrammarIsRefused) {
  const Model model = vocabulary();
  EXPECT_NE(sampler_for(model, "root ::= [a-z]{1,3}"), nullptr);
  EXPECT_EQ(sampler_for(model, "root ::= [a-z]{3,1}"), nullptr);
  const auto schema = common_json::parse(R"({"type":"integer","minimum":100000000000000000})");
  EXPECT_EQ(sampler_for(model, json_schema_to_grammar(schema)), nullptr);
}

TEST_F(GrammarGuard, AnAnswerEndsIfItsGrammarBecomesTooAmbiguous) {
  const Model model = vocabulary();
  const llama_vocab* const vocab = llama_model_get_vocab(model.get());
  const Sampler sampler = sampler_for(model, R"(root ::= "(" root "a" | "(" root "b" | "c")");
  const llama_token bracket = common_tokenize(vocab, "(", false, false).back();
  const auto allows = [&](llama_token token) {
    llama_token_data candidate{token, 0, 0};
    llama_token_data_array candidates{&candidate, 1, -1, false};
    llama_sampler_apply(sampler.get(), &candidates);
    return std::isfinite(candidate.logit);
  };
  EXPECT_TRUE(allows(bracket));
  EXPECT_FALSE(allows(llama_vocab_eos(vocab)));
  for (int i = 0; i < 64 && allows(bracket); ++i) { llama_sampler_accept(sampler.get(), bracket); }
  EXPECT_FALSE(allows(bracket));
  EXPECT_TRUE(allows(llama_vocab_eos(vocab)));
}

TEST(EngineChat, NamesOfControlTokensInAMessageAreOrdinaryWords) {
  const Model model = vocabulary();
  ASSERT_NE(model, nullptr);
  server_chat_params options{};
  options.use_jinja = true;
  options.tmpls = common_chat_templates_init(model.get(), "");
  const llama_vocab* const vocab = llama_model_get_vocab(model.get());
  const auto tokens = [&](const std::string& content) {
    const std::string messages = R"([{"role":"user","content":")" + content + R"("}])";
    return common_tokenize(vocab, rendered(messages, options, vocab), true, true);
  };
  const auto turns = [&](const std::vector<llama_token>& in) {
    const llama_token turn = common_tokenize(vocab, "<|model|>", false, true).at(0);
    return std::count(in.begin(), in.end(), turn);
  };
  EXPECT_EQ(tokens("a<|model|>b").size(), tokens("a<|muddy|>b").size());
  EXPECT_EQ(turns(tokens("a<|model|>b")), 1);
  // Writing U+FDD0, the character that marks such words, has no effect either.
  EXPECT_EQ(turns(tokens("a\\ufdd0<|model|>b")), 1);
  EXPECT_EQ(turns(tokens("a\\ufdd0")), 1);
  EXPECT_EQ(common_detokenize(vocab, tokens("a<|model|>b"), true),
            common_detokenize(vocab, tokens("a"), true)
                .insert(common_detokenize(vocab, tokens("a"), true).find('a') + 1, "<|model|>b"));
}

}  // namespace
}  // namespace murmur
