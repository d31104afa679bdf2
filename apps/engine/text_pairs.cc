// Makes the tokens of a query and a text for a reranker.
#include "text_pairs.h"

#include <murmur_server.h>
#include <server-common.h>
#include <server-context.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <string>
#include <string_view>
#include <utility>

#include "base/numbers.h"
#include "base/text.h"
#include "hooks.h"

namespace murmur {
namespace {

/// Returns the most tokens of a pair; 0: no limit. It is set before the server's threads start.
std::size_t& pair_limit() {
  static std::size_t limit = 0;
  return limit;
}

/// Returns the count for the request that this thread handles.
std::size_t& tokens_cut() {
  thread_local std::size_t tokens = 0;
  return tokens;
}

/// Gives the second text its token type, in a model that Murmur converted: such a file has each
/// token a second time (src/models/convert/encoder_tokenizer.h).
void mark_second_text(const llama_model* model, const llama_vocab* vocab, server_tokens& tokens) {
  std::array<char, 16> value{};
  llama_model_meta_val_str(model, "murmur.second_text_offset", value.data(), value.size());
  const int offset = number_or(value.data(), 0);
  if (offset <= 0 || offset != llama_vocab_n_tokens(vocab) / 2) { return; }
  bool is_second = false;
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    const llama_token token = tokens[i];
    if (is_second && token < offset) {
      tokens.set_token(static_cast<llama_pos>(i), token + offset);
    }
    is_second = is_second || token == llama_vocab_sep(vocab);
  }
}

/// Shortens a text of a pair that has too many tokens, by half at most.
void shorten(std::string& text, std::size_t tokens, std::size_t limit) {
  const std::size_t bytes = std::max(text.size() / 2, text.size() * limit / tokens);
  text.resize(utf8_prefix(text, bytes).size());
}

server_tokens tokenize_pair(const llama_model* model, const llama_vocab* vocab, mtmd_context* media,
                            const std::string& query, const std::string& text,
                            const hooks::Files& query_files, const hooks::Files& text_files,
                            const mtmd_helper_init_opt& options, int own_limit) {
  std::string first = query;
  std::string second = text;
  const auto tokenize = [&] {
    return format_prompt_rerank(model, vocab, media, first, second, query_files, text_files,
                                options);
  };
  server_tokens tokens = tokenize();
  if (!query_files.empty() || !text_files.empty()) { return tokens; }  // a cut may lose their marks
  const auto trained = static_cast<std::size_t>(llama_model_n_ctx_train(model));
  const std::size_t limit =
      own_limit > 0 ? std::min(static_cast<std::size_t>(own_limit), trained - 1) : pair_limit();
  const std::size_t whole = tokens.size();
  while (limit > 0 && tokens.size() > limit && !(first.empty() && second.empty())) {
    shorten(first.size() > second.size() ? first : second, tokens.size(), limit);
    tokens = tokenize();
  }
  tokens_cut() += whole - std::min(whole, tokens.size());
  mark_second_text(model, vocab, tokens);
  return tokens;
}

}  // namespace

bool take_pair_limit(int& argc, char** argv) {
  char** const end = argv + argc;
  char** const flag = std::find(argv, end, std::string_view("--cut-pairs-at"));
  if (flag == end) { return true; }
  const int limit = flag + 1 == end ? 0 : number_or(flag[1], 0);
  if (limit <= 0) {
    std::fputs("murmur engine: --cut-pairs-at needs a number of tokens\n", stderr);
    return false;
  }
  pair_limit() = static_cast<std::size_t>(limit);
  std::rotate(flag, flag + 2, end);
  argc -= 2;
  return true;
}

void tell_of_cut_pairs(server_routes& routes) {
  routes.post_rerank = [rank = std::move(routes.post_rerank)](const server_http_req& request) {
    tokens_cut() = 0;
    auto response = rank(request);
    if (tokens_cut() > 0 && response->status == 200 && response->data.starts_with('{')) {
      response->data.insert(
          1, R"("murmur_truncated":{"tokens":)" + std::to_string(tokens_cut()) + "},");
    }
    return response;
  };
}

void install_pair_hook() { hooks::tokenize_pair.set(tokenize_pair); }

}  // namespace murmur
