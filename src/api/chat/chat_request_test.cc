#include "api/chat/chat_request.h"

#include <gtest/gtest.h>

#include <boost/json/parse.hpp>

#include "api/chat/request_fields.h"

namespace murmur::openai {
namespace {

using prompt::Message;
using prompt::Role;

/// Returns a body with one message and the members `more`, which start with a comma.
std::string body_with(std::string_view more) {
  return R"({"model":"murmur","messages":[{"role":"user","content":"Why?"}])" + std::string(more) +
         "}";
}

std::string with_messages(std::string_view messages) {
  return R"({"model":"murmur","messages":)" + std::string(messages) + "}";
}

ChatRequest taken(std::string_view body) {
  const auto request = RequestBody(body).chat();
  EXPECT_TRUE(request.has_value()) << request.error().message;
  return *request;
}

/// Returns the error's message, and checks that it starts with `param`, the field's path.
std::string refusal_of(std::string_view body) {
  const auto request = RequestBody(body).chat();
  if (request) { return "taken"; }
  EXPECT_EQ(request.error().status, 400U);
  EXPECT_TRUE(request.error().message.starts_with(request.error().param));
  return request.error().message;
}

TEST(ChatRequest, AMinimalBodyLeavesTheRestToDefaults) {
  const ChatRequest request = taken(body_with(""));
  EXPECT_EQ(request.head.model, "murmur");
  EXPECT_EQ(*request.chat.prompt.conversation, (prompt::Conversation{{Role::User, "Why?"}}));
  EXPECT_FALSE(request.head.stream);
  EXPECT_FALSE(request.head.include_usage);
  EXPECT_FALSE(request.chat.sampling.temperature);
  EXPECT_FALSE(request.murmur.layers);
  EXPECT_EQ(request.murmur.trace, moa::TraceLevel::Off);
}

TEST(ChatRequest, ReadsSampling) {
  const prompt::Sampling sampling =
      taken(body_with(R"(,"max_tokens":5,"temperature":0.5,"top_p":1,"seed":7,"stop":["a","b"])"))
          .chat.sampling;
  EXPECT_EQ(sampling.max_tokens, 5U);
  EXPECT_EQ(sampling.temperature, 0.5);
  EXPECT_EQ(sampling.top_p, 1);
  EXPECT_EQ(sampling.seed, 7U);
  EXPECT_EQ(sampling.stop, (std::vector<std::string>{"a", "b"}));
}

TEST(ChatRequest, SamplerAndTemplateFieldsArePassedOnUnchanged) {
  const prompt::Sampling sampling =
      taken(body_with(R"(,"top_k":20,"logit_bias":[["no",-5]],"reasoning_effort":"none",)"
                      R"("user":"me","chat_template_kwargs":{"enable_thinking":false})"))
          .chat.sampling;
  EXPECT_EQ(sampling.sampler_fields, R"("top_k":20,"logit_bias":[["no",-5]])");
  EXPECT_EQ(sampling.template_fields,
            R"("reasoning_effort":"none","chat_template_kwargs":{"enable_thinking":false})");
}

TEST(ChatRequest, RefusesTokenNumbersBecauseTheyDifferBetweenModels) {
  for (const std::string_view bias : {R"({"50256":-100})", "[[15043,1]]", R"([["a",1],[3,1]])"}) {
    EXPECT_EQ(refusal_of(body_with(R"(,"logit_bias":)" + std::string(bias))),
              "logit_bias: uses token numbers, which differ from model to model; give the tokens' "
              R"(texts instead: [["text", -1]], or ask "local")");
  }
  taken(body_with(R"(,"logit_bias":{})"));
}

TEST(ChatRequest, BoundsWhatIsSentToEveryPeer) {
  const std::string note(70'000, 'x');
  EXPECT_EQ(refusal_of(body_with(R"(,"chat_template_kwargs":{"note":")" + note + R"("})")),
            "the body must have at most 65536 bytes in the fields for samplers and templates, "
            "such as logit_bias and chat_template_kwargs");
}

TEST(ChatRequest, TheNewerTokenLimitWins) {
  const auto limit = [](std::string_view more) {
    return taken(body_with(more)).chat.sampling.max_tokens;
  };
  EXPECT_EQ(limit(R"(,"max_tokens":5,"max_completion_tokens":6)"), 6U);
  EXPECT_EQ(limit(R"(,"max_tokens":5,"max_completion_tokens":null)"), 5U);
  EXPECT_EQ(limit(R"(,"max_tokens":40.0)"), 40U);
  EXPECT_EQ(limit(R"(,"max_tokens":-1)"), std::nullopt);  // llama.cpp's value for no limit
}

TEST(ChatRequest, ASeedIsAnyIntegerOf64Bits) {
  const auto seed = [](std::string_view text) {
    return taken(body_with(R"(,"seed":)" + std::string(text))).chat.sampling.seed;
  };
  EXPECT_EQ(seed("-1"), 0xffffffffU);
  EXPECT_EQ(seed("4294967298"), 2U);
  EXPECT_EQ(seed("18446744073709551615"), 0xffffffffU);
  EXPECT_EQ(refusal_of(body_with(R"(,"seed":0.5)")), "seed: must be an integer of at most 64 bits");
}

TEST(ChatRequest, AStopMayBeASingleText) {
  EXPECT_EQ(taken(body_with(R"(,"stop":"end")")).chat.sampling.stop,
            std::vector<std::string>{"end"});
}

TEST(ChatRequest, ReadsStreamOptions) {
  const auto request =
      taken(body_with(R"(,"stream":true,"stream_options":{"include_usage":true})"));
  EXPECT_TRUE(request.head.stream);
  EXPECT_TRUE(request.head.include_usage);
}

TEST(ChatRequest, ReadsTheRunsOptions) {
  const RunOptions options =
      taken(body_with(R"(,"murmur":{"layers":0,"fan_out":64,"deadline_ms":1500,)"
                      R"("wait_for_all":true,"trace":"stream"})"))
          .murmur;
  EXPECT_EQ(options.layers, 0U);
  EXPECT_EQ(options.fan_out, 64U);
  EXPECT_EQ(options.deadline, 1500ms);
  EXPECT_TRUE(options.wait_for_all);
  EXPECT_EQ(options.trace, moa::TraceLevel::Stream);
  EXPECT_EQ(options.proposals, nullptr);
  EXPECT_EQ(taken(body_with(R"(,"murmur":{"trace":true})")).murmur.trace, moa::TraceLevel::Final);
}

TEST(ChatRequest, ReadsEveryRole) {
  const auto request = taken(with_messages(
      R"([{"role":"system","content":"s"},{"role":"developer","content":"d"},{"role":"user","content":"u"},
          {"role":"assistant","content":null,"tool_calls":[{}]},{"role":"tool","content":"t","tool_call_id":"1"}])"));
  EXPECT_EQ(*request.chat.prompt.conversation,
            (prompt::Conversation{{Role::System, "s"},
                                  {Role::System, "d"},
                                  {Role::User, "u"},
                                  {Role::Assistant, "", R"("tool_calls":[{}])"},
                                  {Role::Tool, "t", R"("tool_call_id":"1")"}}));
}

TEST(ChatRequest, AnOldPictureIsReplacedByTextAndANewOneIsRefused) {
  const std::string picture =
      R"({"role":"user","content":[{"type":"text","text":"Who?"},{"type":"image_url"}]})";
  const auto request = taken(with_messages(
      "[" + picture + R"(,{"role":"tool","content":null},{"role":"user","content":"And now?"}])"));
  EXPECT_EQ(request.chat.prompt.conversation->at(0).content,
            "Who?\n(a picture that cannot be shown here)");
  EXPECT_EQ(request.chat.prompt.conversation->at(1).content, "");
  EXPECT_EQ(refusal_of(with_messages(R"([{"role":"user","content":"Hello"},)" + picture + "]")),
            "messages[1].content[1].type: " + std::string(kOnlyText));
}

TEST(ChatRequest, JoinsTheTextsOfParts) {
  const auto request = taken(with_messages(
      R"([{"role":"user","content":[{"type":"text","text":"a"},{"type":"text","text":"b"}]}])"));
  EXPECT_EQ(request.chat.prompt.conversation->at(0).content, "a\nb");
}

TEST(ChatRequest, IgnoresUnknownFields) {
  taken(body_with(
      R"(,"user":"me","metadata":{"x":[1]},"store":false,"n":1,"tools":[],"logprobs":false)"));
  taken(body_with(R"(,"tool_choice":"none","tools":[{}],"response_format":{"type":"text"})"));
}

struct Refused {
  std::string_view more;
  std::string_view message;
};

TEST(ChatRequest, AcceptsNullAndEmptyTextsAsLlamaServerDoes) {
  const auto request = taken(with_messages(
      R"([{"role":"user","content":"Lamp on."},{"role":"tool","tool_call_id":"c","content":null}])"));
  EXPECT_EQ(request.chat.prompt.conversation->at(1).content, "");
  EXPECT_TRUE(taken(body_with(R"(,"stop":"")")).chat.sampling.stop.empty());
  EXPECT_EQ(taken(body_with(R"(,"stop":["","a"])")).chat.sampling.stop,
            std::vector<std::string>{"a"});
}

TEST(ChatRequest, ATopPOfZeroLeavesTheLikeliestToken) {
  const double top_p = taken(body_with(R"(,"top_p":0)")).chat.sampling.top_p.value_or(1);
  EXPECT_GT(top_p, 0) << "vLLM refuses 0";
  EXPECT_LT(top_p, 1e-5);
}

TEST(ChatRequest, LlamaServersNameForTheLimitCountsToo) {
  EXPECT_EQ(taken(body_with(R"(,"n_predict":7)")).chat.sampling.max_tokens, 7U);
}

TEST(ChatRequest, ARunRefusesWhatOnlyOpenAisServersDo) {
  EXPECT_TRUE(refusal_of(body_with(R"(,"web_search_options":{})")).starts_with("web_search_"));
  EXPECT_TRUE(refusal_of(body_with(R"(,"audio":{"voice":"ash"})")).starts_with("audio: "));
  EXPECT_EQ(refusal_of(body_with(R"(,"modalities":["text","audio"])")),
            "modalities[1]: must be text");
  EXPECT_EQ(taken(body_with(R"(,"modalities":["text"])")).chat.form, nullptr);
}

TEST(ChatRequest, AnEarlierRefusalIsTextOfTheConversation) {
  const auto request = taken(R"({"messages":[{"role":"assistant","content":null,"refusal":"No."},
      {"role":"assistant","content":[{"type":"refusal","refusal":"Never."}]}]})");
  EXPECT_EQ(request.chat.prompt.conversation->at(0).content, "No.");
  EXPECT_EQ(request.chat.prompt.conversation->at(1).content, "Never.");
}

TEST(ChatRequest, TheLocalModelGetsTheResultOfAFunction) {
  constexpr std::string_view kBody = R"({"messages":[{"role":"function","content":"3"}]})";
  EXPECT_TRUE(RequestBody(kBody).check_messages());
  EXPECT_FALSE(RequestBody(kBody).chat());
  EXPECT_EQ(RequestBody(R"({"messages":[{"role":"me"}]})").check_messages().error().code,
            "bad_request");
}

TEST(ChatRequest, NamesTheInvalidField) {
  constexpr std::string_view kTokens = ": must be a whole number from 1 to 2147483647";
  const Refused cases[]{
      {R"(,"max_tokens":0)", "max_tokens"},
      {R"(,"max_completion_tokens":"9")", "max_completion_tokens"},
  };
  for (const Refused& each : cases) {
    EXPECT_EQ(refusal_of(body_with(each.more)), std::string(each.message) += kTokens);
  }
  EXPECT_EQ(refusal_of(body_with(R"(,"temperature":-0.1)")),
            "temperature: must be a number from 0 to 2");
  EXPECT_EQ(refusal_of(body_with(R"(,"temperature":"hot")")),
            "temperature: must be a number from 0 to 2");
  EXPECT_EQ(refusal_of(body_with(R"(,"top_p":1.5)")), "top_p: must be a number from 0 to 1");
  EXPECT_EQ(refusal_of(body_with(R"(,"stream":1)")), "stream: must be true or false");
  EXPECT_EQ(refusal_of(body_with(R"(,"stream_options":[])")), "stream_options: must be an object");
  EXPECT_EQ(refusal_of(body_with(R"(,"stop":[1])")), "stop[0]: must be text");
  EXPECT_EQ(refusal_of(body_with(R"(,"stop":5)")), "stop: must be a list");
  EXPECT_EQ(refusal_of(R"({"model":5,"messages":[{"role":"user","content":""}]})"),
            "model: must be text");
}

TEST(ChatRequest, NamesTheInvalidMessage) {
  EXPECT_EQ(refusal_of(R"({"model":"murmur"})"),
            "messages: must be a list of at least one message");
  EXPECT_EQ(refusal_of(with_messages("[]")), "messages: must be a list of at least one message");
  EXPECT_EQ(refusal_of(with_messages("5")), "messages: must be a list");
  EXPECT_EQ(refusal_of(with_messages("[5]")), "messages[0]: must be an object");
  EXPECT_EQ(
      refusal_of(with_messages(R"([{"role":"user","content":"a"},{"role":"bot","content":"b"}])")),
      "messages[1].role: must be one of system, developer, user, assistant, tool");
  EXPECT_EQ(refusal_of(with_messages(R"([{"content":"a"}])")),
            "messages[0].role: must be one of system, developer, user, assistant, tool");
  EXPECT_EQ(refusal_of(with_messages(R"([{"role":"user"}])")),
            "messages[0].content: must be text or a list of text parts");
  for (const char* content : {"5", "{}"}) {
    EXPECT_EQ(
        refusal_of(with_messages(R"([{"role":"user","content":)" + std::string(content) + "}]")),
        "messages[0].content: must be text or a list of text parts");
  }
  EXPECT_EQ(refusal_of(with_messages(R"([{"role":"user","content":[{"type":"image_url"}]}])")),
            "messages[0].content[0].type: " + std::string(kOnlyText));
  EXPECT_EQ(refusal_of(with_messages(R"([{"role":"user","content":[{"type":"text"}]}])")),
            "messages[0].content[0].text: must be text");
}

TEST(ChatRequest, NamesTheInvalidOption) {
  EXPECT_EQ(refusal_of(body_with(R"(,"murmur":{"layers":9})")),
            "murmur.layers: must be a whole number from 0 to 8");
  EXPECT_EQ(refusal_of(body_with(R"(,"murmur":{"fan_out":-1})")),
            "murmur.fan_out: must be a whole number from 0 to 64");
  EXPECT_EQ(refusal_of(body_with(R"(,"murmur":{"deadline_ms":0})")),
            "murmur.deadline_ms: must be a whole number from 1 to 86400000");
  EXPECT_EQ(refusal_of(body_with(R"(,"murmur":{"trace":"all"})")),
            R"(murmur.trace: must be true, false or "stream")");
  EXPECT_EQ(refusal_of(body_with(R"(,"murmur":{"layer":2})")),
            "murmur.layer: is not supported; use one of layers, fan_out, choice, samples, "
            "aggregator, deadline_ms, wait_for_all, read_ahead, trace, sources, long_input, "
            "supervisor, kind, proposals");
  EXPECT_EQ(refusal_of(body_with(R"(,"murmur":{"kind":"sum"})")),
            "murmur.kind: must be number, fact, choice or open");
  for (const std::string samples : {"0", "1025", "2.5", R"("4")"}) {
    EXPECT_EQ(refusal_of(body_with(R"(,"murmur":{"samples":)" + samples + "}")),
              "murmur.samples: must be a whole number from 1 to 1024");
  }
  EXPECT_EQ(refusal_of(body_with(R"(,"murmur":{"aggregator":"best"})")),
            "murmur.aggregator: must be own or strongest");
  EXPECT_EQ(refusal_of(body_with(R"(,"murmur":{"read_ahead":"no"})")),
            "murmur.read_ahead: must be true or false");
  EXPECT_EQ(refusal_of(body_with(R"(,"murmur":{"choice":"best"})")),
            "murmur.choice: must be uniform, capacity or distinct");
  EXPECT_EQ(refusal_of(body_with(R"(,"murmur":5)")), "murmur: must be an object");
  EXPECT_EQ(refusal_of(body_with(R"(,"murmur":{"proposals":["a",null]})")),
            "murmur.proposals[1]: must be text");
}

TEST(ChatRequest, FieldsForTheAnswersFormArePassedOnUnchanged) {
  const auto form_of = [](std::string_view more) { return taken(body_with(more)).chat.form; };
  const auto tools = form_of(
      R"(,"tools":[{"type":"function"}],"tool_choice":"required","parallel_tool_calls":false)");
  ASSERT_NE(tools, nullptr);
  EXPECT_EQ(
      tools->fields,
      R"("tools":[{"type":"function"}],"tool_choice":"required","parallel_tool_calls":false)");
  EXPECT_EQ(form_of(R"(,"response_format":{"type":"json_object"},"grammar":"root ::= x")")->fields,
            R"("response_format":{"type":"json_object"},"grammar":"root ::= x")");
  EXPECT_EQ(form_of(R"(,"logprobs":true,"top_logprobs":3)")->fields,
            R"("logprobs":true,"top_logprobs":3)");
  EXPECT_EQ(form_of(R"(,"n":2)")->choices, 2U);
}

TEST(ChatRequest, WithoutSuchFieldsThereIsNoForm) {
  for (const std::string_view more :
       {"", R"(,"n":1,"tools":[],"logprobs":false,"top_logprobs":3)",
        R"(,"tool_choice":"none","response_format":{"type":"text"})"}) {
    EXPECT_EQ(taken(body_with(more)).chat.form, nullptr) << more;
  }
}

TEST(ChatRequest, ToolsThatMayNotBeCalledStayInThePrompt) {
  const auto form = taken(body_with(R"(,"tool_choice":"none","tools":[{}])")).chat.form;
  EXPECT_EQ(form->fields, R"("tools":[{}],"tool_choice":"none")");
  EXPECT_FALSE(form->offers_tools);
}

TEST(ChatRequest, BoundsTheFormOfAnAnswer) {
  EXPECT_EQ(refusal_of(body_with(R"(,"n":17)")), "n: must be a whole number from 1 to 16");
  EXPECT_EQ(refusal_of(body_with(R"(,"logprobs":true,"top_logprobs":21)")),
            "top_logprobs: must be a whole number from 0 to 20");
  for (const std::string_view functions : {"[{}]", "[]", "{}"}) {
    EXPECT_EQ(refusal_of(body_with(R"(,"functions":)" + std::string(functions))),
              "functions: is OpenAI's older form, which is not supported; send tools");
  }
}

TEST(ChatRequest, ToolCallsAndTheirResultsStayInTheConversation) {
  const auto request =
      taken(with_messages(R"([{"role":"assistant","content":null,"tool_calls":[{"id":"c"}]},)"
                          R"({"role":"tool","tool_call_id":"c","content":"9"}])"));
  EXPECT_EQ(request.chat.prompt.conversation->at(0).fields, R"("tool_calls":[{"id":"c"}])");
  EXPECT_EQ(request.chat.prompt.conversation->at(1).fields, R"("tool_call_id":"c")");
}

TEST(ChatRequest, RefusesNulAndInvalidUtf8) {
  EXPECT_EQ(refusal_of(with_messages(R"([{"role":"user","content":"a\u0000b"}])")),
            "messages[0].content: must not hold NUL");
  EXPECT_EQ(refusal_of(with_messages("[{\"role\":\"user\",\"content\":\"\xff\"}]")),
            "the body is not valid UTF-8");
  EXPECT_NE(refusal_of(with_messages(R"([{"role":"user","content":"\ud800"}])")), "taken");
}

TEST(ChatRequest, BoundsWhatCanGrow) {
  std::string stops = R"(,"stop":["s")";
  for (int i = 0; i < 16; ++i) { stops += R"(,"s")"; }
  EXPECT_EQ(refusal_of(body_with(stops + "]")), "stop: must have at most 16 entries");
  EXPECT_EQ(refusal_of(R"({"model":")" + std::string(257, 'm') +
                       R"(","messages":[{"role":"user","content":""}]})"),
            "model: must have at most 256 bytes");
  EXPECT_NE(refusal_of(body_with(R"(,"x":)" + std::string(1000, '[') + std::string(1000, ']'))),
            "taken");
}

TEST(RequestHead, IsReadFromBodiesForTheLocalModelOnly) {
  const auto head =
      RequestBody(
          R"({"model":"local","stream":true,"n":3,"tools":[{}],"messages":"?","stream_options":null})")
          .head();
  ASSERT_TRUE(head.has_value());
  EXPECT_EQ(head->model, "local");
  EXPECT_TRUE(head->stream);
  EXPECT_FALSE(head->include_usage);
}

TEST(RequestHead, AMissingModelIsEmpty) { EXPECT_EQ(RequestBody("{}").head()->model, ""); }

TEST(RequestHead, RefusesWhatMustNotReachAnEngine) {
  EXPECT_EQ(RequestBody(R"({"grammar":"\u0000"})").head().error().param, "grammar");
  EXPECT_EQ(RequestBody("{").head().error().status, 400U);
  EXPECT_EQ(RequestBody(R"({"stream":"yes"})").head().error().param, "stream");
}

namespace json = boost::json;

wire::Propose a_propose() {
  wire::Propose propose;
  propose.prompt.conversation = std::make_shared<const prompt::Conversation>(prompt::Conversation{
      {prompt::Role::System, "Be brief."}, {prompt::Role::User, "Why \"so\"?"}});
  propose.sampling = {.max_tokens = 64,
                      .temperature = 0.7,
                      .top_p = 0.9,
                      .seed = 5,
                      .stop = {"###"},
                      .sampler_fields = R"("top_k":20)",
                      .template_fields = R"("reasoning_effort":"none")"};
  return propose;
}

TEST(ProposalBody, AMurmurPeerGetsEveryPart) {
  wire::Propose propose = a_propose();
  propose.prompt.proposals =
      std::make_shared<const prompt::Proposals>(prompt::Proposals{"one\n", "\xc3\xa9"});
  const auto request = RequestBody(proposal_body(propose)).chat();
  ASSERT_TRUE(request.has_value());
  EXPECT_EQ(request->head.model, "local");
  EXPECT_TRUE(request->head.stream);
  EXPECT_TRUE(request->head.include_usage);
  EXPECT_EQ(*request->chat.prompt.conversation, *propose.prompt.conversation);
  EXPECT_EQ(*request->murmur.proposals, *propose.prompt.proposals);
  EXPECT_EQ(request->chat.sampling.max_tokens, 64U);
  EXPECT_EQ(request->chat.sampling.temperature, 0.7);
  EXPECT_EQ(request->chat.sampling.top_p, 0.9);
  EXPECT_EQ(request->chat.sampling.seed, 5U);
  EXPECT_EQ(request->chat.sampling.stop, propose.sampling.stop);
  EXPECT_EQ(request->chat.sampling.sampler_fields, propose.sampling.sampler_fields);
  EXPECT_EQ(request->chat.sampling.template_fields, propose.sampling.template_fields);
}

TEST(ProposalBody, WithoutProposalsThereIsNoMurmurObject) {
  wire::Propose propose = a_propose();
  propose.sampling = {};
  EXPECT_EQ(proposal_body(propose),
            R"({"model":"local","messages":[{"role":"system","content":"Be brief."},)"
            R"({"role":"user","content":"Why \"so\"?"}],)"
            R"("stream":true,"stream_options":{"include_usage":true}})");
}

TEST(ProposalBody, AForeignServerGetsRenderedMessagesOnly) {
  wire::Propose propose = a_propose();
  propose.prompt.proposals = std::make_shared<const prompt::Proposals>(prompt::Proposals{"one"});
  const json::value body =
      json::parse(proposal_body(propose, "llama3", {{prompt::Role::User, "Refine: one"}}));
  EXPECT_EQ(body.at("model"), "llama3");
  EXPECT_EQ(body.at("top_k"), 20);
  EXPECT_EQ(body.at("reasoning_effort"), "none");
  EXPECT_EQ(body.at("messages").as_array().size(), 1U);
  EXPECT_FALSE(body.as_object().contains("murmur"));
}

TEST(EngineBody, RequestsAStreamThatCanBeCancelled) {
  const json::value body = json::parse(engine_body(*a_propose().prompt.conversation, {.seed = 3}));
  EXPECT_EQ(body.at("stream"), true);
  EXPECT_EQ(body.at("stream_options").at("include_usage"), true);
  EXPECT_EQ(body.at("return_progress"), true);
  EXPECT_EQ(body.at("seed"), 3);
}

TEST(EngineBody, InvalidUtf8DoesNotBreakIt) {
  EXPECT_TRUE(RequestBody(engine_body({{prompt::Role::User, "\xff"}}, {})).head().has_value());
}

TEST(EngineBody, HasTheAnswersFormAndToolCalls) {
  const auto form = std::make_shared<const prompt::AnswerForm>(
      prompt::AnswerForm{R"("tools":[1],"logprobs":true)"});
  const prompt::Conversation messages{{prompt::Role::Tool, "9", R"("tool_call_id":"c")"}};
  const json::value body = json::parse(engine_body(messages, {}, form));
  EXPECT_EQ(body.at("tools").at(0), 1);
  EXPECT_EQ(body.at("logprobs"), true);
  EXPECT_EQ(body.at("messages").at(0).at("tool_call_id"), "c");
  EXPECT_EQ(json::parse(counting_body(messages, form)).at("tools").at(0), 1);
}

constexpr std::string_view kOurs =
    R"({"stream":true,"stream_options":{"include_usage":true},"return_progress":true)";

std::string made_of(std::string_view rest) { return std::string(kOurs) + std::string(rest); }

TEST(StreamingBody, KeepsTheClientsTextByteByByte) {
  EXPECT_EQ(
      streaming_body(R"( { "seed" : 12345678901234567890123 , "x":[1.50,{"stream":false}] } )"),
      made_of(R"(,"seed" : 12345678901234567890123 ,"x":[1.50,{"stream":false}] })"));
}

TEST(StreamingBody, ReplacesTheNodesFieldsHoweverTheyAreEscaped) {
  EXPECT_EQ(
      streaming_body(
          R"({"stream":false,"a":1,"stream_options":{"x":[",}"]},"b":2,"return_progress":0})"),
      made_of(R"(,"a":1,"b":2})"));
  EXPECT_EQ(streaming_body(R"({"str\u0065am":false,"stream":null,"streams":1})"),
            made_of(R"(,"streams":1})"));
}

TEST(StreamingBody, SetsOnlyWhatEachFormatSupports) {
  constexpr std::string_view kBody = R"({"a":1,"stream_options":{"x":1},"return_progress":0})";
  EXPECT_EQ(streaming_body(kBody, ApiFormat::Native),
            R"({"stream":true,"return_progress":true,"a":1,"stream_options":{"x":1}})");
  EXPECT_EQ(streaming_body(kBody, ApiFormat::Messages),
            R"({"stream":true,"a":1,"stream_options":{"x":1},"return_progress":0})");
  EXPECT_EQ(streaming_body(kBody, ApiFormat::Whole), kBody);
}

TEST(StreamingBody, SetsTheServersModelAndDropsUnsupportedFields) {
  constexpr std::string_view kBody =
      R"({"model":"local","a":1,"stream_options":{"x":1},"return_progress":true})";
  const EngineFields plainest{.model = "a\"b", .progress = false, .stream_options = false};
  EXPECT_EQ(streaming_body(kBody, ApiFormat::Chat, plainest),
            R"({"stream":true,"model":"a\"b","a":1})");
  EXPECT_EQ(streaming_body(kBody, ApiFormat::Text, plainest),
            R"({"stream":true,"model":"a\"b","a":1,"stream_options":{"x":1}})");
  EXPECT_EQ(streaming_body(R"({"input":"x","model":"local"})", ApiFormat::Whole, plainest),
            R"({"model":"a\"b","input":"x"})");
  EXPECT_EQ(streaming_body("{}", ApiFormat::Whole, {.progress = false}), "{}");
}

TEST(EngineBody, HasAnIncompleteAnswerContinuedAndNotRepeated) {
  const prompt::Conversation half{{prompt::Role::User, "Count."}, {prompt::Role::Assistant, "1, "}};
  const json::value body = json::parse(engine_body(half, {}));
  EXPECT_EQ(body.at("continue_final_message"), true);
  EXPECT_EQ(body.at("add_generation_prompt"), false);
  for (const std::string& other :
       {engine_body({half[0]}, {}), engine_body(half, {}, nullptr, {.continuation = false})}) {
    EXPECT_EQ(other.find("continue_final_message"), std::string::npos);
  }
}

TEST(EngineBody, HasNoFieldsThatTheServerDoesNotSupport) {
  const prompt::Conversation hello{{prompt::Role::User, "Hi"}};
  const json::value body = json::parse(
      engine_body(hello, {}, nullptr, {.model = "m", .progress = false, .stream_options = false}));
  EXPECT_EQ(body, (json::value{{"model", "m"},
                               {"messages", {{{"role", "user"}, {"content", "Hi"}}}},
                               {"stream", true}}));
}

TEST(StreamingBody, IgnoresTextThatLooksLikeStructure) {
  EXPECT_EQ(streaming_body(R"({"a":"\",\"stream\":false}","b\"{":"\\"})"),
            made_of(R"(,"a":"\",\"stream\":false}","b\"{":"\\"})"));
}

TEST(StreamingBody, AddsFieldsToAnEmptyObject) {
  EXPECT_EQ(streaming_body("{}"), made_of("}"));
  EXPECT_EQ(streaming_body(" {\n} "), made_of("}"));
  EXPECT_EQ(streaming_body(R"({"stream":true})"), made_of("}"));
}

}  // namespace
}  // namespace murmur::openai
