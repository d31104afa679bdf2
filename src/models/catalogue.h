#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "engine/families.h"

namespace murmur::models {

/// The figures from which a model's shape is estimated (advice.h).
struct Dimensions {
  std::string architecture;
  std::uint32_t layers = 0;  ///< 0: none of these figures is known
  std::uint32_t width = 0;
  std::uint32_t vocabulary = 0;
  // For one token of the context, in all layers; see split::ModelPart.
  std::uint64_t cache_bytes = 0;
  std::uint64_t attention = 0;
  /// The file has an output layer beside the table of tokens. Otherwise the table serves as both.
  bool has_own_output = false;
  double read_share = 1;           ///< of a layer's weights, by one token; less with experts
  std::uint64_t lookup_bytes = 0;  ///< further tables, of which a token reads one row
  std::uint64_t state_bytes = 0;   ///< of all recurrent layers
};

/// The statements of a model's maker. Lists are codes with a space between them.
struct Claims {
  std::string good_at;
  std::string languages;             ///< ISO 639-1; those that the maker names. Empty: not known
  std::uint32_t language_count = 0;  ///< with those that the maker only counts
};

/// An instruct model: one of the catalogue, or without a `repo` one that an owner has brought.
struct KnownModel {
  std::string name;
  std::string repo = {};  ///< on the hub
  std::string quant = "Q4_K_M";
  std::uint64_t file_bytes = 0;  ///< approximate
  std::uint32_t quality = 0;     ///< only an order: a model with a higher one answers better
  std::uint64_t parameters = 0;
  Dimensions dimensions = {};
  Claims claims = {};
  std::uint64_t projector_bytes = 0;  ///< 0: it cannot see
  std::string weights = {};           ///< the maker's repository, if Murmur can convert it
  std::string guesser = {};           ///< the small model that guesses well for it
  bool is_owners = true;              ///< the catalogue of the release lacks it
  std::uint64_t hub_bytes = 0;        ///< of its download, by the hub's word; 0: not known

  [[nodiscard]] std::uint64_t download_bytes() const {
    return hub_bytes > 0 ? hub_bytes : file_bytes + projector_bytes;
  }
};

/// Returns the built-in models with those of an owner's TOML text, small ones first. The error
/// names the line. docs/dev/catalogue.md has the format.
[[nodiscard]] Result<std::vector<KnownModel>> read_catalogue(std::string_view owners);
/// Makes catalogue() return these models. Requires that nothing has used it yet.
void set_catalogue(std::vector<KnownModel> models);
/// Returns the models, small ones first.
[[nodiscard]] std::span<const KnownModel> catalogue();
/// Returns those that may be recommended: all, unless the variable MURMUR_CATALOGUE has the
/// beginnings of some names, with commas between them.
[[nodiscard]] std::vector<KnownModel> allowed_catalogue();
/// Returns the recommended reranker, which is not among them. It has only a name, a source and the
/// bytes of its download.
[[nodiscard]] const KnownModel& known_reranker();
/// The memory that it takes on top of the node's, measured with texts of 512 tokens. The
/// embedding model is of its kind, with half its layers.
inline constexpr std::uint64_t kKnownRerankerBytes = 300'000'000;
/// Finds either kind, or the recommended embedding model under the name "embedder",
/// and ignores case. Returns null if there is no such model.
[[nodiscard]] const KnownModel* find_known(std::string_view name);
/// Finds the chat model for a name or file in any quant. The name may lack the size, if the family
/// has only one. Returns null if there is none.
[[nodiscard]] const KnownModel* known_like(std::string_view model);
/// Returns the name by which arrangements know a model. That is the catalogue's for another quant
/// of its model, but not for a tuning.
[[nodiscard]] std::string planned_name(std::string_view model);
/// Returns the quality of known_like(), or 0.
[[nodiscard]] std::uint32_t rank_of(std::string_view model);
/// Returns the architecture of known_like(), or one without a name.
[[nodiscard]] engine::Architecture architecture_for(std::string_view model);

}  // namespace murmur::models
