#include "call_grammar.h"

#include <chat-peg-parser.h>
#include <json-schema-to-grammar.h>
#include <murmur_hooks.h>
#include <reasoning-budget.h>
#include <src/llama-grammar.h>
#include <src/unicode.h>

#include <algorithm>
#include <exception>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <variant>

#include "any_order.h"
#include "api/calls/calls.h"
#include "api/guards/request_bounds.h"
#include "hooks.h"

namespace murmur {
namespace {

using PegId = common_peg_parser_id;
using PegTags = common_chat_peg_builder;
using Tools = std::vector<common_chat_tool>;

/// Begins a grammar whose text outside the thoughts is written at temperature 0.
constexpr std::string_view kGreedyMark = "# greedy\n";

/// Visits each part of a parser once, in the order of the text. `visit` returns whether to go in.
void walk(const common_peg_arena& parser, PegId from, const std::function<bool(PegId)>& visit) {
  std::set<PegId> seen;
  for (std::vector<PegId> open{from}; !open.empty();) {
    const PegId id = open.back();
    open.pop_back();
    if (!seen.insert(id).second || !visit(id)) { continue; }
    const auto add_children = [&](const auto& it) {
      if constexpr (requires { it.child; }) { open.push_back(it.child); }
      if constexpr (requires { it.children; }) {
        open.insert(open.end(), it.children.rbegin(), it.children.rend());
      }
    };
    std::visit(add_children, parser.get(id));
  }
}

template <class Kind>
const Kind* part_as(const common_peg_arena& parser, PegId id) {
  return std::get_if<Kind>(&parser.get(id));
}

bool has_tag(const common_peg_arena& parser, PegId id, std::string_view name) {
  const auto* const tag = part_as<common_peg_tag_parser>(parser, id);
  return tag != nullptr && tag->tag == name;
}

/// Returns the first literal with this tag; empty if there is none.
std::string tagged_text(const common_peg_arena& parser, PegId from, std::string_view name) {
  std::string text;
  walk(parser, from, [&](PegId id) {
    if (text.empty() && has_tag(parser, id, name)) {
      const PegId child = part_as<common_peg_tag_parser>(parser, id)->child;
      const auto* const literal = part_as<common_peg_literal_parser>(parser, child);
      if (literal != nullptr) { text = literal->literal; }
    }
    return text.empty();
  });
  return text;
}

bool has_letter_beyond_ascii(const std::string& text) {
  return std::ranges::any_of(unicode_cpts_from_utf8(text), [](std::uint32_t it) {
    return it > 0x7F && unicode_cpt_flags_from_cpt(it).is_letter != 0;
  });
}

std::string token_rule(int token) { return "<[" + std::to_string(token) + "]>"; }

/// Puts `token`, which reads `":"`, between the key "name" and the tool's name in a call's JSON.
void tighten_name(common_peg_arena& parser, PegId call, const std::string& tool, int token) {
  constexpr int kPartsBeforeName = 4;  // the key, a space, a colon and a space
  auto& parts = std::get<common_peg_sequence_parser>(parser.get(call)).children;
  const auto key = std::ranges::find_if(parts, [&](PegId id) {
    const auto* const literal = part_as<common_peg_literal_parser>(parser, id);
    return literal != nullptr && literal->literal == R"("name")";
  });
  const PegId name = *parts.erase(key, key + kPartsBeforeName);
  parser.get(name) = common_peg_gbnf_parser{
      part_as<common_peg_atomic_parser>(parser, name)->child,
      R"("\"name" )" + token_rule(token) + " " + gbnf_format_literal(tool + '"')};
}

/// Returns a schema that llama.cpp can take. If it refuses this one, only the names of the
/// arguments are left, so that one odd tool does not fail the others.
common_json parameters_for_grammar(const common_chat_tool& tool, std::size_t number,
                                   bool is_doubted) {
  const std::string prefix = "t" + std::to_string(number) + "n";
  common_json schema = common_json::parse(calls::schema_for_grammar(tool.parameters, prefix));
  // Programs write a tool without arguments as an object without properties.
  const common_json given = common_json::parse(tool.parameters);
  if (given.contains("properties") && !given.contains("additionalProperties")) {
    schema.erase("additionalProperties");
  }
  try {
    if (is_doubted) { std::ignore = json_schema_to_grammar(schema, true); }
    return schema;
  } catch (const std::exception&) {
    common_json names = common_json::object();
    if (schema.contains("properties") && schema.at("properties").is_object()) {
      for (const auto& it : schema.at("properties").items()) {
        names[it.key()] = common_json::object();
      }
    }
    return {{"type", "object"}, {"properties", names}};
  }
}

/// Returns the rules for the arguments of a tool whose text has a grammar. Returns nothing if the
/// engine would refuse them, so that the model still sees the grammar and writes freely.
std::optional<std::string> text_rules_of(const common_chat_tool& tool, const std::string& root) {
  std::optional<std::string> rules = calls::arguments_grammar(tool.description, root);
  if (!rules) { return std::nullopt; }
  const std::string whole = *rules + "space ::= \" \"\n";
  const std::string body = common_json{{"grammar", whole}}.dump();
  openai::JsonReader request(body, {});
  openai::check_bounds(request.root());
  if (request.problem()) { return std::nullopt; }
  const std::unique_ptr<llama_grammar> trial(
      llama_grammar_init_impl(nullptr, whole.c_str(), root.c_str(), false, nullptr, 0, nullptr, 0));
  return trial ? rules : std::nullopt;
}

/// Holds a node's wishes for the calls in one answer; see api/calls/README.md.
struct CallWishes {
  std::set<std::string> only;  ///< empty: all tools
  common_json needed =
      common_json::object();  ///< for a tool, an optional argument that it must get
  bool may_refuse = false;
  bool begins_with_words = false;
  bool is_prose = false;
  bool is_greedy = false;
};

CallWishes take_wishes(std::map<std::string, std::string>& variables) {
  const auto given = variables.extract(kCallWishes);
  if (!given) { return {}; }
  const common_json json = common_json::parse(given.mapped());
  CallWishes wishes{.needed = json.value("needed", common_json::object()),
                    .may_refuse = json.value("may_refuse", false),
                    .begins_with_words = json.value("words", false),
                    .is_prose = json.value("prose", false),
                    .is_greedy = json.value("greedy", false)};
  for (const common_json& it : json.value("only", common_json::array())) {
    wishes.only.insert(it.get<std::string>());
  }
  return wishes;
}

class CallGrammar {
 public:
  CallGrammar(const common_chat_templates* templates, common_chat_templates_inputs inputs,
              const ChatManners& manners, const CallWishes& wishes)
      : templates_(templates),
        inputs_(std::move(inputs)),
        manners_(manners),
        needed_(wishes.needed),
        is_forced_(inputs_.tool_choice == COMMON_CHAT_TOOL_CHOICE_REQUIRED),
        may_refuse_(!is_forced_ || wishes.may_refuse) {
    std::erase_if(inputs_.tools, [&](const common_chat_tool& it) {
      return !wishes.only.empty() && !wishes.only.contains(it.name);
    });
  }

  common_chat_params run() {
    const Tools given = inputs_.tools;
    try {
      return with_tools(given, false);
    } catch (const std::exception&) { return with_tools(given, true); }
  }

 private:
  common_chat_params with_tools(const Tools& given, bool are_doubted) {
    std::string text_rules;
    for (std::size_t i = 0; i < given.size(); ++i) {
      common_json schema = parameters_for_grammar(given[i], i, are_doubted);
      if (needed_.contains(given[i].name)) {
        if (!schema.contains("required")) { schema["required"] = common_json::array(); }
        schema["required"].push_back(needed_.at(given[i].name));
      }
      // A parser for arguments in tags takes only optional ones in any order.
      if (manners_.tags_arguments && schema.contains("required")) {
        for (const common_json& it : schema.at("required")) {
          required_.emplace(given[i].name, it.is_string() ? it.get<std::string>() : "");
        }
        schema.erase("required");
      }
      inputs_.tools[i].parameters = schema.dump();
      const std::string root = "text-tool-" + std::to_string(i);
      if (const auto rules = text_rules_of(given[i], root); rules && !manners_.tags_arguments) {
        text_roots_[given[i].name] = root;
        text_rules += *rules;
      }
    }
    common_chat_params params = common_chat_templates_apply(templates_, inputs_);
    if (params.grammar.empty() || params.parser.empty()) { return params; }
    params.grammar = build_grammar([&](const auto& builder) { write(params, builder); });
    params.grammar += text_rules;
    return params;
  }

  void write(const common_chat_params& params, const common_grammar_builder& builder) const {
    common_peg_arena parser = params.parser;
    AnyOrder any_order(builder);
    if (is_forced_) { forbid_words(parser); }
    // After `"name": "`, Granite 3 writes ASCII only, and gets the codes of other letters wrong.
    const bool is_tight = manners_.colon_token >= 0 && has_letter_beyond_ascii(params.prompt.str());
    std::set<std::string> starts;
    std::string tool;
    walk(parser, parser.root(), [&](PegId id) {
      const auto* const rule = part_as<common_peg_rule_parser>(parser, id);
      if (rule != nullptr && rule->trigger) { starts.insert(rule->name); }
      if (has_tag(parser, id, PegTags::TOOL) || has_tag(parser, id, PegTags::TOOL_NAME)) {
        tool = tagged_text(parser, id, PegTags::TOOL_NAME);
      }
      if (is_tight && has_tag(parser, id, PegTags::TOOL)) {
        tighten_name(parser, part_as<common_peg_tag_parser>(parser, id)->child, tool,
                     manners_.colon_token);
      }
      if (const auto* const schema = part_as<common_peg_schema_parser>(parser, id);
          schema != nullptr && text_roots_.contains(tool) &&
          schema->node->kind() == common_chat_schema::KIND_OBJECT) {
        parser.get(id) = common_peg_gbnf_parser{schema->child, text_roots_.at(tool)};
      }
      auto* const loop = std::get_if<common_peg_repetition_parser>(&parser.get(id));
      if (loop == nullptr || loop->max_count >= 0) { return true; }
      if (!tagged_text(parser, id, PegTags::TOOL_NAME).empty()) {
        if (!inputs_.parallel_tool_calls) { loop->max_count = 1; }
      } else if (const auto members = arguments_in(parser, loop->child, tool); !members.empty()) {
        parser.get(id) = common_peg_gbnf_parser{loop->child, any_order.list_of(members, "")};
      }
      return true;
    });
    const auto add_rule = [&](const std::string& name, std::string body) {
      if (starts.contains(name) && may_refuse_ && manners_.lists_calls) {
        body += " | " + gbnf_format_literal(manners_.call_mark) + R"( space "[" space "]")";
      }
      // Otherwise a model that wanted words might spell its tag letter by letter.
      if (!params.grammar_lazy && manners_.call_token >= 0) {
        string_replace_all(body, gbnf_format_literal(manners_.call_mark),
                           token_rule(manners_.call_token));
      }
      return builder.add_rule(name, body);
    };
    const auto add_schema = [&](const std::string& name, const common_chat_schema& schema) {
      return builder.add_rule(name, any_order.value_of(schema));
    };
    parser.build_grammar({add_rule, add_schema}, params.grammar_lazy);
  }

  /// Leaves only white space where the parser takes any text, except in thoughts and calls.
  static void forbid_words(common_peg_arena& parser) {
    walk(parser, parser.root(), [&](PegId id) {
      if (part_as<common_peg_until_parser>(parser, id) != nullptr) {
        parser.get(id) = common_peg_space_parser{};
      }
      const auto* const rule = part_as<common_peg_rule_parser>(parser, id);
      return (rule == nullptr || !rule->trigger) && !has_tag(parser, id, PegTags::REASONING);
    });
  }

  /// Returns the arguments of a loop's body that is a choice of them, or none for any other body.
  [[nodiscard]] std::vector<AnyOrder::Member> arguments_in(const common_peg_arena& parser,
                                                           PegId body,
                                                           const std::string& tool) const {
    std::vector<AnyOrder::Member> members;
    std::string before;
    std::string after;
    bool is_choice = true;
    walk(parser, body, [&](PegId id) {
      if (const auto* const rule = part_as<common_peg_rule_parser>(parser, id)) {
        const std::string name = tagged_text(parser, id, PegTags::TOOL_ARG_NAME);
        members.push_back({rule->name, required_.contains({tool, name})});
        is_choice = is_choice && !name.empty();
        return false;
      }
      if (part_as<common_peg_space_parser>(parser, id) != nullptr) {
        (members.empty() ? before : after) = " space ";
      } else if (part_as<common_peg_choice_parser>(parser, id) == nullptr) {
        is_choice = is_choice && id == body;
      }
      return is_choice;
    });
    for (AnyOrder::Member& it : members) { it.rule.insert(0, before).append(after); }
    return is_choice ? members : std::vector<AnyOrder::Member>();
  }

  const common_chat_templates* templates_;
  common_chat_templates_inputs inputs_;
  const ChatManners& manners_;
  common_json needed_;
  bool is_forced_;
  bool may_refuse_;
  std::set<std::pair<std::string, std::string>> required_;  ///< the tool, and its argument
  std::map<std::string, std::string> text_roots_;           ///< the rule for a tool's own grammar
};

/// Returns a grammar for any text that lacks these marks.
std::string without(const std::vector<std::string>& marks) {
  const common_peg_arena parser =
      build_peg_parser([&](common_peg_parser_builder& p) { return p.until_one_of(marks); });
  return build_grammar([&](const auto& builder) { parser.build_grammar(builder); });
}

/// Multiplies the logits, so that whichever samplers follow take the likeliest token.
void adjust_logits(const common_params_sampling& sampling, const llama_sampler* thought_budget,
                   llama_token_data_array& tokens) {
  constexpr float kSharpness = 1000;
  if (sampling.temp <= 0 || !common_grammar_value(sampling.grammar).starts_with(kGreedyMark)) {
    return;
  }
  const common_reasoning_budget_state state = common_reasoning_budget_get_state(thought_budget);
  if (state != REASONING_BUDGET_IDLE && state != REASONING_BUDGET_DONE) { return; }
  for (llama_token_data& it : std::span(tokens.data, tokens.size)) { it.logit *= kSharpness; }
}

}  // namespace

common_chat_params apply_with_calls(const common_chat_templates* templates,
                                    common_chat_templates_inputs inputs,
                                    const ChatManners& manners) {
  const CallWishes wishes = take_wishes(inputs.chat_template_kwargs);
  const bool has_form = !inputs.json_schema.empty() || !inputs.grammar.empty();
  if (!inputs.json_schema.empty()) {
    inputs.json_schema = calls::schema_for_grammar(inputs.json_schema);
    if (inputs.json_schema == "{}") { inputs.json_schema = R"({"type":"object"})"; }
  }
  if (inputs.tools.empty()) { return common_chat_templates_apply(templates, inputs); }
  const auto choice = std::exchange(inputs.tool_choice, COMMON_CHAT_TOOL_CHOICE_NONE);
  common_chat_params params = common_chat_templates_apply(templates, inputs);
  if (has_form) { return params; }
  if (choice == COMMON_CHAT_TOOL_CHOICE_NONE) {
    // A model that sees its tools would write a call all the same, which would arrive as text.
    if (params.grammar.empty() && !manners.call_mark.empty()) {
      std::vector<std::string> marks{manners.call_mark};
      if (wishes.is_prose) { marks.emplace_back("{"); }
      if (wishes.begins_with_words && !wishes.is_prose) {
        for (const char* const it : {"{", " {", "\n{"}) {
          marks.push_back(params.generation_prompt + it);
        }
      }
      params.grammar = without(marks);
    }
    return params;
  }
  inputs.tool_choice = choice;
  common_chat_params calling = CallGrammar(templates, std::move(inputs), manners, wishes).run();
  calling.prompt = std::move(params.prompt);
  if (wishes.is_greedy && !calling.grammar.empty()) { calling.grammar.insert(0, kGreedyMark); }
  return calling;
}

void learn_call_forms(const common_chat_params& offered, const llama_vocab* vocab,
                      ChatManners& manners) {
  if (offered.parser.empty()) { return; }
  const common_peg_arena& parser = offered.parser;
  manners.tags_arguments = !tagged_text(parser, parser.root(), PegTags::TOOL_ARG_NAME).empty();
  for (const common_grammar_trigger& it : offered.grammar_triggers) {
    // Further marks have the names of tools in them.
    if (it.type == COMMON_GRAMMAR_TRIGGER_TYPE_WORD && manners.call_mark.empty()) {
      manners.call_mark = it.value;
    }
  }
  if (manners.call_mark.empty()) { return; }
  const std::string& mark = manners.call_mark;
  const auto goes_on_with = [&](const char* letter) {
    common_peg_parse_context context(offered.generation_prompt + mark + letter,
                                     COMMON_PEG_PARSE_FLAG_LENIENT);
    return parser.parse(context).need_more_input();
  };
  manners.lists_calls = goes_on_with("[") && !goes_on_with("@");
  const auto token_of = [&](const std::string& text) {
    const llama_tokens tokens =
        vocab == nullptr ? llama_tokens() : common_tokenize(vocab, text, false, true);
    return tokens.size() == 1 ? tokens[0] : -1;
  };
  manners.call_token = token_of(mark);
  if (manners.lists_calls && !manners.call_start.empty()) {
    manners.colon_token = token_of(R"(":")");
  }
}

void install_call_hook() { hooks::adjust_logits.set(adjust_logits); }

}  // namespace murmur
