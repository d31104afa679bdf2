#include "api/backends/server_dialect.h"

#include <algorithm>
#include <array>
#include <optional>
#include <span>
#include <utility>

#include "api/backends/field_rewrites.h"
#include "api/chat/chat_translation.h"

namespace murmur::openai {
namespace {

/// A field that changes an answer. A field that only tunes another one, such as `mirostat_tau`, is
/// not listed: the other one is refused.
struct Effective {
  std::string_view name;
  std::string_view neutral;  ///< the values that ask for nothing: JSON, separated by spaces
};

constexpr std::array kEffective{
    Effective{"frequency_penalty", "0"},
    Effective{"presence_penalty", "0"},
    Effective{"repeat_penalty", "1"},
    Effective{"repetition_penalty", "1"},
    Effective{"repeat_last_n", ""},
    Effective{"top_k", "0 -1"},
    Effective{"min_p", "0"},
    Effective{"typical_p", "1"},
    Effective{"top_n_sigma", "0 -1"},
    Effective{"xtc_probability", "0"},
    Effective{"dynatemp_range", "0"},
    Effective{"mirostat", "0"},
    Effective{"adaptive_target", "-1"},
    Effective{"dry_multiplier", "0"},
    Effective{"samplers", "[]"},
    Effective{"min_tokens", "0"},
    Effective{"ignore_eos", "false"},
    Effective{"logit_bias", "{} []"},
    Effective{"t_max_predict_ms", "0 -1"},
    Effective{"lora", "[]"},
    Effective{"seed", "-1"},
    Effective{"n", "1"},
    Effective{"echo", "false"},
    Effective{"suffix", R"("")"},
    Effective{"raw", "false"},
    Effective{"logprobs", "false 0"},
    Effective{"grammar", R"("")"},
    Effective{"json_schema", ""},
    Effective{"response_format", R"({"type":"text"})"},
    Effective{"structured_outputs", "{}"},
    Effective{"tools", "[]"},
    Effective{"functions", "[]"},
    Effective{"chat_template_kwargs", "{}"},
    Effective{"reasoning_effort", ""},
    Effective{"audio", ""},
    Effective{"modalities", R"([] ["text"])"},
    Effective{"web_search_options", ""},
    Effective{"moderation", ""},
};

/// Describes one kind of server. The lists name fields of kEffective, separated by spaces.
struct DialectRules {
  ServerKind kind;
  std::string_view name;
  std::span<const Rewrite> rewrites;  ///< in this order, before the fields are checked
  std::string_view reads;
  std::string_view reads_in_chats;
  std::string_view reads_in_texts;  ///< at /v1/completions
  bool limits_calls;
};

constexpr std::array<Rewrite, 5> kLlamaRewrites{drop_raw, penalty_as_repeat, narrow_tools,
                                                thinking_as_argument, ask_for_one_logprob};
constexpr std::array<Rewrite, 7> kOllamaRewrites{
    limit_as_max_tokens, penalty_as_repeat,   drop_idle_window,  schema_as_format,
    narrow_tools,        drop_unwanted_tools, thinking_as_effort};
constexpr std::array<Rewrite, 9> kVllmRewrites{
    drop_raw,         limit_as_max_tokens,  penalty_as_repetition,
    drop_idle_window, schema_as_format,     grammar_as_structured_outputs,
    narrow_tools,     thinking_as_argument, budget_as_token_budget};
constexpr std::array<Rewrite, 9> kLmStudioRewrites{
    drop_raw,         limit_as_max_tokens,      penalty_as_repeat,
    drop_idle_window, schema_as_format,         any_json_as_schema,
    narrow_tools,     named_choice_as_required, thinking_as_effort};
constexpr std::array<Rewrite, 6> kMiiRewrites{drop_raw,           limit_as_max_tokens,
                                              drop_idle_window,   drop_unwanted_tools,
                                              thinking_as_effort, refuse_several_stops};
constexpr std::array<Rewrite, 1> kUnknownRewrites{drop_raw};

// Sources: llama.cpp's tools/server/server-schema.cpp; Ollama's openai/openai.go; vLLM's
// ChatCompletionRequest; LM Studio's "Chat Completions"; MII's openai_api_server.py. LM Studio does
// not list `min_p`, `logprobs` and `reasoning_effort`, and its source is closed, so it gets them.
constexpr std::array kDialectRules{
    DialectRules{ServerKind::Llama, "llama-server", kLlamaRewrites,
                 "frequency_penalty presence_penalty repeat_penalty repeat_last_n top_k min_p "
                 "typical_p top_n_sigma xtc_probability dynatemp_range mirostat adaptive_target "
                 "dry_multiplier samplers ignore_eos logit_bias t_max_predict_ms lora seed n "
                 "logprobs grammar json_schema chat_template_kwargs reasoning_effort",
                 "response_format tools", "", true},
    DialectRules{ServerKind::Ollama, "Ollama", kOllamaRewrites,
                 "frequency_penalty presence_penalty repeat_penalty repeat_last_n top_k min_p "
                 "typical_p seed logprobs response_format reasoning_effort",
                 "tools", "suffix raw", false},
    DialectRules{ServerKind::OlderOllama, "Ollama before 0.13", kOllamaRewrites,
                 "frequency_penalty presence_penalty seed",
                 "response_format tools reasoning_effort", "suffix", false},
    DialectRules{ServerKind::Vllm, "vLLM", kVllmRewrites,
                 "frequency_penalty presence_penalty repetition_penalty top_k min_p min_tokens "
                 "ignore_eos logit_bias seed n echo logprobs response_format structured_outputs "
                 "chat_template_kwargs reasoning_effort",
                 "tools", "", true},
    DialectRules{ServerKind::LmStudio, "LM Studio", kLmStudioRewrites,
                 "frequency_penalty presence_penalty repeat_penalty top_k min_p logit_bias seed "
                 "logprobs",
                 "response_format tools reasoning_effort", "", false},
    DialectRules{ServerKind::Mii, "DeepSpeed-MII", kMiiRewrites, "top_k min_tokens n", "", "",
                 true},
    DialectRules{ServerKind::Unknown, "", kUnknownRewrites, "", "", "", true},
};

const DialectRules& rules_of(ServerKind kind) {
  return *std::ranges::find(kDialectRules, kind, &DialectRules::kind);
}

bool is_listed(std::string_view word, std::string_view list) {
  return (" " + std::string(list) + " ").find(" " + std::string(word) + " ") != std::string::npos;
}

void refuse_unread(const Field& body, ApiFormat api_format, const DialectRules& rules) {
  const auto reads_here =
      api_format == ApiFormat::Chat ? rules.reads_in_chats : rules.reads_in_texts;
  for (const auto& [name, neutral] : kEffective) {
    if (is_listed(name, rules.reads) || is_listed(name, reads_here)) { continue; }
    if (!body[name].exists() || is_listed(body[name].json(), neutral)) { continue; }
    body[name].complain("is not supported by this node's engine (" + std::string(rules.name) +
                        "), which would ignore it; leave it out");
  }
}

/// Holds a body and its parsed form, which is renewed only after a change.
class RewrittenBody {
 public:
  explicit RewrittenBody(std::string json) : json_(std::move(json)) { parse(); }

  void apply(Rewrite rewrite) {
    if (problem()) { return; }
    const MemberEdit edit = rewrite(root());
    if (edit.empty() || problem()) { return; }
    json_ = edit.apply(json_);
    parse();
  }
  [[nodiscard]] Field root() { return reader_->root(); }
  [[nodiscard]] const std::optional<JsonProblem>& problem() const { return reader_->problem(); }
  [[nodiscard]] std::string take() { return std::move(json_); }

 private:
  void parse() { reader_.emplace(json_, kTranslationLimits); }

  std::string json_;
  std::optional<JsonReader> reader_;
};

}  // namespace

Result<std::string, Failure> in_dialect(std::string body, ApiFormat api_format,
                                        const ServerDialect& dialect) {
  if (api_format != ApiFormat::Chat && api_format != ApiFormat::Text) { return body; }
  const DialectRules& rules = rules_of(dialect.kind);
  RewrittenBody rewritten(std::move(body));
  if (!dialect.may_think) { rewritten.apply(drop_thinking); }
  for (const Rewrite rewrite : rules.rewrites) { rewritten.apply(rewrite); }
  if (dialect.kind != ServerKind::Unknown) { refuse_unread(rewritten.root(), api_format, rules); }
  if (const auto& problem = rewritten.problem()) {
    return Failure{FailureKind::BadRequest, problem->message};
  }
  return rewritten.take();
}

bool limits_calls(ServerKind kind) { return rules_of(kind).limits_calls; }

}  // namespace murmur::openai
