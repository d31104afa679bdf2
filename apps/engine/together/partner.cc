#include "partner.h"

#include <chrono>
#include <future>
#include <utility>

#include "platform/machine.h"

namespace murmur::together {
namespace {

class Help {
 public:
  Help(const Model& model, const Channel& channel, Progress& progress)
      : model_(model),
        channel_(channel),
        progress_(progress) {}

  void run() {
    const std::string filler(kFillerBytes, '\0');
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

 private:
  using Clock = std::chrono::steady_clock;

  void carry_out(Order& order, const Shape& shape) {
    const std::size_t cache_bytes = shape.result_bytes({0, shape.count()}, order.ends.back());
    const Scratch scratch(model_, order.ends.back(), order.streams);
    if (scratch.context() == nullptr) { return; }
    if (order.begin > 0 && !take_prefix(scratch.context(), order.begin, cache_bytes)) { return; }
    llama_set_abort_callback(
        scratch.context(),
        [](void* it) { return static_cast<Help*>(it)->progress_.is_stopped.load(); }, this);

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
        if (!channel_.send(Kind::Result, bytes)) {
          progress_.is_stopped = true;
          channel_.hang_up();
        }
        return !progress_.is_stopped;
      });
      progress_.note();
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
  Progress& progress_;
};

}  // namespace

void help_to_read(const Model& model, const Channel& channel, Progress& progress) {
  Help(model, channel, progress).run();
}

}  // namespace murmur::together
