// Drafts a tool call, or an answer with a schema, letter by letter. Where its grammar leaves a
// choice, the places that end like the call vote: in earlier calls, and in the prompt.
#include <common.h>
#include <src/llama-grammar.h>
#include <src/unicode.h>

#include <algorithm>
#include <iterator>
#include <stdexcept>
#include <utility>

#include "job.h"
#include "sources.h"
#include "vocabulary.h"

namespace murmur::guessing {
namespace {

using Letters = std::vector<std::uint32_t>;  // code points
using Votes = std::map<std::uint32_t, double>;

bool may_end(const llama_grammar& grammar) {
  return std::ranges::any_of(grammar.stacks, [](const auto& it) { return it.empty(); });
}

/// Returns the votes for the letter after `text`, in which calls begin at `calls`. Some may be
/// for letters that the grammar refuses. Requires that no stack is empty.
Votes votes_after(const Letters& text, std::size_t calls, const llama_grammar_stacks& stacks) {
  constexpr std::size_t kMatchMax = 40;
  constexpr double kCallWeight = 10;
  Votes votes;
  bool is_free = false;
  for (const llama_grammar_stack& stack : stacks) {
    const llama_grammar_element* const it = stack.back();
    if (it->type != LLAMA_GRETYPE_CHAR || it[1].type == LLAMA_GRETYPE_CHAR_ALT ||
        it[1].type == LLAMA_GRETYPE_CHAR_RNG_UPPER) {
      is_free = true;
    } else {
      votes[it->value] = it->value > ' ' ? 1 : 0.1;
    }
  }
  if (!is_free && votes.size() == 1) { return votes; }
  // A name that ends a line of the prompt also ends a string.
  const bool may_close = is_free && votes.contains('"');
  // The prompt's spacing says nothing about the model's own.
  const bool is_gap = votes.contains(' ') && votes.contains('\n');
  for (std::size_t at = is_gap ? calls : 0; at < text.size(); ++at) {
    std::size_t same = 0;
    while (same < std::min(at, kMatchMax) && text[at - 1 - same] == text[text.size() - 1 - same]) {
      ++same;
    }
    const std::uint32_t next = may_close && text[at] == '\n' ? '"' : text[at];
    if (same == 0 || (!is_free && !votes.contains(next))) { continue; }
    votes[next] += static_cast<double>(same * same * same) * (at < calls ? 1 : kCallWeight);
  }
  return votes;
}

/// Moves the grammar over the likeliest letter that it allows, and adds that to the text. Returns
/// its share of the votes, or 0 if there is none.
double add_letter(Letters& text, std::size_t calls, llama_grammar& grammar) {
  constexpr std::size_t kStacksMax = 500;  // a letter's time grows with their square
  constexpr std::uint32_t kLetterMax = 0x10FFFF;
  if (grammar.stacks.size() > kStacksMax || may_end(grammar)) { return 0; }
  const llama_grammar_stacks before = grammar.stacks;
  for (Votes votes = votes_after(text, calls, before); !votes.empty(); grammar.stacks = before) {
    const auto best = std::ranges::max_element(votes, {}, &Votes::value_type::second);
    llama_grammar_accept(&grammar, best->first);
    if (!grammar.stacks.empty() && best->first <= kLetterMax) {
      double all = 0;
      for (const auto& it : votes) { all += it.second; }
      text.push_back(best->first);
      return best->second / all;
    }
    votes.erase(best);
  }
  return 0;
}

class ToolCalls final : public Source {
 public:
  using Source::Source;
  Workshop::Record& record() override { return shop().of_calls; }

  Line draft(const Step& step) override {
    if (!follow(step)) { return {}; }
    const Line line = may_end(*grammar_) ? Line() : next_letters(step);
    // No draft follows an answer's last step, whose guesses end the call.
    if (const auto kept = kept_.lock()) {
      kept->text = call_;
      for (const Guess& it : line) { kept->text += it.piece.text; }
    }
    return words_.adopted(line);
  }

 private:
  Line next_letters(const Step& step) {
    constexpr std::size_t kPromptTokensMax = 8192;
    constexpr std::size_t kLettersPerToken = 6;
    constexpr double kChanceMin = 0.05;
    const std::string all = last_text(step, kPromptTokensMax);
    Letters text = unicode_cpts_from_utf8(all.substr(0, all.size() - call_.size()));
    const std::size_t calls = text.size();
    std::ranges::copy(unicode_cpts_from_utf8(earlier_calls(step) + call_),
                      std::back_inserter(text));
    const llama_grammar_stacks written = grammar_->stacks;
    Line line;
    for (double reach = 1;
         reach > kChanceMin && line.size() < kLettersPerToken * (step.most + 1);) {
      const double chance = add_letter(text, calls, *grammar_);
      if (chance > 0) { line.push_back({{-1, unicode_cpt_to_utf8(text.back())}, chance}); }
      reach *= chance;
    }
    grammar_->stacks = written;
    return line;
  }

  [[nodiscard]] std::string last_text(const Step& step, std::size_t tokens) const {
    return text_of(words_.pieces_of(std::span(step.text).last(std::min(tokens, step.text.size()))));
  }

  /// Lets a copy of the answer's grammar read the new tokens. Returns whether a call has begun.
  bool follow(const Step& step) {
    constexpr std::size_t kOpeningBytes = 6;  // fewer may match a grammar by chance
    const common_params_sampling& sampling = *step.sampling;
    if (!common_grammar_needs_prefill(sampling.grammar)) { return false; }
    const auto may_have_come = [&](const common_grammar_trigger& it) {
      return it.type == COMMON_GRAMMAR_TRIGGER_TYPE_PATTERN ||
             it.type == COMMON_GRAMMAR_TRIGGER_TYPE_PATTERN_FULL ||
             last_text(step, 4 * kLineMax).find(it.value) != std::string::npos;
    };
    if (read_ == 0) {
      if (sampling.grammar_lazy && std::ranges::none_of(sampling.grammar_triggers, may_have_come)) {
        return false;
      }
      grammar_.reset(llama_grammar_init_impl(words_.words(), sampling.grammar.grammar.c_str(),
                                             "root", false, nullptr, 0, nullptr, 0));
      if (grammar_) { start_ = grammar_->stacks; }
      read(common_tokenize(words_.words(), sampling.generation_prompt, false, true));
    }
    const std::span answer = std::span(step.text).last(step.answered + 1);
    read(answer.subspan(std::min(std::exchange(read_, answer.size()), answer.size())));
    return call_.size() >= (sampling.grammar_lazy ? kOpeningBytes : 1) &&
           grammar_->partial_utf8.n_remain == 0;
  }

  /// Begins anew after each token that is no part of a call.
  void read(std::span<const Token> tokens) {
    constexpr std::size_t kCallBytesMax = 1000;
    for (const Token token : tokens) {
      if (!grammar_ || llama_vocab_is_eog(words_.words(), token)) { continue; }
      try {
        llama_grammar_accept_impl(*grammar_, token);
        call_ += words_.piece_of(token).text;
      } catch (const std::runtime_error&) { begin_within(words_.piece_of(token).text); }
    }
    call_.erase(0, call_.size() - std::min(call_.size(), kCallBytesMax));
  }

  /// A tag may begin within a token, as in " <".
  void begin_within(const std::string& piece) {
    grammar_->partial_utf8 = {};
    for (call_ = piece; true; call_.erase(0, 1)) {
      grammar_->stacks = start_;
      for (const char it : call_) {
        llama_grammar_accept(grammar_.get(), static_cast<std::uint8_t>(it));
      }
      if (call_.empty() || !grammar_->stacks.empty()) { return; }
    }
  }

  /// Returns JSON's usual spacing, and the calls that this request may match. Lists its own, once.
  std::string earlier_calls(const Step& step) {
    constexpr std::size_t kCallsMax = 16;
    std::string all = R"([{"": "", "": {"": [""], "": "", "": ""}}])";
    if (step.job == nullptr || !shop().keeps_calls) { return all; }
    const prompt::Custody& custody = step.job->context.custody;
    const std::scoped_lock lock(shop().calls_mutex);
    auto& calls = shop().calls;
    if (!std::exchange(is_listed_, true)) {
      kept_ = calls.emplace_back(std::make_shared<Workshop::KeptCall>(Workshop::KeptCall{custody}));
      if (calls.size() > kCallsMax) { calls.pop_front(); }
    }
    for (const auto& it : calls) {
      if (it != kept_.lock() && prompt::may_match(it->custody, custody)) { all += it->text; }
    }
    return all;
  }

  Vocabulary words_{shop().model};
  std::unique_ptr<llama_grammar> grammar_;
  llama_grammar_stacks start_;
  std::size_t read_ = 0;  // tokens of the answer
  std::string call_;      // the end of what the grammar has accepted since its start
  bool is_listed_ = false;
  std::weak_ptr<Workshop::KeptCall> kept_;
};

}  // namespace

std::unique_ptr<Source> tool_calls(Workshop& shop) { return std::make_unique<ToolCalls>(shop); }

}  // namespace murmur::guessing
