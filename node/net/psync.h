// A replica's side of PSYNC with Redis, Valkey or Guccho: the requests, the answer, and the frame of the snapshot. It
// has no socket, so that a node's event loop and the blocking client of a transfer can both use it.
#pragma once

#include <array>
#include <string>
#include <string_view>

#include "node/base/result.h"
#include "node/base/version.h"

namespace guccho::net {

inline constexpr std::string_view kFieldExpiryCapability = "hash-field-expiry";
inline constexpr std::string_view kJsonCapability = "guccho-json";
inline constexpr std::string_view kBloomCapability = "guccho-bloom";
inline constexpr std::string_view kSketchCapability = "guccho-sketches";
inline constexpr std::array<std::string_view, 13> kCapabilitiesRequest = {
    "REPLCONF", "capa",          "eof",  "capa",           "psync2", "capa",           kFieldExpiryCapability,
    "capa",     kJsonCapability, "capa", kBloomCapability, "capa",   kSketchCapability};
// Valkey sends hash fields that expire only after this request. Redis answers it with an error, which does no harm.
inline constexpr std::array<std::string_view, 3> kVersionRequest = {"REPLCONF", "version", kValkeyVersion};

// A place in a primary's stream. The default asks for a full sync.
struct StreamPosition {
  std::string history = "?";  // the replication ID
  int64_t offset = -2;        // bytes of the history so far
};

struct SyncAnswer {
  bool is_full = false;     // a snapshot comes first
  StreamPosition position;  // where the stream begins
};

// Send it when all earlier requests are answered: Redis refuses PSYNC while it has replies to send.
std::string psync_request(const StreamPosition& from);
// `line` is the first one after that request that is not empty.
Result<SyncAnswer> parse_sync_answer(std::string_view line, const StreamPosition& from);

// A snapshot's header has its length, or the mark that ends it.
class SnapshotFrame {
 public:
  static Result<SnapshotFrame> of_header(std::string_view line);

  struct Piece {
    std::string_view bytes;  // of the snapshot
    size_t consumed = 0;     // of the input
    bool is_last = false;
  };
  // `input` is all that has arrived and was not consumed.
  Piece next(std::string_view input);
  // 0 if the primary has not told it.
  uint64_t length() const { return length_; }

 private:
  std::string mark_;
  uint64_t length_ = 0;
  uint64_t taken_ = 0;
};

}  // namespace guccho::net
