#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"

namespace murmur::wire {

/// A model that one device can answer with if a client names it.
struct ModelOffer {
  std::string name;
  std::vector<std::string> aliases = {};  ///< the names by which it can be pulled
  std::string digest = {};                ///< equal for equal files; empty: not known
  std::string kind = "chat";              ///< or "embedding", or "reranking"
  std::string family = {};
  std::string quant = {};
  std::uint64_t bytes = 0;  ///< of its files
  std::uint64_t memory_bytes = 0;
  std::uint64_t parameters = 0;
  std::uint64_t modified_s = 0;  ///< Unix time; 0: not known
  std::uint32_t context_tokens = 0;
  std::uint64_t width = 0;  ///< of its embeddings; 0: not known
  std::uint32_t slots = 1;
  bool takes_tools = false;
  bool thinks = false;
  bool sees = false;
  bool fills_gaps = false;  ///< it can write the text between a prompt and a suffix
  bool is_at_ollama = false;

  bool is_own = false;     ///< the device answers plans with it
  bool is_loaded = false;  ///< or it is being loaded
  bool fits_beside = true;
  bool on_gpu = false;
  std::uint64_t gpu_bytes = 0;              ///< among memory_bytes; 0: not known
  std::uint32_t jobs = 0;                   ///< that run or wait
  std::optional<Duration> expires_in = {};  ///< empty: it stays loaded

  // The asking node fills these in.
  std::string member = {};
  bool is_here = false;
  double power = 0;  ///< the parameters that the device gets through in a second; 0: not known
};

}  // namespace murmur::wire
