#include "partner.h"

#include <atomic>
#include <chrono>
#include <future>
#include <utility>

#include "platform/machine.h"

namespace murmur::together {
namespace {

/// A writer that is stuck must not keep this device from its batches and its exam.
constexpr auto kIdleMax = std::chrono::minutes(3);

class Help {
 public:
  Help(const Model& model, const Channel& channel) : model_(model), channel_(channel) {}

  void run() {
    const std::string filler(kFillerBytes, '\0');
    if (channel_.receive(Kind::Hello, 0, kHelloBytesMax) != model_.signature()) { return; }
    for (int i = 0; i < 2; ++i) {
      if (!channel_.send(Kind::Filler, filler)) { return; }
    }
    const std::optional<Measurement> own = measure(model_);
    // The owner keeps half of the free memory.
    const auto spare_mib =
        static_cast<std::uint32_t>(platform::free_memory_bytes().value_or(0) >> 21U);
    if (!own || !channel_.send(Kind::Offer, bytes_of(Offer{own->layer_s, spare_mib}))) { return; }
    const OrderLimits limits{
        own->shape.count(),
        static_cast<std::uint32_t>(llama_vocab_n_tokens(llama_model_get_vocab(model_.weights))),
        static_cast<std::uint32_t>(llama_model_n_ctx_train(model_.weights))};
    auto order = parse_order(channel_.receive(Kind::Order, 0, kOrderBytesMax).value_or(""), limits);
    if (order && own->shape.needed_mib(order->ends.back(), order->streams) <= spare_mib) {
      carry_out(*order, own->shape);
    }
  }

  void stop() {
    is_stopped_ = true;
    channel_.hang_up();
  }
  [[nodiscard]] bool is_stuck() const { return Clock::now() - stepped_at_.load() > kIdleMax; }

 private:
  using Clock = std::chrono::steady_clock;

  void carry_out(Order& order, const Shape& shape) {
    const std::size_t cache_bytes = shape.result_bytes({0, shape.count()}, order.ends.back());
    const Scratch scratch(model_, order.ends.back(), order.streams);
    if (scratch.context() == nullptr) { return; }
    if (order.begin > 0 && !take_prefix(scratch.context(), order.begin, cache_bytes)) { return; }
    llama_set_abort_callback(
        scratch.context(), [](void* it) { return static_cast<Help*>(it)->is_stopped_.load(); },
        this);

    std::future<bool> sent;  // while the next step is computed
    std::uint32_t at = order.begin;
    for (const std::uint32_t end : order.ends) {
      const auto tokens = std::span(order.tokens).subspan(at - order.begin, end - at);
      const std::size_t input_bytes = shape.result_bytes({}, tokens.size());
      const std::optional<std::string> input =
          order.layers.begin > 0 ? channel_.receive(Kind::Input, input_bytes, input_bytes) : "";
      std::string result;
      const auto compute = [&](const LayeredGraph& graph) {
        const auto began = Clock::now();
        result = graph.result_of(order.layers, input.value_or("")).value_or("");
        if (result.empty()) { return false; }
        model_.pace->note(model_.weights, Clock::now() - began,
                          order.layers.end - order.layers.begin, tokens.size(), at);
        return true;
      };
      if (!input || !scratch.step(tokens, compute) || (sent.valid() && !sent.get())) { return; }
      sent = std::async(std::launch::async, [this, bytes = std::move(result)] {
        if (!channel_.send(Kind::Result, bytes)) { stop(); }
        return !is_stopped_;
      });
      stepped_at_ = Clock::now();
      at = end;
    }
    // The writer hangs up once it has everything; until then the connection must carry it.
    std::ignore = channel_.receive(Kind::Hello, 0, 0);
  }

  [[nodiscard]] bool take_prefix(llama_context* context, std::uint32_t tokens,
                                 std::size_t bytes_max) const {
    const std::optional<std::string> prefix = channel_.receive(Kind::Prefix, 1, bytes_max);
    if (!prefix) { return false; }
    const auto* const bytes = reinterpret_cast<const std::uint8_t*>(prefix->data());
    return llama_state_seq_set_data(context, bytes, prefix->size(), 0) == prefix->size() &&
           std::cmp_equal(llama_memory_seq_pos_max(llama_get_memory(context), 0), tokens - 1);
  }

  const Model& model_;
  const Channel& channel_;
  std::atomic<bool> is_stopped_ = false;
  std::atomic<Clock::time_point> stepped_at_ = Clock::now();
};

}  // namespace

void help_to_read(const Model& model, const Channel& channel,
                  const std::function<bool()>& should_stop) {
  Help help(model, channel);
  const std::future<void> done = std::async(std::launch::async, &Help::run, &help);
  while (done.wait_for(std::chrono::milliseconds(20)) != std::future_status::ready) {
    if (should_stop() || help.is_stuck()) { help.stop(); }
  }
}

}  // namespace murmur::together
