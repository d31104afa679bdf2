#include "side_questions.h"

#include <common.h>
#include <llama-cpp.h>
#include <server-context.h>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <span>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "engine/own_routes.h"
#include "engine_threads.h"

namespace murmur::side_questions {
namespace {

constexpr std::uint32_t kTokensMax = 1024;
constexpr std::uint32_t kStepTokens = 128;

class Answerer {
 public:
  void use(llama_model* weights, const common_params& params) {
    weights_ = weights;
    settings_ = common_context_params_to_llama(params);
    settings_.n_ctx = kTokensMax;
    settings_.n_batch = settings_.n_ubatch = kStepTokens;
    settings_.n_seq_max = settings_.n_outputs_max = 1;
    settings_.n_outputs_max_per_seq = settings_.n_rs_seq = 0;
    settings_.embeddings = false;
    settings_.pooling_type = LLAMA_POOLING_TYPE_NONE;
  }

  /// Returns the probability that each word begins after `prompt`. What that shares with `examples`
  /// is read only once. Throws if the question cannot be answered.
  std::vector<double> odds(const std::string& prompt, const std::string& examples,
                           const std::vector<std::string>& words) {
    const std::scoped_lock lock(mutex_);
    if (weights_ != nullptr && !context_) {
      context_.reset(llama_init_from_model(weights_, settings_));
    }
    if (!context_) { throw std::runtime_error("this engine takes no questions"); }
    const llama_vocab* const vocab = llama_model_get_vocab(weights_);
    llama_tokens tokens = common_tokenize(vocab, prompt, true, true);
    const llama_tokens other = common_tokenize(vocab, examples, true, true);
    const auto rest = std::ranges::mismatch(tokens, other).in1;
    if (tokens.size() > kTokensMax || rest == tokens.end()) {
      throw std::runtime_error("the question is too long");
    }
    begin_with({tokens.begin(), rest});
    read({rest, tokens.end()});
    const std::span logits(llama_get_logits_ith(context_.get(), -1),
                           static_cast<std::size_t>(llama_vocab_n_tokens(vocab)));
    const float most = std::ranges::max(logits);
    double sum = 0;
    for (const float it : logits) { sum += std::exp(it - most); }
    std::vector<double> odds;
    for (const std::string& word : words) {
      const auto first = static_cast<std::size_t>(common_tokenize(vocab, word, false).at(0));
      odds.push_back(std::exp(logits[first] - most) / sum);
    }
    llama_memory_clear(llama_get_memory(context_.get()), false);  // no user's text stays
    return odds;
  }

 private:
  void read(std::span<llama_token> tokens) {
    const OwnGraphs own(compute_on_free_cores);
    for (std::size_t at = 0; at < tokens.size(); at += kStepTokens) {
      const auto count =
          static_cast<std::int32_t>(std::min<std::size_t>(kStepTokens, tokens.size() - at));
      if (llama_decode(context_.get(), llama_batch_get_one(&tokens[at], count)) != 0) {
        throw std::runtime_error("the question cannot be read");
      }
    }
  }

  /// Restores a state, which a recurrent model needs too, since it cannot take tokens back.
  void begin_with(llama_tokens examples) {
    constexpr std::size_t kStatesMax = 7;  // a node has as many kinds of questions
    llama_memory_clear(llama_get_memory(context_.get()), false);
    if (const auto known = states_.find(examples); known != states_.end()) {
      const std::vector<std::uint8_t>& state = known->second;
      if (llama_state_seq_set_data(context_.get(), state.data(), state.size(), 0) != 0) { return; }
    }
    read(examples);
    if (states_.size() == kStatesMax) { states_.clear(); }  // templates have the date in them
    std::vector<std::uint8_t>& state = states_[examples];
    state.resize(llama_state_seq_get_size(context_.get(), 0));
    llama_state_seq_get_data(context_.get(), state.data(), state.size(), 0);
  }

  std::mutex mutex_;
  llama_model* weights_ = nullptr;
  llama_context_params settings_{};
  llama_context_ptr context_;
  std::map<llama_tokens, std::vector<std::uint8_t>> states_;
};

Answerer& answerer() {
  static auto* one = new Answerer();  // a thread may still compute while the process ends
  return *one;
}

}  // namespace

void use(llama_model* weights, const common_params& params) { answerer().use(weights, params); }

void add_route(const server_routes& routes, const hooks::AddRoute& add) {
  add(engine::kOddsRoute, [render = routes.post_apply_template](const server_http_req& request) {
    json question = json::parse(request.body);
    question["chat_template_kwargs"] = {{"enable_thinking", false}};
    const auto prompt = [&] {
      const auto reply = render({{}, {}, "", "", question.dump(), {}, request.should_stop});
      return json::parse(reply->data).at("prompt").get<std::string>();
    };
    const std::string whole = prompt();
    json& messages = question.at("messages");
    messages.at(messages.size() - 1)["content"] = "\u2042";  // with which no question begins
    json odds = json::array();
    const auto words = question.at("words").get<std::vector<std::string>>();
    for (const double it : answerer().odds(whole, prompt(), words)) { odds.push_back(it); }
    auto response = std::make_unique<server_http_res>();
    response->data = json{{"odds", odds}}.dump();
    return server_http_res_ptr(std::move(response));
  });
}

}  // namespace murmur::side_questions
