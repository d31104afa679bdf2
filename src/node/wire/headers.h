#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "answers/prompt/generation.h"
#include "base/ids.h"
#include "base/result.h"
#include "base/time.h"

namespace murmur::wire {

/// A node's request for a proposal from another node. On the network it is an OpenAI chat
/// completion with a few `Murmur-*` headers (docs/dev/peer_protocol.md).
struct Propose {
  RunId run;
  std::uint32_t layer = 1;  ///< 1-based; from 2 on the prompt carries proposals to refine
  prompt::Prompt prompt;
  prompt::Sampling sampling;
  Duration time_left{0};  ///< the layer's share of the asker's time; > 0
  bool live = false;  ///< a client watches the text as it is written, so send it in small pieces
  /// The client gets the text as its answer. So it also gets the thoughts of a thinking model, and
  /// the asker is told of work that gives no text yet.
  bool is_answer = false;
  /// The form that the client requires of its answer; then the text comes as events of the engine
  /// (prompt::Delta::event). Null: any text will do.
  prompt::AnswerFormPtr form = nullptr;
  /// Nobody waits for it. A busy node refuses it, and gives it up as soon as other work comes.
  bool is_spare = false;
  /// It is part of a batch: like a spare one, but it may wait behind others of its kind.
  bool is_background = false;
  ClientId client = {};  ///< at the asker: its user; at the proposer: the asker and that user
  prompt::Custody custody = {.asker = prompt::Asker::Member};  ///< at the proposer
};

// These headers make a chat completion a request for a proposal. A node never starts a run of its
// own for such a request, so that requests cannot multiply.
inline constexpr std::string_view kRunHeader = "Murmur-Run";                ///< 16 hex digits
inline constexpr std::string_view kLayerHeader = "Murmur-Layer";            ///< 1 to kLayersMax
inline constexpr std::string_view kTimeLeftHeader = "Murmur-Time-Left-Ms";  ///< 1 to 86,400,000
inline constexpr std::string_view kLiveHeader = "Murmur-Live";              ///< 1, or absent
inline constexpr std::string_view kAnswerHeader = "Murmur-Answer";          ///< 1, or absent
inline constexpr std::string_view kSiblingsHeader = "Murmur-Siblings";      ///< from 1, or absent
inline constexpr std::string_view kSpareHeader = "Murmur-Spare";            ///< 1, or absent
inline constexpr std::string_view kBackgroundHeader = "Murmur-Background";  ///< 1, or absent
/// Tells the users of one node apart. Any text, or absent.
inline constexpr std::string_view kClientHeader = "Murmur-Client";
/// Members send their membership::kProtocol in it. A node takes no work with another number.
inline constexpr std::string_view kProtocolHeader = "Murmur-Protocol";

/// More layers than this are refused everywhere: each multiplies the load on the cluster.
inline constexpr std::uint32_t kLayersMax = 8;
inline constexpr Duration kTimeLeftMax = std::chrono::hours(24);

/// Header values as they appear in a message; an absent header is an empty string.
struct ProposeHeaders {
  std::string run;
  std::string layer;
  std::string time_left_ms;
  std::string live;
  std::string answer;
  std::string siblings;
  std::string spare = {};
  std::string background = {};
  std::string client = {};
  std::string context = {};  ///< prompt::kContextHeader
  std::string protocol = {};
};

/// Leaves out the protocol, which belongs to the connection.
[[nodiscard]] ProposeHeaders encode_headers(const Propose& propose);
/// Fills the scalar fields of `into` (run, layer, time_left, live, is_answer, is_spare,
/// is_background, and the sampling's siblings). The error names the header.
[[nodiscard]] Result<void> decode_headers(const ProposeHeaders& headers, Propose& into);

/// Returns 16 lower-case hex digits.
[[nodiscard]] std::string to_hex(RunId run);

}  // namespace murmur::wire
